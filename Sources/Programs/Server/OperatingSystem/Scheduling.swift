import Glibc
import NIOCore

/// Thread scheduling settings. They matter only when CPUs are scarce, where they reduce context switches and enlarge
/// batches.
enum Scheduling {
    /// Linux's `SCHED_BATCH`: a thread that wakes up takes a free processor, but does not interrupt a running thread.
    private static let batchPolicy: Int32 = 3

    /// Call once, before starting other threads, which inherit the policy. Settings chosen by the operator are kept.
    static func prepare() {
        if sched_getscheduler(0) == SCHED_OTHER {
            var parameters = sched_param()
            // A failure only makes the node slightly slower.
            _ = sched_setscheduler(0, batchPolicy, &parameters)
        }
        if getenv("NIO_SINGLETON_GROUP_LOOP_COUNT") == nil {
            // These are the HTTP threads. The main loop needs a processor, too.
            NIOSingletons.groupLoopCountSuggestion = max(1, System.coreCount - 1)
        }
    }
}
