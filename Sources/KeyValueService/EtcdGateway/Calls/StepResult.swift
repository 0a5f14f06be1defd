import KVService
import KVStore

/// What a step has found, before its revision is known.
struct StepResult {
    enum Content {
        case range(RangeResult)
        case put(previous: KeyRecord?)
        case delete(count: Int, previous: [KeyRecord])
        case conditional(succeeded: Bool, [StepResult])
    }

    let content: Content
    /// Whether this step or an earlier one has written a key.
    let followsWrite: Bool

    /// - Parameter revision: That of the commit, or the namespace's if nothing was written.
    func answer(header: Answer, revision: Timestamp) -> Answer {
        answer(header, revision, before: followsWrite ? Timestamp(revision.rawValue - 1) : revision)
    }

    private func answer(_ header: Answer, _ commit: Timestamp, before: Timestamp) -> Answer {
        switch content {
        case .range(let found): found.answer(after: header, commit: commit)
        case .put(let previous): header.with(2, "prev_kv", record: previous)
        case .delete(let count, let previous):
            header.with(2, "deleted", integer: count).with(3, "prev_kvs", records: previous)
        case .conditional(let succeeded, let results):
            header.with(2, "succeeded", flag: succeeded)
                .with(3, "responses", messages: results.map { $0.element(commit, before: before) })
        }
    }

    private func element(_ commit: Timestamp, before: Timestamp) -> Answer {
        var revision = (followsWrite ? commit : before).rawValue
        let field: (number: Int, name: String)
        switch content {
        case .range: field = (1, "response_range")
        case .put: field = (2, "response_put")
        case .delete: field = (3, "response_delete_range")
        case .conditional:
            field = (4, "response_txn")
            revision = 0
        }
        let header = Answer().with(1, "header", message: Answer().with(3, "revision", integer: revision))
        return Answer().with(field.number, field.name, message: answer(header, commit, before: before))
    }
}

/// The result of a step whose transaction has ended.
struct StepOutcome {
    var result: StepResult
    /// That of the commit, or else of the snapshot.
    let timestamp: Timestamp
    var memory: [Share]
}
