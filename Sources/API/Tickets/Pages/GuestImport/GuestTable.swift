import APIPageFramework
import APISiteServices

/// Reads pasted or uploaded guests with the reader of the gift import: ``TableHead``, ``CSVRows`` and
/// ``EncodingSurvey``.
///
/// Whatever can be read in two ways becomes a ``Choice``. The organizer's answers are fields of the preview's form, so
/// nothing is stored. The choices come in order, and an open one hides those that depend on it:
///
///     the encoding ─▶ the line of the headings ─▶ each column ─▶ each status, and lines that may be no guests
struct GuestTable {
    /// A question about how to read the list, with its answer so far.
    struct Choice: Sendable {
        let field: String
        let label: String
        let options: [SelectOption]
        /// Whether the organizer must still answer.
        let isOpen: Bool
        let needsPlaceholder: Bool

        init(field: String, label: String, options: [SelectOption], isOpen: Bool) {
            self.field = field
            self.label = label
            self.options = options
            self.isOpen = isOpen
            needsPlaceholder = !options.contains(where: \.isChosen)
        }
    }

    private typealias Row = (line: Int, cells: [String])

    private static let maxStatuses = 50
    private static let maxHeadingChoices = 10

    private let form: Form
    private let questions: [TicketQuestion]
    private(set) var choices: [Choice] = []
    private(set) var lines: [GuestLine] = []
    /// The lines that are not read as guests, each with the reason.
    private(set) var leftOut: [(line: Int, text: String, reason: String)] = []
    private(set) var errors: [String] = []

    var hasOpenChoices: Bool { choices.contains(where: \.isOpen) }

    static func hasHeadings(_ text: [UInt8]) -> Bool {
        (try? TableHead(text, isWhole: true, encoding: nil, knownHeaders: GuestColumn.knownHeadings))?.header != nil
    }

    /// - Throws: `invalid` if the bytes are not text, or not in the chosen encoding.
    init(_ bytes: [UInt8], isTyped: Bool, _ questions: [TicketQuestion], answers form: Form) throws {
        self.form = form
        self.questions = questions
        var converter = SpreadsheetText()
        let text = try converter.convert(bytes, isLast: true)
        let encoding = LegacyEncoding.allCases.first { $0.name == form.text("encoding") }
        let head = try TableHead(text, isWhole: true, encoding: encoding, knownHeaders: GuestColumn.knownHeadings)
        var reader = CSVRows(delimiter: head.delimiter, encoding: encoding)
        reader.append(text, isLast: true)
        let all = Array(AnyIterator { reader.next() }).filter { !$0.isBlank }
        try chooseEncoding(encoding, of: all, head)
        if hasOpenChoices { return }

        errors = all.filter { $0.cells == nil }.map { "Line \($0.line) has a quotation mark that is not closed." }
        // Excel names the separator in a line of its own.
        let rows = all.compactMap { row in row.cells.map { Row(line: row.line, cells: $0) } }
            .filter { !$0.cells[0].hasPrefix("sep=") }
        let headingLine = chooseHeadings(among: rows, detected: head.header?.line, isTyped: isTyped)
        if hasOpenChoices { return }
        if let index = rows.firstIndex(where: { $0.line == headingLine }) {
            read(rows, headedBy: index)
        } else {
            for (line, cells) in rows { add(Result { try GuestLine(line, typed: cells, questions) }) }
        }
        leaveOutLabels()
        if lines.count > GuestChange.limit { errors = ["Enter at most \(GuestChange.limit) guests at a time."] }
    }

    /// Adds a choice. Returns the organizer's answer, or else the suggestion; nil leaves the choice open.
    private mutating func ask(
        _ field: String,
        _ label: String,
        _ options: [(value: String, text: String)],
        suggesting suggestion: String?
    ) -> String? {
        let chosen = options.first { $0.value == form.text(field) }?.value ?? suggestion
        let shown = options.map { SelectOption(value: $0.value, text: $0.text, isChosen: $0.value == chosen) }
        choices.append(Choice(field: field, label: label, options: shown, isOpen: chosen == nil))
        return chosen
    }

    /// Names a field after what it asks about, so that its answer does not pass to something else when an earlier
    /// choice changes.
    private static func field(_ kind: String, about subject: [String]) -> String {
        kind + "-" + GuestImport.digest(of: subject)
    }

    private static func excerpt(_ cells: [String]) -> String {
        let text = cells.filter { !$0.isEmpty }.joined(separator: ", ")
        return text.count > 60 ? text.prefix(60) + "…" : text
    }

    private mutating func add(_ line: Result<GuestLine, any Error>) {
        do { lines.append(try line.get()) } catch { errors.append("\(error)") }
    }

    // MARK: Encoding and headings

    private mutating func chooseEncoding(_ chosen: LegacyEncoding?, of rows: [CSVRows.Row], _ head: TableHead) throws {
        let headings = head.header?.cells ?? ["Name"]
        var survey = EncodingSurvey(
            nameColumns: Set(headings.indices.filter { GuestColumn(heading: headings[$0])?.namesGuest == true })
        )
        for row in rows { survey.note(row) }
        guard survey.firstLine != nil else { return }
        try (chosen ?? .western).requireModule()
        if let chosen { try survey.requireDecodable(as: chosen) }
        let readings = survey.readings()
        let options = readings.map { reading in
            SelectOption(
                value: reading.encoding.name,
                text: reading.encoding.label(beside: reading.sample),
                isChosen: reading.encoding == chosen ?? readings[0].encoding
            )
        }
        let label = "The file is not in Unicode. Which of these is spelled correctly?"
        choices.append(Choice(field: "encoding", label: label, options: options, isOpen: chosen == nil))
    }

    /// Returns the line of the headings, or nil if there are none or the choice is open.
    private mutating func chooseHeadings(among rows: [Row], detected: Int?, isTyped: Bool) -> Int? {
        guard let first = rows.first else { return nil }
        let answers = Set(questions.flatMap(\.choices).map(\.searchable))
        let isGuest =
            first.cells.contains { $0.contains("@") || answers.contains($0.searchable) }
            || isTyped && first.cells.count == 1 && GuestColumn(heading: first.cells[0]) == nil
        let candidates = rows.enumerated().filter { $0 < Self.maxHeadingChoices || $1.line == detected }.map(\.element)
        let options =
            [("none", "None: every line is a guest")]
            + candidates.map { ("\($0.line)", "Line \($0.line): \(Self.excerpt($0.cells))") }
        let suggestion = detected?.description ?? (isGuest ? "none" : nil)
        let field = Self.field("headings", about: first.cells)
        return ask(field, "Which line has the headings?", options, suggesting: suggestion).flatMap { Int($0) }
    }

    // MARK: Columns

    private mutating func read(_ rows: [Row], headedBy index: Int) {
        var body = rows[(index + 1)...]
        var parts = [rows[index].cells]
        // Headings may take two rows, of which either can be the better known.
        if let below = body.first, Self.continuesHeadings(below.cells, below: rows[index].cells) {
            parts.append(body.removeFirst().cells)
        } else if index > 0, rows[index - 1].cells.count(where: { !$0.isEmpty }) > 1 {
            parts.insert(rows[index - 1].cells, at: 0)
        }
        for row in rows[..<index] { leftOut.append((row.line, Self.excerpt(row.cells), "It is above the headings.")) }
        let repeated = body.filter { parts.contains($0.cells) }
        for row in repeated { leftOut.append((row.line, Self.excerpt(row.cells), "It repeats the headings.")) }
        let guests = body.filter { !parts.contains($0.cells) }
        let width = (guests.map(\.cells) + parts).map(\.count).max() ?? 0
        guard width <= ImportLayout.maxColumns else {
            return errors.append("The list must have at most \(ImportLayout.maxColumns) columns.")
        }
        let headings = (0..<width).map { column in Self.heading(from: parts.map { $0.cell(column) }) }
        let suggested = GuestColumn.suggestions(for: headings, questions)
        guard let columns = chooseColumns(headings, suggested, guests) else { return }
        var coming = guests
        for column in columns.indices where columns[column] == .status {
            // Under a heading such as `Cancelled`, `yes` means the opposite.
            leaveOut(&coming, byStatusIn: column, headings[column], knowsWords: suggested[column] == .status)
        }
        if hasOpenChoices { return }
        for (line, cells) in coming { add(Result { try GuestLine(line, cells, columns, headings) }) }
    }

    /// A guest's row may have words such as `No` and `Guest` too, but it has a name below the heading of the names.
    private static func continuesHeadings(_ cells: [String], below headings: [String]) -> Bool {
        GuestColumn.knownHeadings(in: cells) > 0
            && !zip(headings, cells).contains { heading, cell in
                GuestColumn(heading: heading)?.namesGuest == true && !cell.isEmpty && GuestColumn(heading: cell) == nil
                    && GuestColumn(heading: heading + " " + cell) == nil
            }
    }

    /// Returns a column's heading, given its cells in the rows of headings.
    private static func heading(from cells: [String]) -> String {
        let filled = cells.filter { !$0.isEmpty }
        let whole = filled.joined(separator: " ")
        return GuestColumn(heading: whole) != nil ? whole : filled.last ?? ""
    }

    /// Returns nil if a choice is open or wrong.
    private mutating func chooseColumns(
        _ headings: [String],
        _ suggested: [GuestColumn?],
        _ rows: [Row]
    ) -> [GuestColumn]? {
        let uses = GuestColumn.all(with: questions)
        let options = uses.map { (value: $0.key, text: $0.label(questions)) }
        var columns: [GuestColumn] = []
        for (index, heading) in headings.enumerated() {
            guard let example = rows.lazy.map({ $0.cells.cell(index) }).first(where: { !$0.isEmpty }) else {
                columns.append(.unused)
                continue
            }
            let title = heading.isEmpty ? "column \(index + 1)" : "“\(Self.excerpt([heading]))”"
            let label = "What is in \(title), such as “\(Self.excerpt([example]))”?"
            let field = Self.field("column\(index)", about: [heading])
            // `Guests` may be a number, and `Contact` an email address.
            let isName = example.contains(where: \.isLetter) && !example.contains("@")
            let isMisfit = suggested[index]?.namesGuest == true && !isName
            let key = ask(field, label, options, suggesting: isMisfit ? nil : suggested[index]?.key)
            columns.append(uses.first { $0.key == key } ?? .unused)
        }
        if hasOpenChoices { return nil }
        if let twice = uses.first(where: { use in use.isUnique && columns.count { $0 == use } > 1 }) {
            errors.append("Choose only one column for “\(twice.label(questions))”.")
        } else if !rows.isEmpty, !columns.contains(where: { $0.namesGuest || $0 == .ticket }) {
            errors.append("Choose the column that has the names.")
        } else {
            return columns
        }
        return nil
    }

    // MARK: Lines that are no guests

    private mutating func leaveOut(_ rows: inout [Row], byStatusIn column: Int, _ heading: String, knowsWords: Bool) {
        let values = Dictionary(grouping: rows.map { $0.cells.cell(column) }, by: \.searchable)
        guard values.count <= Self.maxStatuses else {
            return errors.append("“\(heading)” has more than \(Self.maxStatuses) different values, so it is no status.")
        }
        var absent: Set<String> = []
        for (key, cells) in values.sorted(by: { $0.key < $1.key }) {
            let value = key.isEmpty ? "empty" : "“\(Self.excerpt([cells[0]]))”"
            let answer = ask(
                Self.field("status\(column)", about: [key]),
                "Do guests come whose “\(Self.excerpt([heading]))” is \(value)?",
                [("yes", "Yes"), ("no", "No, leave them out")],
                suggesting: knowsWords ? GuestStatus.comes(key).map { $0 ? "yes" : "no" } : nil
            )
            if answer == "no" { absent.insert(key) }
        }
        for row in rows where absent.contains(row.cells.cell(column).searchable) {
            leftOut.append((row.line, Self.excerpt(row.cells), "The guest does not come."))
        }
        rows.removeAll { absent.contains($0.cells.cell(column).searchable) }
    }

    /// Asks about lines such as `Total` or `Table 3`, which would otherwise get a ticket.
    private mutating func leaveOutLabels() {
        let labels = lines.filter(\.mayBeLabel)
        if labels.isEmpty { return }
        let names = labels.map { $0.names[0].full }
        let answer = ask(
            Self.field("labels", about: names),
            "Are these guests: \(Self.excerpt(names))?",
            [("yes", "Yes"), ("no", "No, leave them out")],
            suggesting: nil
        )
        guard answer == "no" else { return }
        leftOut += labels.map { ($0.number, $0.names[0].full, "It is no guest.") }
        lines.removeAll(where: \.mayBeLabel)
    }
}

extension [String] {
    /// Returns an empty text if the row is shorter.
    fileprivate func cell(_ column: Int) -> String { column < count ? self[column] : "" }
}
