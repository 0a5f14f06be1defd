import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainPayments

/// Payments for tables and commitments that were made after the backup.
@Suite struct LostDinnerTests {
    private let old: PaymentFixture
    private let event: EventID
    private let table: TicketTypeID
    private let donor = TestDomain.donor
    private let host = TestDomain.organizer

    init() async throws {
        let platform = try await PaymentFixture.make()
        let dinner = try await platform.event()
        func details(_ event: Event) -> TicketTypeDetails {
            var details = TicketTypeDetails(name: "Table", price: 50_000)
            details.admits = 10
            details.quantity = 1
            return details
        }
        let made = try await platform.node.tickets.types.make(
            of: dinner,
            by: TestDomain.organizer,
            once: nil,
            details
        ) {
            PaymentFixture.answer($0.id)
        }
        old = platform
        event = dinner
        table = TicketTypeID(made.ids[0])
    }

    private func buyTable() async throws -> ReservationID {
        let id = try require(try await old.reserve(table, at: event, by: donor))
        try await old.pay(id, by: donor)
        return id
    }

    private func enter(_ amount: Int64, on platform: PaymentFixture) async throws {
        let commitments = platform.node.registry[Commitments.self]
        _ = try await commitments.enter(paddle: 101, amount: amount, at: event, by: host, once: nil) { entry, _ in
            PaymentFixture.answer(entry.commitment.id)
        }
    }

    @Test func aLostTableHasAllItsTickets() async throws {
        let backup = try await old.backUp()
        let id = try await buyTable()
        let new = try await old.restore(backup)
        try await expectEqual(new.reconcile(), [])
        try await expectEqual(new.node.tickets.reservations.reservation(id, for: donor).tickets?.count, 10)
        try await expectNil(new.reserve(table, at: event, by: host))
    }

    @Test func aLostCardPaymentPaysTheRestOfItsOrderAgain() async throws {
        let cheque = OfflineSale.Entry(amount: 20_000, method: .cheque, date: .init(daysSince1970: 0), reference: nil)
        let item = ReservationDraft.Item(type: table, quantity: 1)
        let draft = StaffOrders.Draft(item, name: "Acme", email: "acme@example.org", .offline(cheque))
        let made = try await old.node.registry[StaffOrders.self].add(draft, to: event, once: old.key(host)) {
            PaymentFixture.answer($0.reservation.id)
        }
        let id = ReservationID(made.ids[0])
        let backup = try await old.backUp()
        try await old.pay(id, by: old.node.registry[StaffOrders.self].sale(id, for: host).reservation.holder)
        let new = try await old.restore(backup)
        try await expectEqual(new.reconcile(), [])
        let sale = try await new.node.registry[StaffOrders.self].sale(id, for: host)
        expectEqual([sale.paid.amount, sale.due.amount], [50_000, 0])
    }

    /// - Parameter steps: How many the backup has, of the paddle and the two commitments.
    @Test(arguments: 0...3) func aLostPaymentSettlesItsCommitments(steps: Int) async throws {
        let party = try await buyTable()
        var backups = [try await old.backUp()]
        try await old.node.registry[Seating.self].setPaddle(101, of: party, at: event, by: host)
        backups.append(try await old.backUp())
        for amount: Int64 in [10_000, 2_500] {
            try await enter(amount, on: old)
            backups.append(try await old.backUp())
        }
        let key = try await old.key(donor)
        let commitments = old.node.registry[Commitments.self]
        _ = try await commitments.pay(12_500, of: party, by: PaymentFixture.card, as: nil, once: key) {
            PaymentFixture.answer($0.id)
        }
        let new = try await old.restore(backups[steps])
        // A clerk repeats an entry from paper.
        if steps == 2 { try await enter(2_500, on: new) }
        try await expectEqual(new.reconcile(), [])
        try await expectEqual(new.raised(by: event), 12_500)
        let own = try await new.node.registry[Commitments.self].own(party, for: donor).own
        let expected: [Int64] = steps == 0 ? [] : [10_000, 2_500]
        expectEqual(own.commitments.map(\.amount), expected)
        expectEqual(own.due.amount, 0)
    }
}
