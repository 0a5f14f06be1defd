import ArgumentParser
import GalaCertificates

struct BackupRestoreSettings: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "restore-settings",
        abstract: "Prepare new machines with the settings and secrets in an encrypted backup.",
        discussion: """
            Writes the files that --settings has saved, for a cluster with a new cluster.id. The package's service \
            then starts with --bootstrap --restore, and waits for `galactl backup restore`. Of a continuous backup, it \
            takes the newest version, or with --at the one of that time. If the backup has no settings, name a copy \
            of a node's /etc/gala in its place.

            Without hosts, it writes the folder of a single node, whose files name each other by their old paths. \
            With hosts, it writes a new certificate authority, and a numbered folder for each host's /etc/gala.

            EXAMPLES
              galactl backup restore-settings s3://backups/gala --key-file key --to /etc/gala
              galactl backup restore-settings s3://backups/gala --key-file key a.example.org b.example.org c.example.org
            """
    )

    private static let maxNodes = 7

    @OptionGroup var backup: BackupOptions
    @Argument(help: ArgumentHelp("The name or IPv4 address of each new machine.", valueName: "host"))
    var hosts: [String] = []
    @OptionGroup var point: RestorePointOptions
    @Option(help: ArgumentHelp("The folder to write. Default: /etc/gala, or with hosts, restored.", valueName: "dir"))
    var to: String?

    func validate() throws {
        guard hosts.count <= Self.maxNodes else {
            throw ValidationError("a cluster begins with at most \(Self.maxNodes) hosts")
        }
        for host in hosts where host.wholeMatch(of: #/[A-Za-z0-9.-]+/#) == nil {
            throw ValidationError("\(host) is not the name or IPv4 address of a host")
        }
        guard Set(hosts.map { $0.lowercased() }).count == hosts.count else {
            throw ValidationError("each host must be named once")
        }
        if !hosts.isEmpty, let to, FolderStorage(to).location == NodeFolder.installed {
            throw ValidationError("with hosts, --to gets a folder for each node, so it cannot be \(to)")
        }
    }

    func run() throws {
        let cluster = try RestoredCluster(archive())
        guard !hosts.isEmpty else {
            let folder = to ?? NodeFolder.installed
            try cluster.writeSingleNode(to: folder)
            for (name, path) in cluster.shared.missingFiles where !PrivateFile.exists(path) {
                printError("\(name) is \(path): make sure that the node has that file")
            }
            return Console.write(
                "Wrote \(folder) for the new cluster \(cluster.id). Start the node, and then run galactl backup restore.\n"
            )
        }
        let folder = to ?? "restored"
        try CertificateCommands.reportingErrors { try cluster.writeNodes(on: hosts, to: folder) }
        for warning in cluster.shared.warnings { printError(warning) }
        Console.write(
            """
            Wrote \(folder) for the new cluster \(cluster.id). Copy \(folder)/N to /etc/gala on the Nth host, once, and \
            start gala there. Then run galactl backup restore on the first.
            Keep \(folder)/ca.key off the nodes, and give \(folder)/ca.pem to the clients that connect to nodes.

            """
        )
    }

    private func archive() throws -> SettingsArchive {
        if PrivateFile.exists("\(backup.directory)/\(NodeFolder.settingsName)") {
            if try NodeFolder.holdsData(backup.directory) {
                throw Failure.usage("\(backup.directory) includes its data.directory: name a copy without that")
            }
            return try SettingsArchive(folder: backup.directory)
        }
        guard let key = try backup.key() else {
            throw Failure.usage(
                "--key-file is required: settings are encrypted. If the backup has no key, name a copy of /etc/gala"
            )
        }
        return try point.settings(in: BackupOptions.storage(backup.directory), key: key)
    }
}
