import DomainAccounts
package import DomainCore
import DomainEvents
import KVStore

/// One picture of a signature. It never changes and is never deleted, because issued receipts name its version.
struct ReceiptSignature: Record {
    static let table = TableDeclaration(
        .receiptSignatures,
        "receipt-signatures",
        key: "organization │ version",
        value: .record(Self.self),
        personalData: .retained("it is a part of the documents that an organization has issued"),
        references: CharitiesCapability.leadingOrganization
    )

    let png: [UInt8]
    var unknownFields = UnknownFields()

    init(png: [UInt8]) { self.png = png }

    init(from reader: inout RecordReader) throws(RecordError) { png = try reader.bytes(1) }

    func write(to writer: inout RecordWriter) { writer.bytes(1, png) }

    static func key(_ version: UInt64, of organization: OrganizationID) -> DomainKey {
        Table.receiptSignatures.rows(ownedBy: organization).appending(version)
    }
}

extension RecordView {
    /// Returns a signature as a PNG file. The caller must check permission, because a signature is not public.
    package func signature(_ version: UInt64?, of organization: OrganizationID) async throws -> [UInt8]? {
        guard let version else { return nil }
        return try await record(ReceiptSignature.self, at: ReceiptSignature.key(version, of: organization))?.record.png
    }
}

extension Receipts {
    /// Returns the current signature as a PNG file. Requires an owner.
    ///
    /// - Throws: `not-found`, `forbidden`.
    package func signature(of id: OrganizationID, for user: UserID) async throws -> [UInt8] {
        let snapshot = try await database.snapshot()
        try await services.require(.owner, in: id, Actor(user: user, roles: []), snapshot)
        guard let png = try await snapshot.signature(snapshot.receiptSettings(of: id)?.signature, of: id) else {
            throw DomainError.notFound
        }
        return png
    }

    /// Replaces or removes the signature of future receipts. Requires an owner. Idempotent.
    ///
    /// - Parameter png: A picture that the platform has encoded itself.
    /// - Throws: `not-found`, `forbidden`, `storage-quota-exceeded`.
    package func setSignature(_ png: [UInt8]?, of id: OrganizationID, by user: UserID) async throws {
        _ = try await database.transact { txn in
            if png == nil { txn.allowDiskReserve() }
            try await services.requireOwner(of: id, Actor(user: user, roles: []), txn)
            var settings = try await txn.receiptSettings(of: id) ?? ReceiptSettings()
            guard try await txn.signature(settings.signature, of: id) != png else { return }
            settings.signature = nil
            if let png {
                let version = try await txn.startTimestamp().rawValue
                try await quotas.charge(png.count, at: ReceiptSignature.key(version, of: id), to: user, in: txn)
                txn.put(ReceiptSignature(png: png), at: ReceiptSignature.key(version, of: id))
                settings.signature = version
            }
            txn.put(settings, at: ReceiptKeys.settings(of: id))
            try await services.recordActivity(.signatureChanged, by: user, for: id, in: txn)
        }
    }
}

extension ActivityAction {
    fileprivate static let signatureChanged = ActivityAction("signature-changed", "changed the signature on receipts")
}
