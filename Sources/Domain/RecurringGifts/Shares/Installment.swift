package import DomainCore
package import DomainDonations
package import DomainEvents
import DomainPayments
import KVStore

/// What one date of a recurring gift charges, given the present state of its events.
///
/// The share of an event that is closed, hidden or over is skipped, as is one that its organization has paused. A
/// skipped share is never given to another event or charged later, and it returns when its event does. The other shares
/// are charged, unless they are too small for a card payment.
package struct Installment: Hashable, Sendable {
    /// The donation to make, or nil if nothing can be charged.
    package let gift: Gift?
    /// The events that accept no recurring gifts now.
    package let skipped: [EventID]
    /// Whether some shares are left, but are too small for a card payment.
    package let isTooSmall: Bool
    /// Whether nothing could be charged even if every event returned that can. A closed event never reopens.
    let isFinal: Bool
}

extension Event {
    func acceptsRecurringGifts(at now: Instant) -> Bool { acceptsDonations && !details.isOver(at: now) }
}

extension RecurringGifts {
    /// - Parameter events: The gift's events. Any others are ignored.
    package func installment(of recurring: RecurringGift, among events: [Event], at now: Instant) -> Installment {
        let whole = recurring.gift
        func isTooSmall(_ part: Gift) -> Bool {
            // The shares that a part lacks are charged together with its own.
            if recurring.isPart { return recurring.isTooSmall }
            guard recurring.isFromCard, !part.allocations.isEmpty, let gateway = donations.payments?.gateway,
                gateway.fault(in: part.total) != nil
            else { return false }
            // Any other objection, such as a currency that is switched off, is a failed payment.
            return part.total.amount < gateway.limits(for: whole.currency).minimum
        }
        let accepting = Set(events.filter { $0.acceptsRecurringGifts(at: now) }.map(\.id))
        let payable = part(of: whole, for: accepting.subtracting(recurring.withheld))
        let possible = part(of: whole, for: Set(events.filter { $0.status == .open }.map(\.id)))
        return Installment(
            gift: payable.allocations.isEmpty || isTooSmall(payable) ? nil : payable,
            skipped: whole.allocations.map(\.event).filter { !accepting.contains($0) },
            isTooSmall: isTooSmall(payable),
            isFinal: possible.allocations.isEmpty || isTooSmall(possible)
        )
    }

    func installment(of recurring: RecurringGift, in snapshot: Snapshot) async throws -> Installment {
        let events = try await snapshot.requiredEvents(recurring.gift.allocations.map(\.event))
        return installment(of: recurring, among: events, at: snapshot.timestamp.instant)
    }

    func installment(of recurring: RecurringGift, in txn: Transaction) async throws -> Installment {
        installment(of: recurring, among: try await txn.events(of: recurring.gift), at: try await txn.now())
    }

    /// Returns a gift with only its shares for some events.
    func part(of whole: Gift, for events: Set<EventID>) -> Gift {
        var part = whole
        part.allocations.removeAll { !events.contains($0.event) }
        if let named = part.options.taxDetails?.giftAid?.event, !part.allocations.contains(where: { $0.event == named })
        {
            part.options.taxDetails?.giftAid = nil
        }
        if part.options.coveredFee > 0, !part.allocations.isEmpty, part.allocations != whole.allocations {
            part.options.coveredFee = donations.cardFee.part(of: part.total.amount)
        }
        return part
    }
}

extension Transaction {
    func events(of gift: Gift) async throws(TransactionError) -> [Event] {
        var events: [Event] = []
        for allocation in gift.allocations { events.append(try await requiredEvent(allocation.event)) }
        return events
    }
}

extension Installment {
    /// Whether ``RecurringGift/follow(_:at:in:)`` must wait for the end of an upgrade.
    func awaitsUpgrade(from level: FeatureLevel) -> Bool {
        level < .managedRecurringGifts && !skipped.isEmpty && !isFinal
    }
}

extension RecurringGift {
    /// Notifies the donor of an active gift, once, of the shares that are skipped. Pauses the gift if nothing can ever
    /// be charged.
    mutating func follow(_ installment: Installment, at now: Instant, in txn: Transaction) throws(TransactionError) {
        let isNew = !Set(installment.skipped).isSubset(of: skipped) || installment.isTooSmall && !isTooSmall
        if txn.level >= .managedRecurringGifts {
            skipped = installment.skipped
            isTooSmall = installment.isTooSmall
        }
        if installment.isFinal { return try pause(.eventClosed, at: now, in: txn) }
        guard isNew else { return }
        try revise(in: txn) { _ in }
        try notify(.sharesSkipped, now, at: now, in: txn)
    }
}
