import APISiteServices

/// Guests as staff paste or upload them: one guest on each line, with cells between tabs, commas or semicolons.
///
/// A first line with `Name` or `Last name` names the columns. Without one, a line has the name first, and then an email
/// address and answers in any order.
struct PastedGuests {
    struct Line {
        let number: Int
        var names: [GuestName] = []
        var email: String?
        var ticket: TicketID?
        /// Whether the line's status column says that the ticket was refunded or cancelled. It cancels nothing: such a
        /// line is only skipped without an error if no guest has its ticket number.
        var hasEnded = false
        /// The buyer's name or company, or the number of the order.
        var party: String?
        var answers: [TicketAttendee.Answer] = []
        var note: String?
        var table: Int64?
        var paddle: Int64?
    }

    private(set) var lines: [Line] = []
    private(set) var errors: [String] = []

    init(_ bytes: [UInt8], _ questions: [TicketQuestion]) {
        var text = SpreadsheetText()
        let content = text.convert(bytes, isLast: true)
        let head = content.prefix { $0 != 10 }
        let isSemicolon = head.count { $0 == UInt8(ascii: ";") } > head.count { $0 == UInt8(ascii: ",") }
        let delimiter = content.contains(9) ? 9 : UInt8(ascii: isSemicolon ? ";" : ",")
        var reader = CSVRows(delimiter: delimiter, encoding: LegacyEncoding(detectingIn: content))
        reader.append(content, isLast: true)
        var header: [String]?
        while let row = reader.next() {
            guard let cells = row.cells?.map(Self.cleaned) else {
                errors.append("Line \(row.line) has a quotation mark that is not closed.")
                continue
            }
            if cells.allSatisfy(\.isEmpty) { continue }
            if header == nil, lines.isEmpty, cells.contains(where: { ["name", "lastname"].contains(Self.key($0)) }) {
                header = cells.map(Self.key)
            } else if let header {
                read(Dictionary(zip(header, cells).filter { !$1.isEmpty }) { first, _ in first }, row.line, questions)
            } else {
                read(cells, row.line, questions)
            }
        }
        if lines.count > GuestChange.limit { errors = ["Enter at most \(GuestChange.limit) guests at a time."] }
    }

    /// Collapses whitespace, and removes the apostrophe with which an export keeps a spreadsheet from reading a
    /// formula.
    private static func cleaned(_ cell: String) -> String {
        let isEscaped = cell.hasPrefix("'") && cell.dropFirst().first.map("=+-@".contains) == true
        return cell.dropFirst(isEscaped ? 1 : 0).split(whereSeparator: \.isWhitespace).joined(separator: " ")
    }

    private static func key(_ title: String) -> String { title.searchWords.joined() }

    private mutating func read(_ cells: [String: String], _ number: Int, _ questions: [TicketQuestion]) {
        var line = Line(number: number)
        if let last = cells["lastname"] { line.names.append(GuestName(first: cells["firstname"] ?? "", last: last)) }
        if let name = cells["name"] ?? (line.names.isEmpty ? cells["firstname"] : nil) {
            line.names.append(GuestName(name))
        }
        line.email = cells["email"] ?? cells["emailaddress"]
        line.party = cells["reservation"] ?? cells["party"] ?? cells["boughtby"]
        line.hasEnded = ["refunded", "cancelled"].contains(cells["status"])
        line.note = cells["staffnote"]
        line.answers = questions.compactMap { question in cells[Self.key(question.label)].map { .init(question.id, $0) }
        }
        for column in ["ticketnumber", "table", "paddle"] where cells[column].map({ UInt64($0) == nil }) == true {
            errors.append("Line \(number): “\(cells[column] ?? "")” is not a number.")
        }
        line.ticket = cells["ticketnumber"].flatMap { TicketID($0) }
        line.table = cells["table"].flatMap { Int64($0) }
        line.paddle = cells["paddle"].flatMap { Int64($0) }
        if line.names.isEmpty, line.ticket == nil {
            errors.append("Line \(number) has no name.")
        } else {
            lines.append(line)
        }
    }

    private mutating func read(_ cells: [String], _ number: Int, _ questions: [TicketQuestion]) {
        guard !cells[0].isEmpty, !cells[0].contains("@") else {
            return errors.append("Line \(number) must begin with a name.")
        }
        var line = Line(number: number, names: [GuestName(cells[0])])
        for (index, cell) in cells.enumerated().dropFirst() where !cell.isEmpty {
            let question = questions.first { question in
                question.choices.contains { $0.searchable == cell.searchable }
                    && !line.answers.contains { $0.question == question.id }
            }
            if let question {
                line.answers.append(.init(question.id, cell))
            } else if cell.contains("@"), line.email == nil {
                line.email = cell
            } else if index == 1, !cells[0].contains(" ") {
                line.names = [GuestName(first: cells[0], last: cell)]
            } else {
                errors.append(
                    "Line \(number): “\(cell)” is neither an address nor one of the answers. Correct it, or name the columns."
                )
            }
        }
        lines.append(line)
    }

    /// Finds each line's place: by its ticket number, else by the guest's name, else a free place of its party.
    ///
    /// - Parameter isOneParty: Whether the guests are one party, which a line then need not name.
    func places(among guests: [GuestListEntry], isOneParty: Bool) -> [GuestListEntry?] {
        var open = guests
        func take(where matches: (GuestListEntry) -> Bool) -> GuestListEntry? {
            open.firstIndex(where: matches).map { open.remove(at: $0) }
        }
        func isParty(of line: Line, _ guest: GuestListEntry) -> Bool {
            guard let party = line.party?.searchable else { return isOneParty }
            return ["\(guest.ticket.reservation)", guest.buyerName, guest.company].contains { $0?.searchable == party }
        }
        var places = lines.map { line in line.ticket.flatMap { id in take { $0.ticket.id == id } } }
        let rules: [(Line, GuestListEntry) -> Bool] = [
            { line, guest in
                guard let name = guest.name?.searchable, line.names.contains(where: { $0.full.searchable == name })
                else {
                    return false
                }
                // Two people can have one name.
                let isOther =
                    guest.hasOwnAddress && line.email.map { $0.lowercased() != guest.email?.lowercased() } == true
                return isOneParty || (line.party == nil ? !isOther : isParty(of: line, guest))
            },
            { $1.name == nil && isParty(of: $0, $1) },
            // A buyer stands in for the places that nobody has named.
            { $1.ticket.attendee?.name == nil && $1.name == $1.buyerName && isParty(of: $0, $1) },
        ]
        for rule in rules {
            for (index, line) in lines.enumerated() where places[index] == nil && line.ticket == nil {
                places[index] = take { rule(line, $0) }
            }
        }
        return places
    }
}

extension PastedGuests.Line {
    /// Returns what the line changes. An empty cell changes nothing.
    func change(of guest: GuestListEntry) -> GuestChange {
        var change = GuestChange(guest.ticket.id)
        // An export has the name twice, and either may have been edited.
        let isSplit = names.count > 1 && names[0] != guest.guestName
        if let name = isSplit ? names.first : names.first(where: { $0.full != guest.name }) { change.name = name }
        if let email, email.lowercased() != guest.email?.lowercased() { change.email = email }
        change.answers = answers.filter { answer in
            guest.ticket.attendee?.answers.first { $0.question == answer.question }?.text.lowercased()
                != answer.text.lowercased()
        }
        if let note, note != guest.ticket.note { change.note = note }
        if let table, table != guest.ticket.tableNumber { change.table = table }
        if let paddle, paddle != guest.paddle { change.paddle = paddle }
        return change
    }
}
