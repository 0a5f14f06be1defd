import ArgumentParser
import NIOHTTP1

struct UserExport: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "export",
        abstract: "Print all data about a user, as JSON.",
        discussion: """
            Omits secrets, and anonymous donations, which only the user's own export has.

            EXAMPLE
              galactl user export amelie > amelie.json
            """
    )

    @Argument(help: "The username or numeric user ID.")
    var user: String
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let response = try await connection.withCluster(defaultTimeout: 600) { cluster in
            let found = try await cluster.user(UserReference(user))
            return try await cluster.request(.GET, "/v1/users/\(found.id)/export")
        }
        Console.write(response.body)
    }
}

struct UserErase: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "erase",
        abstract: "Delete a user's account and erase their data. This cannot be undone.",
        discussion: """
            Keeps the books and issued receipts, ends recurring donations and closes personal events. Refused while \
            the user has a balance, a debt or an open payment, or is the last owner of an organization.

            The command waits for the erasure, which continues if the command is interrupted. Repeat it with the ID: \
            the username is released, and may then be somebody else's.

            EXAMPLES
              galactl user erase amelie
              galactl user erase 7043512345
            """
    )

    private static let maxWaitSeconds = 600

    @Argument(help: "The username or numeric user ID.")
    var user: String
    @OptionGroup var keys: RemainingKeyOptions
    @OptionGroup var confirmation: Confirmation
    @OptionGroup var connection: ConnectionOptions

    private struct Progress: Decodable { let status: String }

    func run() async throws {
        try confirmation.require("Erase user \(user) and their data? This cannot be undone.")
        let id = try await connection.withCluster { try await erase($0) }
        try Done(done: "user \(id) is erased").write(connection.output)
        try await keys.review(of: id, repeating: "erase \(id)", connection)
    }

    /// Returns the id of the erased user.
    func erase(_ cluster: ClusterConnection) async throws -> String {
        // An erased user cannot be looked up.
        let id =
            switch UserReference(user) {
            case .id(let id): id
            case .name(let name): try await cluster.user(.name(name)).id
            }
        if try await cluster.request(.DELETE, "/v1/users/\(id)", isSafeToRetry: true).status == 204 { return id }
        for _ in 0..<Self.maxWaitSeconds {
            try await Task.sleep(for: .seconds(1))
            let progress = try await cluster.request(.GET, "/v1/users/\(id)/erasure").decoded(Progress.self)
            if progress.status != "running" { return id }
        }
        throw Failure.failed("the account of user \(id) is deleted, but its erasure still runs: see galactl jobs list")
    }
}
