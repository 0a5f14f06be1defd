import DomainAccounts
package import DomainCore
import DomainNotifications
import KVStore

/// Payments on the gateway's hosted page. The gateway's object for such a page is a *session*.
///
///     commit 1   the payment is processing; the purpose holds its transfers
///     gateway    creates a session, which cannot be paid without its URL
///     commit 2   the session's id and URL are stored; only now is the URL shown
///     payer      enters cards until one pays, or leaves
///     commit 3   the session was read as paid or expired, and the payment ends
///
/// The session's intent belongs to the gateway's page, so Gala never confirms or cancels it.
///
/// The gateway's rate limit bounds how many people can pay at once, so waiting payers must cause no further calls. A
/// checkout takes two: one creates the session, and the session's callback reads the result. The return page waits for
/// that commit, and the first poll comes so late that most never run. A callback never joins a read in flight, because
/// that read may precede the payment. The callback's body cannot replace the read: it has no fee, and a leaked signing
/// secret could then create money.
extension Payments {
    /// The age at which Gala expires a session, in case the gateway has not done so.
    private static let maxSessionAge = Duration.minutes(40)

    /// Creates, reads or expires the session of a processing payment.
    func advanceCheckout(
        of payment: Payment,
        _ checkout: Checkout,
        at gateway: any PaymentGateway,
        timeout: Duration
    ) async -> ChargeReport {
        guard let id = checkout.session else { return await openSession(for: payment, checkout, timeout: timeout) }
        var response = await observed(gateway.fetchSession(id, timeout: timeout))
        let isOverdue = services.now.duration(since: payment.begun) > Self.maxSessionAge
        if case .success(let session) = response, session.status == .open, payment.isAbandoned || isOverdue {
            response = await send { await gateway.expireSession(id, attempt: $0, timeout: timeout) }
        }
        var report = ChargeReport(nil, .wait)
        switch response {
        case .failure(let error): report = ChargeReport(nil, failed: error)
        case .success(let session) where session.status == .expired:
            report = ChargeReport(nil, declined: payment.isAbandoned ? .cancelled : .expired)
        case .success(let session):
            guard session.status == .complete, let intent = session.intent else { break }
            guard session.money == payment.money, intent.money ?? payment.money == payment.money else {
                // Money was taken, so the payment must not be declined either.
                let message = "Session \(id) was not paid with the \(payment.money) of payment \(payment.id)."
                await record(.amountMismatch, .amountMismatch, message)
                break
            }
            report = ChargeReport(succeeded: intent)
            report.keptCard = session.keptCard ?? intent.keptCard
        }
        report.session = id
        return report
    }

    private func openSession(for payment: Payment, _ checkout: Checkout, timeout: Duration) async -> ChargeReport {
        // No URL has been shown, so no money can have moved.
        if payment.isAbandoned { return ChargeReport(nil, declined: .cancelled) }
        if payment.isTooOldToCharge(at: services.now) { return ChargeReport(nil, declined: .timedOut) }
        guard services.now >= payment.claimableFrom else { return ChargeReport(nil, .wait) }
        return await creations.once(for: payment.id, at: services.now) {
            guard await claimSession(of: payment, timeout: timeout) else { return ChargeReport(nil, .wait) }
            return await requestSession(for: payment, checkout, statementName: nil, timeout: timeout)
        }
    }

    /// Creates a payment's session. The caller must hold the claim, or have just committed the payment.
    func requestSession(
        for payment: Payment,
        _ checkout: Checkout,
        statementName name: String?,
        contact: PayerContact? = nil,
        timeout: Duration
    ) async -> ChargeReport {
        guard let url = payment.returnURL else { return ChargeReport(nil, declined: .rejected, "No returnUrl is set.") }
        var request = CheckoutRequest(.payment(payment.id, payment.money, item: checkout.item), successURL: url)
        request.description = payment.dashboardText
        request.statementName = if let name { name } else { await statementName(of: payment) }
        request.keepsCard = payment.keepsCard
        request.customer = payment.keptCard?.customer
        request.memo = payment.memo
        request.submitType =
            switch payment.purpose.kind {
            case .donation: .donate
            case .reservation: .book
            case .topUp, .order: .pay
            }
        switch await createSession(request, for: payment.payer, contact: contact, timeout: timeout) {
        case .failure(let error):
            guard let cause = DeclineCause(error) else { return ChargeReport(nil, failed: error) }
            return ChargeReport(nil, declined: cause, error.message)
        case .success(let opened):
            var report = ChargeReport(nil, .action(opened.url))
            report.session = opened.id
            if await !admitEarlyPoll() { report.firstPoll = services.now.advanced(by: PaymentJob.relaxedPollDelay) }
            return report
        }
    }

    /// Creates a session with the ledger's id, and the payer's current email address and language.
    ///
    /// - Parameter known: The address and language, if this request has read them.
    /// - Returns: The session's id and URL. If the gateway refuses for a reason that the payer cannot remove, the
    ///   error's kind is `unsupported` or that of an operator's error.
    package func createSession(
        _ draft: CheckoutRequest,
        for payer: UserID,
        contact known: PayerContact? = nil,
        timeout: Duration
    ) async -> GatewayResponse<(id: String, url: String)> {
        guard let gateway else { return .failure(GatewayError(.unsupported, Self.missingGateway)) }
        var request = draft
        request.cancelURL = request.successURL
        do {
            request.ledger = try await ledger.id()
            let contact = if let known { known } else { try await PayerContact(payer, services.database.snapshot()) }
            request.customerEmail = contact.email
            request.locale = contact.language?.rawValue ?? "auto"
        } catch {
            return .failure(GatewayError(.unknown, "The store cannot be read now."))
        }
        func create(_ request: CheckoutRequest) async -> GatewayResponse<CheckoutSession> {
            await GatewayPriority.$current.withValue(.checkout) {
                await send { await gateway.createSession(request, attempt: $0, timeout: timeout) }
            }
        }
        var response = await create(request)
        if case .failure(let error) = response, error.isMissingObject, request.customer != nil {
            // Staff can delete a customer in the gateway's dashboard. The card is then saved for a new customer.
            // The page asks for the address, as it does for the old one: a guest's may have changed since their gift.
            request.customer = nil
            request.customerEmail = nil
            response = await create(request)
        }
        if case .failure(let error) = response, error.code == "email_invalid" {
            // The gateway is stricter about email addresses than earlier releases were. Its page asks for a new one.
            request.customerEmail = nil
            response = await create(request)
        }
        switch response {
        case .success(let session):
            guard let url = session.url else { return .failure(GatewayError(.unknown, "The session has no page.")) }
            await recordAcceptedPayment()
            if case .payment(_, let money, _) = request.mode, !request.keepsCard {
                await recordMethods(refusal: session.methodsRefusal, in: money.currency)
            }
            return .success((session.id, url))
        case .failure(let error) where DeclineCause(error) == .rejected && error.code != "url_invalid":
            await record(.checkoutRefused, .gatewayAccount, error.message)
            return .failure(GatewayError(.unsupported, code: error.code, error.message))
        case .failure(let error): return .failure(error)
        }
    }

    /// Handles a callback about a session.
    ///
    /// - Parameter named: The payment that the callback names.
    /// - Throws: ``GatewayUnavailable`` or ``TransactionError``. The gateway must then resend the callback.
    package func heard(ofSession id: String, payment named: PaymentID) async throws {
        try await ReadScope.run(on: services.database) { try await settle(session: id, of: named) }
    }

    private func settle(session id: String, of named: PaymentID) async throws {
        // Any other session was never shown, or belongs to another system on the same account.
        guard let payment = try await find(named), payment.checkout?.session == id, payment.isOpen else { return }
        // Do not join a read in flight: the gateway may have answered it before the change that this callback reports.
        await reads.begin(named)
        try await reads.ending(named) {
            let report = await advanceCharge(of: payment, timeout: .seconds(5))
            if case .unknown(let reason) = report.state { throw GatewayUnavailable(reason: reason) }
            if !report.state.isInconclusive { _ = try await settle(payment, report) { _, _ in } }
        }
    }

    /// Abandons a payment at its payer's request. Idempotent.
    ///
    /// - Returns: The payment. It has succeeded if the payer had already paid, and is still processing if the gateway
    ///   has not responded.
    /// - Throws: ``DomainError`` `not-found`, also for another user's payment; or ``TransactionError``.
    package func cancel(_ id: PaymentID, by payer: UserID) async throws -> Payment {
        let payment = try await services.database.transact { txn in
            try await Self.abandon(id, of: payer, at: services.now, in: txn)
            guard let found = try await txn.record(Payment.self, at: PaymentKeys.payment(id, of: payer)) else {
                throw DomainError.notFound
            }
            return found.record
        }.value
        guard payment.status == .processing, await monitor.admitPoll(by: .client, at: services.now) else {
            return payment
        }
        do { return try await refresh(payment) } catch is TransactionError { return payment }
    }

    /// Returns a payment as it is stored, without querying the gateway.
    package func stored(_ id: PaymentID?, of payer: UserID) async throws -> Payment? {
        guard let id else { return nil }
        return try await services.database.snapshot().record(Payment.self, at: PaymentKeys.payment(id, of: payer))?
            .record
    }
}

extension Payment {
    /// Whether the payment waits for its payer on the gateway's page, or for that page to be created.
    package var awaitsCheckout: Bool { status == .processing && checkout != nil && !isAbandoned }

    /// Whether the gateway's page has been created, and the payment waits for its payer there.
    var awaitsPayer: Bool { awaitsCheckout && checkout?.session != nil }

    /// The text by which staff find the payment in the gateway's dashboard.
    var dashboardText: String { "Gala \(purpose.kind.name) \(purpose.id), payment \(id)" }

    /// Copies the session, intent and card of a report into the payment.
    ///
    /// - Returns: False if the report is about a session other than the payment's, and must be ignored.
    mutating func adoptSession(of report: ChargeReport) -> Bool {
        // A processing checkout has an intent only if its session was paid and a restore has lost the session's id.
        guard checkout != nil, status == .processing, intent == nil else { return true }
        if case .action = report.state {
            guard checkout?.session == nil, !isAbandoned else { return false }
            checkout?.session = report.session
            checkout?.turn = nil
            checkout?.claimedUntil = nil
        }
        guard checkout?.session == report.session else { return false }
        if case .succeeded = report.state {
            intent = report.intent
            if keepsCard { keptCard = report.keptCard }
        }
        return true
    }
}
