import Raft

@testable import KVStore

/// The worlds in which primaries commit without preparing.
extension Scenario {
    static var primaryCommits: [Scenario] {
        let repeated = [
            twoWriters, olderWaits, writeSkew, counterRead, escrow, escrowAfterTopUp, escrowAbandoned, laterVersions,
            soldOut, scanAndInsert, scanAndAbsence, lockingReaders, unknownCommit, newLeader, abandonedWriter,
            failedPrepare, failedPrimary, movedPartition, collectedRecords, sharedConfirmation,
        ]
        let own = [
            slowPrimary, lostPrimary, refusedCopy, dyingCopy, preparedEscrow, lockAndCommit, sharedBatch, lostBatch,
            packedReads, crossedPrimaries, abandonedSplit,
        ]
        return (own + repeated).map(\.withPrimaryCommits)
    }

    /// The scenario with clients whose primaries prepare only if they must.
    var withPrimaryCommits: Scenario {
        var scenario = self
        scenario.name += "-primary-commit"
        for index in plans.indices { scenario.plans[index].takesLongPath = false }
        return scenario
    }

    static var slowPrimary: Scenario {
        make(
            "slow-primary",
            "a reader meets intents that expire while the commit is on its way to the primary",
            [.write("V", put("a", "V"), put("x", "V")), .snapshot("R", of: "a", "x")]
        ) {
            $0.faults.pauses = 1
            $0.faults.lapses = 1
            $0.granularity.delaysConfirming = false
        }
    }

    static var abandonedSplit: Scenario {
        make(
            "abandoned-split",
            "a scan waits for a writer in each half of a partition whose split is abandoned; one writer may crash",
            [
                .write("V", put("a", "V"), put("n", "V")),
                .write("W", put("b", "W"), put("x", "W")).following(0),
                .scan("R", from: "m", upTo: "z").reading("b").following(0),
            ]
        ) {
            $0.faults.splits = 1
            $0.faults.crashes = 1
            $0.faults.pauses = 1
            $0.granularity = coarse
        }
    }

    static var lostPrimary: Scenario {
        make(
            "lost-primary",
            "the primary loses its leader between its timestamp and its entry, while both keys are read",
            [.write("V", add(1, to: "c"), put("x", "V")), .snapshot("R", of: "c", "x")]
        ) {
            $0.faults.leaders = [1, 0]
            $0.faults.lag = 1
            $0.faults.reproposals = 1
            $0.granularity.delaysTimestamps = true
            $0.granularity.delaysConfirming = false
        }
    }

    static var refusedCopy: Scenario {
        make(
            "refused-copy",
            "the primary refuses one copy of a commit, and the cause is gone when another copy arrives",
            [.write("V", insert("a", "V"), put("x", "V")), .write("W", delete("a"))]
        ) {
            $0.initial = [put("a", "0")]
            $0.faults.resends = 1
            $0.faults.surrenders = 1
            $0.granularity = coarse
        }
    }

    static var dyingCopy: Scenario {
        make(
            "dying-copy",
            "one copy of a commit gives way to an older transaction at the primary, and another one does not meet it",
            [.write("V", put("y", "V")).checking("a", .exists), .write("W", put("a", "W"), put("x", "W"))]
        ) {
            $0.initial = [put("a", "0")]
            $0.faults.resends = 1
            $0.faults.pauses = 1
            $0.granularity = coarse
        }
    }

    static var preparedEscrow: Scenario {
        make(
            "prepared-escrow",
            "one is left: a prepared part and a primary commit both want it, and either may crash",
            [
                .write("V", put("a", "V"), add(-1, to: "x", floor: 0)),
                .write("W", add(-1, to: "x", floor: 0)).checking("a", .isAbsent),
            ]
        ) {
            $0.initial = [add(1, to: "x")]
            $0.faults.crashes = 1
            $0.faults.lapses = 1
            $0.granularity = coarse
        }
    }

    static var lockAndCommit: Scenario {
        make(
            "lock-and-commit",
            "one locks two keys in the opposite order to that in which another one writes them",
            [.lockAndAppend("V", to: "a", "x"), .append("W", to: "a", "x").retrying()]
        ) {
            $0.oldest = ["V"]
            $0.granularity = coarse
        }
    }

    static var crossedPrimaries: Scenario {
        make(
            "crossed-primaries",
            "each holds the key that the other one needs at its primary",
            [.write("V", put("x", "V")).checking("a", .exists), .write("W", put("a", "W")).checking("x", .exists)]
        ) {
            $0.initial = [put("a", "0"), put("x", "0")]
            $0.oldest = ["V"]
        }
    }

    static var packedReads: Scenario {
        make(
            "packed-reads",
            "a prepared part reads one key and writes another; its leader changes; the key that it read is written",
            [.write("V", put("a", "V"), put("x", "V")).reading("y"), .write("W", put("y", "W"))]
        ) {
            $0.faults.leaders = [0, 1]
            $0.granularity = coarse
        }
    }

    static var sharedBatch: Scenario {
        make(
            "shared-batch",
            "two add to a new total outside their primary, and may be resolved in one entry; one reads the total",
            [
                .write("V", put("a", "V"), add(1, to: "x")), .write("W", put("b", "W"), add(2, to: "x")),
                .snapshot("R", of: "x"),
            ]
        ) {
            $0.granularity = coarse
            $0.granularity.batchesCleanup = true
            $0.leavesNothing = true
        }
    }

    static var lostBatch: Scenario {
        make(
            "lost-batch",
            "a participant loses its leader with a batch, and the primary collects its records",
            [.write("V", put("a", "V"), add(1, to: "x"))]
        ) {
            $0.plans[0].deadline = Timestamp(milliseconds: 2)
            $0.faults.leaders = [0, 1]
            $0.faults.lag = 1
            $0.faults.collections = 1
            $0.faults.lapses = 1
            $0.granularity.batchesCleanup = true
            $0.granularity.delaysConfirming = false
        }
    }
}
