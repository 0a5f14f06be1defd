import KVStore
import Raft
import TestAssertions
import Testing

@testable import KVStoreHarness

/// Counters, as they are applied.
@Suite struct CounterTests {
    let machine: StateMachine

    init() throws { machine = try open(EngineFixture(.memory).engine) }

    @Test func everyVersionIsTheSumOfTheAdditionsAtOrBelowItInAnyOrder() throws {
        for (timestamp, delta) in [(30, 5), (10, 1), (40, 2), (20, 4)] as [(UInt64, Int64)] {
            try expectEqual(machine.step(once(at: timestamp, draft(.add("n", delta)))), committed(timestamp))
        }
        try expectNil(machine.at(9, "n"))
        try expectEqual(machine.at(10, "n"), ReadValue(value: "1", version: 10))
        try expectEqual(machine.at(25, "n"), ReadValue(value: "5", version: 20))
        try expectEqual(machine.at(30, "n"), ReadValue(value: "10", version: 30))
        try expectEqual(machine.last("n"), ReadValue(value: "12", version: 40))
        // The same after the counter has been replaced twice.
        try machine.step(once(at: 50, draft(.delete("n"))))
        try machine.step(once(at: 60, draft(.put("n", "x"))))
        try machine.step(once(at: 70, draft(.delete("n"))))
        try machine.step(once(at: 90, draft(.add("n", 7))))
        try machine.step(once(at: 80, draft(.add("n", 1))))
        let expected: [(UInt64, ReadValue?)] = [
            (9, nil),
            (10, ReadValue(value: "1", version: 10)),
            (29, ReadValue(value: "5", version: 20)),
            (39, ReadValue(value: "10", version: 30)),
            (40, ReadValue(value: "12", version: 40)),
            (49, ReadValue(value: "12", version: 40)),
            (50, nil),
            (60, ReadValue(value: "x", version: 60)),
            (70, nil),
            (79, nil),
            (80, ReadValue(value: "1", version: 80)),
            (90, ReadValue(value: "8", version: 90)),
        ]
        for (timestamp, value) in expected { try expectEqual(machine.at(timestamp, "n"), value, "at \(timestamp)") }
        for safePoint: UInt64 in [5, 15, 25, 35, 45, 55, 65, 75, 85, 95] {
            try machine.step(collect(safePoint))
            for (timestamp, value) in expected where timestamp >= safePoint {
                try expectEqual(machine.at(timestamp, "n"), value, "at \(timestamp), safe point \(safePoint)")
            }
        }
    }

    @Test func anAdditionKeepsItsBoundAtItsOwnTimestampAndInEveryLaterVersion() throws {
        try machine.step(once(at: 8, draft(.add("c", 0))))
        try machine.step(prepare(1, primary: "c", floor: 8, draft(.add("c", 5))))
        try machine.step(commit(1, primary: "c", at: 10))
        try expectEqual(machine.step(once(at: 9, draft(.add("c", -5, floor: 0)))), needsNewer("c"))
        try expectEqual(machine.step(once(at: 11, draft(.add("c", -5, floor: 0)))), committed(11))
        // The same in an intermediate version.
        try machine.step(once(at: 20, draft(.add("c", 5))))
        try machine.step(once(at: 30, draft(.add("c", -4))))
        try machine.step(once(at: 40, draft(.add("c", 9))))
        try expectEqual(machine.step(once(at: 25, draft(.add("c", -3, floor: 0)))), needsNewer("c"))
        try expectEqual(machine.step(once(at: 25, draft(.add("c", -1, floor: 0)))), committed(25))
        try expectEqual(machine.at(30, "c"), ReadValue(value: "0", version: 30))
    }

    @Test func anAdditionDoesNotBreakTheBoundsOfAdditionsWithLaterTimestamps() throws {
        try machine.step(once(at: 10, draft(.add("c", 99))))
        try machine.step(once(at: 30, draft(.add("c", 1, ceiling: 100))))
        try machine.step(once(at: 40, draft(.add("c", -50))))
        try expectEqual(machine.step(once(at: 20, draft(.add("c", 1)))), needsNewer("c"))
        try expectEqual(machine.step(once(at: 50, draft(.add("c", 1)))), committed(50))
    }

    @Test func onlyCommittedChangesCauseABoundToReject() throws {
        try machine.step(once(at: 10, draft(.add("c", 5))))
        try expectEqual(machine.step(once(at: 20, draft(.add("c", -6, floor: 0)))), refused(.boundReached, "c"))
        try expectEqual(machine.step(once(at: 20, draft(.add("c", 6, ceiling: 10)))), refused(.boundReached, "c"))
        try expectEqual(machine.step(once(at: 20, draft(.add("d", -1, floor: 0)))), refused(.boundReached, "d"))
        try expectEqual(machine.step(once(at: 20, draft(.add("c", .max)))), refused(.boundReached, "c"))
        try expectEqual(machine.step(once(at: 20, draft(.add("c", -5, floor: 0)))), committed(20))
        try expectEqual(machine.step(once(at: 30, draft(.add("c", .max)))), committed(30))
        try expectEqual(machine.step(once(at: 40, draft(.add("c", 1)))), refused(.boundReached, "c"))
    }

    @Test func aBoundDoesNotRejectWhileAChangeThatMayHaveCommittedElsewhereWouldSatisfyIt() throws {
        try machine.step(once(at: 5, draft(.add("c", 5))))
        try machine.step(prepare(1, primary: "a", floor: 5, draft(.add("c", 5))))
        try expectEqual(machine.step(once(at: 10, draft(.add("c", -7, floor: 0))))?.blocker, "c by 1")
        try expectEqual(machine.step(once(at: 10, draft(.add("c", -11, floor: 0)))), refused(.boundReached, "c"))
        try machine.step(prepare(2, primary: "a", floor: 5, draft(.add("c", -2))))
        try expectEqual(machine.step(once(at: 10, draft(.add("c", 6, ceiling: 9))))?.blocker, "c by 2")
        try expectEqual(machine.step(once(at: 10, draft(.add("c", 7, ceiling: 9)))), refused(.boundReached, "c"))
        try machine.step(commit(1, primary: "a", at: 8))
        try machine.step(decide(2, primary: "a", mustEnd: true))
        try expectEqual(machine.step(once(at: 11, draft(.add("c", -7, floor: 0)))), committed(11))
    }

    @Test func additionsThatAreNotDecidedAreCountedOnNeitherSide() throws {
        try machine.step(once(at: 5, draft(.add("c", 5))))
        try machine.step(prepare(1, primary: "c", floor: 5, draft(.add("c", -5, floor: 0))))
        // This addition has no bound, but the pending one would reach −1.
        try expectEqual(machine.step(once(at: 10, draft(.add("c", -1))))?.blocker, "c by 1")
        try expectEqual(machine.step(prepare(2, primary: "c", floor: 5, draft(.add("c", -1))))?.blocker, "c by 1")
        // Its own bound fails only if the pending addition commits, so it is not rejected.
        try expectEqual(machine.step(once(at: 10, draft(.add("c", -1, floor: 0))))?.blocker, "c by 1")
        // A pending increment does not count.
        try machine.step(prepare(3, primary: "c", floor: 5, draft(.add("c", 9, ceiling: 14))))
        try expectEqual(machine.step(once(at: 10, draft(.add("c", -1))))?.blocker, "c by 1")
        try expectEqual(machine.step(once(at: 10, draft(.add("c", 1))))?.blocker, "c by 3")
        try machine.step(decide(1, primary: "c", mustEnd: true))
        try expectEqual(machine.step(once(at: 11, draft(.add("c", -1, floor: 0)))), committed(11))
        try expectEqual(machine.step(commit(3, primary: "c", at: 12)), committed(12))
        try expectEqual(machine.last("c"), ReadValue(value: "13", version: 12))
    }

    @Test func anAdditionBelowOtherVersionsLeavesCapacityForPendingOnes() throws {
        try machine.step(once(at: 5, draft(.add("c", 5))))
        try machine.step(prepare(1, primary: "c", floor: 5, draft(.add("c", -5, floor: 0))))
        try machine.step(once(at: 30, draft(.add("c", 10))))
        try expectEqual(machine.step(once(at: 15, draft(.add("c", -3))))?.blocker, "c by 1")
        try expectEqual(machine.step(once(at: 35, draft(.add("c", -3)))), committed(35))
        try expectEqual(machine.step(commit(1, primary: "c", at: 20)), committed(20))
        try expectEqual(machine.at(20, "c"), ReadValue(value: "0", version: 20))
        try expectEqual(machine.last("c"), ReadValue(value: "7", version: 35))
    }

    @Test func theSumOfPendingAdditionsNeverOverflows64Bits() throws {
        try machine.step(prepare(1, primary: "c", draft(.add("c", .max))))
        try expectEqual(machine.step(prepare(2, primary: "c", draft(.add("c", 1))))?.blocker, "c by 1")
        try expectEqual(machine.step(prepare(3, primary: "c", draft(.add("c", .min)))), .prepared)
        try expectEqual(machine.step(prepare(4, primary: "c", draft(.add("c", -1))))?.blocker, "c by 3")
        try expectEqual(machine.step(commit(3, primary: "c", at: 10)), committed(10))
        try expectEqual(machine.step(commit(1, primary: "c", at: 20)), committed(20))
        try expectEqual(machine.last("c"), ReadValue(value: "-1", version: 20))
    }
}
