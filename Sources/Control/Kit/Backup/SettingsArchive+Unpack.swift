import BackupFormat
import Crypto
import FoundationEssentials
import Glibc

extension SettingsArchive {
    /// Writes the files for a new cluster of one node that waits for a restore, and returns that cluster's id.
    ///
    /// `node.json` is written last, so an interrupted call can be repeated.
    func unpack(into folder: String) throws -> String {
        let root = FolderStorage(folder)
        guard try root.read(Self.nodeFile, limit: 0) == nil else {
            throw Failure.failed("\(root.path(of: Self.nodeFile)) exists: stop that node, and move the folder away")
        }
        guard let old = files.first(where: { $0.path == Self.nodeFile }),
            var settings = try? JSONDecoder().decode(SettingsFile.self, from: old.content)
        else { throw Failure.failed("the backup's \(Self.nodeFile) is not a settings file") }
        let cluster = "restored-" + SymmetricKey(size: .bits128).withUnsafeBytes { $0.prefix(3).hexadecimal }
        settings["cluster", "id"] = .text(cluster)
        settings["cluster", "peers"] = nil
        settings["node", "join"] = nil
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        let added = [
            File(path: Self.firstStart, isPrivate: true, content: Data("FIRST_START=--bootstrap --restore\n".utf8)),
            File(path: Self.nodeFile, isPrivate: old.isPrivate, content: try encoder.encode(settings) + [0x0A]),
        ]
        // The node's user must be able to enter it.
        if mkdir(root.location, 0o755) == 0 { chmod(root.location, 0o755) }
        for file in files.filter({ $0.path != Self.nodeFile }) + added {
            let parts = file.path.split(separator: "/").map { String($0) }
            guard let name = parts.last else { continue }
            let parent = FolderStorage(([root.location] + parts.dropLast()).joined(separator: "/"))
            try parent.write([UInt8](file.content), to: name)
            guard file.isPrivate || chmod(parent.path(of: name), 0o644) == 0 else {
                throw Failure.failed("the mode of \(parent.path(of: name)) cannot be set")
            }
        }
        return cluster
    }
}
