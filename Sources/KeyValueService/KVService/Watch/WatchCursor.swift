package import KVStore

/// A position in a namespace's history. It names the epoch, because after a restore the same timestamp may refer to
/// other data.
package struct WatchCursor: Hashable, Sendable, LosslessStringConvertible {
    let namespace: NamespaceID
    let epoch: Timestamp
    /// All writes up to this timestamp were delivered.
    package let timestamp: Timestamp

    init(_ namespace: Namespace, at timestamp: Timestamp) {
        self.namespace = namespace.id
        epoch = namespace.epoch
        self.timestamp = timestamp
    }

    package init?(_ text: String) {
        let numbers = text.utf8.count > 48 ? [] : text.split(separator: "-").map { UInt64($0, radix: 36) }
        guard numbers.count == 3, let id = numbers[0], let epoch = numbers[1], let timestamp = numbers[2],
            timestamp < 1 << 62
        else { return nil }
        namespace = NamespaceID(id)
        self.epoch = Timestamp(epoch)
        self.timestamp = Timestamp(timestamp)
    }

    package var description: String {
        [namespace.rawValue, epoch.rawValue, timestamp.rawValue].map { String($0, radix: 36) }.joined(separator: "-")
    }
}

/// The next writes to the watched keys.
package struct WatchPage: Sendable {
    /// The writes of one transaction, by key.
    package struct Commit: Hashable, Sendable {
        package let timestamp: Timestamp
        package internal(set) var events: [Changes.Change]
    }

    /// In commit order.
    package let commits: [Commit]
    package let next: WatchCursor
}
