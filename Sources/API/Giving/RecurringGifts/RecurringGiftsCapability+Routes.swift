package import APIRequestHandling
package import APISiteServices

extension RecurringGiftsCapability: RouteProvider {
    package static let routeGroups: [any RouteGroup.Type] = [RecurringGiftRoutes.self]
}

extension RecurringGiftsCapability: StoredResponseProvider {
    /// Only the donor gets a recurring gift as a stored response. They can still replay it after ending the gift.
    package static let storedResponseRules = [StoredResponseRule(RecurringGiftSchemas.gift.schema) { _ in .own }]
}

extension RecurringGiftsCapability: DonationOutcomeProvider {
    package static func response(
        for donation: Donation,
        requestedBy user: UserID,
        _ platform: Platform
    ) async throws -> RecordedResponse? {
        guard let id = donation.recurringGift else { return nil }
        return RecurringGiftSchemas.answer(try await platform.recurringGifts.gift(id, for: user).record)
    }
}

extension RecurringGiftsCapability: CheckoutObserver {
    static func heard(ofSession id: String, _ platform: Platform) async throws {
        try await platform.recurringGifts.heard(ofSession: id)
    }

    static func heard(
        ofDeclineFor reference: String,
        ledger: String,
        event: String,
        at time: Instant,
        _ platform: Platform
    ) async throws {
        try await platform.recurringGifts.heard(ofDeclineFor: reference, ledger: ledger, event: event, at: time)
    }
}

extension Platform {
    package var recurringGifts: RecurringGifts { registry[RecurringGifts.self] }
}
