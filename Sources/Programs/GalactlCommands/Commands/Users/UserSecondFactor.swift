import ArgumentParser
import NIOHTTP1

struct UserSecondFactor: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "second-factor",
        abstract: "Show or remove a user's second factor.",
        subcommands: [Show.self, Reset.self]
    )

    struct View: Codable, Equatable {
        let active: Bool
        let required: Bool
        let recoveryCodesLeft: Int
    }

    struct Show: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "show",
            abstract: "Show whether a user has a second factor.",
            discussion: "EXAMPLE\n  galactl user second-factor show amelie"
        )

        @Argument(help: "The username or numeric user ID.")
        var user: String
        @OptionGroup var connection: ConnectionOptions

        func run() async throws {
            let view = try await connection.withCluster { cluster in
                let found = try await cluster.user(UserReference(user))
                return try await cluster.request(.GET, "/v1/users/\(found.id)/second-factor").decoded(View.self)
            }
            guard connection.output == .table else { return try JSONOutput.write(view) }
            let row = [view.active ? "yes" : "no", view.required ? "yes" : "no", "\(view.recoveryCodesLeft)"]
            Console.write(Table(["ACTIVE", "REQUIRED", "RECOVERY CODES"], [row]).text)
        }
    }

    struct Reset: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "reset",
            abstract: "Remove the second factor of a user who has lost it.",
            discussion: """
                Ends the user's sessions and tells them by mail. Their password alone then signs them in, so make sure \
                who is asking: an email does not prove it. The command is idempotent.

                EXAMPLE
                  galactl user second-factor reset amelie
                """
        )

        @Argument(help: "The username or numeric user ID.")
        var user: String
        @OptionGroup var connection: ConnectionOptions

        func run() async throws {
            let found = try await connection.withCluster { cluster in
                let found = try await cluster.user(UserReference(user))
                _ = try await cluster.request(.DELETE, "/v1/users/\(found.id)/second-factor", isSafeToRetry: true)
                return found
            }
            try Done(done: "\(found.username) (id \(found.id)) has no second factor and no sessions").write(
                connection.output
            )
        }
    }
}
