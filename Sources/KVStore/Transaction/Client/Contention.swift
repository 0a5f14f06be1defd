/// The conflicts of a transaction's attempts, and what its next attempt locks because of them.
///
/// Each lock takes a round, during which the earlier ones hold up other writers. So an application's transaction locks
/// only what has conflicted, before its snapshot. The domain's transactions read few keys, and lock each as they read it.
///
/// If yet another key conflicts, an application's transaction locks every key that it has read, in one round for each
/// partition. If the outcome of a lock request is unknown, that attempt cannot commit. The domain's scans take no
/// locks, so they may conflict until their deadline if the range changes constantly.
struct Contention {
    private(set) var ranges: [KeyRange] = []
    private(set) var keys: [[UInt8]] = []
    private var conflicts = 0
    private var domainConflicts = 0

    /// Whether the next attempt locks ``ranges`` and ``keys``.
    var needsLocks: Bool { conflicts >= Database.lockingAfter }
    var needsLockingReads: Bool { domainConflicts >= Database.lockingAfter }

    mutating func noteConflict(on key: [UInt8], of transaction: Transaction) {
        defer { conflicts += 1 }
        if key.first == KeySpace.domain {
            domainConflicts += 1
        } else if let range = transaction.rangeToLock(afterConflictOn: key) {
            if !ranges.contains(range) { ranges.append(range) }
        } else if transaction.reads.contains(key), !keys.contains(key) {
            // An attempt reveals only one busy key. If its locks were not enough, there may be hundreds more.
            keys = needsLocks ? transaction.reads.filter { $0.first != KeySpace.domain } : keys + [key]
        }
    }
}
