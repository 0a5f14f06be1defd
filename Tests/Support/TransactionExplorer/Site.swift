import Raft

@testable import KVStore

/// A partition: its committed log, its pending proposals, and its current and deposed leaders.
///
///     applied ……………│ proposed, not committed
///                  └─ the next entry is committed and applied in one step
struct Site {
    let partition: PartitionID
    let range: KeyRange
    var applied: AppliedLog
    /// The initial applied log.
    let setUp: AppliedLog
    var pending: [Pending] = []
    /// Proposals lost with their leader, which may be proposed again unchanged.
    var lost: [Pending] = []
    var leader: Leader
    /// A deposed leader that does not know it yet. It sees the state as of its deposition.
    var deposed: Leader?

    /// An entry that may come to be committed.
    struct Pending: Hashable {
        let payload: EntryPayload
        let term: Term
        /// The request's number, while the proposing leader lasts.
        let number: UInt64?
        /// For the timeline.
        let text: String
        /// For a cleanup batch, the requests of its resolutions.
        var batched: [UInt64] = []
    }

    /// Whether the leader has applied its predecessors' commits, and so may serve reads.
    var hasCaughtUp: Bool { !pending.contains { $0.number == nil } }

    /// Whether enough entries are committed for a new leader to lag by this many.
    func canLag(by entries: Int) -> Bool {
        var log = applied
        for _ in 0..<entries {
            guard log !== setUp, let (before, _) = log.last else { return false }
            log = before
        }
        return true
    }

    /// Un-applies the last entries. They stay committed and will be applied again.
    mutating func lag(by entries: Int) {
        for _ in 0..<entries {
            guard let (before, entry) = applied.last else { return }
            let text = "entry \(entry.index.rawValue), which others have applied"
            pending.insert(Pending(payload: entry.payload, term: entry.term, number: nil, text: text), at: 0)
            applied = before
        }
    }
}

/// A leader and its node's bookkeeping.
struct Leader {
    var participant: Participant
    let applied: AppliedLog?
    /// To which copies the numbers belong. Looked up only.
    var replies: [UInt64: Reply] = [:]
    /// Reads that wait for their confirmation, in the order of their numbers.
    var confirming: [UInt64] = []
    var cleanup = CleanupQueue()
    /// Latch holders in acquisition order, and queued requests.
    private(set) var latched: [UInt64] = []
    private(set) var queued: [UInt64] = []

    struct Reply: Hashable {
        let name: String
        let trial: Int
    }

    init(_ participant: Participant, applied: AppliedLog? = nil) {
        self.participant = participant
        self.applied = applied
    }

    /// A label for a request number that does not depend on arrival order.
    func label(_ number: UInt64) -> String {
        if number == Participant.start { return "the new leader" }
        let number = participant.aliases[number] ?? number
        return replies[number].map { $0.trial > 1 ? "\($0.name) again" : $0.name } ?? "own"
    }

    /// Records the order of latch acquisition, which determines the holder that later requests wait for.
    mutating func noteLatches() {
        let numbers = participant.requests.keys.sorted()
        latched.removeAll { !participant.latches.holds($0) }
        latched += numbers.filter { participant.latches.holds($0) && !latched.contains($0) }
        queued.removeAll { !participant.queue.holds($0) }
        queued += numbers.filter { participant.queue.holds($0) && !queued.contains($0) }
    }
}

extension Leader: Hashable {
    static func == (a: Leader, b: Leader) -> Bool { a.hashValue == b.hashValue }

    /// Hashes requests by name, in number order, so that completed ones leave no trace.
    func hash(into hasher: inout Hasher) {
        hasher.combine(participant.term)
        hasher.combine(participant.greatestSeen)
        hasher.combine(participant.confirmedThrough)
        hasher.combine(participant.hasCaughtUp)
        hasher.combine(participant.early.map(label))
        hasher.combine(applied?.number)
        for number in participant.requests.keys.sorted() {
            guard let request = participant.requests[number] else { continue }
            hasher.combine(label(number))
            hasher.combine(request.body)
            hasher.combine(request.stage)
            hasher.combine(request.lastTick)
            hasher.combine(request.waitsSince)
            hasher.combine(request.mayDie)
            hasher.combine(request.isConfirmed)
            hasher.combine(request.pinned)
            hasher.combine(request.latchesLeft.map(label))
            hasher.combine(request.holdersLeft)
            hasher.combine(request.holdersEpoch)
            hasher.combine(participant.requesters[number]?.map(label).sorted())
        }
        for number in participant.requests.keys.sorted() {
            hasher.combine(participant.waitingForRequest[number]?.filter { participant.requests[$0] != nil }.map(label))
        }
        for id in participant.waitingForTransaction.keys.sorted() {
            hasher.combine(id)
            let waiting = participant.waitingForTransaction[id] ?? []
            hasher.combine(waiting.filter { participant.requests[$0] != nil }.map(label).sorted())
            hasher.combine(participant.holders[id])
            hasher.combine(participant.asked[id])
        }
        hasher.combine(confirming.map(label).sorted())
        hasher.combine(cleanup.resolutions)
        hasher.combine(cleanup.settlements)
        hasher.combine(latched.map(label))
        hasher.combine(queued.map(label))
    }
}
