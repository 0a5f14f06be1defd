import DomainCore
import KVStore

/// Access to the gateway for work that another node may have begun.
///
/// A gateway in test mode knows none of a live ledger's objects, and the reverse. Its successes and refusals would say
/// nothing about the ledger, so payments, refunds and disputes are not advanced through a gateway whose mode differs
/// from the ledger's.
extension Payments {
    /// Returns this node's gateway.
    ///
    /// - Throws: ``GatewayUnavailable`` if the node has no gateway, if the ledger's mode cannot be read, if the two
    ///   modes differ, or if cluster time is late.
    package func matchingGateway() async throws(GatewayUnavailable) -> any PaymentGateway {
        guard let gateway else { throw GatewayUnavailable(reason: "No payment gateway is configured.") }
        try requireCurrentTime()
        let mode: GatewayMode?
        do { mode = try await ledger.storedMode() } catch {
            throw GatewayUnavailable(reason: "The store cannot be read now.")
        }
        guard let mode, mode != ledger.gatewayMode else { return gateway }
        throw GatewayUnavailable(reason: "The ledger is in \(mode.rawValue) mode, and this node's gateway is not.")
    }

    /// Keeps the gateway from moving money, and from being asked about any, while the result could not be booked.
    func requireCurrentTime() throws(GatewayUnavailable) {
        if services.database.isTimeLate { throw GatewayUnavailable(reason: TransactionError.lateTimeAdvice) }
    }
}
