import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore

@Suite struct MaintenanceLeaseTests {
    private let model = ModelBackend()
    private func lease(_ holder: UInt64) -> MaintenanceLease { MaintenanceLease(Database(model), holder: holder) }

    @Test func theHolderKeepsTheLeaseByRenewingIt() async throws {
        let one = lease(1)
        let other = lease(2)
        for _ in 0..<20 {
            expect(try await one.hold())
            expect(try await !other.hold())
            model.advance(by: .seconds(5))
        }
    }

    @Test func anotherNodeTakesOverAnExpiredLease() async throws {
        let one = lease(1)
        let other = lease(2)
        expect(try await one.hold())
        model.advance(by: MaintenanceLease.length - .seconds(1))
        expect(try await !other.hold())
        model.advance(by: .seconds(2))
        expect(try await other.hold())
        expect(try await !one.hold())
    }

    @Test func oneConcurrentContenderGetsTheLease() async throws {
        let holders = try await withThrowingTaskGroup(of: Bool.self) { group in
            for holder in 1...20 as ClosedRange<UInt64> { group.addTask { try await lease(holder).hold() } }
            return try await group.reduce(into: 0) { $0 += $1 ? 1 : 0 }
        }
        expectEqual(holders, 1)
    }

    @Test func aLeaseIsNotRenewedInItsFirstHalf() async throws {
        expect(try await lease(1).hold())
        let before = model.contents
        expect(try await lease(1).hold())
        expectEqual(model.contents, before)
    }
}
