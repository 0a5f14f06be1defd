import Domain
import DomainHarness
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainAccounts
@testable import DomainCore
@testable import DomainLedger
@testable import DomainPayments

/// The migration of orders must know whether a reconciliation has already booked their money as unassigned.
@Suite struct OrderMovementMigrationTests {
    private let platform = PaymentFixture(hasMail: false)

    /// Migrates a movement that is older than every reconciliation, and returns its record.
    private func migrateMovement(_ id: UInt64) async throws -> OrderMovement {
        let loss = LedgerAccount.platform(.disputeLoss, Home(0))
        let money = Money(500, TestDomain.usd)
        let transfer = Transfer(
            id: TransferID(id),
            from: loss,
            to: .associate(TestDomain.donor),
            money,
            .dispute,
            reference: 0
        )
        let movement = try require(OrderMovement(transfer.labelled(.writeOff), at: Instant(milliseconds: 1)))
        try await OrderMovement.noteEarlier([movement], in: platform.services.database)
        return try require(try await platform.services.database.snapshot().record(OrderMovement.self, at: movement.key))
            .record
    }

    @Test func onlyAReconciliationAfterTheMigrationOfSumsHasBookedTheMoney() async throws {
        let database = platform.services.database
        try await platform.topUp(1_000)
        _ = try await platform.reconciliation.run()
        platform.model.advance(by: .seconds(1))
        try await Backfills(database, capabilities: [PaymentsCapability.self]).complete()
        var owners = SiteOwners()
        owners.charity = OrganizationID(TestDomain.organizer.rawValue)
        _ = try await database.transact { $0.put(owners, at: SiteOwners.key) }
        expect(try await !migrateMovement(1).wasUnassigned)

        platform.model.advance(by: .seconds(1))
        _ = try await Reconciliation(
            platform.services,
            payments: platform.payments,
            refunds: platform.refunds,
            disputes: platform.disputes
        ).run()
        expect(try await migrateMovement(2).wasUnassigned)
    }
}
