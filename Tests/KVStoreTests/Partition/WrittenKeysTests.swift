import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Keys that were written lately.
@Suite struct WrittenKeysTests {
    private static let start = LogIndex(100)

    private func key(_ number: UInt64) -> ArraySlice<UInt8> { withUnsafeBytes(of: number) { Array($0)[...] } }

    @Test func thereAreNoFalseNegativesAndFewFalsePositives() {
        var written = WrittenKeys(after: Self.start)
        expect(!written.mayHave(key(1), after: Self.start))
        expect(written.mayHave(key(1), after: LogIndex(99)))
        // Each entry writes ten keys, every third of them one that was written before.
        var last: [UInt64: LogIndex] = [:]
        for entry in 1...2_000 as ClosedRange<UInt64> {
            let index = LogIndex(Self.start.rawValue + entry)
            for place in 0..<10 as Range<UInt64> {
                let number = place % 3 == 0 ? (entry * 7 + place) % 100 : 1_000 + entry * 10 + place
                written.note(key(number), at: index)
                last[number] = index
            }
        }
        for (number, index) in last.sorted(by: { $0.key < $1.key }) {
            expect(written.mayHave(key(number), after: index.previous))
        }
        let recent = LogIndex(Self.start.rawValue + 1_980)
        let mistaken = (1_000_000..<1_010_000 as Range<UInt64>).count { written.mayHave(key($0), after: recent) }
        expectComparison(mistaken, <, 200, "one place of ten has one of 200 keys, and one of two hundred has two")
    }

    @Test func trackingContinuesAcrossIndexGapsTooLargeForItsCounters() {
        var written = WrittenKeys(after: Self.start)
        written.note(key(1), at: Self.start.next)
        let far = LogIndex(Self.start.rawValue + 5 << 32)
        written.note(key(2), at: far)
        expect(written.mayHave(key(1), after: Self.start))
        expect(written.mayHave(key(2), after: far.previous))
        expect(!written.mayHave(key(3), after: far.previous))
    }
}
