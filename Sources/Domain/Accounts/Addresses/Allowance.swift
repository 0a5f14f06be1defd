package import DomainCore
package import KVStore

/// Counts the messages of one kind in a window that starts with the first of them.
///
/// Nothing collects these records: there is at most one per notification, and notifications are kept too.
package struct Allowance: Sendable {
    private let key: DomainKey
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

    private static let day = Duration.seconds(86_400)

    package static func confirmationMails(of user: UserID) -> Allowance {
        Allowance(key: keys(of: user).appending(byte: 1), limit: 5, window: .seconds(3_600))
    }

    package static func phoneCodes(of user: UserID) -> Allowance {
        Allowance(key: keys(of: user).appending(byte: 2), limit: 5, window: day)
    }

    /// Undo links that are exempt from the recipient's daily limit.
    static func undoMails(of user: UserID) -> Allowance {
        Allowance(key: keys(of: user).appending(byte: 3), limit: 3, window: day)
    }

    /// Invitations to the teams of organizations.
    package static func invitations(by user: UserID) -> Allowance {
        Allowance(key: keys(of: user).appending(byte: 9), limit: 100, window: day)
    }

    /// The daily messages to an unconfirmed mailbox or phone number, over all accounts that name it. The key holds only
    /// a hash (FNV-1a), because the record outlives those accounts.
    package static func messages(to destination: String, perDay limit: Int) -> Allowance {
        let hash = destination.utf8.reduce(0xCBF2_9CE4_8422_2325 as UInt64) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
        let key = DomainKey(.addressAllowances, in: Bucket(of: hash)).appending(hash)
        return Allowance(key: key, limit: limit, window: day)
    }

    /// Returns the prefix of a user's allowances.
    package static func keys(of user: UserID) -> DomainKey {
        DomainKey(.userAllowances, in: Bucket(of: user)).appending(user)
    }

    package func isUsedUp(at now: Instant, _ txn: Transaction) async throws -> Bool {
        try await usage(at: now, txn).count >= limit
    }

    /// Counts one message, unless the allowance is used up.
    ///
    /// - Returns: Whether the message may be sent.
    package func take(at now: Instant, _ txn: Transaction) async throws -> Bool {
        var usage = try await usage(at: now, txn)
        guard usage.count < limit else { return false }
        usage.count += 1
        txn.put(usage, at: key)
        return true
    }

    /// Counts one message.
    ///
    /// - Throws: ``TooManyAttempts`` if the allowance is used up.
    package func require(at now: Instant, _ txn: Transaction) async throws {
        if try await take(at: now, txn) { return }
        throw TooManyAttempts(wait: window - now.duration(since: try await usage(at: now, txn).since))
    }

    private func usage(at now: Instant, _ txn: Transaction) async throws -> Usage {
        guard let usage = try await txn.record(Usage.self, at: key)?.record, now.duration(since: usage.since) < window
        else { return Usage(since: now) }
        return usage
    }
}

/// A limit that is kept in the store has been reached. The request had no effect.
package struct TooManyAttempts: Error, Hashable {
    package let wait: Duration
}
