import BackupFormat
import Crypto
import DomainCore
import FoundationEssentials
import GalaCertificates
import GalaText
import Glibc

/// Writes the folders of a new cluster that has a lost one's settings, and waits for its data.
///
/// The services' API keys are left out, so that the set-up makes new ones and the lost machine's can be revoked.
struct RestoredCluster {
    private static let firstStart = NodeFolder.File(text: "FIRST_START=--bootstrap --restore\n")

    let id = "restored-" + SymmetricKey(size: .bits128).withUnsafeBytes { $0.prefix(3).hexadecimal }
    let shared: SettingsTemplate
    /// The folder of the machine that made the backup.
    private let lost: NodeFolder

    init(_ archive: SettingsArchive) throws {
        lost = try NodeFolder(archive)
        shared = try SettingsTemplate(lost)
    }

    /// Writes the folder of a single node that keeps the lost one's number, certificate and paths.
    func writeSingleNode(to directory: String) throws {
        try Self.requireNoNode(in: directory)
        var own = lost
        let dropped = [ServiceKey.fileName, SharedSettings.file.fileName, NodeFolder.stateName.fileName]
        own.files = lost.files.filter { !dropped.contains($0.key.fileName) }
        own.files[SettingsArchive.firstStart] = Self.firstStart
        own.settings["cluster", "id"] = .text(id)
        own.settings["node", "join"] = nil
        // The node's own entry has the name in its certificate, which Caddy needs.
        let peers = lost.settings["cluster", "peers"]?.members ?? [:]
        let ownEntry = peers.filter { $0.key == lost.settings["node", "id"]?.argument }
        own.settings["cluster", "peers"] = ownEntry.isEmpty ? nil : .object(ownEntry)
        if !peers.isEmpty, let endpoint = localEndpoint {
            own.files[NodeFolder.credentialsName] = try credentials(changing: ["endpoint": endpoint])
        }
        // The node's user must be able to enter the folder.
        if mkdir(directory, 0o755) == 0 { chmod(directory, 0o755) }
        try shared.folder(for: own, pathPrefix: nil).write(to: directory)
    }

    /// Writes a new authority, and a numbered folder for each host. The first also gets the operator's credentials.
    func writeNodes(on hosts: [String], to directory: String) throws {
        guard try FolderStorage(directory).names().isEmpty else {
            throw Failure.failed("\(directory) is not empty: move the folder away, or choose another with --to")
        }
        let authority = try CertificateAuthority.create(in: directory)
        let httpPort = Caddy.upstream(lost.settings).port
        let peerPort = lost.settings["node", "listen"]?.argument.flatMap { HostAndPort($0) }?.port ?? 7_101
        let peers = Dictionary(uniqueKeysWithValues: zip(1..., hosts).map { ("\($0)", "\($1):\(peerPort)") })
        let endpoints = hosts.map { "\(usesHTTPS ? "https" : "http")://\($0):\(httpPort)" }.joined(separator: ",")
        let credentials = try credentials(changing: ["endpoint": endpoints, "authority": "/etc/gala/ca.pem"])
        try credentials?.write(to: "\(directory)/\(NodeFolder.credentialsName)")
        let site = lost.settings["site", "url"]?.argument.flatMap { URLComponents(string: $0)?.host }

        for (number, host) in zip(UInt64(1)..., hosts) {
            let names = [host] + [site].compactMap(\.self).filter { $0 != host }
            let certificate = try authority.issue(node: number, hosts: names, in: directory)
            let identity = NodeIdentity(
                cluster: id,
                id: number,
                peers: peers,
                listen: "0.0.0.0:\(peerPort)",
                http: "0.0.0.0:\(httpPort)",
                certificate: certificate,
                usesHTTPS: usesHTTPS
            )
            var folder = try identity.folder(in: shared)
            folder.files[SettingsArchive.firstStart] = Self.firstStart
            if number == 1 { folder.files[NodeFolder.credentialsName] = credentials }
            try folder.write(to: "\(directory)/\(number)")
            // `galactl cert renew` must find one certificate for each node.
            for file in [certificate.certificate, certificate.key] { unlink(file) }
        }
    }

    /// Only a cluster that already served plain HTTP to other machines goes on without TLS.
    private var usesHTTPS: Bool {
        let host = lost.settings["http", "listen"]?.argument.flatMap { HostAndPort($0) }?.host ?? "localhost"
        let wasLocal = NetworkAddress(host: host)?.isLoopback == true
        return wasLocal || lost.settings["http", "certificate"] != nil
    }

    private static func requireNoNode(in directory: String) throws {
        let file = "\(directory)/\(NodeFolder.settingsName)"
        if PrivateFile.exists(file) { throw Failure.failed("\(file) exists: stop that node, and move the folder away") }
    }

    /// Nil if the node's certificate may not be valid for the address at which its own machine reaches it.
    private var localEndpoint: String? {
        let address = Caddy.upstream(lost.settings)
        guard let certificate = lost.settings["http", "certificate"] else { return "http://\(address)" }
        guard certificate == lost.settings["node", "certificate"], address.host == "127.0.0.1" else { return nil }
        return "https://\(address)"
    }

    private func credentials(changing members: [String: String]) throws -> NodeFolder.File? {
        let file = lost.files[NodeFolder.credentialsName]
        guard let saved = file?.decoded([String: String].self) else { return file }
        return try NodeFolder.File(json: saved.merging(members) { _, new in new })
    }
}
