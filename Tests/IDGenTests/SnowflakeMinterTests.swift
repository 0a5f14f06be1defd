import DomainCore
import IDGen
import Raft
import Testing

private let start = SnowflakeID.epoch + 1_000

private func lease(milliseconds: UInt64 = 10, worker: UInt16 = 3) -> WorkerLease {
    WorkerLease(worker: worker, from: start, upTo: start + milliseconds, token: 1)
}

@Suite struct SnowflakeMinterTests {
    @Test func idsPerMillisecondAreLimitedByTheFormat() {
        var minter = SnowflakeMinter(lease())
        var ids: [SnowflakeID] = []
        #expect(minter.mint(upTo: 5_000, into: &ids, at: start) == .waitForNextMillisecond)
        #expect(ids.count == 4_096)
        #expect(minter.mint(upTo: 5_000, into: &ids, at: start + 1) == nil)
        #expect(ids.count == 5_000)
        #expect(Set(ids).count == 5_000)
        #expect(ids == ids.sorted())
        #expect(ids.allSatisfy { $0.worker == 3 })
    }

    @Test func aBackwardClockStepDoesNotRewindTheMinter() {
        var minter = SnowflakeMinter(lease())
        var ids: [SnowflakeID] = []
        #expect(minter.mint(upTo: 1, into: &ids, at: start + 5) == nil)
        #expect(minter.mint(upTo: 2, into: &ids, at: start - 500) == nil)
        #expect(ids[1] > ids[0])
        #expect(ids[1].millisecondsSince1970 == start + 5)
    }

    @Test func aClockThatWasSetBackIsNotWaitedFor() {
        var minter = SnowflakeMinter(lease())
        var ids: [SnowflakeID] = []
        #expect(minter.mint(upTo: 1, into: &ids, at: start + 5) == nil)
        #expect(minter.mint(upTo: 10_000, into: &ids, at: start) == nil)
        #expect(ids.last.map(\.millisecondsSince1970) == start + 7)
    }

    @Test func noIDIsMintedOutsideItsLease() {
        var minter = SnowflakeMinter(lease(milliseconds: 2))
        var ids: [SnowflakeID] = []
        #expect(minter.mint(upTo: 1, into: &ids, at: 0) == nil)
        #expect(ids[0].millisecondsSince1970 == start)
        #expect(minter.mint(upTo: 2, into: &ids, at: start + 2) == .leaseIsOver)
        // The minter's time has passed the lease and never moves back.
        #expect(minter.mint(upTo: 2, into: &ids, at: start) == .leaseIsOver)
        #expect(ids.count == 1)
        #expect(minter.millisecondsLeft(at: start) == 0)
    }

    @Test func aRenewedLeaseContinuesFromTheOldOne() {
        var minter = SnowflakeMinter(lease(milliseconds: 2))
        var ids: [SnowflakeID] = []
        #expect(minter.mint(upTo: 20_000, into: &ids, at: 0) == .leaseIsOver)
        #expect(ids.count == 8_192)
        minter.renew(WorkerLease(worker: 3, from: start, upTo: start + 4, token: 1))
        #expect(minter.mint(upTo: 20_000, into: &ids, at: 0) == .leaseIsOver)
        #expect(ids.count == 16_384)
        #expect(Set(ids).count == 16_384)
    }

    /// A gift to a hundred causes of one home needs this many.
    @Test func aHundredIDsOfOneHomeCostAHundredNumbers() {
        var minter = SnowflakeMinter(lease())
        let home = Home(5)
        let homes = Array(repeating: home, count: 100)
        var ids: [SnowflakeID] = []
        #expect(minter.mint(homes: homes, into: &ids, at: start) == .waitForNextMillisecond)
        #expect(ids.count == 64)
        // The rest of the millisecond remains available to other callers.
        var others: [SnowflakeID] = []
        #expect(minter.mint(upTo: 10_000, into: &others, at: start) == .waitForNextMillisecond)
        #expect(others.count == 4_096 - 64)
        #expect(minter.mint(homes: homes, into: &ids, at: start + 1) == nil)
        #expect(minter.mint(upTo: 10_000, into: &others, at: start + 1) == .waitForNextMillisecond)
        #expect(others.count == 2 * 4_096 - 100)
        #expect(ids.allSatisfy { Home(namedBy: TransferID($0.rawValue)) == home })
        #expect(ids == ids.sorted())
        #expect(others == others.sorted())
        #expect(Set(ids + others).count == 2 * 4_096)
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
                #expect(ids.map { Home(namedBy: TransferID($0.rawValue)) } == Array(homes.prefix(ids.count)))
            } else {
                _ = minter.mint(upTo: count, into: &ids, at: start)
                #expect(ids == ids.sorted())
            }
            for id in ids {
                let home = Home(namedBy: TransferID(id.rawValue))
                if let earlier = last[home] { #expect(earlier < id) }
                last[home] = id
            }
            all += ids
        }
        #expect(all.count == 4_096)
        #expect(Set(all).count == 4_096)
    }

    @Test func anExhaustedHomeDoesNotWaitForAClockThatWasSetBack() {
        var minter = SnowflakeMinter(lease())
        var ids: [SnowflakeID] = []
        #expect(minter.mint(upTo: 1, into: &ids, at: start + 5) == nil)
        #expect(minter.mint(homes: Array(repeating: Home(0), count: 130), into: &ids, at: start) == nil)
        #expect(ids.last.map(\.millisecondsSince1970) == start + 7)
        #expect(minter.mint(homes: Array(repeating: Home(0), count: 500), into: &ids, at: start) == .leaseIsOver)
        #expect(ids.allSatisfy { $0.millisecondsSince1970 < start + 10 })
        #expect(Set(ids).count == ids.count)
    }

    @Test func idComponentsRoundTrip() throws {
        let id = SnowflakeID(milliseconds: SnowflakeID.millisecondCount - 1, worker: 1_023, sequence: 4_095)
        #expect(id.rawValue == UInt64(Int64.max))
        #expect(id.milliseconds == SnowflakeID.millisecondCount - 1)
        #expect(id.worker == 1_023)
        #expect(id.sequence == 4_095)
        #expect(SnowflakeID(id.description) == id)
        for text in ["", "0", "01", "-1", "+1", "9223372036854775808", "1 "] { #expect(SnowflakeID(text) == nil) }
    }
}
