import ArgumentParser
import Foundation
import TestAssertions
import Testing

@testable import GalactlCommands

@Suite struct NamespaceCommandTests {
    private static func export(keys: Int) -> String {
        let items = (0..<keys).map { #"{"key":"\#($0)","value":"YQ=="}"# }
        let header = #"{"at":"9","format":"gala-export-1","namespace":"shop"}"#
        return ([header] + items + [#"{"keys":\#(keys)}"#]).joined(separator: "\n")
    }

    @Test func anExportThatIsCutAnywhereIsRefused() throws {
        let file = Data(Self.export(keys: 2).utf8)
        try expectEqual(ExportFile(file).count, 2)
        for length in 0..<file.count {
            expectThrows(Failure.self) { try ExportFile(file.prefix(length)) }
        }
    }

    @Test func anImportIsSentInBatches() async throws {
        var counts: [Int] = []
        try await ExportFile(Data(Self.export(keys: 501).utf8)).forEachBatch(maxKeys: 250) { body, keys in
            let sent = try JSONDecoder().decode([String: [[String: String]]].self, from: Data(body))
            expectEqual(sent["items"]?.count, keys)
            counts.append(keys)
        }
        expectEqual(counts, [250, 250, 1])
    }

    @Test func aTransactionGetsAnIDUnlessItHasOne() throws {
        let named = Array(#"{"id": "mine", "reads": ["a"]}"#.utf8)
        try expectEqual(KeyValueTransaction.identified(named), named)
        let body = try KeyValueTransaction.identified(Array(#" {"reads": ["a"]}"#.utf8))
        expectEqual(
            (try JSONSerialization.jsonObject(with: Data(body)) as? [String: Any])?.keys.sorted(),
            ["id", "reads"]
        )
    }

    @Test func aTimeGetsAWarningWhileClusterTimeDiffersFromTheClock() {
        // 2027-01-15T08:00:00Z. The request takes five seconds.
        let now: UInt64 = 1_800_000_000_000
        func warning(clock: UInt64) -> String? {
            BackupTime.warning(about: now - 60_000, clusterTime: now, clock: clock...clock + 5_000)
        }
        expectNil(warning(clock: now + 999))
        expectNil(warning(clock: now - 5_999))
        expectEqual(warning(clock: now + 40_000)?.contains(/40 s behind.*--at 2027-01-15T07:58:10/), true)
        expectEqual(warning(clock: now - 8_000)?.contains("3 s ahead"), true)
    }

    @Test func noNameHidesAProcessFromTheWatchdog() {
        let pieces = ["", ")", "(", " ", "\n", ") S 1 1 ", "é"]
        for name in pieces.flatMap({ first in pieces.map { first + $0 } }) {
            let line = Array("42 (\(name)) S 17 23 23 0 -1".utf8)
            expectEqual(ProcessTree.Member(stat: line[...]), .init(id: 42, name: name, parent: 17, group: 23))
            for end in line.indices { expectContains([nil, 42], ProcessTree.Member(stat: line[..<end])?.id) }
        }
    }

    @Test(arguments: [
        "kv delete", "kv delete a --prefix b", "kv delete a --batches", "kv delete --prefix a --if-version 1",
        "kv put a b --ttl 1 --lease 2", "kv get a --at yesterday", "kv revert", "watch a --key b", "lock a",
        "lock a --ttl 0 -- true", "namespace set shop", "api-key create a", "api-key create a --organization 1",
        "status --token a --token-file b",
    ])
    func usageErrorsAreReported(line: String) {
        let error = expectThrows((any Error).self) {
            try Galactl.parseAsRoot(line.split(separator: " ").map(String.init))
        }
        if let error { expectEqual(Galactl.exitCode(for: error), .validationFailure) }
    }
}
