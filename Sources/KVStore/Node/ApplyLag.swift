import DequeModule
import Raft

/// Measures for how long the oldest entry that a replica could apply has been waiting.
///
/// A number of entries would not show how far behind a replica is, because one entry can need thousands of disk reads.
/// Neither would the time since the last applied entry, which stays short while a long backlog drains.
struct ApplyLag {
    /// Applicable indices that were not applied yet, each with the tick at which it was first seen. Both ascend.
    private var samples: Deque<(index: LogIndex, tick: Int)> = []

    /// Returns for how many ticks the oldest unapplied entry has waited since a call first saw it. To bound the memory,
    /// a wait of more than `maxTicks` is not exact.
    mutating func observe(applied: LogIndex, applicable: LogIndex, at now: Int, maxTicks: Int) -> Int {
        while let oldest = samples.first, oldest.index <= applied { samples.removeFirst() }
        while samples.count > 1, now - samples[1].tick >= maxTicks { samples.removeFirst() }
        if applicable > samples.last?.index ?? applied { samples.append((applicable, now)) }
        return samples.first.map { now - $0.tick } ?? 0
    }
}
