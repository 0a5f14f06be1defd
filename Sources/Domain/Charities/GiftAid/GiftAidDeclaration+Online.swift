import DomainAccounts
import DomainCalendar
import DomainCore
import DomainDonations
import DomainDonors
import DomainEvents
import KVStore

extension GiftAidDeclaration {
    /// Returns the writes that store the declarations made with some gifts. Reads nothing if no gift has a declaration.
    static func store(
        from changes: [ReceivedGiftChange],
        to organization: OrganizationID,
        _ database: Database
    ) async throws -> JobChanges {
        let declared = changes.filter { $0.isSettlement && $0.donation.record.options.taxDetails?.giftAid != nil }
        if declared.isEmpty { return { _ in } }
        // Take a new snapshot, because the job's own is older than the donor records that the job has stored.
        let snapshot = try await database.snapshot()
        guard let charity = try await snapshot.identity(of: organization) else { return { _ in } }
        var found: [Self] = []
        for change in declared {
            guard let new = try await made(with: change.donation, to: charity, snapshot) else { continue }
            if !found.contains(where: { $0.id == new.id }) { found.append(new) }
        }
        let all = found
        return { txn in
            // Keep an existing declaration. Each payment of a recurring gift repeats the choice, which must not undo a
            // cancellation.
            for new in all where try await txn.get(GiftAidKeys.declaration(new.id, of: organization).bytes) == nil {
                try await txn.save(new, replacing: nil)
            }
        }
    }

    private static func made(
        with stored: Stored<Donation>,
        to charity: OrganizationIdentity,
        _ snapshot: Snapshot
    ) async throws -> Self? {
        let donation = stored.record
        guard var details = donation.options.taxDetails, let choice = details.giftAid.take(),
            let leg = donation.legs.first(where: { $0.event == choice.event }),
            try await snapshot.requiredEvent(leg.event).organizationID == charity.id,
            let donor = try await snapshot.payerRecord(of: .online(stored, leg), in: charity.id)
        else { return nil }
        let isVerified = try await snapshot.isPayerConfirmed(of: .online(stored, leg), in: charity.id)
        // Limit an unverified guest's declaration to this gift. Anyone can type a guest's name and email address, and
        // must not be able to declare for that guest's other gifts.
        let scope = donation.donor.isGuest && !isVerified ? .gift : choice.scope
        let time = stored.paidAt
        let day = charity.day(at: time)
        return Self(
            id: GiftAidDeclarationID(donation.recurringGift?.rawValue ?? donation.id.rawValue),
            organization: charity.id,
            donor: donor,
            user: donation.donor,
            isVerified: isVerified,
            method: .online,
            charity: charity.legalName,
            wording: GiftAidWording.request(scope, to: charity.legalName) + " " + GiftAidWording.liability,
            declaredDetails: details,
            madeOn: day,
            recordedAt: time,
            from: scope == .all ? day.adding(-GiftAid.claimYears, .year) : nil,
            to: scope == .gift && donation.recurringGift == nil ? day : nil
        )
    }
}

extension OrganizationIdentity {
    func day(at time: Instant) -> CalendarDate { NamedTimeZone(storedOrUTC: profile.timeZone).date(at: time) }
}
