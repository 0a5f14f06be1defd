package import DomainCore
package import KVStore

/// What has become of an email.
package enum MailFate: UInt64, Hashable, Sendable, CaseIterable {
    case queued = 1
    /// It waits for room in a quota.
    case delayed = 2
    /// The mail server accepted it. It may still bounce.
    case sent = 3
    case bounced = 4
    /// Not sent, because an earlier email to the address bounced.
    case blocked = 5
    /// Not sent, because the recipient has turned such email off.
    case optedOut = 6
    /// The mail server or a quota did not take it in time, or refused it.
    case failed = 7
    /// Not sent, because it was obsolete by then.
    case withdrawn = 8

    /// The name used in the API.
    package var name: String { self == .optedOut ? "opted-out" : "\(self)" }

    package var isFailure: Bool { self == .bounced || self == .blocked || self == .failed }
}

/// The key under which a capability follows its emails to one recipient about one thing. For example, `owner` is a
/// meeting and `part` is an attendee.
package struct MailTracking: Record, Hashable {
    package let owner: UInt64
    package let part: UInt64
    package var unknownFields = UnknownFields()

    package init(_ owner: some Identifier, part: UInt64 = 0) { self.init(owner: owner.rawValue, part: part) }

    init(owner: UInt64, part: UInt64) {
        self.owner = owner
        self.part = part
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        self.init(owner: try reader.number(1), part: try reader.number(2))
    }

    package func write(to writer: inout RecordWriter) {
        writer.number(1, owner)
        writer.number(2, part)
    }

    var key: DomainKey { DomainKey(.mailStatuses, in: Bucket(of: owner)).appending(owner).appending(part) }
}

/// The fate of the latest email with a ``MailTracking``.
package struct MailStatus: Record, Hashable {
    package let tracking: MailTracking
    let mail: DeliveryID
    package let notice: UInt64
    package internal(set) var fate = MailFate.queued
    package internal(set) var changedAt: Instant
    /// When the quota that delays it is renewed.
    package internal(set) var delayedUntil: Instant?
    /// The cancellations that are still exempt from the quotas.
    var freeCancellations: UInt64 = 0
    package var unknownFields = UnknownFields()

    /// Enough for two dates of a series and the series itself. Without a bound, one invitation to a long series would
    /// allow any number of emails.
    static let cancellationsPerMail: UInt64 = 3

    init(_ tracking: MailTracking, mail: DeliveryID, notice: UInt64, at now: Instant) {
        self.tracking = tracking
        self.mail = mail
        self.notice = notice
        changedAt = now
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        tracking = try reader.record(1)
        mail = try reader.id(2)
        notice = try reader.number(3)
        fate = try reader.choice(4)
        changedAt = try reader.instant(5)
        delayedUntil = try reader.instant(ifPresent: 6)
        freeCancellations = try reader.number(7)
    }

    package func write(to writer: inout RecordWriter) {
        writer.record(1, tracking)
        writer.id(2, mail)
        writer.number(3, notice)
        writer.choice(4, fate)
        writer.instant(5, changedAt)
        writer.instant(6, delayedUntil)
        writer.number(7, freeCancellations)
    }
}

extension RecordView {
    /// Returns nil if no such email has been created since feature level 4.
    package func mailStatus(_ tracking: MailTracking) async throws(TransactionError) -> MailStatus? {
        try await record(at: tracking.key)?.record
    }
}

extension Snapshot {
    /// Returns one element per argument, in order.
    package func mailStatuses(_ trackings: [MailTracking]) async throws(TransactionError) -> [MailStatus?] {
        try await optionalRecords(at: trackings.map(\.key))
    }
}
