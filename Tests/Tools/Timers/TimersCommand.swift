import ArgumentParser
import Domain
import EmbeddedNode
import GalaNode
import KVStore
import Logging

/// Fills a cluster's store with timers, for `Benchmarks/HTTP/timers.py`.
///
/// It runs as one of the cluster's nodes, instead of that node's `gala`, and writes jobs by ordinary transactions: the
/// result resembles years of use. The other nodes must be running.
@main
struct TimersCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "job-timers",
        abstract: "Write timers into the store of a stopped node's cluster.",
        discussion: """
            Stop one node, run this with its configuration, and start the node again.

            EXAMPLES
              job-timers --config node1.json --idle 1000000
              job-timers --config node1.json --users users.txt --each 50 --due 1790000000000
            """
    )

    @Option(help: "Configuration file of the stopped node that this tool replaces.")
    var config: String
    @Option(help: "Number of timers to write that are due in a year or later.")
    var idle = 0
    @Option(help: "A file with one user id per line. Each user gets notifications when the timers are due.")
    var users: String?
    @Option(help: "Number of timers per user.")
    var each = 1
    @Option(help: "Due time of these timers, in milliseconds since 1970.")
    var due: UInt64?

    func validate() throws {
        guard idle >= 0, each > 0 else { throw ValidationError("--idle must be at least 0 and --each at least 1") }
        guard (users == nil) == (due == nil) else { throw ValidationError("--users and --due must be given together") }
    }

    func run() async throws {
        let names = try users.map { try NodeFile.text(of: $0).split(separator: "\n") } ?? []
        let ids = names.compactMap { UserID(String($0)) }
        guard ids.count == names.count else { throw ValidationError("--users: every line must be a user id") }
        LoggingSystem.bootstrap { label in
            var handler = StreamLogHandler.standardError(label: label)
            handler.logLevel = .warning
            return handler
        }
        let node = try await NodeFile(path: config).start(Logger(label: "job-timers"))
        do {
            let writer = TimerWriter(Database(node))
            try await writer.waitForTime()
            try await writer.writeIdle(idle)
            if let due { try await writer.write(for: ids, each: each, due: Instant(milliseconds: due)) }
        } catch {
            await node.stop()
            throw error
        }
        await node.stop()
        print("wrote \(idle + ids.count * each) timers")
    }
}
