public import DomainCore
import DomainLedger
import DomainNotifications
import KVStore

/// The gateway's report on a refund.
enum RefundReport: Hashable {
    /// There is no decision yet, for the given reason.
    case pending(String)
    case succeeded
    /// The card cannot take the money, so it goes to the payer's wallet. An admin then pays it by bank transfer.
    case failed
    /// The payer already has the money, by a chargeback or another refund. The refund's money is withheld or, for a
    /// top-up, returns to the wallet.
    case alreadyRepaid
    /// A refund made at the gateway has failed for lack of funds. Its money is withheld, and sent to the card again.
    /// Gala's own refund stays `pending` after such a failure, and its job repeats it.
    case unfunded

    init(_ found: GatewayRefund) {
        switch found.status {
        case .pending: self = .pending("The gateway has not decided.")
        case .succeeded: self = .succeeded
        case .failed where found.isUnfunded: self = .pending("The gateway's balance was too low.")
        case .failed: self = found.isAlreadyRepaid ? .alreadyRepaid : .failed
        }
    }

    init(_ error: GatewayError) {
        switch error.kind {
        case _ where error.isAlreadyRepaid, .amountTooLarge: self = .alreadyRepaid
        case .card, .amountTooSmall, .unsupported: self = .failed
        case .rejected where error.party == nil: self = .failed
        default: self = .pending(error.message)
        }
    }
}

/// Sends card refunds to the gateway, and books its decisions. The gateway may revise a success once, if the refund
/// fails later. ``Refund`` shows the states.
extension Refunds {
    /// Requests a refund from the gateway, or fetches its status.
    ///
    /// - Parameter isRepeated: Whether the refund may have been requested before.
    func submit(_ refund: Refund, isRepeated: Bool, timeout: Duration) async -> RefundReport {
        let gateway: any PaymentGateway
        do { gateway = try await payments.matchingGateway() } catch { return .pending(error.reason) }
        guard let intent = refund.intent else { return .failed }
        // Omit the ledger id: a retry must repeat exactly what an earlier release has sent. The intent has the id.
        var order = CardRefund(refund: refund.id, intent: intent, money: refund.money)
        order.repeatsUnfunded = refund.status == .processing
        let response = await payments.observed(gateway.createRefund(order, isRepeated: isRepeated, timeout: timeout))
        await raiseIncident(for: refund, response)
        switch response {
        case .success(let found): return RefundReport(found)
        case .failure(let error): return RefundReport(error)
        }
    }

    /// Applies the gateway's report to a refund and runs `more` in the same commit.
    func settle<Value>(
        _ known: Refund,
        _ report: RefundReport,
        and more: (Refund, Transaction) async throws -> Value
    ) async throws -> Committed<Value> {
        let key = RefundKeys.refund(known.id, of: known.payer)
        let count = known.shares.reduce(1) { $0 + $1.transfers.count }
        var attempts = 1
        while true {
            do {
                let entries = try await services.mintEntries(count)
                let back = TransferID(try await services.ids.mint(at: [Home(namedBy: known.id)])[0])
                let withholding = try await prepareWithholding(known, report)
                return try await services.database.transact { txn in
                    guard let old = try await txn.record(Refund.self, at: key)?.record else {
                        throw TransactionError.unreadable("a refund was begun and has no record")
                    }
                    var refund = old
                    switch report {
                    case .pending: break
                    case .succeeded: try await post(&refund, entries, in: txn)
                    case .failed, .alreadyRepaid, .unfunded:
                        guard refund.awaitsCard else { break }
                        try await post(&refund, entries, in: txn)
                        if let withholding {
                            refund.isWithheld = true
                            try await withholding(txn)
                        } else {
                            try redirectToWallet(&refund, as: back, in: txn)
                            // A payer who already has the money is owed no bank transfer.
                            if report != .alreadyRepaid {
                                try await txn.announceRedirection(of: refund, at: services.now)
                            }
                        }
                    }
                    try await txn.save(refund, replacing: old)
                    return try await more(refund, txn)
                }
            } catch let error as TransactionError {
                if case .unreadable = error { throw error }
                guard attempts < Self.maxAttempts else { throw TransactionError.unknown }
                attempts += 1
            }
        }
    }

    /// Posts the held transfers to the gateway's clearing account, from which the card is credited.
    private func post(_ refund: inout Refund, _ entries: [EntryID], in txn: Transaction) async throws(TransactionError)
    {
        guard refund.status == .processing else { return }
        refund.status = .succeeded
        var left = entries[...]
        for share in refund.shares {
            for id in share.transfers { try await Ledger.resolve(id, to: .posted(left.removeFirst()), in: txn) }
            if let event = share.event { try txn.add(-1, to: EventFunds.openRefunds(of: event).bytes) }
        }
        txn.cancel(RefundJob(refund), at: Home(namedBy: refund.id), due: refund.firstPoll)
    }

    /// Returns the writes that keep a refund's money for the chargeback or refund that has overtaken it, or nil if the
    /// money should go to the wallet.
    private func prepareWithholding(_ refund: Refund, _ report: RefundReport) async throws -> JobChanges? {
        // The refund of a top-up came out of the wallet, which also bears its chargeback.
        guard report == .alreadyRepaid || report == .unfunded, let payment = refund.payment,
            refund.purpose.kind != .topUp
        else { return nil }
        let ids = try await PaymentBooking.mintIDs(for: payment, services)
        return { txn in
            var booking = try await PaymentBooking(payment, of: refund.payer, ids, at: services.now, in: txn)
            let resends = booking.payment.repayment.resends
            let delay = report == .unfunded ? RefundResend.unfundedDelay : RefundResend.delay(after: resends)
            try await booking.giveToPayer(refund.money.amount, .refund, resendAfter: delay)
            try await booking.finish()
        }
    }

    /// Credits the payer's wallet with money that came back to the gateway.
    private func redirectToWallet(
        _ refund: inout Refund,
        as id: TransferID,
        in txn: Transaction
    ) throws(TransactionError) {
        refund.target = .wallet
        let transfer = Transfer(
            id: id,
            from: .platform(.gatewayClearing, Home(namedBy: id)),
            to: .wallet(refund.payer),
            refund.money,
            .refund,
            reference: refund.id.rawValue,
            // The donation may be anonymous, and the wallet would name the donor.
            isAnonymous: refund.purpose.kind == .donation
        )
        try Ledger.post(transfer, in: txn)
    }

    /// Handles a callback about a refund.
    ///
    /// - Throws: ``GatewayUnavailable`` or ``TransactionError``. The gateway must then resend the callback.
    public func heard(ofRefund id: String) async throws {
        let gateway = try await payments.matchingGateway()
        let found: GatewayRefund
        switch await GatewayResult(payments.observed(gateway.fetchRefund(id, timeout: .seconds(5)))) {
        case .done(let refund): found = refund
        case .refused: return
        case .unknown(let reason): throw GatewayUnavailable(reason: reason)
        }
        if let own = try await ownRefund(found, in: services.database.snapshot()) {
            return try await update(own, from: found)
        }
        guard let intent = found.intent else { return }
        switch await GatewayResult(gateway.fetchIntent(intent, timeout: .seconds(5))) {
        case .done(let charge):
            guard let payment = try await payments.settledPayment(charge.payment, intent: intent) else { return }
            try await bookFailures(before: found, of: payment, at: gateway)
            try await book(found, of: payment)
        case .refused: return
        case .unknown(let reason): throw GatewayUnavailable(reason: reason)
        }
    }

    /// Returns the record of a refund that this cluster has requested. Other systems may share the gateway account and
    /// use the same ids, so the intent must match too.
    func ownRefund(_ found: GatewayRefund, in snapshot: Snapshot) async throws -> Refund? {
        guard let id = found.refund, let refund = try await find(id, in: snapshot) else { return nil }
        return found.intent == nil || found.intent == refund.intent ? refund : nil
    }

    /// Applies the gateway's state to a refund that this cluster has requested.
    func update(_ refund: Refund, from found: GatewayRefund) async throws {
        await raiseIncident(for: refund, .success(found))
        // The refund's job replaces an attempt that has failed for lack of funds.
        guard refund.awaitsCard, found.status != .pending, !found.isUnfunded else { return }
        guard refund.status == .processing || found.status != .succeeded else { return }
        let report = RefundReport(found)
        _ = try await settle(refund, report) { _, _ in }
        if refund.status == .processing { await resolveIncidents(after: refund, report) }
    }
}

/// Requests a refund from the gateway until it decides. The job is written in the same commit as the refund, so it runs
/// even if the request fails.
struct RefundJob: Job {
    static let kind = JobKind(25, "refund")
    /// The maximum number of refunds that a node requests concurrently.
    private static let maxConcurrency = 8
    /// The maximum delay between polls.
    private static let maxPollInterval = Duration.hours(1)

    let refund: RefundID
    let payer: UserID
    var unknownFields = UnknownFields()

    var subject: UInt64 { refund.rawValue }

    init(_ refund: Refund) {
        self.refund = refund.id
        payer = refund.payer
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        refund = try reader.id(1)
        payer = try reader.id(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, refund)
        writer.id(2, payer)
    }

    static func handler(_ refunds: Refunds) -> JobHandler {
        JobHandler.call(
            RefundJob.self,
            limit: maxConcurrency,
            { job, run in
                let key = RefundKeys.refund(job.refund, of: job.payer)
                guard let refund = try await run.snapshot.record(Refund.self, at: key)?.record,
                    refund.status == .processing
                else { return .done }
                let report = await refunds.submit(refund, isRepeated: true, timeout: .seconds(10))
                if case .pending(let reason) = report { return .refusedForNow(reason: reason) }
                _ = try await refunds.settle(refund, report) { _, _ in }
                if run.attempt > 1 { await refunds.resolveIncidents(after: refund, report) }
                return .done
            },
            conclude: { job, result, run, _ in
                guard case .done = result else {
                    let delay = Backoff.delay(after: run.attempt, first: .seconds(3), of: JobIdentity(of: job))
                    return .again(after: min(maxPollInterval, delay))
                }
                return .over
            }
        )
    }
}

extension Refunds {
    /// The handlers for this capability's jobs.
    public var handlers: [JobHandler] {
        [
            RefundJob.handler(self), RefundResend.handler(), DisputeRecheck.handler(payments), TopUpReversed.handler(),
            DisputeWatch.handler(payments),
        ]
    }
}
