import Dispatch
import Glibc
import Synchronization

/// Runs a command under a ``Watchdog``, and sends that the lease's deadlines and this process's signals.
///
///     galactl ──▶ watchdog ──▶ command ──▶ its descendants
///
/// The watchdog stops the command if this process is suspended or dies, and this process does so if the watchdog dies.
final class Supervisor: Sendable {
    private struct State {
        var channel: WatchdogChannel?
        var hasStarted = false
        var interruption: Int32 = 0
        var report: Watchdog.Report?
    }

    private let state = Mutex(State())

    /// The signal that came before the command was started, or 0.
    var interruption: Int32 { state.withLock { $0.interruption } }

    /// Nil unless the command has ended.
    var report: Watchdog.Report? { state.withLock { $0.report } }

    /// Passes signals on to the command. One that comes earlier prevents the start, and calls `beforeStart`.
    func forwardSignals(beforeStart: @escaping @Sendable () -> Void) throws {
        try CaughtSignal.handle([SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGUSR1, SIGUSR2]) { [self] caught in
            let isEarly = state.withLock { state in
                state.channel?.send(Watchdog.Order.forward(caught))
                if !state.hasStarted { state.interruption = caught.number }
                return !state.hasStarted
            }
            if isEarly { beforeStart() }
        }
    }

    /// Returns once the command and its descendants have ended.
    ///
    /// - Parameters:
    ///   - grace: The time from SIGTERM to SIGKILL.
    ///   - deadline: Returns the time of SIGTERM. It is polled, and called at once after a cancellation.
    func run(
        _ command: [String],
        variables: [String: String],
        grace: Duration,
        deadline: @escaping @Sendable () -> ContinuousClock.Instant
    ) async throws -> Watchdog.Report {
        let terminal = TerminalUse.current
        // Otherwise a key would suspend only the renewals, and not the command.
        if terminal != .shared { for number in TerminalUse.stopSignals { signal(number, SIG_IGN) } }
        signal(SIGCHLD, SIG_DFL)
        // A shell that has replaced itself by this program may have left it children.
        let tree = try ProcessTree(sparingPresentChildren: true)
        let (watchdog, channel) = try state.withLock { state in
            if state.interruption != 0 || Task.isCancelled { throw CancellationError() }
            let started = try Watchdog.start(command, variables: variables, terminal: terminal)
            started.channel.send(Watchdog.Order.deadline(.init(deadline(), grace: grace)))
            state.hasStarted = true
            state.channel = started.channel
            return started
        }
        @Sendable func sendDeadline() {
            // The lock keeps the deadlines in order.
            state.withLock { $0.channel?.send(Watchdog.Order.deadline(.init(deadline(), grace: grace))) }
        }
        let updates = Task {
            while (try? await Task.sleep(for: min(grace / 10, .seconds(1)))) != nil { sendDeadline() }
        }
        await withTaskCancellationHandler(operation: { await Self.wait(for: watchdog) }, onCancel: sendDeadline)
        updates.cancel()
        let report = channel.receive(Watchdog.Report.self) ?? Self.takeOver(tree, terminal)
        state.withLock {
            $0.channel = nil
            $0.report = report
        }
        return report
    }

    private static func wait(for watchdog: pid_t) async {
        await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
            DispatchQueue(label: "supervisor").async {
                var status: Int32 = 0
                while true {
                    let result = waitpid(watchdog, &status, WUNTRACED)
                    if result < 0, errno == EINTR { continue }
                    guard result > 0, WaitStatus(status) == .stopped else { return continuation.resume() }
                    kill(watchdog, SIGCONT)
                }
            }
        }
    }

    private static func takeOver(_ tree: ProcessTree, _ terminal: TerminalUse) -> Watchdog.Report {
        let isComplete = tree.killAll()
        if terminal == .handedOver { TerminalUse.giveBack(to: getpgrp(), from: nil) }
        printError("galactl: the watchdog has died, so the command was killed")
        return Watchdog.Report(status: 128 + SIGKILL, missedDeadline: false, hasSurvivors: !isComplete)
    }
}
