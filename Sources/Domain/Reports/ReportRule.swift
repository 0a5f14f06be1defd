import DomainCore
import DomainNotifications
import KVStore

/// Checks that files are whole, that each recipient has one notification, and that the queues match the reports.
struct ReportRule: GlobalVerificationRule {
    private struct Notified: Hashable, Comparable {
        let report: ReportID
        let user: UserID

        static func < (a: Self, b: Self) -> Bool { (a.report, a.user) < (b.report, b.user) }
    }

    /// A ready report, and how much of its file has been seen.
    private struct File {
        let expected: ReportProgress
        var parts = 0
        var bytes = 0
    }

    private var count = 0
    /// The ready reports of the current bucket, which also holds their parts.
    private var files: [ReportID: File] = [:]
    private var bucket: Bucket?
    /// The notifications that unexpired reports have recorded.
    private var expected: Set<Notified> = []
    /// The notifications about reports.
    private var found: Set<Notified> = []
    private var erased: Set<UserID> = []

    mutating func check(_ entry: ScannedEntry, _ result: inout VerificationReport) throws -> [Expectation]? {
        if entry.bucket != bucket {
            finishFiles(&result)
            bucket = entry.bucket
        }
        var key = entry.key
        switch entry.table {
        case .reports: return try check(report: entry)
        case .reportParts:
            try check(try entry.record(), of: ReportID(try key.number()), number: key.number(), &result)
        case .reportQueues: return try Self.check(queue: entry.record())
        case .notifications: try check(entry.record(Notification.self), &result)
        case .erasures: erased.insert(UserID(try key.number()))
        default: return nil
        }
        return []
    }

    mutating func finish(_ result: inout VerificationReport) {
        finishFiles(&result)
        result.counts.additional["reports"] = count
    }

    mutating func merge(_ later: Self, _ result: inout VerificationReport) {
        expected.formUnion(later.expected)
        erased.formUnion(later.erased)
        for notified in later.found.sorted() { note(notified, &result) }
    }

    func conclude(_ result: inout VerificationReport) {
        for missing in expected.subtracting(found).sorted() where !erased.contains(missing.user) {
            result.breach("report-notice", "user \(missing.user) has no notification of report \(missing.report)")
        }
    }

    private mutating func check(report entry: ScannedEntry) throws -> [Expectation] {
        let report: Report = try entry.record()
        count += 1
        if report.status == .ready { files[report.id] = File(expected: report.progress) }
        if report.status != .expired {
            for user in report.notified { expected.insert(Notified(report: report.id, user: user)) }
        }
        guard report.status.isUnfinished else { return [] }
        let key = ReportKeys.queue(of: report.organization)
        return [
            Expectation("report-queue", key, "the queue of report \(report.id)") { (queue: ReportQueue) in
                queue.admitted.contains(report.id) || report.status == .queued && queue.waiting.contains(report.id)
            }
        ]
    }

    private mutating func check(_ part: ReportPart, of id: ReportID, number: UInt64, _ result: inout VerificationReport)
    {
        guard var file = files[id], number < file.expected.parts else { return }
        if part.offset != file.bytes {
            result.breach("report-file", "part \(number) of report \(id) begins at \(part.offset), not \(file.bytes)")
        }
        file.parts += 1
        file.bytes += part.bytes.count
        files[id] = file
    }

    private mutating func finishFiles(_ result: inout VerificationReport) {
        guard !files.isEmpty else { return }
        for (id, file) in files.sorted(by: { $0.key < $1.key })
        where (file.parts, file.bytes) != (file.expected.parts, file.expected.bytes) {
            result.breach("report-file", "report \(id) has \(file.bytes) of its \(file.expected.bytes) bytes")
        }
        files = [:]
    }

    private mutating func check(_ notification: Notification, _ result: inout VerificationReport) {
        guard
            notification.notice == Notices.reportReady.rawValue || notification.notice == Notices.reportFailed.rawValue
        else { return }
        note(Notified(report: ReportID(notification.subject.id), user: notification.user), &result)
    }

    private mutating func note(_ notified: Notified, _ result: inout VerificationReport) {
        if !found.insert(notified).inserted {
            result.breach("report-notice", "user \(notified.user) is notified twice of report \(notified.report)")
        }
    }

    private static func check(queue: ReportQueue) -> [Expectation] {
        (queue.admitted + queue.waiting).map { id in
            Expectation("report-queue", ReportKeys.report(id), "queued report \(id)") { (report: Report) in
                report.status.isUnfinished
            }
        }
    }
}
