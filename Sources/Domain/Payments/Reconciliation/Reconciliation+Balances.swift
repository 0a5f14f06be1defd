import DomainCore
import DomainLedger
import KVStore

/// Compares `gateway-clearing` with the gateway's balance.
///
/// The two balances cannot be read at one instant. A comparison therefore counts only if neither the ledger nor the
/// gateway's list changed while the gateway's balance was read.
///
/// Without new transactions or differences, the automatic runs compare the balances only every six hours.
extension Reconciliation {
    private static let comparisonAttempts = 3

    /// The ledger's side of a comparison.
    private struct Books: Equatable {
        /// The posted balance of `gateway-clearing`, negated so that money at the gateway is positive.
        var clearing = CurrencySums()
        let totals: EntryTotals
    }

    /// Returns one comparison per currency, or nil if money kept moving or time ran out.
    func compareBalances(_ gateway: any PaymentGateway, until deadline: Instant) async throws -> [BalanceComparison]? {
        var before = try await books(in: services.database.snapshot())
        for _ in 0..<Self.comparisonAttempts {
            try await retryWaiting(until: deadline)
            let balances = try await gateway.account(timeout: Self.requestTimeout).get().balances
            guard services.now < deadline, try await readToEnd(gateway, until: deadline) else { return nil }
            var comparisons = Self.compare(balances, before, builtIn: try await payments.ledger.unreviewedTestMoney())
            // A test ledger can get built-in top-ups at any time, so their sum is not stored and must be computed.
            if payments.ledger.gatewayMode == .test, comparisons.contains(where: { $0.difference != 0 }) {
                comparisons = Self.compare(
                    balances,
                    before,
                    builtIn: try await BuiltInTopUps(services).total().sums.all
                )
            }
            let after = try await books(in: services.database.snapshot())
            if after == before {
                await latest.keep(comparedTotals: after.totals)
                return comparisons
            }
            before = after
        }
        return nil
    }

    /// Returns whether the balances agreed within `period`, and no transaction is new or waiting.
    func hasComparison(within period: Duration) async throws -> Bool {
        guard period > .zero, let compared = await latest.comparedTotals else { return false }
        let report = try await report()
        guard let time = report.comparedAt, services.now < time.advanced(by: period) else { return false }
        return report.totals == compared && compared.waitingCount == 0
            && report.balances.allSatisfy { $0.difference == 0 }
    }

    /// Returns the balance that the gateway should have according to the ledger.
    func expectedBalance(in snapshot: Snapshot) async throws -> CurrencySums {
        let books = try await books(in: snapshot)
        var balance = books.clearing
        for part in [books.totals.foreign, books.totals.converted, books.totals.waiting] { balance.add(part) }
        let run = try await snapshot.record(ReconciliationRun.self, at: ReconciliationKeys.lastRun)?.record
        for compared in run?.balances ?? [] { balance.add(-compared.builtIn, compared.gateway.currency) }
        return balance
    }

    private func books(in snapshot: Snapshot) async throws -> Books {
        let balances = try await LedgerBooks(services).balances(at: snapshot.timestamp).balances
        var books = Books(totals: try await progress(in: snapshot).totals)
        for balance in balances where balance.account == .gatewayClearing {
            books.clearing.add(-(balance.money.amount + balance.held), balance.money.currency)
        }
        return books
    }

    private static func compare(_ gateway: [Money], _ books: Books, builtIn: [Money]) -> [BalanceComparison] {
        let totals = books.totals
        let all =
            gateway + builtIn + books.clearing.all + totals.foreign.all + totals.converted.all + totals.waiting.all
        return Set(all.map(\.currency)).sorted().map { currency in
            var comparison = BalanceComparison(gateway: gateway.first { $0.currency == currency } ?? .zero(currency))
            comparison.ledger = books.clearing[currency]
            comparison.builtIn = builtIn.first { $0.currency == currency }?.amount ?? 0
            comparison.foreign = totals.foreign[currency]
            comparison.converted = totals.converted[currency]
            comparison.waiting = totals.waiting[currency]
            return comparison
        }
    }

    /// Stops reporting a difference. An unmatched charge stays in `suspense`, and a difference of the balances is
    /// booked to `suspense`. Does nothing if the difference is not reported. The caller checks permissions.
    ///
    /// - Parameter id: The ``ReconciliationReport/Difference/id`` of an unmatched charge or of a balance.
    /// - Throws: ``DomainError`` `invalid` for a waiting transaction; or ``TransactionError``.
    package func accept(difference id: String) async throws {
        if try await entry(for: id)?.outcome == .waiting {
            throw DomainError.invalid(
                "/id",
                "not-acceptable",
                "must not be an unbooked transaction: each run retries it"
            )
        }
        let transferID = TransferID(try await services.ids.mint(at: [Home(0)])[0])
        _ = try await services.database.transact { txn in
            let charge = ReconciliationKeys.unmatched(id)
            if try await txn.get(charge.bytes) != nil { return txn.delete(charge) }
            guard var run = try await txn.record(ReconciliationRun.self, at: ReconciliationKeys.lastRun)?.record,
                let index = run.balances.firstIndex(where: { $0.differenceID == id })
            else { return }
            let money = Money(run.balances[index].difference, run.balances[index].gateway.currency)
            guard
                let transfer = Transfer(
                    transferID,
                    gatewayGains: money,
                    from: .suspense,
                    .unmatched,
                    .gatewayAdjustment
                )
            else { return }
            try Ledger.post(transfer, in: txn)
            run.balances[index].ledger += money.amount
            txn.put(run, at: ReconciliationKeys.lastRun)
        }
    }
}

extension BalanceComparison {
    /// The difference's id. It includes the amount, so that a request to accept one difference cannot apply to a later,
    /// different amount.
    var differenceID: String { "balance:\(gateway.currency):\(difference)" }
}
