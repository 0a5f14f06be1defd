package import DomainCore
import DomainDonations
package import DomainLedger
import DomainPayments
package import KVStore

/// Reads an organization's gifts in bulk, for queries.
///
/// A ledger entry has most columns of a report, and reading the donation of each entry would take several times as
/// long. The scan therefore uses its ``GiftReader`` only for the gifts that need more than their entry.
package actor GiftScan {
    /// What the caller uses beyond a gift's id, amount, method and message.
    package struct Needs: Sendable {
        package var details: GiftDetails = []
        /// The sums of refunds and chargebacks.
        package var returned = false
        /// The time and the day of the gift. A card gift's entry has only the time of its settlement.
        package var dates = false
        /// Any other member of ``ReceivedGift``. The scan must then read every donation.
        package var records = false

        package init() {}
    }

    /// Which gifts of an event may have refunds or chargebacks.
    private struct Returns {
        let event: EventID
        /// The ids of the refunded donations; nil if there are too many to keep.
        var refunded: Set<UInt64>? = []
        var hasChargebacks = false
    }

    private static let maxCachedDonors = 50_000

    private let reader: GiftReader
    private let needs: Needs
    private let cachedRefunds: Int
    private var returns: Returns?
    /// For each account, the donor of its gifts that staff have not moved. The consent is copied from one of these
    /// gifts.
    private var donors: [UserID: ListedDonor] = [:]
    /// The keys of the gifts that staff have moved to another donor; nil until they are read.
    private var moves: Set<[UInt8]>?

    /// - Parameter cachedRefunds: The maximum number of an event's refunds to keep in memory.
    package init(
        of organization: OrganizationID,
        in snapshot: Snapshot,
        _ needs: Needs,
        receipts: (any GiftReceiptProvider.Type)?,
        cachedRefunds: Int
    ) async throws {
        reader = try await GiftReader(of: organization, in: snapshot, details: needs.details, receipts: receipts)
        self.needs = needs
        self.cachedRefunds = cachedRefunds
    }

    /// The prefix of an organization's offline gifts, whose keys end in their ids.
    package static func offlineGifts(of organization: OrganizationID) -> DomainKey {
        DonorKeys.rows(.offlineGifts, of: organization)
    }

    package func gifts(of offline: [OfflineGift]) async throws -> [ReceivedGift] { try await reader.gifts(of: offline) }

    package func gifts(withIDs ids: [UInt64]) async throws -> [ReceivedGift] { try await reader.gifts(withIDs: ids) }

    /// Returns a gift for each of an event's entries, which must be donations.
    package func gifts(of postings: [Posting], to event: EventID) async throws -> [ReceivedGift] {
        if needs.records || !needs.details.isSubset(of: .donor) { return try await reader.gifts(of: postings) }
        let returns = try await returns(of: event)
        let cause = reader.causes[event] ?? ""
        var gifts = postings.map { ReceivedGift($0, to: event, cause: cause, in: reader.zone) }
        let accounts = try await accounts(behind: postings)
        if donors.count > Self.maxCachedDonors { donors.removeAll(keepingCapacity: true) }
        for (index, account) in accounts.enumerated() { gifts[index].donor = account.flatMap { donors[$0] } }
        let incomplete = postings.indices.filter { index in
            let entry = postings[index].entry
            if needs.details.contains(.donor), !entry.isAnonymous, gifts[index].donor == nil { return true }
            if needs.dates, postings[index].isByCard { return true }
            return returns.refunded?.contains(entry.reference) ?? true
                || returns.hasChargebacks && postings[index].isByCard
        }
        for (index, gift) in zip(incomplete, try await reader.gifts(of: incomplete.map { postings[$0] })) {
            gifts[index] = gift
            if let account = accounts[index] { donors[account] = gift.donor }
        }
        return gifts
    }

    /// Returns the account that determines each gift's donor. The result is nil for a moved gift, and for a guest,
    /// whose donor depends on the name that they typed.
    private func accounts(behind postings: [Posting]) async throws -> [UserID?] {
        guard needs.details.contains(.donor) else { return postings.map { _ in nil } }
        if moves == nil {
            let list = DonorKeys.rows(.movedGifts, of: reader.organization)
            moves = Set(try await reader.snapshot.allEntries(under: list).collect().map(\.key))
        }
        let moved = moves ?? []
        return postings.map { posting in
            guard let user = posting.donor(for: .organizer), !user.isGuest,
                moved.isEmpty || !moved.contains(MovedGift.key(posting.transfer, of: reader.organization).bytes)
            else { return nil }
            return user
        }
    }

    private func returns(of event: EventID) async throws -> Returns {
        if let returns, returns.event == event { return returns }
        var found = Returns(event: event)
        guard needs.returned else { return found }
        let snapshot = reader.snapshot
        let spent = try await snapshot.counters(
            [.refunded, .disputed].map { EventFunds.spent($0, from: .gifts, of: event) }
        )
        found.hasChargebacks = spent[1] != 0
        var count = 0
        var cursor = snapshot.allEntries(under: RefundKeys.refunds(of: event))
        while spent[0] != 0, count <= cachedRefunds, let page = try await cursor.nextPage() {
            let donations = try await snapshot.refunds(listedIn: page.items).map(\.purpose.id)
            found.refunded?.formUnion(donations)
            count += page.items.count
        }
        if count > cachedRefunds { found.refunded = nil }
        returns = found
        return found
    }
}
