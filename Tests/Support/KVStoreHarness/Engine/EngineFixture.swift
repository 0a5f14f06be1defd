import FoundationEssentials
import KVStore

/// The kinds of engine that must behave alike.
enum EngineKind: String, CaseIterable, Codable, Sendable {
    case memory
    case rocks
}

/// An engine on its own disk, with crash and restart operations.
final class EngineFixture {
    let kind: EngineKind
    /// A private directory of the real file system; in-memory engines use its name only.
    let root: String
    private let disk = MemoryDisk()
    private let writeBufferBytes: Int
    private var directory: String
    private var crashes = 0
    /// Replaced after each crash.
    private(set) var engine: any Engine

    /// A process that will be killed gets `root` from its parent, which can clean it up.
    init(_ kind: EngineKind, root: String? = nil, writeBufferBytes: Int = 8 << 20) throws {
        self.kind = kind
        self.writeBufferBytes = writeBufferBytes
        let root = try root ?? TemporaryDirectory.make()
        self.root = root
        directory = "\(root)/data"
        engine = try Self.open(kind, disk, directory, writeBufferBytes)
    }

    /// For tests that need features of the in-memory engine.
    var memory: MemoryEngine? { engine as? MemoryEngine }

    /// Opens a second engine on the same disk, in a directory beside the first.
    func open(beside name: String) throws -> any Engine {
        try Self.open(kind, disk, path(name), writeBufferBytes)
    }

    /// The path of a directory beside the engine's.
    func path(_ name: String) -> String { "\(root)/\(name)" }

    /// Opens the engine's own directory once more.
    func openAgain() throws -> any Engine { try Self.open(kind, disk, directory, writeBufferBytes) }

    /// Closes cleanly and reopens.
    func reopen() throws {
        try engine.close()
        engine = try openAgain()
    }

    /// Simulates a process crash and reopens the engine.
    ///
    /// A real engine's files are copied while it runs, and the copy replaces the original. No later write reaches the
    /// copy, even during shutdown.
    func crash() throws {
        if let memory {
            memory.crash()
        } else {
            crashes += 1
            let copy = path("data-\(crashes)")
            try Self.copyRunning(directory, to: copy)
            directory = copy
        }
        engine = try openAgain()
    }

    private static func open(
        _ kind: EngineKind,
        _ disk: MemoryDisk,
        _ directory: String,
        _ writeBufferBytes: Int
    ) throws -> any Engine {
        switch kind {
        case .memory: return try MemoryEngine(disk, directory: directory)
        case .rocks:
            var options = RocksOptions(directory: directory)
            options.writeBufferBytes = writeBufferBytes
            options.blockCacheBytes = 4 << 20
            return try RocksEngine(options)
        }
    }

    /// Copies a directory, and starts over if files were added or removed meanwhile: no crash could leave such a mixed
    /// state.
    private static func copyRunning(_ source: String, to copy: String) throws {
        let manager = FileManager.default
        for _ in 0..<100 {
            let before = try manager.subpathsOfDirectory(atPath: source).sorted()
            try? manager.removeItem(atPath: copy)
            let isCopied = (try? manager.copyItem(atPath: source, toPath: copy)) != nil
            let after = try manager.subpathsOfDirectory(atPath: source).sorted()
            if isCopied, before == after { return }
        }
        throw EngineError.inUse
    }
}
