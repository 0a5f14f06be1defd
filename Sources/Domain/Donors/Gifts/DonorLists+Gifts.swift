import DomainAccounts
package import DomainCore
import DomainNotifications
import KVStore

extension DonorLists {
    /// The maximum number of gifts that ``sum(of:_:for:)`` reads.
    private static let maxSummed = 2_000

    /// Returns a page of gifts, latest first. A filtered page may be short or empty and still have a next page.
    package func gifts(
        of organization: OrganizationID,
        _ filter: ReceivedGiftFilter,
        _ page: PageRequest,
        for user: UserID
    ) async throws -> Page<ReceivedGift> {
        try await withCurrentConsent(reader(of: organization, filter, for: user), filter, page)
    }

    /// Creates the reader of an export of gifts, given the source of memory for its cache of donors.
    package typealias GiftExport = @Sendable (@escaping OfflineDonorCache.Reserve) -> Export<ReceivedGift>

    /// Logs an export whose pages are all from one snapshot.
    package func exportGifts(
        of organization: OrganizationID,
        _ filter: ReceivedGiftFilter,
        for user: UserID
    ) async throws -> GiftExport {
        let uncached = try await reader(of: organization, filter, for: user)
        try await context.services.recordSensitive(.giftsExported, by: user, for: organization, event: filter.event)
        let giftAid = try await receipts?.giftAidLookup(of: organization, in: uncached.snapshot)
        return { reserve in
            var reader = uncached
            reader.offlineDonors = OfflineDonorCache(reserving: reserve)
            return { [reader] cursor in
                let page = try await withCurrentConsent(reader, filter, PageRequest(limit: 500, after: cursor))
                guard let covered = try await giftAid?(page.items) else { return page }
                return page.map { gift in
                    var gift = gift
                    gift.hasGiftAid = covered.contains(gift.id)
                    return gift
                }
            }
        }
    }

    /// Returns the sum of the net amounts, or nil if there are too many gifts for a waiting caller.
    package func sum(
        of organization: OrganizationID,
        _ filter: ReceivedGiftFilter,
        for user: UserID
    ) async throws -> DonorSums? {
        let found = try await reader(of: organization, filter, for: user, details: []).all(filter).collect(
            atMost: Self.maxSummed
        )
        return found?.reduce(into: DonorSums()) { $0.add($1.net) }
    }

    private func reader(
        of organization: OrganizationID,
        _ filter: ReceivedGiftFilter,
        for user: UserID,
        details: GiftDetails = [.donor, .payment, .returns, .receipt]
    ) async throws -> GiftReader {
        let snapshot = try await context.snapshot(for: user, of: organization)
        return try await GiftReader(
            of: organization,
            event: filter.event,
            in: snapshot,
            details: details,
            receipts: receipts
        )
    }

    private func withCurrentConsent(
        _ reader: GiftReader,
        _ filter: ReceivedGiftFilter,
        _ page: PageRequest
    ) async throws -> Page<ReceivedGift> {
        let found = try await reader.page(filter, page)
        let unsubscribed = try await reader.snapshot.unsubscribed(
            among: found.items.compactMap(\.donor).filter(\.allowsContact).compactMap(\.email),
            from: reader.organization,
            .events,
            MailTokens(context.notifications, secrets: context.secrets)
        )
        if unsubscribed.isEmpty { return found }
        return found.map { gift in
            var gift = gift
            gift.donor?.withdrawConsent(ifAmong: unsubscribed)
            return gift
        }
    }
}
