import APIRequestHandling
import APISiteServices

/// What confirming a ``GuestTable`` would do to an event's guests. The preview shows it, and the confirmation computes
/// it again and saves it only if its ``digest`` is the same.
struct GuestImport {
    /// One line of the preview.
    struct Row: Sendable {
        let line: Int
        let who: String
        let detail: String
        let outcome: String
    }

    /// How far a confirmed import had come when an error stopped it.
    struct Stop: Sendable {
        let reason: String
        /// The names of the new guests who got their tickets. Nil if there are none.
        let withTickets: String?
        /// The names of the other new guests. Nil if there are none.
        let withoutTickets: String?

        /// - Parameter added: The number of new guests who got their tickets. They are the first ones.
        init(of plan: GuestImport, added: Int, because error: DomainError) {
            func names(_ lines: ArraySlice<GuestLine>) -> String? {
                lines.isEmpty ? nil : lines.map(\.fullName).joined(separator: "; ")
            }
            reason = error.detail
            withTickets = names(plan.newGuests[..<added])
            withoutTickets = names(plan.newGuests[added...])
        }
    }

    let table: GuestTable
    /// The guests whom the lines were matched with.
    let guests: [GuestListEntry]
    /// The type of the free tickets for new guests. Nil if the organizer wants no new guests.
    let type: TicketTypeID?
    private(set) var changes: [(line: Int, change: GuestChange)] = []
    private(set) var newGuests: [GuestLine] = []
    private(set) var rows: [Row] = []
    private(set) var errors: [String]
    /// Set if this import is what is left of a stopped one.
    var stop: Stop?

    var count: Int { changes.count + newGuests.count }
    var emailCount: Int { changes.count { $0.change.email != nil } + newGuests.count { $0.email != nil } }

    var digest: String {
        let shown = rows.flatMap { ["\($0.line)", $0.who, $0.detail, $0.outcome] }
        return Self.digest(of: shown + changes.map { "\($0.change.ticket)" } + [type?.description ?? ""])
    }

    static func digest(of texts: [String]) -> String {
        Base64.encodeForAddresses(Array(BodyDigest.of(.string(texts.joined(separator: "\n"))).prefix(9)))
    }

    /// - Parameter isOneParty: Whether the guests are one party, which a line then need not name.
    init(_ table: GuestTable, among guests: [GuestListEntry], isOneParty: Bool, adding type: TicketTypeID?) {
        self.table = table
        self.guests = guests
        self.type = type
        errors = table.errors
        if table.hasOpenChoices { return }
        for (line, place) in zip(table.lines, table.lines.places(among: guests, isOneParty: isOneParty)) {
            if let place {
                let change = line.change(of: place)
                if !change.isEmpty { changes.append((line.number, change)) }
                rows.append(Self.row(line, Self.outcome(of: change, for: place)))
            } else if let reason = Self.whyUnplaced(line, isOneParty: isOneParty, addsGuests: type != nil) {
                errors.append("Line \(line.number): \(reason)")
            } else {
                newGuests.append(line)
                rows.append(Self.row(line, "Gets a free ticket" + (line.email == nil ? "." : " by email.")))
            }
        }
        rows += table.leftOut.map { Row(line: $0.line, who: $0.text, detail: "", outcome: "Left out. " + $0.reason) }
        rows.sort { $0.line < $1.line }
    }

    /// Adds the errors of ``GuestList/check(_:adding:as:at:by:)``, each with its line.
    mutating func add(_ error: DomainError) {
        let lines = changes.map(\.line) + newGuests.map(\.number)
        let found = error.faultsOfGuests.map { index, path, detail in
            "Line \(lines[index]): the \(["lastName": "name", "answers": "answer"][path[0]] ?? path[0]) \(detail)."
        }
        errors += found.isEmpty ? [error.detail] : found
    }

    private static func row(_ line: GuestLine, _ outcome: String) -> Row {
        let details =
            [line.email, line.party] + line.answers.map(\.text)
            + [line.table.map { "Table \($0)" }, line.paddle.map { "Paddle \($0)" }, line.note]
        return Row(
            line: line.number,
            who: line.names.map(\.full).reduce(into: [String]()) { if !$0.contains($1) { $0.append($1) } }
                .joined(separator: " / "),
            detail: details.compactMap(\.self).map { " · " + $0 }.joined(),
            outcome: outcome
        )
    }

    private static func outcome(of change: GuestChange, for place: GuestListEntry) -> String {
        if change.isEmpty { return "No change." }
        let effect = change.name == nil ? "Changes \(place.label)" : "Takes the place of “\(place.label)”"
        return effect + (change.email == nil ? "." : ", and gets the ticket by email.")
    }

    private static func whyUnplaced(_ line: GuestLine, isOneParty: Bool, addsGuests: Bool) -> String? {
        if line.ticket != nil { return "no expected guest has this ticket number, or it occurs twice." }
        if isOneParty || line.party != nil { return "the party has no place left without a name." }
        return addsGuests ? nil : "nobody has this name. Name their party, or choose a ticket for new guests."
    }
}
