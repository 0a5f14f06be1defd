import Foundation
import TestAssertions
import Testing

/// The parsed `Tests/Support/PageAccess/growth.txt`, whose head explains the format. `GROWTH_SCRIPT` names another file.
struct GrowthScript {
    enum Step {
        case request(PageMatrix.Request)
        case user(role: String)
        case upload(rows: Int, template: String)
        case jobs(commitsOnly: Bool)
        case wait(seconds: Int)
        case visit(String)
    }

    enum Repetition {
        /// This often, before any history.
        case setup(Int)
        /// This often for the small history, and ten times as often for the large one.
        case scaled(Int)
        /// Once for each of the two.
        case each
    }

    private(set) var blocks: [(repetition: Repetition, steps: [Step])] = []
    /// The addresses that replace the usual one of a route.
    private(set) var addresses: [String: [String]] = [:]
    private(set) var bounds: [(pattern: String, rows: Int)] = []
    /// Patterns of routes, by keyword.
    private(set) var patterns: [String: [String]] = [:]

    init() throws {
        let usual = URL(fileURLWithPath: #filePath).appendingPathComponent("../../../../Support/PageAccess/growth.txt")
        let path = ProcessInfo.processInfo.environment["GROWTH_SCRIPT"] ?? usual.standardized.path
        for line in try String(contentsOfFile: path, encoding: .utf8).split(separator: "\n") where !line.hasPrefix("#")
        {
            let words = line.split(separator: " ").map(String.init)
            switch words[0] {
            case "setup": blocks.append((.setup(words.last.flatMap { Int($0) } ?? 1), []))
            case "each": blocks.append((.each, []))
            case "times": blocks.append((.scaled(try require(Int(words[1]), "\(line)")), []))
            case "open": addresses[words[1], default: []] += words.dropFirst(2)
            case "bounded":
                let rows = try require(Int(words[1]))
                let reason = try require(words.firstIndex(of: "--"), "\(line)")
                bounds += words[2..<reason].map { ($0, rows) }
            case "grows", "skip", "cached":
                let reason = try require(words.firstIndex(of: "--"), "\(line) needs a reason")
                patterns[words[0], default: []] += words[1..<reason]
            default: blocks[blocks.count - 1].steps.append(try Self.step(line.drop { $0 == " " }, words))
            }
        }
    }

    private static func step(_ line: Substring, _ words: [String]) throws -> Step {
        switch words[0] {
        case "user": .user(role: words[1])
        case "import": .upload(rows: try require(Int(words[1])), template: words.dropFirst(2).joined(separator: " "))
        case "jobs": .jobs(commitsOnly: words.last == "commits")
        case "wait": .wait(seconds: try require(Int(words[1])))
        case "visit": .visit(words[1])
        default: .request(try PageMatrix.request(line))
        }
    }

    func bound(of route: String) -> Int { bounds.first { Self.matches(route, $0.pattern) }?.rows ?? 0 }

    func says(_ keyword: String, of route: String) -> Bool {
        patterns[keyword, default: []].contains { Self.matches(route, $0) }
    }

    /// A pattern may begin or end with `*`.
    static func matches(_ route: String, _ pattern: String) -> Bool {
        route == pattern || pattern.hasPrefix("*") && route.hasSuffix(pattern.dropFirst())
            || pattern.hasSuffix("*") && route.hasPrefix(pattern.dropLast())
    }
}
