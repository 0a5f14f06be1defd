import FoundationEssentials
import Glibc
import Synchronization

/// These directories last until the process exits, so that none is removed while an engine uses it.
enum TemporaryDirectory {
    private static let count = Atomic<Int>(0)
    private static let root: String = {
        let temporary = FileManager.default.temporaryDirectory.path
        atexit { try? FileManager.default.removeItem(atPath: TemporaryDirectory.root) }
        return "\(temporary)/kvstore-tests-\(getpid())"
    }()

    static func make() throws -> String {
        let path = "\(root)/\(count.add(1, ordering: .relaxed).newValue)"
        try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
        return path
    }
}
