import DomainCore
import KVStore

extension Transaction {
    /// Makes a new email the one whose fate its tracking shows.
    func track(_ new: MailStatus, _ cause: MailCause) async throws(TransactionError) {
        var status = new
        // A first email that is a cancellation refers to one from before feature level 4.
        let earlier = try await mailStatus(new.tracking)?.freeCancellations
        let initial = cause.isCancellation ? MailStatus.cancellationsPerMail : 0
        status.freeCancellations = cause.payer == nil ? MailStatus.cancellationsPerMail : earlier ?? initial
        put(status, at: status.tracking.key)
        guard status.fate.isFailure else { return }
        try schedule(MailNotQueued(status), at: Home(namedBy: status.mail), due: status.changedAt)
    }

    func grantFreeCancellations(of tracking: MailTracking?) async throws(TransactionError) {
        guard let tracking, var status = try await mailStatus(tracking) else { return }
        status.freeCancellations = MailStatus.cancellationsPerMail
        put(status, at: tracking.key)
    }

    /// Returns whether a cancellation is exempt from the quotas.
    func takeFreeCancellation(of tracking: MailTracking?) async throws(TransactionError) -> Bool {
        guard let tracking, var status = try await mailStatus(tracking), status.freeCancellations > 0 else {
            return false
        }
        status.freeCancellations -= 1
        put(status, at: tracking.key)
        return true
    }
}

extension TemplateCatalog {
    /// Stores the fate of a tracked email, unless a later one has replaced it, and reports a failure to its capability.
    func record(
        _ fate: MailFate,
        until: Instant? = nil,
        reason: String? = nil,
        of mail: DeliveryID,
        _ tracking: MailTracking?,
        at now: Instant,
        _ txn: Transaction
    ) async throws {
        guard let tracking, var status = try await txn.mailStatus(tracking), status.mail == mail,
            // A bounce can arrive before the attempt's result is recorded.
            status.fate != .bounced, (status.fate, status.delayedUntil) != (fate, until)
        else { return }
        status.fate = fate
        status.changedAt = now
        status.delayedUntil = until
        txn.put(status, at: tracking.key)
        if fate.isFailure { try await provider(of: status.notice)?.mailFailed(status, reason: reason, in: txn) }
    }
}

/// Reports a tracked email that failed before it was queued. The ``Notifier`` knows no capabilities to report to.
struct MailNotQueued: Job {
    static let kind = JobKind(117, "mail-not-queued")
    let status: MailStatus
    var subject: UInt64 { status.mail.rawValue }
    var unknownFields = UnknownFields()

    init(_ status: MailStatus) { self.status = status }

    init(from reader: inout RecordReader) throws(RecordError) { status = try reader.record(1) }

    func write(to writer: inout RecordWriter) { writer.record(1, status) }

    static func handler(_ templates: TemplateCatalog) -> JobHandler {
        .commit(Self.self) { job, _ in
            { try await templates.provider(of: job.status.notice)?.mailFailed(job.status, reason: nil, in: $0) }
        }
    }
}

extension CallResult {
    /// The result of an email that its capability no longer wants to send.
    static let obsolete = CallResult.refusedForGood(reason: "The mail is no longer relevant.")
    static let blockedAddress = CallResult.refusedForGood(reason: "Mail to this address is refused.")
    static let optedOut = CallResult.refusedForGood(reason: "The recipient has opted out of this mail.")

    /// The fate of an email whose last attempt had this result.
    var mailFate: MailFate {
        switch self {
        case .done: .sent
        case Self.obsolete: .withdrawn
        case Self.blockedAddress: .blocked
        case Self.optedOut: .optedOut
        case .refusedForGood(_, let isRecipient): isRecipient ? .bounced : .failed
        case .refusedForNow, .unanswered: .failed
        }
    }
}
