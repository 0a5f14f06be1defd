import KVService
import KVStore

/// What the clients of a namespace were told. Each transaction is repeated until its outcome is known, so all of their
/// committed writes are here. The service's own deletions are not: observations only bound their timestamps.
struct NamespaceHistory {
    struct Commit {
        let timestamp: Timestamp
        let request: TransactionRequest
        /// A timestamp from before the request was first sent.
        let sentAfter: Timestamp
    }

    /// All keys of a selection at a timestamp.
    struct Observation {
        let source: String
        let keys: KeySelection
        let at: Timestamp
        let items: [EntryPage.Entry]
        let receivedAt: Duration
    }

    /// A listing, and the watch that has followed it without a gap.
    struct Stream {
        let start: Observation
        var commits: [(events: [Changes.Change], receivedAt: Duration)] = []
        var through: Timestamp
    }

    /// What is known about the end of a lease, or of a key with a TTL.
    struct Life {
        var aliveAt = Timestamp.zero
        var endedBy = Timestamp.max
        /// A lease accepts renewals, keys and grants only until it is closed, which may be before its end.
        var openAt = Timestamp.zero
        var closedBy = Timestamp.max
        /// In true time: the end of the TTL since the last acknowledged grant or renewal was sent.
        var guaranteedUntil = Duration.zero
        var revokedAt: Duration?
        /// In true time: the first response that showed it closed or ended.
        var seenEndedAt: Duration?

        mutating func noteAlive(at timestamp: Timestamp) { aliveAt = max(aliveAt, timestamp) }

        mutating func noteOpen(at timestamp: Timestamp) {
            openAt = max(openAt, timestamp)
            noteAlive(at: timestamp)
        }

        mutating func noteClosed(by timestamp: Timestamp, seenAt time: Duration) {
            closedBy = min(closedBy, timestamp)
            seenEndedAt = min(seenEndedAt ?? time, time)
        }

        mutating func noteEnded(by timestamp: Timestamp, seenAt time: Duration) {
            endedBy = min(endedBy, timestamp)
            noteClosed(by: timestamp, seenAt: time)
        }
    }

    /// What is known about the time for which a token held a lock.
    struct Tenure {
        let lock: [UInt8]
        let token: Timestamp
        let lease: LeaseID
        /// It held the lock at or before this timestamp.
        var grantedBy: Timestamp
        /// It held the lock at or after this timestamp.
        var heldAt: Timestamp
        var releasedBy = Timestamp.max
    }

    var commits: [Commit] = []
    var observations: [Observation] = []
    var streams: [Stream] = []
    /// Iterated only in sorted order, like the figures.
    var leases: [LeaseID: Life] = [:]
    var tenures: [Tenure] = []
    /// The latest timestamp that any client has received.
    var latest = Timestamp.zero
    var figures: [String: Int] = [:]
    /// Those that a client has noticed itself.
    var violations: [String] = []
}
