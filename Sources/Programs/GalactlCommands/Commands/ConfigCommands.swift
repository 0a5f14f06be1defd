import ArgumentParser
import FoundationEssentials
import GalaText
import NIOHTTP1

struct ConfigCommands: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "config",
        abstract: "Show and change cluster-wide settings.",
        discussion: """
            Every node applies a change within two seconds. It wins over the node's own options and file.

            effects  run: mail, messages and webhook requests are sent.
                     hold: they are queued, and nothing is lost. This applies when the data come from another cluster.
                     Jobs that query the payment gateway about payments and refunds are held too.

            EXAMPLES
              galactl config get --all
              galactl config set log.level debug
              galactl config set effects hold --comment "The mail server is being replaced."
              galactl config history
              galactl config rollback 3
            """,
        subcommands: [Get.self, Change.self, Unset.self, History.self, Rollback.self]
    )

    private static func path(of name: String) -> String { "/v1/config/\(PercentEncoding.encode(name.utf8))" }

    /// Reads a setting, and returns the header that makes a change conditional on it.
    private static func read(
        _ name: String,
        _ cluster: ClusterConnection
    ) async throws -> (SettingView, (String, String)) {
        let now = try await cluster.request(.GET, path(of: name))
        guard let version = now.version else { throw Failure.failed("\(now.endpoint): the response has no ETag") }
        return (try now.decoded(SettingView.self), ("If-Match", "\"\(version)\""))
    }

    struct Get: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "get",
            abstract: "Show one setting, those that are set for the cluster, or all.",
            discussion: "EXAMPLES\n  galactl config get\n  galactl config get --all\n  galactl config get log.level"
        )

        @Argument(help: "The setting's name. Omit it to show effects and all that have a stored value.")
        var name: String?
        @Flag(help: "Also show the settings that have no stored value.")
        var all = false
        @OptionGroup var connection: ConnectionOptions

        func run() async throws {
            let settings: [SettingView] = try await connection.withCluster { cluster in
                guard let name else { return try await cluster.list("/v1/config") }
                return [try await cluster.request(.GET, ConfigCommands.path(of: name)).decoded(SettingView.self)]
            }
            let shown = all || name != nil ? settings : settings.filter(\.isSet)
            try SettingView.write(shown, connection.output)
            guard connection.output == .table else { return }
            if name != nil, let help = shown.first?.help { Console.write("\n\(help)\n") }
            if shown.count < settings.count {
                Console.write("\n\(settings.count - shown.count) more have no stored value: galactl config get --all\n")
            }
        }
    }

    struct Change: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "set",
            abstract: "Change a setting. It takes effect on all nodes within two seconds.",
            discussion: """
                EXAMPLES
                  galactl config set effects run
                  galactl config set http.userRequestsPerSecond 50 --comment "A client polls too often."
                  galactl config set support.hours '{"timeZone": "Europe/Berlin", "days": "MO-FR", "from": "08:00", "to": "18:00"}'
                """
        )

        private struct Body: Encodable {
            let value: SettingJSON
            let comment: String?
        }

        @Argument(help: "The setting's name.")
        var name: String
        @Argument(help: "The new value: a word, a number, true or false, or JSON.")
        var value: String
        @Option(help: "The reason for the change.")
        var comment: String?
        @Flag(help: "Set effects to run although `galactl verify` has failed, or has not passed since a recovery.")
        var force = false
        @OptionGroup var connection: ConnectionOptions

        func run() async throws {
            let setting = try await connection.withCluster { cluster in
                if name == "effects", value == "run", !force { try await Self.checkBooks(cluster) }
                return try await set(cluster)
            }
            try SettingView.write([setting], connection.output)
        }

        /// Only operators can read the verdict, and only from nodes of this release.
        private static func checkBooks(_ cluster: ClusterConnection) async throws {
            let status = try? await cluster.request(.GET, "/v1/backup").decoded(BackupStatus.self)
            let finding: String
            if let time = status?.brokenAt {
                finding = "rules were broken as of \(time)"
            } else if let time = status?.unverifiedSince {
                finding = "the books were not verified after the recovery of \(time)"
            } else {
                return
            }
            throw Failure.failed(
                "\(finding), so mail, gateway calls and payouts could be wrong. Run "
                    + "`galactl verify --last-passing`, or accept that with --force"
            )
        }

        func set(_ cluster: ClusterConnection) async throws -> SettingView {
            let (known, condition) = try await ConfigCommands.read(name, cluster)
            let body = Body(value: SettingJSON(typed: value, like: known.value), comment: comment)
            return try await cluster.request(
                .PUT,
                ConfigCommands.path(of: name),
                headers: [condition, ("Content-Type", "application/json")],
                body: [UInt8](try JSONEncoder().encode(body))
            ).decoded(SettingView.self)
        }
    }

    struct Unset: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "unset",
            abstract: "Remove a setting's stored value. Nodes return to their own value, or to the default.",
            discussion: "EXAMPLE\n  galactl config unset log.level"
        )

        @Argument(help: "The setting's name.")
        var name: String
        @OptionGroup var connection: ConnectionOptions

        func run() async throws {
            let setting = try await connection.withCluster { cluster in
                let (_, condition) = try await ConfigCommands.read(name, cluster)
                _ = try await cluster.request(.DELETE, ConfigCommands.path(of: name), headers: [condition])
                return try await ConfigCommands.read(name, cluster).0
            }
            try SettingView.write([setting], connection.output)
        }
    }

    struct History: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "history",
            abstract: "List the changes, newest first.",
            discussion: "EXAMPLES\n  galactl config history\n  galactl config history log.level --limit 5"
        )

        @Argument(help: "Only the changes of this setting.")
        var name: String?
        @Option(help: "The maximum number of changes.")
        var limit = 100
        @OptionGroup var connection: ConnectionOptions

        func validate() throws {
            guard limit >= 1 else { throw ValidationError("--limit must be at least 1.") }
        }

        func run() async throws {
            let query = name.map { "&name=\(PercentEncoding.encode($0.utf8))" } ?? ""
            let changes: [SettingChangeView] = try await connection.withCluster {
                try await $0.list("/v1/config/history", query: query, limit: limit).reportingTruncation()
            }
            guard connection.output == .table else { return try JSONOutput.write(changes) }
            Console.write(changes.isEmpty ? "no changes\n" : SettingChangeView.table(changes).text)
        }
    }

    struct Rollback: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "rollback",
            abstract: "Restore all values as they were after a version.",
            discussion: """
                The rollback is a new version, so it can be rolled back too. It neither holds nor releases effects.

                EXAMPLES
                  galactl config rollback 3 --comment "The new limits were too low."
                  galactl config rollback 0
                """
        )

        private struct Body: Encodable {
            let version: UInt32
            let comment: String?
        }

        struct Outcome: Codable {
            let version: Int
            let rollbackTo: Int
            let changes: [SettingChangeView]
        }

        @Argument(help: "A version from `galactl config history`, or 0 to remove all stored values.")
        var version: UInt32
        @Option(help: "The reason for the change.")
        var comment: String?
        @OptionGroup var connection: ConnectionOptions

        func run() async throws {
            let outcome = try await connection.withCluster { cluster in
                let body = Body(version: version, comment: comment)
                return try await cluster.post("/v1/config/rollback", body, key: UUID().uuidString).decoded(Outcome.self)
            }
            guard connection.output == .table else { return try JSONOutput.write(outcome) }
            Console.write("version \(outcome.version) restores version \(outcome.rollbackTo)")
            Console.write(
                outcome.changes.isEmpty
                    ? ": no value changed\n" : "\n\n" + SettingChangeView.table(outcome.changes).text
            )
        }
    }
}

extension ClusterConnection {
    /// Returns held effects and dead jobs. What cannot be read is left out.
    func pendingWork() async -> PendingWork {
        var waiting = PendingWork()
        if let response = try? await request(.GET, "/v1/config/effects") {
            waiting.effects = try? response.decoded(SettingView.self)
        }
        let dead = try? await JobCommands.View.list(self, status: "dead", kind: nil, limit: PendingWork.maxDeadJobs)
        waiting.deadJobs = dead?.items.count ?? 0
        return waiting
    }
}

/// Conditions that need an operator's attention.
struct PendingWork {
    static let maxDeadJobs = 1_000

    var effects: SettingView?
    /// Capped at ``maxDeadJobs``.
    var deadJobs = 0

    /// One line per condition.
    var lines: [String] {
        var lines: [String] = []
        if let effects, effects.value != "run" {
            let reason = effects.comment.map { " (\($0.onOneLine))" } ?? ""
            lines.append("mails, messages and webhook requests are held back\(reason): galactl config set effects run")
        }
        if deadJobs > 0 {
            let count = deadJobs < Self.maxDeadJobs ? "\(deadJobs)" : "at least \(deadJobs)"
            lines.append("dead jobs: \(count): galactl jobs list")
        }
        return lines
    }
}
