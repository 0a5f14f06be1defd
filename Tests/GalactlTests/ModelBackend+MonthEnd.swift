import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCharities
@testable import DomainDonors
@testable import DomainLedger
@testable import DomainPayments

extension ModelBackend {
    /// Adds a deposit with its booking, and a payout of the gateway.
    func addMonthEndRecords() async throws {
        let gifts: [OfflineGift] = try contents.map { try ScannedEntry($0) }.filter { $0.table == .offlineGifts }.map {
            try $0.record()
        }
        let gift = try require(gifts.first { !$0.isVoid })
        let deposit = Deposit(
            DepositID(1),
            .init(date: gift.date, reference: nil, gifts: [gift.id]),
            of: [.init(id: gift.id, payment: gift.payment, isSale: false)],
            for: gift.organization
        )
        var payout = GatewayPayout("po_sample", gift.money, created: gift.recordedAt)
        payout.transfers = [1]
        var fee = BalanceEntry(
            BalanceTransaction(id: "txn_sample", created: gift.recordedAt, source: .fee, settled: nil)
        )
        let transfer = try require(try contents.map { try ScannedEntry($0) }.first { $0.table == .transfers })
        fee.outcome = .booked
        fee.transfers = [try transfer.record(Transfer.self).id]
        _ = try await Database(self).transact { txn in
            var progress = try await txn.record(at: ReconciliationKeys.progress)?.record ?? ReconciliationProgress()
            progress.totals.add(fee)
            txn.put(progress, at: ReconciliationKeys.progress)
            try await txn.insert(fee)
            try await Bookkeeper(of: gift.organization, in: txn).save(deposit, replacing: nil)
            try await txn.insert(payout)
        }
    }
}
