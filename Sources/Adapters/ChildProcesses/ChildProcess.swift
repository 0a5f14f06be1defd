import CSpawn
import Dispatch
import Glibc

/// Runs a decoder of untrusted input, so that no input can crash the node or exhaust its memory.
///
/// The child inherits no environment and no open file. Its input and output are in-memory files, so it needs no
/// writable directory. `timeout` of coreutils and `prlimit` of util-linux enforce the limits.
package struct ChildProcess: Sendable {
    package struct SpawnError: Error {}

    /// The exit status if the program is not installed.
    package static let notFound: Int32 = 127

    private let memoryBytes: Int
    private let seconds: Int
    private let outputBytes: Int
    private let environment: [String: String]

    /// - Parameters:
    ///   - memoryBytes: The limit on the address space, which includes the libraries.
    ///   - seconds: The limit on processor time. The elapsed time may be ten times as long, for busy machines.
    package init(memoryBytes: Int, seconds: Int, outputBytes: Int, environment: [String: String] = [:]) {
        self.memoryBytes = memoryBytes
        self.seconds = seconds
        self.outputBytes = outputBytes
        let common = ["PATH": "/usr/local/bin:/usr/bin:/bin", "LC_ALL": "C", "MALLOC_ARENA_MAX": "1"]
        self.environment = common.merging(environment) { $1 }
    }

    /// Runs a command on a thread of its own. The caller limits the concurrency.
    ///
    /// - Returns: The exit status, which is above 128 if a limit has ended the program, and the standard output.
    /// - Throws: ``SpawnError`` if no process can be started.
    package func run(
        _ command: [String],
        input: ArraySlice<UInt8>
    ) async throws -> (status: Int32, output: [UInt8]) {
        let result = await withCheckedContinuation { continuation in
            DispatchQueue(label: "child-process").async { continuation.resume(returning: runBlocking(command, input)) }
        }
        guard let result else { throw SpawnError() }
        return result
    }

    private func runBlocking(_ command: [String], _ input: ArraySlice<UInt8>) -> (status: Int32, output: [UInt8])? {
        let closeOnExec: UInt32 = 1
        let source = memfd_create("input", closeOnExec)
        let sink = memfd_create("output", closeOnExec)
        defer { for file in [source, sink] where file >= 0 { close(file) } }
        guard source >= 0, sink >= 0,
            input.withUnsafeBytes({ $0.isEmpty || pwrite(source, $0.baseAddress, $0.count, 0) == $0.count })
        else { return nil }
        let limits = [
            "/usr/bin/timeout", "--signal=KILL", "\(10 * seconds)",
            "prlimit", "--as=\(memoryBytes)", "--cpu=\(seconds)", "--fsize=\(outputBytes)", "--core=0", "--", "nice",
        ]
        var launch = ProcessLaunch(limits + command, environment: environment)
        launch.files = [.copy(of: source, as: 0), .copy(of: sink, as: 1), .appending("/dev/null", as: 2)]
        guard let child = try? launch.start() else { return nil }
        var status: Int32 = 0
        while waitpid(child, &status, 0) < 0 { if errno != EINTR { return nil } }
        var output = [UInt8](repeating: 0, count: max(0, lseek(sink, 0, SEEK_END)))
        guard output.withUnsafeMutableBytes({ $0.isEmpty || pread(sink, $0.baseAddress, $0.count, 0) == $0.count })
        else { return nil }
        let signal = status & 0x7F
        return (signal == 0 ? (status >> 8) & 0xFF : 128 + signal, output)
    }
}
