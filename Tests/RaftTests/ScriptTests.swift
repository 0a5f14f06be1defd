import FoundationEssentials
import RaftScripts
import TestAssertions
import Testing

/// Runs every interaction script and compares the output with the script's expected output.
///
/// `GALA_REWRITE_SCRIPTS=1 swift test --filter ScriptTests` rewrites the scripts instead. Review the diff before
/// committing it.
@Suite struct ScriptTests {
    /// The scripts beside this file, by name.
    static let names: [String] = {
        let files = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
        return files.filter { $0.hasSuffix(".txt") }.sorted()
    }()

    private static let folder = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Scripts").path

    private static let isRewriting = ProcessInfo.processInfo.environment["GALA_REWRITE_SCRIPTS"] == "1"

    @Test(arguments: names)
    func scriptsMatchTheirExpectedOutput(_ name: String) throws {
        let path = "\(Self.folder)/\(name)"
        let expected = try String(contentsOfFile: path, encoding: .utf8)
        let actual = try Script(parsing: expected).run().text
        if Self.isRewriting, actual != expected {
            try actual.write(toFile: path, atomically: true, encoding: .utf8)
            return
        }
        let difference = LineDifference(expected: expected, actual: actual)
        expect(difference.isEmpty, "\(name) (- expected, + actual)\n\(difference)")
    }

    @Test func scriptsAreFound() { expectComparison(Self.names.count, >=, 32) }

    @Test func everyScriptStartsWithADescription() throws {
        for name in Self.names {
            let text = try String(contentsOfFile: "\(Self.folder)/\(name)", encoding: .utf8)
            expectPrefix(text, "# ", "\(name) has no heading")
        }
    }

    @Test func noScriptShowsASafetyViolation() throws {
        for name in Self.names {
            let text = try String(contentsOfFile: "\(Self.folder)/\(name)", encoding: .utf8)
            for mark in [" BREAKS ", "TWO LEADERS", " APPLIED "] {
                expectNotContains(text, mark, "\(name) blesses a violation")
            }
        }
    }
}
