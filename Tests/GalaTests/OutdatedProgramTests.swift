import FoundationEssentials
import GalaNode
import KVStore
import Logging
import TestAssertions
import Testing

@testable import GalaServer

/// Starts a program on data written by a newer version.
@Suite struct OutdatedProgramTests {
    @Test func dataOfANewerLevelExitsWithInstructions() async throws {
        let directory = "\(FileManager.default.temporaryDirectory.path)/gala-newer-\(UInt64.random(in: 0 ... .max))"
        defer { try? FileManager.default.removeItem(atPath: directory) }
        let newer = FeatureLevel(FeatureLevel.newest.rawValue + 1)
        var options = LogOptions()
        options.newestLevel = newer
        options.segmentBytes = 1 << 20
        options.batchBytes = 1 << 18
        let storage = DirectoryStorage(directory: directory)
        try WriteAheadLog.create(in: storage.logDirectory(), identity: 7, options: options).close()

        let settings = try Settings(
            file: nil,
            environment: [:],
            commandLine: [
                "cluster.id": "a", "node.id": "1", "node.listen": "127.0.0.1:1", "http.listen": "127.0.0.1:1",
                "data.directory": directory, "security.accounts": "a", "security.tokenKeys": "k",
            ]
        )
        // Bootstrapping does not bypass the check.
        for isBootstrapping in [false, true] {
            let server = Server(
                configuration: try Configuration(settings),
                isBootstrapping: isBootstrapping,
                holdsEffects: false
            )
            do {
                _ = try await server.openNode(
                    Logger(label: "test") { _ in SwiftLogNoOpLogHandler() },
                    tableDescriptors: 64
                )
                Issue.record("the node has opened data of level \(newer)")
            } catch let failure as GalaServer.StartFailure {
                expectEqual(failure.code, 2)
                expectEqual(
                    failure.description,
                    """
                    the data is of feature level \(newer), and this program knows levels up to \(FeatureLevel.newest): \
                    start a newer program on it
                    """
                )
            }
        }
    }
}
