package import DomainAccounts
package import DomainCore
package import DomainDonors
package import KVStore

/// One charity's UK Gift Aid, as one of its managers or owners uses it. The admin role gives no access.
///
/// Every method throws `not-found` or `forbidden` for anybody else, and `not-found` for a personal organization.
package struct GiftAid: Sendable {
    /// HMRC accepts a claim for this long after the end of the gift's financial year.
    static let claimYears = 4

    let services: Services
    package let organization: OrganizationID
    let user: UserID

    package init(of organization: OrganizationID, for user: UserID, _ services: Services) {
        self.services = services
        self.organization = organization
        self.user = user
    }

    func snapshot() async throws -> Snapshot {
        let snapshot = try await services.database.snapshot()
        try await authorize(in: snapshot)
        return snapshot
    }

    func authorizeChange(in txn: Transaction) async throws {
        try await authorize(in: txn)
        guard txn.level >= .giftAid else { throw DomainError.upgradeNotFinished }
        try await txn.recordAction(of: user, for: organization)
    }

    private func authorize(in view: some RecordView) async throws {
        if organization == .personal(user) { throw DomainError.notFound }
        try await services.require(.manager, in: organization, Actor(user: user, roles: []), view)
    }

    func log(_ action: ActivityAction, _ subject: UInt64, in txn: Transaction) async throws {
        try await services.recordActivity(action, by: user, for: organization, subject: subject, in: txn)
    }

    // MARK: Exclusions

    /// A page may be short or empty and still have a next page.
    package func excludedGifts(_ request: PageRequest) async throws -> Page<ReceivedGift> {
        let snapshot = try await snapshot()
        let list = Table.giftAidExclusions.rows(ownedBy: organization)
        let ids = try await snapshot.records(GiftAidExclusion.self, under: list, request).map(\.record.gift)
        let gifts = try await GiftReader(of: organization, in: snapshot, details: .donor).gifts(withIDs: ids.items)
        let known = Set(gifts.map(\.id))
        return Page(
            items: gifts,
            places: zip(ids.items, ids.places).filter { known.contains($0.0) }.map(\.1),
            next: ids.next
        )
    }

    /// Returns a gift to the organization with its donor, or nil if there is none.
    package func gift(_ id: UInt64) async throws -> ReceivedGift? {
        try await GiftReader(of: organization, in: snapshot(), details: .donor).gift(id)
    }

    /// Keeps a gift out of all claims, or admits it again. If it was claimed, the next claim repays it. Idempotent.
    package func setExcluded(_ isExcluded: Bool, gift: UInt64) async throws {
        guard try await self.gift(gift) != nil else { throw DomainError.notFound }
        let key = GiftAidKeys.exclusion(gift, of: organization)
        _ = try await services.database.transact { txn in
            try await authorizeChange(in: txn)
            guard try await (txn.get(key.bytes) != nil) != isExcluded else { return }
            if isExcluded { txn.put(GiftAidExclusion(gift), at: key) } else { txn.delete(key) }
            try await log(isExcluded ? .giftExcluded : .giftIncluded, gift, in: txn)
        }
    }
}

extension Snapshot {
    /// Whether the pages offer Gift Aid for an organization. Online declarations need the job of the donor records.
    package func offersGiftAid(_ organization: OrganizationID) async throws -> Bool {
        guard try await receiptSettings(of: organization)?.hasGiftAid == true else { return false }
        return try await state(of: .donorRecords) != .disabled
    }

    /// - Throws: `not-found` for a personal organization.
    package func charity(_ id: OrganizationID) async throws -> OrganizationIdentity {
        guard let identity = try await identity(of: id) else { throw DomainError.notFound }
        return identity
    }

    func today(at organization: OrganizationID) async throws -> CalendarDate {
        try await charity(organization).day(at: timestamp.instant)
    }
}

extension ReceiptSettings {
    fileprivate var hasGiftAid: Bool { country?.hasGiftAid ?? false }
}

extension CountryProfile {
    package var hasGiftAid: Bool { name == Self.unitedKingdom.name }
}

extension ActivityAction {
    static let declarationRecorded = Self("gift-aid-declared", "recorded a Gift Aid declaration")
    static let declarationCorrected = Self("gift-aid-corrected", "corrected a Gift Aid declaration")
    static let declarationCancelled = Self("gift-aid-cancelled", "cancelled a Gift Aid declaration")
    static let declarationVoided = Self("gift-aid-voided", "voided a Gift Aid declaration")
    static let giftExcluded = Self("gift-aid-excluded", "excluded a gift from Gift Aid")
    static let giftIncluded = Self("gift-aid-included", "included a gift in Gift Aid again")
    static let claimMade = Self("gift-aid-claimed", "made a Gift Aid claim")
    static let claimWithdrawn = Self("gift-aid-withdrawn", "withdrew a Gift Aid claim")
}
