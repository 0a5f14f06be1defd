package import DomainCore
import DomainLedger
import KVStore

/// The money that the built-in gateway put into a live ledger under an earlier release.
///
/// A live ledger refuses the built-in gateway, so the sum is computed once. The money cannot be taken back, because it
/// has been mixed with real money. An administrator accepts it or writes it off.
package struct EarlierTestMoney: Record, Hashable {
    static let key = DomainKey(.ledgerIdentity, in: Bucket(0)).appending("test-money")

    /// The number of top-ups.
    package let count: Int64
    package let total: CurrencySums
    /// The part of `total` that is still booked as if the gateway had it.
    package fileprivate(set) var unreviewed: CurrencySums
    package fileprivate(set) var decision: Decision?
    package fileprivate(set) var decidedBy: UserID?
    package fileprivate(set) var decidedAt: Instant?
    package var unknownFields = UnknownFields()

    /// The raw values are persisted.
    package enum Decision: UInt64, CaseIterable, Sendable {
        /// The platform has received the money in another way, so the money is booked to `bank`.
        case accept = 1
        /// The platform bears the loss, so the money is booked to `dispute-loss`.
        case writeOff = 2

        package var name: String { self == .accept ? "accept" : "write-off" }
    }

    fileprivate init(count: Int64, total: CurrencySums) {
        self.count = count
        self.total = total
        unreviewed = total
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        count = try reader.signed(1)
        total = try reader.record(2)
        unreviewed = try reader.record(3)
        decision = try reader.choice(ifPresent: 4)
        decidedBy = try reader.id(ifPresent: 5)
        decidedAt = try reader.instant(ifPresent: 6)
    }

    package func write(to writer: inout RecordWriter) {
        writer.signed(1, count)
        writer.record(2, total)
        writer.record(3, unreviewed)
        writer.choice(4, decision)
        writer.id(5, decidedBy)
        writer.instant(6, decidedAt)
    }
}

extension PayoutWarning {
    static let testMoney = PayoutWarning(
        "test-money",
        "The ledger holds top-ups of the built-in gateway, which nobody paid for, and this payout may contain them. "
            + "Accept or write off their sum under Test money in the console, or with galactl ledger test-money."
    )
}

extension LedgerIdentity {
    /// Returns the sums that no administrator has accepted or written off. Call it outside a transaction.
    package func unreviewedTestMoney() async throws -> [Money] { try await earlierTestMoney()?.unreviewed.all ?? [] }

    /// Returns the earlier test money, or nil unless the ledger is live. The first call reads the whole history of
    /// `gateway-clearing`.
    package func earlierTestMoney() async throws -> EarlierTestMoney? {
        guard try await storedMode() == .live else { return nil }
        let key = EarlierTestMoney.key
        if let stored = try await services.database.snapshot().record(EarlierTestMoney.self, at: key) {
            return stored.record
        }
        let topUps = BuiltInTopUps(services)
        // A top-up that is still processing could change the sum, so the sum is stored only once none is left.
        let isFinal = try await !topUps.hasUnsettled()
        let (count, sums) = try await topUps.total()
        let found = EarlierTestMoney(count: count, total: sums)
        guard isFinal else { return found }
        return try await services.database.transact { txn in
            if let stored = try await txn.record(EarlierTestMoney.self, at: key) { return stored.record }
            txn.put(found, at: key)
            return found
        }.value
    }

    /// Moves the earlier test money out of `gateway-clearing`. Repeating the decision changes nothing.
    ///
    /// - Throws: ``DomainError`` `no-test-money` or `illegal-transition`; ``TransactionError``.
    package func review(_ decision: EarlierTestMoney.Decision, by admin: UserID) async throws -> EarlierTestMoney {
        guard let known = try await earlierTestMoney(), known.count > 0 else {
            throw DomainError(
                .conflict,
                "no-test-money",
                "This is not a live ledger with top-ups of the built-in gateway."
            )
        }
        // Make one commit for each currency, and for each part of a sum that exceeds one transfer.
        while true {
            let id = TransferID(try await services.ids.mint(at: [Home(0)])[0])
            let record = try await services.database.transact { txn in
                try await book(decision, by: admin, as: id, in: txn)
            }.value
            if record.unreviewed.all.isEmpty { return record }
        }
    }

    private func book(
        _ decision: EarlierTestMoney.Decision,
        by admin: UserID,
        as id: TransferID,
        in txn: Transaction
    ) async throws -> EarlierTestMoney {
        guard var record = try await txn.record(EarlierTestMoney.self, at: EarlierTestMoney.key)?.record else {
            throw DomainError(
                .conflict,
                "no-test-money",
                "A built-in top-up is still processing. Try again in a minute."
            )
        }
        if let earlier = record.decision, earlier != decision {
            throw DomainError.illegalTransition(from: earlier == .accept ? "accepted" : "written off", possible: [])
        }
        guard let sum = record.unreviewed.all.first else { return record }
        let part = Money(-min(sum.amount, Money.greatestAmount), sum.currency)
        let account: LedgerAccount.Platform = decision == .accept ? .bank : .disputeLoss
        if let transfer = Transfer(id, gatewayGains: part, from: account, .unmatched, .gatewayAdjustment) {
            try Ledger.post(transfer, in: txn)
        }
        record.unreviewed.add(part.amount, part.currency)
        record.decision = decision
        record.decidedBy = admin
        record.decidedAt = try await txn.now()
        txn.put(record, at: EarlierTestMoney.key)
        return record
    }
}
