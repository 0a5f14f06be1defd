import APISiteServices

/// One guest of a ``GuestTable``.
struct GuestLine {
    struct Invalid: Error, CustomStringConvertible {
        let description: String
    }

    let number: Int
    /// The download has the name twice: in two parts, and whole.
    private(set) var names: [GuestName] = []
    private(set) var email: String?
    private(set) var ticket: TicketID?
    /// The buyer's name or company, or the number of the order.
    private(set) var party: String?
    private(set) var answers: [TicketAttendee.Answer] = []
    private(set) var note: String?
    private(set) var table: Int64?
    private(set) var paddle: Int64?

    var fullName: String { names.first?.full ?? "" }

    /// Whether the line may be a subheading, a comment or a total.
    var mayBeLabel: Bool {
        guard email == nil, ticket == nil, let name = names.first?.full else { return false }
        return name.contains { $0.isNumber || "#:".contains($0) } || !name.contains(where: \.isLetter)
            || SpreadsheetText.isTotal(name)
    }

    /// Reads a line below headings.
    init(_ number: Int, _ cells: [String], _ columns: [GuestColumn], _ headings: [String]) throws {
        self.number = number
        var values: [GuestColumn: String] = [:]
        for (index, (column, cell)) in zip(columns, cells).enumerated() where !cell.isEmpty {
            // The download names a party by its buyer, and more exactly by the number of its order.
            if values[column] == nil || headings[index].searchable == "reservation" { values[column] = cell }
            if case .answer(let question) = column { answers.append(.init(question, cell)) }
        }
        func readNumber<Number>(_ column: GuestColumn, _ parse: (String) -> Number?) throws -> Number? {
            guard let cell = values[column], !SpreadsheetText.isBlank(cell) else { return nil }
            // A cell may repeat its heading, as in `Table 3`.
            let words = cell.split(separator: " ").map { String($0) }
            let digits = words.count == 2 && GuestColumn(heading: words[0]) == column ? words[1] : cell
            if let value = parse(digits.searchable) { return value }
            throw Invalid(
                description: "Line \(number): “\(cell)” is not a number. Correct it, or do not read its column."
            )
        }
        names = Self.names(values[.name], first: values[.firstName], last: values[.lastName], columns)
        email = values[.email].flatMap(SpreadsheetText.address)
        party = values[.party].flatMap { SpreadsheetText.isBlank($0) ? nil : $0 }
        note = values[.note]
        ticket = try readNumber(.ticket) { TicketID($0) }
        // A spreadsheet may write a table as `3.0`. It would round a ticket number, which must be exact.
        let wholeNumber = { (text: String) in Double(text).flatMap { Int64(exactly: $0) } }
        table = try readNumber(.table, wholeNumber)
        paddle = try readNumber(.paddle, wholeNumber)
        if names.isEmpty, ticket == nil { throw Invalid(description: "Line \(number) has no name.") }
    }

    private static func names(_ name: String?, first: String?, last: String?, _ columns: [GuestColumn]) -> [GuestName] {
        // Beside only one of the parts, `Name` is the other part, unless it includes both.
        if let name, let last, !columns.contains(.firstName) {
            let isWhole = name.hasSuffix(" " + last)
            return [GuestName(first: isWhole ? String(name.dropLast(last.count + 1)) : name, last: last)]
        }
        if let name, let first, !columns.contains(.lastName) {
            let isWhole = name.hasPrefix(first + " ")
            return [GuestName(first: first, last: isWhole ? String(name.dropFirst(first.count + 1)) : name)]
        }
        let parts = last.map { GuestName(first: first ?? "", last: $0) }
        let whole = (name ?? (last == nil ? first : nil)).map { GuestName($0) }
        return [parts, whole].compactMap(\.self)
    }

    /// Reads a line of a list without headings: a name, and then an email address and answers in any order.
    init(_ number: Int, typed cells: [String], _ questions: [TicketQuestion]) throws {
        self.number = number
        let filled = cells.filter { !$0.isEmpty }
        guard let name = filled.first, !name.contains("@") else {
            throw Invalid(description: "Line \(number) must begin with a name.")
        }
        names = [GuestName(name)]
        for (index, cell) in filled.enumerated().dropFirst() {
            let answered = answers.map(\.question)
            let question = questions.first { question in
                question.choices.contains { $0.searchable == cell.searchable } && !answered.contains(question.id)
            }
            if let question {
                answers.append(.init(question.id, cell))
            } else if cell.contains("@"), email == nil {
                email = SpreadsheetText.address(in: cell)
            } else if index == 1, !name.contains(" "), GuestStatus.comes(cell) != false {
                names = [GuestName(first: name, last: cell)]
            } else {
                let rule = "is neither an address nor one of the answers. Correct it, or add a line of headings"
                throw Invalid(description: "Line \(number): “\(cell)” \(rule).")
            }
        }
    }

    /// The line's details as those of a guest who has no ticket yet.
    var newGuest: GuestChange {
        var guest = GuestChange(TicketID(0))
        guest.name = names.first
        guest.email = email
        guest.answers = answers
        guest.note = note
        guest.table = table
        guest.paddle = paddle
        return guest
    }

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

extension [GuestLine] {
    /// Finds each line's place: by its ticket number, else by the guest's name, else a free place of its party.
    ///
    /// - Parameter isOneParty: Whether the guests are one party, which a line then need not name.
    func places(among guests: [GuestListEntry], isOneParty: Bool) -> [GuestListEntry?] {
        var open = guests
        func take(where matches: (GuestListEntry) -> Bool) -> GuestListEntry? {
            open.firstIndex(where: matches).map { open.remove(at: $0) }
        }
        func isParty(of line: GuestLine, _ guest: GuestListEntry) -> Bool {
            guard let party = line.party?.searchable else { return isOneParty }
            return ["\(guest.ticket.reservation)", guest.buyerName, guest.company].contains { $0?.searchable == party }
        }
        func isNamed(in line: GuestLine, _ guest: GuestListEntry) -> Bool {
            guard let name = guest.name?.searchable, line.names.contains(where: { $0.full.searchable == name }) else {
                return false
            }
            // Two people can have one name.
            let isOther = guest.hasOwnAddress && line.email.map { $0.lowercased() != guest.email?.lowercased() } == true
            return isOneParty || (line.party == nil ? !isOther : isParty(of: line, guest))
        }
        var places = map { line in line.ticket.flatMap { id in take { $0.ticket.id == id } } }
        let rules: [(GuestLine, GuestListEntry) -> Bool] = [
            // A guest who has the line's address must not go to a namesake's line, or they would be emailed twice.
            { isNamed(in: $0, $1) && $1.hasOwnAddress && $0.email?.lowercased() == $1.email?.lowercased() },
            { isNamed(in: $0, $1) },
            { $1.name == nil && isParty(of: $0, $1) },
            // A buyer stands in for the places that nobody has named.
            { $1.ticket.attendee?.name == nil && $1.name == $1.buyerName && isParty(of: $0, $1) },
        ]
        for rule in rules {
            for (index, line) in enumerated() where places[index] == nil && line.ticket == nil {
                places[index] = take { rule(line, $0) }
            }
        }
        return places
    }
}
