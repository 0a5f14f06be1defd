package import DomainCore
package import KVStore

/// The numbered card that a guest raises to make a promise at a paddle raise. A paddle belongs either to a whole party,
/// which is the guests of one reservation, or to individual guests. The buyer holds a party's paddle. ``Paddles`` makes
/// all changes to paddles.
package struct Paddle: Record, Hashable {
    package static let numbers: ClosedRange<Int64> = 1...99_999
    static let sharersLimit = 100

    package let event: EventID
    package let number: Int64
    /// The party that the paddle was first given to.
    package let party: ReservationID
    /// Whether everybody who had this paddle has given it up or got another number. The number can then be given out
    /// again, unless the paddle is used.
    package internal(set) var isReplaced = false
    /// Whether the paddle belongs to individual guests. It is false for the paddle of a whole party.
    var isForGuests = false
    /// The guests who were given the paddle individually. Unless it is a party's paddle, the first of them with a valid
    /// ticket holds it.
    var tickets: [TicketID] = []
    /// The people who have made a promise with this paddle, with the latest last. A paddle with such a promise is
    /// *used*.
    var promisers: [PromiserID] = []
    /// Whether ``promisers`` is complete. A paddle that was stored below level 5 may lack the buyer in that list.
    var listsPromisers = true
    package var unknownFields = UnknownFields()

    init(_ number: Int64, of party: ReservationID, at event: EventID) {
        self.event = event
        self.number = number
        self.party = party
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        event = try reader.id(1)
        number = try reader.signed(2)
        party = try reader.id(3)
        isReplaced = try reader.flag(4)
        isForGuests = try reader.flag(ifPresent: 5) ?? false
        tickets = try reader.numbers(6).map { TicketID($0) }
        promisers = try reader.numbers(7).map { PromiserID($0) }
        listsPromisers = try reader.flag(ifPresent: 8) ?? false
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, event)
        writer.signed(2, number)
        writer.id(3, party)
        writer.flag(4, isReplaced)
        writer.flag(5, isForGuests ? true : nil)
        writer.numbers(6, tickets.map(\.rawValue))
        writer.numbers(7, promisers.map(\.rawValue))
        writer.flag(8, listsPromisers ? true : nil)
    }
}

extension Paddle: TableRecord {
    package static let table = RecordTable<Self>(
        TableDeclaration(
            .paddles,
            "paddles",
            key: "event │ number",
            value: .record(Self.self),
            personalData: .none,
            references: { TicketKeys.holder(of: try $0.record(Paddle.self).party) }
        ),
        indexes: [ofParty],
        key: { key($0.number, at: $0.event) }
    )

    private static let ofParty = TableIndex<Self>(
        .paddlesOfParties,
        "paddles-of-parties",
        key: "event │ reservation",
        value: .record(Self.self),
        entries: { $0.isReplaced || $0.isForGuests ? [] : [IndexEntry(key(of: $0.party, at: $0.event), $0)] },
        record: { row in
            let paddle: Paddle = try row.record()
            return key(paddle.number, at: paddle.event)
        }
    )

    static func key(_ number: Int64, at event: EventID) -> DomainKey {
        Table.paddles.rows(ownedBy: event).appending(UInt64(clamping: number))
    }

    static func key(of party: ReservationID, at event: EventID) -> DomainKey {
        Table.paddlesOfParties.rows(ownedBy: event).appending(party)
    }
}

extension RecordView {
    package func paddle(_ number: Int64, at event: EventID) async throws(TransactionError) -> Paddle? {
        try await record(Paddle.self, at: Paddle.key(number, at: event))?.record
    }

    package func paddle(of party: ReservationID, at event: EventID) async throws(TransactionError) -> Paddle? {
        try await record(Paddle.self, at: Paddle.key(of: party, at: event))?.record
    }

    /// Returns a buyer's paddle number: the number on the buyer's own place, or else their party's number.
    package func paddle(of party: ReservationID, at event: EventID, orOn place: Ticket?) async throws -> Int64? {
        if let place, let own = try await paddle(on: place) { return own }
        return try await paddle(of: party, at: event)?.number
    }

    /// Returns the number of a guest's own or shared paddle, or else of their party's paddle.
    package func paddle(on ticket: Ticket) async throws(TransactionError) -> Int64? {
        if let own = ticket.paddle { return own == Ticket.noPaddle ? nil : own }
        return try await paddle(of: ticket.reservation, at: ticket.event)?.number
    }
}

extension Ticket {
    /// The value of ``paddle`` for a guest who has no paddle, and does not share their party's paddle either.
    static let noPaddle: Int64 = 0
}

extension Snapshot {
    /// Returns the result of `paddle(on:)` for each of several tickets of one event.
    package func paddles(on tickets: [Ticket]) async throws -> [Int64?] {
        guard let event = tickets.first?.event else { return [] }
        let shared = try await paddles(of: tickets.filter { $0.paddle == nil }.map(\.reservation), at: event)
        return tickets.map { $0.paddle == Ticket.noPaddle ? nil : $0.paddle ?? shared[$0.reservation] }
    }

    /// Returns the tickets of all guests who have a paddle number, oldest first and whatever their status.
    package func tickets(withPaddle number: Int64, at event: EventID) async throws -> [Ticket] {
        guard let paddle = try await paddle(number, at: event), !paddle.isReplaced else { return [] }
        let party = try await paddle.isForGuests ? [] : sale(paddle.party, of: event).tickets
        let keys = Set(party + paddle.tickets).sorted().map { TicketKeys.ticket($0, of: event) }
        let found: [Ticket] = try await records(at: keys).map(\.record)
        return found.filter { $0.paddle ?? number == number }
    }

    func paddles(of parties: [ReservationID], at event: EventID) async throws -> [ReservationID: Int64] {
        let found: [Paddle?] = try await optionalRecords(
            at: Set(parties).sorted().map { Paddle.key(of: $0, at: event) }
        )
        return Dictionary(uniqueKeysWithValues: found.compactMap { paddle in paddle.map { ($0.party, $0.number) } })
    }
}
