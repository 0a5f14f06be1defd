internal import KVStore
internal import Logging

/// Logs the scrubber's findings, and has damaged data rebuilt. Confined to the loop's thread.
///
/// No request has needed the damaged block yet, so the node keeps serving until the cluster can do without its data.
/// A single node serves until its operator restores a backup.
final class ScrubResponder: @unchecked Sendable {
    private weak var loop: StoreLoop?
    private let thread: LoopThread
    private let quarantine: EngineQuarantine
    private let logger: Logger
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
                quarantine.isRebuildPossible
                ? "check the disk. The node rebuilds its data as soon as the other nodes are healthy"
                : EngineQuarantine.adviceWithoutRebuild
            logger.critical(
                "a table is damaged",
                metadata: ["file": "\(path)", "why": "\(error)", "next": "\(advice)"]
            )
            guard !isAwaitingRebuild else { return }
            isAwaitingRebuild = true
            rebuildWhenSafe(after: error)
        case .skipped(let path, let error):
            logger.warning("a table could not be checked", metadata: ["file": "\(path)", "why": "\(error)"])
        case .completed(let damagedTables):
            logger.notice("all tables have been checked", metadata: ["damaged": "\(damagedTables)"])
        }
    }

    private func rebuildWhenSafe(after error: EngineError) {
        guard let loop else { return }
        if loop.mayDiscardData, !quarantine.exists, quarantine.isRebuildPossible {
            loop.fail(.engine(error))
        } else {
            thread.enqueue(after: .seconds(1)) { [self] in rebuildWhenSafe(after: error) }
        }
    }
}
