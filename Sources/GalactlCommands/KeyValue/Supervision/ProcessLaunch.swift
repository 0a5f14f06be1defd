import CSpawn
import FoundationEssentials
import Glibc

/// Starts a process that inherits only the standard streams.
struct ProcessLaunch {
    let program: String
    /// Including the program's name.
    let arguments: [String]
    /// The process group to join; 0 for a new one.
    var group: pid_t = 0
    var variables: [String: String] = [:]
    /// Becomes ``WatchdogChannel/inheritedDescriptor``.
    var channel: Int32?
    var blocksSignals = false

    func start() throws(POSIXError) -> pid_t {
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        let inherited = WatchdogChannel.inheritedDescriptor
        if let channel { posix_spawn_file_actions_adddup2(&actions, channel, inherited) }
        posix_spawn_file_actions_addclosefrom_np(&actions, channel == nil ? inherited : inherited + 1)

        var attributes = posix_spawnattr_t()
        posix_spawnattr_init(&attributes)
        defer { posix_spawnattr_destroy(&attributes) }
        var signals = sigset_t()
        if blocksSignals { sigfillset(&signals) }
        posix_spawnattr_setsigmask(&attributes, &signals)
        sigemptyset(&signals)
        // galactl ignores these only for its own purposes.
        for number in [SIGPIPE] + TerminalUse.stopSignals { sigaddset(&signals, number) }
        posix_spawnattr_setsigdefault(&attributes, &signals)
        posix_spawnattr_setpgroup(&attributes, group)
        let flags = POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETPGROUP
        posix_spawnattr_setflags(&attributes, Int16(flags))

        let words: [UnsafeMutablePointer<CChar>?] = arguments.map { strdup($0) }
        let environment: [UnsafeMutablePointer<CChar>?] =
            ProcessInfo.processInfo.environment.merging(variables) { $1 }.map { strdup("\($0)=\($1)") }
        defer { for text in words + environment { free(text) } }
        var child: pid_t = 0
        let error = posix_spawnp(&child, program, &actions, &attributes, words + [nil], environment + [nil])
        guard error == 0 else { throw POSIXError(POSIXErrorCode(rawValue: error) ?? .EINVAL) }
        return child
    }
}
