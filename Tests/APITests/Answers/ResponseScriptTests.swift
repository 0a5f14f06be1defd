import FoundationEssentials
import Testing

@testable import API

/// What clients rely on, answer by answer: every script under `Scripts` is run, and must read as it did before.
///
/// `GALA_REWRITE_SCRIPTS=1 swift test --filter AnswerTests` writes the answers into the scripts; read the difference
/// before you commit it.
@Suite struct ResponseScriptTests {
    private static let folder = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Scripts")
    private static let isRewriting = ProcessInfo.processInfo.environment["GALA_REWRITE_SCRIPTS"] == "1"

    static let scripts: [String] = {
        let files = (try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? []
        return files.filter { $0.hasSuffix(".txt") }.sorted()
    }()

    @Test(arguments: scripts) func everyAnswerIsAsRecorded(name: String) async throws {
        let file = Self.folder.appending(path: name)
        let expected = String(decoding: try Data(contentsOf: file), as: UTF8.self)
        let actual = try await TestServer().test { client async throws in try await ResponseScript(expected).run(client)
        }
        if Self.isRewriting {
            try Data(actual.utf8).write(to: file)
            return
        }
        for (number, lines) in zip(1..., zip(actual.split(separator: "\n"), expected.split(separator: "\n"))) {
            try #require(lines.0 == lines.1, "\(name), line \(number) without the empty ones")
        }
        #expect(actual == expected)
    }
}
