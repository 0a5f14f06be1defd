import DequeModule
import Raft

/// The result of a linearizable read of one key.
package struct LatestEntry: Hashable, Sendable {
    package let entry: StoredEntry?
    /// The revision of the key's namespace, at which the key has this entry. Zero unless it was requested.
    package let revision: Timestamp

    package init(_ entry: StoredEntry?, revision: Timestamp = .zero) {
        self.entry = entry
        self.revision = revision
    }
}

/// A caller's linearizable read of one key.
struct KeyRead {
    let key: [UInt8]
    /// Nil unless the caller needs the namespace's revision; see ``RevisionRead/floor``.
    let revisionFloor: Timestamp?
    let lastTick: Int
    let trace: String?
    let reply: (Result<LatestEntry, TransactionError>) -> Void
}

/// The reads that share one request to a partition.
final class KeyReadBatch {
    /// What the reads of a batch have in common. Tenants do not share a batch, because each has its own ``ReadLane``.
    struct Group: Equatable {
        let partition: PartitionID
        let tenant: ReadTenant
        let revisionFloor: Timestamp?
        let lastTick: Int
    }

    /// It keeps a request of ordinary keys short enough for a ``ReadWitness``.
    static let maxReads = 128

    let group: Group
    /// Empty once the batch has had its response, or has been divided.
    var reads: [KeyRead]

    init(_ group: Group, _ reads: [KeyRead]) {
        self.group = group
        self.reads = reads
    }

    func takeReads() -> [KeyRead] { exchange(&reads, with: []) }
}

/// A node's reads of single keys that are waiting.
struct KeyReadQueues {
    /// The reads that have arrived in this round of the executor.
    var arrived: [KeyRead] = []
    /// The batches that were sent lately, in that order, each with the tick at which it is overdue.
    var sent: Deque<(batch: KeyReadBatch, overdueTick: Int)> = []
    /// The reads that wait for the next timestamp of their namespace. A namespace has an entry while one of its
    /// revisions is being read at a timestamp. Never iterated.
    var awaitingTimestamp: [ReadTenant: [KeyRead]] = [:]
}
