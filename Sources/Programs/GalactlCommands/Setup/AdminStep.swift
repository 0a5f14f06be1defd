import ArgumentParser
import DomainAccounts

/// Creates the first admin.
struct AdminStep: ParsableArguments {
    @Option(help: ArgumentHelp("The first admin's user name.", valueName: "name"))
    var admin: String?
    @Option(help: ArgumentHelp("Their full name.", valueName: "name"))
    var adminName: String?
    @Option(help: ArgumentHelp("Their password.", valueName: "file"))
    var adminPasswordFile: String?

    /// Returns the user name.
    func run(email: String, _ dialogue: Dialogue, _ installation: Installation) async throws -> String {
        let username = try dialogue.ask(
            "Your user name",
            "--admin",
            admin,
            default: installation.state().admin,
            rule: "1 to 64 of a-z, A-Z, 0-9 and . _ - + @, and not digits only"
        ) { Username(new: $0) == nil ? nil : $0 }
        let credentials: Credentials? = try installation.read(Installation.credentialsFile)
        guard username.lowercased() != credentials?.username?.lowercased() else {
            throw Failure.usage("\(username) is the account that galactl uses. Choose another user name.")
        }
        let existing = try await installation.withCluster { try await $0.user(named: username) }
        if existing?.roles.contains("admin") != true {
            var command = UserCreateAdmin()
            command.username = username
            command.email = email
            command.name = try existing?.name ?? dialogue.ask("Your full name", "--admin-name", adminName)
            let password = try dialogue.secret(
                "Your password",
                "--admin-password-file",
                file: adminPasswordFile,
                repetition: "The same again"
            )
            do {
                _ = try await installation.withCluster { try await command.make($0, password: password) }
            } catch Failure.failed(let problem) {
                throw Failure.failed(Self.explanation(of: problem))
            }
        }
        try installation.changeState { $0.admin = username }
        dialogue.say("ok \(username) is an admin.")
        return username
    }

    /// Turns the node's field errors into sentences. Other problems stay as they are.
    static func explanation(of problem: String) -> String {
        guard let errors = problem.firstMatch(of: #/: invalid: [^/]*( /.*)/#)?.1 else { return problem }
        return errors.replacing(#/ /([a-z]+) /#) { " The \($0.1) " }.trimmed
    }
}
