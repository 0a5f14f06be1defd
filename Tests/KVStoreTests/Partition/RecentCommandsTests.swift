import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Command deduplication window.
@Suite struct RecentCommandsTests {
    private static let capacity = UInt64(CommandLimits.rememberedCommands)

    private static let outcomes: [CommandOutcome] = [
        .applied, .conditionFailed(operation: 2), .transaction(.committed(Timestamp(7))), .transaction(.rolledBack),
        .transaction(.refused(.checkFailed, key: [1])),
    ]

    /// Differs from the command that it evicts.
    private func command(_ number: UInt64, _ id: (UInt64) -> UInt128) -> RememberedCommand {
        let outcome = Self.outcomes[Int(number % UInt64(Self.outcomes.count))]
        return RememberedCommand(id: CommandID(id(number)), index: LogIndex(number + 1), outcome: outcome)
    }

    /// Sequential ids, widely spaced ids, and ids that often collide.
    private static let ids: [@Sendable (UInt64) -> UInt128] = [
        { 0xABCD_0000_0000_0001 << 64 | 1 << 63 | UInt128($0) }, { UInt128($0) << 64 }, { UInt128($0) << 100 },
    ]

    @Test(arguments: 0..<3)
    func exactlyTheMostRecentCommandsAreFoundForAnyIds(kind: Int) {
        var recent = RecentCommands()
        let id = Self.ids[kind]
        for number in 0..<Self.capacity * 2 + 100 {
            expectNil(recent.find(CommandID(id(number))))
            expectEqual(recent.remember(command(number, id)), Int(number % Self.capacity))
            if number % 1_000 != 0 { continue }
            let oldest = number < Self.capacity ? 0 : number - Self.capacity + 1
            expectEqual(recent.forgottenThrough, LogIndex(oldest))
            for known in [oldest, (oldest + number) / 2, number] {
                expectEqual(recent.find(CommandID(id(known))), command(known, id))
            }
            if oldest > 0 { expectNil(recent.find(CommandID(id(oldest - 1)))) }
        }
    }
}
