import ArgumentParser
import GalaClient
import GalaText
import NIOHTTP1

struct APIKeyRow: TableRow {
    static let heading = ["ID", "NAME", "BELONGS TO", "PREFIX", "SCOPES", "CREATED", "EXPIRES", "LAST USED"]

    let id: String
    let name: String
    let namespace: String?
    let organizationId: String?
    let prefix: String?
    let scopes: [String]
    let createdAt: String
    let createdBy: String?
    let expiresAt: String?
    let lastUsedAt: String?
    /// Only when the key is created.
    let secret: String?

    var cells: [String] {
        let owner = organizationId.map { "organization \($0)" } ?? namespace.map { "namespace \($0)" } ?? "cluster"
        return [
            id, name, owner, prefix?.nonEmpty ?? "-", scopes.joined(separator: ","), createdAt, expiresAt ?? "never",
            lastUsedAt ?? "-",
        ]
        .map { ByteString($0).shown }
    }
}

struct APIKeyCommands: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "api-key",
        abstract: "Manage the API keys of namespaces, organizations and the cluster.",
        subcommands: [Create.self, List.self, Revoke.self]
    )

    struct Owner: ParsableArguments {
        @Option(name: [.short, .long], help: ArgumentHelp("The key's namespace.", valueName: "name"))
        var namespace: String?
        @Option(help: ArgumentHelp("The key's organization.", valueName: "id"))
        var organization: String?

        func validate() throws {
            if namespace != nil, organization != nil {
                throw ValidationError("--namespace and --organization are mutually exclusive")
            }
        }
    }

    struct Create: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "create",
            abstract: "Create an API key and print its secret, which is shown only once.",
            discussion: """
                A namespace's scopes are read and write. An organization's are gifts:read, tickets:read, gifts:record \
                and tickets:check-in. A key with neither is the cluster's: its scopes are metrics, backup and cluster. \
                Pass the secret to galactl in GALA_TOKEN or with --token-file.

                EXAMPLES
                  (umask 077; galactl api-key create checkout --namespace shop > checkout.key)
                  galactl api-key create crm --organization 7043512345 --scopes gifts:read
                  galactl api-key create prometheus --scopes metrics
                """
        )

        @Argument(help: "A name by which people recognize the key.")
        var name: String
        @OptionGroup var owner: Owner
        @Option(help: ArgumentHelp("Comma-separated scopes. Default in a namespace: read,write.", valueName: "scope,…"))
        var scopes: String?
        @Option(help: "Limit the key to the keys and locks with this prefix.")
        var prefix: String?
        @Option(help: ArgumentHelp("When the key expires, such as 2027-01-01T00:00:00Z.", valueName: "time"))
        var expiresAt: String?
        @OptionGroup var connection: ConnectionOptions

        func validate() throws {
            if owner.namespace == nil, scopes == nil {
                throw ValidationError("give --scopes, unless the key is for a --namespace")
            }
        }

        func run() async throws {
            let body: JSONObject = [
                "name": name, "namespace": owner.namespace, "organizationId": owner.organization, "prefix": prefix,
                "scopes": (scopes ?? "read,write").split(separator: ",").map(\.trimmed), "expiresAt": expiresAt,
            ]
            let key = try await connection.request(.POST, "/v1/api-keys", body).decoded(APIKeyRow.self)
            guard connection.output == .table else { return try key.write(.json) }
            printError("Created the key \(key.id). Its secret is shown only once.")
            try Console.writeLine((key.secret ?? "").utf8)
        }
    }

    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list",
            abstract: "List API keys, without their secrets.",
            discussion: "EXAMPLE\n  galactl api-key list --namespace shop"
        )

        @OptionGroup var owner: Owner
        @OptionGroup var connection: ConnectionOptions

        func run() async throws {
            let query =
                owner.namespace.map { "&namespace=" + PercentEncoding.encode($0.utf8) }
                ?? owner.organization.map { "&organizationId=" + PercentEncoding.encode($0.utf8) } ?? ""
            let rows: [APIKeyRow] = try await connection.withCluster { try await $0.list("/v1/api-keys", query: query) }
            try rows.write(connection.output)
        }
    }

    struct Revoke: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "revoke",
            abstract: "Revoke an API key, which also ends its watches and its waits for locks.",
            discussion: "EXAMPLE\n  galactl api-key revoke 7043512345"
        )

        @Argument(help: "The key's ID.")
        var id: String
        @OptionGroup var connection: ConnectionOptions

        func run() async throws {
            _ = try await connection.request(.DELETE, "/v1/api-keys/" + PercentEncoding.encode(id.utf8))
            try Done(done: "API key \(id) is revoked").write(connection.output)
        }
    }
}

/// The API keys and namespaces that an operator must review after a restore.
struct RestoredApplications: Encodable {
    let apiKeys: [APIKeyRow]
    let waitingNamespaces: [NamespaceRow]

    /// The restore has succeeded even if this fails, so it only warns.
    static func read(_ connection: ConnectionOptions) async -> Self? {
        do {
            return try await connection.withCluster { cluster in
                let namespaces: [NamespaceRow] = try await cluster.list("/v1/namespaces")
                return Self(
                    apiKeys: try await cluster.list("/v1/api-keys"),
                    waitingNamespaces: namespaces.filter { $0.waitsUntil != nil }
                )
            }
        } catch {
            printError(
                """
                The API keys cannot be listed: \(error)
                Keys that were revoked after the backup work again. Review galactl api-key list and galactl namespace list.
                """
            )
            return nil
        }
    }

    func report() {
        if !apiKeys.isEmpty {
            printError("\nThese API keys work, even if they were revoked after the backup. See galactl api-key revoke.")
            printError(apiKeys.table)
        }
        if !waitingNamespaces.isEmpty {
            printError(
                "\nThese namespaces grant no lease or lock while old holders may run, so their applications elect no "
                    + "leader, and Patroni has no primary. Once the holders have stopped, run galactl namespace resume."
            )
            printError(waitingNamespaces.table)
        }
    }
}
