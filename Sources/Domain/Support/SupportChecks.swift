import DomainAttachments
import DomainCore
import KVStore

/// Verifies the invariants of support cases:
///
/// - A case's history has no gaps, each status in it follows from the one before, and the last is the case's.
/// - A merged case is closed, and its target lists it and all that it lists. Lists thus grow along a chain of merges,
///   which therefore cannot be circular.
/// - No internal message is stored among the visible ones.
/// - The original of each message and held email exists, and is bound to it.
struct SupportChecks: VerificationRule {
    private static let rule = "support-case"

    private var bucket: Bucket?
    /// The cases of the current bucket, which are scanned before their threads.
    private var statuses: [SupportCaseID: SupportCase.Status] = [:]
    private var previous: (id: SupportCaseID, entry: SupportHistoryEntry)?
    private var count = 0

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        var key = item.key
        switch key.table {
        case .supportCases:
            enter(key.bucket)
            let found: SupportCase = try item.record()
            statuses[found.id] = found.status
            count += 1
            return check(found, &report)
        case .supportThreads:
            enter(key.bucket)
            return check(try item.record(SupportThread.self), of: SupportCaseID(try key.number()))
        case .supportHistory:
            let id = SupportCaseID(try key.number())
            let entry = try item.record(SupportHistoryEntry.self)
            try item.require(SupportKeys.history(of: id).appending(entry.sequence))
            check(entry, of: id, &report)
        case .supportMessages, .supportNotes:
            let message: SupportMessage = try item.record()
            try item.require(message.locator.key)
            if let file = message.envelope?.original { return [expect(file, of: .original(file, in: message.caseID))] }
        case .heldMails:
            let held: HeldMail = try item.record()
            return [expect(held.original, of: held.owner)]
        default: return nil
        }
        return []
    }

    func finish(_ report: inout VerificationReport) { report.counts.additional["supportCases"] = count }

    private mutating func enter(_ next: Bucket) {
        if bucket != next {
            bucket = next
            statuses = [:]
        }
    }

    private func check(_ found: SupportCase, _ report: inout VerificationReport) -> [Expectation] {
        let id = found.id
        let label = "support case \(found.id)"
        if found.status == .new, found.assignee != nil { report.breach(Self.rule, "\(label) is new and assigned") }
        let expected = found.sources.map { source in
            expect(source, "support case \(source), merged into \(id)") { $0.mergedInto != nil }
        }
        guard let target = found.mergedInto else { return expected }
        if found.status.isActive { report.breach(Self.rule, "\(label) is merged and not closed") }
        let merged = expect(target, "the case that \(label) was merged into") { other in
            other.requester == found.requester && other.sources.count > found.sources.count
                && ([id] + found.sources).allSatisfy(other.sources.contains)
        }
        return expected + [merged]
    }

    private func check(_ thread: SupportThread, of id: SupportCaseID) -> [Expectation] {
        let history = SupportKeys.history(of: id)
        let status = statuses[id]
        let label = "the last history entry of support case \(id)"
        return [
            Expectation(Self.rule, history.appending(thread.historyCount), label) { (entry: SupportHistoryEntry) in
                entry.status == status
            },
            Expectation(Self.rule, nothingAt: history.appending(thread.historyCount + 1), "an entry after \(label)"),
        ]
    }

    private mutating func check(_ entry: SupportHistoryEntry, of id: SupportCaseID, _ report: inout VerificationReport)
    {
        defer { previous = (id, entry) }
        let isValid: Bool
        if let before = previous?.entry, previous?.id == id {
            // These are the only events that may leave a status for which they have a transition.
            let mayStay = [.edited, .replied, .undelivered].contains(entry.event) && entry.status == before.status
            let next = SupportCase.status(after: entry.event, from: before.status) ?? before.status
            isValid = entry.sequence == before.sequence + 1 && (entry.status == next || mayStay)
        } else {
            isValid = entry.sequence == 1 && entry.event == .created && entry.status == .new
        }
        guard !isValid else { return }
        report.breach(Self.rule, "history entry \(entry.sequence) of support case \(id) does not follow from the last")
    }

    private func expect(_ original: AttachmentID, of owner: AttachmentOwner) -> Expectation {
        Expectation(Self.rule, AttachmentKeys.file(original), "the original mail \(original)") { (file: AttachedFile) in
            file.owner == owner
        }
    }

    private func expect(_ id: SupportCaseID, _ label: String, _ holds: @escaping (SupportCase) -> Bool) -> Expectation {
        Expectation(Self.rule, SupportKeys.supportCase(id), label, holds)
    }
}
