import ChildProcesses
import FoundationEssentials
import Glibc

/// The process of one of the ``ScheduledChecks``. It has this program's environment, standard output and standard error.
struct CheckProcess {
    private static let pollInterval = Duration.milliseconds(200)

    private let id: pid_t

    init(_ command: [String]) throws(Failure) {
        var launch = ProcessLaunch(command, environment: ProcessInfo.processInfo.environment)
        launch.files = [.reading("/dev/null", as: 0)]
        do { id = try launch.start() } catch { throw .failed("\(command[0]) cannot be started: \(error.reason)") }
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
