package import KVStore

/// Identifies a lease. It is a timestamp from just before the grant, so it identifies the epoch.
package struct LeaseID: Hashable, Comparable, Sendable, LosslessStringConvertible {
    package let rawValue: UInt64

    package init(rawValue: UInt64) { self.rawValue = rawValue }

    package init?(_ text: String) {
        guard let number = UInt64(text), String(number) == text else { return nil }
        rawValue = number
    }

    package var description: String { String(rawValue) }

    package static func < (a: Self, b: Self) -> Bool { a.rawValue < b.rawValue }

    func isValid(in epoch: Timestamp) -> Bool { Timestamp(rawValue) > epoch }
}

/// Keeps keys and locks alive for as long as it is renewed.
///
/// It is open until it is revoked or expires, and never expires before its TTL has passed since the last renewal was
/// *sent*. A holder may rely on it for that long, by its own monotonic clock.
package struct Lease: Hashable, Sendable {
    package let id: LeaseID
    package let ttlSeconds: Int64
    /// The prefix of the caller that it was granted to. Only keys and locks with this prefix can be attached.
    package let prefix: [UInt8]
    /// The commit of the grant or of the last renewal.
    package internal(set) var renewedAt: Timestamp
    /// The commit after which it accepts no renewal, key or lock, and only awaits its removal.
    var closedAt: Timestamp?

    var isClosed: Bool { closedAt != nil }
    /// The version of its row.
    var version: Timestamp { closedAt ?? renewedAt }

    /// When the TTL ends in cluster time. It is only for display, because expiry does not use cluster time.
    package var expiresAt: Timestamp { renewedAt.advanced(by: .seconds(ttlSeconds)) }

    var encoded: [UInt8] { Row([UInt64(ttlSeconds)], prefix).encoded }
    var encodedAsClosed: [UInt8] { Row([UInt64(ttlSeconds), renewedAt.rawValue], prefix).encoded }

    func closed(at timestamp: Timestamp) -> Lease {
        Lease(id: id, ttlSeconds: ttlSeconds, prefix: prefix, renewedAt: renewedAt, closedAt: timestamp)
    }
}

extension Lease {
    init(_ id: LeaseID, _ entry: StoredEntry) throws(TransactionError) {
        let row = try Row(entry, count: 1)
        self.init(id: id, ttlSeconds: row.integer(0), prefix: row.bytes, renewedAt: entry.version)
    }

    init(_ item: EntryPage.Entry) throws(TransactionError) {
        try self.init(LeaseID(rawValue: NamespaceKeys.number(in: item.key)), item.entry)
        guard item.key.count > NamespaceKeys.headerBytes + 8 else { return }
        renewedAt = Timestamp(try Row(item.entry, count: 2).numbers[1])
        closedAt = item.entry.version
    }
}
