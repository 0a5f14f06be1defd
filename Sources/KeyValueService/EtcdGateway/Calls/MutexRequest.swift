import KVService
import KVStore

/// The transaction with which the Go client's `Mutex` asks for a lock:
///
///     if the key is absent: put it, empty and with a lease; return the first of the contenders' keys
///
/// If the put leaves no other key in the range, the response follows from the put alone, in whatever order it is sorted.
struct MutexRequest {
    let key: [UInt8]
    let lease: LeaseID
    let contenders: KeySelection

    init?(_ step: Step) {
        guard case .conditional(let txn) = step, txn.comparisons.count == 1, txn.success.count == 2,
            case .put(let put) = txn.success[0], case .range(let range) = txn.success[1],
            txn.comparisons[0].condition(on: put.key) == .isAbsent
        else { return nil }
        guard let lease = put.lease, put.value.isEmpty, !put.returnsPrevious, !put.keepsValue,
            range.span.contains(put.key), range.revision == nil, !range.hasFilters, !range.onlyCounts
        else { return nil }
        key = put.key
        self.lease = lease
        contenders = range.span.selection
    }

    /// Returns the transaction's result if `record`, which it has put, is the only contender.
    static func result(ofSoleContender record: KeyRecord) -> StepResult.Content {
        let steps: [StepResult.Content] = [.put(previous: nil), .range(RangeResult(records: [record], count: 1))]
        return .conditional(succeeded: true, steps.map { StepResult(content: $0, followsWrite: true) })
    }

    /// Lets the node take the lock without reads next time, if the transaction has found no other contender.
    func note(_ outcome: StepOutcome, in view: NamespaceView) {
        guard case .conditional(succeeded: true, let steps) = outcome.result.content,
            case .range(let found)? = steps.last?.content, found.count == 1
        else { return }
        view.noteSoleContender(key, among: contenders, at: outcome.timestamp)
    }
}
