import DomainCore
import DomainDonations
import DomainRecurringGifts
import KVStore

/// Erases donor records. It checks no permission.
///
/// A record's gifts keep their amounts and dates, and lose their texts. Issued documents and closed months stay as they
/// are. The record itself changes last, so an erasure that was interrupted can be repeated:
///
/// - The record of a contact, or of a user who is erased, is deleted.
/// - The record of a user who still exists stays without details (``DonorRecord/isErased``). The organization's share
///   of each of their donations is marked, which tells these gifts from a later one.
struct DonorEraser: Sendable {
    /// A gift has up to about a hundred entries in the word index.
    static let giftsPerCommit = 8

    let context: DonorContext
    let recurring: RecurringGifts

    /// Like ``erase(_:)``, but also removes the donor's name from the notes of other gifts. That is not done for a
    /// user's own erasure, because a user can choose any words as their name.
    func eraseForStaff(_ records: [DonorRecord]) async throws {
        try await eraseNames(of: records)
        try await erase(records)
    }

    /// Erases records of one organization, in their order. They must still have their names.
    func erase(_ records: [DonorRecord]) async throws {
        guard let organization = records.first?.organization else { return }
        // A corrected address may be stored in another of the donor's records, so it is looked up before any change.
        // For the same reason, the recurring gifts whose last email needs that address end first.
        let reader = DonorReader(of: organization, in: try await context.database.snapshot())
        try await reader.load(records.map(\.id))
        for record in records where reader.correction(of: record.id) != nil {
            let remainder = try await Remainder(of: record, DonorReader(of: organization, in: reader.snapshot))
            try await endRecurringGifts(in: remainder, for: organization)
        }
        for record in records {
            let correction = reader.correction(of: record.id)
            for eraser in context.mentionErasers where !record.isNameless {
                try await eraser.eraseMentions(of: record, in: context.database)
            }
            repeat {
                try await eraseTexts(ofGiftsFrom: record)
            } while try await !finish(record, correction)
        }
    }

    /// The gifts of one record that an erasure must change.
    private struct Remainder {
        let offline: [OfflineGiftID]
        /// Empty if the record's user is erased. That erasure clears the user's donations for all organizations.
        var online: [DonorShare] = []
        var series: [(gift: RecurringGift, share: Money)] = []
        /// Whether the record is that of a user who still exists.
        let hasUser: Bool

        init(of record: DonorRecord, _ reader: DonorReader) async throws {
            _ = try await reader.donors([record.id])
            offline = try await reader.offlineGifts(from: record.id).filter { $0.note != nil || $0.reference != nil }
                .map(\.id)
            hasUser = record.user.flatMap { reader.owners[$0] } != nil
            guard hasUser else { return }
            let shares = try await reader.shares(paidBy: [record])
            online = shares.map(\.share).filter { $0.erasedDonor == nil }
            series = try await reader.recurringGifts(paying: shares)
        }
    }

    private func eraseTexts(ofGiftsFrom record: DonorRecord) async throws {
        let organization = record.organization
        let snapshot = try await context.database.snapshot()
        let remainder = try await Remainder(of: record, DonorReader(of: organization, in: snapshot))
        try await change(remainder.offline, of: organization) { gift in
            gift.note = nil
            gift.reference = nil
        }
        try await endRecurringGifts(in: remainder, for: organization)
        guard let user = record.user, !remainder.online.isEmpty else { return }
        // A guest's records can be derived from their gifts only while the gifts have their names.
        try await commit { txn in
            let book = try await DonorBook(of: organization, in: txn, context)
            let ids = [record.id, DonorID(user: user)]
            _ = try await book.reader.donors(ids)
            ids.forEach(book.keep)
            try await book.save()
        }
        for start in stride(from: 0, to: remainder.online.count, by: Self.giftsPerCommit) {
            try await commit { txn in
                for share in remainder.online[start...].prefix(Self.giftsPerCommit) {
                    let id = record.id.rawValue
                    if try await txn.eraseDonor(id, fromShare: share.leg.transfer, of: share.donation, snapshot) {
                        try await IndexedDonation.eraseTexts(of: share.donation, in: txn)
                    }
                }
            }
        }
    }

    private func endRecurringGifts(in remainder: Remainder, for organization: OrganizationID) async throws {
        for (series, share) in remainder.series where share.amount > 0 {
            let donor = series.gift.donor
            let address = try await context.database.snapshot().lastAddress(for: series, of: organization)
            try await commit { txn in
                _ = try await recurring.end(series.id, of: donor, for: organization, notifying: address, in: txn)
            }
        }
    }

    /// Erases the record itself, and returns true. Returns false if it has got another gift meanwhile.
    private func finish(_ known: DonorRecord, _ correction: AddressCorrection?) async throws -> Bool {
        try await context.database.transact { txn in
            txn.allowDiskReserve()
            let book = try await DonorBook(of: known.organization, in: txn, context)
            let remainder = try await Remainder(of: known, book.reader)
            guard remainder.offline.isEmpty, remainder.online.isEmpty else { return false }
            // A guest's name selects the record whose corrected address gets the gift's waiting emails. If the name went
            // before the record, those emails would go to the former address.
            for (series, share) in remainder.series where share.amount > 0 {
                try await txn.eraseDetails(ofEnded: series.id, of: series.gift.donor)
            }
            guard let record = book[known.id] else { return true }
            book.delete(record.id)
            if remainder.hasUser {
                book[record.id] = record.erased
                // An earlier time would make a renewal that began during the erasure count as a new gift.
                if correction != nil { book[record.id]?.emailCorrectedAt = try await txn.now() }
            }
            try await book.save()
            return true
        }.value
    }

    /// Changes offline gifts through their ``DonorBook``, so that a closed month keeps its lines.
    func change(
        _ ids: [OfflineGiftID],
        of organization: OrganizationID,
        _ edit: (inout OfflineGift) -> Void
    )
        async throws
    {
        for start in stride(from: 0, to: ids.count, by: Self.giftsPerCommit) {
            try await commit { txn in
                let book = try await DonorBook(of: organization, in: txn, context)
                try await book.update(ids: Array(ids[start...].prefix(Self.giftsPerCommit)), edit)
                try await book.save()
            }
        }
    }

    private func commit(_ body: (Transaction) async throws -> Void) async throws {
        _ = try await context.database.transact { txn in
            txn.allowDiskReserve()
            try await body(txn)
        }
    }
}

extension DonorRecord {
    /// The record with only its sums, and what the ids of a guest's other records depend on.
    fileprivate var erased: DonorRecord {
        var record = DonorRecord(id, ContactDetails(name: ""), of: organization, user: user, at: createdAt)
        record.isErased = true
        record.giftCount = giftCount
        record.given = given
        record.guestNames = guestNames
        return record
    }
}
