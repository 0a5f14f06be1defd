import Raft

/// Coordinates one attempt of a transaction, on the node that received it. A pure state machine: events in, actions
/// out.
///
///     one partition        commitOnce ──▶ result
///                            └── failed, but a copy may be in flight ──▶ fence at the primary ──▶ result
///     several partitions   prepare the others ──▶ commitOnce at the primary, fenced likewise ──▶ result
///                                                    └──▶ resolve the others ──▶ settle
///
/// With locks or without writes, the primary prepares too:
///
///                          prepare in parallel ──▶ timestamp ──▶ commit at the primary ──▶ result
///                                                                      └──▶ resolve the others ──▶ settle
///
/// **Results.** `committed` only if the primary's partition has confirmed it. `conflict` or `refused` only if no commit
/// was sent, every copy is accounted for, or a recorded rollback fences all copies. Otherwise `unknown` on timeout.
///
/// **Cleanup.** Participants with intents are sent the outcome until they acknowledge it or the node gives up. After
/// that, any transaction that meets an intent resolves it by querying the primary.
///
/// **Why the primary does not prepare.** The store is bound by the processor, and a prepared key is written three
/// times: as an intent, as a version and as the intent's deletion. Validating and committing the primary in one entry
/// makes a transaction in two partitions take three log entries instead of five. In return, a conflict at the primary
/// is found only after the others have prepared, so another partition's refusal may be reported in its place. Parallel
/// commits would save a round of latency, but no work.
struct Coordinator: Hashable {
    let attempt: TransactionAttempt
    /// The draft, until `begin` moves it into the requests.
    private var draft: TransactionDraft
    /// See ``TransactionDraft/isShared``.
    private let isShared: Bool
    private var phase = Phase.routing
    private var parts: [Part] = []
    private var primary: [UInt8] = []
    private var home = PartitionID(0)
    /// The request that follows the prepares, if the primary does not prepare.
    private var primaryCommit: OneRoundRequest?
    private var hasReported = false
    /// Whether a commit request was sent and its outcome is unknown.
    private var mayHaveCommitted = false
    /// The outcome, once it is decided.
    private var fate: TransactionFate?
    /// The error to report once it is certain that no copy can commit.
    private var tentativeError = TransactionError.unknown
    private(set) var rounds = 0

    /// One partition's share.
    struct Part: Hashable {
        let partition: PartitionID
        let epoch: UInt64
        /// A key of the share, by which its partition can be found again.
        let anchor: [UInt8]
        let draft: TransactionDraft
        var state = State.idle

        enum State: Hashable {
            case idle
            case asked
            case prepared
            case resolved
        }
    }

    private enum Phase: Hashable {
        case routing
        case oneRound
        case barring
        case preparing
        case fetching
        case committing(TransactionCommit)
        /// The primary commit has been sent.
        case deciding
        /// The primary commit has failed, but a copy may have committed or may still do so.
        case fencingPrimary
        /// The caller has its result, and the participants are being notified.
        case resolving
        case settling
        case over
    }

    /// An action for the runtime. A request is retried until it gets a response, unless the coordinator ends.
    enum Action: Hashable {
        /// Send a request to a partition's leader, then call ``Coordinator/received(_:by:isCertain:)``.
        case send(PartitionID, PartitionRequest)
        /// Fetch a timestamp, then call ``Coordinator/fetched(_:)``.
        case fetchTimestamp
        /// Deliver the result to the caller.
        case finish(Outcome)
        /// Discard the coordinator.
        case end
    }

    /// The result for the caller.
    enum Outcome: Hashable, Sendable {
        case committed(Timestamp)
        case failed(TransactionError)
    }

    init(_ draft: TransactionDraft, _ attempt: TransactionAttempt) {
        self.draft = draft
        self.attempt = attempt
        isShared = draft.isShared
    }

    var isOver: Bool { phase == .over }

    // MARK: Start

    /// Whether the primary must prepare like the other partitions. Read it before the attempt begins.
    var primaryMustPrepare: Bool { attempt.primary != nil || draft.changes.isEmpty }

    /// Starts the attempt on the partitions of the draft's keys.
    ///
    /// - Parameters:
    ///   - home: The partition of the key returned by ``primary(of:_:_:)``.
    ///   - mintedAt: The local replica's applied index; see ``Command/mintedAt``.
    ///   - expires: The time after which other transactions may abort the attempt.
    ///   - deadline: The latest allowed commit timestamp.
    ///   - primaryPrepares: Must be true if ``primaryMustPrepare`` is. Otherwise it only costs a round.
    mutating func begin(
        _ shares: [Part],
        home: PartitionID,
        mintedAt: LogIndex,
        expires: Timestamp,
        deadline: Timestamp,
        primaryPrepares: Bool
    ) -> [Action] {
        precondition(phase == .routing && !shares.isEmpty, "an attempt must begin once, with at least one share")
        precondition(shares.contains { $0.partition == home }, "the primary's partition must participate")
        defer { draft = TransactionDraft() }
        self.home = home
        primary = Self.primary(of: draft, attempt, shares)
        if shares.count == 1, attempt.primary == nil {
            phase = .oneRound
            mayHaveCommitted = true
            rounds = 1
            let request = OneRoundRequest(
                id: attempt.id,
                age: attempt.age,
                mintedAt: mintedAt,
                epoch: shares[0].epoch,
                deadline: deadline,
                draft: draft
            )
            return [.send(shares[0].partition, .commitOnce(request))]
        }
        parts = shares
        phase = .preparing
        rounds = 1
        var actions: [Action] = []
        for index in parts.indices {
            if parts[index].partition == home, !primaryPrepares {
                primaryCommit = primaryCommit(of: parts[index], deadline: deadline)
                continue
            }
            if parts[index].draft.isEmpty, parts[index].partition != home || attempt.primary != nil {
                // The partition already holds the attempt's locks, and there is nothing to add.
                parts[index].state = .prepared
                continue
            }
            parts[index].state = .asked
            let prepare = TransactionPrepare(
                epoch: parts[index].epoch,
                id: attempt.id,
                age: attempt.age,
                step: UInt32(attempt.locked.count),
                primary: primary,
                floor: .zero,
                expires: expires,
                deadline: deadline,
                draft: parts[index].draft
            )
            actions.append(.send(parts[index].partition, .prepare(prepare)))
        }
        if actions.isEmpty { return allPrepared() }
        return actions
    }

    private func primaryCommit(of part: Part, deadline: Timestamp) -> OneRoundRequest {
        precondition(part.anchor == primary, "the participants must look for the record where the primary writes it")
        return OneRoundRequest(
            id: attempt.id,
            age: attempt.age,
            mintedAt: .zero,
            epoch: part.epoch,
            deadline: deadline,
            draft: OneRoundDraft(part.draft),
            participants: parts.filter { $0.partition != home }.map(\.anchor)
        )
    }

    /// Returns the key under which the attempt's record is stored, if it gets one.
    ///
    /// Without locks, the primary is the share with the most writes, because its writes need no intents. Other nodes
    /// never derive the primary: each prepare names it.
    static func primary(of draft: TransactionDraft, _ attempt: TransactionAttempt, _ shares: [Part]) -> [UInt8] {
        if let locked = attempt.primary { return locked }
        guard !draft.changes.isEmpty, let largest = shares.min(by: isBetterPrimary) else { return draft.primary }
        return largest.anchor
    }

    private static func isBetterPrimary(_ share: Part, than other: Part) -> Bool {
        let surplus = share.draft.changes.count - other.draft.changes.count
        return surplus == 0 ? KeyOrder.compare(share.anchor, other.anchor) < 0 : surplus > 0
    }

    // MARK: Responses

    /// Handles a partition leader's final response to the current step.
    ///
    /// - Parameter isCertain: False if other copies of the request were sent and their outcome is unknown.
    mutating func received(
        _ response: PartitionResponse,
        by partition: PartitionID,
        isCertain: Bool
    ) -> [Action] {
        switch phase {
        case .routing, .fetching, .over: []
        case .oneRound: handleOneRoundResponse(response, isCertain: isCertain)
        case .barring: handleFenceResponse(response)
        case .preparing: handlePrepareResponse(response, by: partition)
        case .committing: handleCommitResponse(response)
        case .deciding: handlePrimaryResponse(response, isCertain: isCertain)
        case .fencingPrimary: handlePrimaryFenceResponse(response)
        case .resolving: handleResolveResponse(response, by: partition)
        case .settling: finished()
        }
    }

    private mutating func handleOneRoundResponse(_ response: PartitionResponse, isCertain: Bool) -> [Action] {
        switch response {
        case .outcome(.committed(let timestamp)):
            return finished(with: .committed(timestamp))
        case .outcome(.refused), .outcome(.tooLate), .outcome(.tooOld), .outcome(.outdated), .outcome(.wrongPartition):
            // This was applied after all earlier copies, and no later copy can commit.
            return report(.failed(failure(of: response))) + finished()
        case .expired:
            return report(.failed(.unknown)) + finished()
        case _ where isShared && response.mayConcernOneKey:
            // The puts will be sent alone, so no duplicate of their draft may commit later on a restarted node.
            tentativeError = .interrupted
            return fence()
        default:
            if isCertain { return report(.failed(failure(of: response))) + finished() }
            tentativeError = failure(of: response)
            return fence()
        }
    }

    /// Records a rollback that keeps any copies still in flight from committing.
    private mutating func fence() -> [Action] {
        phase = .barring
        return [.send(home, .decide(attempt.id, primary: primary, mustEnd: true))]
    }

    private mutating func handleFenceResponse(_ response: PartitionResponse) -> [Action] {
        switch response {
        case .outcome(.committed(let timestamp)): return report(.committed(timestamp)) + finished()
        case .outcome(.rolledBack):
            return report(.failed(tentativeError == .unknown ? .noLeader : tentativeError)) + finished()
        default: return report(.failed(.unknown)) + finished()
        }
    }

    private mutating func handlePrepareResponse(_ response: PartitionResponse, by partition: PartitionID) -> [Action] {
        guard let index = parts.firstIndex(where: { $0.partition == partition }) else { return [] }
        guard case .outcome(.prepared) = response else {
            return report(.failed(failure(of: response))) + rollBack()
        }
        parts[index].state = .prepared
        return parts.allSatisfy { $0.state != .asked } ? allPrepared() : []
    }

    private mutating func allPrepared() -> [Action] {
        guard let primaryCommit else {
            phase = .fetching
            return [.fetchTimestamp]
        }
        phase = .deciding
        mayHaveCommitted = true
        rounds += 1
        return [.send(home, .commitOnce(primaryCommit))]
    }

    /// The primary cannot see a rollback elsewhere, so none is sent while a copy of its request may commit.
    private mutating func handlePrimaryResponse(_ response: PartitionResponse, isCertain: Bool) -> [Action] {
        if case .outcome(.committed) = response { return handleCommitResponse(response) }
        tentativeError = failure(of: response)
        switch response {
        case .outcome(.rolledBack): return primaryFailed()
        case .outcome(.refused), .outcome(.outdated), .outcome(.tooOld), .outcome(.tooLate):
            // Only these causes are permanent. After any other, a duplicate could commit on a restarted node.
            if isCertain { return primaryFailed() }
        default: break
        }
        phase = .fencingPrimary
        return [.send(home, .decide(attempt.id, primary: primary, mustEnd: true))]
    }

    private mutating func handlePrimaryFenceResponse(_ response: PartitionResponse) -> [Action] {
        switch response {
        case .outcome(.committed): return handleCommitResponse(response)
        case .outcome(.rolledBack): return primaryFailed()
        default: return finished(with: .failed(.unknown))
        }
    }

    private mutating func primaryFailed() -> [Action] {
        mayHaveCommitted = false
        return report(.failed(tentativeError)) + rollBack()
    }

    /// Handles the commit timestamp, which was fetched after all parts were prepared.
    mutating func fetched(_ timestamp: Timestamp) -> [Action] {
        guard phase == .fetching else { return [] }
        guard let epoch = parts.first(where: { $0.partition == home })?.epoch else {
            preconditionFailure("the primary's partition must participate")
        }
        let commit = TransactionCommit(
            epoch: epoch,
            id: attempt.id,
            primary: primary,
            timestamp: timestamp,
            participants: parts.filter { $0.partition != home }.map(\.anchor)
        )
        phase = .committing(commit)
        mayHaveCommitted = true
        rounds += 1
        return [.send(home, .commit(commit))]
    }

    private mutating func handleCommitResponse(_ response: PartitionResponse) -> [Action] {
        switch response {
        case .outcome(.committed(let timestamp)):
            mayHaveCommitted = false
            fate = .committed(timestamp)
            if let index = parts.firstIndex(where: { $0.partition == home }) { parts[index].state = .resolved }
            return report(.committed(timestamp)) + resolve()
        case .outcome(.rolledBack), .outcome(.tooLate), .outcome(.tooOld):
            mayHaveCommitted = false
            return report(.failed(.interrupted)) + rollBack()
        default:
            // The commit was not evaluated. Other transactions will resolve the intents through the primary.
            return report(.failed(.unknown)) + finished()
        }
    }

    /// Handles the caller's timeout. Cleanup continues, so that leftover intents do not block other transactions.
    mutating func timeOut(why: TransactionError = .interrupted) -> [Action] {
        guard !hasReported else { return [] }
        switch phase {
        case .routing: return report(.failed(why)) + finished()
        case .oneRound, .barring: return report(.failed(.unknown)) + finished()
        case .preparing, .fetching: return report(.failed(why)) + rollBack()
        case .committing, .deciding, .fencingPrimary: return report(.failed(.unknown))
        case .resolving, .settling, .over: return []
        }
    }

    /// Ends the attempt, abandoning any remaining cleanup.
    mutating func giveUp() -> [Action] {
        if phase == .over { return [] }
        return (hasReported ? [] : report(.failed(mayHaveCommitted ? .unknown : .stopping))) + finished()
    }

    // MARK: Cleanup

    private mutating func rollBack() -> [Action] {
        fate = .rolledBack
        return resolve()
    }

    /// Sends the outcome to every participant that may hold intents.
    private mutating func resolve() -> [Action] {
        guard let fate else { preconditionFailure("the outcome must be decided before it is resolved") }
        phase = .resolving
        var actions: [Action] = []
        for part in parts where part.state != .resolved && part.state != .idle {
            actions.append(.send(part.partition, .resolve(attempt.id, anchor: part.anchor, fate)))
        }
        return actions.isEmpty ? settle() : actions
    }

    private mutating func handleResolveResponse(_ response: PartitionResponse, by partition: PartitionID) -> [Action] {
        guard let index = parts.firstIndex(where: { $0.partition == partition }) else { return [] }
        // After any other response, intents may remain, so the record must not be settled.
        guard case .outcome(.done) = response else { return finished() }
        parts[index].state = .resolved
        guard parts.allSatisfy({ $0.state == .resolved || $0.state == .idle }) else { return [] }
        return settle()
    }

    private mutating func settle() -> [Action] {
        guard case .committed = fate else { return finished() }
        phase = .settling
        return [.send(home, .settle(attempt.id, primary: primary))]
    }

    /// Delivers the result at most once. An outcome learned later matters only to the participants.
    private mutating func report(_ result: Outcome) -> [Action] {
        if hasReported { return [] }
        hasReported = true
        return [.finish(result)]
    }

    private mutating func finished() -> [Action] {
        phase = .over
        return [.end]
    }

    /// Delivers the result, unless that has already happened, and ends the attempt.
    private mutating func finished(with result: Outcome) -> [Action] {
        if hasReported { return finished() }
        hasReported = true
        phase = .over
        return [.finish(result), .end]
    }

    private func failure(of response: PartitionResponse) -> TransactionError {
        switch response {
        case .outcome(let outcome): failure(of: outcome)
        case .died(let key), .timedOut(let key): .conflict(key: key)
        case .moved: .noLeader
        case .overloaded: .overloaded
        case .diskFull, .copiesTooMuch: .diskFull
        case .invalid(let error): .invalid(error)
        case .unreadable(let text): .unreadable(text)
        case .tooOld: .snapshotTooOld
        case .expired, .timestamps, .entries, .revised, .needsTimestamp, .page, .changes, .bounds, .sizes: .unknown
        }
    }

    private func failure(of outcome: TransactionOutcome) -> TransactionError {
        switch outcome {
        case .refused(let refusal, let key): .refused(refusal, key: key)
        case .outdated(let key), .blocked(let key, _), .needsNewerTimestamp(let key): .conflict(key: key)
        case .tooOld: .snapshotTooOld
        case .wrongPartition, .wrongTerm, .tooLate, .rolledBack, .pending, .committed, .prepared, .done: .interrupted
        }
    }
}

extension PartitionResponse {
    /// Whether a leader has refused a request without its log, for a reason that one of the keys may have caused.
    fileprivate var mayConcernOneKey: Bool {
        switch self {
        case .died, .timedOut, .copiesTooMuch, .unreadable: true
        default: false
        }
    }
}

extension TransactionDraft {
    /// The key under which a partition records this draft: the smallest written key or, without writes, the smallest
    /// key used.
    var primary: [UInt8] {
        if let ends { return changes[ends.least].key }
        let keys = reads + checks.map(\.key) + ranges.map(\.lower)
        return keys.min { KeyOrder.compare($0, $1) < 0 } ?? []
    }

    /// The indexes of the changes with the smallest and the largest key; nil if there are no changes.
    var ends: (least: Int, greatest: Int)? {
        if changes.isEmpty { return nil }
        var least = 0
        var greatest = 0
        for index in changes.indices.dropFirst() {
            // The changes are usually sorted.
            if KeyOrder.compare(changes[greatest].key, changes[index].key) < 0 {
                greatest = index
            } else if KeyOrder.compare(changes[index].key, changes[least].key) < 0 {
                least = index
            }
        }
        return (least, greatest)
    }

    var isEmpty: Bool { reads.isEmpty && ranges.isEmpty && checks.isEmpty && changes.isEmpty }
}
