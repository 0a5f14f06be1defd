import Raft
import Synchronization

/// A node's metric counters. Thread-safe.
final class NodeCounters: Sendable {
    let messagesSent = Counter()
    let messagesDropped = Counter()
    let messagesReceived = Counter()
    let bytesSent = Counter()
    let bytesReceived = Counter()
    let snapshotBytesReceived = Counter()
    let flushes = Counter()
    let connects = Counter()
    let connectFailures = Counter()
    let accepted = Counter()
    let refused = Counter()
    let connectionsLost = Counter()
    let loopRounds = Counter()
    let loopActions = Counter()
    let syncs = Histogram()
    let writtenBytes = Counter()
    let rowsWritten = Counter()
    let rowsLookedUp = Counter()
    let rowsMissed = Counter()
    let iterators = Counter()
    let scrubbedBytes = Counter()
    let scrubs = Counter()
    let damagedTables = Monitor(0)
    let elections = Counter()
    let stalls = Monitor(StallHistory())

    init() {}

    func count(_ notice: Notice) {
        switch notice {
        case .becameLeader: elections.add(1)
        case .steppedDown(_, .quorumLost): stalls.withLock { $0.noteLostQuorum(at: monotonicNanoseconds()) }
        default: break
        }
    }

    var snapshot: NodeMetrics {
        NodeMetrics(
            messagesSent: messagesSent.value,
            messagesDropped: messagesDropped.value,
            messagesReceived: messagesReceived.value,
            bytesSent: bytesSent.value,
            bytesReceived: bytesReceived.value,
            snapshotBytesReceived: snapshotBytesReceived.value,
            flushes: flushes.value,
            connects: connects.value,
            connectFailures: connectFailures.value,
            connectionsAccepted: accepted.value,
            connectionsRefused: refused.value,
            connectionsLost: connectionsLost.value,
            loopRounds: loopRounds.value,
            loopActions: loopActions.value,
            logBytesWritten: writtenBytes.value,
            logSyncs: syncs.snapshot,
            rowsWritten: rowsWritten.value,
            rowsLookedUp: rowsLookedUp.value,
            rowsMissed: rowsMissed.value,
            iterators: iterators.value,
            scrubbedBytes: scrubbedBytes.value,
            scrubs: scrubs.value,
            damagedTables: damagedTables.withLock { $0 },
            elections: elections.value,
            stalls: stalls.withLock { $0.report(at: monotonicNanoseconds()) }
        )
    }
}

/// A monotonically increasing counter.
struct Counter: ~Copyable, Sendable {
    private let number = Atomic<Int>(0)

    init() {}

    func add(_ amount: Int) { number.wrappingAdd(amount, ordering: .relaxed) }

    var value: Int { number.load(ordering: .relaxed) }
}

/// A duration histogram with power-of-two buckets, in microseconds.
final class Histogram: Sendable {
    private struct Counts {
        var buckets = [Int](repeating: 0, count: DurationHistogram.bounds.count + 1)
        var sumNanoseconds: UInt64 = 0
    }

    private let counts = Monitor(Counts())

    func add(nanoseconds: UInt64) {
        let microseconds = nanoseconds / 1000
        let bucket = min(UInt64.bitWidth - microseconds.leadingZeroBitCount, DurationHistogram.bounds.count)
        counts.withLock { counts in
            counts.buckets[bucket] += 1
            counts.sumNanoseconds += nanoseconds
        }
    }

    var snapshot: DurationHistogram {
        counts.withLock { DurationHistogram(counts: $0.buckets, sum: .nanoseconds(Int64($0.sumNanoseconds))) }
    }
}
