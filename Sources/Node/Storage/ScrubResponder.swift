import KVStore
import Logging

/// Logs the scrubber's findings, and has damaged data rebuilt. Confined to the loop's thread.
///
/// No request has needed the damaged block yet, so the node keeps serving until the cluster can do without its data.
/// A single node serves until its operator restores a backup.
///
/// A bad block that nobody reads must not cost the cluster its majority. The node therefore drains first, and discards
/// its data only after it has retired all its replicas in one conditional write of the topology. That requires, in each
/// partition, a healthy majority without this node and a leader that is not draining.
final class ScrubResponder: @unchecked Sendable {
    private weak var loop: StoreLoop?
    private let thread: LoopThread
    private let quarantine: EngineQuarantine
    private let logger: Logger
    private var damage: EngineError?
    private var hasBegunDraining = false
    private var isAwaitingRebuild = false

    init(_ loop: StoreLoop, on thread: LoopThread, quarantine: EngineQuarantine, logger: Logger) {
        self.loop = loop
        self.thread = thread
        self.quarantine = quarantine
        self.logger = logger
    }

    func handle(_ event: Scrubber.Event) {
        switch event {
        case .damaged(let path, let error):
            let advice =
                loop?.peers.isEmpty == false
                ? "check the disk. The node rebuilds its data once the other nodes have a healthy majority"
                : EngineQuarantine.adviceWithoutRebuild
            logger.critical(
                "a table is damaged",
                metadata: ["file": "\(path)", "why": "\(error)", "next": "\(advice)"]
            )
            damage = error
            guard !isAwaitingRebuild else { return }
            isAwaitingRebuild = true
            requestRebuild()
        case .skipped(let path, let error):
            logger.warning("a table could not be checked", metadata: ["file": "\(path)", "why": "\(error)"])
        case .completed(let damagedTables):
            if damagedTables == 0 { damage = nil }
            logger.notice("all tables have been checked", metadata: ["damaged": "\(damagedTables)"])
        }
    }

    /// Repeats until the node may discard its data, or a pass finds no damage.
    private func requestRebuild() {
        guard let loop else { return }
        guard let damage else {
            if hasBegunDraining { loop.isDraining = false }
            hasBegunDraining = false
            isAwaitingRebuild = false
            return
        }
        // As a leader it would read the damaged block, at the latest for another node's rebuild.
        if !loop.isDraining, !loop.peers.isEmpty {
            loop.isDraining = true
            hasBegunDraining = true
        }
        guard !quarantine.exists else { return requestRebuildLater() }
        loop.retireReplicas { [self] isRetired in
            guard isRetired else { return requestRebuildLater() }
            thread.enqueue { self.loop?.fail(.engine(damage)) }
        }
    }

    private func requestRebuildLater() { thread.enqueue(after: .seconds(1)) { self.requestRebuild() } }
}
