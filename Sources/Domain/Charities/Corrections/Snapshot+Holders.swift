import DomainAccounts
import DomainCore
import DomainDonations
import DomainDonors
import DomainNotifications
import KVStore

/// A person who holds a document, or should receive it. See ``Receipts`` for the roles around a document.
///
/// Documents refer to donor records and store no email address, so that an erasure leaves no address behind.
struct DocumentHolder {
    /// Nil for a buyer of tickets, for a deleted donor, and for a person who must not get the donor's documents.
    var donor: Donor?
    var email: String?
    /// The user who has the address ``email``, if that user holds the document on the donor's behalf, because the gift
    /// paid that user's promise.
    var proxy: UserID?
    /// Whether the person has been erased, and is not the document's addressee.
    var isLost = false

    func isSame(as other: Self) -> Bool { (donor?.id, email, proxy) == (other.donor?.id, other.email, other.proxy) }
}

/// Finds the donors who hold a document, and so must learn of its cancellation.
///
/// A replacement that has not gone out names the documents that are held in its place, so that a later change still
/// reaches their holder. Of several holders, only the last one's bounce is noticed. An old receipt in a separated
/// donor's name is recognized only while that donor has the same name.
extension Snapshot {
    /// Returns the donor that a document's gift belongs to now. Nil for tickets, and if the donor is deleted.
    func donor(of receipt: Receipt) async throws -> Donor? {
        if let id = receipt.donor { return try await donor(id, of: receipt.organization) }
        guard let gift = try await onlineGift(of: receipt) else { return try await addressedDonor(of: receipt) }
        return try await donors(of: [gift], in: receipt.organization)[0]
    }

    /// Returns the donor that a document was issued to (its addressee), even if its gift has been moved or separated
    /// since.
    func addressedDonor(of receipt: Receipt) async throws -> Donor? {
        var ids = [receipt.addressee, receipt.donor].compactMap(\.self)
        if ids.isEmpty, let gift = try await onlineGift(of: receipt),
            let payer = try await payerRecord(of: gift, in: receipt.organization)
        {
            ids = [payer]
        }
        if ids.isEmpty { return nil }
        let found = try await donors(ids, of: receipt.organization).compactMap(\.self)
        return found.first { $0.name != nil } ?? found.first
    }

    private func onlineGift(of receipt: Receipt) async throws -> DonorGift? {
        guard receipt.kind == .donation, let payer = receipt.payer,
            let stored = try await donation(DonationID(receipt.subject), of: payer)
        else { return nil }
        return stored.record.legs.first { $0.transfer.rawValue == receipt.lines[0].gift }.map { .online(stored, $0) }
    }

    /// Returns the person to whom a copy goes. The result has no address if the document names the wrong donor.
    func addressee(of receipt: Receipt) async throws -> DocumentHolder {
        if receipt.kind == .tickets, let payer = receipt.payer {
            return DocumentHolder(email: try await disclose(.acting(payer)).email)
        }
        guard let donor = try await addressedDonor(of: receipt), try await !isMisaddressed(receipt, for: donor) else {
            return DocumentHolder()
        }
        return DocumentHolder(donor: donor, email: donor.details.email)
    }

    /// Returns the people to whom a document was sent. If none is recorded, returns the addressee.
    func holders(of receipt: Receipt) async throws -> [DocumentHolder] {
        var seen: Set<DonorID> = []
        let found = try await donors(receipt.heldBy, of: receipt.organization).compactMap(\.self)
            .filter { $0.name != nil && seen.insert($0.id).inserted }
        var holders = found.map { DocumentHolder(donor: $0, email: $0.details.email) }
        // A merged record that seems to be another person is notified separately, and gets no replacement. If the merge
        // was a mistake, the replacement could show that person the other's gifts.
        holders += found.flatMap(\.recordsOfOtherPeople).filter { receipt.heldBy.contains($0.id) }
            .map { DocumentHolder(email: $0.details.email) }
        if let proxy = receipt.proxy, let email = try await disclose(.acting(proxy)).email,
            !holders.contains(where: { $0.email == email })
        {
            holders.append(DocumentHolder(donor: try await addressedDonor(of: receipt), email: email, proxy: proxy))
        }
        guard holders.isEmpty else { return holders }
        let addressee = try await addressee(of: receipt)
        // During a mistaken merge, it may have gone to another donor, who has been erased since. Staff must learn that
        // this holder cannot be notified.
        let hasLostHolder = addressee.donor.map { $0.name != nil && !receipt.heldBy.allSatisfy($0.includes) } ?? false
        return hasLostHolder ? [addressee, DocumentHolder(isLost: true)] : [addressee]
    }

    /// Returns whether an offline gift's receipt names a person from whom the gift's donor has been separated.
    func isMisaddressed(_ receipt: Receipt, for donor: Donor) async throws -> Bool {
        guard receipt.kind == .offlineGift, donor.name != nil, let name = receipt.recipient.name else { return false }
        if let addressee = receipt.addressee {
            if donor.includes(addressee) { return false }
            return try await self.donor(addressee, of: receipt.organization)?.name != nil
        }
        // Earlier releases stored no addressee, so compare the printed name instead.
        let others = donor.records.flatMap(\.distinctFrom)
        if others.isEmpty || donor.records.contains(where: { $0.details.name == name }) { return false }
        return try await donors(others, of: receipt.organization).contains { $0?.name == name }
    }

    /// Returns the last of a document's replacements, or the document itself.
    func latestVersion(of receipt: Receipt) async throws -> Receipt {
        var latest = receipt
        while let number = latest.replacedBy, let next = try await self.receipt(number, of: receipt.organization) {
            latest = next
        }
        return latest
    }

    /// Returns the valid document that replaces a cancelled one, or nil if there is none or it is not for this holder.
    func replacement(of receipt: Receipt, for holder: DocumentHolder) async throws -> Receipt? {
        let latest = try await latestVersion(of: receipt)
        guard !receipt.isValid, latest.isValid, try await self.addressedDonor(of: latest)?.id == holder.donor?.id else {
            return nil
        }
        return holder.donor != nil || receipt.hasSameHolder(as: latest) ? latest : nil
    }

    func mayMailDocuments(of organization: OrganizationID, _ settings: NotificationSettings) async throws -> Bool {
        guard settings.hasMail else { return false }
        return try await !isSuspended(organization)
    }

    /// Returns the gifts that are on a valid receipt or statement that has been emailed or posted, or whose predecessor
    /// the donor still holds.
    func giftsOnDeliveredDocuments(among gifts: [OfflineGift], of id: OrganizationID) async throws -> Set<OfflineGiftID>
    {
        var keys = gifts.map { ReceiptKeys.latest(ofGift: $0.id.rawValue, of: id) }
        let yearStart = try await self.yearStart(of: id)
        var seen: Set<DomainKey> = []
        for case (let gift, let donor?) in zip(gifts, try await donors(of: gifts.map { .offline($0) }, in: id)) {
            let year = UInt64(yearStart.year(of: gift.payment.taxDay))
            keys += donor.records.map { ReceiptKeys.statements(ofDonor: $0.id.rawValue, of: id).appending(year) }
                .filter { seen.insert($0).inserted }
        }
        let references: [ReceiptReference?] = try await optionalRecords(at: keys)
        let documents: [Stored<Receipt>] =
            try await records(at: references.compactMap(\.self).map { ReceiptKeys.receipt($0.number, of: id) })
        let held = documents.map(\.record).filter { $0.isValid && ($0.isDelivered || !$0.heldPredecessors.isEmpty) }
        return Set(held.flatMap(\.lines).map { OfflineGiftID($0.gift) }).intersection(gifts.map(\.id))
    }
}

extension Receipt {
    func hasSameHolder(as other: Receipt) -> Bool { (donor, addressee) == (other.donor, other.addressee) }
}

extension Donor {
    /// The donor record that provides the email address.
    var mailRecord: DonorID? { records.first { $0.details.email != nil }?.id }

    /// The merged records whose name and email address both differ from those of the record that gets the donor's
    /// documents.
    fileprivate var recordsOfOtherPeople: [DonorRecord] {
        guard records.count > 1, let reached = records.first(where: { $0.id == mailRecord ?? id }) else { return [] }
        let name = PersonName(reached.details.name)
        return records.filter { record in
            let sharesMailbox = record.details.email != nil && record.details.email == reached.details.email
            return record.id != reached.id && !sharesMailbox && !PersonName(record.details.name).mayBe(name)
        }
    }

    func includes(_ record: DonorID) -> Bool { records.contains { $0.id == record } }
}
