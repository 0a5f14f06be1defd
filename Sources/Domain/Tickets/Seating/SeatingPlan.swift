package import DomainCore

/// A numbered table in the room.
package struct DiningTable: Record, Hashable {
    package static let numbers: ClosedRange<Int64> = 1...9_999
    package static let sizes: ClosedRange<Int64> = 1...100
    /// The maximum number of tables per event.
    package static let limit = 500

    package let number: Int64
    /// The number of chairs. Organizers may seat more guests, and then see a warning.
    package let size: Int64
    package var unknownFields = UnknownFields()

    package init(number: Int64, size: Int64) {
        self.number = number
        self.size = size
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        number = try reader.signed(1)
        size = try reader.signed(2)
    }

    package func write(to writer: inout RecordWriter) {
        writer.signed(1, number)
        writer.signed(2, size)
    }
}

/// An event's tables. Each guest's table is stored in their ticket, so a ticket has at most one seat.
struct SeatingPlan: Record, Hashable {
    static let declaration = TableDeclaration(
        .seatingPlans,
        "seating-plans",
        key: "event",
        value: .record(SeatingPlan.self),
        personalData: .none
    )

    /// The tables, in the order of their numbers.
    var tables: [DiningTable] = []
    var unknownFields = UnknownFields()

    static func key(of event: EventID) -> DomainKey { Table.seatingPlans.rows(ownedBy: event) }

    static func read(of event: EventID, _ view: some RecordView) async throws -> SeatingPlan {
        try await view.record(SeatingPlan.self, at: key(of: event))?.record ?? SeatingPlan()
    }

    init() {}

    init(from reader: inout RecordReader) throws(RecordError) { tables = try reader.records(1) }

    func write(to writer: inout RecordWriter) { writer.records(1, tables) }

    func has(_ number: Int64) -> Bool { tables.contains { $0.number == number } }
}

extension Ticket {
    static let byTable = TableIndex<Ticket>(
        .seatedTickets,
        "seated-tickets",
        key: "event │ table │ ticket",
        entries: { ticket in
            ticket.tableNumber.map { [IndexEntry(seated(at: $0, of: ticket.event).appending(ticket.id))] } ?? []
        },
        record: { try TicketKeys.ticket(TicketID($0.number(at: 16)), of: EventID($0.number(at: 0))) }
    )

    static func seated(at number: Int64, of event: EventID) -> DomainKey {
        Table.seatedTickets.rows(ownedBy: event).appending(UInt64(clamping: number))
    }
}
