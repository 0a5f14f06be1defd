import DomainCore
import KVStore

/// Up to about 15 seconds of work on a report. Rendering a PDF file can take longer.
///
///     slice 0   lease ─ parts ─ parts ─ parts ─ hand over
///     slice 1                                   lease ─ parts ─ ✗ the node dies
///     timer                                                     ……… the lease runs out: hand over
///     slice 2                                                       lease ─ parts ─ ready, notifications
///
/// Every commit checks that the slice's generation is the report's, and renews the lease. Safety rests on that check
/// alone; the lease only decides when to give up on a node.
///
/// It is a call job, so that it runs beside its home's other jobs and within a limit per node.
///
/// A commit job would block the home's other jobs for as long as the report takes. A call job is taken over only when
/// its claim ends after a minute, so the shorter lease lets another node continue sooner.
///
/// A checkpoint stores parts of the file together with the query's cursor. The parts are in the store, because files on
/// a node's disk would be lost with the node and missing from backups. A sort, a grouping or a PDF file is computed
/// again after a failover, which is rare, instead of storing all its rows in each checkpoint. The report's time limit
/// counts work and not elapsed time, or an outage would fail the report. The last commit writes all notifications,
/// which limits the number of recipients.
struct ReportSlice: Job {
    static let kind = JobKind(180, "report")

    let report: ReportID
    let generation: UInt64
    var subject: UInt64 { report.rawValue }
    var revision: UInt64 { generation }
    var unknownFields = UnknownFields()

    init(_ report: ReportID, generation: UInt64) {
        self.report = report
        self.generation = generation
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        report = try reader.id(1)
        generation = try reader.number(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, report)
        writer.number(2, generation)
    }

    /// The number of slices that a node runs at once.
    private static let concurrency = 4

    static func handler(_ reports: Reports) -> JobHandler {
        JobHandler.call(ReportSlice.self, limit: concurrency) { slice, run in
            var worker = ReportWorker(reports, slice, run.group)
            return try await worker.run()
        } conclude: { _, result, _, _ in
            switch result {
            case .done: .over
            case .refusedForGood: .dead
            case .refusedForNow, .unanswered: .again(after: .seconds(1))
            }
        }
    }

    /// Returns the report, or nil if it has been deleted, finished or handed over.
    func current(in view: some RecordView) async throws(TransactionError) -> Report? {
        guard let found = try await view.record(Report.self, at: ReportKeys.report(report))?.record,
            found.status.isUnfinished, found.generation == generation
        else { return nil }
        return found
    }
}

extension Report {
    /// Fences off the current slice, and schedules the next.
    mutating func handOver(at due: Instant, in txn: Transaction) throws(TransactionError) {
        generation += 1
        timer = nil
        try txn.schedule(ReportSlice(id, generation: generation), at: home, due: due)
    }
}
