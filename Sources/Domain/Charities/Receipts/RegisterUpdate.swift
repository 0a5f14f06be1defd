import DomainCore
import DomainDonors
import KVStore

/// What the register should say about one payment, or about one donor's year.
struct RegisterTarget: Sendable {
    /// The keys in ``Receipt/latest`` of the documents that the draft supersedes.
    var keys: [DomainKey]
    /// Nil if there is nothing to issue.
    var draft: Receipt?
    /// Whether all documents at ``keys`` must be cancelled.
    var isWithdrawn = false
    /// Whether the draft is issued even if it has no predecessor.
    var issuesFirst = false
    /// The present donor of an offline gift.
    var donor: Donor?
    /// Returns an improved draft for a document whose amounts are right, such as one with an address that was missing.
    /// The draft of a receipt is used only if it then serves for tax purposes.
    var renewal: (@Sendable (Receipt) -> Receipt?)?

    init(_ draft: Receipt) {
        keys = [draft.latestKeys[0]]
        self.draft = draft
        isWithdrawn = draft.lines.isEmpty
        issuesFirst = draft.recipient.name != nil && !isWithdrawn
    }

    init(withdrawing key: DomainKey) {
        keys = [key]
        isWithdrawn = true
    }
}

/// Makes an organization's register agree with the gifts in one snapshot.
///
/// Both jobs and downloads run updates, in any order and any number of times. The first update issues the document, and
/// the others find that it agrees with their draft.
struct RegisterUpdate: Sendable {
    private let organization: OrganizationID
    private let targets: [RegisterTarget]
    private let readAt: UInt64
    private let series: ReceiptSeries
    /// For each target, the documents at its keys in the snapshot.
    private let latest: [[Receipt]]
    /// The numbers of those documents in `latest` that name a donor from whom their gift has been separated.
    private var misaddressed: Set<ReceiptNumber> = []

    private enum Action {
        case keep
        case cancel
        case issue(Receipt)
        /// Like `issue`, but the donor is not notified of the cancellation, because the old document stated nothing
        /// wrong.
        case renew(Receipt)
    }

    /// The result that ``apply(in:)`` would have for one target.
    struct Plan {
        let document: Receipt?
        /// Whether ``document`` is a draft that would be issued, rather than a document of the register.
        let isNew: Bool
        /// Whether the register already has a document for the target, valid or not.
        let replaces: Bool
        /// Why a renewal would not certify the gift.
        let obstacle: ReceiptObstacle?
    }

    /// Reads the register in two round trips. If several targets have the same first key, only the first target is
    /// used.
    init(_ all: [RegisterTarget], of organization: OrganizationID, _ snapshot: Snapshot) async throws {
        var seen: Set<DomainKey> = []
        let targets = all.filter { seen.insert($0.keys[0]).inserted }
        let keys = [ReceiptKeys.series(of: organization)] + targets.flatMap(\.keys)
        let entries = try await snapshot.entries(at: keys)
        let numbers = try zip(keys, entries).dropFirst().map { key, entry in
            try entry.map { try Stored<ReceiptReference>($0, at: key.bytes).record.number }
        }
        let stored: [Stored<Receipt>] =
            try await snapshot.records(at: numbers.compactMap { $0.map { ReceiptKeys.receipt($0, of: organization) } })
        var unread = numbers[...]
        var found = stored[...]
        self.organization = organization
        self.targets = targets
        readAt = snapshot.timestamp.rawValue
        series = try entries[0].map { try Stored($0, at: keys[0].bytes).record } ?? ReceiptSeries()
        latest = targets.map { target in
            target.keys.compactMap { _ in unread.removeFirst() == nil ? nil : found.removeFirst().record }
        }
        for (target, documents) in zip(targets, latest) {
            guard let donor = target.donor, let last = documents.first, last.donor == target.draft?.donor else {
                continue
            }
            // The job that follows a separation skips cancelled receipts, and the other donor may have been deleted
            // since.
            let wasSkipped = !last.isValid && donor.name != nil && last.addressee.map(donor.includes) == false
            if try await snapshot.isMisaddressed(last, for: donor) || wasSkipped {
                misaddressed.insert(last.issuedNumber)
            }
        }
    }

    /// Each target's document, or nil if the register must change first.
    var unchanged: [Receipt?]? {
        for (target, found) in zip(targets, latest) {
            guard case .keep = action(for: target, found) else { return nil }
        }
        return latest.map(\.first)
    }

    var plans: [Plan] {
        zip(targets, latest).map { target, found in
            switch action(for: target, found) {
            case .issue(let draft), .renew(let draft):
                Plan(document: draft, isNew: true, replaces: !found.isEmpty, obstacle: target.renewal?(draft)?.obstacle)
            case .keep, .cancel:
                Plan(
                    document: found.first,
                    isNew: false,
                    replaces: !found.isEmpty,
                    obstacle: (found.first ?? target.draft).flatMap { target.renewal?($0)?.obstacle }
                )
            }
        }
    }

    /// Issues and cancels documents as needed, and returns each target's document.
    @discardableResult func apply(in txn: Transaction) async throws -> [Receipt?] {
        if let unchanged { return unchanged }
        // Prefetch the keys. They are read again if the series has changed, and each further round trip makes another
        // conflict more likely.
        txn.expect(targets.flatMap(\.keys))
        var writer = try await RegisterWriter(of: organization, in: txn)
        let isCurrent = writer.series == series
        var results: [Receipt?] = []
        for (target, known) in zip(targets, latest) {
            var found = isCurrent ? known : try await reread(target, txn)
            switch action(for: target, found) {
            case .keep: break
            case .cancel:
                for index in found.indices { found[index] = try await writer.cancel(found[index], readAt: readAt) }
            case .issue(var draft):
                draft.readAt = readAt
                let issued = try await writer.issue(draft, replacing: found)
                found = [target.isWithdrawn ? try await writer.cancel(issued, readAt: readAt) : issued]
            case .renew(var draft):
                draft.readAt = readAt
                draft.number = nil
                found = [try await writer.issue(draft, replacing: found, notifies: false)]
            }
            results.append(found.first)
        }
        return results
    }

    private func reread(_ target: RegisterTarget, _ txn: Transaction) async throws -> [Receipt] {
        var found: [Receipt] = []
        for key in target.keys {
            if let receipt = try await txn.latestReceipt(at: key, of: organization) { found.append(receipt) }
        }
        return found
    }

    private func action(for target: RegisterTarget, _ found: [Receipt]) -> Action {
        func renewed(_ document: Receipt) -> Receipt? {
            target.renewal?(document).flatMap { $0.kind == .statement || $0.servesForTax ? $0 : nil }
        }
        guard let last = found.first else {
            guard let draft = target.draft else { return .keep }
            if target.renewal != nil, let better = draft.servesForTax ? draft : renewed(draft) { return .renew(better) }
            return target.issuesFirst ? .issue(draft) : .keep
        }
        // An update from a later snapshot has already written these documents.
        if found.contains(where: { $0.readAt > readAt }) { return .keep }
        guard let draft = target.draft, !target.isWithdrawn else {
            return found.contains(where: \.isValid) ? .cancel : .keep
        }
        if misaddressed.contains(last.issuedNumber) {
            var next = draft
            next.mayBeCertifiedElsewhere = last.mayBeCertifiedElsewhere
            next.applyProfile()
            return .issue(next)
        }
        if found.count == 1, last.isValid, last.agrees(with: draft) { return renewed(last).map(Action.renew) ?? .keep }
        // The receipt of a deleted contact is corrected while it still certifies money. Once it is cancelled, it is
        // never issued again.
        let hasLostDonor = draft.kind == .offlineGift && draft.donor == last.donor && draft.recipient.name == nil
        if hasLostDonor, !last.isValid || last.lines.allSatisfy({ $0.net == 0 }) {
            return last.isValid ? .cancel : .keep
        }
        let next = last.corrected(by: draft)
        return .issue(renewed(next) ?? next)
    }
}
