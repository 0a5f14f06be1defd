import DomainCore

/// Verifies that search texts equal their subjects and messages, and that each case has those of its subject, its
/// requester and its own messages.
///
/// Renames, merges and erasures update search texts in later commits, so a snapshot may lack their effects. A case and
/// its messages precede its search texts in its bucket.
struct SupportSearchRule: VerificationRule {
    private static let rule = "support-search"

    private var bucket: Bucket?
    private var cases: [SupportCaseID: SupportCase] = [:]
    /// The sources in the current bucket whose search texts have not been seen.
    private var awaited: [SupportCaseID: Set<UInt64>] = [:]

    mutating func check(_ row: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        if bucket != row.bucket { finish(&report) }
        bucket = row.bucket
        switch row.table {
        case .supportCases:
            let found: SupportCase = try row.record()
            cases[found.id] = found
            awaited[found.id] = [SupportSearchText.subjectSource, SupportSearchText.requesterSource]
        case .supportMessages, .supportNotes:
            let message: SupportMessage = try row.record()
            awaited[message.caseID]?.insert(message.id.rawValue)
        case .supportSearchTexts: return check(try row.record(SupportSearchText.self), &report)
        default: return nil
        }
        return []
    }

    private mutating func check(_ copy: SupportSearchText, _ report: inout VerificationReport) -> [Expectation] {
        awaited[copy.caseID]?.remove(copy.source)
        let label = "a search text of support case \(copy.caseID)"
        guard let found = cases[copy.caseID], found.number == copy.number,
            copy.source != SupportSearchText.subjectSource || copy.text == SupportSearchText(subjectOf: found).text,
            ([found.id] + found.sources).contains(copy.message?.caseID ?? found.id)
        else {
            report.breach(Self.rule, "\(label) does not match the case")
            return []
        }
        guard let locator = copy.message else { return [] }
        return [
            Expectation(Self.rule, locator.key, "the message of \(label)") { (message: SupportMessage) in
                message.text == copy.text || message.text == SupportMessage.erasedText
            }
        ]
    }

    mutating func finish(_ report: inout VerificationReport) {
        for id in awaited.filter({ !$0.value.isEmpty }).keys.sorted() {
            report.breach(Self.rule, "support case \(id) lacks a search text")
        }
        cases = [:]
        awaited = [:]
    }
}
