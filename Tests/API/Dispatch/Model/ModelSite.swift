/// The money of dispatch as the manual describes it. It has no ledger, and shares no code with the product.
final class ModelSite {
    /// The sandbox also keeps 1 % of each charge.
    private static let disputeFee = 1_500

    var people: [ModelPerson] = []
    var sellers: [ModelSeller] = []
    var orders: [ModelOrder] = []
    /// The setting `site.organization`.
    var charity: ModelSeller?
    /// Such as `2025-06`.
    var month = ""
    private(set) var gatewayBalance = 0
    private(set) var orderFees = 0
    private(set) var topUpFees = 0
    /// The debts that were repaid into the bank account.
    private(set) var repaidToBank = 0
    /// Everything that has happened at least once.
    var events: Set<ModelEvent> = []

    func isTrusted(_ seller: ModelSeller) -> Bool { seller === charity }

    // MARK: Bills and payments

    func bill(_ order: ModelOrder, gross: Int) {
        let bill = order.seller.prices.bill(gross: gross, hasPromo: order.request.hasPromo && !order.isFee)
        order.status = .unpaid
        order.bill = bill
        guard bill.total > 0 else { return pay(order, from: .free, tip: 0) }
        announce(.billed, order.request, amount: bill.total)
    }

    func pay(_ order: ModelOrder, from source: ModelOrder.Source, tip: Int) {
        var bill = order.bill ?? ModelBill()
        bill.tip = tip
        order.status = .closed
        order.source = source
        order.bill = bill
        order.seller.documents.append(("invoice", order.id, bill))
        book(bill, of: order)
        if source == .wallet { order.requester?.wallet -= bill.total }
        if source == .card {
            gatewayBalance += bill.total
            chargeFee(bill.total / 100)
        }
        if bill.discount > 0 { events.insert(.discount) }
        if source == .free { events.insert(.freeVisit) }
        announce(.closed, order.request)
    }

    func confirmCash(_ order: ModelOrder, tip: Int, by person: ModelPerson) {
        order.earlierWriteOffs = order.associate.writeOffs.count
        if person !== order.associate { events.insert(.cashDecidedByCharity) }
        pay(order, from: .cash, tip: tip)
    }

    func waive(_ order: ModelOrder) {
        order.status = .closed
        order.source = .waived
        order.bill = nil
        events.insert(.waiver)
        announce(.closed, order.request)
    }

    func topUp(_ amount: Int, of person: ModelPerson) {
        person.wallet += amount
        gatewayBalance += amount - amount / 100
        topUpFees += amount / 100
    }

    private func book(_ part: ModelBill, of order: ModelOrder) {
        for person in people { person.balance += order.share(of: person, in: part) }
        order.seller.tax[month, default: 0] += part.tax
    }

    private func chargeFee(_ fee: Int) {
        gatewayBalance -= fee
        orderFees += fee
    }

    // MARK: Reversals

    /// Returns the code with which a manager's refund is refused.
    func refusal(ofRefund amount: Int, of order: ModelOrder) -> String? {
        if order.chargeback.total > 0 { return "disputed" }
        if order.source == .wallet, order.requester?.isErased == true { return "requester-erased" }
        let associate = order.associate
        let part = (order.net ?? ModelBill()).part(amount)
        guard order.source != .cash, part.earnings > associate.balance, associate.paidOut + associate.held > 0 else {
            return nil
        }
        events.insert(isTrusted(order.seller) ? .refundIntoDebt : .refundRefused)
        return isTrusted(order.seller) ? nil : "insufficient-funds"
    }

    /// - Parameter manager: Nil for a refund in the gateway's dashboard.
    func refund(_ amount: Int, of order: ModelOrder, by manager: ModelPerson?) {
        let part = reverse(amount, of: order)
        if order.source == .cash {
            reverseWriteOffs(of: order.associate, upTo: -order.share(of: order.associate, in: part), for: order)
        } else if isTrusted(order.seller) {
            voidUncoveredPayouts(of: order.associate)
        }
        order.creditNotes.append(part)
        order.seller.documents.append(("credit-note", order.id, part))
        announce(.refunded, order.request, by: manager, amount: amount)
        switch order.source {
        case .card where order.refundsFail:
            order.requester?.wallet += amount
            announce(.refundFailed, order.request, amount: amount)
        case .card:
            gatewayBalance -= amount
            events.insert(manager == nil ? .dashboardRefund : .cardRefund)
        case .wallet:
            order.requester?.wallet += amount
            events.insert(.walletRefund)
        default: events.insert(.cashRefund)
        }
    }

    func chargeBack(_ amount: Int, of order: ModelOrder, dispute: String) {
        order.dispute = ModelOrder.Dispute(id: dispute)
        order.earlierWriteOffs = order.associate.writeOffs.count
        order.chargeback = reverse(amount, of: order)
        voidUncoveredPayouts(of: order.associate)
        gatewayBalance -= amount
        chargeFee(Self.disputeFee)
        announce(.chargedBack, order.request, amount: amount)
    }

    func decideDispute(of order: ModelOrder, isWon: Bool) {
        order.dispute?.isOpen = false
        guard isWon else { return announce(.disputeLost, order.request) }
        let part = order.chargeback
        let associate = order.associate
        order.chargeback = ModelBill()
        book(part, of: order)
        gatewayBalance += part.total
        chargeFee(-Self.disputeFee)
        reverseWriteOffs(of: associate, upTo: part.earnings, for: order)
        announce(.disputeWon, order.request, amount: part.total)
    }

    private func reverse(_ amount: Int, of order: ModelOrder) -> ModelBill {
        let part = (order.net ?? ModelBill()).part(amount)
        let associate = order.associate
        book(-part, of: order)
        if !order.seller.engages(associate) { events.insert(.reversalAfterLeaving) }
        return part
    }

    private func voidUncoveredPayouts(of associate: ModelPerson) {
        while associate.balance < 0, let index = associate.openPayouts.lastIndex(where: { !$0.isApproved }) {
            let payout = associate.openPayouts.remove(at: index)
            associate.balance += payout.amount
            announce(.payoutVoided, to: associate, amount: payout.amount)
        }
    }

    // MARK: Debts and erasure

    /// Money that an order gives back repays any remaining debt, and then what was written off since it was taken.
    private func reverseWriteOffs(of person: ModelPerson, upTo returned: Int, for order: ModelOrder) {
        var remaining = min(returned, person.balance)
        for index in person.writeOffs.indices.dropFirst(order.earlierWriteOffs) where remaining > 0 {
            let amount = min(remaining, person.writeOffs[index])
            person.writeOffs[index] -= amount
            person.balance -= amount
            remaining -= amount
            events.insert(.writeOffReversed)
        }
    }

    func settleDebt(_ amount: Int, of person: ModelPerson, as event: ModelEvent) {
        person.balance += amount
        switch event {
        case .debtWrittenOff: person.writeOffs.append(amount)
        case .debtRepaidToBank: repaidToBank += amount
        default: person.wallet -= amount
        }
        announce(event, to: person, amount: amount)
    }

    func canErase(_ person: ModelPerson) -> Bool {
        let hasOrder = orders.contains { $0.isOpen && ($0.requester === person || $0.associate === person) }
        return !hasOrder && person.wallet == 0 && person.balance == 0 && person.held == 0
    }
}
