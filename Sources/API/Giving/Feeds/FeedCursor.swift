package import KVStore

/// A client's position in a feed: after a commit, or after some of its entries.
///
///     7043512345678901248       everything up to and including this commit was sent
///     7043512345678901248.3     entries 0 to 3 of this commit were sent
package struct FeedCursor: Hashable, Sendable, LosslessStringConvertible {
    package let commit: Timestamp
    /// The index of the last entry sent from the commit, or nil if all were sent.
    package let entry: Int?

    package init(_ commit: Timestamp, entry: Int? = nil) {
        self.commit = commit
        self.entry = entry
    }

    package init?(_ text: String) {
        let parts = text.split(separator: ".", omittingEmptySubsequences: false)
        guard parts.count <= 2, let number = UInt64(parts[0]), number > 0 else { return nil }
        commit = Timestamp(number)
        if parts.count == 2 {
            guard let index = Int(parts[1]), index >= 0 else { return nil }
            entry = index
        } else {
            entry = nil
        }
    }

    package var description: String { entry.map { "\(commit.rawValue).\($0)" } ?? "\(commit.rawValue)" }

    /// The timestamp after which to resume reading the list.
    package var after: Timestamp { entry == nil ? commit : Timestamp(commit.rawValue - 1) }

    /// Returns whether the entry was already sent.
    func covers(_ at: Timestamp, _ index: Int) -> Bool { at < commit || at == commit && index <= entry ?? .max }
}
