/// The record of a request that took effect or was permanently rejected. It is committed atomically with the effect.
/// ``RequestGarbageCollector`` deletes it later, after which its key counts as new.
package struct RequestRecord: Record, Hashable {
    /// A digest of the request body.
    let fingerprint: [UInt8]
    /// The affected entity, or nil if the request had no effect.
    package let subject: RequestSubject?
    package var progress: Progress
    package var unknownFields = UnknownFields()

    package enum Progress: Hashable {
        /// The first step has committed, and more follow.
        case begun
        /// The request has a final result.
        case concluded(RequestResult)
    }

    init(_ fingerprint: [UInt8], _ subject: RequestSubject?, _ progress: Progress) {
        self.fingerprint = fingerprint
        self.subject = subject
        self.progress = progress
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        fingerprint = try reader.bytes(1)
        if let kind = try reader.number(ifPresent: 2) {
            subject = RequestSubject(RequestSubject.Kind(kind), id: try reader.number(3))
        } else {
            subject = nil
        }
        let status = try reader.number(ifPresent: 4)
        let content = try reader.bytes(ifPresent: 5)
        let location = try reader.text(ifPresent: 6)
        if let refusal = try reader.record(ifPresent: 7, as: RefusalRecord.self) {
            progress = .concluded(.refused(refusal.error))
        } else if let status, let content {
            guard (100...599).contains(status) else { throw RecordError("invalid response status") }
            let answer = RecordedResponse(status: Int(status), content: content, location: location)
            progress = .concluded(.answered(answer))
        } else {
            guard subject != nil else { throw RecordError("a request without an outcome") }
            progress = .begun
        }
    }

    package func write(to writer: inout RecordWriter) {
        writer.bytes(1, fingerprint)
        writer.number(2, subject?.kind.rawValue)
        writer.number(3, subject?.id)
        switch progress {
        case .begun: break
        case .concluded(.answered(let answer)):
            writer.number(4, UInt64(answer.status))
            writer.bytes(5, answer.content)
            writer.text(6, answer.location)
        case .concluded(.refused(let error)): writer.record(7, RefusalRecord(error))
        }
    }
}

/// The stored form of a rejection. The raw values of its kinds are never reused.
private struct RefusalRecord: Record {
    let error: DomainError
    var unknownFields = UnknownFields()

    private enum Kind: UInt64 {
        case conflict = 1
        case declined = 2
    }

    init(_ error: DomainError) { self.error = error }

    init(from reader: inout RecordReader) throws(RecordError) {
        let kind = try reader.choice(1, as: Kind.self)
        let code = try reader.text(2)
        let detail = try reader.text(3)
        let possible = try reader.texts(4)
        error = DomainError(kind == .declined ? .declined : .conflict, code, detail, possible: possible)
    }

    func write(to writer: inout RecordWriter) {
        precondition(error.isFinal, "only business rejections are recorded")
        writer.choice(1, error.kind == .declined ? Kind.declined : .conflict)
        writer.text(2, error.code)
        writer.text(3, error.detail)
        writer.texts(4, error.possible)
    }
}

extension DomainError {
    /// Whether this is a business rejection of a valid request, which is recorded as its result. After any other error,
    /// the request counts as never sent.
    var isFinal: Bool { kind == .conflict || kind == .declined }

    /// The idempotency key was already used with a different body.
    public static let keyReused = DomainError(
        .invalid,
        "idempotency-key-reused",
        "The idempotency key was used before, with another body."
    )

    /// Another copy of the request is in progress, and its outcome is not known yet. This conflict is not recorded.
    static let requestInFlight = DomainError(
        .conflict,
        "request-in-flight",
        "The same request is still in progress. Retry shortly."
    )
}
