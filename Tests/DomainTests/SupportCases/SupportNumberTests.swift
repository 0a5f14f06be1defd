import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainSupport

@Suite struct SupportNumberTests {
    @Test func overlappingCasesDoNotConflict() async throws {
        let world = try await SupportFixture()
        var numbers: [UInt64] = []
        _ = try await world.database.transact { txn in
            numbers.append(try await world.open("A", in: txn).number)
            if numbers.count == 1 { numbers.append(try await world.open("B").number) }
        }
        expectEqual(numbers, [1_001, 1_002])
    }

    @Test func concurrentCasesGetConsecutiveNumbers() async throws {
        let world = try await SupportFixture()
        let numbers = try await withThrowingTaskGroup(of: UInt64.self) { group in
            for _ in 0..<20 { group.addTask { try await world.open("A").number } }
            return try await group.reduce(into: []) { $0.append($1) }
        }
        expectEqual(numbers.sorted(), Array(1_001...1_020))
    }

    @Test func numbersContinueAfterTheCasesOfAnEarlierRelease() async throws {
        let world = try await SupportFixture()
        try await world.migrate("former-agent")
        try await expectEqual(world.open("New").number, 1_031)
        try await expectEqual(world.open("Next").number, 1_032)
        try await expectEqual(world.breaches(), [])
    }
}
