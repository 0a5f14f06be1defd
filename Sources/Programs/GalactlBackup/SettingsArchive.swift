package import Crypto
package import FoundationEssentials
import Glibc

/// A node's folder of settings and secrets. It is only ever stored encrypted.
package struct SettingsArchive: Codable, Equatable {
    package struct File: Codable, Equatable {
        /// Relative to the folder.
        package let path: String
        package let isPrivate: Bool
        package let content: Data

        package init(path: String, isPrivate: Bool, content: Data) {
            self.path = path
            self.isPrivate = isPrivate
            self.content = content
        }
    }

    package static let name = "settings.enc"
    package static let nodeFile = "node.json"
    /// It makes a node begin anew.
    package static let firstStart = "first-start"
    private static let bytesLimit = 8 << 20
    private static let depthLimit = 8

    package let files: [File]

    /// Reads all files in a folder and below it, following links.
    package init(folder: String) throws(Failure) {
        var files = [File]()
        var bytes = 0
        let root = FolderStorage(folder)
        var pending = try root.names()
        while let path = pending.popLast() {
            var status = stat()
            guard path != Self.firstStart, stat(root.path(of: path), &status) == 0 else { continue }
            if status.st_mode & S_IFMT == S_IFDIR, path.count(where: { $0 == "/" }) < Self.depthLimit {
                pending += try root.folder(path).names().map { "\(path)/\($0)" }
            } else if status.st_mode & S_IFMT == S_IFREG, let content = try root.read(path, limit: Self.bytesLimit) {
                bytes += content.count
                files.append(File(path: path, isPrivate: status.st_mode & S_IROTH == 0, content: Data(content)))
                if bytes > Self.bytesLimit, let largest = files.max(by: { $0.content.count < $1.content.count }) {
                    let rule = "--settings \(folder) must hold at most \(Self.bytesLimit >> 20) MiB"
                    throw .usage("\(rule): move \(largest.path) elsewhere")
                }
            }
        }
        guard files.contains(where: { $0.path == Self.nodeFile }) else {
            throw .usage("--settings must be the folder of a node's \(Self.nodeFile), but \(folder) has none")
        }
        self.files = files.sorted { $0.path < $1.path }
    }

    /// Reads the settings of a single backup.
    package init(from storage: any BackupStorage, key: SymmetricKey) throws(Failure) {
        try self.init(Self.name, label: Self.name, in: storage, key: key)
    }

    init(_ name: String, label: String, in storage: any BackupStorage, key: SymmetricKey) throws(Failure) {
        let path = storage.path(of: name)
        guard let bytes = try SealedFile.read(name, label: label, in: storage, key: key)?.content else {
            throw .failed("\(path) is missing: the backup was made without --settings")
        }
        guard let archive = try? JSONDecoder().decode(Self.self, from: Data(bytes)),
            archive.files.allSatisfy({ !$0.path.split(separator: "/").contains("..") })
        else { throw .failed("\(path) is invalid") }
        self = archive
    }

    package func write(to storage: any BackupStorage, key: SymmetricKey) throws {
        try write(to: Self.name, label: Self.name, in: storage, key: key)
    }

    func write(to name: String, label: String, in storage: any BackupStorage, key: SymmetricKey) throws {
        try SealedFile.write([UInt8](JSONEncoder().encode(self)), label: label, to: name, in: storage, key: key)
    }
}
