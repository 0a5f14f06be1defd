import ArgumentParser
import BackupFormat

/// Sets up one or two destinations, each with a continuous backup.
///
/// It tries a destination with the nightly service, whose permissions are those of the continuous backup and not this
/// command's.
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
    @Option(help: ArgumentHelp("A second destination beside the first, or none.", valueName: "destination"))
    var secondBackup: String?
    @Option(name: .customLong("second-s3-endpoint"), help: ArgumentHelp("Its S3 service.", valueName: "url"))
    var secondEndpoint: String?
    @Option(name: .customLong("second-s3-region"), help: ArgumentHelp("Its region.", valueName: "name"))
    var secondRegion: String?
    @Option(name: .customLong("second-s3-key-id"), help: ArgumentHelp("The id of its access key.", valueName: "id"))
    var secondKeyID: String?
    @Option(name: .customLong("second-s3-secret-file"), help: ArgumentHelp("Its secret.", valueName: "file"))
    var secondSecretFile: String?
    @Flag(help: "Confirm that a copy of the backups' key is kept off this machine.")
    var backupKeyCopied = false
    @Flag(help: "Also encrypt the destinations that were set up without a key. New ones always get one.")
    var encryptBackups = false

    typealias Opener = (_ destination: String, _ environment: [String: String]) throws -> any BackupStorage

    /// For the operator of several nodes.
    static let adviceForClusters = """
        The backup runs only on this machine. While it or its node is down, nothing is backed up.
        For a standby, copy /etc/gala/admin.json and /etc/gala/backup to another node that reaches the same \
        destination, and run there:
          sudo systemctl enable --now gala-backup-follow
        """

    private static let none = "none"
    static let folder = "/etc/gala/backup"
    static let localDestination = "/var/backups/gala"
    /// The service cannot write there, or its files would disappear.
    private static let unusable = [
        "/boot", "/dev", "/etc", "/home", "/root", "/run", "/tmp", "/usr", "/var/lib/gala", "/var/tmp",
    ]
    private static let rule = "s3://BUCKET/PREFIX, or an absolute path outside " + unusable.joined(separator: ", ")

    func run(_ dialogue: Dialogue, _ installation: Installation, open: Opener = Self.open) throws {
        var first = try BackupServices(instance: nil, installation, dialogue)
        var second = try BackupServices(instance: "second", installation, dialogue)
        let saved = [first, second]
        let isLive = try StripeAccess.saved(in: installation)?.isLive == true
        var suggestion: String? = first.former ?? Self.localDestination
        if isLive, suggestion == Self.localDestination {
            suggestion = nil
            dialogue.say("The site takes real money, so its backups belong on another machine, or on another disk.")
        }
        let destination = try dialogue.ask(
            "Folder or s3://BUCKET/PREFIX",
            "--backup",
            backup,
            default: suggestion,
            rule: Self.rule,
            parse: Self.destination
        )
        try installation.createFolder(Self.folder)
        if destination.hasPrefix(S3Storage.scheme) {
            try Self.askS3(&first, "--s3", (s3Endpoint, s3Region, s3KeyID, s3SecretFile))
        }
        try prepare(destination, for: &first, saved: saved)
        try first.tryOut(destination, open)
        // The second destination becomes the first, and keeps its history.
        if second.former == destination { try second.end(unless: destination) }
        try first.start()
        if destination == Self.localDestination {
            dialogue.say("That is this machine's disk: choose a second destination, or copy the backups elsewhere.")
        }
        try setUp(&second, beside: first, saved: saved, open)
        dialogue.say("Each month, a drill restores each backup. Keep three times the data's size free in /var/tmp.")
        dialogue.say(
            try installation.settings()["mail", "url"] == nil
                ? "Without mail, nobody is told if a backup fails: let your monitoring run `galactl doctor --strict`."
                : "Admins are mailed if a backup stops, keeps failing, is damaged, or fails its drill."
        )
        dialogue.say("The ledger is verified every day.")
        for destination in [first, second].filter({ $0.keyFile == nil }).compactMap(\.destination) {
            dialogue.say("Warning: " + BackupKey.missingKeyWarning(for: destination))
        }
        if let key = first.keyFile ?? second.keyFile {
            try BackupKey.confirmCopy(of: key, isCopied: backupKeyCopied, dialogue, installation)
        }
    }

    private func setUp(
        _ second: inout BackupServices,
        beside first: BackupServices,
        saved: [BackupServices],
        _ open: Opener
    ) throws {
        let taken = first.destination
        let destination: String = try second.dialogue.ask(
            "Second destination, or none",
            "--second-backup",
            secondBackup,
            default: second.former ?? Self.none,
            rule: "none, or other than the first: " + Self.rule
        ) { answer in answer == Self.none ? answer : Self.destination(answer).flatMap { $0 == taken ? nil : $0 } }
        guard destination != Self.none else { return try second.end(unless: taken) }
        if destination.hasPrefix(S3Storage.scheme) {
            try Self.askS3(&second, "--second-s3", (secondEndpoint, secondRegion, secondKeyID, secondSecretFile))
        }
        try prepare(destination, for: &second, saved: saved)
        try second.tryOut(destination, open)
        try second.start()
    }

    /// Checks a destination's folder, and chooses its key.
    ///
    /// - Parameter saved: The services as they were before this run.
    private func prepare(_ destination: String, for services: inout BackupServices, saved: [BackupServices]) throws {
        let known = saved.first { $0.former == destination }
        let isFolder = !destination.hasPrefix(S3Storage.scheme)
        if isFolder { try Self.requireFolder(destination, services.installation) }
        if let known, known.keyFile == nil, services.keyFile == nil {
            // A key would begin a new history, which the operator's present way to restore could not read.
            if isFolder, !encryptBackups { return }
            services.dialogue.say("The earlier backups in \(destination) stay unencrypted until you remove them.")
        }
        let key = known?.keyFile ?? services.keyFile ?? saved.compactMap(\.keyFile).first
        services.settings.set(BackupServices.keyVariable, try key ?? BackupKey.provide(services.installation))
    }

    /// A folder may be missing because its disk is not mounted, and the backups would then be lost with this machine.
    private static func requireFolder(_ folder: String, _ installation: Installation) throws {
        // The service creates the default folder.
        guard folder != localDestination, !installation.exists(folder) else { return }
        throw Failure.failed("\(folder) does not exist: create it, or mount its disk")
    }

    static func open(_ destination: String, _ environment: [String: String]) throws -> any BackupStorage {
        guard destination.hasPrefix(S3Storage.scheme) else { return FolderStorage(destination) }
        return try S3Storage(destination, environment: environment)
    }

    static func destination(_ answer: String) -> String? {
        if answer.hasPrefix(S3Storage.scheme) {
            let parts = answer.dropFirst(S3Storage.scheme.count).split(separator: "/")
            guard !parts.isEmpty, parts.allSatisfy(S3Storage.isPlain) else { return nil }
            return S3Storage.scheme + parts.joined(separator: "/")
        }
        guard answer.hasPrefix("/"), !answer.split(separator: "/").contains("..") else { return nil }
        let path = FolderStorage(answer).location
        return path == "/" || unusable.contains { (path + "/").hasPrefix($0 + "/") } ? nil : path
    }

    /// - Parameter flag: What the names of the options begin with.
    private static func askS3(
        _ services: inout BackupServices,
        _ flag: String,
        _ given: (endpoint: String?, region: String?, keyID: String?, secretFile: String?)
    ) throws {
        let dialogue = services.dialogue
        let saved = services.settings
        let endpoint = try dialogue.ask(
            "URL of the S3 service",
            flag + "-endpoint",
            given.endpoint,
            default: saved["AWS_ENDPOINT_URL"],
            rule: "a URL that begins with https:// or http://"
        ) { $0.wholeMatch(of: #/https?://\S+/#) == nil ? nil : $0 }
        services.settings.set("AWS_ENDPOINT_URL", endpoint)
        let region = saved["AWS_REGION"] ?? saved["AWS_DEFAULT_REGION"] ?? "us-east-1"
        services.settings.set("AWS_REGION", try dialogue.ask("Region", flag + "-region", given.region, default: region))
        let id = try dialogue.ask("Access key id", flag + "-key-id", given.keyID, default: saved["AWS_ACCESS_KEY_ID"])
        services.settings.set("AWS_ACCESS_KEY_ID", id)
        let name = BackupServices.secretVariable
        services.settings.set(
            name,
            try dialogue.secret("Secret access key", flag + "-secret-file", file: given.secretFile, saved: saved[name])
        )
    }
}
