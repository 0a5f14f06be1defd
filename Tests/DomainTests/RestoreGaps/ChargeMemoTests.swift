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

@Suite struct ChargeMemoTests {
    @Test func theLargestGiftFitsIntoStripesMetadata() throws {
        let large = UInt64(Int64.max)
        let parts = (0..<Gift.allocationsLimit).map {
            Gift.Allocation(event: EventID(large - UInt64($0)), amount: Money.greatestAmount / 100)
        }
        let gift = Gift(donor: UserID(large), allocations: parts, currency: TestDomain.usd)
        var order = CardOrder(payer: gift.donor, money: gift.total, source: "tok_ok", for: .init(.donation, id: large))
        order.details = Donation(Array(repeating: large, count: parts.count + 1), gift).encoded
        let memo = ChargeMemo(order, begun: .latest)
        expect((2...48).contains(memo.metadata.count), "\(memo.metadata.count)")
        expectAll(memo.metadata) { $0.name.count <= 40 && $0.value.count <= 500 }
        expectEqual(
            ChargeMemo(metadata: Dictionary(uniqueKeysWithValues: memo.metadata.map { ($0.name, $0.value) })),
            memo
        )
    }

    /// Staff can edit metadata in the gateway's dashboard.
    @Test func aDamagedMemoIsRefusedOrRebuildsTheChargedAmount() async throws {
        let old = try await PaymentFixture.make()
        let event = try await old.event()
        let type = try await old.ticketType(of: event, quantity: 5)
        let backup = try await old.backUp()
        try await old.giveWeekly(700, to: event)
        try await old.pay(old.reserve(type, at: event, by: TestDomain.donor), by: TestDomain.donor, gift: 5)
        let new = old.boot(backup)
        let snapshot = try await new.services.database.snapshot()
        var random = SeededGenerator(seed: 1)
        var planned = 0
        for charge in old.world.charges() {
            let original = try require(ChargeMemo(metadata: charge.metadata)).encoded
            for _ in 0..<2_000 {
                var bytes = original
                for _ in 0...random.next() % 3 {
                    bytes[Int(random.next() % UInt64(bytes.count))] = UInt8(truncatingIfNeeded: random.next())
                }
                guard let memo = ChargeMemo(metadata: ["gala_memo_0": Base64.encodeForAddresses(bytes)]),
                    memo.purpose.kind != .topUp,
                    let purpose = try new.payments.purpose(memo.purpose.kind) as? any RebuildablePurpose
                else { continue }
                let lost = LostCharge(
                    payer: TestDomain.donor,
                    money: Money(charge.amount, TestDomain.usd),
                    memo: memo
                )
                do {
                    _ = try await purpose.rebuild(lost, snapshot)
                    planned += 1
                    let amount =
                        memo.purpose.kind == .donation
                        ? try lost.details(Donation.self).total : try lost.details(Reservation.self).charge
                    expectEqual(amount, lost.money)
                } catch is RebuildObstacle {}
            }
        }
        expectComparison(planned, >, 0)
    }
}
