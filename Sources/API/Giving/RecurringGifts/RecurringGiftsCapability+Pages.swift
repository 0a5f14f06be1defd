import APIPageFramework
import APISiteServices

extension RecurringGiftsCapability: PageProvider {
    static let menuEntries: [MenuEntry] = [.recurring]
}

extension MenuEntry {
    static let recurring = MenuEntry(trKey("Recurring gifts"), "/me/recurring", in: .account, rank: 30) { context in
        try await context.hasAny { try await context.platform.recurringGifts.list(of: $0, $1) }
    }
}

extension RecurringGiftsCapability: GiftRepetitionProvider {
    static let repetitions = GiftInterval.allCases.map { interval in
        GiftRepetition(name: interval.name, wordsKey: interval.wordsKey, maxLength: interval.maxLength) {
            (gift, card, key, platform) in
            let card = card.map { RecurringGiftDraft.Card($0) }
            let draft = RecurringGiftDraft(gift, interval, from: card)
            return try await platform.recurringGifts.make(draft, once: key, answer: answer)
        }
    }

    static func series(
        of donation: Donation,
        for pass: GuestPass?,
        _ platform: Platform
    ) async throws -> DonationSeries? {
        guard donation.recurringGift != nil else { return nil }
        let gift = try await recurringGift(of: donation, for: pass, platform)
        let retry: DonationSeries.Retry =
            gift.map { $0.status == .declined ? .restart($0.interval.name) : .automatic } ?? .once
        guard let view = GiftSeries(donation, gift, now: platform.services.now) else {
            return DonationSeries(view: nil, retry: retry)
        }
        return DonationSeries(view: view, retry: retry)
    }

    /// Returns the API's response for a new recurring gift, with the location replaced by that of its first donation.
    @Sendable private static func answer(_ made: RecurringGift) -> RecordedResponse {
        let response = RecurringGiftSchemas.answer(made)
        let location = "\(DonationRoutes.path)/\(made.lastDonation)"
        return RecordedResponse(status: response.status, content: response.content, location: location)
    }

    /// Returns the recurring gift of a donation. Nil if there is none, the donation is still processing, or the
    /// recurring gift has ended.
    private static func recurringGift(
        of donation: Donation,
        for pass: GuestPass?,
        _ platform: Platform
    ) async throws -> RecurringGift? {
        guard let id = donation.recurringGift, donation.status != .processing else { return nil }
        do {
            return try await platform.ownRecurringGifts(of: donation.donor, openTo: pass).gift(id).record
        } catch let error as DomainError where error == .notFound {
            return nil
        }
    }
}

extension GiftInterval {
    /// The display text, such as `every month`.
    package var words: String { tr(key: wordsKey) }

    fileprivate var wordsKey: String {
        switch self {
        case .weekly: trKey("every week")
        case .monthly: trKey("every month")
        case .yearly: trKey("every year")
        default: name
        }
    }
}

extension RecurringGiftsCapability: NoticeLinkProvider {
    static func link(to subject: NoticeSubject, kind: String) -> String? {
        subject.type == "recurring-gift" ? MenuEntry.recurring.path : nil
    }
}
