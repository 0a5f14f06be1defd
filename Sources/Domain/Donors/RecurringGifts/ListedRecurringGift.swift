package import DomainCalendar
package import DomainCore
import DomainDonations
package import DomainRecurringGifts
package import KVStore

/// An organization's part of a recurring gift, with the numbers and the donor that its staff may see.
///
/// Staff know a recurring gift by the id of any of its transactions, because its own id would narrow down an anonymous
/// donor.
package struct ListedRecurringGift: Sendable {
    package let gift: ReceivedRecurringGift
    /// The latest transaction that the organization has received from it.
    package let transaction: TransferID
    package let lastPaidAt: Instant
    /// Nil if the gift is anonymous.
    package let donor: ListedDonor?
    /// The organization's time zone.
    package let zone: NamedTimeZone
}

/// The figures of some recurring gifts.
package struct RecurringGiftTotals: Sendable {
    /// The number of gifts with a share that is being charged.
    package private(set) var charged = 0
    /// The number of gifts that need attention.
    package private(set) var lapsed = 0
    /// The income to expect in a year.
    package private(set) var yearly = DonorSums()

    package init(_ gifts: [ReceivedRecurringGift]) {
        for gift in gifts {
            if gift.shares.contains(where: \.state.isCharged) { charged += 1 }
            if gift.state.status == .lapsed { lapsed += 1 }
            yearly.add(gift.yearly)
        }
    }
}

extension Snapshot {
    /// Adds the latest transaction and the donor to each gift. It checks no permission.
    package func listed(
        _ gifts: [ReceivedRecurringGift],
        of organization: OrganizationID
    ) async throws -> [ListedRecurringGift] {
        if gifts.isEmpty { return [] }
        var latest: [(stored: Stored<Donation>, leg: Donation.Leg)] = []
        for (gift, last) in zip(
            gifts,
            try await donations(gifts.map { ($0.record.lastDonation, $0.record.gift.donor) })
        ) {
            latest.append(try await latestPayment(of: gift, last: last))
        }
        let donors = try await listedDonors(of: latest.map { .online($0.stored, $0.leg) }, in: organization)
        let zone = try await DonorReader(of: organization, in: self).zone()
        return gifts.indices.map { index in
            ListedRecurringGift(
                gift: gifts[index],
                transaction: latest[index].leg.transfer,
                lastPaidAt: latest[index].stored.paidAt,
                donor: donors[index],
                zone: zone
            )
        }
    }

    /// Searches the donor's history if the last donation was not paid, or has skipped the organization's shares.
    private func latestPayment(
        of gift: ReceivedRecurringGift,
        last: Stored<Donation>
    ) async throws -> (stored: Stored<Donation>, leg: Donation.Leg) {
        func leg(in donation: Donation) -> Donation.Leg? {
            guard donation.recurringGift == gift.record.id, donation.status == .succeeded else { return nil }
            return donation.legs.first { leg in gift.shares.contains { $0.event == leg.event } }
        }
        if let leg = leg(in: last.record) { return (last, leg) }
        let history = ListCursor(pageSize: PageRequest.usualLimit) {
            try await donations(of: gift.record.gift.donor, $0)
        }
        for try await stored in history {
            if let leg = leg(in: stored.record) { return (stored, leg) }
        }
        throw RecordError("a running recurring gift has no paid donation")
    }
}
