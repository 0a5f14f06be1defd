import Foundation
import TestAssertions
import Testing

/// The parsed `Tests/Support/PageAccess/pages.txt`, whose head explains the format. `PAGE_MATRIX` names another file.
struct PageMatrix {
    enum Access: String {
        case `public`, link, users, admins, staff, owner, requester, `operator`
    }

    struct Row: Sendable {
        let access: Access
        let methods: [String]
        /// With placeholders, and possibly a query.
        var address: String
        /// Alternative inputs, each as `name=value&…`.
        var inputs: [String] = []
        /// Whether the form takes effect only when its preview is confirmed.
        var hasPreview = false
        /// For a form that stores nothing, the text that shows its success.
        var confirmation: String?
        /// The indented lines, which prepare the row and name its rightful submission.
        var steps: [Step] = []

        /// The router's pattern.
        var path: String { String(address.prefix { $0 != "?" }).replacing(#/:[\w-]+\}/#, with: "}") }
        var hasPage: Bool { methods.contains("GET") }
        var hasForm: Bool { methods.contains("POST") }
        /// A feed does not end for a caller who may read it.
        var isFeed: Bool { ["/live", "/feed", "/associate/offers"].contains(where: path.hasSuffix) }

        /// Returns the row with another address, and with the parts that follow the first `|` of a line.
        func replacing(address: String, parts: some Collection<String>) -> Row {
            var row = Row(access: access, methods: methods, address: address)
            for part in parts {
                if part == "preview" {
                    row.hasPreview = true
                } else if part.hasPrefix("shows ") {
                    row.confirmation = String(part.trimmingPrefix("shows "))
                } else {
                    row.inputs.append(part)
                }
            }
            return row
        }
    }

    /// The site on which a row with steps is checked. No other row shares it.
    enum Site: String, Sendable {
        case own
        /// Its payment gateway has a live key.
        case live
        /// It has the people, but no records.
        case empty
    }

    enum Step: Sendable {
        /// A line in the syntax of ``WriteStep``.
        case write(String)
        case open(user: String, address: String)
        case send(user: String, Row)
        case find(name: String, pattern: String)
        case site(Site)
        /// The submission that must succeed, if it is not the row's own.
        case success(user: String, Row)
    }

    struct Request {
        let name: String
        /// The path of the member to keep. A list stands for its first element.
        let member: [String]
        let user: String
        let method: String
        var uri: String
        var body: String?
    }

    enum Line {
        case row(Row)
        case request(Request)
    }

    let lines: [Line]

    var rows: [Row] { lines.compactMap { if case .row(let row) = $0 { row } else { nil } } }

    init() throws {
        let usual = URL(fileURLWithPath: #filePath).appendingPathComponent("../../../../Support/PageAccess/pages.txt")
        let path = ProcessInfo.processInfo.environment["PAGE_MATRIX"] ?? usual.standardized.path
        var lines: [Line] = []
        for line in try String(contentsOfFile: path, encoding: .utf8).split(separator: "\n") {
            let text = line.drop { $0 == " " }
            if text.hasPrefix("#") { continue }
            if line.hasPrefix(" "), case .row(var row) = lines.last {
                row.steps.append(try Self.step(text, of: row))
                lines[lines.count - 1] = .row(row)
            } else {
                lines.append(try line.hasPrefix("let ") ? .request(Self.request(line)) : .row(Self.row(line)))
            }
        }
        self.lines = lines
    }

    private static func row(_ line: Substring) throws -> Row {
        let parts = line.components(separatedBy: " | ")
        let words = parts[0].components(separatedBy: " ")
        let access = try require(words.count == 3 ? Access(rawValue: words[0]) : nil, "\(line)")
        let row = Row(access: access, methods: words[1].components(separatedBy: ","), address: words[2])
        return row.replacing(address: row.address, parts: parts.dropFirst())
    }

    private static func step(_ line: Substring, of row: Row) throws -> Step {
        let parts = line.components(separatedBy: " | ")
        let words = parts[0].split(separator: " ", maxSplits: 2).map(String.init)
        switch (words[0], words.count) {
        case ("open", 3): return .open(user: words[1], address: words[2])
        case ("send", 3): return .send(user: words[1], row.replacing(address: words[2], parts: parts.dropFirst()))
        case ("find", 3): return .find(name: words[1], pattern: words[2])
        case ("site", 2): return .site(try require(Site(rawValue: words[1]), "\(line)"))
        case ("as", 2...):
            let address = words.dropFirst(2).first ?? row.address
            return .success(user: words[1], row.replacing(address: address, parts: parts.dropFirst()))
        default: return .write(String(line))
        }
    }

    static func request(_ line: Substring) throws -> Request {
        let words = line.split(separator: " ", maxSplits: 5).map(String.init)
        try requireComparison(words.count, >=, 5, "\(line)")
        let name = words[1].components(separatedBy: "=")
        let member = (name.dropFirst().first ?? "id").components(separatedBy: ".")
        return Request(
            name: name[0],
            member: member,
            user: words[2],
            method: words[3],
            uri: words[4],
            body: words.dropFirst(5).first?.replacing("\\n", with: "\n")
        )
    }
}
