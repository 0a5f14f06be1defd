import DomainAccounts
package import DomainCore
package import DomainDonations
import DomainEvents
import DomainPayments
package import DomainRecurringGifts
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

    /// Returns the events whose shares of a donation are closed to a reader.
    package func withheldEvents(of donation: Stored<Donation>, from reader: UserID) async throws -> Set<EventID> {
        try await withheldEvents(of: NamedGift(donation), from: reader)
    }

    /// Returns the events whose shares of a recurring gift are closed to a reader.
    package func withheldEvents(of series: RecurringGift, from reader: UserID) async throws -> Set<EventID> {
        try await withheldEvents(of: NamedGift(series), from: reader)
    }

    private func withheldEvents(of gift: NamedGift?, from reader: UserID) async throws -> Set<EventID> {
        guard let gift, gift.donor.isGuest else { return [] }
        // An account loses only the gifts that were corrected before it confirmed the guest's address.
        let listed = try await reader == gift.donor ? nil : user(reader)?.organizationsWithholding(giftsOf: gift.donor)
        if listed?.isEmpty == true { return [] }
        var withheld: Set<EventID> = []
        for case let event? in try await events(gift.events) where listed?.contains(event.organizationID) != false {
            if try await correctedAddress(for: gift, by: event.organizationID) != nil { withheld.insert(event.id) }
        }
        return withheld
    }

    /// A divided gift is withheld as a whole, because its records have the total. The reader exports and erases its other
    /// shares with their organizations' donor records.
    package func withheldData(of payer: UserID, from reader: UserID) async throws -> WithheldData {
        var data = WithheldData()
        data.organizations = try await organizationsWithholding(giftsOf: payer, from: reader)
        if data.isEmpty { return data }
        let snapshot = remembering()
        var ids: Set<UInt64> = []
        for try await stored in snapshot.all(RecurringGift.self, under: RecurringGiftKeys.gifts(of: payer))
        where try await !snapshot.withheldEvents(of: stored.record, from: reader).isEmpty {
            ids.insert(stored.record.id.rawValue)
        }
        for try await stored in snapshot.all(Donation.self, under: DonationKeys.history(of: payer)) {
            let gift = stored.record
            let events = try await snapshot.withheldEvents(of: stored, from: reader)
            if events.isEmpty { continue }
            ids.formUnion(gift.legs.filter { events.contains($0.event) }.map(\.transfer.rawValue))
            // The recurring gift's earlier notifications list the share, even if it has ended since.
            ids.formUnion([gift.id.rawValue, gift.payment?.rawValue, gift.recurringGift?.rawValue].compactMap(\.self))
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
