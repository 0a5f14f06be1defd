import Glibc
import KVStore

/// Sets a damaged engine aside, so that the next start rebuilds the node's replicas from the other nodes.
///
/// The files are kept until the rebuild is complete: if other nodes fail meanwhile, they may be the best that is left.
struct EngineQuarantine: Sendable {
    /// The data directory.
    let directory: String

    /// For the operator of a node whose damaged data the other nodes cannot rebuild.
    static let adviceWithoutRebuild =
        "check the disk, and keep the data directory and all backups. If this is the only node, restore a backup into "
        + "an empty directory; otherwise replace the node. See 'Repair a damaged disk' in the manual"

    var path: String { "\(directory)/engine.damaged" }

    var exists: Bool { access(path, F_OK) == 0 }

    /// Whether the other nodes have the votes to rebuild this node's replicas.
    var isRebuildPossible: Bool {
        (try? PosixDirectory(path: "\(directory)/log")).map { Topology.canRebuildNode(at: $0) } ?? false
    }

    /// Returns false, and changes nothing, if the node cannot be rebuilt or an earlier rebuild has not completed. The
    /// process must exit without using the engine again.
    func begin() -> Bool {
        guard !exists, isRebuildPossible, rename("\(directory)/engine", path) == 0 else { return false }
        try? PosixDirectory(path: directory).synchronize()
        return true
    }

    /// Deletes the damaged files.
    func end() { Self.removeTree(path) }

    private static func removeTree(_ path: String) {
        guard unlink(path) != 0, let stream = opendir(path) else { return }
        var names: [String] = []
        while let entry = readdir(stream), let start = entry.pointer(to: \.d_name) {
            let name = String(cString: UnsafeRawPointer(start).assumingMemoryBound(to: CChar.self))
            if name != ".", name != ".." { names.append(name) }
        }
        closedir(stream)
        for name in names { removeTree("\(path)/\(name)") }
        rmdir(path)
    }
}

extension EngineError {
    /// Whether stored data is wrong or unreadable, as opposed to a lack of space, descriptors or permissions.
    var isDamage: Bool {
        switch self {
        case .corruption: true
        case .inputOutput(let text): text.contains("Input/output error") || text.contains("No such file or directory")
        default: false
        }
    }
}

extension StoreError {
    var isEngineDamage: Bool {
        switch self {
        case .engine(let error), .stateMachine(_, .engine(let error)): error.isDamage
        default: false
        }
    }
}

extension StoreLoopError {
    var isEngineDamage: Bool {
        switch self {
        case .engine(let error): error.isDamage
        case .store(let error): error.isEngineDamage
        default: false
        }
    }

    /// Whether the log or the engine is damaged, so that another start would fail in the same way.
    var isDamage: Bool {
        switch self {
        case .beyondRepair, .log(.damaged), .store(.log(.damaged)): true
        default: isEngineDamage
        }
    }
}
