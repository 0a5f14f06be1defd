import ArgumentParser
import BackupFormat
import Crypto

/// Tries the destination with the nightly service, whose permissions are those of the follower and not this command's.
struct BackupStep: ParsableArguments {
    @Option(help: ArgumentHelp("The backups' folder, or s3://BUCKET/PREFIX.", valueName: "destination"))
    var backup: String?
    @Option(name: .customLong("s3-endpoint"), help: ArgumentHelp("The S3 service.", valueName: "url"))
    var s3Endpoint: String?
    @Option(name: .customLong("s3-region"), help: ArgumentHelp("Its region.", valueName: "name"))
    var s3Region: String?
    @Option(name: .customLong("s3-key-id"), help: ArgumentHelp("The id of its access key.", valueName: "id"))
    var s3KeyID: String?
    @Option(name: .customLong("s3-secret-file"), help: ArgumentHelp("The secret of that key.", valueName: "file"))
    var s3SecretFile: String?

    private static let follower = "gala-backup-follow"
    private static let folder = "/etc/gala/backup"
    private static let settingsFile = folder + "/settings"
    private static let keyFile = folder + "/key"
    private static let localDestination = "/var/backups/gala"
    /// The service cannot write there, or its files would disappear.
    private static let unusable = [
        "/boot", "/dev", "/etc", "/home", "/root", "/run", "/tmp", "/usr", "/var/lib/gala", "/var/tmp",
    ]

    /// - Parameter canFollow: Whether the cluster's feature level allows a continuous backup.
    func run(_ dialogue: Dialogue, _ installation: Installation, canFollow: Bool = true) throws {
        let former = try installation.text(Self.settingsFile) ?? ""
        var settings = EnvironmentFile(former)
        let destination = try dialogue.ask(
            "Folder or s3://BUCKET/PREFIX",
            "--backup",
            backup,
            default: settings["BACKUP_DESTINATION"] ?? Self.localDestination,
            rule: "s3://BUCKET/PREFIX, or an absolute path outside " + Self.unusable.joined(separator: ", "),
            parse: Self.destination
        )
        settings.set("BACKUP_DESTINATION", destination)
        try installation.createFolder(Self.folder)
        if destination.hasPrefix(S3Storage.scheme) {
            try askS3(&settings, dialogue)
            if settings["BACKUP_KEY_FILE"] == nil { settings.set("BACKUP_KEY_FILE", try Self.makeKey(installation)) }
        } else if !installation.exists(destination) {
            try installation.createFolder(destination)
        }
        try installation.write(settings.text, to: Self.settingsFile)
        do { try installation.restart("gala-backup") } catch {
            try installation.write(former, to: Self.settingsFile)
            throw Failure.failed("No backup could be made in \(destination). \(error)")
        }
        try installation.run("systemctl", "enable", "--now", "gala-verify.timer")
        if canFollow {
            try installation.run("systemctl", "enable", Self.follower)
            try installation.restart(Self.follower)
            try installation.run("systemctl", "disable", "--now", "gala-backup.timer")
            dialogue.say("ok A backup is in \(destination), and every change follows within seconds.")
        } else {
            try installation.run("systemctl", "enable", "--now", "gala-backup.timer")
            dialogue.say("ok A backup is in \(destination). Every night, another is made.")
            dialogue.say("For a continuous backup, run `galactl upgrade finalize`, and then this command again.")
        }
        dialogue.say("The ledger is verified every night.")
        if destination == Self.localDestination {
            dialogue.say("That is this machine's disk: copy the backups elsewhere.")
        }
        if let key = settings["BACKUP_KEY_FILE"] {
            dialogue.say("Keep a copy of \(key) elsewhere: without it, nobody can read the backups.")
        } else {
            dialogue.say("Without a key, backups hold no settings or secrets: keep a copy of /etc/gala elsewhere.")
        }
    }

    static func destination(_ answer: String) -> String? {
        if answer.hasPrefix(S3Storage.scheme) { return answer }
        guard answer.hasPrefix("/"), !answer.split(separator: "/").contains("..") else { return nil }
        let path = FolderStorage(answer).location
        return path == "/" || unusable.contains { (path + "/").hasPrefix($0 + "/") } ? nil : path
    }

    private func askS3(_ settings: inout EnvironmentFile, _ dialogue: Dialogue) throws {
        let endpoint = try dialogue.ask(
            "URL of the S3 service",
            "--s3-endpoint",
            s3Endpoint,
            default: settings["AWS_ENDPOINT_URL"],
            rule: "a URL that begins with https:// or http://"
        ) { $0.wholeMatch(of: #/https?://\S+/#) == nil ? nil : $0 }
        settings.set("AWS_ENDPOINT_URL", endpoint)
        let questions: [(name: String, text: String, flag: String, given: String?, usual: String?)] = [
            ("AWS_REGION", "Region", "--s3-region", s3Region, "us-east-1"),
            ("AWS_ACCESS_KEY_ID", "Access key id", "--s3-key-id", s3KeyID, nil),
        ]
        for (name, text, flag, given, usual) in questions {
            settings.set(name, try dialogue.ask(text, flag, given, default: settings[name] ?? usual))
        }
        let name = "AWS_SECRET_ACCESS_KEY"
        settings.set(
            name,
            try dialogue.secret("Secret access key", "--s3-secret-file", file: s3SecretFile, saved: settings[name])
        )
    }

    /// An existing key stays, because earlier backups may need it.
    private static func makeKey(_ installation: Installation) throws -> String {
        guard !installation.exists(keyFile) else { return keyFile }
        try installation.write(SymmetricKey(size: .bits256).withUnsafeBytes { $0.hexadecimal } + "\n", to: keyFile)
        return keyFile
    }
}
