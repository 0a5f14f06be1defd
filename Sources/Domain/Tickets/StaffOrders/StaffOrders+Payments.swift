package import DomainCore
import DomainEvents
package import KVStore

/// An offline sale as its organizers see it.
package struct ListedOfflineSale: Sendable {
    package let sale: OfflineSale
    /// The company on the order's invoice, or else the guest's name.
    package let name: String?
    /// The part that staff must give back, in minor units. See ``Sale/dueBack(at:)``.
    package let dueBack: Int64
    /// See ``Sale/hasReturnedExcess(of:)``.
    package let hasReturnedExcess: Bool

    package var isDueBack: Bool { dueBack > 0 }
}

/// The offline payments of orders. `addPayment` and `update` check no permission.
extension StaffOrders {
    /// Returns a page of an event's offline sales, newest first.
    ///
    /// - Throws: ``DomainError`` `not-found`, also if the user is not an organizer.
    package func offlineSales(
        of id: EventID,
        for user: UserID,
        _ page: PageRequest
    ) async throws -> Page<ListedOfflineSale> {
        let snapshot = try await services.database.snapshot()
        let event = try await context.event(id, organizedBy: user, or: .notFound, in: snapshot)
        let list = OfflineSale.list(of: id, event.organizationID)
        let payments = try await snapshot.page(OfflineSale.ofEvent, under: list, page).map(\.record)
        let found = try await snapshot.reservations(withIDs: payments.items.map { (id: $0.order, holder: $0.holder) })
        let sales = try await snapshot.sales(found.compactMap(\.self), of: event)
        let orders = Dictionary(sales.map { ($0.reservation.id, $0) }) { first, _ in first }
        return payments.map { payment in
            let order = orders[payment.order]
            let isSurplus = order?.reservation.isPaidOnline == true
            return ListedOfflineSale(
                sale: payment,
                name: order?.reservation.company ?? order?.reservation.statedName,
                dueBack: isSurplus ? payment.payment.net.amount : order?.dueBack(of: payment.id, at: event) ?? 0,
                hasReturnedExcess: order?.hasReturnedExcess(of: payment.id) == true
            )
        }
    }

    /// Returns the organization of an event, for one of its organizers.
    ///
    /// - Throws: ``DomainError`` `not-found`, also if the user is not an organizer.
    package func organization(of id: EventID, for user: UserID) async throws -> OrganizationID {
        try await context.event(id, organizedBy: user, or: .notFound, in: services.database.snapshot()).organizationID
    }

    /// Returns an order, or nil unless it belongs to the organization.
    package func order(
        _ id: ReservationID,
        of organization: OrganizationID,
        in txn: Transaction
    ) async throws -> Reservation? {
        guard let holder = try await txn.record(ReservationHolder.self, at: TicketKeys.holder(of: id))?.record,
            let order = try await txn.reservation(id, of: holder.user),
            try await txn.event(order.event)?.organizationID == organization
        else { return nil }
        return order
    }

    /// Records a payment of an order, even if the order was cancelled meanwhile. This method issues no tickets. It
    /// refuses the payment while a card payment for the order is undecided.
    ///
    /// - Parameter newID: The id of the payment, unless it is the order's first.
    @discardableResult
    package func addPayment(
        _ entry: OfflineSale.Entry,
        to old: Reservation,
        newID: ReservationID,
        by user: UserID,
        in txn: Transaction
    ) async throws -> OfflineSale {
        try old.requireNoPendingPayment()
        if old.isPaidOnline, entry.allowsExcess { return try await addSurplus(entry, to: old, newID: newID, in: txn) }
        var entry = entry
        if !old.isSold {
            // Refuse while a card payment is undecided, because its late success could still buy the places.
            guard old.sale == nil else { throw DomainError.paymentInProgress }
            entry.isFinal = false
            entry.allowsExcess = true
        }
        guard let event = try await txn.event(old.event) else { throw DomainError.notFound }
        var order = old
        let sale = try await order.receive(entry, newID: newID, for: event.organizationID, at: txn.now())
        try await save(sale, replacing: nil, in: txn)
        try await txn.save(order, replacing: old)
        try await order.followChange(since: old, by: user, at: services.now, in: txn)
        return sale
    }

    /// Replaces a sale's payment, and derives its order's balance again.
    ///
    /// A final payment sets the order's price. That price stays if the payment bounces, follows the payment's amount if
    /// staff correct it, and no longer applies if staff remove the payment.
    ///
    /// - Parameter isFinal: Whether the payment sets the price from now on. Nil leaves this unchanged.
    package func update(
        _ old: OfflineSale,
        to payment: OfflinePayment,
        isFinal: Bool? = nil,
        by user: UserID,
        in txn: Transaction
    ) async throws {
        var sale = old
        sale.payment = payment
        if sale.isVoid != old.isVoid { sale.voidedAt = sale.isVoid ? try await txn.now() : nil }
        guard let before = try await txn.reservation(old.order, of: old.holder), !before.isPaidOnline else {
            return try await save(sale, replacing: old, in: txn)
        }
        var all = try await txn.offlinePayments(of: before, old.organization)
        guard let index = all.firstIndex(where: { $0.id == old.id }) else { throw DomainError.notFound }
        let agreed = all[index].agreedPrice
        all[index].payment = payment
        var order = before
        order.staffOrder?.price = before.price.amount
        order.staffOrder?.addUp(all.map(\.payment))
        if let agreed {
            let corrected = before.agreedPrice(agreed, correctedBy: payment.money.amount - old.money.amount)
            all[index].agreedPrice = isFinal == false ? nil : corrected
        } else if isFinal == true, !payment.isVoid {
            all[index].agreedPrice = order.settlingPrice
        }
        if agreed != nil || all[index].agreedPrice != nil {
            let price = all.filter { $0.payment.status != .removed }.compactMap(\.agreedPrice).last ?? before.listPrice
            order.staffOrder?.price = price > 0 ? price : nil
        }
        order.coverExcess(since: before)
        if order.isUnpaid, !before.isUnpaid { order.staffOrder?.wasSettled = true }
        if order.isUnpaid, order.staffOrder?.payBy == nil {
            order.staffOrder?.payBy = try await txn.now().advanced(by: Self.usualTerm)
        }
        sale.agreedPrice = all[index].agreedPrice
        if payment.differsInReceipt(from: old.payment) { sale.isCorrected = true }
        try await save(sale, replacing: old, in: txn)
        try await txn.save(order, replacing: before)
        try await order.followChange(since: before, by: user, at: services.now, in: txn)
    }
}

extension Reservation {
    private static let maxLaterPayments = 50

    /// Applies an offline payment to the order's balance, and returns the payment for the caller to store. Every
    /// offline payment of an order passes through here.
    ///
    /// A part payment leaves the rest due. If the entry is *final*, it settles the order whatever its amount, and the
    /// price changes to match. If it *allows excess*, staff must give back what exceeds the amount due.
    ///
    /// - Parameter newID: The id of the payment, unless it is the order's first.
    mutating func receive(
        _ entry: OfflineSale.Entry,
        newID: ReservationID,
        for organization: OrganizationID,
        at now: Instant
    ) throws(DomainError) -> OfflineSale {
        guard var terms = staffOrder else { throw .notFound }
        let due = outstanding
        let paymentID = terms.paidOffline == nil ? id : newID
        var sale = try OfflineSale(entry, id: paymentID, for: self, of: organization, at: now)
        guard entry.isFinal || entry.allowsExcess || sale.money.amount <= due else {
            let rule = "must be at most what is due: record the rest as a gift, or accept it as too much"
            throw .invalid("/amount", "out-of-range", rule)
        }
        guard terms.laterPayments.count < Self.maxLaterPayments else {
            throw .invalid("/amount", "too-many", "cannot be recorded: the order has too many payments")
        }
        terms.price = price.amount
        terms.paidOffline = (terms.paidOffline ?? 0) + sale.money.amount
        if paymentID != id { terms.laterPayments.append(paymentID) }
        staffOrder = terms
        if entry.isFinal, sale.money.amount != due {
            sale.agreedPrice = settlingPrice
            staffOrder?.price = sale.agreedPrice
        }
        return sale
    }
}

extension RecordView {
    /// Returns an order's payments, oldest first. If no payment stores the ``OfflineSale/agreedPrice``, it is derived.
    package func offlinePayments(of order: Reservation, _ organization: OrganizationID) async throws -> [OfflineSale] {
        var all: [OfflineSale] = []
        for id in order.offlinePaymentIDs {
            let key = OfflineSale.key(id, of: organization)
            if let found = try await record(OfflineSale.self, at: key) { all.append(found.record) }
        }
        let price = order.price.amount
        guard price != order.listPrice, !all.contains(where: { $0.agreedPrice == price }) else { return all }
        // The payment that set the price is the one that brought the received sum up to that price.
        var received: Int64 = 0
        for (index, sale) in all.enumerated() {
            if received + sale.money.amount == price {
                all[index].agreedPrice = price
                break
            }
            if !sale.isVoid { received += sale.money.amount }
        }
        return all
    }
}
