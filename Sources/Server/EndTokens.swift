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
        guard let text = try? Data(contentsOf: URL(filePath: accounts)) else {
            throw StartFailure("\(accounts) cannot be read")
        }
        let file: AccountFile
        do throws(AccountFile.Unusable) { file = try AccountFile(text: text) } catch {
            throw StartFailure("\(accounts): \(error)")
        }
        guard let ended = file.endingTokens(of: username) else {
            throw StartFailure("\(accounts) has no account named \"\(username)\"")
        }
        try NewFile.write(try ended.text, to: accounts, replacing: true)
        print("Revoked all tokens of \(username). This takes effect on each node once it has this file.")
    }
}
