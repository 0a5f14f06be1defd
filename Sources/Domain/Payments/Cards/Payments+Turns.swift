package import DomainCore
import KVStore

/// Decides which caller creates a checkout's session, and when. A *turn* is the time from which the gateway's rate
/// limit allows the creation.
///
/// - Within the rate limit, the request creates the session. No other caller may do so until the payment's job is due.
/// - Beyond the rate limit, the request stores a turn. From that time, the first reader or job to commit a claim
///   creates the session.
///
/// Claims only save calls. If a claim expires too early, a second session is created but never shown.
///
/// A claim lasts longer the longer the payer has waited, because an overloaded node outlasts a short one.
///
/// Each node gives out turns for its own share of the rate, so the order holds only among the payers of one node, and
/// an idle node's share is unused. One queue for the cluster would need a contended write for each payment, and a queue
/// in memory would lose its order in a crash.
extension Payments {
    /// How long after a turn the job waits, so that the payer's page can create the session first.
    private static let turnGrace = Duration.seconds(10)
    /// The time that a claim allows for storing the session: half of the payer's wait so far, within these limits.
    /// Repeated claims therefore back off.
    private static let claimMargins = Duration.seconds(5)...Duration.seconds(30)

    /// The time between this node's calls to the gateway, or zero if there is no limit.
    var callInterval: Duration { gateway?.callInterval ?? .zero }

    /// Makes the first gateway calls for a payment that this request has just committed, or gives the payment a turn.
    func start(_ payment: Payment, _ order: CardOrder, _ contact: PayerContact?) async -> ChargeReport {
        guard let checkout = payment.checkout else {
            return await GatewayPriority.$current.withValue(.checkout) {
                await advanceCharge(of: payment, timeout: answerTime)
            }
        }
        if let turn = await monitor.takeTurn(callInterval: callInterval, at: services.now) {
            var report = ChargeReport(nil, .wait)
            report.turn = turn
            report.firstPoll = turn.advanced(by: Self.turnGrace)
            return report
        }
        return await creations.once(for: payment.id, at: services.now) {
            // After a slow commit, the call could still be in flight when the job is due.
            if services.now.advanced(by: answerTime) > payment.firstPoll,
                await !claimSession(of: payment, timeout: answerTime)
            {
                return ChargeReport(nil, .wait)
            }
            return await requestSession(
                for: payment,
                checkout,
                statementName: order.statementName,
                contact: contact,
                timeout: answerTime
            )
        }
    }

    /// Claims one attempt to create the session.
    ///
    /// - Returns: False if the payment has changed since it was read, or the claim's outcome is unknown.
    func claimSession(of known: Payment, timeout: Duration) async -> Bool {
        let key = PaymentKeys.payment(known.id, of: known.payer)
        let claimed = try? await services.database.transact { txn in
            guard let old = try await txn.record(Payment.self, at: key)?.record, old.awaitsCheckout else {
                return false
            }
            guard old.checkout == known.checkout else { return false }
            var payment = old
            let now = try await txn.now()
            let waited = now.duration(since: old.checkout?.turn ?? old.begun)
            let margin = min(max(waited / 2, Self.claimMargins.lowerBound), Self.claimMargins.upperBound)
            payment.checkout?.claimedUntil = now.advanced(by: timeout + margin)
            try await txn.save(payment, replacing: old)
            return true
        }
        return claimed?.value ?? false
    }
}

extension Payment {
    /// The time from which a reader or the job may claim the creation of the session.
    var claimableFrom: Instant { checkout?.claimedUntil ?? checkout?.turn ?? firstPoll }

    /// The time at which the payer will get the gateway's page, or nil if the payer is not queued for it.
    package var turn: Instant? { awaitsCheckout && checkout?.claimedUntil == nil ? checkout?.turn : nil }
}
