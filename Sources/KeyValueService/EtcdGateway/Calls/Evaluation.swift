import KVService
import KVStore

/// Runs a step in one transaction, in etcd's order:
///
/// 1. All comparisons, also nested ones, see the state before the transaction, and choose the steps.
/// 2. The chosen puts are checked, and then the chosen ranges.
/// 3. The steps run. Each sees the writes of those before it.
struct Evaluation {
    private indirect enum Chosen {
        case step(Step)
        case branch(succeeded: Bool, [Chosen])

        var steps: [Step] {
            switch self {
            case .step(let step): [step]
            case .branch(_, let chosen): chosen.flatMap(\.steps)
            }
        }
    }

    let transaction: RecordTransaction
    let holding: Holding

    func run(_ step: Step) async throws -> StepResult {
        holding.release()
        let chosen = try await choose(step)
        let steps = chosen.steps
        let unread = unreadKeys(of: steps)
        try await transaction.prefetch(steps.compactMap(\.singleKey).filter { !unread.contains($0.key) })
        for case .put(let put) in steps {
            if put.keepsValue || put.keepsLease, try await get(put.key, .metadata) == nil {
                throw EtcdError.keyNotFound
            }
            if let lease = put.lease { try await transaction.require(lease) }
        }
        for case .range(let range) in steps {
            if let past = range.revision, try await past > transaction.start() { throw EtcdError.futureRevision }
        }
        return try await run(chosen, unread: unread)
    }

    /// Returns the keys that the steps put and need not read.
    private func unreadKeys(of steps: [Step]) -> Set<[UInt8]> {
        var keys = Set<[UInt8]>()
        for case .put(let put) in steps where put.isPlain { keys.insert(put.key) }
        for case .range(let range) in steps { keys.subtract(keys.filter(range.span.contains)) }
        return keys
    }

    private func choose(_ step: Step) async throws -> Chosen {
        guard case .conditional(let txn) = step else { return .step(step) }
        try await transaction.prefetch(txn.comparisons.filter(\.span.isOneKey).map { ($0.span.key, nil) })
        var succeeded = true
        for comparison in txn.comparisons where succeeded {
            var isEmpty = true
            try await read(comparison.span, comparison.content) { page in
                isEmpty = isEmpty && page.isEmpty
                succeeded = succeeded && page.allSatisfy(comparison.holds)
            }
            if isEmpty { succeeded = comparison.holds(for: nil) }
        }
        var chosen: [Chosen] = []
        for step in succeeded ? txn.success : txn.failure { chosen.append(try await choose(step)) }
        return .branch(succeeded: succeeded, chosen)
    }

    private func run(_ chosen: Chosen, unread: Set<[UInt8]>) async throws -> StepResult {
        let content: StepResult.Content
        switch chosen {
        case .step(.range(let request)): content = try await range(request)
        case .step(.put(let request)) where unread.contains(request.key):
            try transaction.putWithoutReading(request.value, at: request.key)
            content = .put(previous: nil)
        case .step(.put(let request)): content = try await put(request)
        case .step(.delete(let request)): content = try await delete(request)
        case .step(.conditional), .step(.missing): preconditionFailure("a step must be validated and chosen")
        case .branch(let succeeded, let steps):
            var results: [StepResult] = []
            for step in steps { results.append(try await run(step, unread: unread)) }
            content = .conditional(succeeded: succeeded, results)
        }
        return StepResult(content: content, followsWrite: transaction.hasWrites)
    }

    private func range(_ request: RangeRequest) async throws -> StepResult.Content {
        let source = try await transaction.records(at: request.revision)
        // The commit's timestamp is not known yet, but is later than any revision that the client knows.
        let own = try await transaction.start().next
        return .range(
            try await RangeReader(request: request, source: source, holding: holding, ownRevision: own).read()
        )
    }

    private func put(_ request: PutRequest) async throws -> StepResult.Content {
        let current = try await get(request.key, request.keepsValue || request.returnsPrevious ? .values : .metadata)
        _ = try await transaction.put(
            request.keepsValue ? current?.value ?? [] : request.value,
            at: request.key,
            lease: request.keepsLease ? current?.lease : request.lease
        )
        guard request.returnsPrevious, let previous = current else { return .put(previous: nil) }
        try holding.add([previous])
        return .put(previous: previous)
    }

    private func delete(_ request: DeleteRequest) async throws -> StepResult.Content {
        var records: [KeyRecord] = []
        try await read(request.span, request.returnsPrevious ? .values : .metadata) { page in
            guard records.count + page.count <= ServiceLimits.rangeKeys else {
                throw ServiceError(
                    .limitExceeded,
                    "A transaction deletes at most \(ServiceLimits.rangeKeys) keys. Send the DeleteRange by itself."
                )
            }
            if request.returnsPrevious { try holding.add(page) }
            records += page
        }
        for record in records { try transaction.delete(record) }
        return .delete(count: records.count, previous: request.returnsPrevious ? records : [])
    }

    private func read(
        _ span: KeySpan,
        _ content: RecordSource.Content,
        _ body: ([KeyRecord]) throws -> Void
    ) async throws {
        guard span.isOneKey else { return try await transaction.records(at: nil).scan(span.selection, content, body) }
        if let record = try await get(span.key, content) { try body([record]) }
    }

    private func get(_ key: [UInt8], _ content: RecordSource.Content) async throws -> KeyRecord? {
        let record = try await transaction.records(at: nil).get(key, content)
        if let record { try holding.keep(record) }
        return record
    }
}
