import KVStore
import Synchronization  // impure: locks only

/// The mutexes that this node has last seen with only one contender. See
/// ``NamespaceView/beginRetaking(_:among:lease:trace:reply:)``.
///
/// A mutex is identified by the range of its contenders' keys. An entry may be outdated, so a commit validates each use.
final class MutexCache: Sendable {
    private enum Entry {
        /// The row was the only one in the range at the timestamp.
        case soleContender(row: [UInt8], at: Timestamp)
        /// A guess was wrong. Clients of two nodes that take turns would otherwise waste a commit for each lock.
        case shared(until: Timestamp)
    }

    private static let maxEntries = 1_000

    /// Never iterated.
    private let entries = Mutex<[KeyRange: Entry]>([:])

    func noteSoleContender(_ row: [UInt8], in range: KeyRange, at timestamp: Timestamp) {
        entries.withLock { entries in
            if case .shared(let end) = entries[range], timestamp < end { return }
            Self.set(.soleContender(row: row, at: timestamp), for: range, in: &entries)
        }
    }

    func noteWrongGuess(in range: KeyRange, at timestamp: Timestamp) {
        entries.withLock { Self.set(.shared(until: timestamp.advanced(by: LockVacancy.maxAge)), for: range, in: &$0) }
    }

    /// Returns the timestamp at which the row was the only contender. Any request for the mutex uses the entry up.
    func takeSoleTimestamp(of row: [UInt8], in range: KeyRange) -> Timestamp? {
        entries.withLock { entries in
            guard case .soleContender(let sole, let timestamp) = entries[range] else { return nil }
            entries[range] = nil
            return sole == row ? timestamp : nil
        }
    }

    private static func set(_ entry: Entry, for range: KeyRange, in entries: inout [KeyRange: Entry]) {
        if entries.count >= maxEntries, entries[range] == nil { entries = [:] }
        entries[range] = entry
    }
}
