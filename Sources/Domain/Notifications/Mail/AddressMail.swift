import DomainAccounts
package import DomainCore
import KVStore

/// An email to an address, such as that of a meeting's guest. If a user has the same address, as donors who get an
/// organizer's message may, their preferences do not apply.
///
/// It has no notification, so its ``Delivery`` holds it until it is sent.
package struct AddressMail: Record, Hashable {
    /// The address at the time of queuing.
    let address: String
    /// If set, the email goes to the address that this person has when it is sent.
    let addressee: Addressee?
    let notice: UInt64
    let about: NoticeSubject
    let facts: [NoticeArgument]
    let language: Language
    /// Whether the email counts against the daily limit of an unconfirmed address.
    let isLimited: Bool
    /// Whether the recipient can opt out of the email.
    let isOptional: Bool
    /// The organization whose message to its donors or ticket holders this is.
    package var sender: OrganizationID?
    /// The user who caused the email, if its recipient did not ask for it.
    let payer: MailPayer?
    /// Not stored: once the email is in a job, its quota has been decided.
    private(set) var cause = MailCause.reserved
    /// False if the template does not declare the cause's exemption. The ``Notifier`` then throws.
    private(set) var isCauseAllowed = true
    /// Not stored, because the kind of the job implies it.
    private(set) var priority = MailPriority.transactional
    /// The name of the template. Not stored, because the delivery has it.
    private(set) var kind = ""
    var tracking: MailTracking?
    package var unknownFields = UnknownFields()

    /// A person whose address can change while an email waits.
    package enum Addressee: Hashable, Sendable {
        case user(UserID)
        /// A user as the buyer of tickets for an event, whose organizer may have corrected their address.
        case buyer(UserID, at: EventID)
        /// A user as the donor of the recurring gift that the email is about, whose address an organization has corrected.
        /// If the organization erases that address, the email still goes to ``AddressMail/address``.
        case donor(UserID, to: OrganizationID)
        /// A record in an organization's ``AddressBook``.
        case record(UInt64, of: OrganizationID)

        var user: UserID? {
            switch self {
            case .user(let id), .buyer(let id, _), .donor(let id, _): id
            case .record: nil
            }
        }
    }

    /// - Parameters:
    ///   - isLimited: Whether it counts against the daily limit of an unconfirmed address.
    ///   - isOptional: Whether the recipient can opt out of it. By default, if it is limited.
    package init(
        to address: String,
        addressee: Addressee? = nil,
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
        self.addressee = addressee
        self.notice = notice.rawValue
        kind = notice.name
        about = subject
        self.facts = facts
        self.language = language
        self.isLimited = isLimited
        self.isOptional = isOptional ?? isLimited
        payer = cause.payer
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
        payer = try reader.payer(22, for: 23)
        let user = try reader.id(ifPresent: 24, as: UserID.self)
        if let record = try reader.number(ifPresent: 25) {
            addressee = .record(record, of: try reader.id(26))
        } else if let user, let event = try reader.id(ifPresent: 27, as: EventID.self) {
            addressee = .buyer(user, at: event)
        } else if let user, let organization = try reader.id(ifPresent: 28, as: OrganizationID.self) {
            addressee = .donor(user, to: organization)
        } else {
            addressee = user.map(Addressee.user)
        }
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
        writer.id(22, payer?.user)
        writer.id(23, payer?.organization)
        switch addressee {
        case nil: break
        case .user(let user): writer.id(24, user)
        case .buyer(let user, let event):
            writer.id(24, user)
            writer.id(27, event)
        case .donor(let user, let organization):
            writer.id(24, user)
            writer.id(28, organization)
        case .record(let record, let organization):
            writer.number(25, record)
            writer.id(26, organization)
        }
    }
}

extension FeatureLevel {
    /// The level from which a ``Delivery`` can have an address as its target. Below it, an ``AddressMailJob`` holds the
    /// email.
    static let addressDeliveries: FeatureLevel = 9
}

extension Delivery {
    init(_ id: DeliveryID, of mail: AddressMail, at time: Instant) {
        self.init(id: id, .email, kind: mail.kind, to: .address(FoldedAddress(mail.address).logHash), at: time)
        self.mail = mail
        tracking = mail.tracking
        sender = mail.payer
    }
}

extension FoldedAddress {
    /// The FNV-1a hash by which admins find the deliveries to an address. It is stored, so it must never change.
    var logHash: UInt64 { text.utf8.reduce(0xCBF2_9CE4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 } }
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
        let delivery = txn.level >= .addressDeliveries ? Delivery(id, of: mail, at: now) : nil
        if let admission = MailAdmission(id, mail.cause, mail: delivery == nil ? mail : nil, at: now) {
            if let delivery { try await txn.insert(delivery) }
            try admission.schedule(at: now, in: txn)
        } else if try await isWithinLimit(mail, at: now, txn) {
            if let delivery {
                try await txn.insert(delivery)
                try txn.schedule(delivery, mail.priority == .bulk ? .bulk : .transactional, due: now)
            } else {
                try txn.schedule(mail, id, mail.priority, due: now)
            }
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
