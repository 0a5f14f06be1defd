import ArgumentParser
import GalaClient
import NIOHTTP1

struct NamespaceRow: TableRow {
    struct Usage: Codable {
        let bytes: Int64
        let liveBytes: Int64
        let keyBytes: Int64?
        let leaseBytes: Int64?
        let lockBytes: Int64?
        let historyBytes: Int64?
        let outcomeBytes: Int64?
        let keys: Int64
        let leases: Int64
        let lockRequests: Int64
        let measuredAt: String?
    }

    static let heading = ["NAME", "KEYS", "BYTES", "QUOTA", "LEASES", "LOCK REQUESTS", "MAX LEASE", "STATE"]

    let id: String
    let name: String
    let quotaBytes: Int64
    let outcomeQuotaBytes: Int64?
    let maxLeaseSeconds: Int64
    let keyMetadata: Bool?
    let createdAt: String
    let waitsUntil: String?
    let usage: Usage

    var cells: [String] {
        let state = waitsUntil.map { "waits until \($0)" } ?? (usage.bytes > quotaBytes ? "over quota" : "ok")
        let numbers = [usage.keys, usage.bytes, quotaBytes, usage.leases, usage.lockRequests].map { String($0) }
        return [name] + numbers + ["\(maxLeaseSeconds) s", state]
    }
}

struct NamespaceCommands: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "namespace",
        abstract: "Manage the namespaces in which applications keep their keys.",
        subcommands: [Create.self, List.self, Show.self, Change.self, Delete.self, Resume.self]
    )

    struct Limits: ParsableArguments {
        @Option(help: ArgumentHelp("The quota, which includes history. At first 1 GiB.", valueName: "bytes"))
        var quotaBytes: Int64?
        @Option(
            help: ArgumentHelp(
                "The maximum TTL of a lease. At first 3600, or 3660 with key metadata.",
                valueName: "seconds"
            )
        )
        var maxLeaseSeconds: Int64?

        var members: JSONObject { ["quotaBytes": quotaBytes, "maxLeaseSeconds": maxLeaseSeconds] }
    }

    struct Target: ParsableArguments {
        @Argument(help: "The namespace's name.")
        var name: String
        @OptionGroup var connection: ConnectionOptions

        func show(_ method: HTTPMethod, _ suffix: String = "", _ body: JSONObject? = nil) async throws {
            try await connection.request(method, NamespaceOptions.path(of: name) + suffix, body)
                .decoded(NamespaceRow.self).write(connection.output)
        }
    }

    struct Create: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "create",
            abstract: "Create a namespace.",
            discussion: "EXAMPLE\n  galactl namespace create shop --quota-bytes 100000000"
        )

        @OptionGroup var target: Target
        @OptionGroup var limits: Limits
        @Flag(help: "Keep what the etcd gateway needs for each key. This cannot be changed.")
        var keyMetadata = false

        func run() async throws {
            let members: JSONObject = ["name": target.name, "keyMetadata": keyMetadata ? true : nil]
            try await target.connection.request(.POST, "/v1/namespaces", limits.members + members)
                .decoded(NamespaceRow.self).write(target.connection.output)
        }
    }

    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list",
            abstract: "List the namespaces with their usage, which is measured in the background.",
            discussion: "EXAMPLE\n  galactl namespace list"
        )

        @OptionGroup var connection: ConnectionOptions

        func run() async throws {
            let rows: [NamespaceRow] = try await connection.withCluster { try await $0.list("/v1/namespaces") }
            try rows.write(connection.output)
        }
    }

    struct Show: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "show",
            abstract: "Show a namespace's limits and usage.",
            discussion: "EXAMPLE\n  galactl namespace show shop --output json"
        )

        @OptionGroup var target: Target

        func run() async throws { try await target.show(.GET) }
    }

    struct Change: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "set",
            abstract: "Change a namespace's limits.",
            discussion: "EXAMPLE\n  galactl namespace set shop --max-lease-seconds 60"
        )

        @OptionGroup var target: Target
        @OptionGroup var limits: Limits

        func validate() throws {
            if limits.quotaBytes == nil, limits.maxLeaseSeconds == nil {
                throw ValidationError("give --quota-bytes, --max-lease-seconds or both")
            }
        }

        func run() async throws { try await target.show(.PATCH, "", limits.members) }
    }

    struct Delete: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "delete",
            abstract: "Delete a namespace with its keys, leases and locks. This cannot be undone.",
            discussion: "Its API keys stop working.\n\nEXAMPLE\n  galactl namespace delete staging --yes"
        )

        @OptionGroup var target: Target
        @OptionGroup var confirmation: Confirmation

        func run() async throws {
            try confirmation.require("Delete the namespace \(target.name) and all its keys?")
            _ = try await target.connection.request(.DELETE, NamespaceOptions.path(of: target.name))
            try Done(done: "namespace \(target.name) is deleted").write(target.connection.output)
        }
    }

    struct Resume: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "resume",
            abstract: "End a namespace's wait after a restore or recovery.",
            discussion: """
                Until its maximum TTL has passed, a restored namespace grants no lease or lock, because earlier holders \
                may still run. Resume it only once they have all stopped.

                EXAMPLE
                  galactl namespace resume shop
                """
        )

        @OptionGroup var target: Target

        func run() async throws { try await target.show(.POST, "/resumption") }
    }
}

extension ConnectionOptions {
    /// Sends one request, which is not repeated if its outcome is unknown.
    func request(
        _ method: HTTPMethod,
        _ path: String,
        _ body: JSONObject? = nil
    ) async throws -> ClusterConnection.Response {
        let headers = body == nil ? [] : [("Content-Type", "application/json")]
        return try await withCluster { try await $0.request(method, path, headers: headers, body: body?.encoded()) }
    }
}
