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

    @Test func aCaseThatOverlapsTheSwitchToTheCounterTakesAnotherNumber() async throws {
        let world = try await SupportFixture(isIndexed: false)
        try await world.open("Old")
        var attempts = 0
        let late = try await world.database.transact { txn in
            let found = try await world.open("Late", in: txn)
            attempts += 1
            if attempts == 1 {
                try await world.backfill()
                try await expectEqual(world.open("New").number, 1_002)
            }
            return found
        }
        expectEqual(late.value.number, 1_003)
        try await expectEqual(world.breaches(), [])
    }

    @Test func level3WritesNoNewTable() async throws {
        let world = try await SupportFixture(isIndexed: false)
        world.model.level = .realMoney
        try await world.backfill()
        try await world.merge(world.open("A"), into: world.open("B"))
        expect(try world.model.contents.allSatisfy { try KeyReader($0.key).table.extendedNumber == 0 })
        try await expectEqual(
            world.database.snapshot().record(SupportCaseCount.self, at: SupportKeys.caseCount)?.record.count,
            2
        )
    }
}
