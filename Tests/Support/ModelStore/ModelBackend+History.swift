package import KVStore

extension ModelBackend {
    /// Returns the timestamps of all later commits that wrote something, in order.
    package func commitTimestamps(after timestamp: Timestamp) -> [Timestamp] {
        locked { state in
            Set(state.keys(changedSince: timestamp).flatMap { state.writes(of: $0, after: timestamp) }).sorted()
        }
    }

    /// Gives every key its earlier content. This is a new commit, so caches that compare versions notice it.
    package func revert(to timestamp: Timestamp) {
        locked { state in
            let earlier = state.keys(changedSince: timestamp).map {
                (key: $0, content: state.entry($0, at: timestamp)?.content)
            }
            _ = state.write(earlier.filter { state.entry($0.key)?.content != $0.content })
        }
    }
}
