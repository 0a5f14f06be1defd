import ArgumentParser

struct BackupCarryOver: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "carry-over",
        abstract: "Copy a rehearsal's backup without its money, tickets and receipts.",
        discussion: """
            The copy has the accounts, organizations, causes, events, ticket types and settings. Restore it into a new \
            cluster that has a live key. With the Debian package, `galactl setup` does all of this.

            EXAMPLES
              galactl backup carry-over /var/backups/gala/rehearsal /var/backups/gala/live
            """
    )

    @OptionGroup var backup: BackupOptions
    @Argument(help: "The folder of the copy, or s3://BUCKET/PREFIX. It gets the same key.")
    var destination: String
    @Option(help: "The output format.")
    var output = OutputFormat.table

    func run() async throws {
        let carried = try CarriedBackup(of: backup.chain(at: backup.directory))
        let manifest = try await carried.write(to: BackupOptions.storage(destination), key: backup.key())
        try BackupSummary(manifest).write("Carried over", output)
        if let notice = carried.notice { printError(notice) }
    }
}
