import DomainCore
import DomainNotifications

/// Incidents for refunds that do not complete. All refunds share one incident of each kind, because a cancelled event
/// can have thousands of refunds. When one refund resolves the incident, those that still wait raise it again with
/// their next poll.
extension Refunds {
    /// The age of a refund from which its errors are reported.
    private static let errorGracePeriod = Duration.minutes(10)
    /// The age from which a refund is reported if it is pending without a reason.
    private static let pendingGracePeriod = Duration.days(7)

    /// Raises an incident if a processing refund waits for funds, or is still pending or failing after its grace
    /// period. The refund's job keeps trying in each case.
    func raiseIncident(for refund: Refund, _ response: GatewayResponse<GatewayRefund>) async {
        guard refund.status == .processing else { return }
        let age = services.now.duration(since: refund.begun)
        let name = "The refund of \(refund.money.text(in: .english)) for \(refund.intent ?? "a payment")"
        switch response {
        case .success(let found) where found.awaitsFunds || found.isUnfunded: await raiseFundsIncident(refund.money)
        case .failure(let error) where error.lacksFunds: await raiseFundsIncident(refund.money)
        case .success(let found) where found.status == .pending && age > Self.pendingGracePeriod:
            await payments.incidents.raise(.refundDelayed, "\(name) has been pending for more than a week.")
        case .failure(let error)
        where age > Self.errorGracePeriod && (error.party == .outage || error.kind == .notFound):
            await payments.incidents.raise(.refundDelayed, "\(name) fails: \(error.message)")
        case .success, .failure: break
        }
    }

    func raiseFundsIncident(_ money: Money) async {
        let detail = "The balance at the payment gateway does not cover a refund of \(money.text(in: .english))."
        await payments.incidents.raise(.refundFunds, detail + " There may be more.")
    }

    /// Resolves the incidents that a refund may have raised. Call this when a refund that had to wait has ended.
    func resolveIncidents(after refund: Refund, _ report: RefundReport) async {
        await payments.incidents.open()
        if report == .succeeded { await payments.incidents.resolve(.refundFunds) }
        guard services.now.duration(since: refund.begun) > Self.errorGracePeriod else { return }
        await payments.incidents.resolve(.refundDelayed)
    }
}
