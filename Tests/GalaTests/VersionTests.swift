import ArgumentParser
import KVStore
import TestAssertions
import Testing

@testable import GalaServer

@Suite struct VersionTests {
    @Test func versionNamesTheCommitAndTheNewestFeatureLevel() throws {
        let version = Gala.configuration.version
        let match = try require(
            version.wholeMatch(of: /gala \S+ \(commit ([0-9a-f]{7,}|unknown), feature level (\d+)\)/)
        )
        expectEqual(UInt32(match.2), FeatureLevel.newest.rawValue)
    }
}
