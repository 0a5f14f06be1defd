import Raft

/// Paces garbage collection of a locally led partition: passes over all its keys, one batch at a time. Passes over an
/// idle partition back off exponentially.
///
/// **Load.** Within a pass, each row that clients write earns `rowsPerWrite` rows of collection, beyond a minimum pace.
/// Removing a row costs at most two, so a pass always gains on the writers, and its length depends only on how much is
/// retained. Rows that are written between passes earn nothing, which keeps the work even.
///
/// **Size.** A pass also visits rows that stay: every counter, and a day's transaction records. After a large pass, the
/// next one therefore waits until clients have written a share of that size, or for `maxRestTicks`.
///
/// By default, a written row earns three rows, a pass is large beyond 10,000 rows, and the share is a sixteenth. The
/// longest wait is half the retention, but at most an hour.
struct GarbageCollectionSchedule {
    /// The earliest tick for the next batch.
    private var dueTick: Int
    /// The delay after a pass.
    private var waitTicks: Int
    /// The log index at the end of the previous pass, and the number of batches applied since.
    private var lastIndex: LogIndex?
    private var batches: UInt64 = 0
    private var isUnderWay = false
    private var isInPass = false
    /// The rows that writes have earned and that no batch has examined yet.
    private var credit = 0
    /// The tick at which the last pass ended or the last batch failed.
    private var restingSince: Int
    private let maxRestTicks: Int
    /// The rows that the latest pass has examined, and those that clients have written since it began.
    private var examinedRows = 0
    private var writtenRows = 0

    private static let rowsPerWrite = 3
    /// The rows that a pass may examine without a longer rest: this many, and some for each written row.
    private static let smallPassRows = 10_000
    private static let examinedRowsPerWrite = 16
    /// The size of the largest batch, in multiples of the usual one. A batch blocks the loop while it is applied.
    private static let maxBatchFactor = 8

    /// Schedules the first pass after one delay.
    init(_ options: GarbageCollectionOptions, at tick: Int, maxRestTicks: Int = 0) {
        self.maxRestTicks = maxRestTicks
        waitTicks = options.waitTicks
        dueTick = tick + options.waitTicks
        restingSince = tick
    }

    /// Records that clients have written rows which a pass must visit.
    mutating func wrote(_ rows: Int, _ options: GarbageCollectionOptions) {
        guard rows > 0 else { return }
        writtenRows += rows
        guard isInPass else { return hurry(toWait: max(options.waitTicks, restTicks)) }
        credit = min(credit + Self.rowsPerWrite * rows, 2 * Self.maxBatchFactor * options.pieceRows)
        if credit >= options.pieceRows, !isUnderWay { dueTick = 0 }
    }

    private var restTicks: Int {
        examinedRows > Self.smallPassRows + Self.examinedRowsPerWrite * writtenRows ? maxRestTicks : 0
    }

    /// Shortens the current wait between passes.
    mutating func hurry(toWait ticks: Int) {
        if !isInPass { dueTick = min(dueTick, restingSince + ticks) }
    }

    /// Returns the number of rows for the batch that is due.
    mutating func takeRows(_ options: GarbageCollectionOptions) -> Int {
        let most = min(Self.maxBatchFactor * options.pieceRows, CommandLimits.operations)
        let rows = max(options.pieceRows, min(credit, most))
        credit = max(0, credit - rows)
        if !isInPass {
            examinedRows = 0
            writtenRows = 0
        }
        examinedRows += rows
        return rows
    }

    /// Returns true if a batch should be proposed now. The caller must then call `failed` or `done` exactly once.
    mutating func isDue(at tick: Int) -> Bool {
        guard !isUnderWay, tick >= dueTick else { return false }
        isUnderWay = true
        return true
    }

    /// Records that a batch failed or that its outcome is unknown.
    mutating func failed(_ options: GarbageCollectionOptions, at tick: Int) {
        isUnderWay = false
        isInPass = false
        credit = 0
        restingSince = tick
        dueTick = tick + options.waitTicks
    }

    /// Records that a batch was applied.
    ///
    /// - Parameters:
    ///   - index: The applied index.
    ///   - isEnd: Whether it was the last batch of the pass.
    mutating func done(_ options: GarbageCollectionOptions, at tick: Int, index: LogIndex, isEnd: Bool) {
        isUnderWay = false
        batches += 1
        isInPass = !isEnd
        guard isEnd else {
            dueTick = credit >= options.pieceRows ? tick : tick + options.stepTicks
            return
        }
        credit = 0
        restingSince = tick
        let isQuiet = lastIndex.map { index.rawValue <= $0.rawValue + batches } ?? false
        waitTicks = isQuiet ? min(2 * waitTicks, options.longestWaitTicks) : options.waitTicks
        dueTick = tick + max(waitTicks, restTicks)
        lastIndex = index
        batches = 0
    }
}

/// MVCC garbage collection: retention and pacing.
public struct GarbageCollectionOptions: Hashable, Sendable {
    /// How long old versions remain readable.
    public var retention = Duration.seconds(3600)
    /// How long transaction records are kept. Must be far longer than any transaction timeout.
    public var recordRetention = Duration.seconds(24 * 3600)
    /// The delay after a pass, in loop ticks. It doubles after each pass without intervening writes.
    public var waitTicks = 6000
    /// The maximum delay after a pass, in ticks.
    public var longestWaitTicks = 360_000
    /// The delay between the batches of a pass, in ticks. It is shorter under load.
    public var stepTicks = 20
    /// The number of rows that one batch examines. It is up to eight times this under load.
    public var pieceRows = 250
    /// The retention while a partition refuses writes for lack of disk space, if it is shorter than the usual one.
    var fullDiskRetention = Duration.seconds(30)
    /// The delay after a pass in that state, in ticks.
    var fullDiskWaitTicks = 1000

    /// Creates the default options.
    public init() {}
}
