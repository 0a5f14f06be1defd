internal import DomainAccounts
package import DomainCore
internal import DomainEvents
internal import DomainNotifications
internal import KVStore

extension OfflineGifts {
    /// A correction of a recorded gift. Totals, books, receipts and promises follow it, as they follow ``DonorBook``.
    package enum Change: Hashable, Sendable {
        case move(to: EventID)
        /// The amount is in minor units.
        case refund(Int64, on: CalendarDate)
        /// Removes the refund that was recorded last.
        case removeRefund
    }

    package static let maxRefunds = 20

    /// - Throws: ``DomainError`` `invalid`, `illegal-transition`, `event-closed`, `balance-limit` or
    ///   `upgrade-not-finished`.
    package func apply(
        _ change: Change,
        to id: OfflineGiftID,
        of organization: OrganizationID,
        by user: UserID,
        once key: RequestKey?,
        answer: (OfflineGift) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try await Requests(context.services).run(key, RequestSubject(.voidedOfflineGift, id)) { txn in
            try await context.authorize(user, for: organization, in: txn)
            guard txn.level >= .wholeBooks else { throw DomainError.upgradeNotFinished }
            let book = try await DonorBook(of: organization, in: txn, context)
            guard let old = try await txn.record(OfflineGift.self, at: DonorKeys.gift(id, of: organization))?.record
            else { throw DomainError.notFound }
            let new = try await changed(old, by: change, at: book.now, in: txn)
            if new == old { return answer(old) }
            try await book.update(ids: [id]) { ($0.event, $0.refunds) = (new.event, new.refunds) }
            try await book.save()
            let amount = new.event == old.event ? abs(new.refunded - old.refunded) : new.money.amount
            try await context.services.recordActivity(
                change.action,
                by: user,
                for: organization,
                event: new.event,
                subject: id.rawValue,
                amount: Money(amount, new.money.currency),
                in: txn
            )
            return answer(new)
        } explaining: { reason, _ in
            reason == .boundReached ? .offlineTotalLimit : nil
        }
    }

    private func changed(
        _ old: OfflineGift,
        by change: Change,
        at now: Instant,
        in txn: Transaction
    ) async throws -> OfflineGift {
        if old.isVoid { throw Self.conflict("The gift is void.") }
        var gift = old
        switch change {
        case .move(let id):
            if id == gift.event { break }
            let event = try await context.eventForGifts(id, of: gift.organization, in: txn)
            guard event.currency == gift.money.currency else {
                let rule = "must be a cause in the gift's currency, \(gift.money.currency.code)"
                throw DomainError.invalid("/eventId", "currency-mismatch", rule)
            }
            gift.event = id
        case .refund(let amount, let day):
            if gift.net.amount == 0 { throw Self.conflict("All of the gift has been refunded.") }
            guard gift.refunds.count < Self.maxRefunds else {
                throw Self.conflict(
                    "A gift can have \(Self.maxRefunds) refunds. Remove the last, and record their sum."
                )
            }
            var errors = ValidationErrorCollector()
            if !(1...gift.net.amount).contains(amount) {
                let rest = gift.net.text(in: .english)
                errors.add("/amount", "out-of-range", "must be more than 0, and at most the remaining \(rest)")
            }
            if day < gift.date || !OfflineGiftEntry.isPlausible(day, at: now) {
                errors.add("/date", "out-of-range", "must be a day from the gift's, \(gift.date), to today")
            }
            try errors.finish()
            var refund = OfflineRefund(date: day, amount: amount, recordedAt: now)
            refund.isByHand = true
            gift.refunds.append(refund)
        case .removeRefund:
            guard gift.refunds.popLast() != nil else { throw Self.conflict("The gift has no refund.") }
        }
        return gift
    }

    private static func conflict(_ detail: String) -> DomainError {
        DomainError(.conflict, "illegal-transition", detail)
    }
}

extension OfflineGifts.Change {
    fileprivate var action: ActivityAction {
        switch self {
        case .move: ActivityAction("offline-gift-moved", "moved an offline gift to another cause")
        case .refund: ActivityAction("offline-gift-refunded", "recorded a refund of an offline gift")
        case .removeRefund: ActivityAction("offline-refund-removed", "removed a refund of an offline gift")
        }
    }
}
