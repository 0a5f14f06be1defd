import KVStore
import Synchronization  // impure: locks only

/// Commits that are being sent to a watcher. All watchers of the same events have one copy, which is charged once.
package final class SharedCommits: Sendable {
    package let commits: [WatchPage.Commit]
    private let table: CommitTable
    private let keys: [CommitTable.Key]

    fileprivate init(_ commits: [WatchPage.Commit], _ table: CommitTable, keys: [CommitTable.Key]) {
        self.commits = commits
        self.table = table
        self.keys = keys
    }

    deinit { table.release(keys) }
}

/// The commits that a namespace's watchers hold on this node.
final class CommitTable: Sendable {
    /// A watch follows one range, so the first key and the number of events identify its part of a commit.
    fileprivate struct Key: Hashable {
        let timestamp: Timestamp
        let firstKey: [UInt8]?
        let events: Int
        /// Distinguishes values in their envelopes from plain ones.
        let bytes: Int
    }

    private struct Entry {
        let key: Key
        let commit: WatchPage.Commit
        let share: Share
        var users = 0
    }

    /// Never iterated.
    private let entries = Mutex<[Key: Entry]>([:])

    /// Returns the copy that other watchers hold, or else keeps this one.
    fileprivate func retain(
        _ commit: WatchPage.Commit,
        _ shares: NamespaceShares
    ) throws(ServiceError) -> (key: Key, commit: WatchPage.Commit) {
        let key = Key(
            timestamp: commit.timestamp,
            firstKey: commit.events.first?.key,
            events: commit.events.count,
            bytes: commit.heldBytes
        )
        let entry = try entries.withLock { entries throws(ServiceError) -> Entry in
            var entry =
                if let known = entries[key] { known } else {
                    Entry(key: key, commit: commit, share: try shares.reserve(bytes: key.bytes))
                }
            entry.users += 1
            entries[key] = entry
            return entry
        }
        return (entry.key, entry.commit)
    }

    fileprivate func release(_ keys: [Key]) {
        if keys.isEmpty { return }
        entries.withLock { entries in
            for key in keys {
                entries[key]?.users -= 1
                if entries[key]?.users == 0 { entries[key] = nil }
            }
        }
    }
}

extension NamespaceShares {
    /// Exchanges a watcher's commits for the shared copies. Keep the result, and not the argument, until they are sent.
    package func share(_ own: [WatchPage.Commit]) throws(ServiceError) -> SharedCommits {
        // Less than a connection's own buffers, and limited by the number of waiters.
        guard own.reduce(0, { $0 + $1.heldBytes }) > ServiceLimits.requestBytes else {
            return SharedCommits(own, commits, keys: [])
        }
        var retained: [(key: CommitTable.Key, commit: WatchPage.Commit)] = []
        do {
            for commit in own { retained.append(try commits.retain(commit, self)) }
        } catch {
            commits.release(retained.map(\.key))
            throw error
        }
        return SharedCommits(retained.map(\.commit), commits, keys: retained.map(\.key))
    }
}

extension WatchPage.Commit {
    fileprivate var heldBytes: Int { events.reduce(0) { $0 + 128 + $1.key.count + ($1.entry?.valueBytes ?? 0) } }
}
