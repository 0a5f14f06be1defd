import ArgumentParser
import DomainCore
import FoundationEssentials
import GalaClient
import GalaText
import NIOHTTP1

private struct LeaseRow: TableRow {
    static let heading = ["ID", "TTL", "EXPIRES"]

    let id: String
    let ttlSeconds: Int
    let expiresAt: String
    let keys: [String]?
    let keysBase64: [Data]?

    var cells: [String] { [id, "\(ttlSeconds) s", expiresAt] }
}

struct LeaseCommands: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "lease",
        abstract: "Manage a namespace's leases, which delete their keys and locks when they end.",
        subcommands: [Grant.self, Renew.self, Show.self, List.self, Revoke.self]
    )

    struct Target: ParsableArguments {
        @Argument(help: "The lease's ID.")
        var id: String
        @OptionGroup var namespace: NamespaceOptions
        @OptionGroup var connection: ConnectionOptions

        func path() throws -> String {
            guard !id.isEmpty else { throw Failure.usage("the lease's ID must not be empty") }
            return "/leases/" + PercentEncoding.encode(id.utf8)
        }
    }

    struct Grant: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "grant",
            abstract: "Create a lease and print its ID.",
            discussion: """
                EXAMPLE
                  export GALA_NAMESPACE=shop
                  lease=$(galactl lease grant --ttl 15)
                  galactl kv put services/web/1 10.0.0.5:8080 --lease "$lease"
                  galactl lease renew "$lease" --keep-alive
                """
        )

        @Option(help: ArgumentHelp("How long the lease lives after each renewal.", valueName: "seconds"))
        var ttl: Int
        @OptionGroup var namespace: NamespaceOptions
        @OptionGroup var connection: ConnectionOptions

        func run() async throws {
            let request = Transport.Request("POST", "/leases", body: try JSONOutput.line(["ttlSeconds": ttl]))
            let lease: LeaseRow = try await namespace.withClient(connection) {
                try await $0.transport.send(request).decoded()
            }
            if connection.output == .json { try lease.write(.json) } else { Console.write(lease.id + "\n") }
        }
    }

    struct Renew: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "renew",
            abstract: "Restart a lease's TTL.",
            discussion: "EXAMPLE\n  galactl lease renew 7043512345 --namespace shop --keep-alive"
        )

        @OptionGroup var target: Target
        @Flag(help: "Keep renewing. Exit with 1 when the lease is lost.")
        var keepAlive = false

        func run() async throws {
            try await target.namespace.withClient(target.connection) { client in
                let response = try await client.transport.send(.init("POST", target.path() + "/renewals"))
                try response.decoded(LeaseRow.self).write(target.connection.output)
                guard keepAlive else { return }
                try await client.holding(Lease(response)) { _ in
                    while true { try await Task.sleep(for: .hours(1)) }
                }
            }
        }
    }

    struct Show: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "show",
            abstract: "Show a lease and its keys.",
            discussion: "EXAMPLE\n  galactl lease show 7043512345 --namespace shop"
        )

        @OptionGroup var target: Target

        func run() async throws {
            let lease = try await target.connection.request(.GET, target.namespace.path() + target.path()).decoded(
                LeaseRow.self
            )
            try lease.write(target.connection.output)
            let keys = (lease.keys ?? []).map { ByteString($0) } + (lease.keysBase64 ?? []).map { ByteString($0) }
            guard target.connection.output == .table, !keys.isEmpty else { return }
            Console.write("\n" + Table(["KEY"], keys.sorted().map { [$0.shown] }).text)
        }
    }

    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list",
            abstract: "List the leases, oldest first.",
            discussion: "EXAMPLE\n  galactl lease list --namespace shop"
        )

        @OptionGroup var list: LimitOptions
        @OptionGroup var namespace: NamespaceOptions
        @OptionGroup var connection: ConnectionOptions

        func run() async throws {
            let rows: [LeaseRow] = try await connection.withCluster {
                try await $0.list(namespace.path() + "/leases", limit: list.limit).reportingTruncation()
            }
            try rows.write(connection.output)
        }
    }

    struct Revoke: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "revoke",
            abstract: "End a lease now, and delete its keys and locks.",
            discussion: """
                Its holder finds out only at the next renewal.

                EXAMPLE
                  galactl lease revoke 7043512345 --namespace shop
                """
        )

        @OptionGroup var target: Target

        func run() async throws {
            _ = try await target.connection.request(.DELETE, target.namespace.path() + target.path())
            try Done(done: "lease \(target.id) is revoked").write(target.connection.output)
        }
    }
}
