import KVStore
import ModelStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

/// Runs tasks in order on the calling thread, and advances a model store's clock whenever all of them wait.
final class VirtualTime: TaskExecutor {
    private static let tick = Duration.milliseconds(10)

    let model = ModelBackend()
    private let jobs = NIOLockedValueBox<[UnownedJob]>([])
    private let sleepers = NIOLockedValueBox<[(until: Duration, continuation: CheckedContinuation<Void, Never>)]>([])

    var elapsed: Duration { .nanoseconds(model.now.nanoseconds) }

    func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        jobs.withLockedValue { $0.append(job) }
    }

    func sleep(_ duration: Duration) async throws {
        let until = elapsed + duration
        await withCheckedContinuation { continuation in sleepers.withLockedValue { $0.append((until, continuation)) } }
        try Task.checkCancellation()
    }

    func run<Value: Sendable>(
        within limit: Duration,
        _ body: @escaping @Sendable () async throws -> Value
    ) throws -> Value {
        let outcome = NIOLockedValueBox<Result<Value, any Error>?>(nil)
        Task(executorPreference: self) {
            let result: Result<Value, any Error>
            do { result = .success(try await body()) } catch { result = .failure(error) }
            outcome.withLockedValue { $0 = result }
        }
        while outcome.withLockedValue({ $0 == nil }), elapsed < limit {
            if let job = jobs.withLockedValue({ $0.isEmpty ? nil : $0.removeFirst() }) {
                job.runSynchronously(on: asUnownedTaskExecutor())
            } else {
                advance()
            }
        }
        let result = outcome.withLockedValue { $0 }
        return try require(result, "the task did not end within \(limit) of virtual time").get()
    }

    private func advance() {
        model.advance(by: Self.tick)
        let now = elapsed
        let due = sleepers.withLockedValue { sleepers in
            defer { sleepers.removeAll { $0.until <= now } }
            return sleepers.filter { $0.until <= now }
        }
        for sleeper in due { sleeper.continuation.resume() }
    }
}
