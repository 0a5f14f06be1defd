import DomainCalendar
import DomainCore
package import DomainTickets
import KVStore

/// An event's guest list as CSV, with a column for each of its questions, and for seats if it has tables or paddles.
package struct GuestListCSV: Sendable {
    private static let columns = [
        "Name", "E-mail", "Bought by", "Ticket type", "Status", "Price", "Currency", "Admitted at", "Ticket number",
        "Reservation",
    ]
    /// These columns come last, so that the columns of earlier releases keep their positions.
    private static let lastColumns = ["First name", "Last name", "Company", "Unpaid", "Staff note"]

    private let writer: CSVWriter
    private let questions: [TicketQuestion]

    private let hasSeating: Bool

    package init(zone: String?, questions: [TicketQuestion], hasSeating: Bool) {
        self.hasSeating = hasSeating
        writer = CSVWriter(formatter: QueryFormatter(NamedTimeZone(storedOrUTC: zone)))
        self.questions = questions
    }

    package var header: [UInt8] {
        ByteWriter.array { bytes in
            bytes.append(CSVWriter.byteOrderMark)
            let seats = hasSeating ? ["Table", "Paddle"] : []
            writer.write(
                (Self.columns + questions.map(\.label) + seats + Self.lastColumns).map { .text($0) },
                to: &bytes
            )
        }
    }

    package func rows(_ entries: [GuestListEntry]) -> [UInt8] {
        ByteWriter.array { bytes in
            for entry in entries { writer.write(row(entry), to: &bytes) }
        }
    }

    private func row(_ entry: GuestListEntry) -> [QueryValue] {
        let ticket = entry.ticket
        let fixed: [QueryValue] = [
            .init(text: entry.name), .init(text: entry.email), .init(text: entry.buyerName), .text(entry.typeName),
            .text(ticket.status.name), .money(entry.price), .text(ticket.price.currency.code),
            ticket.use.map { .time($0.at) } ?? .null, .init(id: ticket.id), .init(id: ticket.reservation),
        ]
        let seats: [Int64?] = hasSeating ? [ticket.tableNumber, entry.paddle] : []
        let numbers = seats.map { $0.map(QueryValue.integer) ?? .null }
        let answers = questions.map { QueryValue(text: ticket.attendee?.answer(to: $0)) }
        let last = [
            entry.guestName?.first, entry.guestName?.last, entry.company, entry.isUnpaid ? "yes" : nil, ticket.note,
        ]
        return fixed + answers + numbers + last.map { QueryValue(text: $0) }
    }
}
