import API
import ArgumentParser
import DomainCore
import FoundationEssentials

/// Creates the accounts and keys that a new cluster needs for the first login.
struct CreateAdmin: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "create-admin",
        abstract: "Create the first administrator account and the token signing keys.",
        discussion: """
            Writes DIRECTORY/accounts.json and DIRECTORY/token-keys.json, which every node needs, and a credentials \
            file with an initial token for you. All are readable only by their owner. Existing files are never \
            overwritten; repeat the command to finish an interrupted run. The password is read from \
            GALA_ADMIN_PASSWORD, or generated.

            EXAMPLE
              gala create-admin --directory var/security --credentials var/admin.json --cluster-id local
              gala create-admin --directory security --credentials admin.json --cluster-id gala \\
                --endpoint https://node1.example.org:7001,https://node2.example.org:7001
            """
    )

    @Option(help: "The output directory for the nodes' files.")
    var directory: String
    @Option(help: "The output file for the administrator's credentials.")
    var credentials: String
    @Option(help: "The cluster ID.")
    var clusterId = "local"
    @Option(help: "The administrator's username.")
    var username = "admin"
    @Option(
        help: ArgumentHelp(
            "The endpoints for galactl, saved with the credentials.",
            valueName: "url,…"
        )
    )
    var endpoint: String?
    @Option(
        help: ArgumentHelp("The CA file for galactl, saved with the credentials.", valueName: "file")
    )
    var authority: String?
    @Option(help: "The lifetime of the initial token, in days.")
    var tokenDays = 30

    func validate() throws {
        guard (1...3_650).contains(tokenDays) else { throw ValidationError("--token-days must be from 1 to 3650") }
        guard (1...256).contains(username.utf8.count) else {
            throw ValidationError("--username must be 1 to 256 bytes")
        }
    }

    func run() async throws {
        let password = Self.newPassword()
        let account = try FirstAdministrator.account(named: username, password: password)
        let keys = try TokenKeys.generate()
        let tokens = await AccessTokens(keys: keys, cluster: clusterId)
        let token = try await tokens.issue(to: account, seconds: Int64(tokenDays) * .secondsPerDay)
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys]
        let written = Credentials(
            username: username,
            password: password,
            token: token,
            endpoint: endpoint,
            authority: authority
        )
        // The credentials are written last, so their presence implies the other files.
        let wroteNewFiles = try NewFile.write(all: [
            (directory + "/accounts.json", try AccountFile([account]).text),
            (directory + "/token-keys.json", try keys.text), (credentials, try encoder.encode(written)),
        ])
        if !wroteNewFiles { print("Finished an interrupted run: its username and password are in \(credentials).") }
    }

    private struct Credentials: Encodable {
        let username: String
        let password: String
        let token: String
        let endpoint: String?
        let authority: String?
    }

    /// Returns the password from the environment, or else one with 120 random bits.
    static func newPassword() -> String {
        if let given = ProcessInfo.processInfo.environment[FirstAdministrator.variable] { return given }
        let letters = Array("abcdefghijkmnpqrstuvwxyz23456789")
        var random = SystemRandomNumberGenerator()
        return String((0..<24).map { _ in letters[Int.random(in: 0..<letters.count, using: &random)] })
    }
}
