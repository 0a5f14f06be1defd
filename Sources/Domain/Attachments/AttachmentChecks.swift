import DomainCore
import KVStore

/// Verifies the invariants of files:
///
/// - A visible file has all its parts, and every part belongs to a file.
/// - A file has either an owner or a job that deletes it.
/// - The uploader's list of unbound files agrees with the files, and is within its limit.
///
/// A home's jobs are scanned before its files, and a bucket's files before their parts.
struct AttachmentChecks: VerificationRule {
    private static let rule = "attachment"

    private var home: Home?
    /// The files of the current home that have an expiry job.
    private var expiring: Set<UInt64> = []
    private var bucket: Bucket?
    /// The files of the current bucket, and the number of bytes found for each.
    private var files: [AttachmentID: (file: AttachedFile, found: Int)] = [:]
    private var count = 0

    mutating func check(_ entry: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        if bucket != entry.bucket { begin(entry.bucket, &report) }
        var key = entry.key
        switch entry.table {
        case .jobs, .deadJobs:
            if entry.table == .jobs { _ = try key.number() }
            let job = try JobIdentity(&key)
            if job.kind == AttachmentExpiry.kind.rawValue { expiring.insert(job.subject) }
        case .attachments:
            return check(try entry.record(AttachedFile.self), &report)
        case .attachmentParts:
            let id = AttachmentID(try key.number())
            let index = try key.number()
            guard let file = files[id]?.file, index < file.partCount else {
                report.breach(Self.rule, "part \(index) of file \(id) belongs to no file")
                return []
            }
            files[id]?.found += try entry.record(AttachmentPart.self).content.count
        case .unboundAttachments:
            let user = UserID(try key.number())
            let ids = try entry.record(UnboundAttachments.self).files
            if ids.count > AttachmentLimits.unbound {
                report.breach(Self.rule, "user \(user) has \(ids.count) unbound files")
            }
            return ids.map { expectUnbound($0, of: user) }
        default: return nil
        }
        return []
    }

    mutating func finish(_ report: inout VerificationReport) {
        checkSizes(&report)
        report.counts.additional["attachments"] = count
    }

    private mutating func begin(_ next: Bucket, _ report: inout VerificationReport) {
        checkSizes(&report)
        bucket = next
        guard home != Home(of: next) else { return }
        home = Home(of: next)
        expiring = []
    }

    private mutating func checkSizes(_ report: inout VerificationReport) {
        guard !files.isEmpty else { return }
        for (file, found) in files.values.sorted(by: { $0.file.id < $1.file.id })
        where file.isVisible && found != file.bytes {
            report.breach(Self.rule, "file \(file.id) has \(found) of \(file.bytes) bytes")
        }
        files = [:]
    }

    private mutating func check(_ file: AttachedFile, _ report: inout VerificationReport) -> [Expectation] {
        files[file.id] = (file, 0)
        if file.isVisible { count += 1 }
        if file.state == .bound ? expiring.contains(file.id.rawValue) : file.expiresAt == nil {
            report.breach(Self.rule, "file \(file.id) is \(file.state), which contradicts its expiry")
        }
        if file.state == .bound, file.owner == nil { report.breach(Self.rule, "file \(file.id) has no owner") }
        guard let user = file.uploader, file.state == .unbound else { return [] }
        let label = "the entry of user \(user) for file \(file.id)"
        return [
            Expectation(Self.rule, AttachmentKeys.unbound(of: user), label) { (unbound: UnboundAttachments) in
                unbound.files.contains(file.id)
            }
        ]
    }

    private func expectUnbound(_ id: AttachmentID, of user: UserID) -> Expectation {
        Expectation(Self.rule, AttachmentKeys.file(id), "file \(id) of user \(user)") { (file: AttachedFile) in
            file.uploader == user && file.state == .unbound
        }
    }
}
