/// The draft of a one-round transaction, as it travels from the client to the log:
///
///     client ── draft ──▶ request ── bytes ──▶ leader ── the same bytes ──▶ entry
///
/// A draft has the same encoding in a request and in an entry, so the leader validates it only once, on arrival.
///
/// It is immutable, and a class because requests, proposals and commands are copied along the way.
final class OneRoundDraft: Sendable {
    private enum Form {
        case written(TransactionDraft)
        /// The encoded bytes, and decoded parts that share their storage.
        case encoded(ArraySlice<UInt8>, DraftParts)
    }

    private let form: Form

    init(_ draft: TransactionDraft) { form = .written(draft) }

    /// Decodes a draft and keeps its bytes.
    init(from reader: inout FieldReader) throws(FieldError) {
        let start = reader
        let parts = try DraftParts(from: &reader)
        form = .encoded(reader.bytes(since: start), parts)
    }

    var parts: DraftParts {
        switch form {
        case .written(let draft): DraftParts(draft)
        case .encoded(_, let parts): parts
        }
    }

    /// See ``TransactionDraft/commitCount``.
    var commitCount: Int {
        switch form {
        case .written(let draft): draft.commitCount
        case .encoded(_, let parts): parts.isShared ? parts.changes.count : 1
        }
    }

    /// Appends the validated encoding for a log entry, which replicas can no longer reject.
    func encode(into bytes: inout [UInt8]) throws(FieldError) {
        switch form {
        case .written(let draft): try draft.encode(into: &bytes)
        case .encoded(let own, _): bytes.append(contentsOf: own)
        }
    }

    /// Appends the encoding for a request, without validation; the receiver validates it.
    func write(into bytes: inout [UInt8]) {
        switch form {
        case .written(let draft): draft.write(into: &bytes)
        case .encoded(let own, _): bytes.append(contentsOf: own)
        }
    }

    /// An estimate of the encoded size, for reserving capacity. It does not underestimate large drafts.
    var expectedBytes: Int {
        switch form {
        case .written(let draft): draft.expectedBytes
        case .encoded(let own, _): own.count
        }
    }
}

/// Equality is used to recognize copies of one request, which all have the same form. The same draft in different forms
/// compares unequal.
extension OneRoundDraft: Hashable {
    static func == (a: OneRoundDraft, b: OneRoundDraft) -> Bool {
        if a === b { return true }
        switch (a.form, b.form) {
        case (.written(let a), .written(let b)): return a == b
        case (.encoded(let a, _), .encoded(let b, _)): return KeyOrder.compare(a, b) == 0
        default: return false
        }
    }

    func hash(into hasher: inout Hasher) {
        switch form {
        case .written(let draft): hasher.combine(draft)
        case .encoded(let bytes, _): hasher.combine(bytes)
        }
    }
}
