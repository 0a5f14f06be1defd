package import DomainCore
package import KVStore

extension Table {
    package static let siteOwners = Table.extended(205)
}

/// A copy of the settings `site.organization` and `site.operator`, written by the commit that changes them.
///
/// Nodes apply settings at different moments. A rule reads this record instead, and conflicts with a change.
package struct SiteOwners: Record, Hashable {
    /// The one charity that owns the site and its gateway account. Nil on a platform for many organizers.
    package var charity: OrganizationID?
    /// The organization whose name, logo and legal texts a platform shows. A ``charity`` takes precedence.
    package var platformOperator: OrganizationID?
    package var unknownFields = UnknownFields()

    /// Beside the list of events, so that creating an event involves no further partition.
    package static let key = DomainKey(.siteOwners, in: Bucket(of: "events"))

    static let table = TableDeclaration(
        .siteOwners,
        "site-owners",
        key: "",
        value: .record(SiteOwners.self),
        personalData: .none
    )

    package init() {}

    package init(from reader: inout RecordReader) throws(RecordError) {
        charity = try reader.id(ifPresent: 1)
        platformOperator = try reader.id(ifPresent: 2)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, charity)
        writer.id(2, platformOperator)
    }

    /// The organization whose name the site bears.
    package var current: OrganizationID? { charity ?? platformOperator }
}

extension RecordView {
    package func siteOwners() async throws(TransactionError) -> SiteOwners {
        try await record(SiteOwners.self, at: SiteOwners.key)?.record ?? SiteOwners()
    }

    /// Returns the charity that owns the site and its gateway account, or nil on a platform.
    package func siteCharity() async throws(TransactionError) -> OrganizationID? { try await siteOwners().charity }
}
