package import DomainCore
package import KVStore

/// Limits a quantity, such as emails or uploaded bytes, in a window that starts with the first use.
///
/// These records are not garbage-collected: there are a few per user or organization, and at most one per notification.
package struct Allowance: Sendable {
    package let key: DomainKey
    private let limit: Int
    private let window: Duration

    package struct Usage: Record {
        var since: Instant
        var count: UInt64 = 0
        package var unknownFields = UnknownFields()

        init(since: Instant) { self.since = since }

        package init(from reader: inout RecordReader) throws(RecordError) {
            since = try reader.instant(1)
            count = try reader.number(2)
        }

        package func write(to writer: inout RecordWriter) {
            writer.instant(1, since)
            writer.number(2, count)
        }
    }

    package init(key: DomainKey, limit: Int, window: Duration = .days(1)) {
        self.key = key
        self.limit = limit
        self.window = window
    }

    package static func confirmationMails(of user: UserID) -> Allowance {
        Allowance(key: keys(of: user).appending(byte: 1), limit: 5, window: .hours(1))
    }

    package static func phoneCodes(of user: UserID) -> Allowance {
        Allowance(key: keys(of: user).appending(byte: 2), limit: 5)
    }

    /// Undo links that are exempt from the recipient's daily limit.
    static func undoMails(of user: UserID) -> Allowance {
        Allowance(key: keys(of: user).appending(byte: 3), limit: 3)
    }

    /// Notifications to a sender that their emails are delayed by their quota.
    package static func delayNotices(of user: UserID) -> Allowance {
        Allowance(key: keys(of: user).appending(byte: 25), limit: 1)
    }

    /// A daily limit under any name, such as an unconfirmed mailbox or phone number, or a sender and a recipient. The
    /// key holds only a hash (FNV-1a), because the record outlives the accounts that use it.
    package static func messages(to destination: String, perDay limit: Int) -> Allowance {
        let hash = destination.utf8.reduce(0xCBF2_9CE4_8422_2325 as UInt64) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
        let key = DomainKey(.addressAllowances, in: Bucket(of: hash)).appending(hash)
        return Allowance(key: key, limit: limit)
    }

    /// Returns the prefix of a user's allowances.
    static func keys(of user: UserID) -> DomainKey {
        DomainKey(.userAllowances, in: Bucket(of: user)).appending(user)
    }

    /// Returns how much is left, and the end of the window.
    package func remaining(at now: Instant, _ view: some RecordView) async throws -> (amount: Int, until: Instant) {
        let usage = try await usage(at: now, view)
        return (remaining(after: usage), usage.since.advanced(by: window))
    }

    package func isUsedUp(at now: Instant, _ txn: Transaction) async throws -> Bool {
        try await remaining(at: now, txn).amount == 0
    }

    /// Counts a use. Returns false instead if it would exceed the limit.
    package func take(_ amount: Int = 1, at now: Instant, _ txn: Transaction) async throws -> Bool {
        var usage = try await usage(at: now, txn)
        guard amount <= remaining(after: usage) else { return false }
        usage.count += UInt64(amount)
        txn.put(usage, at: key)
        return true
    }

    /// Counts one use.
    ///
    /// - Throws: ``TooManyAttempts`` if the allowance is used up.
    package func require(at now: Instant, _ txn: Transaction) async throws {
        if try await take(at: now, txn) { return }
        throw TooManyAttempts(wait: try await remaining(at: now, txn).until.duration(since: now))
    }

    private func remaining(after usage: Usage) -> Int { max(0, limit - Int(clamping: usage.count)) }

    private func usage(at now: Instant, _ view: some RecordView) async throws -> Usage {
        guard let usage = try await view.record(Usage.self, at: key)?.record, now.duration(since: usage.since) < window
        else { return Usage(since: now) }
        return usage
    }
}

/// A limit that is kept in the store has been reached. The request had no effect.
package struct TooManyAttempts: Error, Hashable {
    package let wait: Duration
}
