import DomainAccounts
import DomainCore
import KVStore

/// The file of a report that is ready, to be read a part at a time.
package struct ReportFile: Sendable {
    package let report: Report
    let database: Database

    /// The maximum size of a part. Commits of several parts stay small enough not to delay payments.
    package static let partBytes = 256 << 10

    /// Returns a part. Parts of a ready report never change, so they need not be read from one snapshot.
    ///
    /// - Throws: `not-found` if the report has been deleted or has expired meanwhile; or ``TransactionError``.
    package func part(_ number: Int) async throws -> [UInt8] {
        let key = ReportKeys.part(number, of: report.id)
        guard let part = try await database.snapshot().record(ReportPart.self, at: key) else {
            throw DomainError.notFound
        }
        return part.record.bytes
    }
}

/// A piece of a report's file.
struct ReportPart: Record {
    /// The position of the first byte in the file.
    let offset: Int
    let bytes: [UInt8]
    var unknownFields = UnknownFields()

    init(offset: Int, bytes: [UInt8]) {
        self.offset = offset
        self.bytes = bytes
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        offset = try reader.tally(1)
        bytes = try reader.bytes(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.tally(1, offset)
        writer.bytes(2, bytes)
    }
}

/// Deletes the first `parts` parts of a file, from the end and in several commits.
struct ReportFileDeletion: Job {
    static let kind = JobKind(182, "report-file-deletion")
    private static let partsPerCommit = 100

    let report: ReportID
    let parts: Int
    var subject: UInt64 { report.rawValue }
    var revision: UInt64 { UInt64(parts) }
    var unknownFields = UnknownFields()

    init(_ report: ReportID, parts: Int) {
        self.report = report
        self.parts = parts
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        report = try reader.id(1)
        parts = try reader.tally(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, report)
        writer.tally(2, parts)
    }

    static let handler = JobHandler.commit(ReportFileDeletion.self) { job, run in
        { txn in try job.run(at: run.now, in: txn) }
    }

    /// Deletes some parts, and schedules the deletion of the others.
    fileprivate func run(at now: Instant, in txn: Transaction) throws(TransactionError) {
        let remaining = max(0, parts - Self.partsPerCommit)
        for number in remaining..<parts { txn.delete(ReportKeys.part(number, of: report)) }
        guard remaining > 0 else { return }
        try txn.schedule(ReportFileDeletion(report, parts: remaining), at: Home(namedBy: report), due: now)
    }
}

extension Report {
    package var mediaType: String {
        switch format {
        case .csv: "text/csv; charset=utf-8"
        case .json: "application/json"
        case .pdf: "application/pdf"
        }
    }

    /// For example `donations-2027-03-01-to-2027-03-31-7209164718215168.csv`.
    package var fileName: String {
        let title = Self.slug(content.title)
        let period = periodEnds == (nil, nil) ? "" : Self.slug(periodText) + "-"
        return "\(title.isEmpty ? "report" : title)-\(period)\(id).\(format.name)"
    }

    /// Keeps only ASCII letters and digits, so that a file name is safe in a header and on any system.
    private static func slug(_ text: String) -> String {
        let words = text.lowercased().utf8.split { !(97...122).contains($0) && !(48...57).contains($0) }
        return String(decoding: Array(words.joined(separator: "-".utf8)).prefix(60), as: UTF8.self)
    }

    /// Schedules the deletion of all parts. The report must never write another.
    mutating func deleteFile(at now: Instant, in txn: Transaction) async throws(TransactionError) {
        guard storedParts > 0 else { return }
        try txn.schedule(ReportFileDeletion(id, parts: storedParts), at: home, due: now)
        try await txn.releaseStorage(at: ReportKeys.report(id))
        storedParts = 0
    }
}
