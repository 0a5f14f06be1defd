import DomainCalendar
import DomainCore
import DomainNotifications
import DomainQueries
import KVStore

/// The state in memory of a running report: its query, and the output that is not stored yet.
struct ReportWriter: Sendable {
    let plan: QueryPlan
    /// The snapshot that the query reads.
    let at: Timestamp
    var query: QueryRun
    /// The stored progress, plus the rows that are in ``buffer`` or ``table``.
    var progress: ReportProgress
    /// Encoded rows that follow the stored parts.
    var buffer: [UInt8] = []
    /// The rows of a PDF file, each with its first time.
    private var table: [(cells: [String], time: Instant?)] = []
    /// Nil for a PDF file.
    private let encoder: QueryEncoder?
    private var tableBytes = 0
    /// Nil unless it is a default report.
    private var totals: ReportTotals?
    /// The indexes of the columns that a PDF file shows. A default report omits its ids.
    private let printed: [Int]

    /// Bounds the memory and the rendering time of a PDF file whose cells are long.
    private static let tableBytesLimit = 16 << 20

    /// Continues after a report's last checkpoint.
    init(_ report: Report, _ queries: Queries, in snapshot: Snapshot, limits: QueryLimits) throws {
        plan = try report.content.plan()
        at = snapshot.timestamp
        guard report.format.fits(plan) else { throw ReportFailure.tooManyColumns }
        let isPDF = report.format == .pdf
        let builtIn = report.content.reference.flatMap { DefaultReport(rawValue: $0) }
        totals = builtIn.map { [plan] in ReportTotals($0, plan) }
        printed = plan.columns.enumerated().filter { builtIn == nil || !["id", "eventId"].contains($1.name) }.map(
            \.offset
        )
        progress = report.progress.cursor == nil ? ReportProgress() : report.progress
        var scope = QueryScope(organization: report.organization, from: report.from, to: report.to)
        scope.timeZone = report.timeZone
        scope.lateEntries = report.lateEntries
        scope.sumsOpeningBalance = builtIn == .statement && isPDF
        query = try queries.start(plan, scope, in: snapshot, limits: limits, after: progress.cursor)
        let format: QueryEncoder.Format = report.format == .csv ? .csv : .json
        encoder = isPDF ? nil : QueryEncoder(format, columns: plan.columns, at: at, formatter: query.formatter)
    }

    var isPDF: Bool { encoder == nil }

    /// Returns the query's next batch. It begins the file with the first, because only then are all warnings known.
    mutating func nextBatch(of report: Report) async throws -> QueryBatch? {
        let batch = try await query.next()
        if progress.cursor == nil, let encoder { buffer = encoder.header(warnings: report.warnings + query.warnings) }
        return batch
    }

    mutating func append(_ rows: [[QueryValue]]) throws(ReportFailure) {
        if let encoder {
            buffer += encoder.encode(rows, after: progress.rows)
            guard progress.bytes + buffer.count <= ReportLimits.fileBytes else { throw .tooLarge }
        } else {
            for row in rows {
                totals?.add(row)
                let cells = printed.map { query.formatter.text(row[$0]) }
                tableBytes += cells.reduce(0) { $0 + $1.utf8.count }
                let times = row.compactMap { if case .time(let time) = $0 { time } else { nil } }
                table.append((cells, times.first))
            }
            guard tableBytes <= Self.tableBytesLimit else { throw .tooLarge }
        }
        progress.rows += rows.count
    }

    /// Records that all rows of a batch have been appended.
    mutating func finish(_ batch: QueryBatch) {
        progress.percent = min(99, max(progress.percent, batch.percent))
        progress.warnings = query.warnings.map(\.detail)
        if !isPDF { progress.cursor = batch.cursor }
    }

    mutating func appendFooter() { buffer += encoder?.footer() ?? [] }

    /// Moves the beginning of the buffer into at most `count` parts, and returns them with their numbers.
    mutating func takeParts(_ count: Int, of size: Int) -> [(number: Int, part: ReportPart)] {
        var parts: [(number: Int, part: ReportPart)] = []
        var rest = buffer[...]
        while parts.count < count, !rest.isEmpty {
            let part = ReportPart(offset: progress.bytes, bytes: Array(rest.prefix(size)))
            parts.append((progress.parts, part))
            progress.parts += 1
            progress.bytes += part.bytes.count
            rest = rest.dropFirst(size)
        }
        buffer = Array(rest)
        return parts
    }

    func printable(_ report: Report, on letterhead: Letterhead, isTest: Bool) async throws -> PrintableReport {
        let time = Language.english.text(of: at.instant, in: NamedTimeZone(storedOrUTC: report.timeZone))
        var notes = ["Period: \(report.periodText)", "Data as of \(time)"]
        if query.hasLateEntries { notes.append("Includes entries of earlier periods that were recorded late") }
        notes += try await totals?.lines(after: query) ?? []
        // Tickets are read event by event, because a CSV file can have too many rows to sort. A printed table has not.
        let rows = totals == nil ? table : table.sorted { $0.time ?? .latest < $1.time ?? .latest }
        return PrintableReport(
            letterhead: letterhead,
            title: report.content.title,
            notes: notes + (report.warnings + query.warnings).map(\.text),
            columns: printed.map { plan.columns[$0] }.map {
                (title(of: $0.name), $0.type == .integer || $0.type == .money)
            },
            rows: rows.map(\.cells),
            time: at.instant,
            isTest: isTest
        )
    }

    /// Returns a column's heading. A custom query keeps the names that its author gave.
    private func title(of column: String) -> String {
        totals == nil ? column : DefaultReport.heading(of: column)
    }
}

/// Keeps writers between two slices on one node, so that sorted, grouped and PDF reports do not begin again.
actor SuspendedReports {
    /// A writer is dropped after this long, because its next slice has probably run on another node.
    private static let lifetime = ReportLimits.workingTime
    /// Bounds the memory. The oldest writer is dropped first.
    private static let capacity = 100

    private var entries: [(slice: ReportSlice, writer: ReportWriter, since: Instant)] = []

    func keep(_ writer: ReportWriter, for slice: ReportSlice, at now: Instant) {
        entries.append((slice, writer, now))
        if entries.count > Self.capacity { entries.removeFirst() }
    }

    func take(for slice: ReportSlice, at now: Instant) -> ReportWriter? {
        defer { entries.removeAll { $0.slice.report == slice.report || now.duration(since: $0.since) > Self.lifetime } }
        return entries.first { $0.slice.report == slice.report && $0.slice.generation == slice.generation }?.writer
    }
}
