import Synchronization

/// The result of a task, for any number of callers. Unlike `Task.value`, waiting ends as soon as the caller is
/// cancelled, so that a feed can end in the middle of a long poll.
final class SharedResult<Value: Sendable>: Sendable {
    private typealias Waiter = CheckedContinuation<Value, any Error>

    private struct State {
        var result: Result<Value, any Error>?
        var waiters: [Int: Waiter] = [:]
        var lastNumber = 0
    }

    private let state = Mutex(State())

    init(_ work: @escaping @Sendable () async throws -> Value) {
        Task {
            do { finish(.success(try await work())) } catch { finish(.failure(error)) }
        }
    }

    var value: Value {
        get async throws {
            let number = state.withLock { state in
                state.lastNumber += 1
                return state.lastNumber
            }
            return try await withTaskCancellationHandler {
                try await withCheckedThrowingContinuation { add($0, as: number) }
            } onCancel: {
                state.withLock { $0.waiters.removeValue(forKey: number) }?.resume(throwing: CancellationError())
            }
        }
    }

    private func add(_ waiter: Waiter, as number: Int) {
        let known = state.withLock { state -> Result<Value, any Error>? in
            if Task.isCancelled { return .failure(CancellationError()) }
            if state.result == nil { state.waiters[number] = waiter }
            return state.result
        }
        if let known { waiter.resume(with: known) }
    }

    private func finish(_ result: Result<Value, any Error>) {
        let waiters = state.withLock { state in
            state.result = result
            defer { state.waiters = [:] }
            return state.waiters
        }
        for waiter in waiters.values { waiter.resume(with: result) }
    }
}
