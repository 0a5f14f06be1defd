import DomainCore
import DomainDonations
import KVStore

/// The effect on the whole gift when an organization or the donor ends or changes only some of its shares.
extension RecurringGifts {
    /// Ends the shares of some events, and the gift if it has no others.
    func endShares(for events: [EventID], of gift: inout RecurringGift, in txn: Transaction) async throws {
        let rest = part(of: gift.gift, for: Set(gift.gift.allocations.map(\.event)).subtracting(events))
        if rest.allocations.isEmpty { return try await end(&gift, in: txn) }
        try gift.revise(in: txn) { $0.gift = rest }
        gift.skipped.removeAll(where: events.contains)
        gift.clearPauses(of: events)
        try await followShares(of: &gift, in: txn)
    }

    /// Pauses or marks the whole gift after a change of some shares, without waiting for its next date.
    func followShares(of gift: inout RecurringGift, in txn: Transaction) async throws {
        let installment = try await installment(of: gift, in: txn)
        if gift.status == .paused {
            if installment.isFinal, txn.level >= .managedRecurringGifts { gift.isTooSmall = installment.isTooSmall }
        } else if gift.gift.allocations.map(\.event).allSatisfy(gift.withheld.contains) {
            try gift.pause(.organizer, at: services.now, in: txn)
        } else {
            try gift.follow(installment, at: services.now, in: txn)
        }
        if gift.pauseReason == .organizer, gift.gift.allocations.map(\.event).allSatisfy(gift.pausedByDonor.contains) {
            gift.pauseReason = .donor
        }
    }
}

extension RecurringGift {
    mutating func clearPauses(of events: [EventID]) {
        withheld.removeAll(where: events.contains)
        pausedByDonor.removeAll(where: events.contains)
        unpaid.removeAll(where: events.contains)
    }
}
