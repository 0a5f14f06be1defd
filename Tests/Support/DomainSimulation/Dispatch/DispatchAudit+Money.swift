import Domain
import DomainHarness
import PaymentSandbox

extension DispatchAudit {
    /// The amounts of a bill, by the account that they move.
    private struct Amounts: Equatable {
        var total: Int64 = 0
        var discount: Int64 = 0
        var tax: Int64 = 0
        var commission: Int64 = 0

        init() {}

        init(_ bill: OrderBill) {
            total = bill.total
            discount = bill.discount
            tax = bill.tax
            commission = bill.commission
        }

        /// - Parameter cash: The total that changed hands outside the ledger.
        init(_ transfers: [Transfer], of order: Order, cash: Int64) {
            discount = -transfers.net(.promo)
            tax = transfers.net(.tax)
            commission = transfers.net(.commission)
            total = transfers.net { $0 == .associate(order.associate) } + cash + tax + commission - discount
        }

        var parts: [Int64] { [total, discount, tax, commission] }
    }

    /// The bill of an order that has ended, from its prices, its history and its promo code.
    private func expectedBill(of order: Order) -> Amounts {
        let rules = order.terms.rules
        let history = records.history(of: order.id)
        var bill = Amounts()
        var gross: Int64 = 0
        let limit = history.contains { $0.event == .corrected } ? order.billing.correctedPrice ?? 0 : .max
        let isBilled = history.contains { $0.event == .billed }
        if isBilled || history.contains(where: { $0.event == .stopped }), let end = order.endedAt {
            // The managers of this workload bill the minimum for work of unknown length.
            let start = isBilled ? end : order.startedAt ?? end
            let worked = (max(0, Int64(end.milliseconds) - Int64(start.milliseconds)) + 59_999) / 60_000
            let minutes = min(max(worked, Int64(rules.minimumMinutes)), Int64(rules.maximumMinutes))
            gross = rules.baseFee + rules.minuteFee * minutes + order.terms.surcharge
            gross = min(gross, limit)
            let code = wasReplaced(order) ? nil : order.details.promoCode
            if let promo = plan.providers.first(where: { $0.promo.code == code })?.promo {
                switch promo.reduction {
                case .percent(let percent): bill.discount = gross * percent / 100
                case .amount(let amount): bill.discount = amount
                }
                bill.discount = min(bill.discount, promo.maxDiscount ?? .max, gross)
            }
        } else if let end = history.first(where: { $0.status == .unpaid || $0.status == .cancelled }) {
            // Cluster time can jump past `arriveBy` when all nodes restart.
            let since = end.at.duration(since: order.acceptedAt)
            let isLate = since >= .seconds(rules.freeCancelSeconds)
            let isRequesters = end.actor == order.requester && (order.arrivedAt != nil || isLate)
            let isInTime = (order.arrivedAt ?? end.at).duration(since: order.acceptedAt) <= .seconds(30 * 60)
            if end.event == .noShow || isRequesters && end.event != .interrupted, isInTime {
                gross = min(rules.cancelFee, limit)
            }
        }
        bill.tax = ((gross - bill.discount) * Int64(rules.taxBasisPoints) + 5_000) / 10_000
        bill.commission = gross * Int64(plan.commissionBasisPoints) / 10_000
        bill.total = gross - bill.discount + bill.tax + order.bill.tip
        return bill
    }

    func checkMoney(of order: Order) throws {
        let name = "order \(order.id)"
        let documents = records.invoices.filter { $0.order == order.id }
        let booked = records.transfers.filter { $0.reference == order.id.rawValue }
        let history = records.history(of: order.id)
        if order.endedAt != nil, order.status != .cancelled || history.last?.event == .requestCancelled {
            let expected = expectedBill(of: order)
            try require(Amounts(order.bill) == expected, "\(name) bills \(Amounts(order.bill)), not \(expected)")
        }
        guard order.status == .closed, !history.contains(where: { $0.event == .waived }) else {
            return try require(
                documents.isEmpty && booked.isEmpty,
                "\(name) is not paid, and has invoices or transfers"
            )
        }
        let bill = Amounts(order.bill)
        let method = order.billing.payment?.method
        let invoices = documents.filter { $0.correction == nil }
        try require(invoices.map(\.bill) == [order.bill], "\(name) has \(invoices.count) invoices, or a wrong one")
        let moved = Amounts(booked, of: order, cash: method == .cash ? bill.total : 0)
        try require(moved == bill, "\(name) bills \(bill), and has booked \(moved)")
        if method == .cash, let confirmer = history.first(where: { $0.event == .paid })?.actor {
            let charged = booked.filter { $0.label != .orderDiscount }.map(\.debit)
            try require(confirmer == order.associate, "\(name) charges for cash that its holder has not confirmed")
            try require(charged.allSatisfy { $0 == .associate(order.associate) }, "\(name) charges another user")
        }
        let fromWallet = -booked.net { $0 == .wallet(order.requester) }
        try require(
            fromWallet == (method == .wallet ? bill.total : 0)
                && -booked.net(.gatewayClearing) == (method == .card ? bill.total : 0),
            "\(name) was not paid from its source"
        )
        try checkRefunds(of: order, documents.filter { $0.correction != nil })
    }

    private func checkRefunds(of order: Order, _ notes: [Invoice]) throws {
        let name = "order \(order.id)"
        let bill = Amounts(order.bill)
        let credited = notes.map { Amounts($0.bill).parts }.reduce(Amounts().parts) { zip($0, $1).map(+) }
        try require(zip(credited, bill.parts).allSatisfy(<=), "\(name) has credited \(credited) of \(bill.parts)")
        guard credited[0] > 0 else { return }
        for (part, whole) in zip(credited, bill.parts) {
            // Each refund and chargeback rounds, and the commission follows two rounded amounts.
            let tolerance =
                3 * Int64(records.history(of: order.id).count { [.refunded, .disputeChanged].contains($0.event) })
            let error = abs(part * bill.total - whole * credited[0])
            try require(
                error <= tolerance * bill.total,
                "\(name) has credited \(credited), out of proportion to \(bill.parts)"
            )
        }
        let refunds = records.refunds.filter { $0.purpose.id == order.id.rawValue }
        // A manager gives the name of their step as the reason.
        for refund in refunds where refund.reason?.first?.isNumber == true && !refund.isResend {
            try require(
                refunds.count { $0.reason == refund.reason && !$0.isResend } == 1,
                "refund \(refund.id) was made twice"
            )
        }
        // The transfers of a card refund wait for the gateway: see `checkCards`.
        guard order.billing.payment?.method != .card else { return }
        let reversed = records.transfers.filter { transfer in refunds.contains { $0.id.rawValue == transfer.reference }
        }
        let isCash = order.billing.payment?.method == .cash
        let moved = Amounts(reversed, of: order, cash: isCash ? -credited[0] : 0).parts.map(-)
        try require(moved == credited, "\(name) has credited \(credited), and has reversed \(moved)")
        let toWallet = reversed.net { $0 == .wallet(order.requester) }
        try require(toWallet == (isCash ? 0 : credited[0]), "\(name) has returned \(toWallet) of \(credited[0])")
    }

    /// Compares an order's transfers with the gateway's records, once the gateway's callbacks have been delivered.
    func checkCards(of order: Order, _ sandbox: SandboxWorld) throws {
        let name = "order \(order.id)"
        let payments = records.payments.filter { $0.purpose.id == order.id.rawValue }.map(\.id)
        let charges = sandbox.charges(at: Int64(records.now.milliseconds)).filter { charge in
            payments.contains { $0.description == charge.metadata["payment"] }
        }
        let isCard = order.status == .closed && order.billing.payment?.method == .card
        try require(charges.map(\.amount) == (isCard ? [order.bill.total] : []), "\(name) has \(charges.count) charges")
        guard let charge = charges.first else { return }
        let disputes = sandbox.with { $0.disputes(of: charge.id, at: 0) }
        let kept = charge.amount - charge.refunded - disputes.reduce(0) { $0 + $1.amount - $1.returned }
        let refunds = records.refunds.filter { $0.purpose.id == order.id.rawValue }
        try require(refunds.allSatisfy { $0.status != .processing }, "a refund of \(name) is still processing")
        let references = [order.id.rawValue] + payments.map(\.rawValue) + refunds.map(\.id.rawValue)
        // The settlement of a payer's debt is not part of an order.
        let transfers = records.transfers.filter { references.contains($0.reference) && $0.kind != .gatewayFee }
            .filter { ![.writeOff, .writeOffReversal, .repayment].contains($0.label) }
        let cleared = -transfers.net(.gatewayClearing)
        try require(cleared == kept, "the gateway has kept \(kept) of \(name), and the ledger has \(cleared)")
        let earned = Amounts(transfers, of: order, cash: 0)
        let paid = kept - transfers.net { $0 == .wallet(order.requester) }
        try require(earned.total == paid && paid >= 0, "\(name) has earned \(earned.total), and cost its payer \(paid)")
        try require(paid > 0 || earned == Amounts(), "\(name) is wholly reversed, and leaves \(earned)")
    }

    func checkInvoiceNumbers() throws {
        for invoice in records.invoices {
            let series = records.invoices.filter {
                $0.seller == invoice.seller && $0.number.year == invoice.number.year
            }
            try require(
                (1...UInt64(series.count)).contains(invoice.number.sequence),
                "organization \(invoice.seller) has \(series.count) invoices, and the number \(invoice.number.sequence)"
            )
        }
    }

    /// A request holds `maxDiscount` until its work ends, and then its discount, which it uses by paying.
    func check(_ promo: DispatchPromo) throws {
        var reserved = Int64(0)
        var used = Int64(0)
        for request in records.requests where request.details.promoCode == promo.terms.code {
            let found = request.order.flatMap(records.order)
            // An interrupted order can be billed although its request is cancelled.
            if request.status == .noAssociate || request.status == .cancelled && found == nil { continue }
            guard let order = found, order.endedAt != nil, !order.awaitsMinutes else {
                reserved += promo.terms.maxDiscount
                continue
            }
            if order.status != .closed { reserved += order.bill.discount }
            if order.billing.invoice != nil { used += order.bill.discount }
        }
        try require(
            (reserved, used) == (promo.reserved, promo.used) && reserved + used <= promo.budget,
            "code \(promo.terms.code) counts \(promo.reserved) + \(promo.used) of \(promo.budget), not \(reserved) + \(used)"
        )
    }
}
