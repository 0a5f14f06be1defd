import DomainAccounts
package import DomainCore
import DomainDonations
import DomainLedger
import KVStore

/// Managers and owners make these changes. Each is one transaction and is idempotent, and none touches an account or a
/// donation.
extension DonorDirectory {
    /// Corrects a donor. If the donor then has another donor's name and email address, the two are merged as far as
    /// `DonorBook.join` allows. Two accounts, for example, stay apart.
    package func correct(
        _ id: DonorID,
        of organization: OrganizationID,
        by user: UserID,
        _ edit: (inout ContactDetails) -> Void
    ) async throws {
        try await change(.donorCorrected, id.rawValue, of: organization, by: user) { book in
            let donor = try await book.reader.requiredDonor(id)
            if donor.kind != .contact { try await book.prepare([donor]) }
            var details = donor.details
            edit(&details)
            try details.validate()
            guard details != donor.details else { return false }
            try await book.loadCandidates(for: [details])
            let isRenamed = details.identity != donor.details.identity
            book.correct(donor.id, from: donor.details, to: details)
            if details.address == nil, donor.details.address != nil {
                for record in donor.records { book[record.id]?.details.address = nil }
            }
            if details.language == nil, donor.details.language != nil {
                for record in donor.records { book[record.id]?.details.language = nil }
            }
            if isRenamed { book.join(donor.id) }
            if let joined = book.reader.donor(id), joined.records.count > donor.records.count {
                book.regroupedDonors = joined.records.map(\.id)
            }
            return true
        }
    }

    /// Shows a duplicate's gifts as those of another donor, whose name and addresses count from then on.
    ///
    /// - Throws: ``DomainError`` `not-found`, `invalid`, `donor-erased` or `merge-limit`.
    package func merge(
        _ duplicateID: DonorID,
        into id: DonorID,
        of organization: OrganizationID,
        by user: UserID
    ) async throws {
        try await change(.donorsMerged, duplicateID.rawValue, of: organization, by: user) { book in
            let donor = try await book.reader.requiredDonor(id)
            let duplicate = try await book.namedDonor(duplicateID)
            guard duplicateID != id else {
                throw DomainError.invalid("/donorId", "same-donor", "must be another donor")
            }
            guard donor.id != duplicate.id else { return false }
            guard donor.records.count + duplicate.records.count <= DonorBook.maxRecordsPerDonor else {
                throw DomainError(
                    .conflict,
                    "merge-limit",
                    "At most \(DonorBook.maxRecordsPerDonor) records can be merged."
                )
            }
            try await book.prepare([donor, duplicate])
            book.attach(duplicate, to: donor)
            book.regroupedDonors = [donor.id, duplicate.id]
            return true
        }
    }

    /// Marks a record as a different person from this donor. If the record is merged into this donor, that merge is
    /// undone. The two are no longer suggested as duplicates, or merged automatically.
    package func separate(
        _ otherID: DonorID,
        from id: DonorID,
        of organization: OrganizationID,
        by user: UserID
    ) async throws {
        try await change(.donorsSeparated, otherID.rawValue, of: organization, by: user) { book in
            let donor = try await book.reader.requiredDonor(id)
            let other = try await book.namedDonor(otherID)
            guard otherID != id else { throw DomainError.invalid("/donorId", "same-donor", "must be another donor") }
            guard donor.id == other.id || donor.mayBe(other) else { return false }
            try await book.prepare([donor, other])
            if donor.id == other.id {
                let leaving = otherID == donor.id ? id : otherID
                book.detach(leaving, from: donor)
                book.regroupedDonors = [donor.id, leaving]
                book.separatedDonors = book.regroupedDonors.compactMap { book.reader.donor($0) }
            } else {
                book.distinguish(other.id, from: donor.id)
            }
            return true
        }
    }

    /// Assigns a gift to another donor. An anonymous online gift is not found.
    ///
    /// - Parameter gift: The id of a transaction or an offline gift.
    package func move(_ gift: UInt64, to id: DonorID, of organization: OrganizationID, by user: UserID) async throws {
        try await change(.giftMoved, gift, of: organization, by: user) { book in
            let found = try await book.reader.gift(gift)
            let donor = try await book.namedDonor(id)
            let former = try await book.reader.donors(of: [found])[0]?.id
            guard former != donor.id else { return false }
            try await book.prepare([donor])
            guard let share = found.share else {
                // The new donor has not agreed to be named in public.
                try await book.update(ids: [OfflineGiftID(gift)]) { gift in
                    gift.contact = id
                    gift.showsName = false
                    gift.isCorrected = true
                }
                return true
            }
            let old = try await book.txn.record(MovedGift.self, at: MovedGift.key(share.leg.transfer, of: organization))
            try await book.txn.save(MovedGift(share, to: id, of: organization), replacing: old?.record)
            book.movedOnlineGifts = [share.leg.transfer]
            book.formerDonor = former
            return true
        }
    }

    /// Returns a gift that can be moved, and its present donor.
    package func gift(
        _ id: UInt64,
        of organization: OrganizationID,
        for user: UserID
    ) async throws -> (money: Money, donor: Donor?) {
        let reader = DonorReader(of: organization, in: try await context.snapshot(for: user, of: organization))
        let gift = try await reader.gift(id)
        let donor = try await reader.donors(of: [gift])[0]
        return switch gift {
        case .online(let stored, let leg): (Money(leg.amount, stored.record.currency), donor)
        case .offline(let gift): (gift.money, donor)
        }
    }

    /// - Parameter body: Returns whether it has changed anything.
    private func change(
        _ action: ActivityAction,
        _ subject: UInt64,
        of organization: OrganizationID,
        by user: UserID,
        _ body: (DonorBook) async throws -> Bool
    ) async throws {
        _ = try await context.database.transact { txn in
            try await context.authorize(user, for: organization, in: txn)
            let book = try await DonorBook(of: organization, in: txn, context)
            guard try await body(book) else { return }
            try await book.save()
            try await context.services.recordActivity(action, by: user, for: organization, subject: subject, in: txn)
        }
    }
}

extension DonorBook {
    /// Stores the records of donors that staff change, in case their job has not run yet.
    func prepare(_ donors: [Donor]) async throws {
        for donor in donors {
            guard donor.name != nil else {
                throw DomainError(.conflict, "donor-erased", "The donor is erased.")
            }
            let ids = [donor.id, DonorID(user: donor.id.user)]
            try await reader.load(ids)
            ids.forEach(keep)
        }
    }

    func correct(_ id: DonorID, from shown: ContactDetails, to details: ContactDetails) {
        self[id]?.correct(shown, to: details, at: now)
        self[id] = self[id].map(reader.followingOwner)
    }

    /// Returns the donor that a request's `donorId` names.
    fileprivate func namedDonor(_ id: DonorID) async throws -> Donor {
        guard let donor = try await reader.donors([id])[0] else {
            throw DomainError.invalid("/donorId", "unknown-donor", "must be a donor of the organization")
        }
        return donor
    }
}

extension DonorReader {
    fileprivate func gift(_ id: UInt64) async throws -> DonorGift {
        if let gift = try await snapshot.record(
            OfflineGift.self,
            at: DonorKeys.gift(OfflineGiftID(id), of: organization)
        ) {
            return .offline(gift.record)
        }
        guard let transfer = try await snapshot.transfer(TransferID(id))?.record, let payer = transfer.payer,
            let donation = try await snapshot.donation(DonationID(transfer.reference), of: payer),
            let share = try await shares(of: [donation]).first(where: { $0.leg.transfer.rawValue == id })
        else { throw DomainError.notFound }
        return .online(share.stored, share.leg)
    }
}

extension ActivityAction {
    static let donorCorrected = ActivityAction("donor-corrected", "corrected a donor")
    static let donorsMerged = ActivityAction("donors-merged", "merged two donors")
    static let donorsSeparated = ActivityAction("donors-separated", "separated two donors")
    static let giftMoved = ActivityAction("gift-moved", "moved a gift to another donor")
    static let recurringGiftEnded = ActivityAction("recurring-gift-ended", "stopped a recurring gift")
}
