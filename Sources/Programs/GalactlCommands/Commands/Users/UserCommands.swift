import ArgumentParser
import FoundationEssentials
import GalaText
import NIOHTTP1

struct UserCommands: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "user",
        abstract: "Manage users, their roles and their sessions.",
        subcommands: [
            UserList.self, UserShow.self, UserRole.self, UserSignOut.self, UserSecondFactor.self, UserCreateAdmin.self,
            UserBlock.self, UserUnblock.self, UserBlocked.self, UserExport.self, UserErase.self,
        ]
    )
}

/// A user as returned by the API.
struct UserView: Codable, Equatable {
    let id: String
    let username: String
    let name: String
    let email: String
    /// Nil from an older server.
    var emailConfirmed: Bool?
    let roles: [String]
    let createdAt: String

    /// Escapes control characters in names to prevent terminal injection.
    static func table(_ users: [UserView]) -> Table {
        Table(
            ["ID", "USERNAME", "NAME", "ROLES", "SINCE"],
            users.map { user in
                [user.id, user.username, sanitized(user.name), user.roles.joined(separator: ","), user.createdAt]
            }
        )
    }

    private static func sanitized(_ text: String) -> String {
        text.unicodeScalars.map { $0.properties.generalCategory == .control ? $0.escaped(asASCII: true) : String($0) }
            .joined()
    }
}

/// A user argument. Text that parses as an ID is always an ID, so a user cannot gain another's roles by choosing that
/// ID as a username.
enum UserReference: Equatable {
    case id(String)
    case name(String)

    init(_ text: String) { self = UInt64(text)?.description == text ? .id(text) : .name(text) }
}

extension ClusterConnection {
    func user(_ reference: UserReference) async throws -> UserView {
        switch reference {
        case .id(let id): return try await request(.GET, "/v1/users/\(id)").decoded(UserView.self)
        case .name(let name):
            guard let user = try await user(named: name) else { throw Failure.failed("there is no user \(name)") }
            return user
        }
    }

    func user(named name: String) async throws -> UserView? {
        let named = try await request(.GET, "/v1/users?username=\(PercentEncoding.encode(name.utf8))")
        return try named.decoded(ListPage<UserView>.self).items.first
    }

    /// Replaces a user's roles.
    func setRoles(_ roles: [String], of id: String) async throws -> UserView {
        let now = try await request(.GET, "/v1/users/\(id)")
        guard let version = now.version else { throw Failure.failed("\(now.endpoint): the response has no ETag") }
        let response = try await request(
            .PUT,
            "/v1/users/\(id)/roles",
            headers: [("If-Match", "\"\(version)\""), ("Content-Type", "application/json")],
            body: [UInt8](try JSONEncoder().encode(["roles": roles]))
        )
        return try response.decoded(UserView.self)
    }
}

extension ClusterConnection.Response {
    /// Decodes the body as JSON.
    func decoded<Value: Decodable>(_ type: Value.Type) throws -> Value {
        guard let value = try? JSONDecoder().decode(type, from: Data(body)) else {
            throw Failure.failed("\(endpoint): cannot parse the response")
        }
        return value
    }
}

struct UserList: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list",
        abstract: "List users, newest first.",
        discussion: "EXAMPLE\n  galactl user list --limit 20"
    )

    @Option(help: "The maximum number of users to list.")
    var limit = 100
    @OptionGroup var connection: ConnectionOptions

    func validate() throws {
        guard limit > 0 else { throw ValidationError("--limit must be at least 1") }
    }

    func run() async throws {
        let found: [UserView] = try await connection.withCluster {
            try await $0.list("/v1/users", limit: limit).reportingTruncation()
        }
        guard connection.output == .table else { return try JSONOutput.write(["items": found]) }
        Console.write(UserView.table(found).text)
    }
}

struct UserShow: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "show",
        abstract: "Show a user.",
        discussion: "EXAMPLE\n  galactl user show amelie"
    )

    @Argument(help: "The username or numeric user ID.")
    var user: String
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let found = try await connection.withCluster { try await $0.user(UserReference(user)) }
        guard connection.output == .table else { return try JSONOutput.write(found) }
        Console.write(UserView.table([found]).text)
    }
}

struct UserRole: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "role",
        abstract: "Replace a user's roles, or show them if none are given.",
        discussion: """
            Roles are donor, organizer, associate, agent and admin. The user's access tokens are revoked on every node \
            within two seconds. Their sessions continue and get tokens with the new roles.

            EXAMPLE
              galactl user role amelie donor agent
            """
    )

    @Argument(help: "The username or numeric user ID.")
    var user: String
    @Argument(help: "The roles.")
    var roles: [String] = []
    @OptionGroup var keys: RemainingKeyOptions
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let changed = try await connection.withCluster { cluster in
            let user = try await cluster.user(UserReference(user))
            return roles.isEmpty ? user : try await cluster.setRoles(roles, of: user.id)
        }
        switch connection.output {
        case .json: try JSONOutput.write(changed)
        case .table: Console.write(UserView.table([changed]).text)
        }
        guard keys.revokeKeys || !roles.isEmpty && !changed.roles.contains("admin") else { return }
        let command = (["role", changed.id] + roles).joined(separator: " ")
        try await keys.review(of: changed.id, repeating: command, connection)
    }
}
