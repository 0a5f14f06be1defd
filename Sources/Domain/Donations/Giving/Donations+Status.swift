package import DomainCore
import DomainEvents
package import DomainPayments
import KVStore

extension Donations {
    /// Returns a donor's donation and, unless it had already succeeded, its payment. Both have the same status.
    ///
    /// In a ``ReadScope``, it also expects the records that a page about the donation reads.
    ///
    /// - Throws: ``DomainError`` `not-found`, or ``TransactionError``.
    package func status(
        of id: DonationID,
        by donor: UserID
    ) async throws -> (donation: Stored<Donation>, payment: Payment?) {
        let snapshot = try await services.database.snapshot()
        guard let found = try await snapshot.donation(id, of: donor), found.record.isKnown(to: donor) else {
            throw DomainError.notFound
        }
        snapshot.expect(found.record.pageKeys)
        guard found.record.status != .succeeded, let paidBy = found.record.payment, let payments else {
            return (found, nil)
        }
        let payment = try await payments.payment(paidBy, of: donor, from: snapshot)
        guard found.record.status == .processing, payment.status != .processing else { return (found, payment) }
        let later = try await services.database.snapshot()
        later.expect(found.record.pageKeys)
        return (try await later.donation(id, of: donor) ?? found, payment)
    }
}

extension Donation {
    fileprivate var pageKeys: [DomainKey] {
        var keys = legs.map { EventKeys.event($0.event) }
        if let payment { keys.append(Payment.key(payment, of: donor)) }
        if status == .succeeded, legs.count == 1 {
            keys += [EventKeys.homes(legs[0].event), PledgeKeys.pledges(of: legs[0].event)]
        }
        return keys
    }
}
