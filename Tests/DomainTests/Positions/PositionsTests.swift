import Domain
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import Raft
import TestAssertions
import Testing

@testable import DomainPositions

private func point(_ latitude: Double, _ longitude: Double) throws -> GeoPoint {
    try require(GeoPoint(latitude: latitude, longitude: longitude))
}

@Suite struct GeoPointTests {
    @Test func distancesFollowGreatCircles() throws {
        let degree = GeoPoint.earthRadiusMeters * Double.pi / 180
        let cases: [(GeoPoint, GeoPoint, Double)] = try [
            (point(0, 0), point(0, 1), degree),
            (point(47, 8), point(47.000001, 8), degree / 1e6),
            (point(0, 179.5), point(0, -179.5), degree),
            (point(12, 180), point(12, -180), 0),
            (point(89.5, 10), point(89.5, -170), degree),
            (point(90, 10), point(90, -123), 0),
            (point(45, 0), point(45, 90), 60 * degree),
            (point(30, 20), point(-30, -160), 180 * degree),
        ]
        for (from, to, meters) in cases {
            expectComparison(abs(from.distanceMeters(to: to) - meters), <, 0.002, "\(from) to \(to)")
            expectEqual(from.distanceMeters(to: to), to.distanceMeters(to: from))
        }
    }

    @Test func coordinatesAreBoundedRoundedAndPacked() throws {
        expectNil(GeoPoint(latitude: 90.000001, longitude: 0))
        expectNil(GeoPoint(latitude: 0, longitude: .nan))
        try expectEqual(point(-0.0000014, 8.54169951).description, "-0.000001, 8.5417")
        for corner in try [point(-90, -180), point(90, 180), point(0, 0)] {
            expectComparison(corner.packed, !=, 0)
            expectEqual(GeoPoint(packed: corner.packed), corner)
        }
        expectNil(GeoPoint(packed: 0))
        expectNil(GeoPoint(packed: .max))
    }
}

@Suite struct PositionsTests {
    private let backend = ModelBackend()
    private let first: Positions
    private let second: Positions
    private let ada = UserID(1)

    init() {
        first = Positions(Database(backend))
        second = Positions(Database(backend))
        first.sendAll(to: 2)
    }

    @discardableResult
    private func report(_ latitude: Double, ago: Int = 0, of user: UInt64 = 1) throws -> Positions.Outcome {
        let at = first.now.advanced(by: .seconds(-ago))
        return try first.report(point(latitude, 8), accuracyMeters: 5, at: at, of: UserID(user))
    }

    @Test func theNewestPositionCountsFor120Seconds() throws {
        try report(1, ago: 20)
        try expectEqual(report(2, ago: 30), .ignored)
        try expectEqual(report(3, ago: 20), .applied)
        backend.advance(by: .seconds(100))
        expectEqual(first.position(of: ada)?.point.latitude, 3)
        expectEqual(first.position(of: ada)?.ageSeconds(at: first.now), 120)
        backend.advance(by: .seconds(1))
        expectNil(first.position(of: ada))
        expect(try Array(first.nearest(to: point(3, 8), withinMeters: 9)).isEmpty)
        first.removeExpired()
        expectComparison(first.counts, ==, (0, 0))
        expectEmpty(backend.contents)
    }

    @Test func timesAreCheckedAgainstTheDevicesClock() throws {
        expectThrows(DomainError.stalePosition) { try report(1, ago: 121) }
        expectThrows(DomainError.futurePosition) { try report(1, ago: -61) }
        let ahead = first.now.advanced(by: .seconds(3_600))
        first.setDeviceClock { ahead }
        expectThrows(DomainError.stalePosition) { try report(1) }
        try report(1, ago: -3_590)
        expectEqual(first.position(of: ada)?.ageSeconds(at: first.now), 10)
    }

    @Test func aFullNodeKeepsServingTheUsersThatItKnows() throws {
        let small = Positions(Database(backend), capacity: 1)
        func report(_ user: UInt64) throws -> Positions.Outcome {
            try small.report(point(1, 1), accuracyMeters: 1, at: small.now, of: UserID(user))
        }
        try expectEqual([report(1), report(2), report(1)], [.applied, .full, .applied])
        backend.advance(by: .seconds(121))
        try expectEqual(report(2), .applied)
    }

    @Test func observersHearLocalAndReplicatedPositions() async throws {
        let heard = NIOLockedValueBox<[Double]>([])
        let observation = second.observe(ada) { position in
            heard.withLockedValue { $0.append(position.point.latitude) }
        }
        var changes = first.changes().makeAsyncIterator()
        try report(1)
        try report(2, of: 2)
        expect(await changes.next() != nil)
        let message = try require(first.takeMessage(for: 2))
        expect(second.merge(message))
        expect(second.merge(message))
        observation.cancel()
        try report(3)
        expect(second.merge(try require(first.takeMessage(for: 2))))
        expectEqual(heard.withLockedValue { $0 }, [1])
    }

    @Test func lostAndReorderedMessagesConverge() throws {
        try report(1)
        let delayed = try require(first.takeMessage(for: 2))
        try report(2)
        first.sendAgain(try require(first.takeMessage(for: 2)), to: 2)
        expect(second.merge(try require(first.takeMessage(for: 2))) && second.merge(delayed))
        expectEqual(second.position(of: ada)?.point.latitude, 2)
        expectNil(first.takeMessage(for: 2))

        let restarted = Positions(Database(backend))
        second.sendAll(to: 1)
        expect(restarted.merge(try require(second.takeMessage(for: 1))))
        expectEqual(restarted.position(of: ada), first.position(of: ada))
    }

    @Test func anErasedPositionDoesNotComeBack() throws {
        try report(1)
        let delayed = try require(first.takeMessage(for: 2))
        expect(second.merge(delayed))
        first.erase(ada)
        expect(second.merge(try require(first.takeMessage(for: 2))) && second.merge(delayed))
        expectNil(second.position(of: ada))
        expect(try Array(second.nearest(to: point(1, 8), withinMeters: 9)).isEmpty)
        try expectEqual(report(1), .ignored)
    }

    @Test func damagedMessagesAreRefusedOrDecodeExactly() throws {
        for user in 1...3 as ClosedRange<UInt64> { try report(1, of: user) }
        let message = try require(first.takeMessage(for: 2))
        var generator = SeededGenerator(seed: 1)
        var refused = 0
        for _ in 0..<500 {
            var bytes = message
            bytes[Int(generator.next() % UInt64(bytes.count))] = UInt8(truncatingIfNeeded: generator.next())
            if generator.next() % 4 == 0 { bytes.removeLast(Int(generator.next() % 122)) }
            if let updates = PositionUpdate.decode(bytes) { expectEqual(PositionUpdate.encode(updates), bytes) }
            if !second.merge(bytes) { refused += 1 }
        }
        expect((100..<500).contains(refused), "\(refused)")
    }

    /// Users arrive, move and expire in clusters of all sizes, down to many on one point.
    @Test(arguments: [(47.37, 8.54), (-16.5, 180), (90, 0), (-89.999, 77), (0, 0)])
    func searchesEqualBruteForce(latitude: Double, longitude: Double) throws {
        var generator = SeededGenerator(seed: latitude.bitPattern)
        func nearby() throws -> GeoPoint {
            let spread = [0, 0.0001, 0.05, 0.05, 170][Int(generator.next() % 5)]
            func offset() -> Double { (Double(generator.next() % 2_001) / 1_000 - 1) * spread }
            let north = max(-90, min(90, latitude + offset()))
            return try point(north, (longitude + offset() * 9).remainder(dividingBy: 360))
        }
        for round in 0..<8 {
            backend.advance(by: .seconds(70))
            if round % 2 == 0 { first.removeExpired() }
            for _ in 0..<(round < 5 ? 250 : 10) {
                try first.report(nearby(), accuracyMeters: 1, at: first.now, of: UserID(1 + generator.next() % 400))
            }
            let all = (1...400).compactMap { first.position(of: UserID($0)) }
            for meters in [0, 30, 10_000, 20_100_000] as [Double] {
                let center = try nearby()
                let expected = all.map { NearbyUser(position: $0, distanceMeters: center.distanceMeters(to: $0.point)) }
                    .filter { $0.distanceMeters <= meters }
                    .sorted { ($0.distanceMeters, $0.user) < ($1.distanceMeters, $1.user) }
                let search = first.nearest(to: center, withinMeters: meters)
                // A later change must not affect a search that has begun.
                if meters > 10_000 { try first.report(center, accuracyMeters: 1, at: first.now, of: ada) }
                expectEqual(Array(search), expected, "\(meters) m around \(center)")
            }
        }
    }
}
