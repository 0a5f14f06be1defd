/// Follow-up work that is committed atomically with the change that causes it.
///
/// A job that is due now acts as an outbox entry, and one that is due later as a timer. A job usually holds ids instead
/// of content, so that it acts on the state at the time it runs. A ``JobHandler`` runs it.
public protocol Job: Record {
    static var kind: JobKind { get }
    /// The id of the entity the job concerns. ``subject`` and ``revision`` distinguish jobs with the same kind, due
    /// time and home.
    var subject: UInt64 { get }
    /// The revision of the subject that the job concerns, or 0 if the subject has only one.
    var revision: UInt64 { get }
}

extension Job {
    /// Defaults to 0, for subjects with only one revision.
    public var revision: UInt64 { 0 }
}

/// A kind of job. Its number is part of keys, so it is never reused and never changes its meaning.
public struct JobKind: Hashable, Sendable {
    public let rawValue: UInt8
    /// The name shown to operators, such as `mail-delivery`.
    public let name: String

    public init(_ rawValue: UInt8, _ name: String) {
        self.rawValue = rawValue
        self.name = name
    }
}

/// A stored job and the state of its earlier attempts.
struct JobRecord: Record, Hashable {
    /// The encoded job.
    var content: [UInt8]
    /// The number of attempts started.
    var tries: UInt64 = 0
    /// The start time of the first attempt.
    var firstTry: Instant?
    /// Whether the job is claimed. It stays true if the claiming node dies.
    var isClaimed = false
    /// Whether an earlier call may have taken effect.
    var mayHaveHappened = false
    /// The error of the last attempt.
    var lastError: String?
    /// The serial queue that the job belongs to, if any.
    var line: UInt64?
    /// The number of abandoned claims before the latest claim, usually because their nodes died.
    var lostClaims: UInt64 = 0
    var unknownFields = UnknownFields()

    init(content: [UInt8]) { self.content = content }

    init(_ job: some Job, line: UInt64? = nil) {
        content = job.encoded
        self.line = line
    }

    /// Encodes the record of a new job like ``encoded``, but without an intermediate array for the job.
    static func encoded(new job: some Job) -> [UInt8] {
        withUnsafeTemporaryAllocation(byteCount: 1_024, alignment: 1) { buffer in
            var writer = RecordWriter(ByteWriter(in: buffer), keeping: UnknownFields())
            writer.encoded(1, job)
            return writer.finish()
        }
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        content = try reader.bytes(1)
        tries = try reader.number(ifPresent: 2) ?? 0
        firstTry = try reader.instant(ifPresent: 3)
        isClaimed = try reader.flag(ifPresent: 4) ?? false
        mayHaveHappened = try reader.flag(ifPresent: 5) ?? false
        lastError = try reader.text(ifPresent: 6)
        line = try reader.number(ifPresent: 7)
        lostClaims = try reader.number(ifPresent: 8) ?? 0
    }

    func write(to writer: inout RecordWriter) {
        writer.bytes(1, content)
        writer.number(2, tries == 0 ? nil : tries)
        writer.instant(3, firstTry)
        writer.flag(4, isClaimed ? true : nil)
        writer.flag(5, mayHaveHappened ? true : nil)
        writer.text(6, lastError)
        writer.number(7, line)
        writer.number(8, lostClaims == 0 ? nil : lostClaims)
    }
}
