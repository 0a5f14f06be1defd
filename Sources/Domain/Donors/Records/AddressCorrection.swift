import DomainAccounts
package import DomainCore
import DomainDonations
import DomainEvents
package import DomainNotifications
import DomainPayments
import DomainRecurringGifts
import DomainTickets
package import KVStore

// When staff correct a donor's email address, the emails about that donor's gifts to their organization go to the new
// address, and the links that the old address has got no longer open those gifts. Nobody has proved the new address, so
// it gets no such links. The correction lasts until the donor confirms an address, or staff restore the old one.
//
// A correction does not apply to an anonymous gift. Of a divided gift, it applies only to the organization's own shares.
// Each address then gets an email about its shares alone (`GiftMail.swift`), and the old links open only the other
// organizations' shares (`Snapshot+WithheldData.swift`).
//
// The emails about the tickets and promises of earlier orders follow too. A later order keeps its buyer's address,
// because it may need the link in its email.
//
// A correction outlasts the donor's erasure by staff. Its address is then empty, and the emails about earlier gifts go
// to nobody. Only the email that says that the organization has ended a recurring gift is still sent.

/// An address that staff have entered in place of a user's own.
struct AddressCorrection {
    /// Empty after the donor's erasure.
    let address: String
    /// The time of the correction or of the erasure. Nil for a correction from before feature level 9.
    let madeAt: Instant?

    func isLater(than time: Instant) -> Bool { madeAt.map { time <= $0 } ?? false }
}

extension DonorRecord {
    /// Whether staff have ever replaced the email address. They may have restored it since.
    var hasCorrection: Bool { isEmailCorrected || emailCorrectedAt != nil }

    /// Returns whether staff have entered an address that replaces a user's own.
    ///
    /// - Parameter payer: The user or, if the user is an account, possibly one of its guest users.
    func correctsAddress(of user: User, payingAs payer: UserID) -> Bool {
        // The account may be a stranger's, so its addresses do not end the correction.
        if user.organizationsWithholding(giftsOf: payer).contains(organization) { return hasCorrection }
        guard hasCorrection, isErased || details.email.map({ FoldedAddress($0) != user.address }) != false else {
            return false
        }
        guard let confirmedAt = user.addressConfirmedAt else { return true }
        return emailCorrectedAt.map { confirmedAt <= $0 } ?? false
    }

    /// Whether a correction may apply to this record or, for a guest's first record, to one of their others.
    var mayBeCorrected: Bool { hasCorrection || root != id || guestNames.count > 1 }
}

extension DonorReader {
    /// Returns the correction of a loaded record's address. Staff correct the root of a merged donor.
    func correction(of id: DonorID) -> AddressCorrection? {
        guard let record = records[id], let payer = record.user, let user = owners[payer]?.record else { return nil }
        let corrected = [records[record.root], record].compactMap(\.self)
            .first { $0.correctsAddress(of: user, payingAs: payer) }
        return corrected.map { AddressCorrection(address: $0.details.email ?? "", madeAt: $0.emailCorrectedAt) }
    }

    /// Returns whether the payer of a share has proved the email address of a loaded record. A guest's address proves
    /// nothing once staff have replaced it.
    func isConfirmed(_ share: DonorShare, for id: DonorID) -> Bool {
        guard let guest = share.donation.guest else {
            return owners[share.donation.donor]?.record.isEmailConfirmed ?? false
        }
        return guest.isConfirmed && correction(of: id) == nil
    }

    /// Returns nil if no correction can apply to a user. Otherwise the reader has loaded the user's first record.
    fileprivate static func reading(
        correctionsOf user: UserID,
        by organization: OrganizationID,
        _ snapshot: Snapshot
    ) async throws -> DonorReader? {
        let first = DonorID(user: user)
        // Every email about a gift or a ticket comes here, and for nearly all of them this one record decides.
        let stored = try await snapshot.record(DonorRecord.self, at: DonorKeys.record(first, of: organization))
        guard stored?.record.mayBeCorrected == true else { return nil }
        let reader = DonorReader(of: organization, in: snapshot)
        try await reader.load([first])
        return reader
    }

    /// - Parameter name: The name that a guest has typed.
    fileprivate func correction(of user: UserID, named name: String?) async throws -> AddressCorrection? {
        let own = payer(user, (name ?? "").foldedWords.donorHash)
        // The gifts of an erased guest have a placeholder for the name that selected their record. Anybody can type
        // that placeholder or renew the erased record, so the correction of any other record closes these gifts.
        if name == User.guestName, let first = records[DonorID(user: user)] {
            let others = first.guestNames.indices.map { DonorID(user: user, name: $0) }.filter { $0 != own }
            try await load(others)
            let times = others.filter { correction(of: $0) != nil }.compactMap { records[$0]?.emailCorrectedAt }
            if let latest = times.max() { return AddressCorrection(address: "", madeAt: latest) }
        }
        guard let own else { return nil }
        try await load([own])
        return correction(of: own)
    }
}

/// A donation or a recurring gift that is not anonymous, with what decides whether a correction applies to it.
struct NamedGift {
    let donor: UserID
    let guestName: String?
    let made: Instant
    let events: [EventID]

    init?(_ stored: Stored<Donation>) {
        if stored.record.isAnonymous { return nil }
        donor = stored.record.donor
        guestName = stored.record.guest?.name
        made = stored.record.made ?? stored.version.instant
        events = stored.record.legs.map(\.event)
    }

    init?(_ series: RecurringGift) {
        if series.gift.isAnonymous { return nil }
        donor = series.gift.donor
        guestName = series.gift.guest?.name
        made = series.made
        events = series.gift.allocations.map(\.event)
    }
}

extension Snapshot {
    /// Returns the address that gets the emails about an organization's shares of a gift, in place of the donor's own.
    func correctedAddress(for gift: NamedGift, by organization: OrganizationID) async throws -> String? {
        guard let correction = try await correction(of: gift, by: organization) else { return nil }
        // After an erasure, the address that comes with a new gift is the only one that the organization has.
        if correction.address.isEmpty, let erasedAt = correction.madeAt, erasedAt < gift.made { return nil }
        return correction.address
    }

    /// Returns the present address for an organization's shares of a recurring gift, if the donor's erasure would leave
    /// them without an address. The email about the end of these shares must outlast that erasure.
    func lastAddress(for series: RecurringGift, of organization: OrganizationID) async throws -> String? {
        guard let gift = NamedGift(series), try await correction(of: gift, by: organization) != nil else { return nil }
        if let corrected = try await correctedAddress(for: gift, by: organization) {
            return corrected.isEmpty ? nil : corrected
        }
        guard let user = try await user(gift.donor) else { return nil }
        return try await currentAddress(of: user)
    }

    private func correction(of gift: NamedGift, by organization: OrganizationID) async throws -> AddressCorrection? {
        let reader = try await DonorReader.reading(correctionsOf: gift.donor, by: organization, self)
        return try await reader?.correction(of: gift.donor, named: gift.guestName)
    }

    /// Returns the address that gets the emails about some of a user's orders for an event, if one replaces the user's
    /// own for all of them.
    fileprivate func correctedAddress(
        of user: UserID,
        at id: EventID,
        where isIncluded: (Reservation) -> Bool = { _ in true }
    ) async throws -> String? {
        guard let organization = try await event(id)?.organizationID,
            let reader = try await DonorReader.reading(correctionsOf: user, by: organization, self)
        else { return nil }
        var addresses: [String] = []
        for try await order in ListCursor({ try await self.reservations(heldBy: user, $0) })
        where order.event == id && isIncluded(order) {
            guard let correction = try await reader.correction(of: user, named: order.guest?.name),
                correction.isLater(than: order.made)
            else { return nil }
            addresses.append(correction.address)
        }
        return Set(addresses.map { FoldedAddress($0).text }).count == 1 ? addresses[0] : nil
    }
}

extension DonorsCapability: AddressBook {
    package static func mailCopies(
        of notification: Notification,
        tracking: MailTracking?,
        _ snapshot: Snapshot
    ) async throws -> [MailCopy] {
        let user = notification.user
        var subject = notification.subject
        var refund: Refund?
        var purpose: Payment.Purpose?
        if subject.type == "payment" {
            purpose = try await snapshot.payment(PaymentID(subject.id), of: user)?.record.purpose
        } else if subject.type == "refund" {
            refund = try await snapshot.refund(RefundID(subject.id), of: user)?.record
            purpose = refund?.purpose
        }
        if let purpose { subject = NoticeSubject(purpose.kind.name, purpose.id) }
        if let mail = try await GiftMail(notification, about: subject, refund: refund, snapshot) {
            return try await mail.copies(snapshot)
        }
        return [MailCopy(to: try await correctedAddress(for: subject, to: user, tracking: tracking, snapshot))]
    }

    package static func correctedAddress(
        ofBuyer user: UserID,
        at event: EventID,
        _ snapshot: Snapshot
    ) async throws -> String? {
        try await snapshot.correctedAddress(of: user, at: event)
    }

    package static func correctedAddress(
        ofDonor user: UserID,
        of gift: NoticeSubject,
        to organization: OrganizationID,
        _ snapshot: Snapshot
    ) async throws -> String? {
        guard let series = try await snapshot.recurringGift(RecurringGiftID(gift.id), of: user)?.record,
            let named = NamedGift(series)
        else { return nil }
        return try await snapshot.correctedAddress(for: named, by: organization)
    }

    /// Returns the corrected address for an email that is not about a gift.
    private static func correctedAddress(
        for subject: NoticeSubject,
        to user: UserID,
        tracking: MailTracking?,
        _ snapshot: Snapshot
    ) async throws -> String? {
        switch subject.type {
        case "event": return try await snapshot.correctedAddress(of: user, at: EventID(subject.id))
        case "reservation":
            guard let order = try await snapshot.reservation(ReservationID(subject.id), of: user) else { return nil }
            return try await snapshot.correctedAddress(of: user, at: order.event) { $0.id == order.id }
        case "ticket":
            guard let ticket = try await snapshot.ticket(TicketID(subject.id), heldBy: user) else { return nil }
            return try await snapshot.correctedAddress(of: user, at: ticket.event) { $0.id == ticket.reservation }
        case "statement":
            // Only a statement from an organization's register has a `Donor.mailTracking`. The others may list
            // anonymous gifts.
            guard let tracking else { return nil }
            let id = DonorID(tracking.owner)
            let reader = DonorReader(of: OrganizationID(tracking.part), in: snapshot)
            try await reader.load([id])
            return reader.correction(of: id)?.address
        default: return nil
        }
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

extension DonorsCapability: MailPrefetcher {
    /// Adds the donor records that decide where the emails about gifts and orders go to the next round trip.
    package static func prefetch(for mails: [PendingMail], _ snapshot: Snapshot) async throws {
        let keys = mails.filter { $0.subject.type == "donation" }.map {
            DonationKeys.donation(DonationID($0.subject.id), of: $0.user)
        }
        let gifts = try await snapshot.optionalRecords(Donation.self, at: keys).compactMap(\.self)
        let orders = try await snapshot.reservations(
            withIDs: mails.filter { $0.subject.type == "reservation" }.map { (ReservationID($0.subject.id), $0.user) }
        )
        var shares = gifts.filter { !$0.isAnonymous }.flatMap { gift in gift.legs.map { (gift.donor, $0.event) } }
        shares += orders.compactMap(\.self).map { ($0.holder, $0.event) }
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
