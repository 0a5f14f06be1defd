import DomainAccounts
import DomainCore
import DomainDonations
import DomainEvents
import DomainNotifications
import DomainPayments
import DomainRecurringGifts
import KVStore

/// The email of a notification about a gift that is not anonymous, or about its payment or refund.
///
/// Each organization's shares have one address. If these addresses differ, each gets a copy about its own shares, unless
/// the notification reports nothing about them.
///
/// The gift stays one record when an organization corrects its donor's address, and each attempt to send an email finds
/// the addresses again. Splitting the gift would let one charity cause another's donor a second charge and fee, could
/// push a share below the card's minimum, and could not be undone. A notification for each organization would send
/// every donor of a divided gift several receipts.
struct GiftMail {
    private enum Subject {
        case donation(Donation)
        /// A refund, with the shares whose money it returns.
        case refund(Money, [Gift.Allocation])
        case recurringGift(NotifiedShares)
    }

    private let notification: Notification
    private let gift: NamedGift
    private let subject: Subject

    /// Returns nil unless the record is a named donation or recurring gift.
    ///
    /// - Parameter record: The notification's subject or, for a payment or a refund, its purpose.
    init?(_ notification: Notification, about record: NoticeSubject, refund: Refund?, _ snapshot: Snapshot) async throws
    {
        self.notification = notification
        switch record.type {
        case "donation":
            guard let stored = try await snapshot.donation(DonationID(record.id), of: notification.user),
                let named = NamedGift(stored)
            else { return nil }
            gift = named
            if let refund {
                subject = .refund(refund.money, try await Self.shares(of: refund, from: stored.record, snapshot))
            } else {
                subject = .donation(stored.record)
            }
        case "recurring-gift":
            guard let series = try await snapshot.recurringGift(RecurringGiftID(record.id), of: notification.user),
                let named = NamedGift(series.record)
            else { return nil }
            gift = named
            subject = .recurringGift(NotifiedShares(of: notification, about: series.record.gift))
        default: return nil
        }
    }

    func copies(_ snapshot: Snapshot) async throws -> [MailCopy] {
        var ids = gift.events
        if case .recurringGift(let shares) = subject { ids = Set(ids + shares.events).sorted() }
        let events = try await snapshot.events(ids).compactMap(\.self)
        // An organization's change concerns only its own shares, which it may have ended.
        let actor = notification.facts.organization
        var organizations = Set(events.map(\.organizationID))
        if let actor { organizations.insert(actor) }
        let groups = try await groups(of: organizations, snapshot)
        guard groups.count > 1 else { return [MailCopy(to: groups.first?.address)] }
        return groups.compactMap { address, organizations in
            if let actor, !organizations.contains(actor) { return nil }
            let own = events.filter { organizations.contains($0.organizationID) }
            return arguments(limitedTo: own).map {
                MailCopy(to: address, part: .init(organizations: organizations, events: Set(own.map(\.id)), facts: $0))
            }
        }
    }

    /// Money that is sent again is that of the payment's withheld refunds, and the refund of a late charge returns the
    /// whole donation. No event funds either, so they have no shares of their own.
    private static func shares(
        of refund: Refund,
        from donation: Donation,
        _ snapshot: Snapshot
    ) async throws -> [Gift.Allocation] {
        var origins = [refund]
        if refund.isResend {
            let withheld = try await snapshot.refunds(to: refund.payer).collect().map(\.record).filter {
                $0.payment == refund.payment && $0.isWithheld && !$0.isResend
            }
            // The list begins with the newest. Refunds beyond the amount have been sent again before.
            origins = []
            var missing = refund.money.amount
            for origin in withheld where missing > 0 {
                origins.append(origin)
                missing -= origin.money.amount
            }
        }
        let shares = origins.flatMap(\.shares).compactMap { share in
            share.event.map { Gift.Allocation(event: $0, amount: share.amount) }
        }
        return shares.isEmpty ? donation.shares : shares
    }

    /// Groups organizations by their corrected address, which is nil for those that have none.
    private func groups(
        of organizations: Set<OrganizationID>,
        _ snapshot: Snapshot
    ) async throws -> [(address: String?, organizations: Set<OrganizationID>)] {
        var groups: [(address: String?, organizations: Set<OrganizationID>)] = []
        for organization in organizations.sorted() {
            let address = try await snapshot.correctedAddress(for: gift, by: organization)
            let folded = address.map { FoldedAddress($0) }
            if let index = groups.firstIndex(where: { $0.address.map { FoldedAddress($0) } == folded }) {
                groups[index].organizations.insert(organization)
            } else {
                groups.append((address, [organization]))
            }
        }
        return groups
    }

    /// Returns nil if the notification reports nothing about the shares of these events.
    private func arguments(limitedTo events: [Event]) -> [NoticeArgument]? {
        let shares: [Gift.Allocation]
        let money: Money
        switch subject {
        case .recurringGift(let notified): return notified.arguments(of: notification, limitedTo: events)
        case .donation(let donation):
            money = donation.total
            shares = donation.shares
        case .refund(let refunded, let returned):
            money = refunded
            shares = returned
        }
        let own = shares.filter { share in events.contains { $0.id == share.event } }
        if own.isEmpty { return nil }
        // If the payer has got a part back in another way, the remainder cannot be divided among the shares.
        let isRemainder = money.amount < shares.reduce(0) { $0 + $1.amount }
        return isRemainder ? notification.facts : notification.facts.limited(to: own, of: events, in: money.currency)
    }
}

extension Donation {
    fileprivate var shares: [Gift.Allocation] { legs.map { Gift.Allocation(event: $0.event, amount: $0.amount) } }
}
