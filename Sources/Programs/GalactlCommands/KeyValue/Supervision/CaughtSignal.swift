import Dispatch
import Glibc
import Synchronization

/// A signal with its origin, which Dispatch's signal sources do not report.
struct CaughtSignal: BitwiseCopyable {
    let number: Int32
    /// Whether a terminal has sent it to the whole process group.
    let isFromKeyboard: Bool

    /// The pipe to which the signal handler writes.
    private static let output = Atomic<Int32>(-1)

    /// Calls `handler` on another thread, for the rest of the process's life.
    static func handle(_ numbers: [Int32], _ handler: @escaping @Sendable (CaughtSignal) -> Void) throws {
        var ends: [Int32] = [0, 0]
        guard pipe(&ends) == 0, fcntl(ends[1], F_SETFL, O_NONBLOCK) == 0 else {
            throw Failure.system("cannot create a pipe")
        }
        output.store(ends[1], ordering: .sequentiallyConsistent)
        DispatchQueue(label: "signals").async { [input = ends[0]] in
            var code: Int32 = 0
            while read(input, &code, 4) == 4 { handler(CaughtSignal(number: abs(code), isFromKeyboard: code < 0)) }
        }
        var action = sigaction()
        action.sa_flags = SA_SIGINFO | SA_RESTART
        action.__sigaction_handler.sa_sigaction = { number, info, _ in
            let savedErrno = errno
            // Only the kernel's codes are positive.
            let isFromKeyboard = (number == SIGINT || number == SIGQUIT) && info?.pointee.si_code ?? 0 > 0
            var code = isFromKeyboard ? -number : number
            _ = write(CaughtSignal.output.load(ordering: .sequentiallyConsistent), &code, 4)
            errno = savedErrno
        }
        // As under nohup, a signal that was ignored stays so.
        for number in numbers where !isIgnored(number) { sigaction(number, &action, nil) }
    }

    private static func isIgnored(_ number: Int32) -> Bool {
        var present = sigaction()
        sigaction(number, nil, &present)
        return unsafeBitCast(present.__sigaction_handler, to: Int.self) == unsafeBitCast(SIG_IGN, to: Int.self)
    }
}
