import DomainAccounts
package import DomainCore
import DomainDonations
import DomainEvents
import DomainNotifications
import DomainPayments
import DomainRecurringGifts
package import KVStore

/// What the holder of a guest's address loses when staff correct it. `AddressCorrection.swift` has the rules.
extension Snapshot {
    /// Returns the organizations whose correction closes a payer's gifts to a reader. The result is empty unless the
    /// payer is a guest user, because a correction takes nothing away from an account.
    ///
    /// - Parameter reader: The payer, or an account that has confirmed the payer's address.
    package func organizationsWithholding(
        giftsOf payer: UserID,
        from reader: UserID
    ) async throws -> Set<OrganizationID> {
        guard payer.isGuest else { return [] }
        if reader == payer { return Set(try await corrections(ofGuest: payer).map(\.organization)) }
        guard let listed = try await user(reader)?.organizationsWithholding(giftsOf: payer), !listed.isEmpty else {
            return []
        }
        return listed.intersection(try await corrections(ofGuest: payer).map(\.organization))
    }

    package func withheldData(of payer: UserID, from reader: UserID) async throws -> WithheldData {
        var data = WithheldData()
        data.organizations = try await organizationsWithholding(giftsOf: payer, from: reader)
        if data.isEmpty { return data }
        let snapshot = remembering()
        func isWithheld(_ subject: NoticeSubject, givenTo ids: [EventID]) async throws -> Bool {
            let recipients = try await snapshot.events(ids).compactMap { $0?.organizationID }
            if data.organizations.isDisjoint(with: recipients) { return false }
            return try await snapshot.correctedAddress(forGift: subject, of: payer) != nil
        }
        var ids: Set<UInt64> = []
        for try await stored in snapshot.all(RecurringGift.self, under: RecurringGiftKeys.gifts(of: payer)) {
            let subject = NoticeSubject("recurring-gift", stored.record.id.rawValue)
            if try await isWithheld(subject, givenTo: stored.record.gift.allocations.map(\.event)) {
                ids.insert(subject.id)
            }
        }
        for try await stored in snapshot.all(Donation.self, under: DonationKeys.history(of: payer)) {
            let gift = stored.record
            guard try await isWithheld(NoticeSubject("donation", gift.id.rawValue), givenTo: gift.legs.map(\.event))
            else { continue }
            ids.formUnion([gift.id.rawValue] + gift.legs.map(\.transfer.rawValue))
            if let payment = gift.payment { ids.insert(payment.rawValue) }
        }
        for try await stored in snapshot.refunds(to: payer) where ids.contains(stored.record.purpose.id) {
            ids.insert(stored.record.id.rawValue)
        }
        data.records = ids
        return data
    }

    fileprivate func corrections(
        ofGuest guest: UserID
    ) async throws -> [(organization: OrganizationID, address: String)] {
        var found: [(organization: OrganizationID, address: String)] = []
        for try await record in ListCursor({ try await self.donorRecords(of: guest, $0) }) where record.mayBeCorrected {
            let reader = DonorReader(of: record.organization, in: self)
            try await reader.load([record.id])
            if let correction = reader.correction(of: record.id) {
                found.append((record.organization, correction.address))
            }
        }
        return found
    }

    /// Returns whether a record is one that staff have corrected in one of some organizations.
    func isCorrected(_ record: DonorRecord, in organizations: Set<OrganizationID>) async throws -> Bool {
        guard organizations.contains(record.organization) else { return false }
        let reader = DonorReader(of: record.organization, in: self)
        try await reader.load([record.id])
        return reader.correction(of: record.id) != nil
    }
}

extension DonorsCapability: AddressCorrector {
    package static func corrections(
        ofGuest guest: UserID,
        _ snapshot: Snapshot
    ) async throws -> [(organization: OrganizationID, address: String)] {
        try await snapshot.corrections(ofGuest: guest)
    }

    package static func withheldData(
        of guest: UserID,
        from reader: UserID,
        _ snapshot: Snapshot
    ) async throws -> WithheldData {
        try await snapshot.withheldData(of: guest, from: reader)
    }
}
