package import DomainCore
package import KVStore

/// The kind of caller that reads an open checkout. It decides whether the read is worth a call to the gateway.
package enum PaymentReader: Sendable {
    /// Any other caller, such as a client of the API.
    case client
    /// A page that sends the payer to the gateway.
    case forwardingPage
    /// A page to which the gateway sends the payer back.
    case returnPage

    @TaskLocal package static var current = PaymentReader.client
}

extension Payments {
    /// How long a forwarding page assumes that a new session is unpaid, without calling the gateway.
    private static let forwardingPeriod = Duration.seconds(15)
    /// How long a return page waits for a callback, which may reach another node, before it calls the gateway.
    static let callbackWait = Duration.seconds(2)

    /// Returns a payment. If the payment is processing in the snapshot, the result may be newer than the snapshot.
    ///
    /// - Throws: ``DomainError`` `not-found`, or ``TransactionError``.
    package func payment(_ id: PaymentID, of payer: UserID, from snapshot: Snapshot) async throws -> Payment {
        guard let payment = try await snapshot.record(Payment.self, at: PaymentKeys.payment(id, of: payer))?.record
        else { throw DomainError.notFound }
        guard payment.status == .processing else { return payment }
        if payment.checkout?.session != nil { return try await readSession(of: payment, since: snapshot.timestamp) }
        // The request that began the payment creates the charge. A concurrent reader must not race with it.
        guard payment.intent != nil || services.now >= payment.claimableFrom else { return payment }
        // Skip the budget for polls: claims already limit these calls, and a payer must not lose their turn to polls.
        if payment.checkout != nil { return try await refresh(payment) }
        return await monitor.admitPoll(by: .client, at: services.now) ? try await refresh(payment) : payment
    }

    private func readSession(of payment: Payment, since timestamp: Timestamp) async throws -> Payment {
        let reader = PaymentReader.current
        let age = services.now.duration(since: payment.actionSince ?? payment.begun)
        if reader == .forwardingPage, await age < stretched(Self.forwardingPeriod) { return payment }
        if reader == .returnPage, await expectsCallback(for: payment), await changes(payment, after: timestamp) {
            return try await stored(payment.id, of: payment.payer) ?? payment
        }
        guard await reads.beginOrJoin(payment.id) else {
            ReadScope.renew()
            return try await stored(payment.id, of: payment.payer) ?? payment
        }
        return try await reads.ending(payment.id) {
            guard await monitor.admitPoll(by: .client, at: services.now) else { return payment }
            return try await GatewayPriority.$current.withValue(reader == .returnPage ? .settlement : .poll) {
                try await refresh(payment)
            }
        }
    }

    /// Doubles a waiting period while the node is overloaded. Callbacks and pages are late then too, and an extra call
    /// to the gateway would only repeat their work.
    private func stretched(_ period: Duration) async -> Duration {
        await services.pacer?.isOverloaded == true ? period * 2 : period
    }

    /// Waits briefly, and returns whether the payment's record has changed.
    private func changes(_ payment: Payment, after timestamp: Timestamp) async -> Bool {
        let key = PaymentKeys.payment(payment.id, of: payment.payer).bytes
        let range = KeyRange(key, key + [0])
        let wait = await stretched(Self.callbackWait)
        let found = try? await services.database.changes(in: range, after: timestamp, wait: wait)
        return found?.entries.isEmpty == false
    }
}
