import KVStore
import Synchronization  // impure: locks only

/// The quiet periods that a node's watches of one namespace have seen, until the next round stores them.
final class QuietRanges: Sendable {
    private struct State {
        var records: [KeyRange: QuietRecord] = [:]
        var bytes = 0
    }

    static let roundsPerRetention = 8
    /// The records are exempt from the quota, because readers cause them. This bounds them instead.
    static let maxBytesPerRound = 4 << 20

    private let state = Mutex(State())

    /// - Parameter period: Without its keys, which are looked up when it is stored.
    func note(_ period: QuietPeriod, of range: KeyRange) {
        state.withLock { state in
            if state.records[range] == nil {
                guard state.bytes < Self.maxBytesPerRound else { return }
                state.bytes += range.lower.count + range.upper.count + NamespaceUsage.rowBytes
            }
            state.records[range, default: QuietRecord(of: range)].add(period)
        }
    }

    /// Returns the records in the order of their ranges.
    func take() -> [QuietRecord] {
        state.withLock { exchange(&$0, with: State()) }.records.values.sorted { a, b in
            let order = KeyOrder.compare(a.range.lower, b.range.lower)
            return (order == 0 ? KeyOrder.compare(a.range.upper, b.range.upper) : order) < 0
        }
    }
}

extension SharedRuntime {
    /// The time between two rounds, and the length of the shortest period that is stored.
    var quietInterval: Duration { retention / QuietRanges.roundsPerRetention }
}
