import FoundationEssentials

/// The cluster's settings as one file, for `galactl setup --from` and for `--settings` of a new node.
///
/// The members that are optional may be missing in a file that an earlier release has written.
struct SharedSettings: Codable {
    static let file = Installation.folder + "/other-nodes.json"

    let settings: SettingsFile
    let move: LiveMove?
    /// Nil in a file from a release whose Caddy ran on one machine only.
    let state: Installation.State?
    let writtenAt: Date?
    /// By absolute path.
    private var files: [String: String] = [:]
    private var binaryFiles: [String: Data]? = [:]
    private var publicFiles: [String]? = []
    /// By setting: its file's path in `files`. `settings` has the original, because the previous release copies it.
    private var namedPaths: [String: String]? = [:]

    init(of installation: Installation, now: Date = Date()) throws {
        let cluster = try SettingsTemplate(of: installation)
        var folder = try cluster.folder(for: NodeFolder(settings: cluster.source))
        folder.settings.scalars = [:]
        folder.files[NodeFolder.stateName] = nil
        var paths: [String: String] = [:]
        for name in cluster.namedFiles.keys {
            paths[name.description] = folder.settings[name]?.argument
            folder.settings[name] = cluster.source[name]
        }
        namedPaths = paths
        settings = folder.settings
        state = try installation.state()
        move = state?.move
        writtenAt = now
        for (name, file) in folder.files.sorted(by: { $0.key < $1.key }) {
            let path = "\(NodeFolder.installed)/\(name)"
            files[path] = String(validating: file.content, as: UTF8.self)
            if files[path] == nil { binaryFiles?[path] = file.content }
            if !file.isPrivate { publicFiles?.append(path) }
        }
    }

    func folder() throws -> NodeFolder {
        var folder = NodeFolder(settings: settings)
        for name in settings.names {
            if let path = namedPaths?[name.description] { folder.settings[name] = .text(path) }
        }
        let contents = files.mapValues { Data($0.utf8) }.merging(binaryFiles ?? [:]) { text, _ in text }
        for (path, content) in contents {
            guard let name = NodeFolder.relativePath(of: path) else {
                throw Failure.failed("the shared settings name \(path), which is outside \(NodeFolder.installed)")
            }
            folder.files[name] = .init(content: content, isPrivate: publicFiles?.contains(path) != true)
        }
        folder.files[NodeFolder.stateName] = try state.map { try .init(json: $0) }
        return folder
    }

    /// Throws if the file would undo a later change on this machine, such as a new password.
    ///
    /// The times are from two clocks, so they only refuse a command, which `--force` overrides.
    func requireCurrent(for installation: Installation) throws {
        let cluster = try SettingsTemplate(folder())
        var newer = try SettingsUpdate(cluster, installation).files(modifiedAfter: writtenAt ?? .distantFuture)
        // A node that has missed a new password writes a recent file with old accounts.
        let own = try SettingsTemplate(of: installation).tokenEpochs
        if newer.isEmpty, cluster.tokenEpochs.contains(where: { $0.value < own[$0.key] ?? 0 }) {
            newer = ["operator accounts"]
        }
        guard !newer.isEmpty else { return }
        throw Failure.failed(
            "The file is older than this machine's \(newer.joined(separator: ", ")), so nothing was changed. Write a "
                + "new one with `sudo galactl setup --share` on a node that has the present settings, or use --force."
        )
    }

    /// Returns the site that this machine's Caddy serves from now on.
    @discardableResult
    func apply(to installation: Installation, say: (String) -> Void = { _ in }) throws -> Caddy.Site? {
        let cluster = try SettingsTemplate(folder())
        // A missing file must be reported before the node is stopped.
        if move != nil { _ = try SettingsUpdate(cluster, installation) }
        try move?.switchNode(installation)
        guard try installation.settings()["cluster", "id"] == settings["cluster", "id"] else {
            throw Failure.failed("the file is from another cluster, \(settings["cluster", "id"]?.argument ?? "")")
        }
        try SettingsUpdate(cluster, installation).write(say: say)
        let site = state?.published
        if let state, let chosen = Machines.chosenProxies(settings, added: state.addedProxies) {
            try Machines(installation).trust(chosen, isServed: site != nil, say: say)
        }
        try installation.restart("gala")
        guard state != nil else { return nil }
        let caddy = Caddy(installation: installation)
        if let site, !caddy.isInstalled {
            say("!! This machine cannot serve \(site.url). Run `sudo apt install caddy`, and repeat this command.")
            return nil
        }
        try caddy.publish(site)
        return site
    }
}
