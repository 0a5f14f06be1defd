import Foundation

/// A line of a script, with the lines that build on it. `Tests/Support/WriteScripts/README.md` has the syntax.
struct WriteStep: Sendable {
    /// The file and line number.
    let origin: String
    /// Whether the request may be refused.
    let isOptional: Bool
    let caller: String?
    /// An HTTP method, or a command of ``WriteScene``.
    let verb: String
    let target: String
    let body: String
    /// For each variable to set, the path of a member of the result.
    let captures: [String: [String]]
    private(set) var children: [WriteStep] = []

    private static let folder =
        ProcessInfo.processInfo.environment["WRITE_SCRIPTS"]
        ?? URL(fileURLWithPath: #filePath).appendingPathComponent("../../../../Support/WriteScripts").standardized.path

    var isWrite: Bool { ["POST", "PUT", "PATCH", "DELETE"].contains(verb) }

    var descendants: [WriteStep] { children.flatMap { [$0] + $0.descendants } }

    /// The variables that it reads.
    var inputs: [String] {
        let parts = "\(verb) \(target) \(body)".split(separator: "$").dropFirst()
        return parts.map { String($0.prefix(while: \.isLetter)) }
            + (caller.map { $0 == "admin" ? [] : [$0 + "Token"] } ?? [])
    }

    static func scriptNames() throws -> [String] {
        try FileManager.default.contentsOfDirectory(atPath: folder).filter { $0.hasSuffix(".txt") }.sorted()
    }

    static func script(named name: String, in folder: String = folder) throws -> [WriteStep] {
        let text = try String(contentsOfFile: "\(folder)/\(name)", encoding: .utf8)
        var lines: ArraySlice<Line> = []
        for (index, line) in text.split(separator: "\n", omittingEmptySubsequences: false).enumerated() {
            let rest = line.drop { $0 == " " }
            if rest.isEmpty || rest.hasPrefix("#") { continue }
            lines.append(Line(origin: "\(name):\(index + 1)", indent: line.count - rest.count, text: String(rest)))
        }
        return steps(from: &lines, deeperThan: -1)
    }

    private struct Line {
        let origin: String
        let indent: Int
        let text: String
    }

    private static func steps(from lines: inout ArraySlice<Line>, deeperThan indent: Int) -> [WriteStep] {
        var steps: [WriteStep] = []
        while let line = lines.first, line.indent > indent { steps.append(WriteStep(from: &lines)) }
        return steps
    }

    /// Parses a single line that is not part of a script.
    init(line text: String, origin: String) {
        var lines: ArraySlice = [Line(origin: origin, indent: 0, text: text)]
        self.init(from: &lines)
    }

    private init(from lines: inout ArraySlice<Line>) {
        let line = lines.removeFirst()
        let sides = line.text.components(separatedBy: " -> ")
        var words = sides[0].split(separator: " ").map(String.init).drop { $0 == "+" }
        origin = line.origin
        isOptional = words.first == "?"
        if isOptional { words.removeFirst() }
        caller = words.first?.hasSuffix(":") == true ? String(words.removeFirst().dropLast()) : nil
        verb = words.removeFirst()
        target = words.popFirst() ?? ""
        body = words.joined(separator: " ")
        captures = sides.dropFirst().joined().split(separator: " ").reduce(into: [:]) { captures, word in
            let names = word.split { $0 == "=" || $0 == "." }.map(String.init)
            captures[names[0]] = names.count == 1 ? ["id"] : Array(names.dropFirst())
        }
        children = Self.steps(from: &lines, deeperThan: line.indent)
        if let next = lines.first, next.indent == line.indent, next.text.hasPrefix("+") {
            children.append(WriteStep(from: &lines))
        }
    }
}
