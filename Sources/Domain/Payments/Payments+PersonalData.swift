import DomainAccounts
package import DomainCore
import DomainEvents
import DomainLedger
import KVStore

/// The payment data in a user's export and erasure. The records belong to the books, so an erasure keeps them. It
/// removes only the reasons of refunds, and the bank account of a personal event's or an associate's payout that has
/// ended unpaid. An open or paid payout keeps the user name of its erased requester.
///
/// Each `begin` part runs before an erasure, and refuses it by throwing: while a payment or a refund is unfinished or
/// its money is withheld, while a personal event has money or a debt, or while ticket buyers still depend on the user.
extension PaymentsCapability: PersonalDataProvider {
    package static let personalData: [PersonalDataPart] = payments + refunds + debts + payouts

    private static let payments: [PersonalDataPart] = [
        .export("topUps", under: Table.topUps.rows(of:)) { (topUp: TopUp) in
            [
                "id": .init(topUp.id), "money": .init(topUp.money), "status": .text(topUp.status.name),
                "reason": .init(topUp.reason), "source": .text(topUp.source), "paymentId": .init(topUp.payment),
                "createdAt": .init(topUp.begun),
            ]
        },
        .export("payments", under: PaymentKeys.history(of:)) { (payment: Payment) in
            [
                "id": .init(payment.id), "money": .init(payment.money), "status": .text(payment.status.name),
                "purpose": .init(payment.purpose), "reason": .init(payment.reason), "source": .text(payment.source),
                "gatewayPaymentId": .init(payment.intent), "gatewayCustomerId": .init(payment.keptCard?.customer),
                "refunded": .integer(payment.refunded), "disputed": .integer(payment.disputed),
                "createdAt": .init(payment.begun), "gatewayMethod": .init(payment.gatewayMethod?.name),
            ]
        },
        .export("disputes", under: Table.disputes.rows(of:)) { (dispute: Dispute) in
            ["id": .text(dispute.id), "paymentId": .init(dispute.payment), "lost": .init(dispute.isLost)]
        },
        // A new top-up or card payment adds to this counter, so the read conflicts with a concurrent payment.
        .begin { user, _ in
            { txn in
                guard try await txn.count(at: WalletKeys.unsettled(user)) == 0 else { throw DomainError.openPayment }
            }
        },
    ]

    private static let refunds: [PersonalDataPart] = [
        .export("refunds", under: Table.refunds.rows(of:)) { (refund: Refund) in
            [
                "id": .init(refund.id), "money": .init(refund.money), "status": .text(refund.status.name),
                "to": .text(refund.target.name), "purpose": .init(refund.purpose), "reason": .init(refund.reason),
                "createdAt": .init(refund.begun),
            ]
        },
        // An unfinished refund blocks the erasure: if the card rejected it, the money would go to an ownerless wallet.
        .begin { user, snapshot in
            for try await refund in snapshot.refunds(to: user) where refund.record.status == .processing {
                throw DomainError.openPayment
            }
            for try await payment in snapshot.all(Payment.self, under: PaymentKeys.history(of: user)) {
                // Check the status too, because the release of feature level 3 left guests' payments out of the
                // counter.
                guard payment.record.withheld <= 0, payment.record.status != .processing else {
                    throw DomainError.openPayment
                }
            }
            return { _ in }
        },
        .each("refund-reasons", under: Table.refunds.rows(of:)) { (stored: Stored<Refund>, context) in
            var refund = stored.record
            guard refund.reason != nil, !context.withheld.contains(refund.id) else { return }
            refund.reason = nil
            context.replace(stored, with: refund)
        },
    ]

    private static let debts: [PersonalDataPart] = [
        .export("debtSettlements") { context in
            let page: Page<Stored<DebtSettlement>> =
                try await context.snapshot.records(under: DebtKeys.settlements, context.page)
            let rows = page.items.map(\.record).filter { $0.account.debtor.user == context.user }
                .map { settlement -> ExportValue in
                    [
                        "id": .init(settlement.id), "kind": .text(settlement.kind.name),
                        "money": .init(settlement.money), "reason": .init(settlement.reason),
                        "createdAt": .init(settlement.made),
                    ]
                }
            return (rows, page.next)
        }
    ]

    private static let payouts: [PersonalDataPart] = [
        .export("payouts") { context in
            let (payouts, next) = try await context.snapshot.payouts(by: context.user, after: context.page.after)
            let rows = payouts.map(\.record).map { payout -> ExportValue in
                let event: EventID? = payout.associate == nil ? payout.event : nil
                return [
                    "id": .init(payout.id), "eventId": ExportValue(event),
                    "money": .init(payout.money),
                    "bankAccount": .text(payout.bankAccount), "status": .text(payout.status.name),
                    "reason": .init(payout.reason), "createdAt": .init(payout.made),
                ]
            }
            return (rows, next)
        },
        .begin { user, snapshot in
            let events = try await snapshot.personalEvents(of: user)
            for event in events { try await requireNoFunds(event, snapshot) }
            for event in events { try await requireFulfilledSales(event, snapshot) }
            return { _ in }
        },
        .step("bank-accounts") { context in
            let (payouts, next) = try await context.snapshot.payouts(by: context.user, after: context.cursor)
            for stored in payouts {
                var payout = stored.record
                if payout.status.isUndone {
                    let event = try await context.snapshot.event(payout.event)
                    if payout.associate != nil || event?.isPersonal == true { payout.bankAccount = erasedBankAccount }
                } else {
                    payout.erasedRequester = payout.erasedRequester ?? context.erasure.username
                }
                if payout != stored.record { context.replace(stored, with: payout) }
            }
            return next
        },
    ]

    private static let erasedBankAccount = "[deleted]"

    /// Throws if an event has a date, is not over, and has ticket income that was not refunded or charged back, even if
    /// it was paid out. Its buyers need an organizer who either holds the event, or cancels it and is responsible for
    /// the refunds.
    private static func requireFulfilledSales(_ event: Event, _ snapshot: Snapshot) async throws {
        guard let end = [event.details.overAt, event.withdrawnDate].compactMap(\.self).max(),
            end > snapshot.timestamp.instant
        else { return }
        let held = try await snapshot.balance(of: .eventSales(event.id), event.currency)
        guard try await held + snapshot.salesSpentByOrganizer(of: event.id) > 0 else { return }
        let detail =
            "The event “\(event.details.name)” (\(event.id)) has sold tickets and is not over until \(end). "
            + "Wait until then, or cancel it."
        throw DomainError(.conflict, "unfulfilled-sales", detail)
    }

    /// Throws if a personal event has money, a debt or an unfinished transfer. Only its owner can request a payout.
    private static func requireNoFunds(_ event: Event, _ snapshot: Snapshot) async throws {
        let gifts = try await CauseAccount(event.id, event.currency).available(in: snapshot)
        let total = try await gifts + snapshot.balance(of: .eventSales(event.id), event.currency)
        let name = "The event “\(event.details.name)” (\(event.id))"
        if total < 0 { throw DomainError.debtRemains("\(name) has a debt. Repay it first.") }
        if total > 0 { throw DomainError.balanceRemains("\(name) still holds money. Pay it out or refund it first.") }
        let giftHolds = try await snapshot.homes(of: event.id).all.map { snapshot.holds(at: .cause(event.id), in: $0) }
        for holds in giftHolds + [snapshot.holds(at: .eventSales(event.id))] {
            guard try await holds.isEmpty() else { throw DomainError.openPayment }
        }
        let payouts: [Stored<Payout>] = try await snapshot.allRecords(under: PayoutKeys.payouts(of: event.id))
        if payouts.contains(where: \.record.status.isOpen) { throw DomainError.openPayment }
    }
}

extension ExportValue {
    fileprivate init(_ purpose: Payment.Purpose) {
        self = ["type": .text(purpose.kind.name), "id": .text(String(purpose.id))]
    }
}

extension Snapshot {
    /// Returns the payouts that a user requested among one page of the list of all payouts, and the next cursor.
    fileprivate func payouts(by user: UserID, after cursor: [UInt8]?) async throws -> ([Stored<Payout>], [UInt8]?) {
        let listed = try await page(Payout.byAge, under: PayoutKeys.list, PageRequest(after: cursor))
        return (listed.items.filter { $0.record.requester == user }, listed.next)
    }
}
