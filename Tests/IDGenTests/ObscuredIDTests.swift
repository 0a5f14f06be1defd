import DomainCore
import IDGen
import KVStore
import ModelStore
import TestAssertions
import Testing

@Suite struct ObscuredIDTests {
    @Test(arguments: [0, 1, 0x1234, .max] as [UInt16])
    func anObscuredIDKeepsOnlyItsTimeAndHome(random: UInt16) throws {
        var dependencies = SnowflakeSource.Dependencies(now: { .zero }, sleep: { _ in })
        dependencies.random = { random }
        let source: any IdentifierSource = SnowflakeSource(Database(ModelBackend()), dependencies)
        let ids = [3, 511].map { SnowflakeID(milliseconds: 1_000, worker: $0, sequence: 64 + 17) }
        let obscured = try require(SnowflakeID(rawValue: source.obscure(ids[0].rawValue)))
        expectEqual(obscured.milliseconds, 1_000)
        expectEqual(obscured.sequence % 64, 17)
        expectComparison(obscured.worker, >=, 512)
        expectEqual(obscured.rawValue >> 6 & 0x7FFF, UInt64(random & 0x7FFF))
        expectEqual(source.obscure(ids[1].rawValue), obscured.rawValue)
    }
}
