import ArgumentParser
import Glibc

/// Fault injection on real processes: a cluster of nodes as they are shipped, each in a network of its own, driven over
/// HTTP alone, while a seed decides the faults.
///
///     chaos ── HTTP ──▶ node 1   node 2   node 3 …      each: its own process, network namespace, data directory
///       │                  └────────┼────────┘
///       │                        bridge                 all in one namespace of processes, mounts and networks,
///       └── signals, firewall rules, links              which the kernel clears away with the harness
@main
struct Chaos: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "chaos",
        abstract: "Runs a cluster of real processes under faults and checks the client histories.",
        discussion: """
            Exit codes: 0, passed; 1, a check failed; 2, the harness itself failed; 3, the run is void because it \
            exercised too little to be conclusive.

            Examples:
              chaos --seconds 60 --seed 7
              chaos gifts
              chaos rolling
              chaos snapshot
              chaos abuse
            """,
        subcommands: [
            RunCommand.self, BankCommand.self, GiftsCommand.self, RollingCommand.self, SnapshotCommand.self,
            AbuseCommand.self,
        ],
        defaultSubcommand: RunCommand.self
    )
}

/// The codes that the harness exits with besides 0.
enum Exit {
    /// The cluster violated a guarantee.
    static let violation = ExitCode(1)
    /// The harness failed, which implies nothing about the cluster.
    static let harnessError = ExitCode(2)
    /// Too little was exercised for a conclusion.
    static let void = ExitCode(3)
}

/// A failure of the harness itself.
struct HarnessError: Error, CustomStringConvertible {
    let description: String

    init(_ description: String) { self.description = description }
}

/// A guarantee that the cluster violated.
struct Violation: Error, CustomStringConvertible {
    let description: String

    init(_ description: String) { self.description = description }
}

/// Prints a line without buffering, even to a pipe.
func say(_ text: String) { Files.writeAll(text + "\n", to: STDOUT_FILENO) }

func printError(_ text: String) { Files.writeAll(text + "\n", to: STDERR_FILENO) }
