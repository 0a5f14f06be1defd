import ArgumentParser
import BuildInfo
package import DomainCore
@_exported public import GalactlBackup
import Glibc

/// Runs the program. The executable passes the capabilities, so that a change to one does not recompile the commands.
@MainActor
package func runGalactl(capabilities: [any Capability.Type]) async {
    await Galactl.$capabilities.withValue(capabilities) { await Galactl.main() }
}

struct Galactl: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "galactl",
        abstract: "Inspect and administer a Gala cluster.",
        discussion: """
            Commands work through any node; unreachable nodes are skipped. The token comes from --token, --token-file, \
            GALA_TOKEN, ./var/admin.json or /etc/gala/admin.json.

            Exit codes: 0 success, 1 failure, 2 usage error, 3 no node could be reached.

            EXAMPLES
              galactl status
              galactl kv put greeting hello && galactl kv get greeting
              galactl --help kv scan
            """,
        version: BuildInfo.summary(of: "galactl"),
        subcommands: [
            Setup.self, Status.self, Top.self, NodeCommands.self, PartitionCommands.self, LeaderCommands.self,
            KeyValueCommands.self, WatchCommand.self, LeaseCommands.self, LockCommand.self, LockCommands.self,
            NamespaceCommands.self, APIKeyCommands.self,
            UserCommands.self, JobCommands.self, ConfigCommands.self, CertificateCommands.self, UpgradeCommands.self,
            Doctor.self, Verify.self, LedgerCommands.self, PayoutCommands.self, DebtCommands.self, EventCommands.self,
            OrganizerCommands.self, SecurityLogCommand.self,
            MailCommands.self, Inbound.self, BackupCommands.self, ClockCommands.self,
        ]
    )

    /// Set by ``runGalactl(capabilities:)``: the parser creates the commands, so they cannot be given it.
    @TaskLocal static var capabilities: [any Capability.Type] = []

    @MainActor
    static func main() async {
        do {
            let arguments = ProcessArguments.current
            if arguments.first == Watchdog.marker { return try Watchdog.main(Array(arguments.dropFirst())) }
            var command = try parseAsRoot(LeadingOptions.moved(arguments))
            if var command = command as? any AsyncParsableCommand {
                try await command.run()
            } else {
                try command.run()
            }
        } catch let failure as Failure {
            printError("galactl: \(failure)")
            Glibc.exit(failure.exitCode)
        } catch {
            guard exitCode(for: error) == .validationFailure else { exit(withError: error) }
            printError(fullMessage(for: error))
            Glibc.exit(2)
        }
    }
}
