/// The settings file and the systemd units of one backup destination.
struct BackupServices {
    static let keyVariable = "BACKUP_KEY_FILE"
    static let secretVariable = "AWS_SECRET_ACCESS_KEY"
    private static let variables = [
        "AWS_ENDPOINT_URL", "AWS_REGION", "AWS_ACCESS_KEY_ID", secretVariable, "AWS_SESSION_TOKEN",
    ]

    let installation: Installation
    let dialogue: Dialogue
    var settings: EnvironmentFile
    /// The destination before this run.
    private(set) var former: String?
    let file: String
    private let nightly: String
    private let continuous: String

    /// - Parameter instance: Of the template units; nil for the first destination.
    init(instance: String?, _ installation: Installation, _ dialogue: Dialogue) throws {
        let suffix = instance.map { "@" + $0 } ?? ""
        self.installation = installation
        self.dialogue = dialogue
        file = BackupStep.folder + "/settings" + suffix
        nightly = "gala-backup" + suffix
        continuous = "gala-backup-follow" + suffix
        settings = EnvironmentFile(try installation.text(file) ?? "")
        former = settings["BACKUP_DESTINATION"].map { BackupStep.destination($0) ?? $0 }
        if former == nil, instance == nil, installation.isRunning(continuous) { former = BackupStep.localDestination }
    }

    /// Returns the first destination's services, and those of each further settings file.
    static func all(_ installation: Installation) throws -> [Self] {
        let names = try FolderStorage(installation.root + BackupStep.folder).names().sorted()
        let instances = names.compactMap { $0.wholeMatch(of: #/settings@([\w-]+)/#).map { String($0.1) } }
        return try ([nil] + instances).map { try Self(instance: $0, installation, Dialogue(terminal: nil)) }
    }

    var destination: String? { settings["BACKUP_DESTINATION"] }

    /// Nil if the backups are not encrypted.
    var keyFile: String? { settings[Self.keyVariable] }

    var isEnabled: Bool { [continuous, nightly + ".timer"].contains(where: installation.isEnabled) }

    func save() throws { try installation.write(settings.text, to: file) }

    /// Saves the settings if a full backup can be made with them.
    mutating func tryOut(_ destination: String, _ open: BackupStep.Opener) throws {
        settings.set("BACKUP_DESTINATION", destination)
        var environment: [String: String] = [:]
        for name in Self.variables { environment[name] = settings[name] }
        let storage = try open(destination, environment)
        let saved = try installation.text(file) ?? ""
        let before: Set<String>
        do {
            before = Set(try storage.names())
            try save()
            try installation.restart(nightly)
        } catch {
            try installation.write(saved, to: file)
            throw Failure.failed("No backup could be made in \(destination). \(error)")
        }
        do {
            for warning in try (storage as? S3Storage)?.retentionWarnings() ?? [] {
                dialogue.say("Warning: " + warning)
            }
        } catch {
            dialogue.say("Warning: The bucket's versioning and lifecycle rules cannot be checked: \(error)")
        }
        // The continuous backup would never remove the trial backup, and its personal data with it.
        do {
            for name in try storage.names() where !before.contains(name) && name.contains(#/^[\d-]{10}T\d{6}Z$/#) {
                let backup = storage.folder(name)
                try backup.remove(BackupManifest.name)
                for part in try backup.names() { try backup.remove(part) }
                backup.removeIfEmpty()
            }
        } catch {
            dialogue.say("Warning: Old backups will stay, with erased donors, until they may be deleted: \(error)")
        }
    }

    /// Starts the continuous backup, in place of any nightly backup.
    func start() throws {
        let destination = destination ?? ""
        try installation.run("systemctl", "enable", continuous)
        try installation.restart(continuous)
        try installation.run("systemctl", "disable", "--now", nightly + ".timer")
        dialogue.say("ok A trial backup in \(destination) was verified. From now on, every change is copied there.")
        unfollowFormer(unless: destination)
    }

    /// Stops the units, and forgets the settings.
    ///
    /// - Parameter kept: A destination that other units serve.
    mutating func end(unless kept: String?) throws {
        guard former != nil else { return }
        try installation.run("systemctl", "disable", "--now", continuous)
        unfollowFormer(unless: kept)
        try installation.run("rm", "-f", installation.root + file)
        settings = EnvironmentFile("")
        former = nil
    }

    /// The former destination's continuous backup must have stopped, or it would make the cluster expect it again.
    private func unfollowFormer(unless kept: String?) {
        guard let former, former != kept else { return }
        // Neither this folder's credentials nor a token in the environment may lead to another cluster.
        let result = installation.execute(
            ["env", "--chdir=/", "--unset=GALA_TOKEN", "galactl", "backup", "unfollow", former]
        )
        dialogue.say("Nothing more is backed up to \(former). Delete its backups when you no longer need them.")
        if !result.succeeded {
            dialogue.say("Warning: The cluster may still expect it. Run: sudo galactl backup unfollow \(former)")
        }
    }
}
