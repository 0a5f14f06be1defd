import DomainCore
import DomainDonors
package import DomainEvents
import DomainImports
import DomainTickets
import KVStore

extension CharitiesCapability: DependentProvider {
    package static func dependents(of change: any IntendedChange) async throws -> [Dependent] {
        guard let removal = change as? MoneyRemoval else { return [] }
        return try await [deposits(of: removal), changedMovements(of: removal)] + documents(of: removal)
    }

    private static func deposits(of removal: MoneyRemoval) async throws -> Dependent {
        let money = removal.gifts.map { MoneyReference($0.id) } + removal.sales.map { MoneyReference($0) }
        let keys = money.map { BookKeys.deposit(holding: OfflineGiftID($0.id), of: removal.organization) }
        let deposits = try await removal.snapshot.entries(at: keys)
        return Dependent(.deposit, .blocks, on: zip(money, deposits).filter { $1 != nil }.map(\.0))
    }

    /// Finds the movements that were corrected or built upon, such as a deposit of which a cheque has bounced.
    private static func changedMovements(of removal: MoneyRemoval) async throws -> Dependent {
        let snapshot = removal.snapshot
        var changed: [MoneyRemoval.Movement] = []
        for movement in removal.movements {
            let reversal = try await PartReversal(movement, of: removal.organization, in: snapshot)
            if case .changed = reversal { changed.append(movement) }
        }
        return Dependent(.staff, .blocks, on: changed)
    }

    /// Finds the gifts that are on a delivered document, claimed for Gift Aid or excluded from it, and the donors who
    /// have a declaration or such a document.
    private static func documents(of removal: MoneyRemoval) async throws -> [Dependent] {
        let gifts = removal.gifts
        let organization = removal.organization
        let snapshot = removal.snapshot
        if gifts.isEmpty { return [] }
        let delivered = try await snapshot.giftsOnDeliveredDocuments(among: gifts, of: organization)
        let documented = delivered.union(try await claimedGifts(among: gifts, of: organization, snapshot))
        let others = gifts.map(\.id).filter { !documented.contains($0) }
        let exclusions = try await snapshot.entries(
            at: others.map { GiftAidKeys.exclusion($0.rawValue, of: organization) }
        )
        let excluded = zip(others, exclusions).filter { $1 != nil }.map(\.0)

        let donors = Set(gifts.compactMap(\.contact)).sorted()
        let lists = donors.map { GiftAidKeys.declarations(ofRecord: $0, of: organization) }
        let declared = Set(try await snapshot.nonEmptyLists(lists))
        var keptDonors = Set(zip(donors, lists).filter { declared.contains($1) }.map(\.0))
        keptDonors.formUnion(gifts.filter { delivered.contains($0.id) }.compactMap(\.contact))
        return [
            Dependent(.document, .keeps, on: documented.sorted().map { MoneyReference($0) }),
            Dependent(.staff, .keeps, on: excluded.map { MoneyReference($0) }),
            Dependent(.document, .keeps, on: keptDonors.sorted()),
        ]
    }

    private static func claimedGifts(
        among gifts: [OfflineGift],
        of organization: OrganizationID,
        _ snapshot: Snapshot
    ) async throws -> Set<OfflineGiftID> {
        guard let earliest = gifts.map(\.recordedAt).min() else { return [] }
        var ids = Set(gifts.map(\.id))
        var claimed = Set<OfflineGiftID>()
        for claim in try await snapshot.giftAidClaims(of: organization)
        where claim.createdAt >= earliest && !ids.isEmpty {
            let lines = try await snapshot.giftAidSchedule(claim.id, of: organization).effectiveLines
            claimed.formUnion(lines.compactMap { ids.remove(OfflineGiftID($0.gift)) })
        }
        return claimed
    }
}
