import DomainAccounts
import DomainCore
import KVStore

/// The opt-outs and the bounce of an address. Users' opt-outs from one sender are stored here too. The key holds only a
/// fingerprint of the address.
///
/// An opt-out is stored for the address without its `+tag`, so that a sender cannot evade it. It never expires, and
/// stops only optional email. A bounce is stored for the exact address, so that a sender cannot silence a mailbox by
/// way of a tag that its server rejects. A spam complaint about an ``AddressMail`` opts the exact address out of all
/// optional topics.
struct MailboxStatus: Record, Hashable {
    /// The raw values of the topics that the recipient has opted out of. A value with the highest bit set names a
    /// sender.
    var stoppedTopics: [UInt64] = []
    var bouncedAt: Instant?
    var unknownFields = UnknownFields()

    /// How long a bounce suppresses email. It must expire, because the recipient has no settings in which to clear it.
    static let bouncePeriod = Duration.days(30)
    static let optOutPurpose = "opt-out"
    static let bouncePurpose = "bounce"

    init() {}

    init(from reader: inout RecordReader) throws(RecordError) {
        stoppedTopics = try reader.numbers(1)
        bouncedAt = try reader.instant(ifPresent: 2)
    }

    func write(to writer: inout RecordWriter) {
        writer.numbers(1, stoppedTopics)
        writer.instant(2, bouncedAt)
    }

    static func key(_ fingerprint: UInt64) -> DomainKey {
        DomainKey(.mailboxStatuses, in: Bucket(of: fingerprint)).appending(fingerprint)
    }

    func isBounced(at now: Instant) -> Bool { bouncedAt.map { now.duration(since: $0) < Self.bouncePeriod } ?? false }
}

extension Transaction {
    /// Records an opt-out of an address. `topic` is a value of ``MailboxStatus/stoppedTopics``, so it may name a
    /// sender.
    func optOut(mailbox fingerprint: UInt64, of topic: UInt64) async throws {
        let key = MailboxStatus.key(fingerprint)
        var status = try await record(MailboxStatus.self, at: key)?.record ?? MailboxStatus()
        guard !status.stoppedTopics.contains(topic) else { return }
        status.stoppedTopics.append(topic)
        put(status, at: key)
    }

    /// Suppresses every ``AddressMail`` to an address for ``MailboxStatus/bouncePeriod``.
    func markBounced(address fingerprint: UInt64, at now: Instant) async throws {
        let key = MailboxStatus.key(fingerprint)
        var status = try await record(MailboxStatus.self, at: key)?.record ?? MailboxStatus()
        guard !status.isBounced(at: now) else { return }
        status.bouncedAt = now
        put(status, at: key)
    }
}
