/// The rule for a node's disk space: nothing may take the space that the node needs to recover.
///
/// Deleted data frees its space only in a compaction, which writes its output before it removes its input. So the node
/// keeps *C*, the size of its largest compaction, above a floor on which it renews leases and collects garbage:
///
///     free space
///     320 MiB + C ─ a node that has refused new data accepts it again
///     256 MiB + C ─ new data stops
///     192 MiB + C ─ the copies of deleted and overwritten values stop
///     176 MiB     ─ compactions stop
///     160 MiB     ─ essential writes stop; see ``SpaceNeed/essential``
///
/// A running compaction uses *C*, so the space that it will release counts as free in the limits that include *C*.
///
/// The ``DiskLevel``, the allowance for copies and the advice to operators are all derived here, from one measurement.
/// If other files have taken the space, deleting cannot help, and the allowance is zero.
///
/// A node measures its disk each second, and four times as often from the level `tight` on. The rule has these limits:
///
/// - A minority of the replicas keeps only its floor; see `Store+PausedFollowers`.
/// - Essential writes that copy at most 4 KiB more than they write may use *C*, so that a full disk costs no holder its
///   lock. So may the site's deletions of that size that ask for the reserve.
/// - *C* is the size of the engine's files, but at most 768 MiB, and a compaction can exceed it: RocksDB aims at 512
///   MiB, but does not divide a compaction of level 0. Such a compaction may be stopped, and is tried again later.
///   Flushes do not wait for it, because the log shrinks only after a flush.
/// - Automatic splits must leave 640 MiB + *C*, and a new segment of the log takes at most a sixteenth of the free
///   space. Snapshots, and splits that an operator orders, are not checked against the allowance.
struct DiskBudget {
    let freeBytes: Int
    /// The size of the engine's files.
    let engineBytes: Int
    /// See ``BufferingEngine/borrowedBytes``.
    var borrowedBytes = 0
    let options: StoreLoopOptions

    /// *C*.
    private var compactionBytes: Int { min(engineBytes, maxCompactionBytes) }
    private var maxCompactionBytes: Int { options.reservedDiskBytes > 0 ? options.compactionDiskBytes : 0 }
    /// The free space as if no compaction were running.
    private var restingBytes: Int { freeBytes + min(borrowedBytes, compactionBytes) }
    private var usableBytes: Int { max(0, restingBytes - compactionBytes) }

    /// Never `collecting`, which depends on what has been copied since the measurement.
    var level: DiskLevel {
        if freeBytes < options.criticalDiskBytes { return .full }
        if freeBytes < options.spentDiskBytes { return .spent }
        if usableBytes < options.reservedDiskBytes { return .reserve }
        if usableBytes < options.tightDiskBytes { return .tight }
        return restingBytes < options.lowDiskBytes ? .low : .ample
    }

    /// Whether a node that has refused new data may accept it again.
    var mayResume: Bool { usableBytes >= options.resumeDiskBytes }

    /// Whether the largest compaction could start now, or once the running ones have ended.
    var fitsCompaction: Bool { usableBytes >= options.compactionFloorBytes }

    /// How much may be copied into the engine's files. Until *C* has reached its limit, each byte counts twice, because
    /// the compaction rewrites the copies too.
    var copyBytes: Int {
        let spareBytes = restingBytes - options.compactionFloorBytes - options.diskMarginBytes
        return max(0, (spareBytes - engineBytes) / 2, spareBytes - maxCompactionBytes)
    }

    /// The space that an operator must add for the node to accept all writes again.
    var missingBytes: Int { max(0, options.tightDiskBytes + options.diskMarginBytes + compactionBytes - restingBytes) }
}

extension DiskBudget {
    /// Returns nil if the free space is unknown. It may wait for the disk.
    static func measure(_ directory: any DiskDirectory, _ engine: any Engine, _ options: StoreLoopOptions) -> Self? {
        func freeBytes() -> Int? { (try? directory.freeBytes()).map { min($0, NodeUsage.maxBytes) } }
        guard let first = freeBytes() else { return nil }
        guard first < options.lowDiskBytes + options.compactionDiskBytes else {
            return DiskBudget(freeBytes: first, engineBytes: 0, options: options)
        }
        let buffering = engine as? any BufferingEngine
        let before = buffering?.borrowedBytes ?? 0
        var free = freeBytes()
        let after = buffering?.borrowedBytes ?? 0
        // A compaction has returned its space, perhaps only after the disk was measured.
        if after < before { free = freeBytes() }
        return DiskBudget(
            freeBytes: free ?? first,
            engineBytes: (try? engine.fileBytes(in: KeyRange([0x00], [0xFF]))) ?? 0,
            borrowedBytes: min(before, after),
            options: options
        )
    }
}

extension StoreLoopOptions {
    /// The thresholds of ``DiskLevel`` that are not options themselves.
    var lowDiskBytes: Int { 8 * reservedDiskBytes }
    var tightDiskBytes: Int { 2 * resumeDiskBytes }
    var spentDiskBytes: Int { (criticalDiskBytes + reservedDiskBytes) / 2 }

    /// The free space that a compaction must leave.
    package var compactionFloorBytes: Int { spentDiskBytes + diskMarginBytes }
    /// The distance between two limits, for what is written between measurements or beyond an allowance: 16 MiB.
    var diskMarginBytes: Int { (reservedDiskBytes - spentDiskBytes) / 6 }
    /// How much a leader lets essential writes copy while deletes are refused: 4 MiB in all.
    var essentialCopyBytes: Int { diskMarginBytes / 4 }
    /// The largest copy that does not wait for a follower that cannot recover: 12 MiB. Gala's own batches are smaller.
    var copyBatchBytes: Int { 3 * essentialCopyBytes }

    /// The part of an allowance that is set aside for unmeasured steps. The largest transaction fits into the rest.
    func unmeasuredCopyBytes(of allowedBytes: Int) -> Int { max(0, allowedBytes - lowDiskBytes) / 2 }
}
