import DomainAccounts
public import DomainCore
import DomainEvents
import DomainLedger
public import DomainPayments
import KVStore

/// Refunds of donations, issued by the organizers of the receiving events.
extension Refunds {
    /// Refunds a donation in full or in part. Another user's anonymous donation is `not-found` even for a privileged
    /// caller, and is refunded by its transfer instead.
    ///
    /// - Parameters:
    ///   - parts: The amount that each event refunds, or nil for everything not yet refunded.
    ///   - isPrivileged: Whether the caller is an admin, who may refund on behalf of any event.
    /// - Returns: The outcome. Refusals: `refund-too-large`, `insufficient-funds`, `not-paid`, `disputed`.
    /// - Throws: ``DomainError``: `not-found`, also if the caller organizes none of the events; `forbidden` if they are
    ///   the donor or an organizer, but do not organize all affected events; `invalid`; or ``TransactionError``.
    public func refund(
        _ id: DonationID,
        _ parts: [Gift.Allocation]?,
        reason: String?,
        by user: UserID,
        isPrivileged: Bool,
        once key: RequestKey,
        answer: (Refund) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let snapshot = try await services.database.snapshot()
        guard let donation = try await donation(id, in: snapshot), donation.isKnown(to: user) else {
            throw DomainError.notFound
        }
        let events = parts?.map(\.event) ?? donation.legs.map(\.event)
        if isPrivileged {
            try await noteAdminWrite(unless: user, organizes: events, in: snapshot)
        } else {
            let own = try await organized(donation.legs.map(\.event), by: user, in: snapshot)
            guard !own.isEmpty else { throw donation.donor == user ? DomainError.forbidden : .notFound }
            guard events.allSatisfy({ own.contains($0) || !donation.legs.map(\.event).contains($0) }) else {
                throw DomainError.forbidden
            }
        }
        return try await refund(donation, try Self.shares(of: donation, parts), reason, once: key, answer)
    }

    /// Refunds all or part of one event's share of a donation, identified by its transfer.
    ///
    /// - Parameter amount: The amount in minor units, or nil for everything not yet refunded.
    public func refund(
        _ transaction: TransferID,
        amount: Int64?,
        reason: String?,
        by user: UserID,
        isPrivileged: Bool,
        once key: RequestKey,
        answer: (Refund) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let snapshot = try await services.database.snapshot()
        guard let transfer = try await snapshot.transfer(transaction)?.record, transfer.kind == .donation,
            case .cause(let event) = transfer.credit
        else { throw DomainError.notFound }
        if isPrivileged {
            try await noteAdminWrite(unless: user, organizes: [event], in: snapshot)
        } else {
            guard try await organized([event], by: user, in: snapshot).contains(event) else {
                throw transfer.payer == user ? DomainError.forbidden : .notFound
            }
        }
        guard let donation = try await donation(DonationID(transfer.reference), in: snapshot),
            let leg = donation.legs.first(where: { $0.event == event })
        else { throw TransactionError.unreadable("transaction \(transaction) has no donation") }
        let part = Gift.Allocation(event: event, amount: amount ?? max(1, leg.amount - leg.refunded))
        return try await refund(donation, try Self.shares(of: donation, [part]), reason, once: key, answer)
    }

    /// Notes that the request has used the admin role, unless the user organizes all the events anyway.
    private func noteAdminWrite(unless user: UserID, organizes events: [EventID], in snapshot: Snapshot) async throws {
        guard let write = AdminWrite.current else { return }
        let own = try await organized(events, by: user, in: snapshot)
        if own.isEmpty || !events.allSatisfy({ own.contains($0) }) { write.noteUseOfRole() }
    }

    private func donation(_ id: DonationID, in snapshot: Snapshot) async throws -> Donation? {
        guard let owner = try await snapshot.record(DonorOf.self, at: DonationKeys.donor(of: id)) else { return nil }
        return try await snapshot.record(Donation.self, at: DonationKeys.donation(id, of: owner.record.donor))?.record
    }

    /// Returns the subset of `events` that the user may organize.
    private func organized(_ events: [EventID], by user: UserID, in snapshot: Snapshot) async throws -> Set<EventID> {
        var own: Set<EventID> = []
        for id in events {
            guard let event = try await snapshot.event(id) else { continue }
            if try await organizers.mayOrganize(user, event, in: snapshot) { own.insert(id) }
        }
        return own
    }

    /// Returns the share that each event refunds.
    ///
    /// - Throws: If `parts` is invalid. The transaction checks that the amounts do not exceed the donation.
    private static func shares(
        of donation: Donation,
        _ parts: [Gift.Allocation]?
    ) throws(DomainError) -> [RefundOrder.Share] {
        guard let parts else {
            // If nothing is left, keep one share so that the transaction refuses with `refund-too-large`.
            let left = donation.legs.filter { $0.amount > $0.refunded }
            return (left.isEmpty ? Array(donation.legs.prefix(1)) : left).map { leg in
                RefundOrder.Share(leg.event, .gifts, amount: max(1, leg.amount - leg.refunded), from: leg.home)
            }
        }
        var faults = ValidationErrorCollector()
        var shares: [RefundOrder.Share] = []
        for (index, part) in parts.enumerated() {
            if !(1...Money.greatestAmount).contains(part.amount) {
                let rule = "must be from 1 to \(Money.greatestAmount) minor units"
                faults.add("/allocations/\(index)/amount", "out-of-range", rule)
            }
            guard let leg = donation.legs.first(where: { $0.event == part.event }) else {
                faults.add("/allocations/\(index)/eventId", "unknown-event", "must be an event of the donation")
                continue
            }
            if shares.contains(where: { $0.event == part.event }) {
                faults.add("/allocations/\(index)/eventId", "duplicate", "must name each event once")
            }
            shares.append(RefundOrder.Share(part.event, .gifts, amount: part.amount, from: leg.home))
        }
        if parts.isEmpty { faults.add("/allocations", "out-of-range", "must name at least one event") }
        try faults.finish()
        return shares
    }

    private func refund(
        _ donation: Donation,
        _ shares: [RefundOrder.Share],
        _ reason: String?,
        once key: RequestKey,
        _ answer: (Refund) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let order = RefundOrder(
            to: donation.donor,
            of: .init(.donation, donation.id),
            paidBy: donation.payment,
            donation.currency,
            shares,
            reason: reason,
            isAnonymous: donation.isAnonymous
        )
        let donationKey = DonationKeys.donation(donation.id, of: donation.donor)
        do {
            return try await give(order, once: key) { _, txn in
                try await txn.refund(shares, ofDonationAt: donationKey, services)
            } answer: { refund, _ in
                answer(refund)
            }
        } catch TransactionError.invalid(let error) where error.field == "operations" {
            // Each event's organization adds its own operations, so only the commit knows whether all shares fit.
            let rule = "must name fewer events: refund this donation in several parts of at most 50 events"
            throw DomainError.invalid("/allocations", "out-of-range", rule)
        }
    }
}

extension Transaction {
    /// Adds a refund to the legs of a donation.
    ///
    /// - Throws: ``DomainError`` `refund-too-large`, or ``TransactionError``.
    func refund(_ shares: [RefundOrder.Share], ofDonationAt key: DomainKey, _ services: Services) async throws {
        try await revise(donationAt: key, services) { donation in
            for share in shares {
                guard let index = donation.legs.firstIndex(where: { $0.event == share.event }) else { continue }
                donation.legs[index].refunded += share.amount
                if donation.legs[index].refunded > donation.legs[index].amount { throw DomainError.refundTooLarge }
            }
        }
    }
}
