import Glibc
import KVStore
import Testing

@testable import KVStoreHarness

/// The exit status of a failed precondition, which differs from that of a thrown error.
#if arch(arm64)
private let trap = SIGTRAP
#else
private let trap = SIGILL
#endif

/// Engines: callers that break the contract are stopped.
@Suite struct EngineContractTests {
    @Test func aRangeThatEndsBeforeItBegins() async {
        await #expect(processExitsWith: .signal(trap)) { _ = KeyRange([2], [1]) }
    }

    @Test(arguments: EngineKind.allCases)
    func readingAnEntryFromAnInvalidIterator(kind: EngineKind) async throws {
        let root = try TemporaryDirectory.make()
        await #expect(processExitsWith: .signal(trap)) { [kind = kind as EngineKind, root = root as String] in
            let engine = try EngineFixture(kind, root: root).engine
            _ = try engine.iterator().key
        }
    }

    @Test(arguments: EngineKind.allCases)
    func aSortedFileThatIsIngestedTwice(kind: EngineKind) async throws {
        let root = try TemporaryDirectory.make()
        await #expect(processExitsWith: .signal(trap)) { [kind = kind as EngineKind, root = root as String] in
            let engine = try EngineFixture(kind, root: root).engine
            let file = try engine.makeSortedFile()
            try file.put([1], [])
            try file.finish()
            try engine.ingest(file)
            try? engine.ingest(file)
        }
    }

    @Test(arguments: EngineKind.allCases)
    func aSortedFileOfAnotherEngine(kind: EngineKind) async throws {
        let root = try TemporaryDirectory.make()
        await #expect(processExitsWith: .signal(trap)) { [kind = kind as EngineKind, root = root as String] in
            let fixture = try EngineFixture(kind, root: root)
            let file = try fixture.engine.makeSortedFile()
            try file.put([1], [])
            try file.finish()
            try? fixture.open(beside: "other").ingest(file)
        }
    }
}
