package import DomainCore
import KVStore

/// Queries the gateway before a saved card is charged, because the store may have lost an earlier charge unnoticed.
///
/// The query lists the intents of the card's customer. Stripe's search would not do, because it may lag, and neither
/// would its idempotency keys, which last only a day.
///
/// Every renewal makes the query, whether or not a loss is known, because a node that starts from an old disk image
/// does not know what it lacks. It does so before its payment begins and again before its intent is created, because a
/// backup may fall between the two. Two clusters that run at once can still both charge a date within the same second.
extension Payments {
    /// Rebuilds the lost payments of a saved card, back to the latest charge that the store knows.
    ///
    /// - Returns: The charges after that known charge which could not be rebuilt, including those in progress, or nil
    ///   if the gateway cannot list charges.
    /// - Throws: ``GatewayUnavailable`` or ``TransactionError``. The card must not be charged then.
    package func recoverCharges(of card: KeptCard) async throws -> [PaymentIntent]? {
        let listed: [PaymentIntent]
        let gateway = try await matchingGateway()
        switch await observed(gateway.intents(ofCustomer: card.customer, timeout: Reconciliation.requestTimeout)) {
        case .success(let found): listed = found
        case .failure(let error) where error.meansNoList: return nil
        case .failure(let error): throw GatewayUnavailable(reason: error.message)
        }
        var lost: [PaymentIntent] = []
        for intent in listed where intent.isUnderWay {
            if let id = intent.payment, let known = try await find(id, chargedBy: intent.id),
                known.intent == intent.id, known.status != .declined
            {
                break
            }
            lost.append(intent)
        }
        var unexplained: [PaymentIntent] = []
        for intent in lost.reversed() {
            if try await ledger.owns(intent.ledger), try await recover(intent) { continue }
            unexplained.append(intent)
        }
        return unexplained
    }

    /// Looks for an earlier charge that makes a new intent for an off-session payment unnecessary. The payment
    /// continues with its own earlier charge. It is declined if another payment has charged the same occurrence.
    ///
    /// - Returns: The report to settle the payment with, or nil if the card may be charged. That includes the case that
    ///   the gateway cannot list charges.
    func reportOfEarlierCharge(
        for payment: Payment,
        at gateway: any PaymentGateway,
        timeout: Duration
    ) async -> ChargeReport? {
        guard payment.isUnattended, let card = payment.keptCard else { return nil }
        let charges: [PaymentIntent]
        switch await observed(gateway.intents(ofCustomer: card.customer, timeout: timeout)) {
        case .success(let found): charges = found.filter(\.isUnderWay)
        case .failure(let error) where error.meansNoList: return nil
        case .failure(let error):
            return DeclineCause(error).map { ChargeReport(nil, declined: $0) } ?? ChargeReport(nil, failed: error)
        }
        if let own = charges.first(where: { $0.payment == payment.id }) {
            guard await attach(own, of: payment) else {
                return ChargeReport(nil, .unknown(reason: "The earlier charge could not be stored."))
            }
            return await advanceCharge(of: payment.attaching(own), timeout: timeout)
        }
        guard let occurrence = payment.memo?.occurrence,
            charges.contains(where: { occurrence.isSame(as: $0.memo?.occurrence) })
        else { return nil }
        return ChargeReport(nil, declined: .cancelled)
    }

    /// Prepares the customer of a card for the gateway's page, which would not let the payer change a former address.
    ///
    /// - Returns: False if the gateway refuses, so the customer may have been deleted.
    /// - Throws: ``GatewayUnavailable``.
    package func prepareCustomer(of card: KeptCard) async throws -> Bool {
        let gateway = try await matchingGateway()
        switch await observed(gateway.deleteAddress(ofCustomer: card.customer, timeout: answerTime)) {
        case .success: return true
        case .failure(let error) where error.isMissingObject || DeclineCause(error) != nil: return false
        case .failure(let error): throw GatewayUnavailable(reason: error.message)
        }
    }

    package func reportSkippedRenewal(of gift: some Identifier, on date: Instant) async {
        await incidents.raise(.renewalSkipped, "The latest is that of recurring gift \(gift) on \(date).")
    }
}

extension Payment {
    fileprivate func attaching(_ intent: PaymentIntent) -> Payment {
        var payment = self
        payment.intent = intent.id
        return payment
    }
}

extension GatewayError {
    /// Whether the request has named an object that the gateway does not have.
    package var isMissingObject: Bool { code == "resource_missing" }

    /// Whether a list request has failed for good: a compatible server may lack the route or its filter.
    var meansNoList: Bool { kind == .unsupported || kind == .rejected || kind == .notFound }
}
