import DomainAccounts
import DomainCore
import KVStore

extension DeliveryService {
    func sendThroughTwilio(
        _ notification: Notification,
        _ notice: Notice,
        _ text: NoticeText,
        to phone: String
    ) async -> CallResult {
        guard let transport = outside as? any TwilioTransport else {
            return .refusedForNow(reason: "This program sends no messages through Twilio.")
        }
        let now = services.now
        let sender = settings.sender.name
        return await transport.text(
            OutgoingText(
                to: phone,
                title: sender.isEmpty ? text.title : "\(sender): \(text.title)",
                link: notice.isPhoneCode ? nil : settings.siteURL + notification.path,
                validity: notice.expiry(of: notification).map { max($0, now).duration(since: now) }
            )
        )
    }

    /// Records that a user's number has opted out, unless it was changed or confirmed since the message was sent.
    func stopTexts(to user: UserID, _ run: JobRun, _ txn: Transaction) async throws {
        let key = NotificationKeys.preferences(of: user)
        let used = try await run.snapshot.record(NoticePreferences.self, at: key)?.record
        var preferences = try await AccountPhones.preferences(of: user, txn)
        guard preferences.phone != nil, preferences.phone == used?.phone, preferences.phoneStatus == used?.phoneStatus
        else { return }
        AccountPhones.release(preferences, of: user, txn)
        preferences.phoneStatus = .unconfirmed
        preferences.hasStoppedTexts = true
        txn.put(preferences, at: key)
    }
}

/// Limits on the cost of Twilio's messages. In SMS pumping, an attacker has them sent to numbers that earn them a fee.
extension NotificationSettings {
    func textBudget(of user: UserID) -> Allowance { .messages(to: "texts \(user)", perDay: textsPerUser) }

    var unconfirmedTextBudget: Allowance { .messages(to: "unconfirmed texts", perDay: unconfirmedTexts) }
}

extension [Allowance] {
    /// Counts one message against all allowances, or against none if one of them is used up.
    func take(at now: Instant, _ txn: Transaction) async throws -> Bool {
        for allowance in self where try await allowance.isUsedUp(at: now, txn) { return false }
        for allowance in self { _ = try await allowance.take(at: now, txn) }
        return true
    }
}
