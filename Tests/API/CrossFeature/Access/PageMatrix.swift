import Foundation
import TestAssertions
import Testing

/// The parsed `Tests/Support/PageAccess/pages.txt`, whose head explains the format. `PAGE_MATRIX` names another file.
struct PageMatrix {
    enum Access: String {
        case `public`, link, users, admins, staff, owner, requester, `operator`
    }

    struct Row {
        let access: Access
        let methods: [String]
        /// With placeholders, and possibly a query.
        let address: String
        /// Alternative inputs, each as `name=value&…`.
        let inputs: [String]
        /// Whether the form takes effect only when its preview is confirmed.
        let hasPreview: Bool

        /// The router's pattern.
        var path: String { String(address.prefix { $0 != "?" }).replacing(#/:[\w-]+\}/#, with: "}") }
        var hasPage: Bool { methods.contains("GET") }
        var hasForm: Bool { methods != ["GET"] }
        /// A feed does not end for a caller who may read it.
        var isFeed: Bool { ["/live", "/feed", "/associate/offers"].contains(where: path.hasSuffix) }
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
        lines = try String(contentsOfFile: path, encoding: .utf8).split(separator: "\n").filter { !$0.hasPrefix("#") }
            .map { try $0.hasPrefix("let ") ? .request(Self.request($0)) : .row(Self.row($0)) }
    }

    private static func row(_ line: Substring) throws -> Row {
        let parts = line.components(separatedBy: " | ")
        let words = parts[0].components(separatedBy: " ")
        let access = try require(words.count == 3 ? Access(rawValue: words[0]) : nil, "\(line)")
        return Row(
            access: access,
            methods: words[1].components(separatedBy: ","),
            address: words[2],
            inputs: parts.dropFirst().filter { $0 != "preview" },
            hasPreview: parts.last == "preview"
        )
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
