import ArgumentParser
import FoundationEssentials
import GalaClient
import Glibc

struct LockCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "lock",
        abstract: "Run a command while holding a lock.",
        usage: "galactl lock <name> [<options>] -- <command> ...",
        discussion: """
            Waits for the lock in order of arrival. The command gets GALA_LOCK_TOKEN, the fencing token, and \
            GALA_LOCK_NAME and GALA_LOCK_LEASE. Signals are forwarded to its process group, and all processes that it \
            leaves behind are killed before the lock is released.

            If the lease is not renewed, a watchdog sends the command and all its descendants SIGTERM after 80 % of the \
            TTL and SIGKILL after 90 %, before anybody else can get the lock. It does so even while galactl is \
            suspended, and kills them at once if galactl dies.

            Exit codes: the command's; 75 if --wait has passed; 76 if the lock was lost; 126 or 127 if the command \
            cannot be started.

            EXAMPLES
              galactl lock nightly-report --namespace shop -- ./report.sh
              galactl lock migration --namespace shop --wait 0 -- sh -c './migrate --fence "$GALA_LOCK_TOKEN"'
            """
    )

    private static let notAcquired: Int32 = 75
    private static let lost: Int32 = 76

    @Argument(help: "The lock's name.")
    var name: String
    @Argument(parsing: .postTerminator, help: "The command and its arguments, after --.")
    var command: [String] = []
    @Option(help: ArgumentHelp("How long the lock outlives a holder that has failed.", valueName: "seconds"))
    var ttl = 15
    @Option(
        help: ArgumentHelp("Give up if the lock is not free in this time. Default: no limit.", valueName: "seconds")
    )
    var wait: UInt32?
    @Option(help: "The holder's name, shown to other clients. Default: the host name and process ID.")
    var value: String?
    @OptionGroup var namespace: NamespaceOptions
    @OptionGroup var connection: ConnectionOptions

    func validate() throws {
        guard !command.isEmpty else { throw ValidationError("name a command: galactl lock NAME -- COMMAND") }
        guard (1...86_400).contains(ttl) else { throw ValidationError("--ttl must be from 1 to 86400") }
    }

    func run() async throws {
        let status = try await namespace.withClient(connection) { client in
            let supervisor = Supervisor()
            // The command must not start before the handlers are in place.
            let (ready, begin) = AsyncStream<Never>.makeStream()
            let work = Task {
                for await _ in ready {}
                return try await hold(client, supervisor)
            }
            defer { work.cancel() }
            try supervisor.forwardSignals(beforeStart: work.cancel)
            begin.finish()
            do {
                let report = try await work.value
                return report.missedDeadline ? reportLoss(report, reason: "A renewal came too late.") : report.status
            } catch is CancellationError {
                return 128 + supervisor.interruption
            } catch let error as ClientError where error.code == .lockHeld {
                printError("galactl: \(name) is held by another client")
                return Self.notAcquired
            } catch let error as ClientError where error.code == .leaseLost {
                return reportLoss(supervisor.report, reason: error.message)
            }
        }
        Glibc.exit(status)
    }

    private func reportLoss(_ report: Watchdog.Report?, reason: String) -> Int32 {
        let effect = report?.hasSurvivors == true ? "could not stop all of the command" : "stopped the command"
        printError("galactl: lost \(name), and \(effect). \(reason)")
        return Self.lost
    }

    private func hold(_ client: KeyValueClient, _ supervisor: Supervisor) async throws -> Watchdog.Report {
        let holder = ByteString(value ?? "\(ProcessInfo.processInfo.hostName):\(getpid())")
        return try await client.withLock(name, value: holder, ttlSeconds: ttl, timeout: wait.map { .seconds($0) }) {
            lock in
            let variables = [
                "GALA_LOCK_NAME": lock.name, "GALA_LOCK_TOKEN": "\(lock.token)", "GALA_LOCK_LEASE": lock.lease.id,
            ]
            return try await supervisor.run(command, variables: variables, grace: lock.lease.margin / 2) {
                lock.lease.validUntil
            }
        }
    }
}
