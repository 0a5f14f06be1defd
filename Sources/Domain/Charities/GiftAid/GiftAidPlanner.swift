import DomainCalendar
import DomainCore
import DomainDonations
import DomainDonors
import KVStore

/// Computes the next claim from one snapshot. For each gift, it takes the amount that qualifies now, less the amount
/// that has been claimed. A gift qualifies if it is in pounds, is not anonymous, void or excluded, and a declaration
/// covers it. Its refunds and chargebacks are deducted. No declaration covers a company's gift, or one with something
/// in return.
///
/// A positive difference is a row of the schedule, and a negative one is an adjustment. Refunds, disputes, merges and
/// cancellations therefore need no observer, and none of them can be missed or counted twice.
///
/// A merge of donors must not extend one person's declaration to another, so a claim holds back the gifts of a merged
/// spouse or relative. A different last name may be the declarant's earlier name, which only staff can confirm.
struct GiftAidPlanner {
    /// The earlier claims, newest first. The result holds only while these are unchanged.
    let claims: [GiftAidClaim]

    private let organization: OrganizationID
    private let snapshot: Snapshot
    private let coverage: GiftAidCoverage
    private let excluded: Set<UInt64>
    /// The latest line of each claimed gift that has not been visited yet.
    private var claimed: [UInt64: GiftAidLine] = [:]
    private var gifts: [GiftAidLine] = []
    private var adjustments: [GiftAidLine] = []
    /// The causes of the adjustments.
    private var adjustedCauses: Set<EventID?> = []
    private var held: [GiftAidSchedule.HeldGift] = []
    private var otherNames: [GiftAidSchedule.OtherName] = []
    private var olderGifts: [GiftAidLine] = []
    private var hasMore = false

    init(of organization: OrganizationID, in snapshot: Snapshot) async throws {
        self.organization = organization
        self.snapshot = snapshot
        claims = try await snapshot.giftAidClaims(of: organization)
        coverage = try await GiftAidCoverage(of: organization, in: snapshot)
        let exclusions = snapshot.all(GiftAidExclusion.self, under: Table.giftAidExclusions.rows(ownedBy: organization))
        excluded = Set(try await exclusions.collect().map(\.record.gift))
        for claim in claims.reversed() where !claim.isWithdrawn {
            for line in try await snapshot.giftAidSchedule(claim.id, of: organization).effectiveLines {
                claimed[line.gift] = line.balance > 0 ? line : nil
            }
        }
    }

    consuming func schedule(for selection: GiftAid.Selection) async throws -> GiftAidSchedule {
        let today = try await snapshot.today(at: organization)
        let days = try selection.days(today: today)
        let examined = (selection.from ?? GiftAid.Selection.earliestDay(today: today))...days.upperBound
        var omittedImportedGifts = 0
        var filter = ReceivedGiftFilter()
        // A new time zone can move a claimed gift by up to two days.
        filter.from = claimed.values.reduce(examined.lowerBound) { min($0, $1.date.adding(days: -2)) }
        var pages = try await GiftReader(of: organization, in: snapshot, details: .returns).all(filter)
        while let page = try await pages.nextPage() {
            let named = page.items.filter {
                !$0.isAnonymous && !$0.isVoid && $0.money.currency == GiftAidChoice.currency
            }
            for (gift, donor) in zip(named, try await snapshot.donors(ofReceived: named, in: organization)) {
                guard var line = try await review(gift, from: donor), examined.contains(gift.date),
                    gift.offline?.certifiedElsewhere != true
                else { continue }
                if gift.offline?.mayBeCertifiedElsewhere == true, !selection.includesImported {
                    omittedImportedGifts += 1
                } else if days.contains(gift.date) {
                    line.event = gift.event
                    add(line, for: gift, from: donor, selection)
                } else {
                    olderGifts.append(line)
                }
            }
            keepOldestGifts()
        }
        // The scan has not met these claimed gifts, so they are void or deleted, and their claims are repaid.
        for line in claimed.values.sorted(by: Self.isOlder) { _ = adjust(line, to: 0, .voided) }
        keepGiftsOfFirstCauses()
        let claim = GiftAidClaim(
            id: GiftAidClaimID(UInt64(claims.count + 1)),
            organization: organization,
            createdAt: snapshot.timestamp.instant,
            earliestDate: gifts.first?.date,
            amount: gifts.total,
            adjusted: adjustments.total,
            hasMore: hasMore
        )
        adjustments.sort(by: Self.isOlder)
        return GiftAidSchedule(
            claim: claim,
            gifts: gifts,
            adjustments: adjustments,
            held: held,
            otherNames: otherNames,
            olderGifts: olderGifts,
            omittedImportedGifts: omittedImportedGifts
        )
    }

    /// Adds a line to the claim, or holds it back if there is a doubt about its declaration or its giver.
    private mutating func add(
        _ line: GiftAidLine,
        for gift: ReceivedGift,
        from donor: Donor?,
        _ selection: GiftAid.Selection
    ) {
        let declaration = coverage[line.declaration]
        if let doubt = declaration?.doubt(about: gift, from: donor) {
            if held.count < GiftAidSchedule.maxLines { held.append(.init(line: line, doubt: doubt)) }
        } else if case .named(let name) = declaration?.giver(of: gift, from: donor) {
            // Staff have confirmed only the names that the preview lists.
            guard otherNames.count < GiftAidSchedule.maxLines else {
                if selection.includesOtherNames { hasMore = true }
                return
            }
            otherNames.append(.init(line: line, name: name))
            if selection.includesOtherNames { gifts.append(line) }
        } else {
            gifts.append(line)
        }
    }

    /// Adds an adjustment if too much is claimed for a gift, and returns a line if more can be claimed.
    private mutating func review(_ gift: ReceivedGift, from donor: Donor?) async throws -> GiftAidLine? {
        let last = claimed.removeValue(forKey: gift.id)
        // Staff can correct the day of an offline gift. That of an online gift changes only with the time zone.
        let day = gift.source == .offline ? gift.date : last?.date ?? gift.date
        let isExcluded = excluded.contains(gift.id)
        let amount = isExcluded ? 0 : gift.money.amount - gift.returnedToDonor
        let covering = coverage.declarations(covering: gift, on: day, from: donor)
        if let last {
            var source = covering.first { $0.id == last.declaration }
            if source == nil { source = try await declarationCutOff(from: gift, by: donor, of: last) }
            if let source {
                if amount < last.balance { _ = adjust(last, to: amount, isExcluded ? .excluded : .returned) }
                guard amount > last.balance else { return nil }
                return GiftAidLine(gift.id, on: day, under: source, from: last.balance, to: amount)
            }
            guard adjust(last, to: 0, .undeclared) else { return nil }
        }
        guard amount > 0,
            let source = covering.first(where: { $0.doubt(about: gift, from: donor) == nil }) ?? covering.first
        else { return nil }
        return GiftAidLine(gift.id, on: day, under: source, from: 0, to: amount)
    }

    /// Returns a line's declaration if only an erasure has separated it from the gift. An erasure does not make a claim
    /// wrong.
    private func declarationCutOff(
        from gift: ReceivedGift,
        by donor: Donor?,
        of line: GiftAidLine
    ) async throws -> GiftAidDeclaration? {
        guard let source = coverage[line.declaration], !source.isRevoked(on: line.date) else { return nil }
        if gift.isFromCompany(donor) || source.wasReassigned(gift) { return nil }
        guard let donor, donor.name != nil else { return source }
        // If no record of the donor has the declarant's name, the gift has been moved to another person.
        let declarant = PersonName(first: source.details.firstName, last: source.details.lastName)
        guard donor.records.contains(where: { declarant.mayBe(PersonName($0.details.name)) }) else { return nil }
        return try await snapshot.donor(source.donor, of: organization)?.name == nil ? source : nil
    }

    /// Returns false if the adjustment has to wait for the next claim.
    private mutating func adjust(_ line: GiftAidLine, to balance: Int64, _ reason: GiftAidLine.Reason) -> Bool {
        // A claim needs a gift, so the adjustments leave one of its causes free.
        let fitsCause = adjustedCauses.contains(line.event) || adjustedCauses.count < GiftAidSchedule.maxCauses - 1
        guard fitsCause, adjustments.count < GiftAidSchedule.maxLines else {
            hasMore = true
            return false
        }
        adjustments.append(line.reduced(to: balance, reason))
        adjustedCauses.insert(line.event)
        return true
    }

    /// Ends the claim before the first gift whose cause could not be booked.
    private mutating func keepGiftsOfFirstCauses() {
        var causes = adjustedCauses
        for (index, gift) in gifts.enumerated() {
            causes.insert(gift.event)
            guard causes.count > GiftAidSchedule.maxCauses else { continue }
            gifts.removeSubrange(index...)
            hasMore = true
            return
        }
    }

    /// Cuts the claim to the size of a schedule. The oldest gifts are kept, because their deadline is the nearest.
    private mutating func keepOldestGifts() {
        hasMore = hasMore || gifts.count > GiftAidSchedule.maxLines
        gifts = Array(gifts.sorted(by: Self.isOlder).prefix(GiftAidSchedule.maxLines))
        olderGifts = Array(olderGifts.sorted(by: Self.isOlder).prefix(GiftAidSchedule.maxLines))
    }

    private static func isOlder(_ a: GiftAidLine, _ b: GiftAidLine) -> Bool { (a.date, a.gift) < (b.date, b.gift) }
}

extension GiftAidDeclaration {
    /// Returns why a gift must be held. A gift from the declarant's relative, or from a couple, counts as `couple`.
    fileprivate func doubt(about gift: ReceivedGift, from donor: Donor?) -> TaxDetails.Doubt? {
        details.giftAidDoubt ?? (giver(of: gift, from: donor) == .other ? .couple : nil)
    }
}

extension [GiftAidLine] {
    var total: Int64 { reduce(0) { $0 + $1.amount } }
}
