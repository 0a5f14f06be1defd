import DomainAPIKeys
import KVService
import KVStore

extension EtcdAPI {
    /// Serves a call on keys, whose `body` has been decoded as `step`.
    func reply(to step: Step, _ call: Call, _ body: Body) async throws -> Reply {
        switch step {
        case .range(let request): try await range(request, call, body)
        case .delete(let request) where !request.span.isOneKey: try await deleteRange(request, call, body)
        default: try await run(step, call, body)
        }
    }

    /// Returns the response to a request for which ``RangeRequest/readsOneValue`` holds.
    func reply(to request: RangeRequest, record: KeyRecord?, revision: Timestamp, _ holding: Holding) throws -> Reply {
        let found = try RangeResult(ofOneKey: record, request, holding, ownRevision: .max)
        return Reply(answer: found.answer(after: header(revision)), memory: holding.memory)
    }

    /// Returns the response to a step that has committed a write.
    func answer(_ content: StepResult.Content, committedAt revision: Timestamp) -> Answer {
        StepResult(content: content, followsWrite: true).answer(header: header(revision), revision: revision)
    }

    private func range(_ request: RangeRequest, _ call: Call, _ body: Body) async throws -> Reply {
        try Step.range(request).validate()
        let view = try await open(call, for: [.read]).view
        return try await retryingDuringContention {
            try await Holding.waiting(in: view) { try await read(request, body, in: view, holding: $0) }
        }
    }

    private func read(
        _ request: RangeRequest,
        _ body: Body,
        in view: NamespaceView,
        holding: Holding
    ) async throws -> Reply {
        if request.readsOneValue {
            let (record, revision) = try await view.record(of: request.span.key)
            return try reply(to: request, record: record, revision: revision, holding)
        }
        return try await view.read(at: request.revision) { source, revision in
            guard let snapshot = source.snapshot else { preconditionFailure("a read must have a snapshot") }
            var reader = RangeReader(request: request, source: source, holding: holding)
            reader.counts = counts.list(request.span, in: view, at: request.revision ?? revision)
            if case .protobuf = body { reader.mayStream = true }
            let found = try await reader.read()
            let answer = found.answer(after: header(revision))
            guard let unread = found.unread else { return Reply(answer: answer, memory: holding.memory) }
            let remainder = RangeRemainder(request, unread, in: view, at: snapshot, credit: holding.credit)
            return Reply(answer: answer, memory: holding.reservations, remainder: remainder)
        }
    }

    func run(_ step: Step, _ call: Call, _ body: Body) async throws -> Reply {
        try step.validate()
        let view = try await open(call, for: step.scopes).view
        if let answer = try await retryingDuringContention({ try await putWithoutReading(step, in: view) }) {
            return Reply(answer: answer)
        }
        let deferred = DeferredRange(step, in: view)
        let bytes = body.sizeBytes + 256 * step.size
        var outcome = try await evaluateInTurn(deferred?.transaction ?? step, in: view, bytes: bytes)
        try await deferred?.complete(&outcome, in: view)
        MutexRequest(step)?.note(outcome, in: view)
        let result = outcome.result
        let timestamp = outcome.timestamp
        let revision = result.followsWrite ? timestamp : try await view.revision(at: timestamp)
        return Reply(answer: result.answer(header: header(revision), revision: revision), memory: outcome.memory)
    }

    func waitForBodyCredit(bytes: Int, of call: Call) async throws -> Share {
        try await open(call, for: []).view.shares.waitForBodyCredit(bytes: bytes)
    }

    func compact(_ call: Call, _ body: Body) async throws -> Answer {
        // Reads below the revision fail at once, and its history is always collected in the background.
        let (revision, _) = try body.read { (try $0.integer(1, "revision"), try $0.flag(2, "physical")) }
        let view = try await open(call, for: [.write]).view
        return header(try await view.compact(to: Timestamp(UInt64(clamping: revision))))
    }

    /// Serves a plain put, or one that depends only on its key's last revision, as Kubernetes' do, in one round trip.
    ///
    /// - Returns: Nil if nothing has changed, and the step must be evaluated.
    private func putWithoutReading(_ step: Step, in view: NamespaceView) async throws -> Answer? {
        var content = StepResult.Content.put(previous: nil)
        let revision: Timestamp?
        switch step {
        case .put(let put) where put.isPlain: revision = try await view.putWithoutReading(put.value, at: put.key)
        case .conditional(let txn) where txn.comparisons.count == 1 && txn.success.count == 1:
            guard case .put(let put) = txn.success[0], put.isPlain,
                let condition = txn.comparisons[0].condition(on: put.key)
            else { return nil }
            revision = try await view.putWithoutReading(put.value, at: put.key, if: condition)
            content = .conditional(succeeded: true, [StepResult(content: content, followsWrite: true)])
        default: return nil
        }
        return revision.map { answer(content, committedAt: $0) }
    }

    private func evaluateInTurn(_ step: Step, in view: NamespaceView, bytes: Int) async throws -> StepOutcome {
        guard let key = step.contendedKey else { return try await evaluate(step, in: view, bytes: bytes) }
        return try await turns.take(key, of: view.namespace.id) { try await evaluate(step, in: view, bytes: bytes) }
    }

    private func evaluate(_ step: Step, in view: NamespaceView, bytes: Int) async throws -> StepOutcome {
        try await retryingDuringContention {
            try await Holding.waiting(in: view) { holding in
                var limit = AttemptLimit()
                let (result, timestamp) = try await view.transact(bytes: bytes, reading: step.maxValuesRead) {
                    transaction in
                    try limit.beginAttempt()
                    return try await Evaluation(transaction: transaction, holding: holding).run(step)
                }
                return StepOutcome(result: result, timestamp: timestamp, memory: holding.memory)
            }
        }
    }
}
