internal import DomainAccounts
internal import DomainCore
internal import DomainDonations
internal import DomainGuests
internal import DomainLedger
internal import DomainPayments
internal import KVStore

extension RowBuilder {
    /// - Parameter entries: Entries of the event's donation account, of any kind.
    mutating func gifts(
        _ entries: [EntryPage.Entry],
        of event: EventSummary
    ) async throws(TransactionError) -> [[QueryValue]] {
        let postings = try entries.map { entry throws(TransactionError) in try Posting(entry) }
        let gifts = postings.filter { $0.entry.kind == .donation }
        let donors =
            needs(.donor) ? try await names(of: gifts.map { $0.donor(for: .organizer).map(NamedUser.acting) }) : []
        let guests = needs(.donor) ? try await snapshot.guestNames(of: gifts, for: .organizer) : [:]
        let returned = needs(.returned) ? try await returnedAmounts(of: gifts, to: event) : []
        return rows(for: gifts.indices, of: event) { index, field in
            switch field {
            // The ids of the donation and of its payment encode the donor's home. The transfer's does not.
            case .id: QueryValue(id: gifts[index].transfer)
            case .at: .time(gifts[index].at.instant)
            case .currency: .text(event.currency.code)
            case .amount: .money(gifts[index].entry.money)
            case .returned: .money(Money(returned[index], event.currency))
            case .donor: guests[gifts[index].transfer].map(QueryValue.text) ?? donors[index]
            case .message: QueryValue(text: gifts[index].message(for: .organizer))
            case .source: .text(gifts[index].isByCard ? "card" : "wallet")
            default: .null
            }
        }
    }

    /// Returns what the event has paid back of each gift, including refunds that the gateway has not confirmed yet.
    private mutating func returnedAmounts(
        of gifts: [Posting],
        to event: EventSummary
    ) async throws(TransactionError) -> [Int64] {
        var amounts = [Int64](repeating: 0, count: gifts.count)
        let refunded = try await refundedDonations(of: event)
        let candidates = gifts.indices.compactMap { index -> (index: Int, id: DonationID, donor: UserID)? in
            let (gift, donation) = (gifts[index], gifts[index].entry.reference)
            guard refunded?.contains(donation) ?? true || event.hasChargebacks && gift.isByCard, let payer = gift.payer
            else { return nil }
            return (index, DonationID(donation), payer)
        }
        let donations = try await snapshot.donations(candidates.map { ($0.id, $0.donor) })
        var payments: [(id: PaymentID, payer: UserID)] = []
        if event.hasChargebacks {
            payments = donations.compactMap { stored in stored.record.payment.map { ($0, stored.record.donor) } }
        }
        let chargebacks = try await snapshot.chargebacks(of: payments, borneBy: event.id)
        for (candidate, stored) in zip(candidates, donations) {
            let refunds = stored.record.legs.first { $0.event == event.id }?.refunded ?? 0
            amounts[candidate.index] = refunds + (stored.record.payment.flatMap { chargebacks[$0] } ?? 0)
        }
        return amounts
    }

    /// Returns the ids of the donations that the event has refunded, or nil if there are too many to keep. They save a
    /// read for each of the other gifts.
    private mutating func refundedDonations(of event: EventSummary) async throws(TransactionError) -> Set<UInt64>? {
        guard event.hasRefunds else { return [] }
        if let known = refundedDonations, known.event == event.id { return known.ids }
        var ids: Set<UInt64> = []
        var (count, cursor) = (0, snapshot.allEntries(under: RefundKeys.refunds(of: event.id)))
        while count <= cachedRefunds, let page = try await cursor.nextPage() {
            ids.formUnion(try await snapshot.refunds(listedIn: page.items).map(\.purpose.id))
            count += page.items.count
        }
        refundedDonations = (event.id, count <= cachedRefunds ? ids : nil)
        return refundedDonations?.ids
    }
}

extension Posting {
    fileprivate var isByCard: Bool { if case .wallet = entry.counterpart { false } else { true } }

    /// The donor, even if anonymous. It is needed to find the donation, and must not reach a row.
    fileprivate var payer: UserID? { if case .wallet(let user) = entry.counterpart { user } else { entry.giver } }
}
