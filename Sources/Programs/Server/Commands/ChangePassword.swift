import API
import ArgumentParser
import FoundationEssentials

struct ChangePassword: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "change-password",
        abstract: "Give an operator account a new password, and revoke its tokens.",
        discussion: """
            The password is read from GALA_ADMIN_PASSWORD, or generated, and is saved in the credentials file. The old \
            one is not needed. Copy the accounts file to every node. Running nodes and backups reload their files. \
            API keys stay valid.

            EXAMPLE
              sudo gala change-password --accounts /etc/gala/accounts.json --credentials /etc/gala/admin.json
            """
    )

    @Option(help: "The operator accounts file.")
    var accounts: String
    @Option(help: "The account's credentials file. It is created if it does not exist.")
    var credentials: String
    @Option(help: "The account's username.")
    var username = "admin"

    func run() throws {
        let file = try AccountFile.read(accounts)
        var saved = try savedCredentials()
        let password = CreateAdmin.newPassword()
        let hash = try FirstAdministrator.account(named: username, password: password).password
        guard let changed = file.settingPassword(hash, of: username) else {
            throw StartFailure("\(accounts) has no account named \"\(username)\"")
        }
        saved["password"] = password
        saved["token"] = nil
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        // First, so that a running backup finds the new password when its token is refused.
        try NewFile.replace(credentials, with: encoder.encode(saved))
        try NewFile.replace(accounts, with: changed.text)
        print("The new password is in \(credentials). It takes effect on each node once that has \(accounts).")
    }

    private func savedCredentials() throws -> [String: String] {
        guard FileManager.default.fileExists(atPath: credentials) else { return ["username": username] }
        guard let text = try? Data(contentsOf: URL(filePath: credentials)),
            let saved = try? JSONDecoder().decode([String: String].self, from: text), saved["username"] == username
        else { throw StartFailure("--credentials must be a new file, or the readable credentials of \(username)") }
        return saved
    }
}
