package import DomainCore
package import DomainDonations
package import KVStore

/// What a guest can do with a divided gift after one of its organizations has corrected their address. The shares of
/// that organization are *spared*: the guest neither sees nor changes them. The guest can change the amounts of the
/// other shares, and pause, resume and end them. The card and the dates cannot be changed, because all shares have the
/// same.
extension RecurringGifts {
    /// Like ``change(_:_:seen:by:)``, for the shares that are not spared. The result has only these shares.
    ///
    /// - Throws: Also ``DomainError`` `shared-payment` and `upgrade-not-finished`.
    package func change(
        _ id: RecurringGiftID,
        _ change: Change,
        seen version: Timestamp,
        by user: UserID,
        sparing spared: Set<EventID>
    ) async throws -> Stored<RecurringGift> {
        if spared.isEmpty { return try await self.change(id, change, seen: version, by: user) }
        guard change.next == nil else { throw DomainError.sharedPayment }
        let changed = try await edit(id, of: user, seen: version) { gift, txn in
            guard let own = gift.without(spared)?.gift.allocations.map(\.event) else { throw DomainError.notFound }
            if let wanted = try change.newAllocations(for: own) {
                try replaceShares(with: wanted, of: &gift, at: change.amountPointer, in: txn)
            }
            guard let isActive = change.isActive else { return }
            guard txn.level >= .managedRecurringGifts else { throw DomainError.upgradeNotFinished }
            if isActive {
                try await resumeShares(for: own, of: &gift, in: txn)
            } else {
                try gift.pauseShares(for: own, in: txn)
            }
            try await followShares(of: &gift, in: txn)
        }
        guard let part = changed.record.without(spared) else { throw DomainError.notFound }
        return Stored(part, version: changed.version)
    }

    /// Like ``end(_:by:)``, for the shares that are not spared.
    package func end(_ id: RecurringGiftID, by user: UserID, sparing spared: Set<EventID>) async throws {
        if spared.isEmpty { return try await end(id, by: user) }
        _ = try await services.database.transact { txn in
            guard let old = try await txn.recurringGift(id, of: user)?.record, old.isRunning,
                let own = old.without(spared)?.gift.allocations
            else { return }
            var gift = old
            try await endShares(for: own.map(\.event), of: &gift, in: txn)
            try await txn.update(gift, replacing: old)
            try gift.notify(.endedByDonor, services.now, listing: own, at: services.now, in: txn)
        }
    }

    private func replaceShares(
        with wanted: [Gift.Allocation],
        of gift: inout RecurringGift,
        at pointer: String,
        in txn: Transaction
    ) throws {
        let allocations = gift.gift.allocations.map { old in wanted.first { $0.event == old.event } ?? old }
        guard allocations != gift.gift.allocations else { return }
        gift.isTooSmall = false
        try setAllocations(allocations, of: &gift, at: pointer, in: txn)
        try gift.notify(.amountChanged, services.now, listing: wanted, at: services.now, in: txn)
    }

    private func resumeShares(for events: [EventID], of gift: inout RecurringGift, in txn: Transaction) async throws {
        if gift.withheld.contains(where: events.contains) { try gift.revise(in: txn) { $0.clearPauses(of: events) } }
        guard gift.status == .paused else { return }
        gift.keepStopped(gift.gift.allocations.map(\.event).filter { !events.contains($0) })
        guard try await installment(of: gift, in: txn).gift != nil else { throw DomainError.noOpenShare }
        try await resume(&gift, in: txn)
    }
}

extension RecurringGift {
    /// Returns the gift for a reader who may not see the shares of some events.
    ///
    /// - Returns: Nil if no share is left, or if some are removed from a gift that is not running.
    package func without(_ events: Set<EventID>) -> RecurringGift? {
        guard gift.allocations.contains(where: { events.contains($0.event) }) else { return self }
        let own = gift.allocations.map(\.event).filter { !events.contains($0) }
        guard isRunning, !own.isEmpty else { return nil }
        var part = self
        part.isPart = true
        part.gift.allocations.removeAll { events.contains($0.event) }
        part.gift.options = gift.options.without(events)
        part.withheld.removeAll(where: events.contains)
        part.nextAction = nil
        part.cardChange = nil
        if own.allSatisfy(withheld.contains), status == .active || pauseReason == .organizer {
            _ = try? part.take(.pause)
            part.pauseReason = own.contains(where: pausedByDonor.contains) ? .donor : .organizer
        }
        return part
    }

    /// Applies the pause of the whole gift to some shares, so that resuming the gift does not start them.
    fileprivate mutating func keepStopped(_ events: [EventID]) {
        let stopped = events.filter { !withheld.contains($0) }
        withheld += stopped
        if pauseReason == .donor || pauseReason == .notPaid { pausedByDonor += stopped }
        if pauseReason == .notPaid { unpaid += stopped }
    }

    fileprivate mutating func pauseShares(for events: [EventID], in txn: Transaction) throws(TransactionError) {
        guard !events.allSatisfy(pausedByDonor.contains) else { return }
        try revise(in: txn) {
            $0.withheld = Set($0.withheld + events).sorted()
            $0.pausedByDonor = Set($0.pausedByDonor + events).sorted()
        }
    }
}

extension DomainError {
    package static let sharedPayment = DomainError(
        .conflict,
        "shared-payment",
        "The card and the dates also apply to a share that you cannot change. End your shares, and give again."
    )
}
