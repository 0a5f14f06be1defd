import DomainCore
import DomainDonors
import DomainTickets
import KVStore

/// A line that pays an invoice or a promise, with the same effects as a payment that staff record.
struct LinePayment {
    let decision: LineDecision
    let due: MoneyReference
    /// The part of the line that was due when staff confirmed it.
    let amount: Int64
    let entry: OfflineGiftEntry
    /// The payer's record, if it is known.
    let contact: DonorID?
    /// Whether the excess belongs to the invoice's payment and must be returned. Otherwise the excess is a gift.
    var returnsExcess = false

    /// Books the payment and returns the completed decision, which the caller saves.
    ///
    /// Returns nil, and books nothing, if less is due by now or an invoice refuses the payment. An order that awaits
    /// payment through its link is different: its refusal is thrown.
    ///
    /// - Parameter book: The donor book, which the caller saves.
    func write(for upload: GiftImport, in book: DonorBook, _ context: DonorContext) async throws -> LineDecision? {
        guard let event = due.event else { return nil }
        var decision = decision
        var entry = entry
        var contact = contact
        if due.kind == .invoice {
            guard let sale = try await payInvoice(of: event, for: upload, in: book.txn, context) else { return nil }
            decision.target = MoneyReference(.sale, sale.rawValue)
            decision.order = due.id
            entry.amount = returnsExcess ? 0 : entry.amount - amount
            entry.refunds = []
            if entry.amount == 0 { return decision }
        } else {
            guard let promise = try await context.promises?.promise(due, in: book.txn, book.reader.snapshot),
                promise.due >= amount
            else { return nil }
            decision.target = due
            if let person = promise.person, entry.donor.map({ $0.personName.mayBe(person.personName) }) ?? true {
                entry.donor = person
                entry.showsName = promise.showsName
                contact = try await record(of: promise.user, named: person.name, in: book) ?? contact
            }
        }
        var gift = try await upload.newGift(entry, from: contact, to: event, at: book.now, context)
        gift.certifiedElsewhere = gift.certifiedElsewhere ?? false
        gift = try await book.add([(gift, contact == nil ? entry.donor : nil)])[0]
        if due.kind == .promise { try await context.promises?.apply(gift, to: due, in: book.txn) }
        decision.gift = gift.id
        decision.donor = gift.contact
        return decision
    }

    private func payInvoice(
        of event: EventID,
        for upload: GiftImport,
        in txn: Transaction,
        _ context: DonorContext
    ) async throws -> ReservationID? {
        guard let user = upload.actor,
            let order = try await context.orders.order(ReservationID(due.id), of: upload.organization, in: txn),
            order.outstanding >= amount || order.status == .held
        else { return nil }
        let method = OfflineSale.Method(rawValue: entry.method.rawValue) ?? .transfer
        let reference = entry.reference?.split(whereSeparator: \.isWhitespace).joined(separator: " ")
        let paid = returnsExcess ? entry.amount : amount
        var payment = OfflineSale.Entry(amount: paid, method: method, date: entry.date, reference: reference)
        payment.allowsExcess = returnsExcess
        if order.status == .held {
            try await context.orders.payHold(order, with: payment, by: user, in: txn)
            return order.id
        }
        let id = ReservationID(try await context.services.ids.mint(at: [Home(of: event)])[0])
        do {
            return try await context.orders.addPayment(payment, to: order, newID: id, by: user, in: txn).id
        } catch is DomainError {
            // For example, a card payment is in progress. The rest of the import must not wait for it.
            return nil
        }
    }

    /// Returns the user's own donor record, which an erasure of the user will find.
    private func record(of user: UserID?, named name: String, in book: DonorBook) async throws -> DonorID? {
        guard let user, try await !book.txn.isErased(user),
            let id = try await book.reader.record(of: user, named: name)
        else { return nil }
        try await book.enroll([id])
        return id
    }
}

extension GiftImport {
    /// Returns a gift that only a ``LineDecision`` ties to its line.
    func newGift(
        _ entry: OfflineGiftEntry,
        from contact: DonorID?,
        to event: EventID,
        at now: Instant,
        _ context: DonorContext
    ) async throws -> OfflineGift {
        let new: OfflineGiftID = try await context.services.ids.mint()
        var gift = OfflineGift(new, entry, from: contact, to: event, of: organization, in: currency, at: now)
        gift.importID = id
        gift.row = .zero
        gift.certifiedElsewhere = layout?.rules?.certifiedElsewhere
        return gift
    }
}
