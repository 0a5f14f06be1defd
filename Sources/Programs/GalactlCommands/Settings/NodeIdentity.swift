import GalaCertificates

/// The number, addresses and certificate of a new node.
struct NodeIdentity {
    let cluster: String
    let id: UInt64
    let peers: [String: String]
    let listen: String
    let http: String
    let certificate: NodeCertificateFiles
    var usesPeerTLS = true
    let usesHTTPS: Bool
    /// Whether the node runs from the package or the image, and not in its folder.
    var isInstalled = true

    func folder(in shared: SettingsTemplate) throws -> NodeFolder {
        let prefix = isInstalled ? NodeFolder.installed + "/" : ""
        var own = NodeFolder(settings: shared.source)
        own.files["node.pem"] = try .read(certificate.certificate)
        own.files["node.key"] = try .read(certificate.key)
        own.files["ca.pem"] = try .read(certificate.authority)
        own.settings.sections["cluster"] = ["id": .text(cluster), "peers": .object(peers.mapValues { .text($0) })]
        own.settings.sections["node"] = ["id": .number(Int(id)), "listen": .text(listen)]
        if usesPeerTLS {
            own.settings["node", "certificate"] = .text(prefix + "node.pem")
            own.settings["node", "key"] = .text(prefix + "node.key")
            own.settings["node", "authority"] = .text(prefix + "ca.pem")
        }
        own.settings["http", "listen"] = .text(http)
        own.settings["http", "certificate"] = usesHTTPS ? .text(prefix + "node.pem") : nil
        own.settings["http", "key"] = usesHTTPS ? .text(prefix + "node.key") : nil
        own.settings["data", "directory"] = .text(isInstalled ? "/var/lib/gala" : "data")
        return try shared.folder(for: own, pathPrefix: prefix)
    }
}
