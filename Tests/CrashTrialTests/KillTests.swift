import Foundation
import Glibc
import Testing

/// A smoke test of the crash trials, with a few kills. `make crash` does many, and also cuts the power.
@Suite struct KillTests {
    @Test("Nothing acknowledged is lost when the process is killed three times", .timeLimit(.minutes(2)))
    func kills() throws {
        let directory = FileManager.default.temporaryDirectory.appending(path: "crash-trial-test-\(getpid())").path
        defer { try? FileManager.default.removeItem(atPath: directory) }
        let (status, output) = try run(["kill", "--rounds", "3", "--seed", "8", "--directory", directory])
        #expect(status == 0, "\(output)")
        #expect(output.contains("3 kills: 0 with a loss"), "\(output)")
        #expect(!output.contains("\n0 commands acknowledged"), "\(output)")
    }

    /// Runs the executable built next to the tests. It inherits none of their files or connections, which would
    /// otherwise stay open while it runs.
    private func run(_ arguments: [String]) throws -> (status: CInt, output: String) {
        let tests = try FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")
        let program = URL(filePath: tests).deletingLastPathComponent().appending(path: "crash-trial")
        try #require(FileManager.default.isExecutableFile(atPath: program.path), "\(program.path) is not built")
        let process = Process()
        let output = Pipe()
        process.executableURL = program
        process.arguments = arguments
        process.standardOutput = output
        process.standardError = output
        try process.run()
        let text = String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
        process.waitUntilExit()
        return (process.terminationStatus, text)
    }
}
