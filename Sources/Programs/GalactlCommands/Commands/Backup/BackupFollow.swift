import ArgumentParser
import DomainCore
import Glibc

struct BackupFollow: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "follow",
        abstract: "Back up every change within seconds, until the command is stopped.",
        discussion: """
            Stores the changes every few seconds, makes a full backup every day, and removes the oldest ones. A folder \
            must exist. After a restart or an outage, it continues where it stopped, or with a new full backup if the \
            cluster no longer has those changes. It reads back everything that a restore needs, and makes a full backup \
            if a file is missing or changed. It also runs `galactl verify` every day, and `galactl backup drill` every \
            month. These read --key-file and --token-file again, so neither may be a pipe.

            Each destination needs a follower of its own. Of several for one destination, the last one started is \
            active. The cluster expects the backup from now on, until `galactl backup unfollow`.

            The Debian package runs it as gala-backup-follow.service.

            EXAMPLES
              galactl backup follow /mnt/nas/gala
              galactl backup follow s3://backups/gala --key-file /etc/gala/backup/key --settings /etc/gala
            """
    )

    @OptionGroup var backup: BackupOptions
    @OptionGroup var writing: WritingOptions
    @Option(help: ArgumentHelp("The time between checkpoints.", valueName: "seconds"))
    var interval = 5
    @Option(help: ArgumentHelp("The time between full backups.", valueName: "hours"))
    var fullEvery = 24
    @Option(help: ArgumentHelp("The number of full backups to keep, with the changes since.", valueName: "n"))
    var keep = 7
    @Option(help: ArgumentHelp("The time between two read-backs. Default: 6, or 24 in S3.", valueName: "hours"))
    var verifyEvery: Int?
    @Option(help: ArgumentHelp("Where the monthly drill keeps its data, unencrypted.", valueName: "dir"))
    var workDirectory = "/var/tmp"
    /// These four shorten the trials.
    @Option(help: .private) var checkEverySeconds: Int?
    @Option(help: .private) var intervalMilliseconds: Int?
    @Option(help: .private) var verifyEverySeconds: Int?
    @Option(help: .private) var listEverySeconds: Int?
    @OptionGroup var connection: ConnectionOptions

    /// Each read-back downloads a full backup, which object stores charge for.
    var verifyHours: Int { verifyEvery ?? (backup.directory.hasPrefix(S3Storage.scheme) ? 24 : 6) }

    /// Nil for a pipe, which can be read only once.
    private var regularKeyFile: String? {
        var status = stat()
        guard let path = backup.keyFile, stat(path, &status) == 0 else { return nil }
        return status.st_mode & S_IFMT == S_IFREG ? path : nil
    }

    private var drillArguments: [String] {
        [backup.directory] + Self.arguments(["--key-file": backup.keyFile, "--work-directory": workDirectory])
    }

    private var connectionArguments: [String] {
        Self.arguments([
            "--endpoint": connection.endpoint, "--token": connection.token, "--token-file": connection.tokenFile,
            "--authority": connection.authority,
        ])
    }

    private static func arguments(_ options: KeyValuePairs<String, String?>) -> [String] {
        options.compactMap { option in option.value.map { "\(option.key)=\($0)" } }
    }

    func validate() throws {
        guard (1...60).contains(interval) else { throw ValidationError("--interval must be from 1 to 60") }
        guard (1...8_760).contains(fullEvery) else { throw ValidationError("--full-every must be from 1 to 8760") }
        guard (1...24).contains(verifyHours) else { throw ValidationError("--verify-every must be from 1 to 24") }
        guard keep >= 1 else { throw ValidationError("--keep must be at least 1") }
    }

    func run() async throws {
        let key = try backup.key()
        try writing.check(key)
        let destination = try BackupOptions.storage(backup.directory).requiringFolder()
        var options = ContinuousBackup.Options()
        options.name = BackupOptions.name(of: backup.directory)
        options.keyFile = regularKeyFile
        options.interval = .milliseconds(intervalMilliseconds ?? interval * 1_000)
        options.fullInterval = .hours(fullEvery)
        options.verifyInterval = .seconds(verifyEverySeconds ?? verifyHours * 3_600)
        if let listEverySeconds { options.listInterval = .seconds(listEverySeconds) }
        options.keep = keep
        options.concurrency = writing.parallel
        options.settingsFolder = writing.settings
        try await connection.withCluster(defaultTimeout: BackupCommands.defaultTimeout) { cluster in
            let continuousBackup = ContinuousBackup(BackupClient(cluster), to: destination, key: key, options) {
                printError($0)
            }
            let checks = ScheduledChecks(
                backup: continuousBackup,
                interval: checkEverySeconds.map { Duration.seconds($0) } ?? ScheduledChecks.defaultInterval,
                connection: connectionArguments,
                drill: drillArguments
            )
            try await cancellingOnSignals {
                async let _ = checks.run()
                try await continuousBackup.run()
            }
        }
    }
}
