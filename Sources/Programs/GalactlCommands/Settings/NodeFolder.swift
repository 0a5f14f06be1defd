import FoundationEssentials
import Glibc

/// The contents of a node's `/etc/gala`.
struct NodeFolder {
    struct File: Equatable {
        let content: Data
        var isPrivate = true
    }

    static let installed = "/etc/gala"
    static let settingsName = SettingsArchive.nodeFile
    static let stateName = "setup/state.json"
    static let credentialsName = "admin.json"

    var settings = SettingsFile()
    /// By path relative to the folder, without `node.json`.
    var files: [String: File] = [:]
    var isSettingsPrivate = true

    /// Returns nil unless the path is below `/etc/gala`.
    static func relativePath(of path: String) -> String? {
        guard path.hasPrefix(installed + "/"), !path.split(separator: "/").contains("..") else { return nil }
        return String(path.dropFirst(installed.count + 1))
    }

    /// Whether a node keeps its log and tables in the folder of its settings. They must never be copied with those.
    static func holdsData(_ folder: String) throws -> Bool {
        let settings = try File.read("\(folder)/\(settingsName)")?.decoded(SettingsFile.self)
        guard let data = settings?["data", "directory"]?.argument else { return false }
        let path = FolderStorage(data.hasPrefix("/") ? data : "\(folder)/\(data)").location
        return (path + "/").hasPrefix(FolderStorage(folder).location + "/") && access(path, F_OK) == 0
    }

    /// Writes `node.json` last, so a folder that has it is complete.
    func write(to folder: String) throws {
        for (path, file) in files { try file.write(to: "\(folder)/\(path)") }
        try File(json: settings, isPrivate: isSettingsPrivate).write(to: "\(folder)/\(Self.settingsName)")
    }
}

extension NodeFolder {
    init(_ archive: SettingsArchive) throws {
        self.init()
        for file in archive.files { files[file.path] = File(content: file.content, isPrivate: file.isPrivate) }
        guard let file = files.removeValue(forKey: Self.settingsName), let settings = file.decoded(SettingsFile.self)
        else { throw Failure.failed("\(Self.settingsName) is not a settings file") }
        self.settings = settings
        isSettingsPrivate = file.isPrivate
    }
}

extension NodeFolder.File {
    init(text: String, isPrivate: Bool = true) { self.init(content: Data(text.utf8), isPrivate: isPrivate) }

    init(json value: some Encodable, isPrivate: Bool = true) throws {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        self.init(content: try encoder.encode(value) + [0x0A], isPrivate: isPrivate)
    }

    /// Returns nil if the file does not exist.
    static func read(_ path: String) throws -> Self? {
        let (folder, name) = split(path)
        guard let bytes = try folder.read(name, limit: .max) else { return nil }
        var status = stat()
        return Self(content: Data(bytes), isPrivate: stat(path, &status) != 0 || status.st_mode & S_IROTH == 0)
    }

    func decoded<Value: Decodable>(_ type: Value.Type) -> Value? { try? JSONDecoder().decode(type, from: content) }

    /// Replaces a file atomically. Missing folders are created for the owner alone.
    func write(to path: String) throws {
        let (folder, name) = Self.split(path)
        try folder.write([UInt8](content), to: name)
        guard isPrivate || chmod(path, 0o644) == 0 else { throw Failure.failed("the mode of \(path) cannot be set") }
    }

    private static func split(_ path: String) -> (folder: FolderStorage, name: String) {
        (FolderStorage(path.parentFolder), path.fileName)
    }
}

extension String {
    /// The last component of a path.
    var fileName: String { String(split(separator: "/").last ?? "") }

    var parentFolder: String { lastIndex(of: "/").map { self[..<$0].nonEmpty ?? "/" } ?? "." }
}
