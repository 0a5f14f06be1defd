import DomainAccounts
package import DomainCore
import DomainDonations
import DomainEvents
import DomainPayments
package import DomainRecurringGifts
import KVStore

/// Selects recurring gifts. A gift must match every member that is set.
package struct RecurringGiftFilter: Sendable {
    /// The id of one of its transactions, the gateway's id of one of its payments, or words of its donor's details.
    /// Words never find an anonymous gift.
    package var search = ""
    package var event: EventID?
    package var status: RecurringGiftState.Status?
    /// In each currency that it may be meant in: the organization's part, or one share.
    package var amounts: [Money]?
    /// A day on which it was paid, in the organization's time zone.
    package var paidOn: CalendarDate?

    package init() {}

    func admits(_ gift: ReceivedRecurringGift) -> Bool {
        let own = [gift.money] + gift.shares.map(\.money)
        return gift.shares.contains { $0.event == event ?? $0.event && $0.state.status == status ?? $0.state.status }
            && amounts?.contains(where: own.contains) ?? true
    }
}

/// An organization's recurring gifts, for its managers and owners. Each is named by the id of any of its transactions.
extension DonorDirectory {
    /// Returns a page of the running gifts that match, newest first. It reads no further than the page's end.
    ///
    /// - Throws: ``GatewayUnavailable`` if the search is for a gateway's id that cannot be looked up now.
    package func recurringGifts(
        of organization: OrganizationID,
        _ filter: RecurringGiftFilter,
        _ page: PageRequest,
        for user: UserID
    ) async throws -> Page<ListedRecurringGift> {
        let snapshot = try await context.snapshot(for: user, of: organization)
        let search = try await RecurringGiftSearch(filter, of: organization, in: snapshot, recurring)
        return try await search.page(page, among: search.matches(for: page))
    }

    /// Like ``recurringGifts(of:_:_:for:)``, but reads all gifts that match, and also returns their totals. The totals
    /// are not stored, because a gift's state also depends on its events, its donor and the time.
    package func recurringGiftsWithTotals(
        of organization: OrganizationID,
        _ filter: RecurringGiftFilter,
        _ page: PageRequest,
        for user: UserID
    ) async throws -> (page: Page<ListedRecurringGift>, totals: RecurringGiftTotals) {
        let snapshot = try await context.snapshot(for: user, of: organization)
        let search = try await RecurringGiftSearch(filter, of: organization, in: snapshot, recurring)
        let gifts = try await search.matches(for: nil)
        return (try await search.page(page, among: gifts), RecurringGiftTotals(gifts))
    }

    /// Returns nil if the organization's part of the gift has ended.
    ///
    /// - Throws: `not-found` unless the transaction is the organization's and belongs to a recurring gift.
    package func recurringGift(
        _ transaction: TransferID,
        of organization: OrganizationID,
        for user: UserID
    ) async throws -> ListedRecurringGift? {
        let snapshot = try await context.snapshot(for: user, of: organization)
        let gift = try await snapshot.recurringGift(behind: transaction, of: organization)
        let own = try await snapshot.shares(of: [gift]) { $0.organizationID == organization }
        return try await snapshot.listed(own, of: organization).first
    }

    /// Lowers, pauses or resumes the organization's shares, and notifies the donor. Idempotent.
    package func changeRecurringGift(
        _ transaction: TransferID,
        _ change: RecurringGifts.Change,
        of organization: OrganizationID,
        by user: UserID
    ) async throws {
        let snapshot = try await context.snapshot(for: user, of: organization)
        let gift = try await snapshot.recurringGift(behind: transaction, of: organization)
        _ = try await context.database.transact { txn in
            try await context.authorize(user, for: organization, in: txn)
            guard try await recurring.change(gift.id, of: gift.gift.donor, for: organization, change, by: user, in: txn)
            else { return }
            try await context.services.recordActivity(
                .recurringGiftChanged,
                by: user,
                for: organization,
                subject: transaction.rawValue,
                in: txn
            )
        }
    }

    /// Ends the organization's shares, and notifies the donor. Idempotent.
    package func stopRecurringGift(
        _ transaction: TransferID,
        of organization: OrganizationID,
        by user: UserID
    ) async throws {
        guard let found = try await recurringGift(transaction, of: organization, for: user) else { return }
        try await stop(found.gift.record, amount: found.gift.money, loggedAs: transaction.rawValue, organization, user)
    }

    /// - Parameter subject: The id for the activity log, which must not be that of an anonymous gift.
    func stop(
        _ gift: RecurringGift,
        amount: Money,
        loggedAs subject: UInt64,
        _ organization: OrganizationID,
        _ user: UserID
    ) async throws {
        let donor = gift.gift.donor
        let address = try await context.database.snapshot().lastAddress(for: gift, of: organization)
        _ = try await context.database.transact { txn in
            try await context.authorize(user, for: organization, in: txn)
            guard try await recurring.end(gift.id, of: donor, for: organization, notifying: address, in: txn) else {
                return
            }
            try await context.services.recordActivity(
                .recurringGiftEnded,
                by: user,
                for: organization,
                subject: subject,
                amount: amount,
                in: txn
            )
        }
    }
}

extension Snapshot {
    fileprivate func recurringGift(
        behind transaction: TransferID,
        of organization: OrganizationID
    ) async throws -> RecurringGift {
        let donation = try await GiftReader(of: organization, in: self, details: []).donation(behind: transaction)
        guard let donation, let id = donation.recurringGift, let found = try await recurringGift(id, of: donation.donor)
        else { throw DomainError.notFound }
        return found.record
    }
}

extension GiftReader {
    func donation(behind transaction: TransferID) async throws -> Donation? {
        try await rows(withIDs: [transaction.rawValue]).first?.online
    }
}

extension ActivityAction {
    static let recurringGiftChanged = ActivityAction("recurring-gift-changed", "changed a recurring gift")
}
