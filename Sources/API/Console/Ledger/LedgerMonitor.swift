package import APISiteServices
import KVStore
package import Logging
import ServiceLifecycle

/// Runs on every node that has the site: follows the ledger's mode (test or live), starts reconciliation with the
/// payment gateway when it is due, and logs what operators must know.
///
/// Reconciliation is not a queued job, because a job that an operator drops would end it for good.
package struct LedgerMonitor: Service {
    private static let interval = Duration.seconds(5)
    /// Each node reads the reconciliation report again after this many rounds, because another node may have made a
    /// run.
    private static let reportRounds = 6

    private let platform: Platform
    private let logger: Logger

    package init(_ platform: Platform, logger: Logger) {
        self.platform = platform
        self.logger = logger
    }

    struct State {
        var hasCheckedEarlierData = false
        var rounds = 0
        var loggedMode: SetupCheck?
        var loggedDifferences = 0
    }

    package func run() async throws {
        try? await cancelWhenGracefulShutdown {
            var state = State()
            while true {
                let hasRun = await round(&state)
                // Until the store first responds, pages may show the wrong mode.
                try await Task.sleep(for: hasRun ? Self.interval : .seconds(1))
            }
        }
    }

    /// - Returns: False if the store could not be read.
    @discardableResult
    func round(_ state: inout State) async -> Bool {
        do {
            try await followMode(&state)
            try await reconcile(&state)
        } catch let error as GatewayUnavailable {
            logger.error("Reconciliation with the payment gateway failed.", metadata: ["reason": "\(error.reason)"])
        } catch is TransactionError {
            return false
        } catch is CancellationError {
        } catch {
            logger.error("Reconciliation failed.", metadata: ["error": "\(error)"])
        }
        return true
    }

    private func followMode(_ state: inout State) async throws {
        let ledger = platform.payments.ledger
        if !state.hasCheckedEarlierData {
            // The ledger gets its id even without a gateway, so that a backup from before the first payment can
            // recognize later charges.
            _ = try await ledger.id()
            try await ledger.adoptEarlierData()
            _ = try await ledger.earlierTestMoney()
            state.hasCheckedEarlierData = true
        }
        let check = SetupCheck(stored: try await ledger.storedMode(), ledger)
        guard check.status != state.loggedMode?.status else { return }
        state.loggedMode = check
        let metadata: Logger.Metadata = ["detail": "\(check.detail)"]
        switch check.status {
        case .ok: break
        case .warning: logger.warning("The cluster is in test mode.", metadata: metadata)
        case .failed: logger.error("This node refuses card payments and top-ups.", metadata: metadata)
        }
    }

    private func reconcile(_ state: inout State) async throws {
        let reconciliation = platform.reconciliation
        guard reconciliation.isSupported else { return }
        defer { state.rounds += 1 }
        if state.rounds % Self.reportRounds == 0 {
            _ = try await reconciliation.report()
            // Lets this node resolve incidents that were raised elsewhere, or before its restart.
            await platform.notifications.incidents.open()
        }
        // No run starts while effects are held. A copy of the cluster must not reconcile: it would book the original's
        // new payments as unmatched.
        guard try await platform.effects.setting().record.mode == .run,
            let count = try await reconciliation.runIfDue()?.differences.count
        else { return }
        if count > 0, count != state.loggedDifferences {
            logger.warning(
                "The ledger differs from the payment gateway; run galactl ledger reconcile.",
                metadata: ["differences": "\(count)"]
            )
        }
        state.loggedDifferences = count
    }
}
