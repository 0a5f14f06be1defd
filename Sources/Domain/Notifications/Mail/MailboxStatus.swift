import DomainAccounts
import DomainCore
import KVStore

/// The opt-outs and the bounce mark of an address, whoever uses it. The key holds only a fingerprint of the address.
///
/// An opt-out is stored for the address without its `+tag`, so that a sender cannot evade it. It stops only optional
/// email, and lasts until the recipient subscribes again. A bounce is stored for the exact address, so that a sender
/// cannot silence a mailbox by way of a tag that its server rejects. A spam complaint opts the exact address out of all
/// optional topics.
///
/// An opt-out has a *scope*: the raw value of a topic or, with the highest bit set, a sender. See ``SenderOptOut``.
struct MailboxStatus: Record, Hashable {
    private(set) var stoppedScopes: [UInt64] = []
    /// The senders to whom the recipient has subscribed since they last stopped a whole topic.
    private var allowedSenders: [UInt64] = []
    var bouncedAt: Instant?
    var unknownFields = UnknownFields()

    /// How long a bounce suppresses email. A mailbox may work again, and most recipients cannot clear the mark.
    static let bouncePeriod = Duration.days(30)
    static let optOutPurpose = "opt-out"
    static let senderBit: UInt64 = 1 << 63

    init() {}

    init(from reader: inout RecordReader) throws(RecordError) {
        stoppedScopes = try reader.numbers(1)
        bouncedAt = try reader.instant(ifPresent: 2)
        allowedSenders = try reader.numbers(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.numbers(1, stoppedScopes)
        writer.instant(2, bouncedAt)
        writer.numbers(3, allowedSenders)
    }

    static func key(_ fingerprint: UInt64) -> DomainKey {
        DomainKey(.mailboxStatuses, in: Bucket(of: fingerprint)).appending(fingerprint)
    }

    func isBounced(at now: Instant) -> Bool { bouncedAt.map { now.duration(since: $0) < Self.bouncePeriod } ?? false }

    /// Returns whether the recipient has stopped a scope, or the topic that it belongs to.
    func stops(_ scope: UInt64, in topic: Topic?) -> Bool {
        if stoppedScopes.contains(scope) { return true }
        return topic.map { stoppedScopes.contains($0.rawValue) } == true && !allowedSenders.contains(scope)
    }

    mutating func stop(_ scope: UInt64) {
        if !stoppedScopes.contains(scope) { stoppedScopes.append(scope) }
        allowedSenders.removeAll { $0 == scope || scope & Self.senderBit == 0 }
    }

    mutating func allow(_ scope: UInt64) {
        stoppedScopes.removeAll { $0 == scope }
        let hasStoppedTopic = stoppedScopes.contains { $0 & Self.senderBit == 0 }
        if hasStoppedTopic, scope & Self.senderBit != 0, !allowedSenders.contains(scope) {
            allowedSenders.append(scope)
        }
    }
}

/// The fingerprints under which an address has a ``MailboxStatus``.
struct MailboxID: Sendable {
    /// That of the exact address.
    let address: UInt64
    /// That of the address without its `+tag`.
    let mailbox: UInt64

    init(_ text: String, _ tokens: MailTokens) {
        let folded = FoldedAddress(text)
        address = tokens.fingerprint(of: folded.text)
        mailbox = text.utf8.contains(UInt8(ascii: "+")) ? tokens.fingerprint(of: folded.mailbox) : address
    }

    /// The fingerprints that may have opt-outs.
    var all: [UInt64] { mailbox == address ? [address] : [address, mailbox] }
}

extension RecordView {
    func mailboxStatus(_ fingerprint: UInt64) async throws -> MailboxStatus? {
        try await record(MailboxStatus.self, at: MailboxStatus.key(fingerprint))?.record
    }
}

extension Transaction {
    /// Writes a status only if `change` alters it.
    func changeMailbox(_ fingerprint: UInt64, _ change: (inout MailboxStatus) -> Void) async throws {
        let old = try await mailboxStatus(fingerprint) ?? MailboxStatus()
        var status = old
        change(&status)
        if status != old { put(status, at: MailboxStatus.key(fingerprint)) }
    }

    /// Suppresses email to an address for ``MailboxStatus/bouncePeriod``.
    func markBounced(_ fingerprint: UInt64, at time: Instant) async throws {
        try await changeMailbox(fingerprint) { if !$0.isBounced(at: time) { $0.bouncedAt = time } }
    }
}
