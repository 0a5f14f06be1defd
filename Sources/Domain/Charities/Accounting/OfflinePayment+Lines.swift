import DomainCore
import DomainDonors
import DomainTickets

extension BookAccount {
    init(_ account: OfflinePayment.Account) {
        self =
            switch account {
            case .hand: .undeposited
            case .bank: .bank
            case .elsewhere: .elsewhere
            }
    }
}

extension OfflinePayment {
    /// Whether the payment can be deposited, provided that it is not in a deposit already.
    var isDepositable: Bool { !isVoid && inHand > 0 }

    fileprivate func line(_ movement: Movement, as income: BookLine.Kind, _ id: UInt64, _ event: EventID) -> BookLine {
        let kind = movement.kind == .refunded ? .refund : income
        let change = Money(movement.amount, money.currency)
        var line = BookLine(kind, change, in: BookAccount(movement.account), on: movement.date)
        line.event = event
        line.subject = id
        line.method = method.name
        line.reference = reference
        line.isSale = income == .tickets
        return line
    }
}

extension OfflineGift {
    var bookLines: [BookLine] { bookLines(of: payment) }

    /// The lines that ``OfflineSums`` counts for the gift. A void gift has none, and a refund from hand counts like any
    /// other refund. The gift's ``Booking`` adds the difference.
    var summedLines: [BookLine] {
        if isVoid { return [] }
        var plain = payment
        for index in plain.refunds.indices { plain.refunds[index].isFromHand = false }
        return bookLines(of: plain)
    }

    func bookLines(of payment: OfflinePayment) -> [BookLine] {
        var lines: [BookLine] = []
        for movement in payment.movements where isBooked(on: movement.date) {
            let line = payment.line(movement, as: .gift, id.rawValue, event)
            if !isHistory || movement.account != .hand {
                lines.append(line)
            } else if movement.kind == .bounced {
                // The books never had this money in hand, so they record only a bounce, which takes it from the bank.
                lines.append(line.deducting(-movement.amount, as: .gift, from: .bank, on: line.date))
            }
        }
        return lines
    }
}

extension OfflineSale {
    var bookLines: [BookLine] { payment.movements.map { payment.line($0, as: .tickets, id.rawValue, event) } }
}
