import Domain
import DomainHarness
import KVStore
import PaymentSandbox

/// Checks how each charge, its fees and its returns are divided among the events' funds. The expected amounts come from
/// the gateway's records, and the actual ones from the ledger's transfers.
struct PartsAudit {
    let books: CardMoneyAudit.Books
    let sandbox: SandboxWorld
    let node: PaymentNode
    /// See ``EventStaff/approvals``.
    let approvals: [PayoutID: Stored<Payout>]

    /// The money of one payment in one account.
    private struct Part {
        let credit: Stored<Transfer>
        let fees: Int64
        let refunded: Int64
        let chargedBack: Int64

        var gross: Int64 { credit.record.money.amount }
        var returned: Int64 { refunded + chargedBack }
    }

    /// A credit whose fee was certainly unknown until a time.
    private typealias Wait = (credit: Stored<Transfer>, until: Timestamp)

    /// - Returns: Figures for coverage.
    func run() async throws -> [(name: String, count: Int)] {
        var seen: [String] = []
        var waits: [Wait] = []
        for payment in books.payments {
            guard let charge = books.charges.first(where: { $0.intent.id == payment.intent }) else { continue }
            let parts = try await parts(of: payment)
            let kind = payment.giftPart == nil ? "charges" : "two-part charges"
            guard !parts.isEmpty else {
                if payment.giftPart != nil { seen.append("two-part charges that came too late") }
                continue
            }
            let credited = parts.reduce(0) { $0 + $1.gross }
            try require(credited == charge.intent.amount, "payment \(payment.id) has credited \(credited)")
            try checkFees(parts, of: payment, charge)
            let cause = try await checkReturns(parts, of: payment, charge)
            if let cause { seen.append("\(kind) with one \(cause)") }
            try await checkGift(parts, of: payment)
            guard payment.recipientsBearFees else { continue }
            seen.append("\(kind) with deducted fees")
            if charge.disputes.contains(where: { $0.status == .won }) { seen.append("returned fees") }
            guard let time = earliestReport(ofConvertedFeeOf: charge) else { continue }
            seen.append("converted fees")
            waits += parts.map { ($0.credit, time) }
        }
        for event in books.events { try await checkFunds(of: event.record.id) }
        return seen.map { ($0, 1) } + [("payouts while a fee was unknown", try checkPayouts(waits))]
    }

    private func require(_ holds: Bool, _ reason: @autoclosure () -> String) throws {
        if !holds { throw CardMoneyAudit.Violation(reason: reason()) }
    }

    /// Returns the net amount that the selected transfers have taken from an account.
    private func outflow(of account: LedgerAccount, where isCounted: (Transfer) -> Bool) -> Int64 {
        books.transfers.map(\.record).filter(isCounted).reduce(0) { sum, transfer in
            sum + transfer.money.amount * (transfer.debit == account ? 1 : transfer.credit == account ? -1 : 0)
        }
    }

    private func parts(of payment: Payment) async throws -> [Part] {
        let refunds = try await node.database.snapshot().refunds(to: payment.payer).collect().map(\.record)
        let references = [payment.id.rawValue] + refunds.filter { $0.payment == payment.id }.map(\.id.rawValue)
        let credits = books.transfers.filter {
            [.donation, .ticketSale].contains($0.record.kind)
                && [payment.purpose.id, payment.donationID].contains($0.record.reference)
        }
        return credits.map { credit in
            func taken(_ kinds: Transfer.Kind...) -> Int64 {
                outflow(of: credit.record.credit) { kinds.contains($0.kind) && references.contains($0.reference) }
            }
            return Part(
                credit: credit,
                fees: taken(.gatewayFee),
                refunded: taken(.refund),
                chargedBack: taken(.dispute, .disputeWon)
            )
        }
    }

    /// Returns whether each part has its share of a total, with less than one minor unit of error for each division.
    private func isProportional(_ parts: [Part], _ amount: (Part) -> Int64, total: Int64, divisions: Int) -> Bool {
        let paid = parts.reduce(0) { $0 + $1.gross }
        return parts.map(amount).reduce(0, +) == total
            && parts.allSatisfy { abs(amount($0) * paid - total * $0.gross) < Int64(divisions) * paid }
    }

    // MARK: Fees

    private func checkFees(_ parts: [Part], of payment: Payment, _ charge: CardMoneyAudit.Charge) throws {
        guard let settled = charge.intent.transaction else { return try require(false, "a charge is not settled") }
        let movements = books.transactions.filter { transaction in
            if case .dispute(let id) = transaction.source { charge.disputes.contains { $0.id == id } } else { false }
        }
        var total: Int64 = 0
        for transaction in [settled] + movements where payment.recipientsBearFees {
            if transaction.currency == charge.intent.currency {
                total += transaction.fee
            } else if transaction.currency == settled.currency {
                total += Int64((Double(transaction.fee * charge.intent.amount) / Double(settled.amount)).rounded())
            }
        }
        try require(
            isProportional(parts, \.fees, total: total, divisions: 1 + movements.count),
            "fees of \(total) for payment \(payment.id) are divided as \(parts.map(\.fees)) over \(parts.map(\.gross))"
        )
    }

    /// Only reconciliation learns of a converted fee. Its transfer names no payment, so this takes the first that fits.
    private func earliestReport(ofConvertedFeeOf charge: CardMoneyAudit.Charge) -> Timestamp? {
        guard let settled = charge.intent.transaction, settled.currency != charge.intent.currency else { return nil }
        let fitting = books.transfers.filter { stored in
            let transfer = stored.record
            return transfer.kind == .gatewayFee && transfer.money.currency.code == settled.currency
                && transfer.money.amount == settled.fee
        }
        return fitting.map(\.version).min()
    }

    /// A payout leaves behind the money that arrived before its request, and whose fee was still unknown. An approved
    /// payout is paid even if a chargeback or a refund has taken that money since, so such debits do not count.
    ///
    /// - Returns: The number of payout transfers for which there was such money.
    private func checkPayouts(_ waits: [Wait]) throws -> Int {
        try books.transfers.count { stored in
            let payout = stored.record
            guard payout.kind == .payout, let event = payout.debit.event, let begun = payout.begun else { return false }
            let waiting = waits.filter {
                $0.credit.record.credit.event == event && $0.credit.version.instant < begun && stored.version < $0.until
            }
            let amount = waiting.reduce(0) { $0 + $1.credit.record.money.amount }
            let approved = approvals[PayoutID(payout.reference)]?.version ?? stored.version
            let takenSince = books.transfers.filter {
                $0.record.debit.event == event && $0.record.kind != .payout && approved < $0.version
                    && $0.version <= stored.version
            }
            let balance = books.balance(of: [.cause(event), .eventSales(event)], at: stored.version)
            let left = takenSince.reduce(balance) { $0 + $1.record.money.amount }
            try require(left >= amount, "payout \(payout.reference) left \(left), while \(amount) waited for fees")
            return amount > 0
        }
    }

    /// Nothing stays reserved, and fees lower neither the income nor the amount raised.
    private func checkFunds(of event: EventID) async throws {
        let balance = try await node.refunds.balance(of: event, for: EventStaff.admin, isPrivileged: true)
        for (account, funds) in [(LedgerAccount.cause(event), balance.gifts), (.eventSales(event), balance.sales)] {
            let income = -outflow(of: account) { $0.kind == .donation || $0.kind == .ticketSale }
            try require(funds.received == income, "\(account) has received \(income), and shows \(funds.received)")
            try require(funds.awaitingFees == 0, "\(funds.awaitingFees) of \(account) still wait for fees")
        }
        let raised = try await node.registry[Causes.self].totals(of: event).raised.amount
        let kept = -outflow(of: .cause(event)) { $0.label == nil && $0.kind != .payout && $0.kind != .gatewayFee }
        try require(raised == kept, "event \(event) has raised \(kept), and shows \(raised)")
    }

    // MARK: Returns

    /// No part returns more than it got. A payment's only dispute or dashboard refund is divided in proportion,
    /// unless it equals exactly one of the parts for tickets and a gift.
    ///
    /// - Returns: The kind of that only return, if there is one.
    private func checkReturns(
        _ parts: [Part],
        of payment: Payment,
        _ charge: CardMoneyAudit.Charge
    ) async throws -> String? {
        let facts = """
            the parts \(parts.map(\.gross)) of payment \(payment.id) have refunded \(parts.map(\.refunded)) and \
            charged back \(parts.map(\.chargedBack)); the gateway has refunded \(charge.intent.refunded), and has \
            disputes of \(charge.disputes.map(\.amount)) of which \(charge.disputes.map(\.returned)) came back
            """
        try require(parts.allSatisfy { (0...$0.gross).contains($0.returned) }, facts)
        let refunds = sandbox.with { $0.refunds(of: charge.intent.id, at: 0) }
        guard refunds.count + charge.disputes.count == 1, payment.refunded == charge.intent.refunded,
            refunds.allSatisfy({ $0.metadata["refund"] == nil && $0.failure == nil }), charge.returned > 0
        else { return nil }
        // A refund that Gala began is a second return even if the gateway refused it, because it had claimed a share.
        let booked = try await node.database.snapshot().refunds(to: payment.payer).collect().map(\.record)
        let hasRefusedRefund = booked.contains { $0.payment == payment.id && !$0.isExternal }
        if hasRefusedRefund, !refunds.isEmpty { return nil }
        let withdrawn = charge.disputes.first?.amount ?? charge.returned
        let matches = parts.filter { $0.gross == withdrawn }
        var isExact = payment.giftPart != nil && matches.count == 1
        if isExact, matches[0].credit.record.kind == .donation {
            let id = ReservationID(payment.purpose.id)
            let sale = try await node.tickets.reservations.reservation(id, for: payment.payer).reservation
            let ended = Set(sale.refunds.flatMap(\.tickets))
            func isPrice(of prices: some Sequence<Int64>) -> Bool {
                prices.reduce(Set<Int64>([0])) { sums, price in sums.union(sums.map { $0 + price }) }.contains(
                    withdrawn
                )
            }
            if isPrice(of: sale.pricesOfTickets.filter { !ended.contains($0.key) }.values) {
                isExact = false
            } else if isPrice(of: sale.pricesOfTickets.values) {
                // The tickets with this price may have ended before or after the return.
                isExact = matches[0].returned == charge.returned
            }
        }
        if isExact {
            try require(matches[0].returned == charge.returned, "not booked to the part that it equals: \(facts)")
        } else {
            let isDivided = isProportional(parts, \.returned, total: charge.returned, divisions: 2)
            try require(isDivided, "not in proportion: \(facts)")
        }
        return refunds.isEmpty ? "dispute" : "dashboard refund"
    }

    /// A donation shows its own returns and fees, and not those of the tickets.
    private func checkGift(_ parts: [Part], of payment: Payment) async throws {
        guard let id = payment.donationID else { return }
        let donation = try await node.donations.donation(DonationID(id), for: payment.payer, isPrivileged: false).record
        let money = try await node.database.snapshot().money(of: [donation])
        for leg in donation.legs {
            let part = parts.first { $0.credit.record.id == leg.transfer }
            let read = money[leg.transfer]
            let shown = [leg.refunded, leg.disputed, read?.refunded, read?.chargedBack, read?.fee]
            let booked = [part?.refunded, part?.chargedBack, part?.refunded, part?.chargedBack, part?.fees]
            try require(shown == booked, "gift \(leg.transfer) shows \(shown), and the ledger has \(booked)")
        }
    }
}
