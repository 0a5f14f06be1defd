import FoundationEssentials
import Glibc

/// A program that runs with this one's environment, standard output and standard error.
struct ChildProcess {
    private static let pollInterval = Duration.milliseconds(200)

    private let id: pid_t

    init(_ command: [String]) throws(Failure) {
        // The child would inherit that this program ignores or blocks the signals that it handles.
        var all = sigset_t()
        var none = sigset_t()
        sigfillset(&all)
        sigemptyset(&none)
        var attributes = posix_spawnattr_t()
        posix_spawnattr_init(&attributes)
        defer { posix_spawnattr_destroy(&attributes) }
        posix_spawnattr_setsigdefault(&attributes, &all)
        posix_spawnattr_setsigmask(&attributes, &none)
        posix_spawnattr_setflags(&attributes, Int16(POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK))
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        posix_spawn_file_actions_addopen(&actions, 0, "/dev/null", O_RDONLY, 0)
        let environment = ProcessInfo.processInfo.environment
        let arguments: [UnsafeMutablePointer<CChar>?] = command.map { strdup($0) }
        let variables: [UnsafeMutablePointer<CChar>?] = environment.map { strdup("\($0.key)=\($0.value)") }
        defer { for text in arguments + variables { free(text) } }
        var child: pid_t = 0
        let error = posix_spawnp(&child, command[0], &actions, &attributes, arguments + [nil], variables + [nil])
        guard error == 0 else { throw .failed("\(command[0]) cannot be started: \(String(cString: strerror(error)))") }
        id = child
    }

    /// Waits for the program's end, and returns whether it has exited with 0. Cancelling the task asks it to end.
    func succeeds() async -> Bool {
        var status: Int32 = -1
        while waitpid(id, &status, WNOHANG) == 0 {
            guard (try? await Task.sleep(for: Self.pollInterval)) == nil else { continue }
            kill(id, SIGTERM)
            _ = try? await blocking { [id] in waitpid(id, nil, 0) }
            return false
        }
        return status == 0
    }
}
