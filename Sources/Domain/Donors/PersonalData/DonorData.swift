import DomainAccounts
package import DomainCore
import DomainDonations
package import DomainRecurringGifts
import KVStore

/// Exports and erases what an organization has stored about a donor.
///
/// Both operations work on ``DonorRecord``s, whoever asks for them. Only the choice of records differs:
///
/// | caller              | records                                                                           |
/// | ------------------- | --------------------------------------------------------------------------------- |
/// | a manager or owner  | all records of one ``Donor`` of their organization                                |
/// | a user, or an admin | the user's records in every organization, and the contacts that are proved theirs |
///
/// `DonorRecordExport` writes a record's export, and `DonorEraser` erases it. Neither reads an anonymous donation.
package struct DonorData: Sendable {
    let context: DonorContext
    let eraser: DonorEraser
    let receipts: (any GiftReceiptProvider.Type)?

    /// A recurring gift that an erasure would end.
    package struct EndingGift: Sendable {
        package let money: Money
        package let interval: GiftInterval
        /// The name that a guest has typed with it.
        package let guestName: String?
    }

    /// Whom and what an erasure by staff would affect.
    package struct ErasurePreview: Sendable {
        package let donor: Donor
        /// Donors who could be mistaken for this donor and are not erased: possible duplicates, and those whose online
        /// gifts staff have moved to this donor.
        package let others: [Donor]
        /// Each has only the organization's share.
        package let endingGifts: [EndingGift]
        /// Whether the donor's emails go to an address that staff have entered, which the erasure deletes.
        package let isRedirected: Bool
    }

    /// Returns one row for each of a donor's records, from one snapshot. The activity log records the export.
    package func export(
        _ id: DonorID,
        of organization: OrganizationID,
        for user: UserID
    ) async throws -> (rows: [ExportValue], at: Instant) {
        let snapshot = try await context.snapshot(for: user, of: organization)
        let reader = DonorReader(of: organization, in: snapshot)
        let donor = try await reader.requiredDonor(id)
        try await context.services.recordSensitive(.donorExported, by: user, for: organization, subject: id.rawValue)
        let export = try await DonorRecordExport(donor, reader, receipts: receipts)
        return (try await export.rows(of: donor.records.map(\.id)), snapshot.timestamp.instant)
    }

    package func previewErasure(
        _ id: DonorID,
        of organization: OrganizationID,
        for user: UserID
    ) async throws -> ErasurePreview {
        let reader = DonorReader(of: organization, in: try await context.snapshot(for: user, of: organization))
        let donor = try await reader.requiredDonor(id)
        var shares: [DonorShare] = []
        try await reader.visitShares(from: [donor]) { shares.append($1) }
        let payers = try await reader.payers(of: shares).compactMap(reader.donor)
        var seen: Set = [donor.id]
        let others = try await (reader.duplicates(of: donor).map(\.other) + payers).filter {
            $0.name != nil && seen.insert($0.id).inserted
        }
        let series = try await reader.recurringGifts(paying: reader.shares(paidBy: donor.records))
        let ending = series.filter { $0.gift.status != .ended && $0.share.amount > 0 }
        return ErasurePreview(
            donor: donor,
            others: others,
            endingGifts: ending.map { EndingGift(money: $1, interval: $0.interval, guestName: nil) },
            isRedirected: donor.records.contains { reader.correction(of: $0.id) != nil }
        )
    }

    /// Erases all records of a donor, and ends the organization's shares of their recurring gifts. It takes several
    /// commits. After an error, the same request continues it. Does nothing if the donor is unknown.
    ///
    /// - Parameter shown: The records that the caller has been shown, or nil to erase whichever the donor has.
    /// - Throws: ``DomainError`` `donor-changed`, `open-payment` or `upgrade-not-finished`, before any change.
    package func erase(
        _ id: DonorID,
        of organization: OrganizationID,
        shown: Set<DonorID>? = nil,
        by user: UserID
    ) async throws {
        let reader = DonorReader(of: organization, in: try await context.snapshot(for: user, of: organization))
        guard let donor = try await reader.donors([id])[0] else { return }
        if let shown, !shown.isSuperset(of: donor.records.map(\.id)) { throw DomainError.donorChanged }
        if try await reader.hasUnsettledGift(paidBy: donor.records) { throw DomainError.donorIsPaying }
        _ = try await context.database.transact { txn in
            txn.allowDiskReserve()
            try await context.authorize(user, for: organization, in: txn)
            guard txn.level >= .erasedDonors || donor.records.allSatisfy({ $0.kind == .contact }) else {
                throw DomainError.upgradeNotFinished
            }
            try await context.services.recordSensitive(
                .donorErased,
                by: user,
                for: organization,
                subject: id.rawValue,
                in: txn
            )
        }
        // The requested record is last, so that its id leads to the remaining records until the end.
        try await eraser.eraseForStaff(donor.records.filter { $0.id != id } + donor.records.filter { $0.id == id })
    }
}

extension FeatureLevel {
    /// The level from which staff can erase the record of an account or a guest. A node of an earlier level would fill
    /// that record from the user's profile again.
    static let erasedDonors: FeatureLevel = 9
}

extension DomainError {
    static let donorChanged = DomainError(
        .conflict,
        "donor-changed",
        "Another donor has just been merged into this one. Check the names, and confirm again."
    )

    static let donorIsPaying = DomainError(
        .conflict,
        "open-payment",
        "A payment of this donor has not finished. Try again when it has."
    )
}
