/// One change of the merchant's balance.
public struct SandboxTransaction: Codable, Hashable, Sendable {
    /// `txn_…`
    public let id: String
    public let source: Source
    /// In the settlement currency; negative for a debit.
    public let amount: Int64
    /// In the settlement currency; negative if a fee is returned.
    public let fee: Int64
    /// The settlement currency.
    public let currency: String
    /// The exchange rate in millionths, if the amount was converted.
    public let rate: Int64?
    /// The creation time in milliseconds since 1970.
    public let created: Int64
    /// Until this time, the amount is pending.
    package let availableAt: Int64
    let listedAt: Int64

    /// The associated values are the IDs of an intent, a refund, a dispute or a payout.
    public enum Source: Codable, Hashable, Sendable {
        case charge(String)
        case refund(String)
        case refundFailure(String)
        case dispute(String)
        case payout(String)
        case payoutFailure(String)
        case fee
        case adjustment
        case topUp
        case contribution
        /// The hold of a minimum balance or, if the amount is positive, its release.
        case minimumBalance
        /// The hold of a reserve or, if the amount is positive, its release.
        case reserve
        /// Available funds for an instant payout or, if the amount is negative, the pending funds that cover them.
        case advance
    }
}

/// A transfer of the balance to the merchant's bank.
public struct SandboxPayout: Hashable, Sendable {
    /// `po_…`
    public let id: String
    public let amount: Int64
    public let currency: String
    /// The creation time in milliseconds since 1970.
    public let created: Int64
    package let arrival: Int64
    package internal(set) var hasArrived = false
    public internal(set) var hasFailed = false
    /// The IDs of the balance transactions of an automatic payout, oldest first, ending with its own.
    var transactions: [String] = []
    /// Whether an automatic payout's transactions can be listed yet.
    public internal(set) var isReconciled = false

    public var isAutomatic: Bool { !transactions.isEmpty }

    package var failure: (code: String, message: String)? {
        hasFailed ? ("account_closed", "The bank account has been closed.") : nil
    }
}

extension SandboxBook {
    /// Advances to `timestamp` and returns the payout, if it exists.
    public mutating func payout(_ id: String, at timestamp: Int64) -> SandboxPayout? {
        advance(to: timestamp)
        return payouts[id]
    }

    /// Returns a page of balance transactions, newest first as at Stripe, or nil if a cursor is unknown.
    ///
    /// - Parameters:
    ///   - startingAfter: Selects the transactions just older than this one.
    ///   - endingBefore: Selects the transactions just newer than this one.
    public mutating func listTransactions(
        startingAfter: String? = nil,
        endingBefore: String? = nil,
        limit: Int,
        at timestamp: Int64
    ) -> (items: [SandboxTransaction], hasMore: Bool)? {
        advance(to: timestamp)
        func listed(_ candidates: some Sequence<SandboxTransaction>) -> [SandboxTransaction] {
            Array(candidates.lazy.filter { [now] in $0.listedAt <= now }.prefix(limit + 1))
        }
        if let endingBefore {
            guard let index = transactionIndexes[endingBefore] else { return nil }
            let newer = listed(transactions[(index + 1)...])
            return (newer.prefix(limit).reversed(), newer.count > limit)
        }
        var older = transactions[...]
        if let startingAfter {
            guard let index = transactionIndexes[startingAfter] else { return nil }
            older = transactions[..<index]
        }
        let found = listed(older.reversed())
        return (Array(found.prefix(limit)), found.count > limit)
    }

    /// Returns the part of the balance that cannot be paid out yet.
    package func pendingFunds(in currency: String) -> Int64 {
        pending(in: currency).reduce(0) { $0 &+ ($1.amount - $1.fee) }
    }

    private func pending(in currency: String) -> [SandboxTransaction] {
        (unpaid[currency] ?? []).filter { transactions[$0].availableAt > now }.map { transactions[$0] }
    }

    private func availableFunds(in currency: String) -> Int64 {
        (balances[currency] ?? 0) &- pendingFunds(in: currency)
    }

    /// Returns the transactions of a payout, newest first. There are none until it is reconciled.
    public func transactions(in payout: SandboxPayout) -> [SandboxTransaction] {
        guard payout.isReconciled else { return [] }
        return payout.transactions.reversed().compactMap { transactionIndexes[$0] }.map { transactions[$0] }
    }

    /// Changes the balance.
    ///
    /// - Parameter fee: Computes the fee from the settled amount.
    @discardableResult
    mutating func record(
        _ id: String,
        _ source: SandboxTransaction.Source,
        _ amount: Int64,
        _ currency: String,
        isConverted: Bool = true,
        availableAt: Int64? = nil,
        fee: (Int64) -> Int64 = { _ in 0 }
    ) -> SandboxTransaction {
        let conversion = isConverted ? conversions[currency] : nil
        var settled = amount
        if let conversion {
            let exact = Int128(amount.magnitude) * Int128(conversion.rate)
            settled = amount.signum() * Int64(min((exact + 500_000) / 1_000_000, Int128(Self.maxAmount)))
        }
        let transaction = SandboxTransaction(
            id: id,
            source: source,
            amount: settled,
            fee: fee(settled),
            currency: conversion?.currency ?? currency,
            rate: conversion?.rate,
            created: now,
            availableAt: availableAt ?? now,
            listedAt: now + conditions.delays.listing
        )
        unpaid[transaction.currency, default: []].append(transactions.count)
        transactionIndexes[id] = transactions.count
        transactions.append(transaction)
        balances[transaction.currency, default: 0] &+= transaction.amount - transaction.fee
        return transaction
    }

    mutating func convert(_ currency: String, to target: String, rate: Int64) -> SandboxResponse {
        guard rate > 0 else { return .refused("parameter_invalid_integer", "The rate must be greater than 0.") }
        conversions[currency] = currency == target ? nil : (target, rate)
        return .done
    }

    mutating func payOut(_ amount: Int64?, _ currency: String, arrivingAfter delay: Int64) -> SandboxResponse {
        let balance = availableFunds(in: currency)
        let amount = amount ?? balance
        guard amount > 0, amount <= balance else {
            return .refused("balance_insufficient", "The amount must be between 1 and the balance (\(balance)).")
        }
        return send(debitPayout(amount, currency, arrivingAfter: delay))
    }

    mutating func payOutInstantly(_ currency: String) -> SandboxResponse {
        let advanced = pendingFunds(in: currency)
        if advanced > 0, balances[currency, default: 0] > 0 {
            for funds in pending(in: currency) {
                let amount = funds.fee - funds.amount
                record(newID("txn"), .advance, amount, currency, isConverted: false, availableAt: funds.availableAt)
            }
            record(newID("txn"), .advance, advanced, currency, isConverted: false)
        }
        return payOut(nil, currency, arrivingAfter: 0)
    }

    mutating func payOutAutomatically(_ currency: String, isReconciled: Bool) -> SandboxResponse {
        let balance = availableFunds(in: currency)
        let kept = conditions.minimumBalance
        guard balance > kept else {
            return .refused("balance_insufficient", "The balance (\(balance)) must be above \(kept).")
        }
        if kept > 0 { record(newID("txn"), .minimumBalance, -kept, currency, isConverted: false) }
        var payout = debitPayout(balance - kept, currency, arrivingAfter: conditions.delays.arrival)
        let candidates = unpaid[currency] ?? []
        payout.transactions = candidates.map { transactions[$0] }.filter { $0.availableAt <= now }.map(\.id)
        unpaid[currency] = candidates.filter { transactions[$0].availableAt > now }
        if kept > 0 { record(newID("txn"), .minimumBalance, kept, currency, isConverted: false) }
        let response = send(payout)
        return isReconciled ? reconcilePayout(payout.id) : response
    }

    private mutating func debitPayout(_ amount: Int64, _ currency: String, arrivingAfter delay: Int64) -> SandboxPayout
    {
        let id = newID("po")
        record(newID("txn"), .payout(id), -amount, currency, isConverted: false)
        return SandboxPayout(id: id, amount: amount, currency: currency, created: now, arrival: now + delay)
    }

    private mutating func send(_ payout: SandboxPayout) -> SandboxResponse {
        payouts[payout.id] = payout
        if payout.arrival > now { schedule(.arrive(payout: payout.id), at: payout.arrival) } else { arrive(payout.id) }
        return .payout(payouts[payout.id] ?? payout)
    }

    mutating func arrive(_ id: String) {
        guard var payout = payouts[id], !payout.hasFailed else { return }
        payout.hasArrived = true
        payouts[id] = payout
        emit("payout.paid", .payout(payout))
    }

    mutating func reconcilePayout(_ id: String) -> SandboxResponse {
        guard var payout = payouts[id], payout.isAutomatic else { return .missing }
        if payout.isReconciled { return .payout(payout) }
        payout.isReconciled = true
        payouts[id] = payout
        emit("payout.reconciliation_completed", .payout(payout))
        return .payout(payout)
    }

    mutating func failPayout(_ id: String) -> SandboxResponse {
        guard var payout = payouts[id] else { return .missing }
        if payout.hasFailed { return .payout(payout) }
        payout.hasFailed = true
        payouts[id] = payout
        record(newID("txn"), .payoutFailure(id), payout.amount, payout.currency, isConverted: false)
        emit("payout.failed", .payout(payout))
        return .payout(payout)
    }

    mutating func adjust(_ source: SandboxTransaction.Source, by amount: Int64, _ currency: String) -> SandboxResponse {
        guard amount != 0, amount.magnitude <= Self.maxAmount else {
            return .refused("parameter_invalid_integer", "The amount is out of range.")
        }
        record(newID("txn"), source, amount, currency, isConverted: false)
        return .done
    }
}
