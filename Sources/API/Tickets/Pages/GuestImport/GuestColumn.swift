import APISiteServices

/// What a column of a guest list holds.
enum GuestColumn: Hashable {
    case name, firstName, lastName, email, party, table, paddle, note, ticket
    /// Whether the guest comes.
    case status
    case answer(question: UInt64)
    case unused

    static func all(with questions: [TicketQuestion]) -> [GuestColumn] {
        [.name, .firstName, .lastName, .email, .status, .party, .table, .paddle, .note, .ticket]
            + questions.map { .answer(question: $0.id) } + [.unused]
    }

    /// The value in a form.
    var key: String { if case .answer(let question) = self { "answer\(question)" } else { "\(self)" } }

    /// Whether a list may have only one such column.
    var isUnique: Bool { ![.party, .status, .unused].contains(self) }

    var namesGuest: Bool { [.name, .firstName, .lastName].contains(self) }

    func label(_ questions: [TicketQuestion]) -> String {
        switch self {
        case .name: "Name"
        case .firstName: "First name"
        case .lastName: "Last name"
        case .email: "Email"
        case .party: "Party"
        case .table: "Table"
        case .paddle: "Paddle"
        case .note: "Staff note"
        case .ticket: "Ticket number"
        case .status: "Whether the guest comes"
        case .answer(let id): questions.first { $0.id == id }?.label ?? ""
        case .unused: "Do not read it"
        }
    }

    // MARK: Headings

    /// The headings that only a guest list has, folded and without spaces. ``ImportColumn`` knows those of names and
    /// email addresses.
    private static let headings: [(column: GuestColumn, words: Set<String>)] = [
        (.name, words("names namen noms nombres nomi vollstandigername nometprenom nomprenom prenomnom")),
        (.party, words("party reservation boughtby host gastgeber hote anfitrion")),
        (.table, words("table tablenumber tableno tisch tischnummer tischnr mesa tavolo tafel")),
        (.paddle, words("paddle paddlenumber paddleno biddernumber bieternummer")),
        (.note, words("staffnote")),
        (.ticket, words("ticketnumber")),
        (
            .status,
            words(
                """
                status rsvp rsvpstatus approvalstatus registrationstatus orderstatus attending attendance response \
                reply zusage teilnahme antwort reponse presence statut asistencia respuesta estado stato
                """
            )
        ),
        (
            .unused,
            words(
                """
                tickettype price admittedat unpaid phone phonenumber mobile telephone telefon telefono no nr id \
                createdat
                """
            )
        ),
    ]

    /// Words that say whose detail a column holds, as in `Guest email`.
    private static let guestWords = words(
        """
        guest guests attendee attendees participant participants invitee gast gaste gastes teilnehmer invite invites \
        linvite invitado invitados asistente ospite
        """
    )
    private static let fillers = words("of the s des der de del du")
    /// Columns of gifts that say nothing about a guest's place.
    private static let unusedGiftColumns: Set<ImportColumn> = [
        .amount, .date, .time, .currency, .method, .company, .address, .addressLine2, .houseNumber, .town, .postalCode,
        .country, .language,
    ]

    static func words(_ text: String) -> Set<String> { Set(text.split(separator: " ").map { String($0) }) }

    /// Recognizes a heading such as `Guest e-mail` or `Nachname`. It does not know the event's questions.
    init?(heading: String) {
        guard !heading.contains("@") else { return nil }
        let all = heading.searchWords
        let hasGuestWord = all.contains(where: Self.guestWords.contains)
        let rest = all.filter { !hasGuestWord || !Self.guestWords.contains($0) && !Self.fillers.contains($0) }
        if hasGuestWord, rest.isEmpty {
            self = .name
        } else if let known = Self.headings.first(where: { $0.words.contains(rest.joined()) }) {
            self = known.column
        } else {
            switch ImportColumn.recognizingAny(hasGuestWord ? rest.joined(separator: " ") : heading) {
            case .name: self = .name
            case .firstName: self = .firstName
            case .lastName: self = .lastName
            case .email: self = .email
            case let column? where Self.unusedGiftColumns.contains(column): self = .unused
            default: return nil
            }
        }
    }

    /// Counts a row's known headings, for ``TableHead``. A row with an email address is a guest's. One known heading
    /// alone must have a word for a name, because `Day` or `Guest` could be a guest, and `Guests` a title.
    static func knownHeadings(in cells: [String]) -> Int {
        guard !cells.contains(where: { $0.contains("@") }) else { return 0 }
        let known = Set(cells.prefix(ImportLayout.maxColumns).compactMap { GuestColumn(heading: $0) })
        let hasNameWord = cells.contains { $0.searchWords.contains(where: nameWords.contains) }
        return known.count > 1 || hasNameWord && known.contains(where: \.namesGuest) ? known.count : 0
    }

    private static let nameWords = words("name names namen nom noms nombre nome naam surname nachname")

    /// Returns the column that each heading suggests. It is nil if the heading is unknown, or if two headings suggest
    /// the same.
    static func suggestions(for headings: [String], _ questions: [TicketQuestion]) -> [GuestColumn?] {
        var found = headings.map { GuestColumn(heading: $0) }
        for question in questions {
            let named = headings.indices.filter { headings[$0].searchWords == question.label.searchWords }
            guard let first = named.first else { continue }
            if found[first] == .status {
                // The answers to a question such as `Attending?` may also say who gets no ticket.
                found[named.last ?? first] = nil
            } else if found[first]?.isUnique != true || named.count > 1 {
                // The download begins with its own column `Name`, but has its own `Table` after the questions.
                found[found[first] == .name ? named[1] : first] = .answer(question: question.id)
            }
        }
        return found.map { column in column?.isUnique == true && found.count { $0 == column } > 1 ? nil : column }
    }
}
