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

    /// - Parameter day: The day of the part's line.
    init(_ part: LinePart, on day: CalendarDate, of organization: OrganizationID, in view: some RecordView) async throws
    {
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
            default: self = Self.ofReturn(part, on: day, try await RecordedPayment(id, of: organization, in: view))
            }
        } catch let error as DomainError where error.kind == .absent {
            // The record has been deleted with its movements.
        }
    }

    private static func ofReturn(_ part: LinePart, on day: CalendarDate, _ recorded: RecordedPayment) -> PartReversal {
        var payment = recorded.payment
        if part.action == .bounce {
            guard payment.bouncedOn == day else { return payment.bouncedOn == nil ? .nothingLeft : .changed }
            payment.status = .received
        } else {
            guard let index = payment.refunds.lastIndex(where: { $0.date == day && $0.amount == -part.amount }) else {
                // Refunds have no ids. One that shares neither the day nor the amount with the line is another refund.
                let isCorrected = payment.refunds.contains { $0.date == day || $0.amount == -part.amount }
                return isCorrected ? .changed : .nothingLeft
            }
            payment.refunds.remove(at: index)
        }
        return .returnedMoney(recorded, restored: payment)
    }
}
