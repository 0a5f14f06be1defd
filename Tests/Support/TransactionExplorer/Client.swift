import Raft

@testable import KVStore

/// A client and its progress through its ``Plan``.
struct Client: Hashable {
    let plan: Plan
    var stage = Stage.waiting
    /// Counts its attempts, from 1.
    var trial = 0
    var attempt = TransactionAttempt(id: TransactionID(0), age: TransactionAge(milliseconds: 0, tieBreak: 0))
    /// The reads of this attempt.
    var start: Timestamp?
    var seen: [Seen] = []
    var pages: [Page] = []
    /// The draft submitted in the last attempt.
    var draft: TransactionDraft?

    /// A key and the entry read from it.
    struct Seen: Hashable {
        let key: [UInt8]
        let content: StoredEntry.Content?
    }

    /// A range and the entries read from it.
    struct Page: Hashable {
        let range: KeyRange
        let entries: [Seen]
    }

    enum Stage: Hashable {
        /// For another client to end.
        case waiting
        /// The key at this index of the plan.
        case locking(Int)
        case readingLocked(Int)
        case fetchingStart
        /// The number of outstanding responses.
        case reading(Int)
        case committing
        case done(Outcome)
        /// The client has stopped and gets no outcome.
        case crashed
    }

    /// The outcome reported to the client.
    enum Outcome: Hashable {
        /// A read-only plan has completed.
        case read
        case committed(Timestamp)
        case failed(TransactionError)
    }

    init(_ plan: Plan) { self.plan = plan }

    var isOver: Bool {
        switch stage {
        case .done, .crashed: true
        default: false
        }
    }

    var outcome: Outcome? {
        if case .done(let outcome) = stage { outcome } else { nil }
    }

    /// This attempt's draft, conditional on its reads.
    var wanted: TransactionDraft {
        var draft = TransactionDraft(
            start: plan.reads.isEmpty && plan.ranges.isEmpty ? nil : start,
            reads: plan.reads,
            ranges: plan.ranges,
            checks: plan.checks,
            changes: plan.changes
        )
        draft.isShared = plan.isShared
        for key in plan.appends {
            let before: [UInt8] =
                if case .bytes(let bytes)? = seen.last(where: { $0.key == key })?.content { bytes } else { [] }
            draft.changes.append(TransactionDraft.Change(key: key, .put(before + plan.mark)))
        }
        return draft
    }
}

/// A request that its sender still retries, as the store does.
struct Envelope: Hashable {
    /// A unique name made of sender, request and recipient.
    let name: String
    let sender: Sender
    let site: Int
    let request: PartitionRequest
    /// Counts the copies. Only the last one's response is accepted.
    var trial = 1
    /// True if no copy has an unknown outcome.
    var isCertain = true

    enum Sender: Hashable {
        /// A client's attempt.
        case client(Int, trial: Int)
        /// A leader that queries a transaction blocking a key.
        case leader(site: Int, term: Term, about: TransactionID, key: [UInt8])
    }
}

/// A copy of a request in the network.
struct Copy: Hashable {
    let name: String
    let trial: Int
    let site: Int
    let request: PartitionRequest
}

/// A pending request for a timestamp.
struct TimestampWaiter: Hashable {
    let name: String
    let requester: Requester
    let count: Int
    /// The first timestamp, if it is minted and on its way.
    var minted: Timestamp?

    enum Requester: Hashable {
        case client(Int, trial: Int)
        case coordinator(Int, trial: Int)
        case leader(site: Int, term: Term, number: UInt64)
    }
}
