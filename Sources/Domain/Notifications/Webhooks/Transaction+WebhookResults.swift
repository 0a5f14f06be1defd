import DomainAccounts
import DomainCore
import KVStore

extension CallResult {
    /// The result of a delivery that waits until a manager enables its webhook again. No request was made.
    static let webhookHasEnded = CallResult.refusedForNow(
        reason: "The account of the webhook's author was recovered. Enable the webhook to send this."
    )
}

/// What the result of a delivery means for its webhook.
extension Transaction {
    /// Disables a webhook if a delivery has failed for good, by status 410 or a URL that Gala may not call, or has used
    /// up its retries. Records the end of a webhook at the first delivery that it holds back. Both notify the owners.
    func updateWebhook(after delivery: Delivery, _ result: CallResult, at now: Instant) async throws {
        // A receiver may reject the type of a test, and still accept all real requests.
        let isLost = delivery.status == .failed || delivery.status == .dead && delivery.kind != WebhookEvent.test
        guard isLost || result == .webhookHasEnded, let old = try await webhook(of: delivery),
            old.effectiveStatus == .active
        else { return }
        var webhook = try await checkingRecovery(of: old)
        if webhook.endedAt != nil {
            try await save(webhook, replacing: old)
            try await notifyOwners(of: webhook, Notices.webhookPaused, naming: webhook.grantor, at: now)
        } else if isLost {
            webhook.status = .disabled
            try await save(webhook, replacing: old)
            try schedule(WebhookDisabled(webhook), at: Home(of: webhook.organization), due: now)
        }
    }

    /// Returns nil if the delivery goes to a user, or its webhook was deleted.
    func webhook(of delivery: Delivery) async throws -> Webhook? {
        guard case .webhook(let id, let organization) = delivery.target else { return nil }
        return try await record(Webhook.self, at: NotificationKeys.webhook(id, of: organization))?.record
    }
}
