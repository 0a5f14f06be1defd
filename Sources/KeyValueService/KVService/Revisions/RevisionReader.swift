import KVStore
import Synchronization  // impure: locks only

/// Lets the reads of a namespace that arrive during one read of its revision share the next one. The first caller of
/// a batch reads for the others. It begins after all of them have arrived, so they stay linearizable.
final class RevisionReader: Sendable {
    private typealias Caller = CheckedContinuation<Signal, Never>

    private enum Signal {
        case finished(Result<Present, any Error>)
        case lead(others: [Caller])
    }

    private struct State {
        var queue: [Caller] = []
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

    func present(of view: NamespaceView) async throws -> Present {
        let signal = await withCheckedContinuation { (caller: Caller) in
            let immediate: Signal? = state.withLock { state in
                guard exchange(&state.isReading, with: true) else { return .lead(others: []) }
                guard state.queue.count < Self.maxQueued else {
                    return .finished(.failure(TransactionError.overloaded))
                }
                state.queue.append(caller)
                return nil
            }
            if let immediate { caller.resume(returning: immediate) }
        }
        switch signal {
        case .finished(let result): return try result.get()
        case .lead(let others): return try await lead(others, in: view).get()
        }
    }

    private func lead(_ others: [Caller], in view: NamespaceView) async -> Result<Present, any Error> {
        let result: Result<Present, any Error>
        do {
            result = .success(try await ReadScope.outside { try await read(view) })
        } catch {
            result = .failure(error)
        }
        for caller in others { caller.resume(returning: .finished(result)) }
        return result
    }

    private func read(_ view: NamespaceView) async throws -> Present {
        defer { startNextBatch() }
        let snapshot = try await view.database.snapshot()
        try await view.confirmExists()
        return Present(snapshot: snapshot, revision: try await view.revision(at: snapshot.timestamp))
    }

    private func startNextBatch() {
        let next = state.withLock { state in
            state.isReading = !state.queue.isEmpty
            return exchange(&state.queue, with: [])
        }
        next.first?.resume(returning: .lead(others: Array(next.dropFirst())))
    }
}
