import Raft

/// A request to a partition's leader, retried across leader changes until it gets a response or times out.
final class LeaderRequest {
    let number: UInt64
    let partition: PartitionID
    /// The partition that the requester named. The request may have followed its key to another one.
    var addressee: PartitionID
    let lastTick: Int
    /// The trace id of the client request.
    let trace: String?
    let requester: Requester
    /// Whether this is a timestamp request, whose response comes promptly or not at all.
    let isForTimestamps: Bool
    /// Whether this is a read or scan, which can carry a ``ReadWitness``.
    let isRead: Bool
    /// An application's reads may queue behind its own large ones, and each copy would add to that queue.
    let minResendFactor: Int
    /// Whether the request is needed to finish a transaction in progress.
    let endsTransaction: Bool
    /// Whether a client waits for the request, and would rather hear of full disks than wait for space.
    let failsOnFullDisks: Bool
    private var content: Content
    /// Whether the requester has been given the result.
    var isOver = false
    /// The target of the current copy; nil if none is in flight.
    var sentTo: NodeID?
    /// The number of the current try.
    var trial = 0
    /// Whether the outcome of every copy sent so far is known.
    var isCertain = true
    /// The leader hint from the last redirect.
    var hint: NodeID?
    /// The number of consecutive tries that failed without a leader hint.
    var failures = 0
    /// The last failure, which is reported on timeout.
    var timeoutResult = PartitionResponse.moved(to: nil, mayHappen: false)

    /// The recipient of the response, and of whether all copies are accounted for.
    enum Requester {
        /// An attempt that this node is coordinating.
        case attempt(RunningAttempt)
        case caller((PartitionResponse, Bool) -> Void)
    }

    private enum Content {
        case request(PartitionRequest)
        /// The encoded form, kept after a remote send. It is one allocation, whereas a decoded transaction has many.
        case bytes([UInt8])
    }

    init(
        _ number: UInt64,
        to partition: PartitionID,
        _ request: PartitionRequest,
        lastTick: Int,
        trace: String?,
        for requester: Requester
    ) {
        self.number = number
        self.partition = partition
        addressee = partition
        self.lastTick = lastTick
        self.trace = trace
        self.requester = requester
        isForTimestamps = if case .timestamps = request { true } else { false }
        isRead =
            switch request {
            case .read, .revisionRead, .scan: true
            case .changes(let changes): changes.findsBounds
            default: false
            }
        minResendFactor = request.readsNamespace ? 4 : 1
        endsTransaction = request.endsTransaction
        failsOnFullDisks =
            switch request {
            case .read, .revisionRead, .scan, .commitOnce, .prepare: true
            case .timestamps, .changes, .watch, .commit, .resolve, .decide, .settle: false
            }
        content = .request(request)
    }

    /// Returns the decoded request, for a local leader.
    func request() throws(FieldError) -> PartitionRequest {
        switch content {
        case .request(let request): request
        case .bytes(let bytes): try PartitionRequest(encoded: bytes)
        }
    }

    /// Returns the encoded request, for a remote leader.
    func encoded() throws(FieldError) -> [UInt8] {
        switch content {
        case .request(let request):
            let bytes = try request.encoded()
            content = .bytes(bytes)
            return bytes
        case .bytes(let bytes): return bytes
        }
    }
}

extension Transactions {
    /// Sends a request to a partition's leader. `reply` is called once, with the response and whether all copies are
    /// accounted for.
    func send(
        _ request: PartitionRequest,
        to partition: PartitionID,
        until lastTick: Int,
        reply: @escaping (PartitionResponse, Bool) -> Void
    ) {
        send(request, to: partition, until: lastTick, for: .caller(reply))
    }

    func send(
        _ request: PartitionRequest,
        to partition: PartitionID,
        until lastTick: Int,
        for requester: LeaderRequest.Requester
    ) {
        lastSend += 1
        let send = LeaderRequest(
            lastSend,
            to: partition,
            request,
            lastTick: lastTick,
            trace: loop.trace,
            for: requester
        )
        sends[lastSend] = send
        trySend(send)
    }

    func trySend(_ send: LeaderRequest) {
        send.trial += 1
        if send.trial > 1 { counts.retries += 1 }
        if send.trial > 1, loop.hasMerged(send.partition) { return leaveMergedPartition(send) }
        send.sentTo = nil
        let leader = send.hint ?? loop.leader(of: send.partition)
        send.hint = nil
        // A leader may still serve reads, so every request gets one try.
        if send.trial > 1, send.failsOnFullDisks, loop.store.lacksSpace(for: .upkeep, in: send.partition) {
            return finish(send, .diskFull)
        }
        guard let leader else {
            // A notice triggers a retry as soon as there is a leader. Polling on every tick would add load when the
            // cluster can least afford it.
            return setAlarm(max(1, min(options.resendTicks, send.lastTick - loop.ticks)), send)
        }
        send.sentTo = leader
        let trial = send.trial
        do throws(FieldError) {
            if leader == loop.node {
                let request = try send.request()
                return serve(request, of: send.partition, from: leader, for: .send(send, trial: trial))
            }
            setAlarm(options.resendTicks * max(send.minResendFactor, min(trial, Self.maxResendFactor)), send)
            let bytes = try send.encoded()
            let witness = send.isRead ? loop.store.witness(for: send.partition) : nil
            loop.ask(
                leader,
                about: send.partition,
                witness?.prefixed(to: bytes) ?? bytes,
                timeoutTicks: timeoutTicks(of: send),
                trace: send.trace,
                for: .send(send, trial: trial)
            )
        } catch {
            finish(send, .invalid(error))
        }
    }

    /// Returns the timeout of one try, in ticks. It is longer for requests that may wait for other transactions.
    private func timeoutTicks(of send: LeaderRequest) -> Int {
        if send.isForTimestamps { return max(5, options.resendTicks / 4) }
        return max(1, min(send.lastTick - loop.ticks, options.participant.timeoutTicks) + options.resendTicks)
    }

    /// Handles the response to one copy. Nil means that the copy's outcome will never be known.
    func handleResponse(_ send: LeaderRequest, trial: Int, _ response: PartitionResponse?) {
        // Any copy of a read has a valid result. Without it, reads that take longer than the resend interval would
        // never finish.
        guard !send.isOver, send.trial == trial || response?.isReadResult == true else { return }
        switch response {
        case nil:
            send.isCertain = false
        case .moved(let hint, let mayHappen)?:
            if mayHappen { send.isCertain = false }
            send.hint = hint.flatMap { $0 == send.sentTo ? nil : $0 }
        case .overloaded?:
            send.timeoutResult = .overloaded
        case .diskFull? where send.endsTransaction || loop.hasQuorumWithSpace(send.partition):
            // Keep retrying: a node with free space may soon lead, and readers wait for the end of a transaction.
            send.timeoutResult = .diskFull
        case .outcome(.wrongPartition(let epoch))?:
            // This node's routing table may be stale.
            loop.learnEpoch(epoch, of: send.partition)
            return reroute(send, epoch: epoch)
        case let response?:
            return finish(send, response)
        }
        send.sentTo = nil
        send.failures = send.hint == nil ? send.failures + 1 : 0
        var wait = send.hint == nil ? 1 << min(send.failures - 1, Self.maxBackoffDoublings) : 1
        // Requests that were refused together, such as those for the ranges of one call, would be refused together again.
        wait -= Int(send.number % UInt64(wait / 2 + 1))
        setAlarm(max(1, min(wait, send.lastTick - loop.ticks)), send)
    }

    /// Delivers the response under the request's trace id, so that follow-up requests inherit it.
    func finish(_ send: LeaderRequest, _ response: PartitionResponse) {
        send.isOver = true
        sends[send.number] = nil
        loop.withTrace(send.trace) {
            switch send.requester {
            case .attempt(let attempt):
                carryOut(attempt) { $0.received(response, by: send.addressee, isCertain: send.isCertain) }
            case .caller(let reply): reply(response, send.isCertain)
            }
        }
    }

    /// The backoff after consecutive failures is capped at two to this power, in ticks.
    private static var maxBackoffDoublings: Int { 4 }

    private func setAlarm(_ ticks: Int, _ send: LeaderRequest) {
        alarms.insert(Alarm(tick: loop.ticks + ticks, send: send.number, trial: send.trial))
    }

    /// The resend interval is capped at this multiple of the initial one.
    private static var maxResendFactor: Int { 8 }

    /// Retries refused and overdue requests, and fails those that have timed out.
    func continueSends() {
        while let alarm = alarms.min, alarm.tick <= loop.ticks {
            alarms.removeMin()
            guard let send = sends[alarm.send], send.trial == alarm.trial else { continue }
            let isOver = loop.ticks >= send.lastTick
            if send.sentTo != nil {
                // The copy or its response may be lost. If it is only blocked, the new copy will block as well.
                if isOver { continue }
                send.isCertain = false
                trySend(send)
            } else if isOver {
                finish(send, send.timeoutResult)
            } else {
                trySend(send)
            }
        }
    }

    /// Resends requests after a leader change, since the previous leader is unlikely to respond.
    func retrySends(of partition: PartitionID) {
        if sends.isEmpty { return }
        guard let leader = loop.leader(of: partition) else { return }
        for number in sends.keys.sorted() {
            guard let send = sends[number], send.partition == partition, send.sentTo != leader else { continue }
            if send.sentTo != nil { send.isCertain = false }
            trySend(send)
        }
    }
}

extension PartitionResponse {
    fileprivate var isReadResult: Bool {
        switch self {
        case .entries, .revised, .needsTimestamp, .page, .bounds, .sizes: true
        default: false
        }
    }
}

extension PartitionRequest {
    /// Whether the request is needed to finish a transaction in progress.
    fileprivate var endsTransaction: Bool {
        switch self {
        case .commit, .resolve, .decide, .settle: true
        case .timestamps, .read, .revisionRead, .scan, .changes, .watch, .commitOnce, .prepare: false
        }
    }
}
