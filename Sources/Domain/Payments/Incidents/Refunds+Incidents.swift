internal import DomainCore
internal import DomainNotifications

/// All refunds share one incident of each kind, because a cancelled event can have thousands. When one of them ends
/// the incident, any that still wait raise it again with their next poll.
extension Refunds {
    /// The age from which an error is reported.
    private static let errorGracePeriod = Duration.seconds(10 * 60)
    /// The age from which a refund is reported that is pending without a reason.
    private static let pendingGracePeriod = Duration.seconds(7 * 86_400)

    /// Tells the operator if a response shows that a refund will not complete on its own.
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

    /// Call when a refund that had to wait has ended.
    func resolveIncidents(after refund: Refund, _ report: RefundReport) async {
        await payments.incidents.open()
        if report == .succeeded { await payments.incidents.resolve(.refundFunds) }
        guard services.now.duration(since: refund.begun) > Self.errorGracePeriod else { return }
        await payments.incidents.resolve(.refundDelayed)
    }
}
