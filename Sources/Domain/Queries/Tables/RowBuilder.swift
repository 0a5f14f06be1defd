import DomainAccounts
import DomainCore
import DomainDonors
import DomainLedger
import DomainMeetings
import DomainPayments
import KVStore

/// Turns a page of entries into source rows. It reads further records in batches, and only for the columns in use.
struct RowBuilder: Sendable {
    let snapshot: Snapshot
    let books: (any BookProvider.Type)?
    let recordingTimes: RecordingTimes
    /// Nil until a table needs it.
    var rebookedPayments: (any RebookedPayments)?

    private let fields: [QueryField]
    private var names: [NamedUser: QueryValue] = [:]
    private static let maxCachedNames = 50_000

    init(_ fields: [QueryField], in snapshot: Snapshot, books: (any BookProvider.Type)?, times: RecordingTimes) {
        self.fields = fields
        self.snapshot = snapshot
        self.books = books
        recordingTimes = times
    }

    func needs(_ field: QueryField) -> Bool { fields.contains(field) }

    func row(_ value: (QueryField) -> QueryValue) -> [QueryValue] { fields.map(value) }

    /// Returns a source row for each item.
    ///
    /// - Parameter value: Supplies the columns that do not describe the event.
    func rows<Item>(
        for items: some Collection<Item>,
        of event: EventSummary?,
        _ value: (Item, QueryField) -> QueryValue
    ) -> [[QueryValue]] {
        let id = QueryValue(id: event?.id)
        let name = QueryValue(text: event?.name)
        return items.map { item in
            fields.map { field in field == .eventId ? id : field == .event ? name : value(item, field) }
        }
    }

    /// Returns the names of users, in order. A name is null if the user is nil, erased or only invited.
    mutating func names(of users: [NamedUser?]) async throws(TransactionError) -> [QueryValue] {
        if names.count > Self.maxCachedNames { names.removeAll(keepingCapacity: true) }
        let missing = users.compactMap(\.self).filter { names[$0] == nil }.withoutDuplicates()
        for (named, user) in zip(missing, try await snapshot.disclose(missing)) {
            names[named] = QueryValue(text: user.name)
        }
        return users.map { user in user.flatMap { names[$0] } ?? .null }
    }

    // MARK: Tables without derived columns

    func movements(_ entries: [EntryPage.Entry], of event: EventSummary) async throws -> [[QueryValue]] {
        let sales = LedgerKeys.entries(of: .eventSales(event.id)).bytes
        let postings = try entries.map { entry throws(TransactionError) in try Posting(entry) }
        var references: [UInt64: String] = [:]
        let paid = postings.filter { $0.entry.kind == .payout }.compactMap { PayoutID(checking: $0.entry.reference) }
        if needs(.reference), !paid.isEmpty {
            for payout in try await snapshot.payouts(withIDs: paid) {
                references[payout.id.rawValue] = payout.bankReference
            }
        }
        return rows(for: postings.indices, of: event) { index, field in
            let entry = postings[index].entry
            return switch field {
            case .id: QueryValue(id: postings[index].transfer)
            case .at: .time(postings[index].at.instant)
            case .currency: .text(entry.money.currency.code)
            case .amount: .money(entry.money)
            case .account: .text(entries[index].key.starts(with: sales) ? "sales" : "gifts")
            case .kind: .text(entry.label?.name ?? entry.kind.name)
            case .reference: QueryValue(text: references[entry.reference])
            default: .null
            }
        }
    }

    func refunds(_ entries: [EntryPage.Entry], of event: EventSummary) async throws(TransactionError) -> [[QueryValue]]
    {
        rows(for: try await snapshot.refunds(listedIn: entries), of: event) { refund, field in
            // A refund can also draw on the events of other organizations.
            let amount = refund.shares.reduce(0) { $0 + ($1.event == event.id ? $1.amount : 0) }
            return switch field {
            case .id: QueryValue(id: refund.id)
            case .at: .time(refund.begun)
            case .currency: .text(refund.money.currency.code)
            case .amount: .money(Money(amount, refund.money.currency))
            case .status: .text(refund.status.name)
            case .reason: QueryValue(text: refund.reason)
            default: .null
            }
        }
    }

    mutating func answers(
        _ entries: [EntryPage.Entry],
        to meeting: MeetingID,
        of event: EventSummary?
    ) async throws(TransactionError) -> [[QueryValue]] {
        let attendees = try entries.records(of: MeetingAttendee.self).filter { !$0.isRemoved }
        let name = needs(.meeting) ? try await snapshot.storedMeeting(meeting) : nil
        let users = needs(.attendee) ? try await names(of: attendees.map(\.namedUser)) : []
        return rows(for: attendees.indices, of: event) { index, field in
            let attendee = attendees[index]
            return switch field {
            case .id: QueryValue(id: attendee.id)
            case .at: .time(attendee.answerTime)
            case .meetingId: QueryValue(id: meeting)
            case .meeting: QueryValue(text: name?.record.name)
            case .attendee where attendee.user != nil: users[index]
            case .attendee: QueryValue(text: attendee.name.isEmpty ? attendee.email : attendee.name)
            case .answer: .text(attendee.answer.name)
            default: .null
            }
        }
    }
}

extension [EntryPage.Entry] {
    func records<R: Record>(of type: R.Type) throws(TransactionError) -> [R] {
        try map { item throws(TransactionError) in try Stored<R>(item.entry, at: item.key).record }
    }
}

extension Array where Element: Hashable {
    /// The first occurrence of each element, in order.
    func withoutDuplicates() -> [Element] {
        var seen: Set<Element> = []
        return filter { seen.insert($0).inserted }
    }
}
