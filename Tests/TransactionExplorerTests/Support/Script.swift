import TestAssertions
import Testing

@testable import KVStore
@testable import TransactionExplorer

/// Drives a world through a list of events, one per line, named as in timelines.
struct Script {
    private(set) var world: TransactionWorld

    init(_ scenario: Scenario) { world = scenario.world }

    /// Runs the events. Each must be enabled when it is reached.
    mutating func play(_ lines: String, sourceLocation: SourceLocation = #_sourceLocation) throws {
        for line in lines.split(separator: "\n") {
            let name = String(line.drop { $0 == " " })
            guard let choice = world.choices.first(where: { $0.description == name }) else {
                let possible = world.choices.map { "\n    \($0)" }.joined()
                Issue.record("not possible: \(name); but:\(possible)", sourceLocation: sourceLocation)
                throw ScriptError.impossible(name)
            }
            world.take(choice)
        }
        expectNil(world.violation, sourceLocation: sourceLocation)
    }

    /// True if an event of this name may happen now.
    func isPossible(_ name: String) -> Bool { world.choices.contains { $0.description == name } }

    /// Delivers all messages in flight, and advances time as needed.
    mutating func finish(sourceLocation: SourceLocation = #_sourceLocation) {
        expectNil(world.violationAtTheEnd(), sourceLocation: sourceLocation)
        world.runToCompletion()
    }

    private func client(_ name: String) -> Client? { world.clients.first { $0.plan.name == name } }

    func outcome(of name: String) -> Client.Outcome? { client(name)?.outcome }

    /// The commit timestamp of a client's transaction.
    func commit(of name: String) -> Timestamp? {
        if case .committed(let timestamp)? = outcome(of: name) { timestamp } else { nil }
    }

    /// The start timestamp of a client's transaction.
    func start(of name: String) -> Timestamp? { client(name)?.start }

    /// The number of a client's current attempt.
    func trial(of name: String) -> Int? { client(name)?.trial }

    /// The value that a client read: text, a counter's sum, or nil.
    func seen(_ key: String, by name: String) -> String? {
        let pages = client(name)?.pages.flatMap(\.entries) ?? []
        let seen = ((client(name)?.seen ?? []) + pages).last { $0.key == Array(key.utf8) }
        return seen?.content.map { Self.text($0) }
    }

    /// The stored value of a key, ignoring latches and intents.
    func stored(_ key: String, at timestamp: Timestamp? = nil) -> String? {
        let contents = world.contents(FixedRouting.site(of: Array(key.utf8)), isDeposed: false)
        guard case .entries(let entries) = contents.read([Array(key.utf8)], at: timestamp, valueBytes: nil) else {
            return "unreadable"
        }
        return entries.first.flatMap { $0.map { Self.text($0.content) } }
    }

    private static func text(_ content: StoredEntry.Content) -> String {
        switch content {
        case .bytes(let bytes): String(decoding: bytes, as: UTF8.self)
        case .counter(let value): "\(value)"
        }
    }

    private enum ScriptError: Error {
        case impossible(String)
    }
}
