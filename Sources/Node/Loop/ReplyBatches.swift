import NIOCore
import NIOPosix

/// Delivers the loop's replies to the callers' event loops, which serve the HTTP connections.
///
///     round ── replies ──▶ one batch per event loop ──after the round──▶ one task and at most one wake-up per batch
///
/// Confined to the loop's thread, except for ``caller``, which makes the unchecked `Sendable` conformance safe.
final class ReplyBatches: @unchecked Sendable {
    /// Avoids a reabstraction thunk per closure, as in ``LoopThread``.
    private struct Reply: Sendable {
        let run: @Sendable () -> Void
    }

    private struct Batch {
        let eventLoop: any EventLoop
        var replies: [Reply]
    }

    private let thread: LoopThread
    private var batches: [Batch] = []

    init(_ thread: LoopThread) { self.thread = thread }

    /// The current event loop, or nil if this thread has none or is the node's own.
    var caller: (any EventLoop)? {
        guard let current = MultiThreadedEventLoopGroup.currentEventLoop, current !== thread.eventLoop else {
            return nil
        }
        return current
    }

    /// Runs `reply` on `eventLoop` soon after the current round.
    func add(_ reply: @escaping @Sendable () -> Void, on eventLoop: any EventLoop) {
        let reply = Reply(run: reply)
        if batches.isEmpty { thread.afterRound { [self] in flush() } }
        if let index = batches.firstIndex(where: { $0.eventLoop === eventLoop }) {
            batches[index].replies.append(reply)
        } else {
            batches.append(Batch(eventLoop: eventLoop, replies: [reply]))
        }
    }

    private func flush() {
        let batches = batches
        self.batches = []
        for batch in batches {
            batch.eventLoop.execute { [replies = batch.replies] in for reply in replies { reply.run() } }
        }
    }
}
