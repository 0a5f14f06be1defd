import DomainCore

/// Looks for associates for all waiting requests: see ``Matcher``.
///
/// Positions change without a commit, so nothing else would notice that an associate has come near. A request that
/// begins to wait schedules a pass, and a pass schedules the next as long as any request waits.
///
/// One pass serves all waiting requests, oldest first, because a timer for each request would cost a commit a second.
struct MatchingPass: Job {
    static let kind = JobKind(211, "matching-pass")

    /// The request and its revision that began this chain of passes. They only make the job's key unique.
    let subject: UInt64
    let revision: UInt64
    /// The cursor in a queue that is longer than one page.
    private(set) var after: [UInt8]?
    var unknownFields = UnknownFields()

    init(for request: DispatchRequest) {
        subject = request.id.rawValue
        revision = request.revision
    }

    /// Returns the next whole second. All chains use these times, so that they meet.
    static func tick(after now: Instant) -> Instant { Instant(milliseconds: (now.milliseconds / 1_000 + 1) * 1_000) }

    func continued(after cursor: [UInt8]?) -> MatchingPass {
        var next = self
        next.after = cursor
        return next
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        subject = try reader.number(1)
        revision = try reader.number(2)
        after = try reader.bytes(ifPresent: 3)
    }

    func write(to writer: inout RecordWriter) {
        writer.number(1, subject)
        writer.number(2, revision)
        writer.bytes(3, after)
    }
}
