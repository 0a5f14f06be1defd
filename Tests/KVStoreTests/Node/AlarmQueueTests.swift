import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

@Suite struct AlarmQueueTests {
    @Test(arguments: 0..<20)
    func alarmsFireInDeadlineOrderWhateverTheInsertionOrder(seed: UInt64) {
        var random = SplitMix(seed: seed)
        var alarms = AlarmQueue<Int>()
        var expected: [Int] = []
        for now in 0..<2_000 {
            // Most alarms have the same delay.
            for _ in 0..<Int.random(in: 0...2, using: &random) {
                let alarm = now + (Int.random(in: 0..<5, using: &random) > 0 ? 40 : .random(in: 1...90, using: &random))
                alarms.insert(alarm)
                expected.append(alarm)
            }
            expected.sort()
            while let alarm = alarms.min, alarm <= now {
                alarms.removeMin()
                expectEqual(alarm, expected.removeFirst())
            }
            expectEqual(alarms.min, expected.first)
        }
    }
}
