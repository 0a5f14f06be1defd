import DomainAccounts
package import DomainCore
package import KVStore

/// An admin's decision that an organization's events may appear on the start page, if the site lists only approved
/// organizers. Other capabilities also require it, for example before an email to many donors. A user is approved
/// through their personal organization. An organization that becomes the site's charity is approved automatically.
package struct OrganizerApproval: Record, Hashable {
    package let organization: OrganizationID
    package let admin: UserID
    package let since: Instant
    package var unknownFields = UnknownFields()

    static let all = DomainKey.approvals

    package static func key(_ organization: OrganizationID) -> DomainKey { .approval(of: organization) }

    package init(_ organization: OrganizationID, by admin: UserID, since: Instant) {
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

/// Where an event appears.
package enum Listing: String, Hashable, Sendable, CaseIterable {
    /// On the start page and in its search.
    case listed
    /// Only for visitors who have its link. If the site does not require approval, such an event is `listed` instead.
    case awaitingApproval = "awaiting-approval"
    /// Only for its organizers and admins.
    case hidden
    /// Only for its organizers and admins, until it is published.
    case draft

    init(_ event: Event, isApproved: Bool) {
        self = event.isHiddenByAdmin ? .hidden : event.isDraft ? .draft : isApproved ? .listed : .awaitingApproval
    }
}

extension Events.Filter {
    /// Returns a filter for the events that the site recommends to visitors.
    package static func listed(under policy: SecurityPolicy) -> Self {
        var filter = Self()
        if policy.listsApprovedOnly { filter.listings = [.listed] }
        return filter
    }
}

extension Snapshot {
    /// Returns the approved ones among the events' organizations.
    func approvedOrganizers(of events: [Event]) async throws(TransactionError) -> Set<OrganizationID> {
        let organizations = Set(events.map(\.organizationID)).sorted()
        if organizations.isEmpty { return [] }
        let found = try await entries(at: organizations.map(OrganizerApproval.key))
        return Set(zip(organizations, found).filter { $1 != nil }.map(\.0))
    }
}

extension RecordView {
    /// Returns whether an admin has approved an organization.
    package func isApproved(_ organization: OrganizationID) async throws(TransactionError) -> Bool {
        try await get(OrganizerApproval.key(organization).bytes) != nil
    }
}

extension DomainError {
    package static let organizationNotApproved = DomainError(
        .forbidden,
        "organization-not-approved",
        "An admin of this site must approve the organization before it can mail many people at once."
    )
}
