import DomainCore
import DomainDonors
import DomainNotifications
import DomainPayments
import KVStore

/// Issues and cancels documents within one transaction. All writes to an organization's register go through this type.
///
/// A document's *holders* are the donors to whom it was sent. To *recall* it is to tell them of its cancellation.
struct RegisterWriter {
    /// Bounds the lists of a document's holders and of the predecessors that they hold.
    private static let maxHoldings = 50
    private static let maxDocumentsPerMail = 4

    private(set) var series: ReceiptSeries
    private let organization: OrganizationID
    private let txn: Transaction
    private let now: Instant
    /// The member of staff who makes the changes, and whose quota pays for the emails. Nil for automatic changes.
    private let author: UserID?
    /// The documents that this writer has recalled, by their holder.
    private var recalled: [DonorID: [ReceiptNumber]] = [:]

    init(of organization: OrganizationID, by author: UserID? = nil, in txn: Transaction) async throws {
        series = try await txn.receiptSeries(of: organization)
        self.organization = organization
        self.txn = txn
        now = try await txn.now()
        self.author = author
    }

    /// Gives a draft the next serial number, unless it is a first receipt that is numbered by its gift's id. Then
    /// stores it and cancels its predecessors.
    ///
    /// - Parameter notifies: False if the predecessors stated nothing wrong, so that their holders need no email.
    mutating func issue(
        _ draft: Receipt,
        replacing predecessors: [Receipt],
        notifies: Bool = true
    ) async throws -> Receipt {
        var receipt = draft
        receipt.delivery = nil
        receipt.heldBy = []
        receipt.proxy = nil
        receipt.heldPredecessors = []
        receipt.isLetter = draft.kind == .statement
        if draft.number == nil || !predecessors.isEmpty {
            series.lastNumber += 1
            receipt.number = .serial(series.lastNumber)
        }
        receipt.issuedAt = now
        receipt.replaces = predecessors.map(\.issuedNumber)
        receipt.isMailed = false
        for old in predecessors {
            // If a statement has only gained gifts, its holder is not notified now. The next year end delivers the new
            // one.
            let isExtended = old.kind == .statement && author == nil && receipt.restates(old)
            let cancelled =
                try await cancel(old, readAt: draft.readAt, for: receipt, notifies: notifies && !isExtended)
            guard !notifies || old.kind == .statement || old.hasSameHolder(as: receipt) else { continue }
            let own = cancelled.isDelivered && !cancelled.isRecalled ? [old.issuedNumber] : []
            receipt.heldPredecessors = (receipt.heldPredecessors + old.heldPredecessors + own).suffix(Self.maxHoldings)
        }
        receipt.recalledWith = []
        receipt.isChargedBack = false
        try await save(receipt, replacing: nil)
        return receipt
    }

    /// Cancels a document, and schedules a ``ReceiptMail`` for the holders who must learn of it. The document may be
    /// cancelled already, and only gain its replacement now.
    @discardableResult
    mutating func cancel(
        _ old: Receipt,
        readAt: UInt64,
        for replacement: Receipt? = nil,
        notifies: Bool = true
    ) async throws -> Receipt {
        var receipt = old
        receipt.cancelledAt = old.cancelledAt ?? now
        receipt.replacedBy = replacement?.number
        receipt.readAt = readAt
        // A cancelled receipt can be replaced later: a void gift may be restored, and the remainder of a sale counts
        // again once its refund is paid. The holder is notified then, except for a sale that is paid again, which has
        // an email of its own.
        let isRestored = replacement?.lines.first.map {
            old.kind == .offlineGift || old.kind == .tickets && $0.returned > 0 && $0.net > 0
        }
        let isNews = old.isValid || isRestored == true
        if isNews { receipt.isRecalled = false }
        try await save(receipt, replacing: old)
        if old.isValid, old.mayBeOutdated { unlist(old.issuedNumber) }
        guard isNews, notifies else { return receipt }
        // Unlike a refund, a chargeback has no email of its own, so the cancellation must be sent.
        let isHeld = needsNotice(old) || replacement?.isChargedBack == true
        for number in old.heldPredecessors + (isHeld ? [old.issuedNumber] : []) {
            try await recall(number, from: old.heldBy.last ?? old.payer.map { DonorID($0.rawValue) })
        }
        return receipt
    }

    private func needsNotice(_ document: Receipt) -> Bool {
        if document.isDelivered { return true }
        // If a buyer has no email address, staff hand the receipt over. That leaves no record, so assume that the buyer
        // has any tax receipt.
        guard document.payer != nil else { return document.kind == .tickets && document.printedForm != nil }
        // A payer gets every receipt. The email about an online refund is enough, unless the payer may have claimed tax
        // relief for the gift.
        return author != nil || document.printedForm != nil || document.lines[0].isOffline
    }

    // MARK: Holders

    /// Records that a document has been sent. If the document was cancelled meanwhile, its new holder is notified.
    ///
    /// - Parameters:
    ///   - delivery: Nil if the document has an email of its own, outside a year end.
    ///   - holder: The donor record whose address the document goes to. Nil for tickets.
    ///   - proxy: The user who receives the document on the donor's behalf.
    mutating func markDelivered(
        _ number: ReceiptNumber,
        by delivery: Receipt.Delivery?,
        to holder: DonorID?,
        through proxy: UserID? = nil
    ) async throws {
        guard let old = try await txn.receipt(number, of: organization) else { return }
        var receipt = old
        if let delivery { receipt.delivery = delivery } else { receipt.isMailed = true }
        if let proxy {
            receipt.proxy = proxy
        } else if let holder, !old.heldBy.contains(holder) {
            receipt.heldBy = old.heldBy.suffix(Self.maxHoldings - 1) + [holder]
        }
        // A predecessor needs no letter of its own if this document cites it and reaches all of its holders. Any other
        // predecessor stays in the list, and is recalled when this document is cancelled.
        receipt.heldPredecessors = []
        for earlier in old.heldPredecessors {
            guard let predecessor = try await txn.receipt(earlier, of: organization) else { continue }
            if old.replaces.contains(earlier), predecessor.heldBy.allSatisfy({ $0 == holder }) {
                unlist(earlier)
            } else if !predecessor.isRecalled {
                receipt.heldPredecessors.append(earlier)
            }
        }
        if receipt != old { try await save(receipt, replacing: old) }
        if !old.isValid, !old.isDelivered { try await recall(number, from: nil) }
    }

    /// Records that a cancelled document's holders have been notified, and removes its pending correction.
    ///
    /// - Parameter old: The document as this transaction has read it.
    mutating func markRecalled(_ old: Receipt, with others: [ReceiptNumber] = []) async throws {
        var receipt = old
        receipt.isRecalled = true
        receipt.recalledWith = others
        try await save(receipt, replacing: old)
        unlist(old.issuedNumber)
    }

    /// Undoes `markRecalled` after an email has failed, and lists the document for the post.
    mutating func markUnreached(_ old: Receipt) async throws {
        var receipt = old
        receipt.isRecalled = false
        try await save(receipt, replacing: old)
        txn.list(.receipt(old.issuedNumber), of: organization, as: .toPost)
    }

    /// Schedules the email about a cancellation. Each document gets a job, and the first of a holder's jobs to run
    /// covers that holder's other documents too.
    private mutating func recall(_ number: ReceiptNumber, from holder: DonorID?) async throws {
        var group = [number]
        if let holder {
            group += recalled[holder, default: []].filter { $0 != number }
            recalled[holder] = group.count < Self.maxDocumentsPerMail ? group : nil
        }
        for each in group {
            var mail = ReceiptMail(.cancellation, each, of: organization, by: author)
            mail.companions = group.filter { $0 != each }
            try await txn.schedule(mail)
        }
    }

    private func unlist(_ number: ReceiptNumber) {
        txn.delete(PendingCorrection.key(.receipt(number), of: organization))
    }

    private mutating func save(_ receipt: Receipt, replacing old: Receipt?) async throws {
        precondition(receipt.organization == organization, "a register has the documents of one organization")
        try await txn.save(receipt, replacing: old)
        series.changeCount += 1
        txn.put(series, at: ReceiptKeys.series(of: organization))
    }
}

extension Transaction {
    func markDelivered(
        _ numbers: [ReceiptNumber],
        of id: OrganizationID,
        by delivery: Receipt.Delivery,
        to holder: DonorID?
    ) async throws {
        if numbers.isEmpty { return }
        expect(numbers.map { ReceiptKeys.receipt($0, of: id) })
        var writer = try await RegisterWriter(of: id, in: self)
        for number in numbers { try await writer.markDelivered(number, by: delivery, to: holder) }
    }
}
