import DomainAccounts
import DomainCore
package import DomainNotifications
package import KVStore

/// Keeps a logo after it is replaced or removed, because issued receipts and invoices refer to it.
extension OrganizationLogo {
    private static let former = Table.extended(218)

    static let formerTable = TableDeclaration(
        former,
        "former-logos",
        key: "organization │ version",
        value: .record(Self.self),
        personalData: CharitiesCapability.ownDetails,
        references: CharitiesCapability.leadingOrganization
    )

    fileprivate static func formerKey(_ version: LogoVersion) -> DomainKey {
        former.rows(ownedBy: version.organization).appending(version.number)
    }

    /// Keeps the current logo under its version. The kept logo still counts against a quota, so that uploads stay
    /// bounded.
    static func retire(_ version: LogoVersion, by user: UserID, _ quotas: Quotas, in txn: Transaction) async throws {
        let current = key(version.organization)
        guard let logo = try await txn.record(Self.self, at: current)?.record else { return }
        try await txn.releaseStorage(at: current)
        try await quotas.charge(logo.png.count, at: formerKey(version), to: user, in: txn)
        txn.put(logo, at: formerKey(version))
    }
}

extension Snapshot {
    /// Returns the PNG file of a current or former logo.
    package func logo(_ version: LogoVersion) async throws(TransactionError) -> [UInt8]? {
        let isCurrent = try await profile(of: version.organization)?.logo == version.number
        let key = isCurrent ? OrganizationLogo.key(version.organization) : OrganizationLogo.formerKey(version)
        return try await record(OrganizationLogo.self, at: key)?.record.png
    }
}
