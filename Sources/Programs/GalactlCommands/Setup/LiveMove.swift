import ArgumentParser
import FoundationEssentials
import NIOHTTP1

/// Replaces a rehearsal with a live cluster on the same machines. It deletes nothing, and every stage can be repeated.
///
///     prepare      a backup of the rehearsal, and its carried part; the move is recorded afterwards
///     switchNode   on each node: the data directory is emptied into the archive, and the node gets a new cluster id
///     finish       the carried part is restored
struct LiveMove: Codable, Equatable {
    static let explanation = """
        Starting a new ledger takes the site offline for more than a minute.
          Carried over: accounts, profiles, teams, causes, events, ticket types, promo codes and settings.
          Set aside:    everything else, such as gifts, tickets, receipts, and donors, even imported ones.
          Applications: their data and keys stay, but they get no lease or lock until their old ones have ended.
        """

    let rehearsalCluster: String
    let liveCluster: String
    let archive: String
    let stripe: StripeAccess
    /// See ``CarriedBackup/notice``.
    var notice: String?

    /// The live cluster begins with the nodes of `cluster.peers`, which does not follow later changes.
    static func checkMembers(_ installation: Installation) async throws {
        let settings = try installation.settings()
        let listed = Set(settings.peers + [settings["node", "id"]?.argument ?? ""])
        let view = try await installation.withCluster { try ClusterView(await $0.request(.GET, "/v1/cluster")) }
        guard
            listed != Set(view.nodes.filter { $0.state != "gone" }.map(\.id)) || settings["node", "join"] == .flag(true)
        else { return }
        throw Failure.failed(
            "Nodes have joined or left, so the cluster cannot begin again by itself. See: galactl backup carry-over --help"
        )
    }

    static func prepare(_ stripe: StripeAccess, _ installation: Installation) async throws -> Self {
        let now = Date()
        let archive = "/var/backups/gala-rehearsal-" + now.ISO8601Format().replacing(":", with: "")
        try installation.createFolder(archive)
        let storage = FolderStorage(installation.root + archive + "/backup")
        let manifest = try await installation.withCluster {
            try await BackupWriter(source: BackupClient($0), storage: storage, base: nil, key: nil).run()
        }
        let live = "live-\(Int(now.timeIntervalSince1970))"
        var move = Self(rehearsalCluster: manifest.cluster, liveCluster: live, archive: archive, stripe: stripe)
        let backup = try CarriedBackup(of: BackupChain(storage, key: nil) { FolderStorage($0) })
        try await backup.write(to: move.carried(installation))
        move.notice = backup.notice
        try installation.changeState { $0.move = move }
        return move
    }

    /// The cluster id is written last, so a node that has it is never emptied. The caller starts the node.
    func switchNode(_ installation: Installation) throws {
        let settings = try installation.settings()
        let cluster = settings["cluster", "id"]?.argument
        if cluster == liveCluster { return }
        guard cluster == rehearsalCluster, let data = settings["data", "directory"]?.argument, data.hasPrefix("/")
        else {
            throw Failure.failed("node.json must have cluster.id \(rehearsalCluster) and an absolute data.directory")
        }
        let root = installation.root
        try installation.run("systemctl", "stop", "gala")
        for folder in [archive, archive + "/data"] { try installation.createFolder(folder) }
        if !installation.exists(archive + "/node.json") {
            try installation.write(json: settings, to: archive + "/node.json")
        }
        // The directory itself may be a mount point.
        let entries = try FileManager.default.contentsOfDirectory(atPath: root + data)
        for name in entries.sorted() where name != "lost+found" {
            try installation.run("mv", "--backup=numbered", "\(root)\(data)/\(name)", root + archive + "/data/")
        }
        try installation.run("sync", "--file-system", root + archive, root + data)
        try stripe.save(in: installation)
        try installation.write("FIRST_START=--bootstrap --restore\n", to: "/etc/gala/first-start")
        try installation.changeSettings { $0["cluster", "id"] = .text(liveCluster) }
    }

    /// Returns the nodes that do not run as part of the live cluster yet.
    func missingNodes(_ installation: Installation) async throws -> [String] {
        try await installation.withCluster { cluster in
            var missing: [String] = []
            for endpoint in cluster.endpoints {
                let view = try? ClusterView(await cluster.request(endpoint, .GET, "/v1/cluster"))
                if view?.cluster != liveCluster { missing.append(endpoint) }
            }
            return missing
        }
    }

    func finish(_ installation: Installation) async throws {
        let chain = try BackupChain(carried(installation), key: nil) { FolderStorage($0) }
        try await installation.withCluster { cluster in
            do {
                try await BackupRestore.restore(chain, into: cluster)
            } catch Failure.failed(let refusal) where refusal.contains("--advance-clock") {
                // Cluster time runs ahead of the clocks after a restart, such as the set-up's own.
                printError("The rehearsal's time is ahead of the clock, so the live cluster continues from it.")
                try await BackupRestore.restore(chain, into: cluster, advancesClock: true)
            }
            _ = try await ConfigCommands.Change.parse(["effects", "run", "--comment", "The site went live."]).set(
                cluster
            )
        }
        try installation.changeState { $0.move = nil }
    }

    /// Names the namespaces that wait for the rehearsal's leases, and offers to end each wait.
    static func offerResumption(_ dialogue: Dialogue, _ installation: Installation) async throws {
        let namespaces: [NamespaceRow] = try await installation.withCluster { try await $0.list("/v1/namespaces") }
        for namespace in namespaces {
            guard let end = namespace.waitsUntil else { continue }
            let name = namespace.name
            dialogue.say("Namespace \(name) keeps its old locks, and grants no lease or lock until \(end).")
            guard try dialogue.confirm("Have all their holders stopped, so that it can resume now?") else {
                dialogue.say("Once they have stopped, run: sudo galactl namespace resume \(name)")
                continue
            }
            _ = try await installation.withCluster { try await $0.request(.POST, "/v1/namespaces/\(name)/resumption") }
        }
    }

    private func carried(_ installation: Installation) -> FolderStorage {
        FolderStorage(installation.root + archive + "/carried")
    }
}

extension SettingsFile {
    fileprivate var peers: [String] { Array((self["cluster", "peers"]?.members ?? [:]).keys) }
}
