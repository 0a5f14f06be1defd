import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainPayments

/// Backs up and restores the store. The gateway and the mail server live on.
extension PaymentFixture {
    struct Backup {
        let entries: [EntryPage.Entry]
        let timestamp: Timestamp
    }

    /// Returns a fixture with an organizer and a donor, whose ledger has its id and, if `hasMode`, its mode.
    static func make(hasMode: Bool = true) async throws -> PaymentFixture {
        let platform = PaymentFixture()
        for user in [TestDomain.organizer, TestDomain.donor] { try await platform.createUser(user) }
        if hasMode { try await platform.payments.ledger.requireMatchingMode() }
        _ = try await platform.payments.ledger.id()
        return platform
    }

    func backUp() async throws -> Backup {
        Backup(entries: model.contents, timestamp: try await services.database.snapshot().timestamp)
    }

    /// Starts from a disk image, so nothing tells the cluster that it has a gap.
    func boot(_ image: Backup, after seconds: Int = 60) -> PaymentFixture {
        let platform = successor(after: seconds)
        for row in image.entries { platform.model.restore(row.key, row.entry) }
        return platform
    }

    /// Restores a backup into a new cluster, whose effects are held.
    func restore(_ backup: Backup, after seconds: Int = 60) async throws -> PaymentFixture {
        let platform = successor(after: seconds)
        let restore = ClusterRestore(platform.services, cluster: "harness")
        _ = try await restore.join(expectsRestore: true)
        let source = RestoreState.Source(cluster: "lost", timestamp: backup.timestamp, keys: 0)
        _ = try await restore.begin(source, level: model.level.rawValue)
        // The model cannot commit versions in the past.
        for row in backup.entries { platform.model.restore(row.key, row.entry) }
        platform.model.advance(by: ClusterRestore.idMargin + .seconds(1))
        try require(try await restore.finish().isOpen)
        return platform
    }

    private func successor(after seconds: Int) -> PaymentFixture {
        world.loseCallbacks(at: now)
        let model = ModelBackend(startMilliseconds: UInt64(now) + UInt64(seconds) * 1_000)
        return PaymentFixture(model, world, outside, services.ids)
    }

    func releaseEffects() async throws {
        let effects = Effects(services, cluster: "harness")
        _ = try await effects.set(.run, nil, ifVersion: effects.setting().version, by: nil)
        try await runJobs(after: .seconds(3))
    }

    /// Reconciles, runs the jobs that follow, and expects sound books.
    ///
    /// - Returns: The differences.
    func reconcile(sourceLocation: SourceLocation = #_sourceLocation) async throws -> [ReconciliationReport.Difference]
    {
        _ = try await reconciliation.run()
        try await runJobs()
        let report = try await reconciliation.run()
        let breaches = try await Verification(services.database).run().breaches.map(\.detail)
        expectEqual(breaches, [], sourceLocation: sourceLocation)
        expectAll(report.balances, sourceLocation: sourceLocation) { $0.difference == 0 }
        return report.differences
    }
}
