package import DomainAccounts
package import DomainCore
package import DomainDonors
package import KVStore

/// UK Gift Aid for one charity, by which it reclaims from HMRC (the tax authority) the income tax on its donors' gifts.
///
/// - A ``GiftAidDeclaration`` is a donor's permission to claim. It is active, cancelled from some day, or void. Its
///   terms never change: each correction or cancellation adds a ``GiftAidAmendment``.
/// - A ``GiftAidExclusion`` keeps one gift out of all claims.
/// - A ``GiftAidClaim`` has the totals of one claim, and a ``GiftAidSchedule`` is that claim with its lines. A
///   ``GiftAidLine`` claims an amount of one gift or, as an *adjustment*, repays an amount that was claimed before.
///
/// A claim has these states. Only the latest claim that is not withdrawn can be withdrawn:
///
///     preview ──▶ made ◀──▶ paid
///                   └──▶ withdrawn
///
/// No gift is marked as claimed. ``GiftAidPlanner`` compares what qualifies now (``GiftAidCoverage``) with the lines of
/// all earlier claims, so nothing is claimed or repaid twice. ``GiftAidRule`` verifies this.
///
/// A claim is planned at a snapshot. One transaction then checks that the earlier claims are unchanged, stores the
/// claim and books it. Staff export the schedule and submit it to HMRC themselves. An online declaration is stored by
/// the job that issues its gift's receipt.
///
/// The user must be a manager or an owner, and the admin role gives no access. Every method throws `not-found` or
/// `forbidden` for any other user, and `not-found` for a personal organization.
package struct GiftAid: Sendable {
    /// HMRC accepts a claim for this many years after the end of the gift's financial year.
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

    /// Returns a page of the excluded gifts. A page may be short or empty and still have a next page.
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

    /// Keeps a gift out of all claims, or admits it again. The next claim repays an excluded gift that was claimed.
    /// Idempotent.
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
    /// Returns whether the pages offer Gift Aid for an organization.
    package func offersGiftAid(_ organization: OrganizationID) async throws -> Bool {
        try await receiptSettings(of: organization)?.hasGiftAid == true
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
