import ArgumentParser
import FoundationEssentials
import GalaCertificates
import Glibc

/// The files and services of the Debian package on this machine.
struct Installation {
    static let settingsFile = "/etc/gala/node.json"
    static let credentialsFile = "/etc/gala/admin.json"
    /// The service hands the secrets in `/etc/gala` to the node's user, but not those in a folder.
    static let folder = "/etc/gala/setup"
    private static let stateFile = "\(NodeFolder.installed)/\(NodeFolder.stateName)"

    /// What the next run needs to know, and the node's files do not say.
    struct State: Codable {
        var https: HTTPSProvider?
        /// What Caddy serves.
        var published: Caddy.Site?
        /// The host of each node, by its id.
        var hosts: [String: String]?
        /// The entries of `http.trustedProxies` that stand for those hosts.
        var addedProxies: [String]?
        var email: String?
        var admin: String?
        /// The endpoint whose signing secret the node has.
        var webhookEndpoint: String?
        /// Set until the live cluster is open.
        var move: LiveMove?
        /// Whether the operator has confirmed a copy of the backups' key. Nil if the key is not from this set-up.
        var isBackupKeyCopied: Bool?
        var exposedSecrets: ExposedSecrets?
    }

    /// Precedes every path.
    var root = ""
    var execute: ([String]) -> (succeeded: Bool, output: String) = Self.execute

    // MARK: Files

    func exists(_ path: String) -> Bool { PrivateFile.exists(root + path) }

    /// Returns nil if the file does not exist.
    func text(_ path: String) throws -> String? { exists(path) ? try PrivateFile.readText(root + path) : nil }

    func read<Value: Decodable>(_ path: String) throws -> Value? {
        guard let text = try text(path) else { return nil }
        guard let value = try? JSONDecoder().decode(Value.self, from: Data(text.utf8)) else {
            throw Failure.failed("\(path) is not JSON of the expected form")
        }
        return value
    }

    /// Replaces a file atomically.
    func write(_ text: String, to path: String, mode: mode_t = 0o600) throws {
        try PrivateFile.write(text, to: root + path)
        guard chmod(root + path, mode) == 0 else { throw Failure.failed("the mode of \(path) cannot be set") }
    }

    func write(json value: some Encodable, to path: String, mode: mode_t = 0o600) throws {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        try write(String(decoding: try encoder.encode(value), as: UTF8.self) + "\n", to: path, mode: mode)
    }

    /// Replaces a file atomically, or the target of a symbolic link, and keeps its owner, mode and access control list.
    func writeKeepingPermissions(_ text: String, to path: String) throws {
        guard exists(path) else { return try write(text, to: path, mode: 0o644) }
        let file = URL(filePath: root + path).resolvingSymlinksInPath().path
        let draft = file + ".gala-new"
        try PrivateFile.write(text, to: draft)
        defer { unlink(draft) }
        try run("cp", "--attributes-only", "--preserve=mode,ownership", file, draft)
        guard rename(draft, file) == 0 else { throw Failure.failed("\(path) cannot be written") }
    }

    func createFolder(_ path: String, mode: String = "700") throws { try run("install", "-d", "-m", mode, root + path) }

    func settings() throws -> SettingsFile {
        guard let settings: SettingsFile = try read(Self.settingsFile) else {
            throw Failure.failed("\(Self.settingsFile) does not exist: install the Debian package, and start gala")
        }
        return settings
    }

    func changeSettings(_ change: (inout SettingsFile) -> Void) throws {
        var settings = try settings()
        change(&settings)
        try write(json: settings, to: Self.settingsFile, mode: 0o644)
    }

    func state() throws -> State { try read(Self.stateFile) ?? State() }

    func changeState(_ change: (inout State) -> Void) throws {
        var state = try state()
        change(&state)
        try write(json: state, to: Self.stateFile)
    }

    /// Excludes other runs until this process ends.
    func lock() throws {
        try createFolder(Self.folder)
        guard flock(open(root + Self.folder, O_RDONLY | O_CLOEXEC), LOCK_EX | LOCK_NB) == 0 else {
            throw Failure.failed("another galactl setup is running")
        }
    }

    // MARK: Services

    func withCluster<Value>(
        options: [String] = [],
        _ body: (ClusterConnection) async throws -> Value
    ) async throws -> Value {
        guard let credentials: Credentials = try read(Self.credentialsFile) else {
            throw Failure.failed("\(Self.credentialsFile) does not exist: use the node that has it, or --from")
        }
        return try await ConnectionOptions.parse(options)
            .withCluster(defaultTimeout: LedgerMode.timeoutSeconds, credentials: credentials, body)
    }

    func run(_ command: String...) throws {
        let (succeeded, output) = execute(command)
        guard succeeded else { throw Failure.failed("\(command.joined(separator: " ")) failed: \(output)") }
    }

    func isRunning(_ unit: String) -> Bool { execute(["systemctl", "is-active", unit]).succeeded }

    func isEnabled(_ unit: String) -> Bool { execute(["systemctl", "is-enabled", unit]).succeeded }

    /// Starts or restarts a service, and waits until it is ready or has finished.
    func restart(_ unit: String) throws {
        // Repeated answers may exceed systemd's limit on starts.
        _ = execute(["systemctl", "reset-failed", unit])
        let start = Date()
        let (succeeded, output) = execute(["systemctl", "restart", unit])
        guard !succeeded else { return }
        throw Failure.failed(
            "\(unit) failed:\n" + (log(of: unit, since: start).suffix(10).joined(separator: "\n").nonEmpty ?? output)
        )
    }

    /// Returns what a service itself has written, without systemd's messages about it.
    func log(of unit: String, since start: Date) -> [Substring] {
        let filters = ["--since=@\(Int(start.timeIntervalSince1970 * 1_000))ms", "_SYSTEMD_UNIT=\(unit).service"]
        // Dispatch writes a harmless warning in a process that may not raise its priority.
        return execute(["journalctl", "--quiet", "--output=cat"] + filters).output.split(separator: "\n")
            .filter { !$0.hasPrefix("Failed to set thread priority") }
    }

    static func execute(_ command: [String]) -> (succeeded: Bool, output: String) {
        let words = command.map { "'" + $0.replacing("'", with: #"'\''"#) + "'" }
        guard let pipe = popen(words.joined(separator: " ") + " </dev/null 2>&1", "r") else {
            return (false, String(cString: strerror(errno)))
        }
        var output: [UInt8] = []
        while let byte = UInt8(exactly: fgetc(pipe)) { output.append(byte) }
        return (pclose(pipe) == 0, String(decoding: output, as: UTF8.self).trimmed)
    }
}
