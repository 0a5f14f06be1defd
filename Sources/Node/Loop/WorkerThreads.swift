import DequeModule
import KVStore

/// Threads that run blocking jobs off the loop. They start when they are first needed. A single one runs its jobs in
/// order.
final class WorkerThreads: Sendable {
    /// Avoids a reabstraction thunk per closure, as in ``LoopThread``.
    private struct Job {
        let run: () -> Void
    }

    private struct Queue {
        var jobs: Deque<Job> = []
        var runningJobs = 0
        var threads: [NamedThread] = []
        var isEnding = false
    }

    let maxCount: Int
    private let name: String
    private let queue = Monitor(Queue())

    init(name: String, maxCount: Int = 1) {
        self.name = name
        self.maxCount = maxCount
    }

    /// Enqueues a job. See ``Moved`` for the rules on captured state.
    func perform(_ job: @escaping () -> Void) {
        queue.withLock { queue in
            queue.jobs.append(Job(run: job))
            if queue.threads.count < min(maxCount, queue.runningJobs + queue.jobs.count) {
                queue.threads.append(NamedThread(name) { [self] in runJobs() })
            }
        }
        queue.signal()
    }

    /// Finishes all queued jobs and joins the threads.
    func end() {
        let threads = queue.withLock { queue in
            queue.isEnding = true
            return queue.threads
        }
        for _ in threads { queue.signal() }
        for thread in threads { thread.join() }
    }

    private func runJobs() {
        while let job = next() {
            job.value.run()
            queue.withLock { $0.runningJobs -= 1 }
        }
    }

    private func next() -> Moved<Job>? {
        let job: Moved<Job>?? = queue.wait { queue, _ in
            guard let job = queue.jobs.popFirst() else { return queue.isEnding ? .some(nil) : nil }
            queue.runningJobs += 1
            return .some(Moved(job))
        }
        return job ?? nil
    }
}
