import DomainAccounts
package import DomainCore
import KVStore

/// An email to an address, such as that of a meeting's guest. If a user has the same address, as donors who get an
/// organizer's message may, their preferences do not apply.
///
/// It has no notification and no delivery record. Its job holds all of it, so the address is gone once it is sent.
package struct AddressMail: Record {
    let address: String
    let notice: UInt64
    let about: NoticeSubject
    let facts: [NoticeArgument]
    let language: Language
    /// Whether the email counts against the daily limit of an unconfirmed address.
    let isLimited: Bool
    /// Whether the recipient can opt out of the email.
    let isOptional: Bool
    /// If set, the link in the email opts out of this organization's emails, and not of the whole topic.
    package var sender: OrganizationID?
    /// Not stored: once the email is in a job, its quota has been decided.
    private(set) var cause = MailCause.reserved
    /// False if the template does not declare the cause's exemption. The ``Notifier`` then throws.
    private(set) var isCauseAllowed = true
    /// Not stored, because the kind of the job implies it.
    private(set) var priority = MailPriority.transactional
    var tracking: MailTracking?
    package var unknownFields = UnknownFields()

    /// - Parameters:
    ///   - isLimited: Whether it counts against the daily limit of an unconfirmed address.
    ///   - isOptional: Whether the recipient can opt out of it. By default, if it is limited.
    package init(
        to address: String,
        notice: Notice,
        subject: NoticeSubject,
        facts: [NoticeArgument] = [],
        language: Language = .english,
        isLimited: Bool = true,
        isOptional: Bool? = nil,
        cause: MailCause,
        tracking: MailTracking? = nil
    ) {
        self.address = address
        self.notice = notice.rawValue
        about = subject
        self.facts = facts
        self.language = language
        self.isLimited = isLimited
        self.isOptional = isOptional ?? isLimited
        self.cause = cause
        isCauseAllowed = notice.allows(cause)
        priority = notice.mailPriority
        self.tracking = tracking
    }

    var mailbox: Notifier.Mailbox { Notifier.Mailbox(address, isLimited: isLimited) }

    package init(from reader: inout RecordReader) throws(RecordError) {
        address = try reader.text(1)
        notice = try reader.number(2)
        about = NoticeSubject(try reader.text(3), try reader.number(4))
        facts = try reader.records(5)
        language = Language(rawValue: try reader.text(6)) ?? .english
        isLimited = try reader.flag(7)
        isOptional = try reader.flag(8)
        sender = try reader.id(ifPresent: 20)
        tracking = try reader.record(ifPresent: 21)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, address)
        writer.number(2, notice)
        writer.text(3, about.type)
        writer.number(4, about.id)
        writer.records(5, facts)
        writer.text(6, language.rawValue)
        writer.flag(7, isLimited)
        writer.flag(8, isOptional)
        writer.id(20, sender)
        writer.record(21, tracking)
    }
}

/// Sends one ``AddressMail``.
struct AddressMailJob<Lane: DeliveryLane>: Job {
    static var kind: JobKind { Lane.kind }
    /// Makes the `Message-ID`.
    let id: DeliveryID
    let createdAt: Instant
    let mail: AddressMail
    var subject: UInt64 { id.rawValue }
    var unknownFields = UnknownFields()

    init(id: DeliveryID, createdAt: Instant, _ mail: AddressMail) {
        self.id = id
        self.createdAt = createdAt
        self.mail = mail
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        createdAt = try reader.instant(2)
        mail = try reader.record(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.instant(2, createdAt)
        writer.record(3, mail)
    }
}

extension Transaction {
    func schedule(_ mail: AddressMail, _ id: DeliveryID, _ priority: MailPriority, due: Instant) throws {
        let home = Home(namedBy: id)
        if priority == .bulk {
            try schedule(AddressMailJob<BulkAddressMailLane>(id: id, createdAt: due, mail), at: home, due: due)
        } else {
            try schedule(AddressMailJob<AddressMailLane>(id: id, createdAt: due, mail), at: home, due: due)
        }
    }
}

extension Notifier {
    /// Prepares emails to addresses, and returns their writes.
    package func notify(_ mails: [AddressMail], _ group: JobGroup) async throws -> JobChanges {
        for mail in mails where !mail.isCauseAllowed {
            throw UndeclaredExemption(notice: mail.notice, cause: mail.cause)
        }
        guard settings.hasMail, !mails.isEmpty else { return { _ in } }
        let ids = try await group.mint(mails.count)
        return { txn in
            for (mail, id) in zip(mails, ids) { try await self.queue(mail, DeliveryID(id), at: group.now, txn) }
        }
    }

    private func queue(_ mail: AddressMail, _ id: DeliveryID, at now: Instant, _ txn: Transaction) async throws {
        var status = mail.tracking.map { MailStatus($0, mail: id, notice: mail.notice, at: now) }
        if let admission = MailAdmission(id, mail.cause, mail: mail, at: now) {
            try admission.schedule(at: now, in: txn)
        } else if try await isWithinLimit(mail, at: now, txn) {
            try txn.schedule(mail, id, mail.priority, due: now)
        } else {
            status?.fate = .failed
        }
        if let status { try await txn.track(status, mail.cause) }
    }

    /// Counts an email that cannot be delayed. Returns false if it must be dropped.
    private func isWithinLimit(_ mail: AddressMail, at now: Instant, _ txn: Transaction) async throws -> Bool {
        guard mail.isLimited else { return true }
        return try await allowance(of: mail.mailbox).take(at: now, txn)
    }
}
