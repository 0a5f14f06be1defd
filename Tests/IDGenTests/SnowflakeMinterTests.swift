import DomainCore
import IDGen
import Raft
import TestAssertions
import Testing

private let start = SnowflakeID.epoch + 1_000

private func lease(milliseconds: UInt64 = 10, worker: UInt16 = 3) -> WorkerLease {
    WorkerLease(worker: worker, from: start, upTo: start + milliseconds, token: 1)
}

@Suite struct SnowflakeMinterTests {
    @Test func idsPerMillisecondAreLimitedByTheFormat() {
        var minter = SnowflakeMinter(lease())
        var ids: [SnowflakeID] = []
        expectEqual(minter.mint(upTo: 5_000, into: &ids, at: start), .waitForNextMillisecond)
        expectEqual(ids.count, 4_096)
        expectNil(minter.mint(upTo: 5_000, into: &ids, at: start + 1))
        expectEqual(ids.count, 5_000)
        expectEqual(Set(ids).count, 5_000)
        expectEqual(ids, ids.sorted())
        expectAll(ids) { $0.worker == 3 }
    }

    @Test func aBackwardClockStepDoesNotRewindTheMinter() {
        var minter = SnowflakeMinter(lease())
        var ids: [SnowflakeID] = []
        expectNil(minter.mint(upTo: 1, into: &ids, at: start + 5))
        expectNil(minter.mint(upTo: 2, into: &ids, at: start - 500))
        expectComparison(ids[1], >, ids[0])
        expectEqual(ids[1].millisecondsSince1970, start + 5)
    }

    @Test func aClockThatWasSetBackIsNotWaitedFor() {
        var minter = SnowflakeMinter(lease())
        var ids: [SnowflakeID] = []
        expectNil(minter.mint(upTo: 1, into: &ids, at: start + 5))
        expectNil(minter.mint(upTo: 10_000, into: &ids, at: start))
        expectEqual(ids.last.map(\.millisecondsSince1970), start + 7)
    }

    @Test func noIDIsMintedOutsideItsLease() {
        var minter = SnowflakeMinter(lease(milliseconds: 2))
        var ids: [SnowflakeID] = []
        expectNil(minter.mint(upTo: 1, into: &ids, at: 0))
        expectEqual(ids[0].millisecondsSince1970, start)
        expectEqual(minter.mint(upTo: 2, into: &ids, at: start + 2), .leaseIsOver)
        // The minter's time has passed the lease and never moves back.
        expectEqual(minter.mint(upTo: 2, into: &ids, at: start), .leaseIsOver)
        expectEqual(ids.count, 1)
        expectEqual(minter.millisecondsLeft(at: start), 0)
    }

    @Test func aRenewedLeaseContinuesFromTheOldOne() {
        var minter = SnowflakeMinter(lease(milliseconds: 2))
        var ids: [SnowflakeID] = []
        expectEqual(minter.mint(upTo: 20_000, into: &ids, at: 0), .leaseIsOver)
        expectEqual(ids.count, 8_192)
        minter.renew(WorkerLease(worker: 3, from: start, upTo: start + 4, token: 1))
        expectEqual(minter.mint(upTo: 20_000, into: &ids, at: 0), .leaseIsOver)
        expectEqual(ids.count, 16_384)
        expectEqual(Set(ids).count, 16_384)
    }

    /// A gift to a hundred causes of one home needs this many.
    @Test func aHundredIDsOfOneHomeCostAHundredNumbers() {
        var minter = SnowflakeMinter(lease())
        let home = Home(5)
        let homes = Array(repeating: home, count: 100)
        var ids: [SnowflakeID] = []
        expectEqual(minter.mint(homes: homes, into: &ids, at: start), .waitForNextMillisecond)
        expectEqual(ids.count, 64)
        // The rest of the millisecond remains available to other callers.
        var others: [SnowflakeID] = []
        expectEqual(minter.mint(upTo: 10_000, into: &others, at: start), .waitForNextMillisecond)
        expectEqual(others.count, 4_096 - 64)
        expectNil(minter.mint(homes: homes, into: &ids, at: start + 1))
        expectEqual(minter.mint(upTo: 10_000, into: &others, at: start + 1), .waitForNextMillisecond)
        expectEqual(others.count, 2 * 4_096 - 100)
        expectAll(ids) { Home(namedBy: TransferID($0.rawValue)) == home }
        expectEqual(ids, ids.sorted())
        expectEqual(others, others.sorted())
        expectEqual(Set(ids + others).count, 2 * 4_096)
    }

    /// Each sequence number of a millisecond is minted once, however calls with and without a home interleave.
    @Test(arguments: 1...50 as ClosedRange<UInt64>)
    func noSequenceNumberIsWasted(seed: UInt64) {
        var generator = SeededGenerator(seed: seed)
        var minter = SnowflakeMinter(lease(milliseconds: 1))
        var all: [SnowflakeID] = []
        var last: [Home: SnowflakeID] = [:]
        while all.count < 4_096 {
            var ids: [SnowflakeID] = []
            let count = 1 + Int(generator.next() % 200)
            if generator.next() % 2 == 0 {
                let few = 1 + generator.next() % 64
                let homes = (0..<count).map { _ in Home(UInt8(generator.next() % few)) }
                _ = minter.mint(homes: homes, into: &ids, at: start)
                expectEqual(ids.map { Home(namedBy: TransferID($0.rawValue)) }, Array(homes.prefix(ids.count)))
            } else {
                _ = minter.mint(upTo: count, into: &ids, at: start)
                expectEqual(ids, ids.sorted())
            }
            for id in ids {
                let home = Home(namedBy: TransferID(id.rawValue))
                if let earlier = last[home] { expectComparison(earlier, <, id) }
                last[home] = id
            }
            all += ids
        }
        expectEqual(all.count, 4_096)
        expectEqual(Set(all).count, 4_096)
    }

    @Test func anExhaustedHomeDoesNotWaitForAClockThatWasSetBack() {
        var minter = SnowflakeMinter(lease())
        var ids: [SnowflakeID] = []
        expectNil(minter.mint(upTo: 1, into: &ids, at: start + 5))
        expectNil(minter.mint(homes: Array(repeating: Home(0), count: 130), into: &ids, at: start))
        expectEqual(ids.last.map(\.millisecondsSince1970), start + 7)
        expectEqual(minter.mint(homes: Array(repeating: Home(0), count: 500), into: &ids, at: start), .leaseIsOver)
        expectAll(ids) { $0.millisecondsSince1970 < start + 10 }
        expectEqual(Set(ids).count, ids.count)
    }

    @Test func idComponentsRoundTrip() throws {
        let id = SnowflakeID(milliseconds: SnowflakeID.millisecondCount - 1, worker: 1_023, sequence: 4_095)
        expectEqual(id.rawValue, UInt64(Int64.max))
        expectEqual(id.milliseconds, SnowflakeID.millisecondCount - 1)
        expectEqual(id.worker, 1_023)
        expectEqual(id.sequence, 4_095)
        expectEqual(SnowflakeID(id.description), id)
        for text in ["", "0", "01", "-1", "+1", "9223372036854775808", "1 "] { expectNil(SnowflakeID(text)) }
    }
}
