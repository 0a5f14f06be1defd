import DomainAttachments
import DomainCore

/// A case's own records share its bucket. The lists of all cases share another, so they add one partition to a commit.
enum SupportKeys {
    private static let shared = Bucket(0)

    static let numbers = DomainKey(.supportNumbers, in: shared)
    static let queue = DomainKey(.supportQueue, in: shared)
    static let teams = DomainKey(.supportTeams, in: shared)
    static let caseCount = DomainKey(.supportCaseCount, in: shared).appending(byte: 1)
    static let numberCounter = DomainKey(.supportNumberCounter, in: shared)
    static let heldMails = DomainKey(.heldMails, in: shared)
    static let words = DomainKey(.supportWords, in: shared)
    /// All active cases, the earliest deadline first.
    static let deadlines = DomainKey(.supportDeadlines, in: shared).appending(UInt64.max)

    static func deadlines(assignedTo assignee: UserID?) -> DomainKey {
        DomainKey(.supportDeadlines, in: shared).appending(assignee?.rawValue ?? 0)
    }

    static func deadline(of found: SupportCase, in list: DomainKey) -> DomainKey {
        list.appending(found.nextDeadline?.milliseconds ?? .max).appending(found.number)
    }

    static func supportCase(_ id: SupportCaseID) -> DomainKey { key(.supportCases, id) }

    static func thread(of id: SupportCaseID) -> DomainKey { key(.supportThreads, id) }

    static func history(of id: SupportCaseID) -> DomainKey { key(.supportHistory, id) }

    /// Internal messages have a table of their own, so that no read for a requester scans them.
    static func messages(of id: SupportCaseID, internal isInternal: Bool) -> DomainKey {
        key(isInternal ? .supportNotes : .supportMessages, id)
    }

    static func fileOwner(_ owner: AttachmentOwner) -> DomainKey {
        key(.supportFileOwners, SupportCaseID(owner.id)).appending(owner.part)
    }

    static func cases(from address: String) -> DomainKey { key(.supportCasesOfAddresses, address).appending(byte: 0) }

    static func cases(copiedTo address: String) -> DomainKey {
        key(.supportCasesOfAddresses, address).appending(byte: 1)
    }

    static func heldMail(_ id: SupportCaseID) -> DomainKey { heldMails.appendingNewestFirst(id.rawValue) }

    static func heldMails(from sender: SupportParty) -> DomainKey { key(.heldMailsOfSenders, sender.address ?? "") }

    @Sendable static func cases(raisedBy user: UserID) -> DomainKey { key(.supportCasesOfUsers, user) }

    static func cases(of organization: OrganizationID) -> DomainKey { key(.supportCasesOfOrganizations, organization) }

    /// The messages in the cases that a user raised, and those that they wrote as a requester of other cases.
    @Sendable static func messages(concerning user: UserID) -> DomainKey { key(.supportMessagesOfUsers, user) }

    static func messages(concerning user: UserID, internal isInternal: Bool) -> DomainKey {
        messages(concerning: user).appending(byte: isInternal ? 1 : 0)
    }

    @Sendable static func cases(ratedBy user: UserID) -> DomainKey { key(.supportRatingsOfUsers, user) }

    static func team(_ name: String) -> DomainKey { teams.appending(name.searchable) }

    static func searchText(_ source: UInt64, of id: SupportCaseID) -> DomainKey {
        key(.supportSearchTexts, id).appending(source)
    }

    @Sendable static func listedCase(_ entry: ScannedEntry) throws -> DomainKey {
        supportCase(try entry.record(SupportCaseEntry.self).id)
    }

    private static func key(_ table: Table, _ address: String) -> DomainKey {
        DomainKey(table, in: Bucket(of: address)).appending(address)
    }

    private static func key(_ table: Table, _ id: some Identifier) -> DomainKey { table.rows(ownedBy: id) }
}

struct SupportCaseEntry: Record {
    let id: SupportCaseID
    var unknownFields = UnknownFields()

    init(_ id: SupportCaseID) { self.id = id }

    init(from reader: inout RecordReader) throws(RecordError) { id = try reader.id(1) }

    func write(to writer: inout RecordWriter) { writer.id(1, id) }
}
