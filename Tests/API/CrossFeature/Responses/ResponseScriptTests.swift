import FoundationEssentials
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

/// Golden tests of the responses that clients rely on: each script in `Scripts` must reproduce its recorded text.
///
/// `GALA_REWRITE_SCRIPTS=1 swift test --filter ResponseScriptTests` records new responses. Review the diff before you
/// commit it.
@Suite struct ResponseScriptTests {
    private static let folder = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Scripts")
    private static let isRewriting = ProcessInfo.processInfo.environment["GALA_REWRITE_SCRIPTS"] == "1"

    static let scripts: [String] = {
        let files = (try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? []
        return files.filter { $0.hasSuffix(".txt") }.sorted()
    }()

    @Test(arguments: scripts) func responsesMatchTheRecording(name: String) async throws {
        let file = Self.folder.appending(path: name)
        let expected = String(decoding: try Data(contentsOf: file), as: UTF8.self)
        let actual = try await TestServer().test { client async throws in try await ResponseScript(expected).run(client)
        }
        if Self.isRewriting {
            try Data(actual.utf8).write(to: file)
            return
        }
        for (number, lines) in zip(1..., zip(actual.split(separator: "\n"), expected.split(separator: "\n"))) {
            try requireComparison(lines.0, ==, lines.1, "\(name), line \(number) without the empty ones")
        }
        expectEqual(actual, expected)
    }
}
