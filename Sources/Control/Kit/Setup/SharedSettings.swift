import FoundationEssentials

/// The cluster's settings as one file, for `galactl setup --from` and for `--settings` of a new node.
///
/// During an upgrade, this release and the previous one read each other's files, so newer members are optional.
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

    init(of installation: Installation, now: Date = Date()) throws {
        let cluster = try ClusterSettings(of: installation)
        var folder = try cluster.folder(for: NodeFolder(settings: cluster.source))
        folder.settings.scalars = [:]
        folder.files[NodeFolder.stateName] = nil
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
        guard let writtenAt else { return }
        let newer = try SettingsUpdate(ClusterSettings(folder()), installation).files(modifiedAfter: writtenAt)
        guard !newer.isEmpty else { return }
        throw Failure.failed(
            "The file is older than this machine's \(newer.joined(separator: ", ")), so nothing was changed. Write a "
                + "new one with `sudo galactl setup --share` on a node that has the present settings, or use --force."
        )
    }

    /// Returns the site that this machine's Caddy serves from now on.
    @discardableResult
    func apply(to installation: Installation, say: (String) -> Void = { _ in }) throws -> Caddy.Site? {
        try move?.switchNode(installation)
        guard try installation.settings()["cluster", "id"] == settings["cluster", "id"] else {
            throw Failure.failed("the file is from another cluster, \(settings["cluster", "id"]?.argument ?? "")")
        }
        try SettingsUpdate(ClusterSettings(folder()), installation).write(say: say)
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
