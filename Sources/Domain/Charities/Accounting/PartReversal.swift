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
            default: self = Self.ofReturn(movement, try await RecordedPayment(id, of: organization, in: view))
            }
        } catch let error as DomainError where error.kind == .absent {
            // The record has been deleted with its movements.
        }
    }

    private static func ofReturn(_ movement: MoneyRemoval.Movement, _ recorded: RecordedPayment) -> PartReversal {
        let part = movement.part
        let day = movement.day
        var payment = recorded.payment
        if part.action == .bounce {
            guard payment.bouncedOn == day else { return payment.bouncedOn == nil ? .nothingLeft : .changed }
            payment.status = .received
        } else {
            guard let index = payment.refunds.lastIndex(where: { $0.date == day && $0.amount == -part.amount }) else {
                // Refunds have no ids, so any that staff have entered for the bank may be the corrected one, unless it
                // has a line of its own.
                var unexplained = payment.refunds.filter { $0.isByHand && !$0.isFromHand }.map(\.amount)
                for amount in movement.otherRefunds {
                    if let index = unexplained.firstIndex(of: amount) { unexplained.remove(at: index) }
                }
                return unexplained.isEmpty ? .nothingLeft : .changed
            }
            payment.refunds.remove(at: index)
        }
        return .returnedMoney(recorded, restored: payment)
    }
}
