import FoundationEssentials
import GalaCertificates

/// Finds the cluster's present settings for `node join` and `node replace`.
struct SettingsSource {
    static let advice =
        "Run the command with sudo on a node, or give --settings the file that `sudo galactl setup --share` writes there."

    /// The directory of the certificate authority.
    let security: String
    var installation = Installation()
    var warn: (String) -> Void = { printError($0) }

    /// Prefers `--settings`, then this machine's node, and then the copies in the authority's directory.
    func read(_ given: String?, cluster: String) throws -> SettingsTemplate {
        if let given { return try read(given) }
        if isMember(of: cluster) {
            do { return try SettingsTemplate(of: installation) } catch {
                throw Failure.failed("\(error). \(Self.advice)")
            }
        }
        let template = "\(security)/\(NodeFolder.settingsName)"
        guard PrivateFile.exists(template) else {
            warn("node.json has no settings for mail or payments. \(Self.advice)")
            return try resolve(NodeFolder(), in: security)
        }
        warn("The settings are from \(template), and lack any later change, such as the set-up's. \(Self.advice)")
        return try read(template)
    }

    /// The name does not suffice: the package's first node is called `gala` on every machine, as most clusters are.
    private func isMember(of cluster: String) -> Bool {
        guard let settings = try? installation.settings(), settings["cluster", "id"]?.argument == cluster,
            let file = settings["node", "authority"]?.argument, let own = try? installation.text(file),
            let issuers = try? PrivateFile.readText("\(security)/ca.pem")
        else { return false }
        // While the authority is being replaced, one of the files has two certificates.
        return own.contains(issuers.trimmed) || issuers.contains(own.trimmed)
    }

    private func read(_ path: String) throws -> SettingsTemplate {
        let isInstalled = FolderStorage(path).location == installation.root + Installation.settingsFile
        let folder = isInstalled ? path.parentFolder : path
        let nodeFile = "\(folder)/\(NodeFolder.settingsName)"
        guard PrivateFile.exists(nodeFile) else { return try readFile(path) }
        if try NodeFolder.holdsData(folder) { return try readFile(nodeFile) }
        return try resolve(NodeFolder(SettingsArchive(folder: folder)), in: folder)
    }

    private func readFile(_ path: String) throws -> SettingsTemplate {
        let file = try NodeFolder.File.read(path)
        if let shared = file?.decoded(SharedSettings.self) { return try resolve(shared.folder(), in: nil) }
        guard let settings = file?.decoded(SettingsFile.self), !settings.sections.isEmpty || settings.scalars.isEmpty
        else {
            throw Failure.failed("\(path) must be a node's folder, its node.json, or other-nodes.json")
        }
        return try resolve(NodeFolder(settings: settings), in: path.parentFolder)
    }

    /// - Parameter directory: Stands for `/etc/gala`, which on this machine may be another cluster's.
    private func resolve(_ folder: NodeFolder, in directory: String?) throws -> SettingsTemplate {
        var folder = folder
        let required: [SettingsFile.Name: String] = [.accounts: "accounts.json", .tokenKeys: "token-keys.json"]
        for (name, file) in required where folder.settings[name] == nil {
            folder.settings[name] = .text("\(NodeFolder.installed)/\(file)")
        }
        let settings = try SettingsTemplate(folder) { path in
            for candidate in directory.map({ Self.candidates(for: path, in: $0) }) ?? [] {
                if let file = try NodeFolder.File.read(candidate) { return file }
            }
            let copy = "\(security)/\(path.fileName)"
            guard let file = try NodeFolder.File.read(copy) else { return nil }
            if directory != security { warn("\(path) is taken from \(copy), and lacks any later change.") }
            return file
        }
        for name in required.keys {
            guard let path = settings.missingFiles[name] else { continue }
            throw Failure.failed("\(path.fileName) is neither with the settings nor in \(security). \(Self.advice)")
        }
        return settings
    }

    private static func candidates(for path: String, in directory: String) -> [String] {
        if let relative = NodeFolder.relativePath(of: path) { return ["\(directory)/\(relative)"] }
        return path.hasPrefix("/") ? [path] : ["\(directory)/\(path)", path]
    }
}
