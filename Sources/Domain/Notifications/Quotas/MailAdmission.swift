import DomainAccounts
import DomainCore
import KVStore

/// Holds an email until the quotas have room for it. The email is given up after a week.
///
///     any home                  the payer's home                the email's home
///     Notifier ──▶ MailAdmission ──▶ counts it ──▶ DeliveryJob
///                        ▲──── no room: later
///
/// One worker therefore counts all of an account's email, in batches, and the jobs that produce email share no row.
struct MailAdmission: Job {
    static let kind = JobKind(116, "mail-admission")

    let id: DeliveryID
    let createdAt: Instant
    let payer: MailPayer
    /// Whether the email withdraws an earlier one. The first few cancellations of an email that went out need no quota.
    let isCancellation: Bool
    /// Set only for an email to an address that was queued below feature level 9. Any other email is the ``Delivery``
    /// with this id.
    let mail: AddressMail?
    /// Whether the email has already been postponed for lack of quota.
    var isDelayed = false
    var unknownFields = UnknownFields()

    var subject: UInt64 { id.rawValue }

    /// Returns nil if the email counts against no account.
    init?(_ id: DeliveryID, _ cause: MailCause, mail: AddressMail? = nil, at now: Instant) {
        guard let payer = cause.payer else { return nil }
        self.id = id
        createdAt = now
        self.payer = payer
        isCancellation = cause.isCancellation
        self.mail = mail
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        createdAt = try reader.instant(2)
        payer = MailPayer(user: try reader.id(3), organization: try reader.id(ifPresent: 4))
        isCancellation = try reader.flag(5)
        mail = try reader.record(ifPresent: 6)
        isDelayed = try reader.flag(7)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.instant(2, createdAt)
        writer.id(3, payer.user)
        writer.id(4, payer.organization)
        writer.flag(5, isCancellation)
        writer.record(6, mail)
        writer.flag(7, isDelayed)
    }

    /// The row that exists while it is delayed.
    var marker: DomainKey { Table.delayedMail.rows(of: payer.user).appending(id) }

    func schedule(at due: Instant, in txn: Transaction) throws(TransactionError) {
        try txn.schedule(self, at: Home(of: payer.user), due: due)
    }
}
