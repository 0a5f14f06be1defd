import TestAssertions
import Testing

@testable import APITestSupport

/// The page Bank, as a treasurer without JavaScript uses it.
struct BankTable {
    struct Row: Sendable {
        let id: String
        let day: String
        let text: String
        /// In minor units, and negative if the money went out.
        let amount: Int
        let options: [(value: String, text: String)]
        /// The values that the page has filled in. An empty decision means "decide later".
        let decision: String
        let donor: String
        /// The row's markup, which has its notes.
        let html: String

        var decisionText: String { options.first { $0.value == decision }?.text ?? "" }
    }

    /// An item of one of the lists below the table, as the page prints it.
    struct Remainder {
        let title: String
        let day: String
        let amount: String
    }

    let browser: Browser
    let path: String
    private(set) var page: Browser.Window
    private(set) var rows: [Row] = []
    private var form: Browser.WebForm?

    init(_ browser: Browser, organization: String) async throws {
        self.browser = browser
        path = "/organizations/\(organization)/bank"
        page = try await browser.open(path)
        show(page)
    }

    var proposals: [RowProposal] { rows.map { RowProposal(decision: $0.decision, donor: $0.donor) } }

    var unexplained: [Remainder] { remainders("unexplained") }
    var outdated: [Remainder] { remainders("outdated") }

    mutating func reload() async throws { show(try await browser.open(path)) }

    /// Follows the link to the next page, which saves nothing.
    mutating func skip() async throws {
        let link = page.html.piece(from: "once you confirm. <a href=\"", to: "\"")
        try require(!link.isEmpty)
        show(try await browser.open(Browser.unescaped(link)))
    }

    /// - Parameter layout: The answers about how to read the file. Without them, it accepts the suggested columns and
    ///   encoding, and fails if the page asks anything else.
    mutating func upload(
        _ file: some Sequence<UInt8>,
        to cause: String,
        with fields: [String: String] = [:],
        layout: [String: String]? = nil
    ) async throws {
        let form = try require(self.form(step: "upload"))
        show(try await browser.send(form, fields.merging(["event": cause]) { $1 }, file: Array(file)))
        // Repeated lines are asked about once the dates can be read.
        for _ in 1...2 where page.address.contains("/statements/") {
            let encodingQuestions = page.text.contains("not in Unicode") ? 1 : 0
            guard layout != nil || page.html.ranges(of: "<fieldset").count == encodingQuestions else { break }
            show(try await browser.send(page.form(), layout ?? [:]))
        }
        try require(page.address.contains("?uploaded="), "\(page.text)")
    }

    mutating func upload(_ file: String, to cause: String, layout: [String: String]? = nil) async throws {
        try await upload(file.utf8, to: cause, layout: layout)
    }

    /// Sets `decision`, `rest`, `donor`, `cause`, `remember` or `forget`. Nil unticks a box.
    mutating func set(_ field: String, of row: Row, to value: String?) { form?.fields["\(field)-\(row.id)"] = value }

    /// Picks one of the suggested donors.
    mutating func pick(donor id: String, named name: String, for row: Row) {
        set("donor", of: row, to: name)
        form?.fields["donor-\(row.id)-id"] = "\(id) \(name)"
    }

    mutating func choose(_ prefix: String, for row: Row) throws {
        let option = try require(row.options.first { $0.text.hasPrefix(prefix) }, "\(row.options)")
        set("decision", of: row, to: option.value)
    }

    /// The other rows keep their preselections.
    mutating func decideFirst(as prefix: String) async throws {
        try choose(prefix, for: require(rows.first))
        try await confirm()
    }

    /// Books the first rows as gifts of some donors, and has each remembered.
    mutating func remember(donors: String...) async throws {
        for (row, donor) in zip(rows, donors) {
            set("decision", of: row, to: "gift")
            set("donor", of: row, to: donor)
            set("remember", of: row, to: "on")
        }
        try await confirm()
    }

    mutating func split(_ row: Row, into options: [String]) {
        set("decision", of: row, to: "several")
        for (index, option) in options.enumerated() { form?.fields["part-\(row.id)-\(index)"] = option }
    }

    /// Presses the table's button. The page has the status 422 if a line is refused.
    mutating func confirm() async throws { show(try await browser.send(require(form))) }

    private mutating func show(_ window: Browser.Window) {
        page = window
        form = form(step: "decide")
        let fields = form?.fields ?? [:]
        rows = page.html.pieces(from: "<tr data-line=", to: "</tr>").map { html in
            let id = html.piece(from: "\"", to: "\"")
            let sign = html.piece(from: "data-group=\"", to: "-") == "in" ? 1 : -1
            let options = html.piece(from: "<select", to: "</select>").pieces(from: "<option", to: "/option>")
            return Row(
                id: id,
                day: html.piece(from: "<td>", to: "<"),
                text: Browser.unescaped(html.piece(from: "<bdi>", to: "<")),
                amount: sign * (Int(html.piece(from: "data-units=\"", to: "\"")) ?? 0),
                options: options.map {
                    ($0.piece(from: "\"", to: "\""), Browser.unescaped($0.piece(from: ">", to: "<")))
                },
                decision: fields["decision-\(id)"] ?? "",
                donor: fields["donor-\(id)"] ?? "",
                html: html
            )
        }
    }

    private func form(step: String) -> Browser.WebForm? {
        page.html.pieces(from: "<form", to: "</form>").first { $0.piece(from: "\"step\" value=\"", to: "\"") == step }
            .map { Browser.WebForm(head: String($0.prefix { $0 != ">" }), body: $0, on: page.address) }
    }

    private func remainders(_ id: String) -> [Remainder] {
        page.html.piece(from: "<h2 id=\"\(id)\"", to: "</ul>").pieces(from: "<li>", to: "</li>").map { item in
            func text(after mark: String) -> String { Browser.unescaped(item.piece(from: mark, to: "<")) }
            return Remainder(title: text(after: "<bdi>"), day: text(after: "<small>"), amount: text(after: "\"num\">"))
        }
    }
}

extension Browser.Window {
    /// Returns the form of a statement's first line that can be decided again.
    func reopeningForm() throws -> Browser.WebForm {
        let body = try require(html.pieces(from: "<form", to: "</form>").first { $0.contains("Decide again") })
        return Browser.WebForm(head: String(body.prefix { $0 != ">" }), body: body, on: address)
    }
}

extension String {
    /// Returns the texts between two marks.
    fileprivate func pieces(from start: String, to end: String, limit: Int = .max) -> [String] {
        let bytes = Array(utf8)
        let start = Array(start.utf8)
        let end = Array(end.utf8)
        func index(of mark: [UInt8], from offset: Int) -> Int? {
            var index = offset
            while index < bytes.count {
                if bytes[index] == mark[0], bytes[index...].starts(with: mark) { return index }
                index += 1
            }
            return nil
        }
        var found = [String]()
        var offset = 0
        while found.count < limit, let first = index(of: start, from: offset),
            let last = index(of: end, from: first + start.count)
        {
            found.append(String(decoding: bytes[(first + start.count)..<last], as: UTF8.self))
            offset = last + end.count
        }
        return found
    }

    fileprivate func piece(from start: String, to end: String) -> String {
        pieces(from: start, to: end, limit: 1).first ?? ""
    }
}

extension TreasurerScene {
    /// Opens the page, and uploads the rows under ``statementHeader`` if there are any.
    func bankTable(with rows: [String] = []) async throws -> BankTable {
        var table = try await BankTable(browser(), organization: organization)
        if !rows.isEmpty { try await table.upload(([Self.statementHeader] + rows).joined(separator: "\n"), to: event) }
        return table
    }

    func closingPage(of month: String) async throws -> String {
        try await browser().open("/organizations/\(organization)/books/close?month=\(month)").text
    }
}

/// The decision that is preselected in a row of the page Bank, and the donor that is filled in.
struct RowProposal: Equatable {
    static let empty = RowProposal(decision: "", donor: "")

    let decision: String
    let donor: String
}
