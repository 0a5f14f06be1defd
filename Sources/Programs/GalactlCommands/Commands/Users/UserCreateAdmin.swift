import ArgumentParser
import FoundationEssentials
import NIOHTTP1

struct UserCreateAdmin: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "create-admin",
        abstract: "Create a user with the admin role.",
        discussion: """
            This is a regular user in the store, with sessions and a profile. In contrast, the operator account from \
            `gala create-admin` is kept in a file and can log in while the store is unavailable. The password is read \
            from standard input to keep it out of process lists and shell history. The command is idempotent and \
            finishes an interrupted run; an existing user must have the same password.

            EXAMPLE
              galactl user create-admin amelie --name 'Amélie' --email amelie@example.org < password.txt
            """
    )

    @Argument(help: "The username.")
    var username: String
    @Option(help: "The display name.")
    var name: String
    @Option(help: "The email address.")
    var email: String
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let password = try Self.firstLine(Console.readAll())
        let user = try await connection.withCluster { try await make($0, password: password) }
        guard connection.output == .table else { return try JSONOutput.write(user) }
        Console.write(UserView.table([user]).text)
    }

    func make(_ cluster: ClusterConnection, password: String) async throws -> UserView {
        let user: UserView
        // The lookup requires the admin role, so a caller that could not grant it never creates the user.
        if let found = try await existing(cluster, password) {
            user = found
        } else {
            user = try await signUp(cluster, password)
        }
        if user.roles.contains("admin") { return user }
        return try await cluster.setRoles(user.roles + ["admin"], of: user.id)
    }

    /// Returns the existing user with this name, if any. Throws if the password does not match.
    private func existing(_ cluster: ClusterConnection, _ password: String) async throws -> UserView? {
        guard let user = try await cluster.user(named: username) else { return nil }
        do {
            _ = try await cluster.send(["username": username, "password": password], to: "/v1/sessions")
        } catch Failure.failed(let why) {
            // A server asks for the second factor only if the password is right.
            if why.contains(": code-required: ") { return user }
            throw Failure.failed("user \(username) exists but cannot log in with this password (\(why))")
        }
        return user
    }

    private func signUp(_ cluster: ClusterConnection, _ password: String) async throws -> UserView {
        let members = ["username": username, "password": password, "name": name, "email": email]
        return try await cluster.send(members, to: "/v1/users").decoded(UserView.self)
    }

    /// Returns the first line without its terminator.
    static func firstLine(_ bytes: [UInt8]) throws -> String {
        let line = bytes.prefix { $0 != UInt8(ascii: "\n") && $0 != UInt8(ascii: "\r") }
        guard let text = String(validating: line, as: UTF8.self), !text.isEmpty else {
            throw Failure.usage("the password must be on the first line of standard input, in UTF-8")
        }
        return text
    }
}

extension ClusterConnection {
    fileprivate func send(_ members: [String: String], to path: String) async throws -> Response {
        let body = [UInt8](try JSONEncoder().encode(members))
        return try await request(.POST, path, headers: [("Content-Type", "application/json")], body: body)
    }
}
