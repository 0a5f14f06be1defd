import DomainAccounts
import DomainCalendar
package import DomainCore
import DomainDonations
import DomainPayments
import DomainRecurringGifts
package import KVStore

/// The members of a ``ReceivedGift`` that cost further reads.
package struct GiftDetails: OptionSet, Sendable {
    package let rawValue: Int

    package init(rawValue: Int) { self.rawValue = rawValue }

    /// The donor, and the status of a recurring gift.
    package static let donor = GiftDetails(rawValue: 1)
    /// The gateway's fee and id, and the whole charge.
    package static let payment = GiftDetails(rawValue: 2)
    /// The dates and states of refunds and chargebacks. The sums of both are read even without this option.
    package static let returns = GiftDetails(rawValue: 4)
    package static let receipt = GiftDetails(rawValue: 8)
    package static let publicName = GiftDetails(rawValue: 16)
    package static let all: GiftDetails = [.donor, .payment, .returns, .receipt, .publicName]
}

/// The capability that numbers the receipts of gifts. It is never called for an anonymous donation.
package protocol GiftReceiptProvider: Capability {
    /// Returns the number of each gift's current receipt, or nil if it has none.
    static func receiptNumbers(
        of gifts: [ReceivedGift],
        of organization: OrganizationID,
        in snapshot: Snapshot
    ) async throws -> [String?]

    /// Returns the ids of the gifts on a receipt.
    static func gifts(
        withReceiptNumber typed: String,
        of organization: OrganizationID,
        in snapshot: Snapshot
    ) async throws -> [UInt64]

    /// Returns the members that a donor record's export has for the documents which name that donor.
    ///
    /// - Parameter gifts: The record's gifts.
    static func exportedDocuments(
        of record: DonorRecord,
        gifts: [ReceivedGift],
        in snapshot: Snapshot
    ) async throws -> [(name: String, value: ExportValue)]

    /// Reads the organization's Gift Aid declarations once. Returns nil if it has none.
    static func giftAidLookup(of organization: OrganizationID, in snapshot: Snapshot) async throws -> GiftAidLookup?
}

/// Returns the ids of those gifts that a declaration covers, and that staff have not excluded.
package typealias GiftAidLookup = @Sendable ([ReceivedGift]) async throws -> Set<UInt64>

extension ServiceRegistry {
    package var giftReceipts: (any GiftReceiptProvider.Type)? {
        capabilities.compactMap { $0 as? any GiftReceiptProvider.Type }.first
    }
}

extension GiftReader {
    /// Adds the details, in a few batched reads.
    func completed(_ rows: [ReceivedGift]) async throws -> [ReceivedGift] {
        if rows.isEmpty { return [] }
        var gifts = rows
        if details.isDisjoint(with: [.payment, .returns]) {
            try await addChargebacks(to: &gifts)
        } else {
            try await addMoney(to: &gifts)
        }
        if details.contains(.donor) {
            try await addDonors(to: &gifts)
            try await addRecurring(to: &gifts)
        }
        if details.contains(.publicName) { try await addPublicNames(to: &gifts) }
        if details.contains(.receipt), let receipts {
            let known = gifts.indices.filter { !gifts[$0].isAnonymous || gifts[$0].source == .offline }
            let numbers = try await receipts.receiptNumbers(of: known.map { gifts[$0] }, of: organization, in: snapshot)
            for (index, number) in zip(known, numbers) { gifts[index].receiptNumber = number }
        }
        return gifts
    }

    func addDonors(to gifts: inout [ReceivedGift], where isWanted: (ReceivedGift) -> Bool = { _ in true }) async throws
    {
        var missing = gifts.indices.filter { gifts[$0].donor == nil && !gifts[$0].isAnonymous && isWanted(gifts[$0]) }
        if let offlineDonors {
            let cached = await offlineDonors.donors(of: missing.map { gifts[$0].record?.contact })
            for (index, donor) in zip(missing, cached) { gifts[index].donor = donor }
            missing.removeAll { gifts[$0].donor != nil }
        }
        if missing.isEmpty { return }
        let records = missing.compactMap { gifts[$0].record }
        let donors = try await snapshot.listedDonors(of: records, in: organization)
        for (index, donor) in zip(missing, donors) { gifts[index].donor = donor }
        await offlineDonors?.remember(donors, of: records.map(\.contact))
    }

    private func addRecurring(to gifts: inout [ReceivedGift]) async throws {
        let statuses = try await snapshot.recurringStatuses(of: gifts.compactMap(\.namedDonation))
        for index in gifts.indices {
            gifts[index].recurring = gifts[index].namedDonation?.recurringGift.flatMap { statuses[$0] }
        }
    }

    /// Adds the names that may be shown in public. An online donor has agreed to show the name that they gave, not a
    /// name that the organization has recorded.
    private func addPublicNames(to gifts: inout [ReceivedGift]) async throws {
        let names = try await snapshot.publicNames(of: gifts.compactMap(\.namedDonation))
        try await addDonors(to: &gifts) { $0.offline?.showsName == true }
        let accounts = gifts.map { gift -> UserID? in
            guard gift.offline?.showsName == true, let donor = gift.donor, donor.kind != .contact else { return nil }
            return DonorID(donor.id).user
        }
        let blocked = try await snapshot.blocked(among: accounts.compactMap(\.self))
        for (index, gift) in gifts.enumerated() where accounts[index].map(blocked.contains) != true {
            gifts[index].publicName = gift.offline?.showsName == true ? gift.donor?.name : names[TransferID(gift.id)]
        }
    }

    private func addMoney(to gifts: inout [ReceivedGift]) async throws {
        var seen: Set<DonationID> = []
        let parts = try await snapshot.money(of: gifts.compactMap(\.online).filter { seen.insert($0.id).inserted })
        for index in gifts.indices {
            guard let part = parts[TransferID(gifts[index].id)] else { continue }
            gifts[index].fee = part.gatewayFee
            gifts[index].chargedBack = part.chargedBack
            gifts[index].absorbed = part.absorbed
            gifts[index].charge = part.chargeTotal
            gifts[index].gatewayID = gifts[index].isAnonymous ? nil : part.gatewayID
            gifts[index].returns = part.returns.map {
                GiftReturn(
                    kind: $0.refund == nil ? .chargeback : .refund,
                    date: zone.date(at: $0.at),
                    amount: $0.amount,
                    isOwed: $0.isOwed
                )
            }
        }
    }

    /// Reads the disputes, because donations from below feature level 3 do not record them.
    private func addChargebacks(to gifts: inout [ReceivedGift]) async throws {
        let cards = gifts.indices.filter { gifts[$0].online?.payment != nil }
        for (event, own) in Dictionary(grouping: cards, by: { gifts[$0].event }).sorted(by: { $0.key < $1.key }) {
            let payments = own.compactMap { gifts[$0].online }.compactMap { donation in
                donation.payment.map { (id: $0, payer: donation.donor) }
            }
            let amounts = try await snapshot.chargebacks(of: payments, borneBy: event, from: .gifts)
            for (index, payment) in zip(own, payments) { gifts[index].chargedBack = amounts[payment.id] ?? 0 }
        }
    }
}
