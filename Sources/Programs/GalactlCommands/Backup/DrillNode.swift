import ChildProcesses
import FoundationEssentials
import Glibc
import NIOHTTP1

/// A temporary node on the loopback interface that waits for a restore.
///
/// It has its own keys and operator, no gateway and no mail server, and a restored cluster holds its webhooks. So
/// nothing that it does reaches anybody.
final class DrillNode {
    let folder: String
    let credentials: Credentials
    private var process: pid_t?

    /// - Parameter parent: The folder in which the node's own is created.
    init(in parent: String) throws {
        var template = Array((FolderStorage(parent).location + "/gala-drill-XXXXXX").utf8CString)
        guard mkdtemp(&template) != nil else {
            throw Failure.usage("no folder can be created in \(parent): \(String(cString: strerror(errno)))")
        }
        let folder = String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
        self.folder = folder
        do {
            credentials = try Self.configure(folder)
            process = try Self.spawn(
                [Self.program, "--config", folder + "/node.json", "--bootstrap", "--restore", "--memory", "1GiB"],
                folder
            )
        } catch {
            try? FileManager.default.removeItem(atPath: folder)
            throw error
        }
    }

    /// Ends the node, and removes its data.
    func destroy() {
        if let process {
            kill(process, SIGKILL)
            waitpid(process, nil, 0)
        }
        process = nil
        try? FileManager.default.removeItem(atPath: folder)
    }

    func awaitStart(_ cluster: ClusterConnection) async throws {
        while (try? await cluster.request(.GET, "/v1/cluster")) == nil {
            guard let process, waitpid(process, nil, WNOHANG) == 0 else {
                process = nil
                let log = try FolderStorage(folder).read("node.log", limit: 1 << 20) ?? []
                throw Failure.failed(
                    "the temporary node has exited:\n" + String(decoding: log.suffix(2_000), as: UTF8.self)
                )
            }
            try await Task.sleep(for: .milliseconds(100))
        }
    }

    /// The `gala` beside this program, or else the one in the search path.
    private static var program: String {
        let own = (try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")) ?? ""
        let sibling = String(own[..<(own.lastIndex(of: "/") ?? own.startIndex)]) + "/gala"
        return access(sibling, X_OK) == 0 ? sibling : "gala"
    }

    private static func configure(_ folder: String) throws -> Credentials {
        let cluster = "drill-" + folder.suffix(6).lowercased()
        let ports = try freePorts(2)
        let files = Installation(root: folder)
        try files.run(
            program,
            "create-admin",
            "--directory",
            folder,
            "--credentials",
            folder + "/admin.json",
            "--cluster-id",
            cluster,
            "--endpoint",
            "http://127.0.0.1:\(ports[0])"
        )
        var settings = SettingsFile()
        settings.sections = [
            "cluster": ["id": .text(cluster)],
            "node": ["id": .number(1), "listen": .text("127.0.0.1:\(ports[1])")],
            "http": ["listen": .text("127.0.0.1:\(ports[0])")],
            // The maximum, for a backup whose time is ahead of this clock.
            "store": ["maxClockStepSeconds": .number(31_536_000)],
            "data": ["directory": .text(folder + "/data")],
            "security": [
                "accounts": .text(folder + "/accounts.json"), "tokenKeys": .text(folder + "/token-keys.json"),
            ],
        ]
        try files.write(json: settings, to: "/node.json")
        guard let credentials: Credentials = try files.read("/admin.json") else {
            throw Failure.failed("gala create-admin has written no credentials")
        }
        return credentials
    }

    private static func freePorts(_ count: Int) throws(Failure) -> [UInt16] {
        let sockets = (0..<count).map { _ in socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0) }
        defer { for descriptor in sockets { close(descriptor) } }
        var ports: [UInt16] = []
        for descriptor in sockets {
            var address = sockaddr_in()
            address.sin_family = sa_family_t(AF_INET)
            address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
            var length = socklen_t(MemoryLayout<sockaddr_in>.size)
            let isBound = withUnsafeMutablePointer(to: &address) {
                $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                    bind(descriptor, $0, length) == 0 && getsockname(descriptor, $0, &length) == 0
                }
            }
            guard isBound else { throw .failed("no port of 127.0.0.1 is free: \(String(cString: strerror(errno)))") }
            ports.append(UInt16(bigEndian: address.sin_port))
        }
        return ports
    }

    private static func spawn(_ command: [String], _ folder: String) throws(Failure) -> pid_t {
        // Other variables may hold the settings of a real node, or the credentials of the backup.
        let kept = ProcessInfo.processInfo.environment.filter { ["PATH", "LD_LIBRARY_PATH", "TZDIR"].contains($0.key) }
        var launch = ProcessLaunch(command, environment: kept)
        launch.files = [.reading("/dev/null", as: 0), .appending(folder + "/node.log", as: 1), .copy(of: 1, as: 2)]
        // Under `nohup`, the node must ignore a hang-up too.
        launch.resetSignals = []
        do { return try launch.start() } catch { throw .failed("\(command[0]) cannot be started: \(error.reason)") }
    }
}
