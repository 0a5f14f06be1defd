import Domain

/// The careful clerk knows what each line is. One whose records are missing or wrong waits until they are corrected.
extension Clerk {
    /// The strings are the ids of options.
    enum Decision {
        case ignore
        case match(String)
        case record(String)
        case overpay(String)
        case deposit([String])
        case gift(payer: Int, ModelCharity.Cause)

        var books: Bool {
            switch self {
            case .ignore, .match: false
            case .record, .overpay, .deposit, .gift: true
            }
        }
    }

    func decision(about index: Int, among options: [LineOption]) throws -> Decision? {
        let line = charity.statement[index]
        func whole(_ action: BankEntry.Action, where isWanted: (BankEntry) -> Bool) -> String? {
            options.single(action) { $0.amount == line.amount && isWanted($0.entries[0]) }?.id
        }
        func whole(_ action: BankEntry.Action, _ movement: OfflinePayment.Movement.Kind, of payment: Int) -> String? {
            whole(action) { $0.movement == movement && $0.recordID == entries[payment]?.id }
        }
        switch line.subject {
        case .other: return .ignore
        case .giftAid: return whole(.match) { $0.item.id.kind == .claim && $0.date == line.day }.map(Decision.match)
        case .transfer(let payment):
            if entries[payment] == nil { return try newPayment(payment, among: options) }
            return whole(.match, .received, of: payment).map(Decision.match)
        case .deposit(let number):
            guard enteredDeposits.contains(number) else { return newDeposit(number, among: options) }
            return whole(.match) { $0.item.id.kind == .deposit && $0.date == line.day }.map(Decision.match)
        case .bounce(let payment):
            if let option = whole(.match, .bounced, of: payment) { return .match(option) }
            return isTypedCorrectly(payment) ? whole(.bounce, .bounced, of: payment).map(Decision.record) : nil
        case .refund(let payment, let position):
            let truth = charity.payments[payment]
            let entered = entries[payment]?.payment.refunds ?? []
            if entered.starts(with: truth.refunds[...position]) {
                return whole(.match, .refunded, of: payment).map(Decision.match)
            }
            // Only a payment's own page asks whether a buyer owes the money again.
            guard isTypedCorrectly(payment), entered[...] == truth.refunds[..<position], truth.order == nil else {
                return nil
            }
            return whole(.refund, .refunded, of: payment).map(Decision.record)
        }
    }

    /// The table offers no cancelled cause.
    func offeredCause(for cause: ModelCharity.Cause) -> ModelCharity.Cause { charity.isDinnerCancelled ? .roof : cause }

    private func isTypedCorrectly(_ index: Int) -> Bool {
        guard let entry = entries[index]?.payment else { return false }
        let truth = charity.payments[index]
        return (entry.amount, entry.day, entry.purpose) == (truth.amount, truth.day, truth.purpose)
    }

    private func newPayment(_ index: Int, among options: [LineOption]) throws -> Decision? {
        let truth = charity.payments[index]
        let (debt, kind, isOpen): (String, MoneyReference.Kind, Bool)
        switch truth.purpose {
        case .gift(let cause): return .gift(payer: truth.payer, offeredCause(for: cause))
        case .order(let order):
            debt = dinner.orders[order].id
            kind = .invoice
            isOpen = charity.orders[order].hasInvoice
        case .promise(let promise):
            debt = dinner.promises[promise].promiser
            kind = .promise
            isOpen = !dinner.wrongWriteOffs.contains(promise)
        }
        // What is due depends on the earlier payments.
        let earlier = charity.payments(for: truth.purpose).filter { $0 < index }
        guard earlier.allSatisfy({ entries[$0]?.payment == charity.payments[$0] }) else { return nil }
        guard
            let option = options.single(
                .pay,
                where: { $0.entries[0].item.id.kind == kind && $0.entries[0].recordID == debt }
            )
        else {
            if isOpen { throw Failure("the transfer of \(truth.amount) is not offered its \(kind)") }
            return nil
        }
        if option.amount == truth.amount { return .record(option.id) }
        return kind == .invoice ? .overpay(option.id) : nil
    }

    private func newDeposit(_ number: Int, among options: [LineOption]) -> Decision? {
        let payments = charity.deposits[number].payments
        let parts = payments.filter(isTypedCorrectly).compactMap { index in
            options.single(.deposit) {
                $0.entries[0].recordID == entries[index]?.id && $0.amount == charity.payments[index].inHand
            }?.id
        }
        guard parts.count == payments.count else { return nil }
        return parts.count == 1 ? .record(parts[0]) : .deposit(parts)
    }
}

extension BankEntry {
    fileprivate var recordID: String { "\(item.id.id)" }
}

extension [LineOption] {
    fileprivate func single(_ action: BankEntry.Action, where isWanted: (LineOption) -> Bool) -> LineOption? {
        first { $0.entries.count == 1 && $0.entries[0].action == action && isWanted($0) }
    }
}
