package import DomainCore
package import DomainDonations
import DomainEvents
import DomainPayments
package import KVStore

/// What an organization can do with its own shares of a recurring gift, even an anonymous one. The donor is notified of
/// each change. The caller checks the permission.
///
/// An organization never ends another's shares. If its change leaves too little for a card payment, the other shares
/// lapse in the same commit, and the donor is notified.
extension RecurringGifts {
    /// Ends an organization's shares, and the gift if it has no others.
    ///
    /// - Parameter address: The address that gets the email even if the organization erases the donor first.
    /// - Returns: False if the organization had no running share.
    package func end(
        _ id: RecurringGiftID,
        of donor: UserID,
        for organization: OrganizationID,
        notifying address: String? = nil,
        in txn: Transaction
    ) async throws -> Bool {
        guard let (old, own) = try await shares(of: organization, in: id, of: donor, txn) else { return false }
        var gift = old
        try await endShares(for: own, of: &gift, in: txn)
        try await txn.update(gift, replacing: old)
        var job = RecurringGiftNotification(gift, .endedByOrganization, services.now)
        job.organization = organization
        job.address = address
        try txn.schedule(job, at: Home(of: donor), due: services.now)
        return true
    }

    /// Lowers or pauses an organization's shares, or resumes those that it has paused. Idempotent. The date of `change`
    /// is ignored.
    ///
    /// - Returns: False if nothing has changed.
    /// - Throws: ``DomainError``: `not-found`, `invalid`, `illegal-transition`, `upgrade-not-finished`, and those of
    ///   resuming.
    package func change(
        _ id: RecurringGiftID,
        of donor: UserID,
        for organization: OrganizationID,
        _ change: Change,
        by user: UserID,
        in txn: Transaction
    ) async throws -> Bool {
        guard let (old, own) = try await shares(of: organization, in: id, of: donor, txn) else {
            throw DomainError.notFound
        }
        guard txn.level >= .managedRecurringGifts else { throw DomainError.upgradeNotFinished }
        var gift = old
        try lower(own, of: &gift, change, in: txn)
        if gift != old { try notify(.loweredByOrganization, of: gift, from: organization, by: user, in: txn) }
        let isWithheld = own.allSatisfy(gift.withheld.contains)
        let illegal = DomainError.illegalTransition(from: gift.status.name, possible: ["ended"])
        if change.isActive == false, !isWithheld {
            guard gift.status == .active else { throw illegal }
            try gift.revise(in: txn) { $0.withheld += own }
            try notify(.pausedByOrganization, of: gift, from: organization, by: user, in: txn)
        } else if change.isActive == true, isWithheld || gift.status == .paused {
            guard isWithheld, gift.mayOrganizationResume(own) else { throw illegal }
            try gift.revise(in: txn) { $0.withheld.removeAll(where: own.contains) }
            if gift.status == .paused {
                // Shares that are too small together can only return one after the other.
                let installment = try await installment(of: gift, in: txn)
                guard installment.gift != nil || installment.isTooSmall else { throw DomainError.noOpenShare }
                try await resume(&gift, in: txn)
            }
            try notify(.resumedByOrganization, of: gift, from: organization, by: user, in: txn)
        }
        guard gift != old else { return false }
        try await followShares(of: &gift, in: txn)
        try await txn.update(gift, replacing: old)
        return true
    }

    /// Returns the donation that a payment has paid for, given the gateway's id of the payment.
    ///
    /// - Throws: ``GatewayUnavailable`` or ``TransactionError``.
    package func donation(withGatewayPayment id: String) async throws -> Donation? {
        guard let payment = try await donations.payments?.payment(withGatewayID: id), payment.purpose.kind == .donation
        else { return nil }
        let snapshot = try await services.database.snapshot()
        return try await snapshot.donation(DonationID(payment.purpose.id), of: payment.payer)?.record
    }

    /// Returns a running gift and those of its events that are the organization's, or nil if there are none.
    private func shares(
        of organization: OrganizationID,
        in id: RecurringGiftID,
        of donor: UserID,
        _ txn: Transaction
    ) async throws -> (RecurringGift, [EventID])? {
        guard let gift = try await txn.recurringGift(id, of: donor)?.record, gift.isRunning else { return nil }
        let own = try await txn.events(of: gift.gift).filter { $0.organizationID == organization }.map(\.id)
        return own.isEmpty ? nil : (gift, own)
    }

    private func lower(_ own: [EventID], of gift: inout RecurringGift, _ change: Change, in txn: Transaction) throws {
        guard let wanted = try change.newAllocations(for: own) else { return }
        var allocations = gift.gift.allocations
        for (number, share) in wanted.enumerated() {
            guard let index = allocations.firstIndex(where: { $0.event == share.event }) else { continue }
            guard (1...allocations[index].amount).contains(share.amount) else {
                throw DomainError.invalid(
                    change.amount == nil ? "/allocations/\(number)/amount" : "/amount",
                    "out-of-range",
                    "must be from 1 to \(allocations[index].amount) minor units: only the donor can raise it"
                )
            }
            allocations[index] = share
        }
        try setAllocations(allocations, of: &gift, at: change.amountPointer, in: txn)
    }

    private func notify(
        _ content: RecurringGiftNotification.Content,
        of gift: RecurringGift,
        from organization: OrganizationID,
        by user: UserID,
        in txn: Transaction
    ) throws(TransactionError) {
        var job = RecurringGiftNotification(gift, content, services.now)
        job.organization = organization
        job.actor = user
        try txn.schedule(job, at: Home(of: gift.gift.donor), due: services.now)
    }
}

extension RecurringGift {
    /// Returns whether nothing but pauses by organizations keeps the shares of some events from being charged.
    func mayOrganizationResume(_ events: [EventID]) -> Bool {
        if events.contains(where: pausedByDonor.contains) { return false }
        return status == .active || pauseReason == .organizer && stopCause == nil
    }
}
