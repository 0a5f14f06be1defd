import FoundationEssentials
import GalaCertificates

/// Replaces the secrets in `/etc/gala` that Gala makes itself, after a disk with a copy of them was lost.
///
///     stop the backups ─▶ backup key ─▶ services' API keys ─▶ link keys, token keys, password ─▶ restart
///
/// The backup key comes first, because a backup with the old key would store each new secret for whoever has the disk.
/// The password and the token keys come last, because the other nodes refuse them until they have this node's files.
struct SecretReplacement {
    private static let scratchFolder = Installation.folder + "/new-keys"

    let installation: Installation
    let say: (String) -> Void

    /// - Parameter replaceServiceKeys: The only step that needs the cluster.
    func run(replaceServiceKeys: () async throws -> Void) async throws {
        let settings = try installation.settings()
        guard let accounts = settings[.accounts]?.argument, let tokenKeys = settings[.tokenKeys]?.argument else {
            throw Failure.failed("\(Installation.settingsFile) must set security.accounts and security.tokenKeys")
        }
        let exposed = try ExposedSecrets(allOf: installation)
        try installation.changeState { $0.exposedSecrets = exposed }

        try installation.run("systemctl", "stop", "gala-backup*.service")
        do {
            try BackupKey.replace(installation, say: say)
            try await replaceServiceKeys()
            if let file = settings["notifications", "secrets"]?.argument { try replaceLinkKeys(in: file) }
            try replaceTokenKeys(in: tokenKeys)
            try replacePassword(in: accounts)
            // The enabled continuous backups start with the node.
            try installation.restart("gala")
        } catch {
            say("!! The backups are stopped until this command has succeeded. Run it again.")
            throw error
        }
    }

    /// No old key may stay in the list, because it could sign a link that resets a password.
    private func replaceLinkKeys(in file: String) throws {
        var secrets: [String: SettingsFile.Value] = try installation.read(file) ?? [:]
        secrets["linkKeys"] = MailStep.newLinkKeys()
        try replace(file, with: String(decoding: NodeFolder.File(json: secrets).content, as: UTF8.self))
        say("ok The link key is new. The links in earlier emails no longer work.")
    }

    private func replaceTokenKeys(in file: String) throws {
        let folder = installation.root + Self.scratchFolder
        try installation.run("rm", "-rf", folder)
        defer { _ = installation.execute(["rm", "-rf", folder]) }
        try installation.run("gala", "create-admin", "--directory", folder, "--credentials", folder + "/admin.json")
        try replace(file, with: PrivateFile.readText(folder + "/token-keys.json"))
        say("ok The token key is new.")
    }

    private func replacePassword(in accounts: String) throws {
        let credentials: Credentials? = try installation.read(Installation.credentialsFile)
        // The variable may still hold the old password.
        try installation.run(
            "env",
            "--unset=GALA_ADMIN_PASSWORD",
            "gala",
            "change-password",
            "--accounts=" + installation.root + accounts,
            "--credentials=" + installation.root + Installation.credentialsFile,
            "--username=" + (credentials?.username ?? "admin")
        )
        say("ok The operator has a new password, in \(Installation.credentialsFile).")
    }

    /// Keeps the file's owner, so that the node can read it in any folder.
    private func replace(_ file: String, with text: String) throws {
        try PrivateFile.replace(installation.root + file, with: text)
    }
}
