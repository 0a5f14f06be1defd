import Glibc
import NIOCore

/// How a node's threads share the processors. Both choices matter only where processors are scarce: they save changes of
/// threads, and make batches larger.
enum Scheduling {
    /// Linux's `SCHED_BATCH`: a thread that wakes up takes a free processor, but does not interrupt a running thread.
    private static let batchPolicy: Int32 = 3

    /// To be called once, before other threads start, which inherit the policy. What an operator has chosen stays.
    static func prepare() {
        if sched_getscheduler(0) == SCHED_OTHER {
            var parameters = sched_param()
            // If the system refuses, the node is only a little slower.
            _ = sched_setscheduler(0, batchPolicy, &parameters)
        }
        if getenv("NIO_SINGLETON_GROUP_LOOP_COUNT") == nil {
            // These are the HTTP threads. The main loop needs a processor, too.
            NIOSingletons.groupLoopCountSuggestion = max(1, System.coreCount - 1)
        }
    }
}
