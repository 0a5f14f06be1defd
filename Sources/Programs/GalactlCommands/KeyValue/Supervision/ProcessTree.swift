import CSpawn
import FoundationEssentials
import Glibc

/// The descendants of this process. It adopts their orphans, so neither a new session nor a double fork leaves the tree.
struct ProcessTree {
    struct Member: Equatable {
        let id: pid_t
        let name: String
        let parent: pid_t
        let group: pid_t
    }

    /// How long killed processes get to disappear.
    private static let killTimeout = Duration.seconds(2)

    /// Children that do not count, nor do their descendants.
    private var spared: Set<pid_t> = []

    init(sparingPresentChildren: Bool = false) throws {
        guard gala_adopt_orphans() == 0 else { throw Failure.system("cannot adopt the command's processes") }
        // The /proc of another PID namespace would name the wrong processes.
        guard Member(reading: "self")?.id == getpid() else {
            throw Failure.failed("cannot follow the command's processes: mount /proc for this PID namespace")
        }
        if sparingPresentChildren, Self.reap() { spared = Set(members.map(\.id)) }
    }

    /// Parents come before their children.
    var members: [Member] {
        let ids = (try? FileManager.default.contentsOfDirectory(atPath: "/proc"))?.filter { pid_t($0) != nil } ?? []
        let all = ids.compactMap { Member(reading: $0) }.filter { !spared.contains($0.id) }
        var children = Dictionary(grouping: all, by: \.parent)
        var found = children.removeValue(forKey: getpid()) ?? []
        var index = 0
        while index < found.count {
            found += children.removeValue(forKey: found[index].id) ?? []
            index += 1
        }
        return found
    }

    /// Collects the children that have ended or stopped. Returns false if this process has none left.
    @discardableResult
    static func reap(_ body: (pid_t, WaitStatus) -> Void = { _, _ in }) -> Bool {
        var status: Int32 = 0
        while true {
            let child = waitpid(-1, &status, WNOHANG | WUNTRACED)
            guard child > 0 else { return child == 0 }
            body(child, WaitStatus(status))
        }
    }

    /// Kills all members, including those that are forked meanwhile. If some remain, it names them and returns false.
    func killAll() -> Bool {
        let deadline = ContinuousClock.now + Self.killTimeout
        var pauseMicroseconds: UInt32 = 500
        while Self.reap() {
            let left = members.map { (member: $0, isDenied: kill($0.id, SIGKILL) < 0 && errno == EPERM) }
            if left.isEmpty, !spared.isEmpty { break }
            guard ContinuousClock.now < deadline else {
                for (member, isDenied) in left {
                    let reason = isDenied ? "no permission to signal it" : "it has not ended after SIGKILL"
                    printError("galactl: cannot stop process \(member.id) (\(member.name)): \(reason)")
                }
                if left.isEmpty { printError("galactl: cannot stop a process that /proc does not show") }
                return false
            }
            usleep(pauseMicroseconds)
            pauseMicroseconds = min(2 * pauseMicroseconds, 20_000)
        }
        return true
    }
}

extension ProcessTree.Member {
    /// Parses `id (name) state parent group …`. The name may contain any byte.
    init?(stat line: ArraySlice<UInt8>) {
        guard let open = line.firstIndex(of: UInt8(ascii: "(")), let close = line.lastIndex(of: UInt8(ascii: ")")),
            open < close
        else { return nil }
        let fields = (line[..<open] + line[(close + 1)...]).split(separator: UInt8(ascii: " "), maxSplits: 4)
            .map { pid_t(String(decoding: $0, as: UTF8.self)) }
        guard fields.count > 4, let id = fields[0], id > 0, let parent = fields[2], let group = fields[3] else {
            return nil
        }
        self.init(id: id, name: String(decoding: line[(open + 1)..<close], as: UTF8.self), parent: parent, group: group)
    }

    fileprivate init?(reading id: String) {
        let file = open("/proc/\(id)/stat", O_RDONLY | O_CLOEXEC)
        guard file >= 0 else { return nil }
        defer { close(file) }
        var line = [UInt8](repeating: 0, count: 128)
        let count = read(file, &line, line.count)
        self.init(stat: line.prefix(max(0, count)))
    }
}

enum WaitStatus: Equatable {
    case stopped
    /// With the exit code that a shell would report.
    case ended(Int32)

    init(_ status: Int32) {
        let signal = status & 0x7F
        self = signal == 0x7F ? .stopped : .ended(signal == 0 ? (status >> 8) & 0xFF : 128 + signal)
    }
}

extension Failure {
    /// Adds the text of `errno`.
    static func system(_ text: String) -> Failure { .failed("\(text): \(String(cString: strerror(errno)))") }
}
