import Raft

/// A leader's garbage collection of one partition: the schedules of its two passes, and its backlog.
struct PartitionCollection {
    var versions: GarbageCollectionSchedule
    var records: GarbageCollectionSchedule
    /// The replica's counts when they were last passed on to the schedules.
    private var seen: GarbageCounts
    /// The number of versions written when the current pass began, and when the last complete one did.
    private var versionsAtPass: Int?
    private var versionsAtCompletePass: Int
    /// The batches that each pass has applied. They do not count as writes for the other one.
    private var versionBatches: UInt64 = 0
    private var recordBatches: UInt64 = 0

    init(_ options: GarbageCollectionOptions, _ counts: GarbageCounts?, at tick: Int, tickLength: Duration) {
        let maxRestTicks = min(options.longestWaitTicks, Int(options.retention / tickLength) / 2)
        versions = GarbageCollectionSchedule(options, at: tick, maxRestTicks: maxRestTicks)
        records = versions
        seen = counts ?? GarbageCounts()
        versionsAtCompletePass = seen.versions
    }

    /// The number of old versions that were written since the last complete pass began. It is bounded as long as
    /// collection keeps up.
    var backlog: Int { seen.versions - versionsAtCompletePass }

    /// Takes the replica's current counts.
    mutating func note(_ counts: GarbageCounts, _ options: GarbageCollectionOptions) {
        defer { seen = counts }
        versions.wrote(counts.versions - seen.versions, options)
        records.wrote(counts.records - seen.records, options)
    }

    /// Returns the number of rows for a batch that is due.
    mutating func begin(_ scope: GarbageCollectionCursor.Scope, _ options: GarbageCollectionOptions) -> Int {
        if scope == .records { return records.takeRows(options) }
        versionsAtPass = versionsAtPass ?? seen.versions
        return versions.takeRows(options)
    }

    mutating func failed(_ scope: GarbageCollectionCursor.Scope, _ options: GarbageCollectionOptions, at tick: Int) {
        if scope == .records { records.failed(options, at: tick) } else { versions.failed(options, at: tick) }
    }

    /// Records that a batch was applied at `index`, with these resulting facts.
    mutating func done(
        _ scope: GarbageCollectionCursor.Scope,
        _ options: GarbageCollectionOptions,
        at tick: Int,
        index: LogIndex,
        _ facts: PartitionMetadata
    ) {
        if scope == .records {
            recordBatches += 1
            let own = LogIndex(index.rawValue - min(index.rawValue, versionBatches))
            return records.done(options, at: tick, index: own, isEnd: facts.recordSweep == nil)
        }
        versionBatches += 1
        let own = LogIndex(index.rawValue - min(index.rawValue, recordBatches))
        versions.done(options, at: tick, index: own, isEnd: facts.sweep == nil)
        guard facts.sweep == nil else { return }
        versionsAtCompletePass = versionsAtPass ?? seen.versions
        versionsAtPass = nil
    }
}
