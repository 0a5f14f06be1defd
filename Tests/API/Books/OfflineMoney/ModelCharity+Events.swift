import Domain

@testable import APITestSupport

/// The movements of money. Each does nothing if it has no subject.
extension ModelCharity {
    mutating func receiveGift(_ dice: Dice) {
        if dice.oneIn(3), let earlier = dice.pick(payments.filter { $0.purpose == .gift(.roof) }) {
            // A standing order, or an equal gift on the same day.
            return receive(earlier.amount, from: earlier.payer, for: earlier.purpose, by: earlier.method)
        }
        let payer = dice.number(in: 0...Self.otherDonors.upperBound)
        let cause: Cause = dice.oneIn(4) ? .dinner : .roof
        let amount = dice.oneIn(2) ? 5_000 * dice.number(in: 1...2) : dice.number(in: 2_000...30_000)
        receive(amount, from: payer, for: .gift(cause), by: Self.method(dice))
    }

    mutating func payOrder(_ dice: Dice) {
        guard let index = dice.pick(orders.indices.filter { balance(ofOrder: $0) > 0 }) else { return }
        let amount = Self.allOrPart(of: balance(ofOrder: index), dice)
        receive(amount, from: orders[index].buyer, for: .order(index), by: Self.method(dice))
    }

    /// The invoice may be open, paid or cancelled.
    mutating func overpayInvoice(_ dice: Dice) {
        guard let index = dice.pick(orders.indices.filter { orders[$0].hasInvoice }) else { return }
        let lost = max(0, -kept(for: .order(index)))
        let amount = 2 * Self.seatPrice + lost + dice.number(in: 1...9_000)
        receive(amount, from: orders[index].buyer, for: .order(index), by: .transfer)
        orders[index].isOverpaid = true
    }

    mutating func payPromise(_ dice: Dice) {
        guard let index = dice.pick(promises.indices.filter { due(ofPromise: $0) > 0 }) else { return }
        let amount = Self.allOrPart(of: due(ofPromise: index), dice)
        receive(amount, from: promises[index].guest, for: .promise(index), by: Self.method(dice))
    }

    mutating func receive(_ amount: Int, from payer: Int, for purpose: Purpose, by method: Method) {
        let payment = Payment(payer: payer, purpose: purpose, amount: amount, day: today, method: method)
        book(amount, debit: method == .transfer ? "bank" : "undeposited", credit: Self.income(of: payment))
        if method == .transfer { addLine(amount, holders[payer], .transfer(payment: payments.count)) }
        payments.append(payment)
    }

    mutating func payIn(_ dice: Dice) {
        let chosen = undeposited.filter { _ in !dice.oneIn(4) }
        if chosen.isEmpty { return }
        let amount = chosen.map { payments[$0].inHand }.total
        book(amount, debit: "bank", credit: "undeposited")
        addLine(amount, "Branch Counter", .deposit(deposits.count))
        deposits.append(Deposit(day: today, payments: chosen))
    }

    mutating func bounce(_ dice: Dice) {
        let banked = deposits.flatMap(\.payments)
        guard let index = dice.pick(banked.filter { payments[$0].method == .cheque && payments[$0].bouncedOn == nil })
        else { return }
        payments[index].bouncedOn = today
        book(payments[index].amount, debit: Self.income(of: payments[index]), credit: "bank")
        addLine(-payments[index].amount, "Unpaid cheque", .bounce(payment: index))
    }

    mutating func refund(_ dice: Dice) {
        guard let index = dice.pick(payments.indices.filter { payments[$0].kept > 0 }) else { return }
        let payment = payments[index]
        let dueBack = payment.order.map { -balance(ofOrder: $0) } ?? 0
        let amount = dueBack > 0 ? min(dueBack, payment.kept) : Self.allOrPart(of: payment.kept, dice)
        let isFromHand = undeposited.contains(index) && (payment.method == .cash || amount == payment.amount)
        var refund = Refund(amount: amount, day: today, isFromHand: isFromHand)
        if let order = payment.order, dueBack <= 0, orders[order].price > 0 {
            refund.isDueAgain = dueBack < 0 || amount >= orders[order].price || dice.oneIn(2)
            if !refund.isDueAgain { orders[order].price -= amount }
        }
        payments[index].refunds.append(refund)
        book(amount, debit: "refunds", credit: isFromHand ? "undeposited" : "bank")
        if !isFromHand {
            addLine(
                -amount,
                holders[payment.payer],
                .refund(payment: index, position: payment.refunds.count)
            )
        }
    }

    /// Such money is on the statement, and not in Gala's books.
    mutating func moveOtherMoney(_ dice: Dice) {
        let amount = dice.oneIn(2) ? 5_000 : dice.number(in: 100...1_900)
        if dice.oneIn(2) { addLine(amount, "Otter Chess Club") } else { addLine(-amount, "Valley Water") }
    }

    /// A donor pays for something else, such as the hall, under the reference of their gifts.
    mutating func receiveException(_ amount: Int, from payer: Int) { addLine(amount, holders[payer]) }

    mutating func payBankCharge(on day: CalendarDate) {
        statement.append(BankLine(day: day, name: "Account charge", amount: -500))
    }

    /// - Parameter tax: Negative if the charity repays more than it claims.
    mutating func settleGiftAid(_ tax: Int) {
        book(tax, debit: "bank", credit: "giftAid")
        addLine(tax, "HMRC Charities", .giftAid)
    }

    private mutating func book(_ amount: Int, debit: String, credit: String) {
        journal[today, default: [:]][debit, default: 0] += amount
        journal[today, default: [:]][credit, default: 0] -= amount
    }

    private mutating func addLine(_ amount: Int, _ name: String, _ subject: BankLine.Subject = .other) {
        statement.append(BankLine(day: today, name: name, amount: amount, subject: subject))
    }

    private static func income(of payment: Payment) -> String { payment.order == nil ? "gifts" : "tickets" }

    private static func method(_ dice: Dice) -> Method { dice.oneIn(7) ? .cash : dice.oneIn(2) ? .cheque : .transfer }

    private static func allOrPart(of amount: Int, _ dice: Dice) -> Int {
        amount < 1_000 || dice.oneIn(2) ? amount : dice.number(in: (amount / 4)...(amount / 2))
    }
}
