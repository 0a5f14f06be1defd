import DomainAccounts
import DomainCalendar
import DomainCore
import DomainLedger
import DomainNotifications
import DomainPayments
import KVStore

/// The money side of an order's changes. Each method writes its transfers and its invoice in the editor's transaction.
///
/// Ids are minted here, for each attempt anew: an order also closes within a timer or a cancellation, which cannot know
/// beforehand that they need any.
extension OrderEditor {
    /// Replaces the estimate with the bill. If that leaves nothing to pay, the order closes, unless a manager must
    /// first state its minutes.
    mutating func settleEnd() async throws {
        order.billing.bill = order.computedBill
        if try await mustAwaitMinutes() {
            // The promo code's reservation stays, because the discount is not known yet.
            if order.releasedAt == nil { try take(.released, by: nil) }
            return
        }
        try await txn.keepPromo(order.billing.promo, of: order.request.rawValue, amount: order.bill.discount)
        guard order.status == .unpaid, order.bill.total == 0 else { return }
        try await close(paidBy: .nothing, .paid, by: nil)
    }

    /// Records that nobody pays. Nothing is booked, and the discount returns to its budget.
    mutating func settleWaiver(reason: String, by user: UserID) async throws {
        order.billing.bill.tip = 0
        order.billing.payment = OrderPayment(.nothing, .waived, at: now, reason: reason)
        try await txn.returnPromo(order.billing.promo, of: order.request.rawValue)
        try await recordActivity(.orderWaived, amount: order.bill.total, by: user)
    }

    /// Closes the order, books its bill and issues its invoice.
    mutating func close(paidBy method: OrderPayment.Method, _ event: Order.Event, by actor: UserID?) async throws {
        try take(event, by: actor)
        let card = method == .card ? order.billing.payment : nil
        order.billing.payment = OrderPayment(method, .succeeded, at: now, id: card?.id)
        order.billing.payment?.gatewayMethod = card?.gatewayMethod
        let booking = OrderBooking(order.bill, of: order)
        let ids = try await mint(booking.legs.count + 1)
        let transfers = booking.transfers(
            ids.dropFirst(),
            Transfer.NamedKind.labelledKind,
            reference: order.id.rawValue
        )
        for transfer in transfers { try Ledger.post(transfer, in: txn) }
        try await updateDebts(after: booking, takenAt: nil)
        let promo = order.billing.promo
        let request = order.request.rawValue
        try await txn.keepPromo(promo, of: request, amount: order.bill.discount, usedBy: order.id.rawValue)
        let names = (
            seller: try await txn.displayName(of: order.organization) ?? Notification.erasedName,
            buyer: try await buyerName() ?? Notification.erasedName
        )
        try await issue(InvoiceID(ids[0]), order.bill, names: names, correction: nil, transfers)
        order.billing.invoice = InvoiceID(ids[0])
    }

    /// Reverses the part of the bill that a refund returns, and issues its credit note. If the seller is the site's own
    /// charity, it also voids the requested payouts that the associate's balance no longer covers.
    ///
    /// - Returns: The transfers to the requester's wallet or card. ``Refunds`` posts them, or holds them for the
    ///   gateway.
    mutating func credit(_ refund: Refund, by actor: UserID?) async throws -> [Transfer] {
        let rest = order.bill - order.billing.credited
        guard let id = order.billing.invoice, let invoice = try await txn.invoice(id), refund.money.amount <= rest.total
        else { throw TransactionError.unreadable("refund \(refund.id) exceeds the invoice of order \(order.id)") }
        // Only a refund at the gateway can meet a chargeback. If the two overlap, the chargeback is lowered afterwards.
        let free = rest - order.billing.chargedBack
        let part = (free.isConsistent && refund.money.amount <= free.total ? free : rest).portion(refund.money.amount)
        let booking = OrderBooking(-part, of: order)
        let ids = try await mint(booking.legs.count + 1)
        let transfers = booking.transfers(ids.dropFirst(), .refund, reference: refund.id.rawValue)
        let correction = Invoice.Correction(invoice: id, number: invoice.number, refund: refund.id)
        let names = (seller: invoice.sellerName, buyer: invoice.buyerName)
        try await issue(InvoiceID(ids[0]), part, names: names, correction: correction, transfers)
        order.billing.credited = order.billing.credited + part
        try take(.refunded, by: actor)
        if let actor { try await recordActivity(.orderRefunded, amount: part.total, by: actor) }
        var toRequester: [Transfer] = []
        for transfer in transfers {
            if refund.target != .cash, transfer.label == .order || transfer.label == .orderTax {
                toRequester.append(transfer)
            } else {
                try Ledger.post(transfer, in: txn)
            }
        }
        try await updateDebts(after: booking, takenAt: order.closedAt)
        if let price = toRequester.first(where: { $0.label == .order })?.money, try await txn.hasTrustedSeller(order) {
            try await Payouts.voidUncovered(
                ofAssociate: order.associate,
                price.currency,
                beforeRefundOf: price.amount,
                in: txn
            )
        }
        return toRequester
    }

    /// Changes the amount that is charged back, and moves the difference of each part.
    mutating func changeChargeback(of payment: Payment, by amount: Int64) async throws {
        let before = order.billing.chargedBack
        let rest = order.bill - order.billing.credited
        let total = before.total + amount
        guard (0...order.bill.total).contains(total) else {
            throw TransactionError.unreadable("a chargeback exceeds the bill of order \(order.id)")
        }
        // `total` exceeds `rest` only while the overlap of several disputes with a refund is being corrected.
        order.billing.chargedBack = (total <= rest.total ? rest : order.bill).portion(total)
        let booking = OrderBooking(before - order.billing.chargedBack, of: order)
        let ids = try await mint(booking.legs.count)
        let transfers = booking.transfers(ids, amount > 0 ? .dispute : .disputeWon, reference: payment.id.rawValue)
        for transfer in transfers { try Ledger.post(transfer, in: txn) }
        try await txn.noteMovements(transfers, from: MovementSource(chargebackOf: order, at: now))
        try await updateDebts(after: booking, takenAt: payment.firstTakenBack)
        try take(.disputeChanged, by: nil)
        try await txn.listChargeback(of: order, at: now)
        if amount > 0 { try await Payouts.voidUncovered(ofAssociate: order.associate, order.bill.currency, in: txn) }
    }

    /// Lists as a debtor each user whose balance the booking lowers. Money that the booking returns to a user first
    /// reverses their write-offs since `takenAt`. Otherwise a forgiven debt would turn into earnings.
    private func updateDebts(after booking: OrderBooking, takenAt: Instant?) async throws {
        for user in [order.associate, order.billing.cashGuarantor].compactMap(\.self) {
            let change = Money(booking.change(of: .associate(user)), order.bill.currency)
            if change.amount < 0 {
                try await txn.listDebtor(associate: user, change.currency)
            } else if change.amount > 0, let takenAt {
                let id = TransferID(try await mint(1)[0])
                try await txn.reverseWriteOffs(ofAssociate: user, returned: change, as: id, since: takenAt)
            }
        }
    }

    // MARK: Invoices

    private func buyerName() async throws -> String? {
        order.details.isForCaller ? order.details.callerName : try await txn.disclose(.acting(order.requester)).name
    }

    private func issue(
        _ id: InvoiceID,
        _ bill: OrderBill,
        names: (seller: String, buyer: String),
        correction: Invoice.Correction?,
        _ transfers: [Transfer]
    ) async throws {
        let zone = try await txn.bookZone(of: order.organization)
        let year = zone.date(at: now).year
        let key = BillingKeys.sequence(of: order.organization, year: year)
        let number = InvoiceNumber(year: year, sequence: try await lastSequence(at: key, in: year, zone) + 1)
        var invoice = Invoice(
            id,
            number,
            of: order,
            bill,
            names: names,
            correction: correction,
            transfers: transfers.map(\.id),
            at: now
        )
        let profile = try await txn.profile(of: order.organization) ?? OrganizationProfile()
        let seller = OrganizationIdentity(id: order.organization, name: names.seller, profile: profile)
        invoice.letterhead = Letterhead(seller)
        txn.put(number, at: key)
        try await txn.insert(invoice)
        try await txn.noteMovements(transfers, from: MovementSource(invoice))
    }

    private func lastSequence(at key: DomainKey, in year: Int, _ zone: NamedTimeZone) async throws -> UInt64 {
        if let last = try await txn.record(InvoiceNumber.self, at: key) {
            return try await NumberSeries.resume(after: last.record.sequence, storedAt: last.version.instant, in: txn)
        }
        let newYear = CalendarDate(year: year, month: 1, day: 1).map(zone.startOfDay) ?? Instant(milliseconds: 0)
        let created = try await txn.creationTime(of: order.organization) ?? now
        return try await NumberSeries.resume(after: 0, storedAt: max(created, newYear), in: txn)
    }

    private func mint(_ count: Int) async throws -> [UInt64] {
        try await context.services.ids.mint(at: Array(repeating: Home(namedBy: order.id), count: count))
    }
}
