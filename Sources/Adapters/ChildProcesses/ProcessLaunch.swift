import CSpawn
import Glibc

/// Starts a program with `posix_spawn`. The child inherits the standard streams, and no other open file.
///
/// Foundation's `Process` cannot set the child's signals or process group, or pass it a further descriptor.
package struct ProcessLaunch {
    /// A file that the child gets under a descriptor's number.
    package enum File {
        /// One of the parent's descriptors, or one that an earlier entry of the list has given to the child.
        case copy(of: Int32, as: Int32)
        case reading(String, as: Int32)
        /// Creates a missing file, which only its owner may read.
        case appending(String, as: Int32)

        fileprivate var number: Int32 {
            switch self {
            case .copy(_, let number), .reading(_, let number), .appending(_, let number): number
            }
        }
    }

    package struct Failure: Error {
        /// The value of `errno`.
        package let code: Int32

        package var reason: String { String(cString: strerror(code)) }
    }

    /// A path, or a name to look up in the parent's `PATH`.
    package var program: String
    /// Their numbers above those of the standard streams must leave no gap.
    package var files: [File] = []
    /// The process group to join: 0 for a new one, and nil for the parent's.
    package var group: Int32?
    /// Whether the child starts with all signals blocked. Otherwise none is, although Dispatch's threads block all.
    package var blocksSignals = false
    /// The signals that get their default action, even if the parent ignores them. These are all of Linux's.
    package var resetSignals: [Int32] = Array(1...64)

    private let command: [String]
    private let environment: [String: String]

    /// - Parameters:
    ///   - command: The arguments. The first one is also the ``program``, unless the caller sets that.
    ///   - environment: All of the child's variables.
    package init(_ command: [String], environment: [String: String]) {
        program = command[0]
        self.command = command
        self.environment = environment
    }

    /// Returns the child's process id. The caller must wait for the child.
    package func start() throws(Failure) -> Int32 {
        var actions = makeFileActions()
        defer { posix_spawn_file_actions_destroy(&actions) }
        var attributes = makeAttributes()
        defer { posix_spawnattr_destroy(&attributes) }
        let arguments: [UnsafeMutablePointer<CChar>?] = command.map { strdup($0) }
        let variables: [UnsafeMutablePointer<CChar>?] = environment.map { strdup("\($0)=\($1)") }
        defer { for text in arguments + variables { free(text) } }
        var child: pid_t = 0
        let code = posix_spawnp(&child, program, &actions, &attributes, arguments + [nil], variables + [nil])
        guard code == 0 else { throw Failure(code: code) }
        return child
    }

    private func makeFileActions() -> posix_spawn_file_actions_t {
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        for file in files {
            switch file {
            case .copy(let source, let number): posix_spawn_file_actions_adddup2(&actions, source, number)
            case .reading(let path, let number): posix_spawn_file_actions_addopen(&actions, number, path, O_RDONLY, 0)
            case .appending(let path, let number):
                posix_spawn_file_actions_addopen(&actions, number, path, O_WRONLY | O_CREAT | O_APPEND, 0o600)
            }
        }
        posix_spawn_file_actions_addclosefrom_np(&actions, files.map(\.number).reduce(STDERR_FILENO, max) + 1)
        return actions
    }

    private func makeAttributes() -> posix_spawnattr_t {
        var attributes = posix_spawnattr_t()
        posix_spawnattr_init(&attributes)
        var flags = POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF
        var blocked = sigset_t()
        if blocksSignals { sigfillset(&blocked) }
        posix_spawnattr_setsigmask(&attributes, &blocked)
        var reset = sigset_t()
        for number in resetSignals { sigaddset(&reset, number) }
        posix_spawnattr_setsigdefault(&attributes, &reset)
        if let group {
            posix_spawnattr_setpgroup(&attributes, group)
            flags |= POSIX_SPAWN_SETPGROUP
        }
        posix_spawnattr_setflags(&attributes, Int16(flags))
        return attributes
    }
}
