import Raft

@testable import KVStore

/// Worlds in which a namespace's revision is read without a timestamp. The namespace is in the first partition.
///
/// A read's revision counts as its timestamp, so the ``HistoryChecker`` requires that the read fits there, and that no
/// commit or read that ended before it has a greater one. Every commit in these worlds therefore writes to the namespace.
extension Scenario {
    static var revisionReads: [Scenario] { [overtakenWrite, unresolvedRevision, deposedRevision, collectedRevision] }

    static var overtakenWrite: Scenario {
        make(
            "overtaken-write",
            "a write is applied before one with a lower timestamp, while the revision is read",
            [
                .write("V", put(namespaced("a"), "V")), .write("W", put(namespaced("b"), "W")),
                .revision("R", of: namespaced("a")),
            ]
        ) {
            $0.granularity.delaysTimestamps = true
            $0.faults.resends = 1
        }
    }

    static var unresolvedRevision: Scenario {
        // The lock makes the second partition the primary, so the namespace still has an intent after the commit.
        var writer = Plan.lockAndAppend("V", to: "x")
        writer.changes = [put(namespaced("z"), "V")]
        return make(
            "unresolved-revision",
            "the revision is read after a commit whose intent is unresolved, and a split may hide that intent",
            [writer, .revision("R", of: namespaced("a")).following(0).retrying()]
        ) {
            $0.faults.splits = 1
            $0.splitKey = key(namespaced("n"))
            $0.granularity = coarse
        }
    }

    static var deposedRevision: Scenario {
        make(
            "deposed-revision",
            "the revision is read twice while a deposed leader does not know of its successor's write",
            [
                .write("V", put(namespaced("b"), "V")), .revision("R", of: namespaced("a")),
                .revision("S", of: namespaced("b")).following(1),
            ]
        ) {
            $0.faults.leaders = [1, 0]
            $0.faults.unaware = 1
            $0.faults.lag = 1
        }
    }

    static var collectedRevision: Scenario {
        make(
            "collected-revision",
            "the safe point passes the revision while a key is deleted and read",
            [
                .write("V", delete(namespaced("a"))), .write("W", put(namespaced("b"), "W")),
                .revision("R", of: namespaced("a")),
            ]
        ) {
            $0.initial = [put(namespaced("a"), "0")]
            $0.faults.collections = 1
        }
    }
}

/// Returns the stored form of a key of the explored namespace.
func namespaced(_ text: String) -> String {
    String(decoding: [KeySpace.namespaces] + key("explored") + [Timeline.tables.lowerBound], as: UTF8.self) + text
}
