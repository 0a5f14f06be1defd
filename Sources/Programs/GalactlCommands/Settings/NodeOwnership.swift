import FoundationEssentials

/// Declares the settings and files that belong to one node or machine. All others are shared by the cluster.
enum NodeOwnership {
    /// Not every node runs the etcd gateway, and one that does not refuses its settings.
    private static let sections: Set = ["cluster", "node", "data", "etcd"]
    private static let settings: Set = [
        "http.listen", "http.certificate", "http.key", "http.connections", "placement.bytesPerSecond",
    ]
    /// `ca.pem` changes together with the node's certificate, through `galactl cert install`.
    private static let fileNames: Set = [
        NodeFolder.settingsName, SettingsArchive.firstStart, NodeFiles.orderFile, "ca.pem", ServiceKey.fileName,
        SharedSettings.file.fileName,
    ]

    static func includes(_ name: SettingsFile.Name) -> Bool {
        sections.contains(name.section) || settings.contains(name.description)
    }

    static func includes(fileNamed name: String) -> Bool {
        fileNames.contains(name) || name.hasPrefix(NodeFolder.credentialsName) || name.hasSuffix("ca.key")
            || name.contains(SettingsUpdate.replacedKeyInfix)
            || name.wholeMatch(of: #/node(-[0-9]+)?\.(pem|key)/#) != nil
    }

    /// Private keys are also recognized by their contents, because operators rename and copy them.
    static func includes(_ file: NodeFolder.File, at path: String, of settings: SettingsFile) -> Bool {
        let certificates = [
            settings["node", "certificate"], settings["node", "authority"], settings["http", "certificate"],
        ]
        return includes(fileNamed: path.fileName) || certificates.contains { $0?.argument?.fileName == path.fileName }
            || file.content.firstRange(of: Data("PRIVATE KEY-----".utf8)) != nil
    }
}
