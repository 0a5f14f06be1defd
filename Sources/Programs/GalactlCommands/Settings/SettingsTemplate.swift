import FoundationEssentials

/// The settings and files that all nodes share, as one node has them.
///
///     a member's /etc/gala ─┐                             ┌─ node join, node replace
///     other-nodes.json ─────┼─► folder(for:pathPrefix:) ──┼─ setup --from
///     a backup ─────────────┘                             └─ backup restore-settings
///
/// Only ``NodeOwnership`` has a list, so a new setting or file reaches every node without a change here.
///
/// Accounts and token keys are files, because they must work without a quorum, and a node that is made from an old or
/// partial copy would accept revoked credentials. An outdated copy is therefore refused where that can be detected. A
/// new node is checked against the cluster's public keys and the epoch of the operator's token. `setup --from` compares
/// the accounts' epochs and the files' modification times, and has `--force` because clocks may differ. No route
/// returns these secrets, because a stolen token would then yield the signing keys.
///
/// - The backup's destinations and key are shared, so that any machine can continue the backup. Root on any node can
///   therefore read them. A machine that already runs a backup keeps its own.
/// - A restore to one machine gives it the lost machine's own files, so clients keep their `ca.pem`. A restore to
///   several machines makes a new authority, because the backup seldom has `ca.key`. Neither restores the services' API
///   keys.
/// - A drill takes no settings from the backup, so it cannot reach the payment gateway or a destination.
struct SettingsTemplate {
    /// All settings of the source. Its own ones are the defaults for a new node.
    let source: SettingsFile
    /// The contents of the files that shared settings name.
    private(set) var namedFiles: [SettingsFile.Name: NodeFolder.File] = [:]
    /// The paths of the named files that the source lacks.
    private(set) var missingFiles: [SettingsFile.Name: String] = [:]
    private let files: [String: NodeFolder.File]
    private let state: Installation.State?

    /// - Parameter findFile: Looks up a path in the settings that leads to none of the folder's files.
    init(_ folder: NodeFolder, findFile: (String) throws -> NodeFolder.File? = { _ in nil }) throws {
        source = folder.settings
        files = folder.files.filter { !NodeOwnership.includes($0.value, at: $0.key, of: folder.settings) }
        state = files[NodeFolder.stateName]?.decoded(Installation.State.self)
        for name in source.names where name.isFile && !NodeOwnership.includes(name) {
            guard let path = source[name]?.argument else { continue }
            namedFiles[name] = try folder.files[NodeFolder.relativePath(of: path) ?? path] ?? findFile(path)
            if namedFiles[name] == nil { missingFiles[name] = path }
        }
    }

    init(of installation: Installation) throws {
        let folder = try NodeFolder(SettingsArchive(folder: installation.root + NodeFolder.installed))
        try self.init(folder) { $0.hasPrefix("/") ? try .read(installation.root + $0) : nil }
    }

    /// Returns a node's folder: its own settings and files from `node`, and all others from the cluster.
    ///
    /// - Parameter pathPrefix: Precedes the names of files in the settings. Nil keeps the source's paths.
    func folder(for node: NodeFolder, pathPrefix: String? = NodeFolder.installed + "/") throws -> NodeFolder {
        var folder = node
        for name in node.settings.names + source.names where !NodeOwnership.includes(name) {
            folder.settings[name] = source[name]
        }
        folder.files = files
        if let pathPrefix { addNamedFiles(to: &folder, pathPrefix: pathPrefix) }
        if var state {
            // The set-up derives these for each machine. A lost machine's address must not stay trusted.
            if let chosen = Machines.chosenProxies(source, added: state.addedProxies) {
                folder.settings["http", "trustedProxies"] = .list(chosen.map { .text($0) })
            }
            state.addedProxies = nil
            state.move = nil
            state.published = node.files[NodeFolder.stateName]?.decoded(Installation.State.self)?.published
            folder.files[NodeFolder.stateName] = try .init(json: state)
        }
        for (path, file) in node.files where NodeOwnership.includes(file, at: path, of: node.settings) {
            folder.files[path] = file
        }
        return folder
    }

    /// Puts the files beside `node.json`, because the service gives only those to the node's user.
    private func addNamedFiles(to folder: inout NodeFolder, pathPrefix: String) {
        var taken: Set<String> = []
        for name in source.names {
            guard let file = namedFiles[name], var fileName = source[name]?.argument?.fileName else { continue }
            if NodeOwnership.includes(fileNamed: fileName) || !taken.insert(fileName).inserted {
                fileName = "\(name)-\(fileName)"
            }
            folder.files[fileName] = file
            folder.settings[name] = .text(pathPrefix + fileName)
        }
    }

    /// By operator account. Each new password and each revocation raises an account's epoch.
    var tokenEpochs: [String: UInt64] {
        struct Account: Decodable {
            let id: String
            let tokenEpoch: UInt64?
        }
        struct Contents: Decodable { let accounts: [Account] }

        let accounts = namedFiles[.accounts]?.decoded(Contents.self)?.accounts ?? []
        return Dictionary(accounts.map { ($0.id, $0.tokenEpoch ?? 0) }, uniquingKeysWith: max)
    }

    /// The steps that are left to the operator of a new node.
    var warnings: [String] {
        var warnings = missingFiles.map { "\($0.key) is \($0.value): copy that file to each new node yourself" }
            .sorted()
        if let certificate = source["http", "certificate"], certificate != source["node", "certificate"] {
            warnings.append("http.certificate is now from the cluster's authority: install your own on each new node")
        }
        if source["etcd", "listen"] != nil {
            warnings.append("etcd.listen and etcd.urls are another node's: check them in node.json")
        }
        return warnings
    }
}
