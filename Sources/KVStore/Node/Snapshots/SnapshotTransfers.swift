import DequeModule
import Raft

/// A snapshot being sent to a follower.
struct OutgoingSnapshot {
    let partition: PartitionID
    let follower: NodeID
    let writer: SnapshotWriter
    /// The chunk to send in the next turn.
    var wanted: UInt64?
    /// The tick of the last message from the receiver.
    var heard: Int
    /// Whether the receiver requested a chunk that this snapshot does not have.
    var isMismatched = false
    /// Whether the read pool is using the writer.
    var isReading = false
    /// The result of the last read, which the next turn sends.
    var read: Result<ChunkRead, StateMachineError>?
}

/// An attempt to generate one chunk of a snapshot.
struct ChunkRead {
    let number: UInt64
    let outcome: SnapshotWriter.SeekOutcome
    let chunk: [UInt8]?

    /// The maximum number of chunks that one attempt generates while seeking forward.
    private static var maxChunksPerSeek: Int { 16 }

    init(_ number: UInt64, from writer: SnapshotWriter) throws(StateMachineError) {
        self.number = number
        outcome = try writer.seek(to: number, making: Self.maxChunksPerSeek)
        chunk = outcome == .reached ? try writer.nextChunk() : nil
    }
}

/// A snapshot being received from another node.
struct IncomingSnapshot {
    var sender: NodeID
    let position: LogPosition
    let receiver: SnapshotReceiver
    /// The tick at which the last chunk was accepted.
    var progressed: Int
    /// The tick at which a chunk was last requested.
    var asked: Int
}

/// Active and queued snapshot transfers. Each has at most one chunk in flight, so the number of transfers bounds the
/// bytes in flight.
struct OutgoingSnapshots {
    struct Waiting: Hashable {
        let partition: PartitionID
        let request: SnapshotRequest
    }

    /// A backoff for a follower that rejected a snapshot, usually because it is at its limit of incoming snapshots and
    /// would reject an immediate retry.
    private struct Pause: Hashable {
        let partition: PartitionID
        let follower: NodeID
        let until: Int
    }

    var active: [OutgoingSnapshot] = []
    private(set) var waiting: Deque<Waiting> = []
    private var pauses: [Pause] = []
    /// Reads of a log that a learner gets in place of a snapshot, oldest first. They share the rate limit.
    var logReads: [(partition: PartitionID, request: LogReadRequest)] = []
    /// The reads of the log whose bytes are in the page cache by now.
    var warmedLogReads: [LogRead] = []
    /// The bytes sent ahead of the rate limit. Nothing more is sent while there are any.
    var excessBytes = 0

    /// Whether a chunk is due or a transfer can start within `limit`. Transfers that wait for a free slot or a backoff
    /// are not work.
    func hasWork(limit: Int, now: Int) -> Bool {
        (active.count < limit && waiting.contains { !isPaused($0, now) })
            || (excessBytes <= 0 && (!logReads.isEmpty || active.contains { $0.wanted != nil && !$0.isReading }))
            || !warmedLogReads.isEmpty || active.contains { $0.read != nil }
    }

    /// Suspends offers of a partition's snapshot to a follower until the given tick.
    mutating func pause(_ partition: PartitionID, to follower: NodeID, until: Int, now: Int) {
        pauses.removeAll { $0.until <= now || ($0.partition == partition && $0.follower == follower) }
        pauses.append(Pause(partition: partition, follower: follower, until: until))
    }

    private func isPaused(_ next: Waiting, _ now: Int) -> Bool {
        pauses.contains { $0.partition == next.partition && $0.follower == next.request.follower && $0.until > now }
    }

    mutating func add(_ request: SnapshotRequest, of partition: PartitionID) {
        remove(partition, to: request.follower)
        waiting.append(Waiting(partition: partition, request: request))
    }

    mutating func takeWaiting(now: Int) -> Waiting? {
        guard let index = waiting.firstIndex(where: { !isPaused($0, now) }) else { return nil }
        return waiting.remove(at: index)
    }

    func index(_ partition: PartitionID, to follower: NodeID) -> Int? {
        active.firstIndex { $0.partition == partition && $0.follower == follower }
    }

    func isWaiting(_ partition: PartitionID, to follower: NodeID) -> Bool {
        waiting.contains { $0.partition == partition && $0.request.follower == follower }
    }

    mutating func remove(_ partition: PartitionID, to follower: NodeID) {
        active.removeAll { $0.partition == partition && $0.follower == follower }
        waiting.removeAll { $0.partition == partition && $0.request.follower == follower }
    }

    /// Cancels all transfers of a partition that is no longer led here.
    mutating func removeAll(of partition: PartitionID) {
        active.removeAll { $0.partition == partition }
        waiting.removeAll { $0.partition == partition }
        logReads.removeAll { $0.partition == partition }
    }
}
