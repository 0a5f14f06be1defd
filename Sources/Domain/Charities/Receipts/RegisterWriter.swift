internal import DomainCore
internal import DomainNotifications
internal import DomainPayments
internal import KVStore

/// The only writer of an organization's register, for one transaction.
struct RegisterWriter {
    private(set) var series: ReceiptSeries
    private let organization: OrganizationID
    private let txn: Transaction
    private let now: Instant
    /// The member of staff who makes the changes, whose quota pays for the notices.
    private let author: UserID?

    init(of organization: OrganizationID, by author: UserID? = nil, in txn: Transaction) async throws {
        series = try await txn.receiptSeries(of: organization)
        self.organization = organization
        self.txn = txn
        now = try await txn.now()
        self.author = author
    }

    /// Numbers a draft, and cancels its predecessors.
    ///
    /// - Parameter notifies: False if the caller delivers the replacement.
    mutating func issue(
        _ draft: Receipt,
        replacing predecessors: [Receipt],
        notifies: Bool = true
    ) async throws -> Receipt {
        var receipt = draft
        receipt.delivery = nil
        receipt.issuer = draft.issuer.storable(at: txn.level)
        // An older node would print the same document without it.
        for index in receipt.lines.indices where txn.level < .taxFacts { receipt.lines[index].isGiftAided = false }
        if draft.number == nil || !predecessors.isEmpty {
            series.lastNumber += 1
            receipt.number = .serial(series.lastNumber)
        }
        (receipt.issuedAt, receipt.replaces, receipt.isMailed) = (now, predecessors.map(\.issuedNumber), false)
        for old in predecessors { try await cancel(old, readAt: draft.readAt, for: receipt.number, notifies: notifies) }
        try await save(receipt, replacing: nil)
        return receipt
    }

    @discardableResult
    mutating func cancel(
        _ old: Receipt,
        readAt: UInt64,
        for replacement: ReceiptNumber? = nil,
        notifies: Bool = true
    ) async throws -> Receipt {
        var receipt = old
        (receipt.cancelledAt, receipt.replacedBy, receipt.readAt) = (old.cancelledAt ?? now, replacement, readAt)
        try await save(receipt, replacing: old)
        // Online donors get every receipt. The mail about a refund suffices unless they may have claimed the gift.
        let mustKnow =
            old.isMailed || old.payer != nil && (author != nil || old.printedForm != nil)
            || old.delivery != nil && old.printedForm != nil
        if old.isValid, mustKnow, notifies { try await txn.schedule(ReceiptMail(.cancellation, of: old, by: author)) }
        return receipt
    }

    mutating func markMailed(_ number: ReceiptNumber) async throws {
        guard let old = try await txn.receipt(number, of: organization), !old.isMailed else { return }
        var receipt = old
        receipt.isMailed = true
        try await save(receipt, replacing: old)
    }

    fileprivate mutating func markDelivered(_ number: ReceiptNumber, by delivery: Receipt.Delivery) async throws {
        guard let old = try await txn.receipt(number, of: organization), old.isValid, old.delivery != delivery else {
            return
        }
        var receipt = old
        receipt.delivery = delivery
        try await save(receipt, replacing: old)
    }

    private mutating func save(_ receipt: Receipt, replacing old: Receipt?) async throws {
        precondition(receipt.organization == organization, "a register has the documents of one organization")
        try await txn.save(receipt, replacing: old)
        series.changeCount += 1
        txn.put(series, at: ReceiptKeys.series(of: organization))
    }
}

extension Transaction {
    func markDelivered(_ numbers: [ReceiptNumber], of id: OrganizationID, by delivery: Receipt.Delivery) async throws {
        if numbers.isEmpty { return }
        expect(numbers.map { ReceiptKeys.receipt($0, of: id) })
        var writer = try await RegisterWriter(of: id, in: self)
        for number in numbers { try await writer.markDelivered(number, by: delivery) }
    }
}
