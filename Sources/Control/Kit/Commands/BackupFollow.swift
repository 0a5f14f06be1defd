import ArgumentParser
import NIOHTTP1

struct BackupFollow: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "follow",
        abstract: "Back up every change within seconds, until the command is stopped.",
        discussion: """
            Stores the changes every few seconds, makes a full backup every day, and removes the oldest ones. A folder \
            must exist. After a restart or an outage, it continues where it stopped, or with a new full backup if the \
            cluster no longer has those changes. A cluster has one active follower: the one that was started last.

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
    @OptionGroup var connection: ConnectionOptions

    func validate() throws {
        guard (1...60).contains(interval) else { throw ValidationError("--interval must be from 1 to 60") }
        guard (1...8_760).contains(fullEvery) else { throw ValidationError("--full-every must be from 1 to 8760") }
        guard keep >= 1 else { throw ValidationError("--keep must be at least 1") }
    }

    func run() async throws {
        let key = try backup.key()
        _ = try writing.archive(key)
        let storage = try BackupOptions.storage(backup.directory)
        let destination = (storage as? FolderStorage)?.requiringFolder() ?? storage
        var options = BackupFollower.Options()
        (options.interval, options.fullInterval) = (.seconds(interval), .seconds(fullEvery * 3_600))
        (options.keep, options.concurrency, options.settingsFolder) = (keep, writing.parallel, writing.settings)
        try await connection.withCluster(defaultTimeout: BackupCommands.defaultTimeout) { cluster in
            let follower = BackupFollower(BackupClient(cluster), to: destination, key: key, options) { printError($0) }
            try await cancellingOnSignals { try await follower.run() }
        }
    }
}

struct BackupUnfollow: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "unfollow",
        abstract: "Tell the cluster that the continuous backup is off for good.",
        discussion: """
            Ends the lag's metric, its alert and the warning of `doctor`. It removes no backup. Stop the follower \
            first, or it begins a new history.

            EXAMPLES
              systemctl disable --now gala-backup-follow && galactl backup unfollow
            """
    )

    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        _ = try await connection.withCluster {
            try await $0.request(.DELETE, "/v1/backup/follower", isSafeToRetry: true)
        }
        printError("The cluster expects no continuous backup.")
    }
}
