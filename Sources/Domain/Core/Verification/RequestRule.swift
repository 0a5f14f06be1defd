/// The condition that the subject of a request record must meet, for one kind of subject.
package struct RequestSubjectRule: Sendable {
    package let kind: RequestSubject.Kind
    let expectation: @Sendable (_ id: UInt64, _ caller: UserID, _ wasRefused: Bool) -> Expectation

    /// Requires a record at `key`. If the request was refused, `isRefused` must hold for that record.
    package init<ID: Identifier, R: Record>(
        _ kind: RequestSubject.Kind,
        named name: String,
        record: R.Type,
        at key: @escaping @Sendable (ID, _ caller: UserID) -> DomainKey,
        isRefused: @escaping @Sendable (R) -> Bool = { _ in true }
    ) {
        self.kind = kind
        expectation = { id, caller, wasRefused in
            Expectation("request", key(ID(id), caller), "\(name) \(id) of a request") { (found: R) in
                !wasRefused || isRefused(found)
            }
        }
    }

    /// Accepts any subject of a kind whose entities may be deleted while their requests are still recorded.
    package init<ID: Identifier>(deletable kind: RequestSubject.Kind, at key: @escaping @Sendable (ID) -> DomainKey) {
        self.kind = kind
        expectation = { id, _, _ in Expectation("request", key(ID(id))) { _ in nil } }
    }
}

/// Checks that the subject of each request record exists.
struct RequestRule: VerificationRule {
    private let subjects: [RequestSubject.Kind: RequestSubjectRule]

    init(_ subjects: [RequestSubjectRule]) {
        self.subjects = Dictionary(subjects.map { ($0.kind, $0) }) { first, _ in
            preconditionFailure("two request subjects have the number \(first.kind.rawValue)")
        }
    }

    func check(_ entry: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        guard entry.table == .requests else { return nil }
        var key = entry.key
        let request = try entry.record(RequestRecord.self)
        let caller = UserID(try key.number())
        report.counts.requests += 1
        guard let subject = request.subject else { return [] }
        guard let rule = subjects[subject.kind] else {
            throw RecordError("a request has a subject of unknown kind \(subject.kind.rawValue)")
        }
        let wasRefused = if case .concluded(.refused) = request.progress { true } else { false }
        return [rule.expectation(subject.id, caller, wasRefused)]
    }
}
