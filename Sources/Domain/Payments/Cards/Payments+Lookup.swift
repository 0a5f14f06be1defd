import DomainCore
import KVStore

extension Payments {
    /// Returns the payment that has a gateway id, such as `pi_…`, or nil if there is none.
    ///
    /// No index leads from that id to the payment of an anonymous donation, so this asks the gateway.
    ///
    /// - Throws: ``GatewayUnavailable`` or ``TransactionError``.
    package func payment(withGatewayID id: String) async throws -> Payment? {
        let intent = try await services.database.snapshot().intent(ofGatewayID: id) ?? id
        let isIntent = intent.utf8.count <= 100 && intent.wholeMatch(of: #/pi_[0-9A-Za-z_]+/#) != nil
        guard isIntent, hasGateway else { return nil }
        guard await monitor.admitPoll(by: .client, at: services.now) else {
            throw GatewayUnavailable(reason: "The payment gateway is busy.")
        }
        let gateway = try await matchingGateway()
        switch GatewayResult(await observed(gateway.fetchIntent(intent, timeout: answerTime))) {
        case .refused: return nil
        case .unknown: throw GatewayUnavailable(reason: "The payment gateway cannot be asked now.")
        case .done(let found):
            guard let named = found.payment, let payment = try await find(named, chargedBy: intent) else { return nil }
            return payment.intent == intent ? payment : nil
        }
    }
}
