import Domain
import DomainHarness
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCharities
@testable import DomainCommitments
@testable import DomainTickets

extension ModelBackend {
    /// Seats a guest, and gives a party a paddle, a commitment and an offline payment.
    func addDinnerRecords() async throws {
        let entries = try contents.map { try ScannedEntry($0) }
        let tickets: [Ticket] = try entries.filter { $0.table == .tickets }.map { try $0.record() }
        let sales: [Reservation] = try entries.filter { $0.table == .reservations }.map { try $0.record() }
        let ticket = try require(tickets.first)
        let sale = try require(sales.first)
        let day = try require(CalendarDate("2020-01-01"))
        _ = try await Database(self).transact { txn in
            let now = try await txn.now()
            var seated = ticket
            seated.tableNumber = 1
            try await txn.save(seated, replacing: ticket)
            var paddle = Paddle(101, of: sale.id, at: sale.event)
            paddle.listsPromisers = false
            try await txn.insert(paddle)
            try await txn.insert(Promiser(of: sale))
            var party = PartyCommitments(of: Promiser(of: sale), in: sale.currency)
            party.commitments = [Commitment(CommitmentID(1), amount: 5_000, by: paddle.number, at: now)]
            try await txn.store(party, replacing: nil)
            let cheque = OfflineSale.Entry(amount: 100, method: .cheque, date: day, reference: nil)
            try await txn.insert(OfflineSale(cheque, id: sale.id, for: sale, of: OrganizationID(1), at: now))
            var unpaid = try require(sales.first { $0.status == .paid })
            let old = unpaid
            var terms = StaffOrder(name: nil)
            terms.price = 100
            unpaid.staffOrder = terms
            unpaid.sale = nil
            unpaid.billing = BillingDetails()
            try await txn.save(unpaid, replacing: old)
            try await CharitiesCapability.billingChanged(
                of: unpaid,
                .init(database: Database(self), ids: CountingIDs()),
                in: txn
            )
        }
    }
}
