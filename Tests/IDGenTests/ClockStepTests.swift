import DomainCore
import IDGen
import KVStore
import ModelStore
import TestAssertions
import Testing

@Suite struct ClockStepTests {
    @Test func idsFollowAStepOfClusterTimeAtOnce() async throws {
        let model = ModelBackend()
        var dependencies = SnowflakeSource.Dependencies(now: { .zero }, sleep: { _ in })
        dependencies.clusterTime = { model.estimatedNow.milliseconds }
        let source = SnowflakeSource(Database(model), dependencies)
        let before = try require(SnowflakeID(rawValue: try await source.mint(1)[0]))
        model.advance(by: .seconds(7 * 86_400))
        let after = try require(SnowflakeID(rawValue: try await source.mint(1)[0]))
        expectComparison(after.milliseconds - before.milliseconds, >=, 7 * 86_400_000)
    }
}
