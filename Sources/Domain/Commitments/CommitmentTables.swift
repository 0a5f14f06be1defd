package import DomainCore
import DomainTickets
import KVStore

extension Table {
    static let commitmentReferences = Table.extended(10)
    static let latestCommitments = Table.extended(11)
    static let promisedTotals = Table.extended(12)
    static let raiseLevels = Table.extended(114)
}

/// The keys of commitments. All are in their event's bucket. A *party* here is one promiser.
package enum CommitmentKeys {
    /// The prefix under which every change of an event's commitments appears.
    package static func parties(of event: EventID) -> DomainKey { Table.commitments.rows(ownedBy: event) }

    static func party(_ id: PromiserID, of event: EventID) -> DomainKey { parties(of: event).appending(id) }

    /// - Parameter id: The id of a commitment or a gift.
    static func reference(_ id: UInt64, of event: EventID) -> DomainKey {
        Table.commitmentReferences.rows(ownedBy: event).appending(id)
    }

    static func latest(of event: EventID) -> DomainKey { Table.latestCommitments.rows(ownedBy: event) }

    /// The counter of the sum that is still due at an event.
    package static func promised(at event: EventID) -> DomainKey { Table.promisedTotals.rows(ownedBy: event) }
}

/// The index entry from a commitment, or a gift for it, to its promiser.
struct CommitmentReference: Record {
    let party: PromiserID
    let id: UInt64
    var unknownFields = UnknownFields()

    init(_ id: UInt64, of party: PromiserID) {
        self.party = party
        self.id = id
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        party = try reader.id(1)
        id = try reader.number(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, party)
        writer.number(2, id)
    }

    @Sendable static func recordKey(_ row: ScannedEntry) throws -> DomainKey {
        try CommitmentKeys.party(row.record(Self.self).party, of: EventID(row.number(at: 0)))
    }
}

extension PartyCommitments: TableRecord {
    package static let table = RecordTable<Self>(
        TableDeclaration(
            .commitments,
            "commitments",
            key: "event │ promiser",
            value: .record(Self.self),
            personalData: .none
        ),
        indexes: [byID, byTime],
        timers: [RecordTimer<Self> { own in CommitmentMail(own).map { (job: $0, due: $0.due) } }],
        key: { CommitmentKeys.party($0.id, of: $0.event) }
    )

    private static let byID = TableIndex<Self>(
        .commitmentReferences,
        "commitments-by-id",
        key: "event │ commitment or gift",
        value: .record(CommitmentReference.self),
        entries: { own in
            let gifts = Set(own.commitments.flatMap(\.gifts).filter(\.isOffline).map(\.id))
                .union(own.suspended.map(\.instalment.gift.id))
            return (own.commitments.map(\.id.rawValue) + gifts.union(own.instalments.map(\.gift.id)).sorted()).map {
                IndexEntry(CommitmentKeys.reference($0, of: own.event), CommitmentReference($0, of: own.id))
            }
        },
        record: CommitmentReference.recordKey
    )

    private static let byTime = TableIndex<Self>(
        .latestCommitments,
        "latest-commitments",
        key: "event │ latest entry first │ commitment",
        value: .record(CommitmentReference.self),
        entries: { own in
            own.commitments.filter { $0.status != .undone }.map { found in
                let key = CommitmentKeys.latest(of: own.event).appendingNewestFirst(found.enteredAt.milliseconds)
                return IndexEntry(key.appending(found.id), CommitmentReference(found.id.rawValue, of: own.id))
            }
        },
        record: CommitmentReference.recordKey
    )
}

extension RecordView {
    func commitments(of party: PromiserID, at event: EventID) async throws(TransactionError) -> PartyCommitments? {
        try await record(PartyCommitments.self, at: CommitmentKeys.party(party, of: event))?.record
    }

    /// - Parameter id: The id of a commitment or a gift.
    func commitments(with id: UInt64, at event: EventID) async throws(TransactionError) -> PartyCommitments? {
        let key = CommitmentKeys.reference(id, of: event)
        guard let party = try await record(CommitmentReference.self, at: key)?.record.party else { return nil }
        return try await commitments(of: party, at: event)
    }
}

extension Transaction {
    /// Saves a person's commitments. No other code may write them. The event's promised sum changes in the commit that
    /// brings the money, so no snapshot counts an amount twice or not at all.
    func store(_ own: PartyCommitments, replacing old: PartyCommitments?) async throws(TransactionError) {
        if own == old { return }
        var own = own
        let delta = own.due.amount - (old?.due.amount ?? 0)
        if delta != 0, own.mailsSent > 0 { own.hasNewBalance = true }
        try await save(own, replacing: old)
        if delta != 0 { try add(delta, to: CommitmentKeys.promised(at: own.event).bytes) }
    }
}
