import DomainAccounts
import DomainCore
import KVStore

/// A notification and its deliveries, ready to be written.
struct PreparedNotification: Sendable {
    private let message: Notifier.Message
    private let id: NotificationID
    private let isListed: Bool
    private let createdAt: Instant
    private var targets: [(id: DeliveryID, target: Notifier.Target)]
    private var unmailed: MailFate?

    /// - Parameter ids: The notification's id, followed by those of its deliveries.
    init(_ message: Notifier.Message, _ recipient: Notifier.Recipient, _ ids: ArraySlice<UInt64>, at now: Instant) {
        self.message = message
        id = NotificationID(ids[ids.startIndex])
        isListed = recipient.isListed
        createdAt = now
        unmailed = recipient.unmailed
        targets = zip(ids.dropFirst(), recipient.targets).map { (DeliveryID($0), $1) }
        if message.omitsMail { targets.removeAll { $0.target.channel == .email } }
    }

    var subject: NoticeSubject { message.subject }
    /// Whether a daily limit for an unconfirmed address or number may drop one of the deliveries.
    var isLimited: Bool { message.cause != .cardPayment && targets.contains { $0.target.limited != nil } }

    /// Returns the limit beyond which a message to an unconfirmed address or number is dropped, if there is one.
    private func allowance(of address: String, _ channel: Channel, _ settings: NotificationSettings) -> Allowance? {
        let hasQuota = channel == .email
        if message.cause.isPayment {
            return hasQuota && !message.user.isGuest ? settings.quotas.mails(of: message.user, .unconfirmed) : nil
        }
        switch message.cause {
        // The email's `MailAdmission` counts it.
        case .account where hasQuota, .cancellation where hasQuota: return nil
        case .account, .visitor: break
        // Otherwise a stranger could use up a guest's limit, and so suppress the news that their gift has failed.
        default: if message.user.isGuest { return nil }
        }
        return .messages(to: FoldedAddress(address).mailbox, perDay: settings.unconfirmedPerDay)
    }

    /// Returns the keys that ``applyLimits(_:_:)`` reads.
    func usualReads(_ settings: NotificationSettings) -> [[UInt8]] {
        guard isLimited else { return [] }
        return targets.compactMap { _, target in
            target.limited.flatMap { allowance(of: $0, target.channel, settings)?.key.bytes }
        }
    }

    /// Counts the deliveries to unconfirmed addresses, and drops those beyond the limit.
    mutating func applyLimits(_ settings: NotificationSettings, _ txn: Transaction) async throws {
        for (delivery, target) in targets {
            guard let address = target.limited,
                let allowance = allowance(of: address, target.channel, settings),
                try await !allowance.take(at: createdAt, txn)
            else { continue }
            targets.removeAll { $0.id == delivery }
            if target.channel == .email { unmailed = .failed }
            if message.user.isGuest, target.channel == .email {
                // A stranger may have used up the limit. A sign-in link opens whatever the dropped email was about.
                try GuestSignInRequested(FoldedAddress(address), language: nil, id: delivery.rawValue)
                    .schedule(at: createdAt, in: txn)
            }
        }
    }

    /// Counts the text messages, and drops those beyond a budget.
    mutating func applyBudgets(_ txn: Transaction) async throws {
        for (delivery, target) in targets where !target.budgets.isEmpty {
            if try await !target.budgets.take(at: createdAt, txn) { targets.removeAll { $0.id == delivery } }
        }
    }

    /// - Returns: The email that is held, if any.
    @discardableResult
    func write(in txn: Transaction) async throws(TransactionError) -> DeliveryID? {
        var held: DeliveryID?
        let notification = Notification(
            id: id,
            user: message.user,
            notice: message.notice,
            about: message.subject,
            message.facts,
            isListed: isListed,
            createdAt: createdAt,
            deliveries: targets.map { Notification.Address($0, $1.channel, device: $1.device) },
            recipient: message.mailbox?.address
        )
        try txn.insert(notification, at: NotificationKeys.notification(id, of: message.user))
        for (deliveryID, target) in targets {
            var delivery = Delivery(
                id: deliveryID,
                target.channel,
                kind: message.notice.name,
                to: .user(message.user, id, device: target.device),
                at: createdAt
            )
            delivery.isWebPush = target.isWebPush
            if target.channel == .email {
                delivery.tracking = message.tracking
                delivery.sender = message.cause.payer
                if let admission = MailAdmission(deliveryID, message.cause, at: createdAt) {
                    try await txn.insert(delivery)
                    try admission.schedule(at: createdAt, in: txn)
                    continue
                }
            }
            if target.channel == .email, message.holdsMail, message.notice.mailPriority == .transactional {
                try await txn.insert(delivery)
                held = deliveryID
            } else {
                try await txn.begin(delivery, of: message.notice, due: createdAt)
            }
        }
        if let status = mailStatus { try await txn.track(status, message.cause) }
        return held
    }

    private var mailStatus: MailStatus? {
        guard let tracking = message.tracking else { return nil }
        let mail = targets.first { $0.target.channel == .email }?.id
        guard let fate = mail == nil ? unmailed : .queued else { return nil }
        var status = MailStatus(
            tracking,
            mail: mail ?? DeliveryID(id.rawValue),
            notice: message.notice.rawValue,
            at: createdAt
        )
        status.fate = fate
        return status
    }
}
