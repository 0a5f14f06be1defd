import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import Raft
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainPayments

/// A cluster takes random payments over a lossy gateway, and is replaced by its state of a random earlier step.
@Suite struct RestoreCampaignTests {
    private static let steps = 30

    @Test(arguments: 1...8 as ClosedRange<UInt64>)
    func everyChargeEndsAsAPaymentOrAListedCase(seed: UInt64) async throws {
        let old = try await PaymentFixture.make()
        var payers = try await Payers(seed: seed, on: old)
        let backupStep = payers.draw(Self.steps / 2)
        var backup = try await old.backUp()
        for step in 0..<Self.steps {
            try await payers.act(on: old)
            if step == backupStep { backup = try await old.backUp() }
        }
        let downtime = [60, 7_200, 8 * PaymentFixture.day][payers.draw(3)]
        let new = seed % 2 == 0 ? old.boot(backup, after: downtime) : try await old.restore(backup, after: downtime)
        // Sales go on before anything is rebuilt, in half of the runs.
        if seed % 4 < 2 { try await payers.buySeat(on: new) }
        if seed % 3 == 0 { try await new.runJobs(after: .seconds(10)) }
        new.model.failures = .each(perMille: 20)
        for _ in 0..<3 { _ = try? await new.reconciliation.run() }
        new.model.failures = .none
        new.model.settle()
        try await new.releaseEffects()
        for seconds in [60, 3_600, 4 * PaymentFixture.day, 4 * PaymentFixture.day] {
            try await new.runJobs(after: .seconds(seconds))
        }

        let cases = try await new.reconcile()
        expectAll(cases, "\(cases)") { $0.kind == .unmatched }
        try await audit(new, listed: Set(cases.map(\.id)))
        for id in cases.map(\.id) {
            do {
                try await new.reconciliation.assign(
                    charge: id,
                    to: payers.event,
                    address: "a@example.org",
                    by: UserID(1)
                )
            } catch let error as DomainError where error.code == "charge-decided" {
                _ = try await new.reconciliation.refund(charge: id)
            }
        }
        try await expectEqual(new.reconcile(), [])
        try await expectEqual(new.balance(of: .suspense), 0)
        try await audit(new, listed: [])
    }

    private func audit(_ platform: PaymentFixture, listed: Set<String>) async throws {
        var purchases: Set<String> = []
        for charge in platform.world.charges(at: platform.now) {
            let memo = try require(ChargeMemo(metadata: charge.metadata))
            let purchase = memo.occurrence.map { "\($0.subject) on \($0.date)" } ?? "\(memo.purpose.id)"
            expect(purchases.insert(purchase).inserted, "\(purchase) was charged twice")
            let named = try require(charge.metadata["payment"].flatMap { PaymentID($0) })
            let payment = try await platform.payments.find(named, chargedBy: charge.id)
            if let payment, payment.intent == charge.id {
                expectEqual(payment.status, .succeeded)
                expectEqual(payment.money.amount, charge.amount)
                expectEqual(payment.refunded, charge.refunded)
                expectNotContains(listed, charge.id)
            } else {
                expect(listed.contains(charge.id) || charge.refunded == charge.amount || charge.isDisputed)
            }
        }
    }
}

private struct Payers {
    let event: EventID
    private let seats: TicketTypeID
    private var random: SeededGenerator

    init(seed: UInt64, on platform: PaymentFixture) async throws {
        random = SeededGenerator(seed: seed)
        event = try await platform.event()
        seats = try await platform.ticketType(of: event, quantity: 3)
        try await platform.giveWeekly(1_000, to: event)
    }

    mutating func draw(_ count: Int) -> Int { Int(random.next() % UInt64(count)) }

    mutating func act(on platform: PaymentFixture) async throws {
        let losses: [SandboxClient.Behavior] = [.healthy, .healthy, .healthy, .healthy, .requestLost, .responseLost]
        platform.behaviors.set((0..<3).map { _ in losses[draw(losses.count)] })
        let amount = Int64(100 + draw(5_000))
        switch draw(12) {
        case 0: try await platform.give(platform.gift(amount, to: event))
        case 1: try await platform.give(platform.gift(amount, to: platform.event()))
        case 2, 3:
            let guest = try await platform.guest("guest\(draw(4))@example.org")
            try await platform.give(platform.gift(amount, to: event, by: guest), by: PaymentFixture.page)
        case 4: try await platform.payOnPages()
        case 5: try await platform.topUp(amount)
        case 6: try await platform.giveWeekly(amount, to: event)
        case 7: try await buySeat(on: platform)
        case 8: takeBack(on: platform)
        case 9: try await platform.runJobs(after: .seconds(30))
        default:
            try await platform.payOnPages()
            try await platform.runJobs(after: .days(4))
        }
    }

    mutating func buySeat(on platform: PaymentFixture) async throws {
        let id = try await platform.reserve(seats, at: event, by: TestDomain.donor)
        try await platform.pay(id, by: TestDomain.donor, gift: draw(2) == 0 ? 300 : nil)
    }

    private mutating func takeBack(on platform: PaymentFixture) {
        let charges = platform.world.charges(at: platform.now).filter { $0.refunded == 0 && !$0.isDisputed }
        guard !charges.isEmpty else { return }
        let charge = charges[draw(charges.count)]
        guard draw(3) == 0 else {
            platform.world.refundInDashboard(charge.id, amount: draw(2) == 0 ? 50 : nil, at: platform.now)
            return
        }
        if let id = platform.world.dispute(charge.id, at: platform.now) {
            platform.world.lose(dispute: id, at: platform.now)
        }
    }
}
