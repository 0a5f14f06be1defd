import DomainCore
import DomainDonations
package import DomainLedger
import DomainPayments
import DomainTickets
package import KVStore

/// The fields by which a transfer refers to its gift, reservation, refund, payment or payout.
package struct TransferOrigin: Hashable, Sendable {
    let id: TransferID
    let kind: Transfer.Kind
    let label: Transfer.Label?
    let reference: UInt64
    let payer: UserID?
    /// The event's account or, if neither side belongs to an event, the credited account.
    package let account: LedgerAccount

    package init(_ transfer: Transfer) {
        id = transfer.id
        kind = transfer.kind
        label = transfer.label
        reference = transfer.reference
        payer = transfer.payer
        account = transfer.debit.event == nil ? transfer.credit : transfer.debit
    }

    init(_ posting: Posting, at account: LedgerAccount) {
        let entry = posting.entry
        id = posting.transfer
        kind = entry.kind
        label = entry.label
        reference = entry.reference
        payer = if case .wallet(let user) = entry.counterpart { user } else { entry.giver }
        self.account = account
    }

    var fund: Fund { Fund(of: account) }
}

extension Fund {
    init(of account: LedgerAccount) { self = if case .eventSales = account { .sales } else { .gifts } }
}

/// The ids and references by which a transfer is found in other records. None of them changes once the transfer is
/// posted.
package struct TransferReferences: Sendable {
    /// The id of the gift's transaction, the reservation or the payout.
    package var subject: UInt64?
    package var method: String?
    /// Nil for an anonymous gift.
    package var gatewayID: String?
    package var bankReference: String?
}

/// What a payer has paid for.
private struct Purchase {
    let payer: UserID
    var donation: DonationID?
    var reservation: ReservationID?
    var payment: PaymentID?

    init(_ purpose: Payment.Purpose, by payer: UserID, with payment: PaymentID? = nil) {
        self.payer = payer
        self.payment = payment
        if purpose.kind == .donation { donation = DonationID(purpose.id) }
        if purpose.kind == .reservation { reservation = ReservationID(purpose.id) }
    }

    init(_ payment: Payment) {
        self.init(payment.purpose, by: payment.payer, with: payment.id)
        donation = payment.donationID.map { DonationID($0) }
    }
}

extension Snapshot {
    /// Returns the references of each transfer.
    package func references(of origins: [TransferOrigin]) async throws -> [TransferReferences] {
        let purchases = try await purchases(of: origins)
        var found = origins.map { _ in TransferReferences() }
        var charged: [(index: Int, id: PaymentID, payer: UserID)] = []
        for (index, (reservation, donation)) in try await records(of: purchases).enumerated() {
            let origin = origins[index]
            let paid = reservation?.onlinePayments.first {
                $0.transfer == origin.id || $0.payment == purchases[index]?.payment
            }
            let credits = [paid.flatMap { reservation?.credit(of: $0) }].compactMap(\.self) + (donation?.credits ?? [])
            let credit = credits.first { $0.event == origin.account.event && $0.fund == origin.fund }
            let payment = credit.flatMap { $0.fund == .sales ? paid?.payment : donation?.payment }
            if let credit {
                let method = credit.fund == .sales ? paid?.gatewayMethod : donation?.gatewayMethod
                found[index].subject = credit.subject
                found[index].method = payment == nil ? "wallet" : method?.name ?? "card"
            }
            let isAnonymous = credit?.isAnonymous ?? donation?.isAnonymous ?? false
            if !isAnonymous, let purchase = purchases[index], let id = purchase.payment ?? payment {
                charged.append((index, id, purchase.payer))
            }
        }
        for (charge, payment) in zip(charged, try await payments(charged.map { ($0.id, $0.payer) })) {
            found[charge.index].gatewayID = payment.record.intent
        }
        let payouts = try await payouts(withIDs: origins.references(of: [.payout]))
        for (index, origin) in origins.enumerated() where origin.kind == .payout {
            let payout = payouts.first { $0.id.rawValue == origin.reference }
            found[index].subject = payout?.id.rawValue
            found[index].bankReference = payout?.bankReference
            if origin.label == .settlement { found[index].gatewayID = try await gatewayPayoutID(bookedBy: origin.id) }
        }
        return found
    }

    private func purchases(of origins: [TransferOrigin]) async throws -> [Purchase?] {
        var known: [UInt64: Purchase] = [:]
        for refund in try await refunds(withIDs: origins.references(of: [.refund])) {
            known[refund.id.rawValue] = Purchase(refund.purpose, by: refund.payer, with: refund.payment)
        }
        for payment in try await payments(
            withIDs: origins.references(of: [.gatewayFee, .dispute, .disputeWon, .unmatched])
        ) {
            known[payment.id.rawValue] = Purchase(payment)
        }
        let topUps = origins.compactMap { origin -> (TransferID, UserID)? in
            if origin.kind == .topUp, case .wallet(let user) = origin.account { (origin.id, user) } else { nil }
        }
        for ((id, user), payment) in zip(topUps, try await paymentIDs(ofTopUps: topUps)) {
            known[id.rawValue] = Purchase(.init(.topUp, id), by: user, with: payment)
        }
        return origins.map { origin in
            switch (origin.kind, origin.label, origin.payer) {
            case (.donation, nil, let payer?): Purchase(.init(.donation, id: origin.reference), by: payer)
            case (.ticketSale, nil, let payer?): Purchase(.init(.reservation, id: origin.reference), by: payer)
            default: known[origin.reference]
            }
        }
    }

    private func records(of purchases: [Purchase?]) async throws -> [(Reservation?, Donation?)] {
        let all = purchases.compactMap(\.self)
        var donations = try await donations(all.compactMap { each in each.donation.map { ($0, each.payer) } })[...]
        var reservations = try await reservations(
            withIDs: all.compactMap { each in each.reservation.map { ($0, each.payer) } }
        )[...]
        return purchases.map { purchase in
            let reservation = purchase?.reservation == nil ? nil : reservations.removeFirst()
            return (reservation, purchase?.donation == nil ? nil : donations.removeFirst().record)
        }
    }
}

extension [TransferOrigin] {
    fileprivate func references<ID: Identifier>(of kinds: [Transfer.Kind]) -> [ID] {
        filter { kinds.contains($0.kind) }.compactMap { ID(checking: $0.reference) }
    }
}
