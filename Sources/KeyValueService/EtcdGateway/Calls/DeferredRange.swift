import KVService
import KVStore

/// A transaction that puts keys and then asks for the first key of a range, as the Go client's `Mutex` does.
///
/// With the range in their read sets, all contenders for a lock would conflict. But no write depends on it, and it must
/// see exactly the state that the commit leaves. Each commit has its own timestamp, so a snapshot at that timestamp gives
/// the same result. Only a range that cannot be invalid or too large is deferred, because that must undo the puts.
///
/// If the range cannot be read after the commit, the client gets a timeout, which tells it that the outcome is unknown.
struct DeferredRange {
    /// The transaction without the range.
    let transaction: Step
    private let range: RangeRequest

    init?(_ step: Step, in view: NamespaceView) {
        guard case .conditional(let txn) = step, case .range(let range)? = txn.success.last,
            !range.span.isOneKey, range.limit == 1, range.revision == nil,
            (try? view.scope.check(overlapping: range.span.selection)) != nil
        else { return nil }
        let puts = Array(txn.success.dropLast())
        guard !puts.isEmpty, puts.allSatisfy(\.isPutWithoutResult) else { return nil }
        self.range = range
        transaction = .conditional(Conditional(txn, success: puts))
    }

    /// Adds the range to the outcome of ``transaction``, if its comparisons have held.
    func complete(_ outcome: inout StepOutcome, in view: NamespaceView) async throws {
        guard case .conditional(succeeded: true, let puts) = outcome.result.content else { return }
        // The puts return nothing, and the read must not wait for credit while it holds some.
        outcome.memory = []
        let timestamp = outcome.timestamp
        // Any other error would imply that nothing has changed.
        guard let (found, memory) = try? await retryingDuringOutage({ try await read(at: timestamp, in: view) }) else {
            throw EtcdError.timedOut
        }
        let results = puts + [StepResult(content: .range(found), followsWrite: true)]
        outcome.result = StepResult(content: .conditional(succeeded: true, results), followsWrite: true)
        outcome.memory = memory
    }

    private func read(at timestamp: Timestamp, in view: NamespaceView) async throws -> (RangeResult, [Share]) {
        try await Holding.waiting(in: view) { holding in
            let found = try await view.read(afterTransactionAt: timestamp) { source in
                try await RangeReader(request: range, source: source, holding: holding).read()
            }
            return (found, holding.memory)
        }
    }
}

extension Conditional {
    fileprivate init(_ other: Conditional, success: [Step]) {
        comparisons = other.comparisons
        self.success = success
        failure = other.failure
    }
}

extension Step {
    fileprivate var isPutWithoutResult: Bool { if case .put(let put) = self { !put.returnsPrevious } else { false } }
}
