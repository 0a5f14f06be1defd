import Raft

@testable import KVStore

/// The change feed of a partition whose commits are applied in any order, and a consumer that keeps reading.
///
/// Detects a response that lacks a commit, although all commits up to its end were applied when it was requested.
struct ChangesWorld: ExplorableWorld {
    private var feed = ChangeFeed()
    /// Commits that have their timestamps, from 1 on, and whether they are applied.
    private var isApplied: [Bool]
    /// The consumer's position.
    private var cursor: UInt64 = 0
    /// The end of the pending request; nil if there is none.
    private var asked: UInt64?
    /// The result of the running scan, which reflects the state at its start.
    private var scanned: [UInt64]?
    private(set) var violation: String?

    private static let range = KeyRange(key("a"), key("z"))
    /// The most writes that a scan finds.
    private static let scanLimit = 2

    enum Choice: Hashable, CustomStringConvertible {
        case apply(UInt64)
        case ask
        case endScan

        var description: String {
            switch self {
            case .apply(let commit): "commit \(commit) is applied"
            case .ask: "the subscriber asks"
            case .endScan: "the scan ends"
            }
        }
    }

    init(commits: Int) { isApplied = Array(repeating: false, count: commits) }

    /// All commits up to this one are applied.
    private var settled: UInt64 { UInt64(isApplied.firstIndex(of: false) ?? isApplied.count) }

    // MARK: Choices

    var isQuiet: Bool { choices.isEmpty }

    var choices: [Choice] {
        if violation != nil { return [] }
        var choices = isApplied.indices.filter { !isApplied[$0] }.map { Choice.apply(UInt64($0) + 1) }
        if asked == nil, settled > cursor { choices.append(.ask) }
        if scanned != nil { choices.append(.endScan) }
        return choices
    }

    mutating func take(_ choice: Choice) {
        switch choice {
        case .apply(let commit):
            isApplied[Int(commit) - 1] = true
            carryOut(feed.take([Self.write(commit)]))
        case .ask:
            let through = settled
            asked = through
            carryOut(
                feed.handleRequest(
                    1,
                    in: Self.range,
                    after: Timestamp(cursor),
                    through: Timestamp(through),
                    safePoint: .zero,
                    at: 0
                )
            )
        case .endScan:
            let found = scanned ?? []
            scanned = nil
            let isAll = found.count <= Self.scanLimit
            let writes = found.prefix(Self.scanLimit).map(Self.write)
            let list = ChangeList(writes: writes[...], through: isAll ? .max : writes.last?.timestamp ?? .max)
            carryOut(feed.scanned(Self.range, list, safePoint: .zero))
        }
    }

    private static func write(_ commit: UInt64) -> ChangeList.Write {
        ChangeList.Write(timestamp: Timestamp(commit), key: key("k"))
    }

    // MARK: Events

    private mutating func carryOut(_ actions: [ChangeFeed.Action]) {
        for action in actions {
            switch action {
            case .scan(_, let after):
                scanned = isApplied.indices.filter { isApplied[$0] }.map { UInt64($0) + 1 }
                    .filter { Timestamp($0) > after }
            case .respond(_, let list): read(list)
            case .refuse, .wake, .release: violation = "the subscriber is refused, or woken"
            }
        }
    }

    private mutating func read(_ list: ChangeList) {
        guard let through = asked else {
            violation = "the consumer gets two responses"
            return
        }
        asked = nil
        let end = list.through.rawValue
        guard end > cursor, end <= through else {
            violation = "the response ends at \(end), after \(cursor) and up to \(through) were requested"
            return
        }
        let found = list.writes.map(\.timestamp.rawValue)
        if found != Array(cursor + 1...end) { violation = "the response after \(cursor) and up to \(end) has \(found)" }
        cursor = end
    }

    // MARK: The end

    func violationAtTheEnd() -> String? {
        cursor == UInt64(isApplied.count) ? nil : "the subscriber reads no further than \(cursor)"
    }

    var fingerprint: Int {
        var hasher = Hasher()
        hasher.combine("\(feed)")
        hasher.combine(isApplied)
        hasher.combine(cursor)
        hasher.combine(asked)
        hasher.combine(scanned)
        return hasher.finalize()
    }
}
