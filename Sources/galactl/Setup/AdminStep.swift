import ArgumentParser

/// Creates the first admin. The node validates the name and the password.
struct AdminStep: ParsableArguments {
    @Option(help: ArgumentHelp("The first admin's user name.", valueName: "name"))
    var admin: String?
    @Option(help: ArgumentHelp("Their full name.", valueName: "name"))
    var adminName: String?
    @Option(help: ArgumentHelp("Their password.", valueName: "file"))
    var adminPasswordFile: String?

    /// Returns the user name.
    func run(email: String, _ dialogue: Dialogue, _ installation: Installation) async throws -> String {
        let username = try dialogue.ask("Your user name", "--admin", admin, default: installation.state().admin)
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
            _ = try await installation.withCluster { try await command.make($0, password: password) }
        }
        try installation.changeState { $0.admin = username }
        dialogue.say("ok \(username) is an admin.")
        return username
    }
}
