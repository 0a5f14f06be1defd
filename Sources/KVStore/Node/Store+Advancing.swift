import Raft

/// The output of a turn while it waits for the disk.
public struct AdvancedTurn: Sendable {
    /// Messages that may be sent immediately.
    public let messages: [StoreMessage]
    /// Results for clients.
    public let answers: [StoreResult]
}

/// Work that does not need the log proceeds during a sync. A busy node almost always has a sync in progress, which
/// would otherwise delay every step of a request: a leader's new entries, heartbeats and their replies, and the result
/// after a commit.
extension Store {
    /// Whether ``advance()`` may be called and may have work to do.
    ///
    /// A turn that has collected a notice is not advanced: until the notice is delivered, the runtime could mistake a
    /// follower for a leader. A notice raised during the sync holds back only its replica's messages. Entries are still
    /// applied, as in ``complete()``.
    public var canAdvance: Bool {
        isFed && phase == .prepared && needsSync && !isLogStalled && notices.isEmpty
    }

    /// Applies entries that are committed and locally durable, and returns their results and the messages that do not
    /// depend on the pending write. It does not touch the log, so ``sync()`` may run concurrently on another thread.
    public func advance() throws(StoreError) -> AdvancedTurn {
        precondition(canAdvance, "advance() requires canAdvance")
        try guarded { () throws(StoreError) in
            try apply()
            try releaseReads()
            for id in ready.ids {
                guard let replica = replicas[id] else { continue }
                for envelope in replica.core.takeMessages() where !replica.withholds(envelope) { outbox.add(envelope) }
            }
        }
        isFed = false
        defer { answers.removeAll() }
        return AdvancedTurn(messages: outbox.takeAll(), answers: answers)
    }
}
