import FoundationEssentials

/// The changes that give an installed node the cluster's settings. Nothing outside `/etc/gala` is written.
struct SettingsUpdate {
    /// Marks the copy of a backup key that an update has replaced.
    static let replacedKeyInfix = ".replaced-"
    private static let backupFolder = "backup/"
    private static let backupSettings = backupFolder + "settings"
    private static let backupKey = backupFolder + "key"

    private let installation: Installation
    private let old: NodeFolder
    private var new: NodeFolder
    private var obsoleteFiles: [String] = []
    private var keepsOtherBackup = false

    init(_ cluster: SettingsTemplate, _ installation: Installation) throws {
        self.installation = installation
        old = try NodeFolder(SettingsArchive(folder: installation.root + NodeFolder.installed))
        new = try cluster.folder(for: old)
        try keepPaths(cluster)
        planBackupFiles()
    }

    /// The node keeps a file where it is, unless the cluster's has other contents.
    private mutating func keepPaths(_ cluster: SettingsTemplate) throws {
        let own = try SettingsTemplate(of: installation).namedFiles
        for (name, file) in cluster.namedFiles where own[name]?.content == file.content {
            new.settings[name] = old.settings[name]
        }
        for (name, path) in cluster.missingFiles {
            new.settings[name] = old.settings[name] ?? .text(path)
            guard old.settings[name] != nil || installation.exists(path) else {
                throw Failure.failed("\(name) is \(path): copy that file to this machine, and repeat the command")
            }
        }
    }

    /// A machine that runs a backup keeps its destinations and keys, except a key that a lost disk may hold, with which
    /// it would back up the new secrets. The others store the cluster's, to take over.
    private mutating func planBackupFiles() {
        let destinations = old.files.keys.filter { $0.hasPrefix(Self.backupSettings) }
        let suffixes = Set(destinations.map { String($0.dropFirst(Self.backupSettings.count)) } + [""])
        let units = suffixes.flatMap { ["gala-backup-follow\($0)", "gala-backup\($0).timer"] }
        if units.contains(where: installation.isEnabled) {
            let takesKey = isBackupKeyExposed
            let isKept = { (name: String) in name.hasPrefix(Self.backupFolder) && !(takesKey && name == Self.backupKey)
            }
            keepsOtherBackup = changedFiles.contains(where: isKept)
            new.files = new.files.filter { !isKept($0.key) }
        } else if new.files[Self.backupSettings] != nil {
            obsoleteFiles = destinations.filter { new.files[$0] == nil }
        }
    }

    private var isBackupKeyExposed: Bool {
        guard let key = old.files[Self.backupKey],
            let exposed = new.files[NodeFolder.stateName]?.decoded(Installation.State.self)?.exposedSecrets
        else { return false }
        return exposed.contains(String(decoding: key.content, as: UTF8.self))
    }

    private var changedFiles: [String] {
        new.files.filter { $0.key != NodeFolder.stateName && old.files[$0.key]?.content != $0.value.content }
            .keys.sorted()
    }

    /// The machines' addresses in `http.trustedProxies` are no change, because the set-up adds them again.
    private func changedSettings() throws -> [String] {
        let before = try SettingsTemplate(old).folder(for: old, pathPrefix: nil).settings
        return Set(before.names + new.settings.names).filter { before[$0] != new.settings[$0] }
            .map(\.description).sorted()
    }

    /// Returns the files that the update would change, although they were modified after a time.
    func files(modifiedAfter time: Date) throws -> [String] {
        try (changedFiles + (changedSettings().isEmpty ? [] : [NodeFolder.settingsName])).filter { name in
            let attributes = try? FileManager.default.attributesOfItem(atPath: path(of: name))
            return (attributes?[.modificationDate] as? Date).map { $0 > time } ?? false
        }
    }

    func write(say: (String) -> Void) throws {
        for name in changedFiles {
            try keepBackupKey(name, say: say)
            try new.files[name]?.write(to: path(of: name))
        }
        for name in obsoleteFiles { try FileManager.default.removeItem(atPath: path(of: name)) }
        try installation.changeSettings { $0 = new.settings }
        // After the settings, because the old state records which of the old proxies were machines.
        try new.files[NodeFolder.stateName]?.write(to: path(of: NodeFolder.stateName))
        let changes = try changedSettings() + changedFiles + obsoleteFiles
        if !changes.isEmpty { say("Changed: \(changes.joined(separator: ", ")).") }
        if keepsOtherBackup {
            say("!! This machine runs a backup, so it keeps its \(BackupStep.folder), which differs from the file's.")
        }
    }

    /// Earlier backups cannot be read without their key.
    private func keepBackupKey(_ name: String, say: (String) -> Void) throws {
        guard name.hasPrefix(Self.backupFolder), !name.hasPrefix(Self.backupSettings), let key = old.files[name] else {
            return
        }
        let copy = Self.pathOfReplacedKey(name)
        try key.write(to: path(of: copy))
        say("The previous \(name) is kept as \(NodeFolder.installed)/\(copy).")
    }

    /// Returns a new path for the copy of a backup key.
    static func pathOfReplacedKey(_ path: String) -> String {
        path + replacedKeyInfix + UUID().uuidString.prefix(8).lowercased()
    }

    private func path(of name: String) -> String { "\(installation.root)\(NodeFolder.installed)/\(name)" }
}
