/// A summary of the data that a request writes.
struct WrittenData {
    /// The key of the middle change, which stands for all of them.
    let key: [UInt8]
    let deadline: Timestamp
    private let isBulk: Bool

    /// Returns nil for a request without changes, or an essential one, such as the renewal of a lease.
    init?(_ request: PartitionRequest) {
        let draft: DraftParts
        switch request {
        case .commitOnce(let commit):
            draft = commit.draft.parts
            deadline = commit.deadline
        case .prepare(let prepare):
            draft = DraftParts(prepare.draft)
            deadline = prepare.deadline
        default: return nil
        }
        guard !draft.changes.isEmpty, !draft.mayUseReserve else { return nil }
        key = Array(draft.changes[draft.changes.count / 2].key)
        isBulk = request.isBulkWrite
    }

    /// The prefix of its namespace, or else of its key space. Nil for the site's ordinary writes, which are never slowed.
    var writer: [UInt8]? {
        if key.first == KeySpace.domain, !isBulk { return nil }
        return Array(Self.writer(of: key))
    }

    static func writer(of key: [UInt8]) -> ArraySlice<UInt8> {
        key.prefix(key.first == KeySpace.namespaces ? Timeline.namespaceBytes : 1)
    }
}

extension PartitionRequest {
    /// The approximate size of the request's draft; zero if it has none.
    var draftBytes: Int {
        switch self {
        case .commitOnce(let commit): commit.draft.expectedBytes
        case .prepare(let prepare): prepare.draft.expectedBytes
        default: 0
        }
    }

    /// The number of puts if the request has a shared draft; otherwise one.
    var commitCount: Int {
        if case .commitOnce(let commit) = self { commit.draft.commitCount } else { 1 }
    }

    /// Whether the request has a shared draft.
    var isShared: Bool { commitCount > 1 }

    var isBulkWrite: Bool { draftBytes >= 64 << 10 }
}
