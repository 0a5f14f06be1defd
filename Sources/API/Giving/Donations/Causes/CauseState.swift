import APIPageFramework
import APISiteServices
import DomainCommitments
import KVStore

/// The data of a cause's page that is the same for all visitors and languages, read from one snapshot.
final class CauseState: SharedState {
    private static let giftsShown = 8

    let event: Event
    let totals: Causes.Totals
    /// Other causes that the form offers.
    let others: [Event]
    let organizer: OrganizerByline?
    let site: SiteIdentity
    let country: CountryProfile?
    let giftAidCharity: String?
    /// Whether guests owe something that they have promised with their paddles.
    let hasPromises: Bool
    let readAt: ContinuousClock.Instant
    private let gifts: [ReceivedGift]

    var timestamp: Timestamp { totals.at }

    /// - Parameter siblings: Returns the causes that one form can give to.
    init(
        _ id: EventID,
        at readAt: ContinuousClock.Instant,
        _ platform: Platform,
        siblings: (Event) async throws -> [Event]
    ) async throws {
        let snapshot = try await platform.services.database.snapshot().remembering()
        guard let event = try await platform.causes.event(id, in: snapshot) else { throw DomainError.notFound }
        snapshot.expect([CommitmentKeys.promised(at: id)])
        snapshot.expectIdentityAndCountry(of: event.organizationID)
        guard let totals = try await platform.causes.totals(of: [id], in: snapshot)[id] else {
            throw DomainError.notFound
        }
        let charity = try await snapshot.identityAndCountry(of: event.namedOrganization)
        self.readAt = readAt
        self.event = event
        self.totals = totals
        organizer = charity.identity.map { OrganizerByline($0) }
        country = charity.country
        hasPromises = try await snapshot.count(at: CommitmentKeys.promised(at: id)) > 0
        gifts = try await Self.latestGifts(to: event, totals, in: snapshot)
        giftAidCharity = try await GiftAidFields.charity(of: event, in: snapshot)
        others = event.status == .open ? try await siblings(event) : []
        site = await platform.siteIdentity()
    }

    /// Returns the latest gifts, except those that were returned in full.
    private static func latestGifts(
        to event: Event,
        _ totals: Causes.Totals,
        in snapshot: Snapshot
    ) async throws -> [ReceivedGift] {
        let reader = try await GiftReader(of: event.organizationID, among: [event], in: snapshot, details: .publicName)
        var filter = ReceivedGiftFilter()
        if totals.offlineCount == 0, totals.offline.amount == 0 { filter.source = .online }
        var found: [ReceivedGift] = []
        var after: [UInt8]? = nil
        // Few gifts are refunded, so the second, larger read is rare.
        for size in [DonorThanks.giftsRead, PageRequest.usualLimit] {
            let page = try await reader.page(filter, PageRequest(limit: size, after: after))
            found += page.items.filter { $0.net.amount > 0 }
            after = page.next
            if after == nil || found.count >= giftsShown { break }
        }
        return Array(found.prefix(DonorThanks.giftsRead))
    }

    // MARK: Texts in the page's language

    var count: String { tr(max(0, totals.count + totals.offlineCount), "{n} gift", "{n} gifts") }

    var matching: MatchingView { MatchingView(totals, isOpen: event.acceptsDonations) }

    private struct GiftRows {
        struct Row {
            let donor: String?
            let amount: String
            /// An offline gift has only a day.
            let at: Moment?
            let day: String
        }

        let gifts: [Row]
        /// Whether the cause has had any gift. The count includes refunded gifts, which the list omits.
        let hasCount: Bool
    }

    /// The markup of the latest gifts. It names only the donors who asked for it.
    var giftRows: String {
        let now = totals.at.instant
        let rows = PageScope(site: site, host: organizer).rendering {
            gifts.prefix(Self.giftsShown).map { gift in
                GiftRows.Row(
                    donor: gift.publicName,
                    amount: MoneyText.short(gift.net),
                    at: gift.source == .online ? Moment(gift.createdAt, now: now) : nil,
                    day: TimeText.Parts(date: gift.date, hour: 0, minute: 0).day(now: TimeText.parts(now))
                )
            }
        }
        let view = GiftRows(gifts: rows, hasCount: totals.count + totals.offlineCount > 0)
        return DonorThanks.row(of: gifts) + PageTemplates.render("gift-rows", view)
    }
}
