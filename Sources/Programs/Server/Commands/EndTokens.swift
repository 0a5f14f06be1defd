import API
import ArgumentParser
import FoundationEssentials

struct EndTokens: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "end-tokens",
        abstract: "Revoke all tokens of an operator account.",
        discussion: """
            Updates the operator accounts file so that all tokens issued to the account become invalid. Copy the file \
            to every node; running nodes reload it within a second or two. The account can still log in.

            EXAMPLE
              gala end-tokens --accounts var/security/accounts.json --username admin
            """
    )

    @Option(help: "The operator accounts file.")
    var accounts: String
    @Option(help: "The account's username.")
    var username = "admin"

    func run() throws {
        let file = try AccountFile.read(accounts)
        guard let ended = file.endingTokens(of: username) else {
            throw StartFailure("\(accounts) has no account named \"\(username)\"")
        }
        try NewFile.replace(accounts, with: ended.text)
        print("Revoked all tokens of \(username). This takes effect on each node once it has this file.")
    }
}

extension AccountFile {
    static func read(_ path: String) throws -> AccountFile {
        guard let text = try? Data(contentsOf: URL(filePath: path)) else {
            throw StartFailure("\(path) cannot be read")
        }
        do throws(Unusable) { return try AccountFile(text: text) } catch {
            throw StartFailure("\(path): \(error)")
        }
    }
}
