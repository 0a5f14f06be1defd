internal import Raft

/// What a turn has done while it waits for the disk.
public struct AdvancedTurn: Sendable {
    /// Messages, which may leave at once.
    public let messages: [StoreMessage]
    /// Answers to clients.
    public let answers: [Answer]
}

/// Work that needs no log does not wait for a sync. A busy node nearly always has one under way, so each step of a request would
/// wait for it otherwise: a leader's new entries, heartbeats and their replies, and the answer after a commit.
extension Store {
    /// A turn is advanced for so many ticks. After that the node's replicas are silent until the sync ends: a leader whose disk
    /// hangs can apply nothing new, and must lose its leadership.
    static var advancingTicks: Int { 2 }

    /// True when ``advance()`` may be called, and may have something to do.
    ///
    /// A turn that has taken a notice is not advanced: until that is told, the runtime may take a follower for a leader. A notice
    /// that arises during the sync holds back only its replica's messages. Entries are still applied, as in ``complete()``.
    public var canAdvance: Bool {
        isFed && phase == .prepared && needsSync && !awaitsRoom && notices.isEmpty
            && now - turnStart <= Self.advancingTicks
    }

    /// Applies what is committed and durable here, answers who waited for it, and takes the messages that promise nothing. It does
    /// not touch the log, so another thread may be in ``sync()`` meanwhile.
    public func advance() throws(StoreError) -> AdvancedTurn {
        precondition(canAdvance, "a turn is advanced while it waits for the disk")
        try guarded { () throws(StoreError) in
            try apply()
            try releaseReads()
            for id in ready.ids {
                guard let replica = replicas[id] else { continue }
                for envelope in replica.core.takeMessages() { outbox.add(envelope) }
            }
        }
        isFed = false
        defer { answers.removeAll() }
        return AdvancedTurn(messages: outbox.takeAll(), answers: answers)
    }
}
