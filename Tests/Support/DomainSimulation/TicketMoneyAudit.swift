import Domain
import DomainHarness
import KVStore
import PaymentSandbox

/// Compares what each buyer has got back with the tickets that they have lost. The amounts come from the gateway's
/// records and the wallet's entries, and not from the reservation.
struct TicketMoneyAudit: Sendable {
    let sandbox: SandboxWorld
    let node: PaymentNode

    /// Returns the first violation, or nil. Every dispute must have been decided.
    func violation(among users: [UserID]) async throws -> String? {
        for user in users {
            let entries = try await MoneyNode.everything { try await node.wallets.entries(of: user, $0) }.map(\.entry)
            let refunds = try await node.database.snapshot().refunds(to: user).collect().map(\.record)
            let own = try await MoneyNode.everything { try await node.tickets.reservations.list(of: user, $0) }
            for listed in own.map(\.reservation) where listed.total.amount > 0 && !listed.tickets.isEmpty {
                let shown = try await node.tickets.reservations.reservation(listed.id, for: user)
                let received = received(by: shown, refunds, entries)
                if let reason = try await violation(of: shown, received: received) {
                    return "reservation \(listed.id) of \(listed.total.amount) has returned \(received): \(reason)"
                }
            }
        }
        return nil
    }

    /// Returns the amount that has gone back to the card and the wallet, including that for an added gift.
    private func received(by shown: VisibleReservation, _ refunds: [Refund], _ entries: [LedgerEntry]) -> Int64 {
        let reservation = shown.reservation
        let own = refunds.filter { refund in
            refund.payment == reservation.payment
                && (refund.payment != nil || refund.purpose.id == reservation.id.rawValue)
        }
        let references = own.map(\.id.rawValue) + [reservation.payment?.rawValue].compactMap(\.self)
        let toWallet = entries.filter { references.contains($0.reference) }.reduce(0) { $0 + $1.money.amount }
        guard reservation.payment != nil, let intent = shown.payment?.intent else { return toWallet }
        let refunded = sandbox.charges().first { $0.id == intent }?.refunded ?? 0
        let disputes = sandbox.with { $0.disputes(of: intent, at: 0) }
        return disputes.reduce(toWallet + refunded) { $0 + $1.amount - $1.returned }
    }

    private func violation(of shown: VisibleReservation, received: Int64) async throws -> String? {
        let reservation = shown.reservation
        let gift = reservation.addedGift ?? 0
        if received > reservation.total.amount + gift { return "the buyer has got more than they paid" }
        let decisions = reservation.refunds.filter { $0.reason == TicketChanges.decision }
        let decided = decisions.flatMap(\.tickets)
        let lost = (shown.tickets ?? []).map(\.ticket).count { !$0.isLive && !decided.contains($0.id) }
        let keptGift = try await node.database.snapshot().keptGift(of: reservation)?.amount ?? 0
        if received - (gift - keptGift) < Int64(lost) * TicketWorkload.price {
            return "\(lost) tickets are lost without their price or a decision"
        }
        return repeatedRefund(of: shown).map { "refund \($0) pays a ticket again" }
    }

    /// Returns a default refund that has not deducted the money that went back earlier without a ticket.
    private func repeatedRefund(of shown: VisibleReservation) -> RefundID? {
        let reservation = shown.reservation
        let cancelled = (shown.tickets ?? []).map(\.ticket).filter { $0.status == .cancelled }.map(\.id)
        var advance: Int64 = 0
        var refunded: Int64 = 0
        var priceOfEnded: Int64 = 0
        for refund in reservation.refunds {
            let price = Int64(refund.tickets.count) * TicketWorkload.price
            advance = max(0, advance + refund.amount - price)
            refunded += refund.amount
            priceOfEnded += price
            let isDefault = refund.reason == nil && !refund.tickets.isEmpty
            guard isDefault, refund.amount > 0 else { continue }
            // A cancellation, and a dashboard refund of all the rest, also return what the organizer has kept.
            let returnsRest = refunded == reservation.total.amount || refund.tickets.contains(where: cancelled.contains)
            if returnsRest ? refunded > priceOfEnded : advance > 0 { return refund.id }
        }
        return nil
    }
}
