package import DomainCore
package import KVStore

/// An admin's decision that an organization, or a user's personal one, may not address the public. A ``RightsSweep``
/// then hides its events and withdraws its dispatch orders. Showing it again does not restore those orders.
package struct HiddenOrganization: TableRecord, Hashable {
    package let organization: OrganizationID
    package let admin: UserID
    package let since: Instant
    package var unknownFields = UnknownFields()

    /// One bucket, so that the table is also the admins' list.
    package static let all = DomainKey(.hiddenOrganizations, in: Bucket(of: "hidden-organizations"))

    package static let table = RecordTable<HiddenOrganization>(
        TableDeclaration(
            .hiddenOrganizations,
            "hidden-organizations",
            key: "organization",
            value: .record(HiddenOrganization.self),
            personalData: .retained("only ids; erasing an account must not show its hidden events again")
        ),
        key: { key($0.organization) }
    )

    static func key(_ organization: OrganizationID) -> DomainKey { all.appending(organization) }

    init(_ organization: OrganizationID, by admin: UserID, since: Instant) {
        self.organization = organization
        self.admin = admin
        self.since = since
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        organization = try reader.id(1)
        admin = try reader.id(2)
        since = try reader.instant(3)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, organization)
        writer.id(2, admin)
        writer.instant(3, since)
    }
}

extension Table {
    fileprivate static let hiddenOrganizations = Table.extended(50)
}

extension Transaction {
    /// Hides an organization or shows it again, and returns whether that is a change.
    package func setHidden(
        _ isHidden: Bool,
        _ organization: OrganizationID,
        by admin: UserID,
        at now: Instant
    ) async throws -> Bool {
        let old = try await record(HiddenOrganization.self, at: HiddenOrganization.key(organization))?.record
        guard isHidden != (old != nil) else { return false }
        if let old {
            try await remove(old)
        } else {
            try await insert(HiddenOrganization(organization, by: admin, since: self.now()))
        }
        try await sweepRights(of: .organization(organization), at: now)
        return true
    }
}
