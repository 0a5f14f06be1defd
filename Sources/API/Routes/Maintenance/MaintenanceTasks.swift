internal import APIKit
internal import Domain
internal import KVStore
internal import NIOConcurrencyHelpers
public import ServiceLifecycle

/// Runs the cluster's maintenance tasks on the node that holds the maintenance lease: settles top-ups that the gateway
/// decided late, removes expired request and delivery records, and backfills indexes and counters after an upgrade.
///
/// Each round does a bounded amount of each and keeps a cursor. A node that takes over the lease starts from the
/// beginning. Failures are counted and retried in the next round.
public final class MaintenanceTasks: Service {
    struct State {
        /// The top-up scan in progress, or nil between scans.
        var scan: Scan?
        var since = ReconciledSince()
        /// The number of incremental scans left before the next full scan.
        var roundsUntilFullScan = MaintenanceTasks.fullScanRounds
        var collectionPhase = CollectionPhase.resting(rounds: 0)
        var isBackfilled = false
        var counts = MaintenanceCounts()
    }

    /// The progress of garbage collection: request records, then operators' transaction records, then deliveries, then
    /// a pause.
    enum CollectionPhase {
        case resting(rounds: Int)
        case requests(RequestGarbageCollector.Place?)
        case transactions([UInt8]?)
        case deliveries(DeliveryGarbageCollector.Place?)
    }

    /// A scan of all processing top-ups. It may span several rounds.
    struct Scan {
        /// An ID generated before the scan began: its upper bound.
        let id: TransferID
        var cursor: TopUps.Place?
        /// The number of top-ups that are still processing. `oldest` is the first unsettled one.
        var waiting = 0
        var oldest: TransferID?
    }

    private static let interval = Duration.seconds(5)
    /// The maximum number of steps per round. A step covers 100 top-ups.
    private static let settlingSteps = 10
    /// The number of rounds between full scans: about six hours.
    private static let fullScanRounds = 4_320
    /// The number of rounds to pause after a complete garbage collection pass: about ten minutes.
    private static let restingRounds = 120
    private static let backfillSteps = 10
    /// The maximum number of garbage collection steps per round.
    private static let collectionSteps = 500
    /// The number of records that a step must remove for the next one to follow at once.
    private static let productiveRemovals = 100
    /// How long a round may go on collecting. The other tasks wait meanwhile.
    private static let collectionTime = Duration.seconds(10)

    private let lease: MaintenanceLease
    private let ids: any IdentifierSource
    private let topUps: TopUps
    private let backfillStep: @Sendable () async throws -> Bool
    private let requests: RequestGarbageCollector
    private let transactions: TransactionRecordCollector
    private let deliveries: DeliveryGarbageCollector
    private let state = NIOLockedValueBox(State())

    /// - Parameter backfill: Does one step, and returns whether the backfill is complete.
    init(_ services: Services, topUps: TopUps, backfill: @escaping @Sendable () async throws -> Bool = { true }) {
        lease = MaintenanceLease(services.database, holder: UInt64.random(in: 1 ... .max))
        ids = services.ids
        self.topUps = topUps
        backfillStep = backfill
        requests = RequestGarbageCollector(services.database)
        transactions = TransactionRecordCollector(database: services.database)
        deliveries = DeliveryGarbageCollector(services.database)
    }

    /// Runs until graceful shutdown.
    public func run() async throws {
        try? await cancelWhenGracefulShutdown {
            while true {
                // Jitter keeps nodes that started together from competing for the lease at the same time.
                try await Task.sleep(for: Self.interval + .milliseconds(Int64.random(in: 0...1_000)))
                await self.round()
            }
        }
    }

    var counts: MaintenanceCounts { state.withLockedValue { $0.counts } }

    /// Runs one round of maintenance if this node holds the lease.
    func round() async {
        await attempt {
            guard try await self.lease.hold() else {
                // Only the lease holder reports processing top-ups and knows which ones a scan can skip.
                self.state.withLockedValue { state in
                    state.counts.topUpsProcessing = 0
                    (state.scan, state.since) = (nil, ReconciledSince())
                }
                return
            }
            await self.attempt(self.settle)
            await self.attempt(self.collectGarbage)
            await self.attempt(self.backfill)
            self.state.withLockedValue { $0.counts.rounds += 1 }
        }
    }

    private func attempt(_ task: () async throws -> Void) async {
        do { try await task() } catch is CancellationError {} catch {
            state.withLockedValue { $0.counts.failures += 1 }
        }
    }

    private func settle() async throws {
        var scan: Scan
        if let begun = state.withLockedValue({ $0.scan }) {
            scan = begun
        } else {
            scan = Scan(id: try await ids.mint(TransferID.self))
        }
        let since = state.withLockedValue { $0.since.since }
        for _ in 0..<Self.settlingSteps {
            let step = try await topUps.reconcile(from: scan.cursor, since: since, until: scan.id)
            scan.cursor = step.next
            scan.waiting += step.waiting
            scan.oldest = [scan.oldest, step.oldest].compactMap { $0 }.min()
            let (isOver, soFar) = (step.next == nil, scan)
            state.withLockedValue { state in
                state.counts.topUpsSettled += step.settled
                state.counts.failures += step.failed
                state.scan = isOver ? nil : soFar
                if isOver { Self.end(soFar, &state) }
            }
            // An unreadable top-up has used up this round's time. Continue in the next round.
            if isOver || step.hasPassedOver { return }
        }
    }

    private static func end(_ scan: Scan, _ state: inout State) {
        state.counts.topUpsProcessing = scan.waiting
        state.since.looked(oldest: scan.oldest, id: scan.id)
        state.roundsUntilFullScan -= 1
        guard state.roundsUntilFullScan <= 0 else { return }
        (state.since, state.roundsUntilFullScan) = (ReconciledSince(), fullScanRounds)
    }

    private func backfill() async throws {
        for _ in 0..<Self.backfillSteps where !state.withLockedValue({ $0.isBackfilled }) {
            if try await backfillStep() { state.withLockedValue { $0.isBackfilled = true } }
        }
    }

    /// Goes on while the steps find much to remove, so that the pace follows the rate at which records expire.
    private func collectGarbage() async throws {
        let end = ContinuousClock.now + Self.collectionTime
        for _ in 0..<Self.collectionSteps {
            guard try await collectionStep() >= Self.productiveRemovals, ContinuousClock.now < end,
                try await lease.hold()
            else { return }
        }
    }

    /// - Returns: The number of records removed.
    private func collectionStep() async throws -> Int {
        let (removed, next): (Int, CollectionPhase)
        switch state.withLockedValue({ $0.collectionPhase }) {
        case .resting(let rounds):
            (removed, next) = (0, rounds > 0 ? .resting(rounds: rounds - 1) : .requests(nil))
        case .requests(let cursor):
            let step = try await requests.step(from: cursor)
            (removed, next) = (step.removed, step.next.map { .requests($0) } ?? .transactions(nil))
        case .transactions(let key):
            let step = try await transactions.step(from: key)
            (removed, next) = (step.removed, step.next.map { .transactions($0) } ?? .deliveries(nil))
        case .deliveries(let cursor):
            let step = try await deliveries.step(from: cursor)
            (removed, next) = (
                step.removed, step.next.map { .deliveries($0) } ?? .resting(rounds: Self.restingRounds)
            )
        }
        state.withLockedValue { state in
            state.collectionPhase = next
            state.counts.recordsRemoved += removed
        }
        return removed
    }
}

/// Maintenance statistics of this node.
struct MaintenanceCounts: Hashable, Sendable {
    var rounds = 0
    var failures = 0
    var topUpsProcessing = 0
    var topUpsSettled = 0
    var recordsRemoved = 0

    var families: [MetricFamily] {
        [
            MetricFamily(
                "gala_top_ups_processing",
                .gauge,
                help: "Top-ups awaiting the gateway's decision. Reported by the node that runs maintenance.",
                value: Double(topUpsProcessing)
            ),
            MetricFamily(
                "gala_top_ups_reconciled_total",
                .counter,
                help: "Top-ups settled by background reconciliation.",
                value: Double(topUpsSettled)
            ),
            MetricFamily(
                "gala_request_records_removed_total",
                .counter,
                help: "Expired request records removed.",
                value: Double(recordsRemoved)
            ),
            MetricFamily(
                "gala_chore_rounds_total",
                .counter,
                help: "Maintenance rounds completed by this node.",
                value: Double(rounds)
            ),
            MetricFamily(
                "gala_chore_failures_total",
                .counter,
                help: "Maintenance tasks that failed and will be retried.",
                value: Double(failures)
            ),
        ]
    }
}
