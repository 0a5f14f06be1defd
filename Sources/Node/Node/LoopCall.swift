import NIOCore

/// A pending request to a node's loop. Confined to the loop's thread.
struct LoopCall {
    let holder: LoopHolder
    let number: UInt64
    /// The caller's event loop, or nil if it called from another kind of thread.
    let caller: (any EventLoop)?
    let replies: ReplyBatches

    /// Completes the call. If the caller has an event loop, `reply` runs there, batched with the round's other replies.
    /// Does nothing if the call was already completed or cancelled.
    func end(_ reply: @escaping @Sendable () -> Void) {
        guard holder.complete(number) else { return }
        guard let caller else { return reply() }
        replies.add(reply, on: caller)
    }
}
