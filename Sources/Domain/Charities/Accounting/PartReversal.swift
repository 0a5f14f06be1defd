import DomainCore
import DomainDonors
import DomainImports
import KVStore

/// What is needed to take back the deposit, bounce, refund or Gift Aid payment that a bank's line has recorded.
enum PartReversal {
    /// Staff have already taken the movement out of the books.
    case nothingLeft
    /// Staff have corrected the movement, or a cheque of the deposit has bounced. The movement must stay.
    case changed
    case deposit(Deposit)
    case claimPayment(GiftAidSchedule)
    /// `restored` is the payment without the bounce or the refund.
    case returnedMoney(RecordedPayment, restored: OfflinePayment)

    init(_ movement: MoneyRemoval.Movement, of organization: OrganizationID, in view: some RecordView) async throws {
        let part = movement.part
        let day = movement.day
        self = .nothingLeft
        guard let id = part.target?.id else { return }
        do {
            switch part.action {
            case .deposit:
                let key = BookKeys.deposit(DepositID(id), of: organization)
                guard let deposit = try await view.record(Deposit.self, at: key)?.record, !deposit.isCancelled else {
                    return
                }
                let hasBounce = deposit.items.contains { $0.returnedOn != nil }
                self =
                    deposit.date == day && deposit.total.amount == part.amount && !hasBounce
                    ? .deposit(deposit) : .changed
            case .pay:
                let schedule = try await view.giftAidSchedule(GiftAidClaimID(id), of: organization)
                guard let paidOn = schedule.claim.paidOn else { return }
                self = paidOn == day && schedule.claim.paid == part.amount ? .claimPayment(schedule) : .changed
            case .bounce: self = Self.ofBounce(on: day, try await RecordedPayment(id, of: organization, in: view))
            default: self = Self.ofRefund(movement, try await RecordedPayment(id, of: organization, in: view))
            }
        } catch let error as DomainError where error.kind == .absent {
            // The record has been deleted with its movements.
        }
    }

    private static func ofBounce(on day: CalendarDate, _ recorded: RecordedPayment) -> PartReversal {
        var payment = recorded.payment
        guard payment.bouncedOn == day else { return payment.bouncedOn == nil ? .nothingLeft : .changed }
        payment.status = .received
        return .returnedMoney(recorded, restored: payment)
    }

    /// Refunds have no ids, so this finds the line's refund by its day and amount, and by what other lines claim.
    private static func ofRefund(_ movement: MoneyRemoval.Movement, _ recorded: RecordedPayment) -> PartReversal {
        var payment = recorded.payment
        let amount = -movement.part.amount
        let twins = movement.otherRefunds.count { $0.day == movement.day && $0.amount == amount }
        if let index = payment.refunds.lastIndex(where: { $0.date == movement.day && $0.amount == amount }),
            payment.refunds.count(where: { $0.amount == amount }) > twins
        {
            payment.refunds.remove(at: index)
            return .returnedMoney(recorded, restored: payment)
        }
        var unexplained = payment.refunds.filter { !$0.isFromHand }
        for other in movement.otherRefunds {
            let distance = { (index: Int) in abs(unexplained[index].date.daysSince1970 - other.day.daysSince1970) }
            let equal = unexplained.indices.filter { unexplained[$0].amount == other.amount }
            if let nearest = equal.min(by: { distance($0) < distance($1) }) { unexplained.remove(at: nearest) }
        }
        // Any refund that staff have entered, and that has no line, may be the corrected one.
        return unexplained.contains(where: \.isByHand) ? .changed : .nothingLeft
    }
}
