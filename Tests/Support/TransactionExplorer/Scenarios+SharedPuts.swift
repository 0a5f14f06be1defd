@testable import KVStore

/// The worlds in which several puts share a log entry. Each put must be found at its own timestamp.
extension Scenario {
    static var sharedPuts: [Scenario] {
        [crossedSharedPuts, resentSharedPuts, deposedSharedPuts, blockedSharedPuts, movedSharedPuts, refusedSharedPuts]
    }

    static var crossedSharedPuts: Scenario {
        make(
            "crossed-shared-puts",
            "two shared entries with a common key, which one of them repeats, overtake each other; others read",
            [
                .shared("V", put("a", "V1"), put("a", "V2"), put("b", "V3")),
                .shared("W", put("b", "W1"), put("c", "W2")), .snapshot("R", of: "a", "b"), .latest("S", of: "b"),
            ]
        ) {
            $0.initial = [put("a", "0")]
            $0.leavesNothing = true
            $0.granularity.delaysTimestamps = true
            $0.granularity.delaysConfirming = false
        }
    }

    static var resentSharedPuts: Scenario {
        make(
            "resent-shared-puts",
            "a shared entry loses its response or its leader, and is retried after any rejection; another overwrites it",
            [.shared("V", put("a", "V1"), put("b", "V2")).retrying(), .write("W", put("b", "W"))]
        ) {
            $0.faults.resends = 1
            $0.faults.surrenders = 1
            $0.faults.leaders = [1, 0]
            $0.granularity = coarse
        }
    }

    static var deposedSharedPuts: Scenario {
        make(
            "deposed-shared-puts",
            "a shared entry loses its leader between its timestamps and the log, while its keys are read",
            [.shared("V", put("a", "V1"), put("b", "V2")), .snapshot("R", of: "a", "b")]
        ) {
            $0.faults.leaders = [1, 0]
            $0.faults.unaware = 1
            $0.faults.reproposals = 1
            $0.granularity.delaysTimestamps = true
        }
    }

    static var blockedSharedPuts: Scenario {
        make(
            "blocked-shared-puts",
            "one copy of a shared entry gives up on a locked key, and another one does not meet the lock",
            [.shared("V", put("a", "V1"), put("b", "V2")).retrying(), .lockAndAppend("W", to: "b")]
        ) {
            $0.faults.resends = 1
            $0.faults.pauses = 1
            $0.granularity = coarse
        }
    }

    static var movedSharedPuts: Scenario {
        make(
            "moved-shared-puts",
            "one partition's epoch grows, and the other splits between the keys, while shared entries are under way",
            [
                .shared("V", put("a", "V1"), put("b", "V2")).retrying(),
                .shared("W", put("n", "W1"), put("x", "W2")),
            ]
        ) {
            $0.faults.moves = 1
            $0.faults.splits = 1
            $0.faults.resends = 1
            $0.granularity = coarse
        }
    }

    static var refusedSharedPuts: Scenario {
        make(
            "refused-shared-puts",
            "a shared entry is refused for a counter, which is deleted before another copy of the entry arrives",
            [.shared("V", put("a", "V1"), put("c", "V2")), .write("W", delete("c")), .latest("R", of: "a")]
        ) {
            $0.initial = [add(1, to: "c")]
            $0.faults.resends = 1
        }
    }
}
