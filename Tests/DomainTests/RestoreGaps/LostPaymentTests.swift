import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainPayments

/// Card payments that were made after the backup from which a cluster is restored.
@Suite struct LostPaymentTests {
    private let old: PaymentFixture
    private let event: EventID
    private let donor = TestDomain.donor
    private let admin = PaymentFixture.admin

    init() async throws {
        old = try await PaymentFixture.make()
        event = try await old.event()
    }

    private func refusal(_ body: () async throws -> Void) async throws -> String? {
        do { try await body() } catch let error as DomainError { return error.faults.first?.code ?? error.code }
        return nil
    }

    // MARK: Rebuilding

    @Test func aLostGiftIsRebuiltOnceUnderItsOldIDs() async throws {
        let other = try await old.event()
        let backup = try await old.backUp()
        var gift = old.gift(5_001, to: event)
        gift.allocations.append(.init(event: other, amount: 300))
        gift.isAnonymous = true
        gift.message = "For Ada"
        try await old.give(gift)
        try await old.topUp(900)
        let new = try await old.restore(backup)
        try await expectEqual(new.reconcile(), [])
        for charge in new.world.charges() { try await new.payments.heard(ofIntent: charge.id, payment: nil) }
        let memo = try require(
            new.world.charges().first?.metadata["gala_memo_0"].flatMap { Base64.decodeForAddresses($0) }
        )
        expectNotContains(String(decoding: memo, as: UTF8.self), "Ada")
        let rebuilt = try await new.donations()
        try await expectEqual(rebuilt.map(\.id), old.donations().map(\.id))
        let legs = rebuilt.flatMap(\.legs)
        let lost = try await old.donations().flatMap(\.legs)
        expectEqual(legs.map(\.transfer), lost.map(\.transfer))
        expectEqual(legs.map(\.event), [event, other])
        expectEqual(legs.map(\.amount), [5_001, 300])
        try await expectEqual(rebuilt.map(\.payment), old.donations().map(\.payment))
        expectEqual(rebuilt.map(\.isAnonymous), [true])
        try await expectEqual([new.raised(by: event), new.wallet(), new.balance(of: .suspense)], [5_001, 900, 0])
    }

    @Test(arguments: [false, true]) func aBackupFromBeforeTheFirstPaymentGetsLaterGifts(isScheduled: Bool) async throws
    {
        let old = try await PaymentFixture.make(hasMode: false)
        let event = try await old.event()
        let backup = try await old.backUp()
        let unpaid = try await old.restore(backup)
        try await expectNil(unpaid.reconciliation.run().completedAt)
        try await expectNil(unpaid.payments.ledger.storedMode())
        for amount: Int64 in [500, 600, 700] { try await old.give(old.gift(amount, to: event)) }
        let new = try await old.restore(backup)
        let report = try await isScheduled ? new.reconciliation.runIfDue() : new.reconciliation.run()
        expectEqual(report?.gap?.rebuiltPayments, 3)
        try await expectEqual(new.reconcile(), [])
        try await expectEqual(new.raised(by: event), 1_800)
    }

    @Test func aRebuiltGiftGetsItsRefundsAndDisputes() async throws {
        let backup = try await old.backUp()
        try await old.give(old.gift(5_000, to: event))
        old.world.refundInDashboard(try old.lastCharge(), amount: 1_000, at: old.now)
        try await old.give(old.gift(3_000, to: event))
        old.world.lose(dispute: try require(old.world.dispute(try old.lastCharge(), at: old.now)), at: old.now)
        let new = try await old.restore(backup)
        // The first read of a charge fails, so its refund is matched before it.
        new.behaviors.set([.healthy, .requestLost])
        try await expectEqual(new.reconcile(), [])
        try await expectEqual(new.donations().map(\.net).sorted(), [0, 4_000])
        try await expectEqual(new.balance(of: .suspense), 0)
    }

    @Test func aLostGuestIsFoundByTheAddressOfTheirPage() async throws {
        let backup = try await old.backUp()
        let guest = try await old.guest("ada@example.org")
        for amount: Int64 in [700, 800] {
            try await old.give(old.gift(amount, to: event, by: guest), by: PaymentFixture.page)
        }
        try await old.payOnPages()
        let new = try await old.restore(backup)
        try await expectEqual(new.reconcile(), [])
        try await expectEqual(new.donations(of: guest).map(\.total.amount), [700, 800])
        try await expectEqual(new.guest("ada@example.org"), guest)
    }

    /// The backup has the payment, but not its session. If the jobs run first, they give the payment up.
    @Test(arguments: [false, true]) func aPaymentWhoseSessionIsLostGetsItsCharge(jobsRunFirst: Bool) async throws {
        old.behaviors.set([.requestLost])
        try await old.give(old.gift(700, to: event), by: PaymentFixture.page)
        let backup = try await old.backUp()
        try await old.runJobs(after: .seconds(30))
        try await old.payOnPages()
        let new = try await old.restore(backup, after: 3_600)
        if jobsRunFirst { try await new.releaseEffects() }
        try await expectEqual(new.reconcile(), [])
        try await expectEqual(new.donations().map(\.status), (jobsRunFirst ? [.declined] : []) + [.succeeded])
        new.world.refundInDashboard(try new.lastCharge(), amount: 200, at: new.now)
        try await new.callBack()
        try await expectEqual(new.raised(by: event), 500)
        try await expectEqual(new.reconcile(), [])
    }

    // MARK: Tickets

    @Test(arguments: [false, true]) func lostTicketsAreSoldAgainToTheirBuyer(isHeldInBackup: Bool) async throws {
        let type = try await old.ticketType(of: event, quantity: 1)
        var backup = try await old.backUp()
        let id = try require(try await old.reserve(type, at: event, by: donor))
        if isHeldInBackup { backup = try await old.backUp() }
        try await old.pay(id, by: donor, gift: 500)
        let new = try await old.restore(backup)
        try await expectEqual(new.reconcile(), [])
        let rebuilt = try await new.node.tickets.reservations.reservation(id, for: donor)
        expectEqual(rebuilt.status, .paid)
        expectEqual(rebuilt.tickets?.count, 1)
        try await expectEqual(new.raised(by: event), 500)
        try await expectNil(new.reserve(type, at: event, by: TestDomain.organizer))
    }

    @Test func theDoorTellsALostTicketFromAForgery() async throws {
        let type = try await old.ticketType(of: event, quantity: 1)
        let backup = try await old.backUp()
        let code = try require(try await old.pay(old.reserve(type, at: event, by: donor), by: donor).first)
        let new = try await old.restore(backup)
        func verdict(_ code: String, by user: UserID) async throws -> DoorVerdict {
            try await new.node.tickets.doors.verdict(on: Scan(code: code, gate: "North", nonce: "1"), by: user)
        }
        let genuine = try await verdict(code, by: TestDomain.organizer)
        expectEqual(genuine.result, .unknown)
        expect(genuine.isSoldAfterBackup)
        var bytes = try require(Base64.decodeForAddresses(code))
        bytes[bytes.count - 1] ^= 1
        expect(try await !verdict(Base64.encodeForAddresses(bytes), by: TestDomain.organizer).isSoldAfterBackup)
        expect(try await !verdict(code, by: donor).isSoldAfterBackup)
    }

    // MARK: Cases for an administrator

    @Test(arguments: [false, true]) func aSeatThatWasSoldAgainIsListedAndRefundedOnce(isAccepted: Bool) async throws {
        let type = try await old.ticketType(of: event, quantity: 1)
        let backup = try await old.backUp()
        try await old.pay(old.reserve(type, at: event, by: donor), by: donor)
        let charge = try old.lastCharge()
        let new = try await old.restore(backup)
        try await new.pay(new.reserve(type, at: event, by: TestDomain.organizer), by: TestDomain.organizer)
        let listed = try await new.reconcile()
        expectEqual(listed.map(\.id), [charge])
        expectEqual(listed.first?.event, event)
        expectEqual(listed.first?.detail.contains("the places are no longer available"), true)
        if isAccepted { try await new.reconciliation.accept(difference: charge) }
        new.behaviors.set([.healthy, .healthy, .healthy, .responseLost])
        await expectThrows(GatewayUnavailable.self) { try await new.reconciliation.refund(charge: charge) }
        for _ in 0..<2 { try await expectEqual(new.reconciliation.refund(charge: charge).differences, []) }
        expectEqual(new.world.with { $0.refunds(of: charge, at: 0) }.map(\.amount), [2_000])
        let assignment = try await refusal {
            try await new.reconciliation.assign(charge: charge, to: event, address: nil, by: admin)
        }
        expectEqual(assignment, "charge-decided")
        try await expectEqual(new.reconcile(), [])
        try await expectEqual(new.balance(of: .suspense), 0)
    }

    @Test(arguments: [false, true]) func aGiftToALostEventIsAssignedOnceAndCanBePaidOut(isAccepted: Bool) async throws {
        let backup = try await old.backUp()
        try await old.give(old.gift(5_001, to: old.event()))
        let charge = try old.lastCharge()
        let new = try await old.restore(backup)
        try await expectEqual(new.reconcile().first?.detail.contains("which is missing"), true)
        if isAccepted { try await new.reconciliation.accept(difference: charge) }
        func assign(to event: EventID) async throws -> String? {
            try await refusal {
                try await new.reconciliation.assign(charge: charge, to: event, address: nil, by: admin)
            }
        }
        try await expectEqual(assign(to: EventID(1)), "unknown-event")
        for _ in 0..<2 { try await expectNil(assign(to: event)) }
        try await expectEqual(assign(to: new.event()), "charge-decided")
        try await expectEqual(refusal { _ = try await new.reconciliation.refund(charge: charge) }, "charge-decided")
        try await expectEqual(new.reconcile(), [])
        try await expectEqual([new.balance(of: .suspense), new.balance(of: .gatewayFees)], [0, -50])
        try await expectEqual(new.donations().map(\.isAnonymous), [true])
        new.world.refundInDashboard(charge, amount: 1, at: new.now)
        try await expectEqual(new.reconcile(), [])
        try await expectEqual(new.payouts.outlook(of: event).payableGifts, 5_000)
    }

    @Test func aChargeOfAnUnknownPayerNeedsAnAddress() async throws {
        let backup = try await old.backUp()
        try await old.createUser(UserID(8))
        try await old.give(old.gift(700, to: event, by: UserID(8)))
        let charge = try old.lastCharge()
        let new = try await old.restore(backup)
        try await expectEqual(new.reconcile().map(\.id), [charge])
        for (address, expected) in [(nil, "missing"), ("ada", "no-address"), ("ada@example.org", nil)]
            as [(String?, String?)]
        {
            let code = try await refusal {
                try await new.reconciliation.assign(charge: charge, to: event, address: address, by: admin)
            }
            expectEqual(code, expected)
        }
        try await expectEqual(new.donations(of: new.guest("ada@example.org")).map(\.total.amount), [700])
        try await expectEqual(new.reconcile(), [])
    }

    // MARK: Payouts

    @Test func theFirstPayoutAfterARestoreNeedsAnOverride() async throws {
        try await old.give(old.gift(90_000, to: event))
        let backup = try await old.backUp()
        try await old.payOut(50_000, of: event)
        let new = try await old.restore(backup)
        let again = try await new.requestPayout(50_000, of: event, key: "again")
        try await expectEqual(new.payouts.review(new.payout(again)).warnings.map(\.reason), ["data-gap"])
        try await expectEqual(new.decide(again, .approve), "override-needed")
        try await expectEqual(new.decide(again, .approve, overrides: true), "approved")
        try await expectEqual(new.decide(again, .pay), "paid")
        try await new.payOut(10_000, of: event)
        let later = try await new.event()
        try await new.give(new.gift(1_000, to: later))
        try await new.payOut(1_000, of: later)
    }

    @Test func anImageThatIsBehindItsBackupWarnsOfPayouts() async throws {
        try await old.give(old.gift(90_000, to: event))
        let image = try await old.backUp()
        let known = ContinuousBackupRecord(follower: "a", history: "a", checkpoint: image.timestamp, restorable: .zero)
        let new = old.boot(image)
        let continuousBackups = ContinuousBackups(new.services.database, cluster: "harness")
        try await continuousBackups.advance(to: known, from: nil)
        let now = try await new.services.database.snapshot().timestamp
        let next = ContinuousBackupRecord(follower: "b", history: "b", checkpoint: now, restorable: .zero)
        for _ in 0..<2 { try await continuousBackups.advance(to: next, from: known.checkpoint, isBehind: true) }
        try await expectEqual(
            new.services.database.snapshot().dataGaps().recent.map(\.since),
            [image.timestamp.instant]
        )
        let payout = try await new.requestPayout(50_000, of: event, key: "again")
        try await expectEqual(new.payouts.review(new.payout(payout)).warnings.map(\.reason), ["data-gap"])
    }

    @Test(arguments: [false, true])
    func aLostPaymentIsAnIncidentOnlyIfTheLossWasNotKnown(isImage: Bool) async throws {
        let backup = try await old.backUp()
        try await old.give(old.gift(5_000, to: event))
        let new = isImage ? old.boot(backup) : try await old.restore(backup)
        try await expectEqual(new.reconcile(), [])
        await expectEqual(Incidents(new.services).open().map(\.name), isImage ? ["lost-data"] : [])
    }
}
