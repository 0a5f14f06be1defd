package import DomainCore
import KVStore

/// Makes the ledger agree with the gateway, even if callbacks were lost or staff acted in the gateway's dashboard.
///
/// The gateway lists every change of its balance as a ``BalanceTransaction``. A run gives each transaction one
/// ``BalanceEntry``, whose outcome says how the ledger treats the transaction:
///
///     new ──▶ waiting     it cannot be booked yet, and later runs try again
///      └────────┴──▶ booked      it belongs to a payment of this ledger, or to the account as a whole
///                    suspense    it was made for this ledger, but no payment matches
///                    foreign     the ledger omits it, for example because another system made it
///
/// A run has these steps. It stops at ``timeLimit``, and the next run continues the work.
///
/// - Read the list from the stored cursor. For each page, have ``Payments``, ``Refunds`` and ``Disputes`` book their
///   transactions, then commit the entries, and then commit the cursor.
/// - Retry the waiting entries, and compare the gateway's balance with the ledger's `gateway-clearing` account.
///   ``ReconciliationReport`` lists the differences for administrators.
/// - Divide each new ``GatewayPayout`` among the events.
/// - On the site of one charity, pass the account's movements and sums to the charity's books (``AccountKeeper``).
///
/// Payments, refunds and disputes book each gateway object once, for any caller, as they do for callbacks. Everything
/// else is posted in the commit that writes the transaction's entry. A run can therefore stop at any point, be
/// repeated, and overlap with runs on other nodes. It never moves money at the gateway.
///
/// Reconciliation is not a job. Nodes call ``runIfDue()``, and a commit lets one of them claim each ``interval``. A
/// callback about a gateway payout makes the next run due at once, and an administrator starts an extra run with
/// ``run()``. The ledger's *mode* says whether it holds test money or live money, and must match the gateway's.
///
/// A recurring job is not used because an operator who dropped it would end reconciliation for good. Currency
/// conversions are summed and reported, but not booked: that would need an exchange account, and the public
/// `LedgerAccount.Platform` cannot gain a case.
package final class Reconciliation: Sendable {
    package static let interval = Duration.minutes(5)
    /// How long a comparison without differences stays valid. Until then, a scheduled run that finds no new transaction
    /// costs one request. Stripe allows a small account 10,000 reads a month.
    private static let idleComparisonInterval = Duration.hours(6)
    static let requestTimeout = Duration.seconds(10)
    /// A run stops at the time limit or the page limit, whichever it reaches first. The next run is then due at once.
    private static let timeLimit = Duration.seconds(20)
    private static let pageLimit = 200
    /// The number of entries in one commit.
    static let batchSize = 25

    let services: Services
    let payments: Payments
    let refunds: Refunds
    let disputes: Disputes
    let keepers: [any AccountKeeper.Type]
    /// The last report that this node has made, for metrics.
    package let latest = LatestReport()

    package init(
        _ services: Services,
        payments: Payments,
        refunds: Refunds,
        disputes: Disputes,
        keepers: [any AccountKeeper.Type] = []
    ) {
        self.services = services
        self.payments = payments
        self.refunds = refunds
        self.disputes = disputes
        self.keepers = keepers
    }

    /// Whether this node has a gateway to reconcile with.
    package var isSupported: Bool { payments.hasGateway }

    // MARK: Running

    /// Books missing transactions, compares the balances, itemizes new payouts, and passes them to the site's charity.
    ///
    /// - Throws: ``GatewayUnavailable`` or ``TransactionError``.
    package func run() async throws -> ReconciliationReport { try await run(comparisonLifetime: .zero, .thorough) }

    /// - Parameter comparisonLifetime: How long an earlier comparison without differences makes a new one unnecessary.
    private func run(comparisonLifetime: Duration, _ search: LateSearch) async throws -> ReconciliationReport {
        guard let gateway = payments.gateway else {
            throw GatewayUnavailable(reason: "This node has no payment gateway to reconcile with: set gateway.url.")
        }
        try payments.requireCurrentTime()
        let mode = try await payments.ledger.adoptEarlierData()
        if let mode, mode != payments.ledger.gatewayMode {
            throw GatewayUnavailable(reason: "The ledger is in \(mode.rawValue) mode, and this node's gateway is not.")
        }
        let deadline = services.now.advanced(by: Self.timeLimit)
        do {
            // Book nothing before the first payment: the account's earlier payouts and fees would fix the ledger's
            // mode.
            if mode == nil, let report = try await reportUnlessPaid(gateway, until: deadline) { return report }
            let isComplete = try await readToEnd(gateway, until: deadline)
            let isCompared = try await hasComparison(within: comparisonLifetime)
            var balances = isComplete && !isCompared ? try await compareBalances(gateway, until: deadline) : nil
            if balances?.contains(where: { $0.difference != 0 }) == true,
                try await enterLateTransactions(search, gateway, until: deadline)
            {
                balances = try await compareBalances(gateway, until: deadline)
            }
            try await updateRun { run, now in
                run.failure = nil
                if isComplete { run.completedAt = now } else { run.dueAt = nil }
                if let balances {
                    run.balances = balances
                    run.comparedAt = now
                }
            }
            var isDone = isComplete ? try await itemizePayouts(gateway, until: deadline) : false
            if isDone { isDone = try await passOnMovements(gateway, until: deadline) }
            if isDone { isDone = try await passOnSums(until: deadline) }
            if isComplete, !isDone { try await runSoon() }
            var report = try await report()
            report.hasMore = !isDone
            return report
        } catch let error as GatewayError {
            await payments.record(error)
            try await updateRun { run, _ in run.failure = String(error.message.prefix(500)) }
            throw GatewayUnavailable(reason: error.message)
        } catch  where Self.wouldRecur(error) {
            let text = String("\(error)".prefix(500))
            try? await updateRun { run, _ in run.failure = text }
            throw error
        }
    }

    /// Whether the next run would meet the error too, unlike a busy or unavailable store.
    private static func wouldRecur(_ error: any Error) -> Bool {
        switch error as? TransactionError {
        case .invalid?, .refused?, .unreadable?: true
        case nil: !(error is CancellationError)
        default: false
        }
    }

    /// Starts a run if one is due and no other node has claimed it. No run is due while the ledger's mode differs from
    /// the gateway's, while cluster time is late, or before the first payment unless the cluster has lost data.
    ///
    /// - Returns: The report, or nil if there was no run.
    package func runIfDue() async throws -> ReconciliationReport? {
        guard isSupported, !services.database.isTimeLate else { return nil }
        // Create the ledger id before the first payment needs it, so that every backup has it.
        _ = try await payments.ledger.id()
        if let mode = try await payments.ledger.storedMode() {
            guard mode == payments.ledger.gatewayMode else { return nil }
        } else {
            // Without a mode the ledger has no payment, unless a gap in the cluster's data has lost the first one.
            guard try await services.database.snapshot().dataGaps().count > 0 else { return nil }
        }
        let isClaimed = try await updateRun { run, now in
            // A time further ahead than the interval was written under a wrong clock.
            if let due = run.dueAt, now < due, due <= now.advanced(by: Self.interval) { return false }
            run.dueAt = now.advanced(by: Self.interval)
            return true
        }
        return isClaimed ? try await run(comparisonLifetime: Self.idleComparisonInterval, .recent) : nil
    }

    /// Books the gateway's new transactions now, so that the store has every charge. It compares no balances.
    ///
    /// - Throws: ``GatewayUnavailable``, also if transactions remain after the time for a response; or
    ///   ``TransactionError``. The next call continues the work.
    package func catchUp() async throws {
        let gateway = try await payments.matchingGateway()
        // A ledger without a payment books nothing: see `reportUnlessPaid`.
        guard try await payments.ledger.storedMode() != nil else { return }
        let deadline = services.now.advanced(by: payments.answerTime)
        do {
            try await retryWaiting(until: deadline)
            if try await readToEnd(gateway, until: deadline) { return }
        } catch let error as GatewayError {
            await payments.record(error)
            throw GatewayUnavailable(reason: error.message)
        }
        throw GatewayUnavailable(reason: "The gateway's latest transactions are still being read.")
    }

    /// Makes the next run due now.
    package func runSoon() async throws {
        try await updateRun { run, _ in run.dueAt = nil }
    }

    @discardableResult
    private func updateRun<Value>(_ change: (inout ReconciliationRun, Instant) -> Value) async throws -> Value {
        try await services.database.transact { txn in
            let known = try await txn.record(ReconciliationRun.self, at: ReconciliationKeys.lastRun)?.record ?? .init()
            var run = known
            let value = change(&run, try await txn.now())
            if run != known { txn.put(run, at: ReconciliationKeys.lastRun) }
            return value
        }.value
    }

    // MARK: Reading the gateway's list

    /// Searches the gateway's list for a payment of this ledger while the ledger knows of none, as after a restore from
    /// before the first payment. The search books nothing.
    ///
    /// - Returns: A report that ends the run, or nil if the search has found such a payment. In that case, the ledger's
    ///   mode is now stored, and the run continues.
    private func reportUnlessPaid(
        _ gateway: any PaymentGateway,
        until deadline: Instant
    ) async throws -> ReconciliationReport? {
        var hasMore = true
        for _ in 0..<Self.pageLimit where hasMore && services.now < deadline {
            let page = try await page(after: latest.searchCursor, of: gateway)
            for ledger in Set(page.transactions.compactMap(\.ledger)).sorted()
            where try await payments.ledger.owns(ledger) {
                try await payments.ledger.requireMatchingMode()
                return nil
            }
            await latest.keep(searchCursor: page.cursor)
            hasMore = page.hasMore
        }
        try await updateRun { run, _ in run.failure = nil }
        var report = try await report()
        report.hasMore = hasMore
        return report
    }

    private func page(after cursor: String?, of gateway: any PaymentGateway) async throws -> BalancePage {
        switch await gateway.balanceTransactions(after: cursor, timeout: Self.requestTimeout) {
        case .success(let found): return found
        case .failure(let error) where cursor != nil && (error.kind == .notFound || error.kind == .rejected):
            // The cursor belongs to another gateway account. Starting again is safe, because entries are kept.
            return try await gateway.balanceTransactions(after: nil, timeout: Self.requestTimeout).get()
        case .failure(let error): throw error
        }
    }

    /// Gives every listed transaction an entry.
    ///
    /// - Returns: Whether the end of the list was reached.
    func readToEnd(_ gateway: any PaymentGateway, until deadline: Instant) async throws -> Bool {
        for _ in 0..<Self.pageLimit {
            let cursor = try await progress(in: services.database.snapshot()).cursor
            let page = try await page(after: cursor, of: gateway)
            guard try await enter(page.transactions, until: deadline) else { return false }
            if page.cursor != cursor { try await moveCursor(from: cursor, to: page.cursor) }
            if !page.hasMore { return true }
            if services.now >= deadline { break }
        }
        return false
    }

    /// Matches and commits the transactions that have no entry yet.
    ///
    /// - Returns: Whether all transactions have an entry now.
    func enter(_ transactions: [BalanceTransaction], until deadline: Instant) async throws -> Bool {
        if transactions.isEmpty { return true }
        let known = try await services.database.snapshot().get(
            transactions.map { ReconciliationKeys.entry($0.id).bytes }
        )
        var left = zip(transactions, known).filter { $1 == nil }.map(\.0)[...]
        while !left.isEmpty {
            var batch: [BalanceBooking] = []
            while batch.count < Self.batchSize, batch.isEmpty || services.now < deadline, let next = left.popFirst() {
                batch.append(try await match(next))
            }
            try await commit(batch)
            if services.now >= deadline { break }
        }
        return left.isEmpty
    }

    /// Stores the new cursor, unless another run has moved the old one.
    private func moveCursor(from old: String?, to new: String) async throws {
        _ = try await services.database.transact { txn in
            var progress = try await progress(in: txn)
            guard progress.cursor == old else { return }
            progress.cursor = new
            txn.put(progress, at: ReconciliationKeys.progress)
        }
    }

    /// Tries the waiting entries again, oldest first.
    func retryWaiting(until deadline: Instant) async throws {
        var waiting = ListCursor(pageSize: Self.batchSize) { [services] in
            try await services.database.snapshot().records(BalanceEntry.self, under: ReconciliationKeys.waiting, $0)
        }
        while services.now < deadline, let page = try await waiting.nextPage() {
            var batch: [BalanceBooking] = []
            for item in page.items where services.now < deadline {
                let booking = try await match(item.record, source: nil)
                if booking.entry != item.record { batch.append(booking) }
            }
            try await commit(batch)
        }
    }

    func progress(in view: some RecordView) async throws(TransactionError) -> ReconciliationProgress {
        try await view.record(ReconciliationProgress.self, at: ReconciliationKeys.progress)?.record ?? .init()
    }

    /// Returns the entry of a balance transaction, or nil if no run has read it yet.
    package func entry(for id: String) async throws -> BalanceEntry? {
        try await services.database.snapshot().record(BalanceEntry.self, at: ReconciliationKeys.entry(id))?.record
    }
}
