import Domain
import DomainHarness
import KVStore
import Simulation

/// The staff of one of a gift's organizations, who stop, lower, pause or resume their shares.
///
/// Each change is checked at its commit: the other organization still has its shares in its list, and no share is shown
/// as charged if the card cannot pay it.
struct RecurringStaff {
    let node: PaymentNode

    private enum Action: CaseIterable {
        case stop, lower, pauseOrResume
    }

    /// Changes one of a donor's gifts, preferably one that is divided between two organizations.
    ///
    /// - Returns: The counter of the action, or nil if it had no effect.
    /// - Throws: `CampaignFailure` if the check fails.
    func changeShares(of gifts: [RecurringGift], _ draw: Int) async throws -> String? {
        let events = try await node.events.events(gifts.flatMap { $0.gift.allocations.map(\.event) })
        func owners(_ gift: RecurringGift) -> [UserID] {
            Set(gift.gift.allocations.compactMap { events[$0.event]?.record.owner }).sorted()
        }
        let gift = gifts.first { owners($0).count > 1 } ?? gifts[draw % gifts.count]
        let staff = owners(gift)[draw / 10 % owners(gift).count]
        let own = Set(events.filter { $0.value.record.owner == staff }.keys)
        let action = owners(gift).count > 1 ? Action.allCases[draw % Action.allCases.count] : .pauseOrResume
        let committed = try await node.database.transact { txn -> [EventID]? in
            guard let before = try await txn.recurringGift(gift.id, of: gift.gift.donor)?.record,
                try await apply(action, to: before, shares: own, by: staff, in: txn)
            else { return nil }
            return before.gift.allocations.map(\.event).filter { !own.contains($0) }
        }
        guard let others = committed.value else { return nil }
        let shares = try await checkedShares(of: gift, keeping: others, at: committed.timestamp)
        if shares.contains(where: { $0.state.reason == .belowMinimum }) { return "shares that staff left too small" }
        return action == .stop ? "shares stopped by staff" : "changes by staff"
    }

    /// Returns whether the gift has changed.
    private func apply(
        _ action: Action,
        to gift: RecurringGift,
        shares own: Set<EventID>,
        by staff: UserID,
        in txn: Transaction
    ) async throws -> Bool {
        let donor = gift.gift.donor
        var change = RecurringGifts.Change()
        switch action {
        case .stop: return try await node.recurringGifts.end(gift.id, of: donor, for: .personal(staff), in: txn)
        case .lower:
            change.allocations = gift.gift.allocations.filter { own.contains($0.event) }.map {
                Gift.Allocation(event: $0.event, amount: max(1, $0.amount * 2 / 3))
            }
        case .pauseOrResume: change.isActive = gift.withheld.contains(where: own.contains)
        }
        return try await node.recurringGifts.change(
            gift.id,
            of: donor,
            for: .personal(staff),
            change,
            by: staff,
            in: txn
        )
    }

    /// Returns the shares of a gift as staff see them right after a change.
    ///
    /// - Parameter others: The events of the organization that has not made the change.
    private func checkedShares(
        of gift: RecurringGift,
        keeping others: [EventID],
        at timestamp: Timestamp
    ) async throws -> [ReceivedRecurringGift.Share] {
        let snapshot = try await node.database.snapshot(at: timestamp)
        let listed = try await snapshot.recurringGifts(to: gift.gift.allocations.map(\.event))
            .first { $0.record.id == gift.id }
        let shares = listed?.shares ?? []
        if let lost = others.first(where: { !shares.map(\.event).contains($0) }) {
            throw CampaignFailure("another organization has ended the share of event \(lost) in gift \(gift.id)")
        }
        let charged = shares.filter(\.state.isCharged).reduce(0) { $0 + $1.money.amount }
        if listed?.record.isFromCard == true, (1..<PaymentWorkload.cardMinimum).contains(charged) {
            throw CampaignFailure("gift \(gift.id) has no mark, although its card cannot pay the remaining \(charged)")
        }
        return shares
    }
}
