import DomainCore

/// The payments whose payer's account no statement shows, such as cheques and cash.
///
/// The refund of such a payment can go to any name and can be partial, so its line looks like a transfer to a supplier.
/// That line is preselected as left out, and is listed when its month is closed, or at the next closing if the line is
/// decided, or the payment is recorded, after that.
struct RefundableMoney {
    private let payments: [BankEntry]
    /// The undecided lines that name no payer, which may be deposits of cheques that the books lack.
    private let deposits: [LineDecision]

    init(_ book: BankBook, undecided: [LineDecision]) {
        payments = book.entries.filter { entry in
            guard entry.action == .refund || entry.action == .deposit else { return false }
            let showsPayer = book.lines(explaining: entry.item).contains {
                $0.money.amount > 0 && $0.facts.payer != nil
            }
            return entry.item.method?.account == .hand || !showsPayer
        }
        deposits = undecided.filter { $0.money.amount > 0 && $0.facts.payer == nil }
    }

    func possibleRefunds(among decided: [LineDecision]) -> [LineDecision] {
        decided.filter { $0.kind == .ignored && $0.money.amount < 0 && mayInclude($0) && !$0.facts.mentionsExpense }
    }

    private func mayInclude(_ line: LineDecision) -> Bool {
        let isEnough = { (money: Money) in
            money.currency == line.money.currency && abs(money.amount) >= abs(line.money.amount)
        }
        let isNear = { (day: CalendarDate) in abs(day.daysSince1970 - line.date.daysSince1970) <= BankBook.maxDays }
        return deposits.contains { isEnough($0.money) && isNear($0.date) }
            || payments.contains { isEnough($0.money) && $0.date <= line.date && isNear($0.date) }
    }
}
