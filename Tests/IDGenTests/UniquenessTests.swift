import DomainCore
import IDGen
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import Raft
import TestAssertions
import Testing

private let start: UInt64 = 1_750_000_000_000

/// A minting process with a faulty clock.
private struct Process {
    var minter: SnowflakeMinter?
    /// How far the clock is from cluster time, in milliseconds.
    var skew: Int64 = 0
    /// The last id minted for a request without a home.
    var last: SnowflakeID?
    /// The last id of each home, from either kind of request.
    var lastOfHome: [Home: SnowflakeID] = [:]

    enum Wanted {
        case any(Int)
        case homes([Home])

        init(_ count: Int, _ generator: inout SeededGenerator) {
            if generator.next() % 2 == 0 {
                self = .any(count)
            } else {
                let few = 1 + generator.next() % 64
                self = .homes((0..<count).map { _ in Home(UInt8(generator.next() % few)) })
            }
        }
    }

    /// Mints as many ids as possible, acquiring a new lease if needed.
    mutating func mint(_ wanted: Wanted, _ leases: WorkerLeases, at time: UInt64) async throws -> [SnowflakeID] {
        var ids: [SnowflakeID] = []
        guard var minter else {
            self.minter = SnowflakeMinter(try await leases.grant().lease)
            skew = 0
            return []
        }
        let clock = UInt64(max(0, Int64(time) + skew))
        let shortage =
            switch wanted {
            case .any(let count): minter.mint(upTo: count, into: &ids, at: clock)
            case .homes(let homes): minter.mint(homes: homes, into: &ids, at: clock)
            }
        if shortage == .leaseIsOver {
            guard let grant = try await leases.renew(minter.lease) else {
                self.minter = nil
                return ids
            }
            minter.renew(grant.lease)
        }
        self.minter = minter
        return ids
    }

    /// Whether the ids sort after those minted earlier.
    mutating func isInOrder(_ ids: [SnowflakeID], _ wanted: Wanted) -> Bool {
        var isInOrder = true
        for id in ids {
            let home = Home(namedBy: TransferID(id.rawValue))
            if let earlier = lastOfHome[home], earlier >= id { isInOrder = false }
            lastOfHome[home] = id
            guard case .any = wanted else { continue }
            if let last, last >= id { isInOrder = false }
            last = id
        }
        return isInOrder
    }
}

/// Processes pause and restart, clocks step, and the store loses responses. Ids stay unique, and within a process they
/// increase for each home and for requests without a home.
@Test(arguments: 1...12 as ClosedRange<UInt64>)
func idsAreUniqueUnderClockAndProcessFaults(_ seed: UInt64) async throws {
    let backend = ModelBackend(seed: seed, startMilliseconds: start, failures: .each(perMille: 30))
    let leases = WorkerLeases(Database(backend), length: .seconds(1))
    var generator = SeededGenerator(seed: seed)
    var processes = (0..<5).map { _ in Process() }
    var seen: Set<SnowflakeID> = []
    var minted = 0
    for _ in 0..<2_000 {
        let number = Int(generator.next() % 5)
        switch generator.next() % 40 {
        case 0: processes[number] = Process()
        case 1: processes[number].skew -= Int64(generator.next() % 2_000)
        case 2: processes[number].skew += Int64(generator.next() % 2_000)
        case 3: backend.advance(by: .milliseconds(Int64(generator.next() % 3_000)))
        default:
            if generator.next() % 4 == 0 { backend.advance(by: .milliseconds(Int64(generator.next() % 20))) }
            let count = Int(generator.next() % (generator.next() % 50 == 0 ? 6_000 : 20))
            let time = start + UInt64(backend.now.nanoseconds) / 1_000_000
            let wanted = Process.Wanted(count, &generator)
            guard let ids = try? await processes[number].mint(wanted, leases, at: time) else { continue }
            minted += ids.count
            seen.formUnion(ids)
            let isInOrder = processes[number].isInOrder(ids, wanted)
            expect(isInOrder)
        }
    }
    expectEqual(seen.count, minted)
    expectComparison(minted, >, 5_000)
}

@Suite struct SnowflakeSourceTests {
    private let backend = ModelBackend()

    private func source(leaseLength: Duration = .seconds(60)) -> SnowflakeSource {
        let backend = backend
        return SnowflakeSource(
            Database(backend),
            leaseLength: leaseLength,
            SnowflakeSource.Dependencies(now: { backend.now }, sleep: { backend.advance(by: $0) })
        )
    }

    @Test func manyCallersOfOneSourceGetDifferentIds() async throws {
        let source = source()
        let all = try await withThrowingTaskGroup(of: [UInt64].self) { group in
            for _ in 0..<50 { group.addTask { try await source.mint(300) } }
            return try await group.reduce(into: []) { $0 += $1 }
        }
        expectEqual(Set(all).count, 15_000)
    }

    @Test func idsMatchTheRequestedHomesInOrder() async throws {
        let source = source()
        let homes = (0..<300).map { Home(UInt8($0 % 3 == 0 ? 7 : $0 % 64)) }
        let all = try await withThrowingTaskGroup(of: [UInt64].self) { group in
            for _ in 0..<20 { group.addTask { try await source.mint(at: homes) } }
            for _ in 0..<20 { group.addTask { try await source.mint(300) } }
            return try await group.reduce(into: []) { $0.append($1) }
        }
        expectComparison(all.filter { $0.map { Home(namedBy: TransferID($0)) } == homes }.count, >=, 20)
        expectEqual(Set(all.joined()).count, 40 * 300)
    }

    @Test func idsThatOneCallerRejectsServeTheNext() async throws {
        let source = source()
        var chosen: [UInt64] = []
        // Each caller accepts one row in eight. Without sharing, a millisecond's 64 rows would serve nine of them.
        for caller in (0..<UInt64(24)).reversed() {
            let id = try await source.mint(at: [Home(7)])[0]
            let found = source.exchange(id) { $0 / 64 % 8 == caller % 8 }
            chosen.append(try require(found))
        }
        expectEqual(Set(chosen).count, 24)
        expectEqual(Set(chosen.map { $0 >> 22 }).count, 1)
        expectAll(chosen) { $0 % 64 == 7 }
        backend.advance(by: .milliseconds(1))
        let later = try await source.mint(at: [Home(7)])[0]
        expectEqual(source.exchange(later) { _ in true }, later + 64)
    }

    @Test func twoSourcesNeverShareAWorker() async throws {
        let first = try await source().mint(1)[0]
        let second = try await source().mint(1)[0]
        expectComparison(SnowflakeID(rawValue: first)?.worker, !=, SnowflakeID(rawValue: second)?.worker)
    }

    @Test func aWorkerMayBeReassignedAfterALongPause() async throws {
        let first = source(leaseLength: .seconds(1))
        let before = try await first.mint(1)[0]
        backend.advance(by: .seconds(3_600))
        let other = try await source().mint(1)[0]
        let after = try await first.mint(1)[0]
        expectEqual(SnowflakeID(rawValue: other)?.worker, SnowflakeID(rawValue: before)?.worker)
        expectComparison(SnowflakeID(rawValue: after)?.worker, !=, SnowflakeID(rawValue: other)?.worker)
        expectComparison(after, >, before)
    }

    @Test func theLeaseIsRenewedAtHalfItsDuration() async throws {
        let backend = backend
        let sleeps = NIOLockedValueBox<[Duration]>([])
        let source = SnowflakeSource(
            Database(backend),
            leaseLength: .seconds(10),
            SnowflakeSource.Dependencies(
                now: { backend.now },
                sleep: { duration in
                    backend.advance(by: duration)
                    let count = sleeps.withLockedValue { sleeps in
                        sleeps.append(duration)
                        return sleeps.count
                    }
                    // The renewal loop ends with its task, and observes cancellation here.
                    if count > 3 { withUnsafeCurrentTask { $0?.cancel() } }
                    try Task.checkCancellation()
                }
            )
        )
        await withTaskGroup(of: Void.self) { $0.addTask { await source.keepLease() } }
        let first = sleeps.withLockedValue { $0 }.prefix(3)
        expectAll(first) { (.milliseconds(4_900)...Duration.milliseconds(5_000)).contains($0) }
        // No caller acquired another lease while this one was being renewed.
        expectEqual(backend.contents.count, 1)
    }

    @Test func mintingFailsWhenTheStoreIsUnavailable() async throws {
        backend.failures = FailureOdds(noLeader: 1_000)
        let source = source()
        await expectThrows(TransactionError.noLeader) { try await source.mint(1) }
        backend.failures = .none
        try await expectEqual(source.mint(1).count, 1)
    }
}
