import DomainCore
import DomainDonors
import DomainTickets
import KVStore

/// The records that rely on some of an import's gifts.
struct ImportDependents {
    /// The gifts that something other than an import relies on.
    private(set) var reasons: [OfflineGiftID: KeptMoney.Reason] = [:]
    /// The donors that must stay even if they lose their last gift.
    private(set) var donors: Set<DonorID> = []
    /// The decisions whose lines account for each gift. These are not Gift Aid claims.
    private(set) var claims: [OfflineGiftID: [LineDecision]] = [:]
    /// The other finished imports that contain one of the gifts, with the time of their confirmation.
    private(set) var imports: [GiftImportID: Instant] = [:]

    init(
        of gifts: [OfflineGift],
        rows: [DonorDigest: ImportedRow],
        in upload: GiftImport,
        _ snapshot: Snapshot,
        _ context: DonorContext
    ) async throws {
        if gifts.isEmpty { return }
        let found = try await snapshot.claims(of: gifts.map { MoneyReference($0.id) }, upload.organization)
        for (gift, decisions) in zip(gifts, found) { claims[gift.id] = decisions }
        for gift in gifts where gift.isChangedByStaff { reasons[gift.id] = .staff }
        for provider in context.moneyProviders {
            let reliance = try await provider.reliance(on: gifts, of: upload.organization, in: snapshot)
            donors.formUnion(reliance.donors)
            for (id, reason) in reliance.gifts where reasons[id] == nil || reason == .deposit {
                let isOwnPayment = reason == .promise && claims[id]?.contains { $0.kind == .payment } == true
                if !isOwnPayment { reasons[id] = reason }
            }
        }
        let others =
            rows.values.flatMap(\.allHolders).map(\.upload) + found.joined().flatMap(\.appearances).map(\.upload)
        let keys = Set(others).subtracting([upload.id]).sorted().map(ImportKeys.giftImport)
        for case let other? in try await snapshot.optionalRecords(GiftImport.self, at: keys) where other.status == .done
        {
            imports[other.id] = other.confirmedAt ?? other.createdAt
        }
    }

    /// Returns the other imports whose files contain a gift.
    ///
    /// - Parameter row: The gift's row, less the copies that the undo has removed so far.
    func holders(of gift: OfflineGift, _ row: ImportedRow?) -> [GiftImportID] {
        if gift.isVoidedByImport { return [] }
        let byRow = row.map { row in row.allHolders.filter { row.source != nil || $0.copies >= row.booked } } ?? []
        let byDecision = (claims[gift.id] ?? []).flatMap(\.appearances)
        return (byRow.map(\.upload) + byDecision.map(\.upload)).filter { imports[$0] != nil }
    }
}

extension OfflineGift {
    fileprivate var isChangedByStaff: Bool {
        !isVoidedByImport && (isVoid || isCorrected || refunds.contains(where: \.isByHand))
    }
}

extension Snapshot {
    func sales(createdBy decision: LineDecision) async throws -> [OfflineSale] {
        let keys = decision.created(.sale).map { OfflineSale.key(ReservationID($0.id), of: decision.organization) }
        return keys.isEmpty ? [] : try await optionalRecords(OfflineSale.self, at: keys).compactMap(\.self)
    }

    /// Returns what relies on the sales that a line has created, apart from that line.
    func reliance(
        on sales: [OfflineSale],
        of decision: LineDecision,
        _ context: DonorContext
    ) async throws -> KeptMoney.Reason? {
        let organization = decision.organization
        for sale in sales {
            if sale.isVoid || sale.isCorrected || !sale.payment.refunds.isEmpty { return .staff }
            for provider in context.moneyProviders
            where try await provider.isDeposited(sale.id, of: organization, in: self) {
                return .deposit
            }
        }
        let lines = try await claims(of: sales.map { MoneyReference(.sale, $0.id.rawValue) }, organization)
        return lines.joined().contains { $0.id != decision.id } ? .otherImport : nil
    }
}
