internal import KVStore
internal import Synchronization  // impure: locks only

/// Lets the reads of a namespace that arrive during one request for its revision share the next request. The first
/// caller of a batch makes it for the others. It begins after all of them have arrived, so they stay linearizable.
final class RevisionReader: Sendable {
    private typealias Caller = CheckedContinuation<Signal, Never>

    private enum Signal {
        case finished(Result<Present, any Error>)
        case lead(others: [Caller], keys: [[UInt8]])
    }

    private struct State {
        var queue: [Caller] = []
        var keys: [[UInt8]] = []
        var isReading = false
        var since: Timestamp?
        var isPrepared = false
    }

    private static let maxQueued = 20_000

    private let state = Mutex(State())

    /// ``HistoryRecord/since``, once this node has read it. It does not change within an epoch.
    var since: Timestamp? {
        get { state.withLock { $0.since } }
        set { state.withLock { $0.since = newValue } }
    }

    /// Whether this node has completed ``NamespaceView/prepareHistory()``.
    var isPrepared: Bool {
        get { state.withLock { $0.isPrepared } }
        set { state.withLock { $0.isPrepared = newValue } }
    }

    /// - Parameter keys: Stored keys to prefetch, together with those of the other callers in the batch.
    func share(keys: [[UInt8]], _ read: () async throws -> Present) async throws -> Present {
        let signal = await withCheckedContinuation { (caller: Caller) in
            let immediate: Signal? = state.withLock { state in
                guard exchange(&state.isReading, with: true) else { return .lead(others: [], keys: keys) }
                guard state.queue.count < Self.maxQueued else {
                    return .finished(.failure(TransactionError.overloaded))
                }
                state.queue.append(caller)
                state.keys += keys
                return nil
            }
            if let immediate { caller.resume(returning: immediate) }
        }
        switch signal {
        case .finished(let result): return try result.get()
        case .lead(let others, let keys): return try await lead(others, prefetching: keys, read).get()
        }
    }

    private func lead(
        _ others: [Caller],
        prefetching keys: [[UInt8]],
        _ read: () async throws -> Present
    ) async -> Result<Present, any Error> {
        var result: Result<Present, any Error>
        do { result = .success(try await ReadScope.outside(read)) } catch { result = .failure(error) }
        let (next, nextKeys) = state.withLock { state in
            state.isReading = !state.queue.isEmpty
            return (exchange(&state.queue, with: []), exchange(&state.keys, with: []))
        }
        next.first?.resume(returning: .lead(others: Array(next.dropFirst()), keys: nextKeys))
        if keys.count > 1, case .success(let present) = result { result = .success(await present.prefetching(keys)) }
        for caller in others { caller.resume(returning: .finished(result)) }
        return result
    }
}
