import ArgumentParser
import GalaText
import NIOHTTP1

struct JobCommands: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "jobs",
        abstract: "List, replay and drop background jobs.",
        subcommands: [List.self, Replay.self, Drop.self]
    )

    /// A job as returned by the API.
    struct View: Codable, Equatable {
        let id: String
        let kind: String
        let status: String
        let dueAt: String?
        let tries: Int
        let lastError: String?
        var held: Bool?

        static func list(
            _ cluster: ClusterConnection,
            status: String,
            kind: String?,
            limit: Int = .max
        ) async throws -> ListPrefix<View> {
            let query = "&status=\(status)" + (kind.map { "&kind=\(PercentEncoding.encode($0.utf8))" } ?? "")
            return try await cluster.list("/v1/jobs", query: query, limit: limit)
        }

        static func table(_ jobs: [View]) -> Table {
            Table(
                ["ID", "KIND", "DUE", "TRIES", "LAST ERROR"],
                jobs.map { job in
                    let due = job.held == true ? "held back" : job.dueAt ?? "-"
                    return [job.id, job.kind, due, String(job.tries), (job.lastError ?? "-").onOneLine]
                }
            )
        }
    }

    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list",
            abstract: "List dead or waiting jobs.",
            discussion: """
                A job is dead after many failed attempts. Check its last error, fix the cause and replay it.

                EXAMPLES
                  galactl jobs list
                  galactl jobs list --status waiting --kind mail
                """
        )

        @Option(help: "dead (retries exhausted) or waiting (due now or later).")
        var status = "dead"
        @Option(help: "Only jobs of this kind.")
        var kind: String?
        @Option(help: "The maximum number of jobs to list.")
        var limit = 100
        @OptionGroup var connection: ConnectionOptions

        func validate() throws {
            guard ["dead", "waiting"].contains(status) else {
                throw ValidationError("--status must be dead or waiting")
            }
            guard limit > 0 else { throw ValidationError("--limit must be at least 1") }
        }

        func run() async throws {
            let jobs = try await connection.withCluster { cluster in
                try await View.list(cluster, status: status, kind: kind, limit: limit).reportingTruncation()
            }
            guard connection.output == .table else { return try JSONOutput.write(jobs) }
            Console.write(jobs.isEmpty ? "no jobs are \(status)\n" : View.table(jobs).text)
        }
    }

    struct Replay: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "replay",
            abstract: "Run one job, or all dead jobs, now.",
            discussion: """
                EXAMPLES
                  galactl jobs replay 17-3-7043512345-0
                  galactl jobs replay --all --kind webhook
                """
        )

        @OptionGroup var jobs: Selection
        @OptionGroup var connection: ConnectionOptions

        func run() async throws {
            let count = try await connection.withCluster { cluster in
                try await jobs.each(cluster) {
                    _ = try await cluster.request(.POST, "/v1/jobs/\($0.percentEncoded)/replay")
                }
            }
            let done = jobs.job.map { "job \($0) is due now" } ?? "\(count) jobs are due now"
            try Done(done: done).write(connection.output)
        }
    }

    struct Drop: AsyncParsableCommand {
        private static let consequences = """
            A dropped job's work is never done: without its timer a hold never expires, and a gifts-received job takes \
            the receipt mails of up to eight gifts with it. To run a job again, use galactl jobs replay.
            """

        static let configuration = CommandConfiguration(
            commandName: "drop",
            abstract: "Remove one job, or all dead jobs, without running them.",
            discussion: """
                \(consequences)

                EXAMPLES
                  galactl jobs drop 17-3-7043512345-0
                  galactl jobs drop --all --kind webhook
                """
        )

        @OptionGroup var jobs: Selection
        @OptionGroup var confirmation: Confirmation
        @OptionGroup var connection: ConnectionOptions

        func run() async throws {
            let selected = jobs.job.map { "job \($0)" } ?? jobs.kind.map { "all dead \($0) jobs" } ?? "all dead jobs"
            try confirmation.require("\(Self.consequences)\nDrop \(selected)?")
            let count = try await connection.withCluster { cluster in
                try await jobs.each(cluster) { _ = try await cluster.request(.DELETE, "/v1/jobs/\($0.percentEncoded)") }
            }
            let done = jobs.job.map { "job \($0) is removed" } ?? "\(count) jobs are removed"
            try Done(done: done).write(connection.output)
        }
    }

    /// Selects one job or all dead jobs.
    struct Selection: ParsableArguments {
        @Argument(help: "The job ID, as shown by galactl jobs list.")
        var job: String?
        @Flag(help: "Select all dead jobs.")
        var all = false
        @Option(help: "With --all: only jobs of this kind.")
        var kind: String?

        func validate() throws {
            guard (job == nil) == all else { throw ValidationError("specify either a job ID or --all") }
            guard kind == nil || all else { throw ValidationError("--kind requires --all") }
        }

        /// Calls `body` with each selected job's ID and returns the count.
        func each(_ cluster: ClusterConnection, _ body: (String) async throws -> Void) async throws -> Int {
            if let job {
                try await body(job)
                return 1
            }
            let ids = try await View.list(cluster, status: "dead", kind: kind).items.map(\.id)
            for id in ids { try await body(id) }
            return ids.count
        }
    }
}

extension String {
    var percentEncoded: String { PercentEncoding.encode(utf8) }

    /// The string with control characters escaped, to prevent terminal injection.
    var onOneLine: String {
        unicodeScalars.map { $0.properties.generalCategory == .control ? $0.escaped(asASCII: true) : String($0) }
            .joined()
    }
}
