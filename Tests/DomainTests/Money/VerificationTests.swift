import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainDonations
@testable import DomainEvents
@testable import DomainLedger
@testable import DomainPayments

/// Verification finds each kind of corruption and names the violated rule.
@Suite struct VerificationTests {
    private let platform = TestDomain()

    private struct Records {
        let cause: EventID
        let donation: DonationID
        let transfer: TransferID
        let pending: TransferID
        let topUp: TransferID
        /// The home in which the cause was credited; nil for its own.
        let home: Home?
    }

    private func scene() async throws -> Records {
        let cause = try await platform.cause()
        let topUp = TransferID(try await platform.take(100, key: "a").ids[0])
        let pending = TransferID(try await platform.take(50, from: "tok_late", key: "b").ids[0])
        let given = try await platform.give([(cause, 30)], key: "g")
        try await expectEqual(platform.breaches(), [])
        let donation = DonationID(given.ids[0])
        let leg = try await platform.donations.donation(donation, for: TestDomain.donor, isPrivileged: false).record
            .legs[0]
        return Records(
            cause: cause,
            donation: donation,
            transfer: TransferID(given.ids[1]),
            pending: pending,
            topUp: topUp,
            home: leg.home
        )
    }

    private func rules() async throws -> Set<String> {
        Set(try await Verification(platform.services.database).run().breaches.map(\.rule))
    }

    private let wallet = LedgerAccount.wallet(TestDomain.donor)

    @Test func aConsistentStorePassesAndIsCounted() async throws {
        _ = try await scene()
        let report = try await Verification(platform.services.database).run()
        expect(report.holds)
        expectEqual(report.counts.transfers, 3)
        expectEqual(report.counts.entries, 4)
        expectEqual(report.counts.holds, 2)
        expectEqual(report.counts.donations, 1)
        expectEqual(report.counts.topUps, 2)
        expectEqual(report.counts.requests, 3)
        expectEqual(report.sums.map(\.debits), [130])
        expectEqual(report.sums.map(\.pendingDebits), [50])
    }

    /// A page of transfers needs more lookups than fit into one read.
    @Test func aLongHistoryIsFullyVerified() async throws {
        let cause = try await platform.cause()
        try await platform.take(10_000, key: "a")
        for number in 0..<400 { try await platform.give([(cause, 1)], key: "g\(number)") }
        let report = try await Verification(platform.services.database).run()
        expect(report.holds)
        expectEqual(report.counts.donations, 400)
    }

    @Test func cancellationStopsVerification() async throws {
        let verification = Verification(platform.services.database)
        let look = Task {
            while !Task.isCancelled { await Task.yield() }
            await expectThrows(TransactionError.stopping) { try await verification.run() }
        }
        look.cancel()
        await look.value
    }

    @Test func aChangedBalanceIsFound() async throws {
        _ = try await scene()
        platform.model.damage(LedgerKeys.balance(of: wallet, TestDomain.usd).bytes, .counter(71))
        try await expectEqual(rules(), ["balance-is-history", "double-entry"])
    }

    @Test func aBalanceBelowItsFloorIsFound() async throws {
        _ = try await scene()
        platform.model.damage(LedgerKeys.balance(of: wallet, TestDomain.usd).bytes, .counter(-1))
        expect(try await rules().contains("floor"))
    }

    @Test func aMissingSideIsFound() async throws {
        let scene = try await scene()
        let entry = LedgerKeys.entry(of: .cause(scene.cause), EntryID(scene.transfer.rawValue), in: scene.home)
        platform.model.damage(entry.bytes, nil)
        try await expectEqual(
            rules(),
            ["balance-is-history", "count-is-history", "double-entry", "transfer-has-sides"]
        )
    }

    @Test func aMissingTransferIsFound() async throws {
        let scene = try await scene()
        platform.model.damage(LedgerKeys.transfer(scene.transfer, in: scene.home).bytes, nil)
        try await expectEqual(rules(), ["side-has-transfer", "donation"])
    }

    @Test func aTransferOfAnotherAmountIsFound() async throws {
        let scene = try await scene()
        let other = Transfer(
            id: scene.transfer,
            from: wallet,
            to: .cause(scene.cause),
            Money(31, TestDomain.usd),
            .donation,
            reference: scene.donation.rawValue,
            causeHome: scene.home
        )
        platform.model.damage(LedgerKeys.transfer(scene.transfer, in: scene.home).bytes, .bytes(other.encoded))
        try await expectEqual(rules(), ["transfer-has-sides", "side-has-transfer", "donation"])
    }

    @Test func anEntryWithoutATransferIsFound() async throws {
        let scene = try await scene()
        let entry = try await platform.services.database.snapshot().get(
            LedgerKeys.entry(of: .cause(scene.cause), EntryID(scene.transfer.rawValue), in: scene.home).bytes
        )
        let stray = LedgerKeys.entry(of: .cause(scene.cause), EntryID(scene.transfer.rawValue + 64), in: scene.home)
        platform.model.damage(stray.bytes, entry?.content)
        try await expectEqual(rules(), ["balance-is-history", "count-is-history", "double-entry", "side-has-transfer"])
    }

    @Test func aMissingHoldIsFound() async throws {
        let scene = try await scene()
        platform.model.damage(LedgerKeys.hold(at: wallet, scene.pending).bytes, nil)
        try await expectEqual(rules(), ["double-entry", "transfer-has-sides"])
    }

    @Test func aPendingTransferWhoseTopUpHasEndedIsFound() async throws {
        let scene = try await scene()
        let key = WalletKeys.topUp(scene.pending, of: TestDomain.donor)
        var topUp = try require(try await platform.services.database.snapshot().record(TopUp.self, at: key)?.record)
        topUp.status = .succeeded
        platform.model.damage(key.bytes, .bytes(topUp.encoded))
        try await expectEqual(rules(), ["top-up", "top-up-counters"])
    }

    @Test func aWrongDonationCountIsFound() async throws {
        let scene = try await scene()
        platform.model.damage(EventKeys.giftCount(scene.cause, in: scene.home).bytes, .counter(2))
        try await expectEqual(rules(), ["count-is-history"])
    }

    @Test func aLostDonationIsFound() async throws {
        let scene = try await scene()
        platform.model.damage(DonationKeys.donation(scene.donation, of: TestDomain.donor).bytes, nil)
        try await expectEqual(rules(), ["donation", "request"])
    }

    @Test func aRequestWithoutItsEffectIsFound() async throws {
        _ = try await scene()
        let record = RequestRecord(
            [0],
            RequestSubject(.donation, DonationID(4_711)),
            .concluded(.answered(RecordedResponse(status: 201, content: [])))
        )
        platform.model.damage(TestDomain.key("other").place.bytes, .bytes(record.encoded))
        try await expectEqual(rules(), ["request"])
    }

    @Test func aClosedEventThatStillTakesGiftsIsFound() async throws {
        let scene = try await scene()
        try await platform.bring(scene.cause, to: .closed)
        platform.model.damage(EventKeys.openCause(scene.cause, TestDomain.usd).bytes, .bytes(EventKeys.open))
        try await expectEqual(rules(), ["open-cause"])
    }

    @Test func aClosedEventThatTakesGiftsInAnotherHomeIsFound() async throws {
        let scene = try await scene()
        let home = try require(scene.home)
        try await platform.bring(scene.cause, to: .closed)
        let open = EventKeys.openCause(scene.cause, TestDomain.usd, in: home)
        platform.model.damage(open.bytes, .bytes(EventKeys.open))
        try await expectEqual(rules(), ["open-cause"])
    }

    @Test func anOpenEventThatTakesNoGiftsInOneOfItsHomesIsFound() async throws {
        let scene = try await scene()
        let home = try require(scene.home)
        platform.model.damage(EventKeys.openCause(scene.cause, TestDomain.usd, in: home).bytes, nil)
        try await expectEqual(rules(), ["open-cause"])
    }

    /// Readers of the event would miss this money.
    @Test func moneyInAnUnlistedHomeIsFound() async throws {
        let scene = try await scene()
        expect(scene.home != nil)
        platform.model.damage(EventKeys.homes(scene.cause).bytes, nil)
        try await expectEqual(rules(), ["cause-homes"])
    }

    @Test func homesOfAMissingEventAreFound() async throws {
        platform.model.damage(EventKeys.homes(EventID(5)).bytes, .bytes(CauseHomes(of: EventID(5)).encoded))
        try await expectEqual(rules(), ["cause-homes"])
    }

    @Test func unreadableRecordsAreFound() async throws {
        let scene = try await scene()
        platform.model.damage(LedgerKeys.transfer(scene.transfer, in: scene.home).bytes, .bytes([9, 9, 9]))
        expect(try await rules().contains("readable"))
    }

    @Test func aRecordUnderTheWrongKeyIsFound() async throws {
        let scene = try await scene()
        let transfer = LedgerKeys.transfer(scene.transfer, in: scene.home)
        let entry = try await platform.services.database.snapshot().get(transfer.bytes)
        platform.model.damage(LedgerKeys.transfer(TransferID(64)).bytes, entry?.content)
        try await expectEqual(rules(), ["readable"])
    }

    @Test func corruptionAfterThousandsOfRecordsIsFound() async throws {
        let cause = try await platform.cause()
        try await platform.take(10_000, key: "a")
        for number in 0..<700 { try await platform.give([(cause, 1)], key: "\(number)") }
        try await expectEqual(rules(), [])
        let home = try await platform.donations.history(of: TestDomain.donor, PageRequest()).items[0].record.legs[0]
            .home
        let balance = LedgerKeys.balance(of: .cause(cause), TestDomain.usd, in: home)
        platform.model.damage(balance.bytes, .counter(701))
        try await expectEqual(rules(), ["balance-is-history", "double-entry"])
    }
}
