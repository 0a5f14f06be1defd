import ArgumentParser
import FoundationEssentials
import GalaClient
import GalaText
import NIOHTTP1

private struct LockRow: TableRow {
    static let heading = ["NAME", "TOKEN", "LEASE", "WAITERS", "VALUE"]

    let name: String
    let token: String
    let lease: String
    let value: Data?
    let waiters: Int?

    var cells: [String] {
        [ByteString(name).shown, token, lease, "\(waiters ?? 0)", ByteString(value ?? Data()).shownAsValue]
    }
}

struct LockCommands: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "locks",
        abstract: "Inspect and release a namespace's locks. To take one, see galactl lock.",
        subcommands: [List.self, Show.self, Release.self]
    )

    struct Target: ParsableArguments {
        @Argument(help: "The lock's name.")
        var name: String
        @OptionGroup var namespace: NamespaceOptions
        @OptionGroup var connection: ConnectionOptions

        func path() throws -> String {
            guard !name.isEmpty else { throw Failure.usage("the lock's name must not be empty") }
            return try namespace.path() + "/locks/" + PercentEncoding.encode(name.utf8)
        }

        fileprivate func read() async throws -> LockRow {
            try await connection.request(.GET, path()).decoded(LockRow.self)
        }
    }

    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list",
            abstract: "List the locks that are held.",
            discussion: "EXAMPLE\n  galactl locks list --namespace shop"
        )

        @OptionGroup var list: LimitOptions
        @OptionGroup var namespace: NamespaceOptions
        @OptionGroup var connection: ConnectionOptions

        func run() async throws {
            let rows: [LockRow] = try await connection.withCluster {
                try await $0.list(namespace.path() + "/locks", limit: list.limit).reportingTruncation()
            }
            try rows.write(connection.output)
        }
    }

    struct Show: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "show",
            abstract: "Show a lock's holder. Exit with 1 if it is free.",
            discussion: "EXAMPLE\n  galactl locks show nightly-report --namespace shop"
        )

        @OptionGroup var target: Target

        func run() async throws { try await target.read().write(target.connection.output) }
    }

    struct Release: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "release",
            abstract: "Take a lock from its holder.",
            discussion: """
                The next waiter begins at once, while the holder may still run. Only the fencing token keeps them apart.

                EXAMPLE
                  galactl locks release nightly-report --namespace shop --yes
                """
        )

        @OptionGroup var target: Target
        @Option(
            help: ArgumentHelp(
                "Release it only if this token holds it. Default: the present holder's.",
                valueName: "token"
            )
        )
        var ifToken: UInt64?
        @OptionGroup var confirmation: Confirmation

        func run() async throws {
            let token = if let ifToken { String(ifToken) } else { try await target.read().token }
            try confirmation.require("Take \(target.name) from the token \(token), whose holder may still run?")
            _ = try await target.connection.request(.DELETE, target.path() + "?token=\(token)")
            try Done(done: "the token \(token) does not hold \(target.name) now").write(target.connection.output)
        }
    }
}
