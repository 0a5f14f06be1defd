import CSpawn
import ChildProcesses
import FoundationEssentials
import Glibc

/// The process that starts the command of `galactl lock`, and stops it and all its descendants before the lease can end.
///
/// It is alone in its process group and blocks all signals, so whatever a terminal, a shell or `timeout` does to galactl
/// or to the command does not reach it. It prints nothing while the command runs, because a full pipe would block it.
struct Watchdog {
    /// The first argument with which galactl runs as a watchdog.
    static let marker = "--as-lock-watchdog"
    /// Differs from galactl's, so that killing that by name spares the watchdog.
    private static let name = "gala-watchdog"

    private let channel: WatchdogChannel
    private let terminal: TerminalUse
    private let supervisorGroup: pid_t
    private let tree: ProcessTree
    /// Readable after a child has ended or stopped.
    private let childEvents: Int32
    private var deadline: Deadline
    private var missedDeadline = false
    private var child: pid_t = 0
    private var group: pid_t = 0
    private var status: Int32?
    private var isStopped = false

    /// Starts a watchdog, which waits for its first deadline.
    static func start(
        _ command: [String],
        variables: [String: String],
        terminal: TerminalUse
    ) throws -> (id: pid_t, channel: WatchdogChannel) {
        let (own, other) = try WatchdogChannel.makePair()
        defer { withExtendedLifetime(other) {} }
        var launch = makeLaunch([name, marker, terminal.rawValue, "\(getpgrp())"] + command, variables: variables)
        // This path works even if an upgrade has replaced the executable.
        launch.program = "/proc/self/exe"
        launch.files = [.copy(of: other.descriptor, as: WatchdogChannel.inheritedDescriptor)]
        launch.blocksSignals = true
        do { return (try launch.start(), own) } catch {
            throw Failure.failed("cannot start the watchdog: \(error.reason)")
        }
    }

    /// - Parameters:
    ///   - group: The process group to join; 0 for a new one.
    ///   - variables: Additions to this process's environment.
    private static func makeLaunch(
        _ command: [String],
        group: pid_t = 0,
        variables: [String: String] = [:]
    ) -> ProcessLaunch {
        var launch = ProcessLaunch(command, environment: ProcessInfo.processInfo.environment.merging(variables) { $1 })
        launch.group = group
        // galactl ignores these only for its own purposes. Those that its caller ignores, as `nohup` does, stay ignored.
        launch.resetSignals = [SIGPIPE] + TerminalUse.stopSignals
        return launch
    }

    /// - Parameter arguments: Those after ``marker``.
    static func main(_ arguments: [String]) throws {
        let channel = WatchdogChannel(WatchdogChannel.inheritedDescriptor)
        guard arguments.count > 2, let terminal = TerminalUse(rawValue: arguments[0]), let group = pid_t(arguments[1]),
            case .deadline(let deadline)? = channel.receive(Order.self)
        else { throw Failure.usage("only galactl lock can start a watchdog") }
        _ = gala_set_process_name(name)
        var watchdog = try Watchdog(channel, terminal, supervisorGroup: group, deadline)
        channel.send(watchdog.run(Array(arguments[2...])))
    }

    private init(
        _ channel: WatchdogChannel,
        _ terminal: TerminalUse,
        supervisorGroup: pid_t,
        _ deadline: Deadline
    ) throws {
        self.channel = channel
        self.terminal = terminal
        self.supervisorGroup = supervisorGroup
        self.deadline = deadline
        tree = try ProcessTree()
        var signals = sigset_t()
        sigaddset(&signals, SIGCHLD)
        childEvents = signalfd(-1, &signals, 0)
        guard childEvents >= 0 else { throw Failure.system("cannot follow the command") }
    }

    private mutating func run(_ command: [String]) -> Report {
        missedDeadline = Deadline.now >= deadline.terminateAt
        if !missedDeadline {
            do {
                try launch(command)
                watch()
            } catch {
                printError("galactl: \(command[0]): \(error.reason)")
                status = error.code == ENOENT ? 127 : 126
            }
        }
        let isComplete = tree.killAll()
        if terminal == .handedOver { TerminalUse.giveBack(to: supervisorGroup, from: group) }
        return Report(status: status ?? 128 + SIGKILL, missedDeadline: missedDeadline, hasSurvivors: !isComplete)
    }

    private mutating func launch(_ command: [String]) throws(ProcessLaunch.Failure) {
        // A short-lived shell creates the group. As its leader, a command such as `setsid` would fork and exit at once.
        var leader = Self.makeLaunch(["/bin/sh", "-c", ":"])
        leader.blocksSignals = true
        group = terminal == .shared ? supervisorGroup : try leader.start()
        keepInForeground()
        child = try Self.makeLaunch(command, group: group).start()
    }

    /// Returns when all that is left must be killed.
    private mutating func watch() {
        while true {
            let hasChildren = ProcessTree.reap { id, change in
                guard id == child, status == nil else { return }
                if case .ended(let code) = change { status = code } else { isStopped = true }
            }
            // After SIGTERM, the steps of a script get their time to clean up even if its shell has ended.
            guard hasChildren, status == nil || missedDeadline else { return }
            let now = Deadline.now
            let isNewlyDue = !missedDeadline && now >= deadline.terminateAt
            if isNewlyDue { missedDeadline = true }
            guard now < deadline.killAt else { return }
            if isNewlyDue { terminate() }
            if isStopped { keepInForeground() }
            guard waitForEvent(until: missedDeadline ? deadline.killAt : deadline.terminateAt) else { return }
        }
    }

    /// Returns false if galactl has died.
    private mutating func waitForEvent(until time: Int) -> Bool {
        var sources = [channel.descriptor, childEvents].map { pollfd(fd: $0, events: Int16(POLLIN), revents: 0) }
        // The timeout does not count the time for which the machine is suspended.
        poll(&sources, 2, Int32(max(0, min(time - Deadline.now, 250))))
        if sources[1].revents != 0 {
            var event = signalfd_siginfo()
            _ = read(childEvents, &event, MemoryLayout<signalfd_siginfo>.size)
        }
        guard sources[0].revents != 0 else { return true }
        switch channel.receive(Order.self) {
        case .deadline(let next): if !missedDeadline { deadline = next }
        case .forward(let caught): forward(caught)
        case nil: return false
        }
        return true
    }

    private func terminate() {
        let members = tree.members
        // A stopped process handles SIGTERM only once it continues.
        for signal in [SIGTERM, SIGCONT] { for member in members { kill(member.id, signal) } }
    }

    /// Signals the command's group, and the one that a command such as `timeout` makes for itself.
    private func forward(_ caught: CaughtSignal) {
        let members = tree.members
        for target in [group, child] where members.contains(where: { $0.group == target }) {
            if target != supervisorGroup {
                kill(-target, caught.number)
            } else if !caught.isFromKeyboard {
                for member in members where member.group == target { kill(member.id, caught.number) }
            }
        }
    }

    /// Passes on the terminal if galactl has it. No shell would take it back from a stopped command, so that continues.
    private mutating func keepInForeground() {
        guard terminal == .handedOver, [supervisorGroup, group].contains(tcgetpgrp(STDIN_FILENO)) else { return }
        if tcsetpgrp(STDIN_FILENO, group) == 0 { kill(-group, SIGCONT) }
        isStopped = false
    }
}
