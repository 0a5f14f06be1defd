import API
import Domain
import ServiceLifecycle
import Synchronization

/// Stops a node without the site if the cluster has a payment, whose callbacks, refunds and receipts need the site.
final class SiteGuard: Service {
    struct HasPayments: Error, CustomStringConvertible {
        let description = """
            site.enabled is false, but this cluster has payments, whose callbacks, refunds and receipts need the site. \
            Remove the setting, or use a new cluster.
            """
    }

    private let ledger: LedgerIdentity
    private let passed = Atomic(false)

    init(_ platform: Platform) { ledger = platform.payments.ledger }

    /// The node is not ready before.
    var hasPassed: Bool { passed.load(ordering: .relaxed) }

    func run() async throws {
        do {
            try await cancelWhenGracefulShutdown { try await self.check() }
            try await gracefulShutdown()
        } catch is CancellationError {}
    }

    private func check() async throws {
        while !hasPassed {
            switch try? await ledger.hasReceivedMoney() {
            case true?: throw HasPayments()
            case false?: passed.store(true, ordering: .relaxed)
            case nil: try await Task.sleep(for: .milliseconds(200))
            }
        }
    }
}
