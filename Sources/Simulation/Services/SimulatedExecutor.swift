import Glibc  // impure: only to check the current thread

/// Runs asynchronous code in virtual time. Jobs are queued until the scheduler runs one, chosen at random. A task that
/// prefers this executor never leaves the simulation's thread, and neither do its child tasks.
///
/// Safety: confined to the simulation's single thread, which `enqueue` asserts for every job.
final class SimulatedExecutor: TaskExecutor, @unchecked Sendable {
    private var jobs: [UnownedJob] = []
    private var chance: Chance
    /// Schedules the execution of one job.
    private let wake: (@escaping () -> Void) -> Void
    private let thread = pthread_self()

    init(_ chance: Chance, wake: @escaping (@escaping () -> Void) -> Void) {
        self.chance = chance
        self.wake = wake
    }

    func enqueue(_ job: consuming ExecutorJob) {
        precondition(pthread_equal(thread, pthread_self()) != 0, "simulated code stays on its world's thread")
        jobs.append(UnownedJob(job))
        wakeOne()
    }

    /// Reschedules all queued jobs, whose wake-ups were lost with their process.
    func wakeAll() {
        for _ in jobs { wakeOne() }
    }

    /// Runs jobs until none is left.
    ///
    /// - Returns: Whether any job ran.
    func drain() -> Bool {
        guard !jobs.isEmpty else { return false }
        while !jobs.isEmpty { runOne() }
        return true
    }

    private func wakeOne() {
        wake { [weak self] in self?.runOne() }
    }

    private func runOne() {
        guard !jobs.isEmpty else { return }
        jobs.swapAt(chance.below(jobs.count), jobs.count - 1)
        jobs.removeLast().runSynchronously(on: asUnownedTaskExecutor())
    }
}
