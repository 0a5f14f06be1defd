import DomainAccounts
package import DomainCore
import DomainDonations
import DomainEvents
package import DomainNotifications
import DomainPayments
import DomainRecurringGifts
package import KVStore

// When staff correct a donor's email address, the emails about that donor's gifts to their organization go to the new
// address, and the links that the old address has got no longer open those gifts. Nobody has proved the new address, so
// it gets no such links. The correction lasts until the donor confirms an address, or staff restore the old one.
//
// A correction does not apply to an anonymous gift. It applies to a gift for several organizations only if all of them
// have entered the same address, because none may redirect another's emails.
//
// A correction outlasts the donor's erasure by staff. Its address is then empty, and the emails go to nobody. For a
// guest, that also holds after a new gift, until staff enter an address.

extension DonorRecord {
    private var hasCorrection: Bool { isEmailCorrected || emailCorrectedAt != nil }

    /// Returns whether staff have entered an address that replaces a user's own.
    func correctsAddress(of user: User) -> Bool {
        guard hasCorrection, isErased || details.email.map({ FoldedAddress($0) != user.address }) != false else {
            return false
        }
        guard let confirmedAt = user.addressConfirmedAt else { return true }
        return emailCorrectedAt.map { confirmedAt <= $0 } ?? false
    }

    /// Whether a correction may apply to this record or, for a guest's first record, to one of their others.
    fileprivate var mayBeCorrected: Bool { hasCorrection || root != id || guestNames.count > 1 }
}

extension DonorReader {
    /// Returns the address that replaces that of a loaded record's user. Staff correct the root of a merged donor.
    func correctedAddress(of id: DonorID) -> String? {
        guard let record = records[id], let user = record.user.flatMap({ owners[$0]?.record }) else { return nil }
        let corrected = [records[record.root], record].compactMap(\.self).first { $0.correctsAddress(of: user) }
        return corrected.map { $0.details.email ?? "" }
    }
}

extension Snapshot {
    /// Returns the address that gets the emails about a gift, a recurring gift, or the payment or refund of a gift, in
    /// place of the user's own. Returns nil for any other subject.
    package func correctedAddress(for subject: NoticeSubject, of user: UserID) async throws -> String? {
        let purpose: Payment.Purpose?
        switch subject.type {
        case "donation":
            guard let gift = try await donation(DonationID(subject.id), of: user)?.record, !gift.isAnonymous else {
                return nil
            }
            return try await correctedAddress(of: user, named: gift.guest?.name, givingTo: gift.legs.map(\.event))
        case "recurring-gift":
            guard let gift = try await recurringGift(RecurringGiftID(subject.id), of: user)?.record.gift,
                !gift.isAnonymous
            else { return nil }
            return try await correctedAddress(
                of: user,
                named: gift.guest?.name,
                givingTo: gift.allocations.map(\.event)
            )
        case "payment": purpose = try await payment(PaymentID(subject.id), of: user)?.record.purpose
        case "refund": purpose = try await refund(RefundID(subject.id), of: user)?.record.purpose
        default: return nil
        }
        guard let purpose, purpose.kind == .donation else { return nil }
        return try await correctedAddress(for: NoticeSubject("donation", purpose.id), of: user)
    }

    private func correctedAddress(of user: UserID, named name: String?, givingTo ids: [EventID]) async throws -> String?
    {
        var addresses: [String] = []
        for organization in Set(try await events(ids).compactMap { $0?.organizationID }).sorted() {
            guard let address = try await correctedAddress(of: user, named: name, by: organization) else { return nil }
            addresses.append(address)
        }
        // One organization's erasure must not give a divided gift back to the former address.
        if addresses.contains("") { return "" }
        return Set(addresses.map { FoldedAddress($0).text }).count == 1 ? addresses[0] : nil
    }

    private func correctedAddress(
        of user: UserID,
        named name: String?,
        by organization: OrganizationID
    ) async throws -> String? {
        let first = DonorID(user: user)
        // Every email about a gift comes here, and for nearly all of them this one record decides.
        guard let stored = try await record(DonorRecord.self, at: DonorKeys.record(first, of: organization))?.record,
            stored.mayBeCorrected
        else { return nil }
        let reader = DonorReader(of: organization, in: self)
        try await reader.load([first])
        if let id = reader.payer(user, (name ?? "").foldedWords.donorHash) {
            try await reader.load([id])
            return reader.correctedAddress(of: id)
        }
        // The gifts of an erased guest have lost the name that selects their record.
        guard name == User.guestName else { return nil }
        let ids = stored.guestNames.indices.map { DonorID(user: user, name: $0) }
        try await reader.load(ids)
        // A new gift may have renewed the erased record, so any correction closes these gifts.
        return ids.contains { reader.correctedAddress(of: $0) != nil } ? "" : nil
    }

    /// Returns the organizations that have corrected the address of one of a guest user's donor records. For an
    /// account the result is empty, because a correction takes nothing away from it.
    package func organizationsCorrecting(guest: UserID) async throws -> Set<OrganizationID> {
        guard guest.isGuest else { return [] }
        var found: Set<OrganizationID> = []
        var cursor = ListCursor { try await self.donorRecords(of: guest, $0) }
        while let page = try await cursor.nextPage() {
            for record in page.items where record.mayBeCorrected {
                let reader = DonorReader(of: record.organization, in: self)
                try await reader.load([record.id])
                if reader.correctedAddress(of: record.id) != nil { found.insert(record.organization) }
            }
        }
        return found
    }
}

extension DonorsCapability: AddressBook {
    package static func correctedAddress(
        for subject: NoticeSubject,
        to user: UserID,
        tracking: MailTracking?,
        _ snapshot: Snapshot
    ) async throws -> String? {
        // Only a statement from an organization's register has a `Donor.mailTracking`. The others may list anonymous gifts.
        guard subject.type == "statement", let tracking else {
            return try await snapshot.correctedAddress(for: subject, of: user)
        }
        let id = DonorID(tracking.owner)
        let reader = DonorReader(of: OrganizationID(tracking.part), in: snapshot)
        try await reader.load([id])
        return reader.correctedAddress(of: id)
    }

    package static func address(
        ofRecord id: UInt64,
        of organization: OrganizationID,
        _ snapshot: Snapshot
    ) async throws -> String? {
        // The record's own address counts, not its root's: a merge since the email was queued may be a mistake.
        try await snapshot.donor(DonorID(id), of: organization)?.records.first { $0.id.rawValue == id }?.details.email
    }
}

extension DonorsCapability: AddressCorrector {
    package static func hasCorrectedAddress(ofGuest guest: UserID, _ snapshot: Snapshot) async throws -> Bool {
        try await !snapshot.organizationsCorrecting(guest: guest).isEmpty
    }
}

extension DonorsCapability: MailPrefetcher {
    /// Adds the donor records that decide where the emails about gifts go to the next round trip.
    package static func prefetch(for mails: [PendingMail], _ snapshot: Snapshot) async throws {
        let keys = mails.filter { $0.subject.type == "donation" }.map {
            DonationKeys.donation(DonationID($0.subject.id), of: $0.user)
        }
        let gifts = try await snapshot.optionalRecords(Donation.self, at: keys).compactMap(\.self)
        let shares = gifts.filter { !$0.isAnonymous }.flatMap { gift in gift.legs.map { (gift.donor, $0.event) } }
        for case (let share, let event?) in zip(shares, try await snapshot.events(shares.map(\.1))) {
            snapshot.expect([DonorKeys.record(DonorID(user: share.0), of: event.organizationID)])
        }
    }
}

extension Donor {
    /// Makes a waiting email follow the record that provides the donor's address.
    package var addressee: AddressMail.Addressee? {
        records.first { $0.details.email != nil }.map { .record($0.id.rawValue, of: $0.organization) }
    }
}
