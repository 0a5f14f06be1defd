package import DomainCore
import DomainLedger

/// Settles the top-ups that the built-in gateway decided late. Top-ups by card are only counted here, because
/// ``PaymentJob`` settles them.
package struct TopUpSettlementTask: MaintenanceTask {
    /// A scan of all processing top-ups. It may span several rounds.
    private struct Scan {
        /// An id minted before the scan began, which is the scan's upper bound.
        let id: TransferID
        var cursor: TopUps.Place?
        /// The number of top-ups that are still processing.
        var waiting = 0
        var oldest: TransferID?
    }

    /// The maximum number of steps per round. A step examines up to 100 pending transfers.
    private static let maxSteps = 10
    /// The number of incremental scans between full ones: about six hours.
    private static let fullScanInterval = 4_320

    private let topUps: TopUps
    private let ids: any IdentifierSource
    private var unfinished: Scan?
    private var since = ReconciledSince()
    private var scansUntilFullScan = fullScanInterval

    package init(_ topUps: TopUps, ids: any IdentifierSource) {
        self.topUps = topUps
        self.ids = ids
    }

    package mutating func run(in round: inout MaintenanceRound) async throws {
        var scan = if let unfinished { unfinished } else { Scan(id: try await ids.mint(TransferID.self)) }
        for _ in 0..<Self.maxSteps {
            let step = try await topUps.reconcile(from: scan.cursor, since: since.since, until: scan.id)
            scan.cursor = step.next
            scan.waiting += step.waiting
            scan.oldest = [scan.oldest, step.oldest].compactMap { $0 }.min()
            round.counts.topUpsSettled += step.settled
            round.counts.failures += step.failed
            unfinished = scan
            if step.next == nil { return finish(scan, &round.counts) }
            // An unreadable top-up has used up this round's time.
            if step.hasPassedOver { return }
        }
    }

    /// Resets the scan on a node without the lease. Only the lease holder reports processing top-ups, and knows which
    /// top-ups a scan can skip.
    package mutating func standBy(_ counts: inout MaintenanceCounts) {
        counts.topUpsProcessing = 0
        unfinished = nil
        since = ReconciledSince()
    }

    private mutating func finish(_ scan: Scan, _ counts: inout MaintenanceCounts) {
        unfinished = nil
        counts.topUpsProcessing = scan.waiting
        since.looked(oldest: scan.oldest, id: scan.id)
        scansUntilFullScan -= 1
        if scansUntilFullScan == 0 {
            since = ReconciledSince()
            scansUntilFullScan = Self.fullScanInterval
        }
    }
}
