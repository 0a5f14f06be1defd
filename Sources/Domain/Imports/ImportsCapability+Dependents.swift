import DomainCore
import DomainDonors
package import DomainEvents
import DomainTickets
import KVStore

extension ImportsCapability: DependentProvider {
    package static func dependents(of change: any IntendedChange) async throws -> [Dependent] {
        switch change {
        case let move as EventMove: try await imports(blocking: move)
        case let removal as MoneyRemoval: try await [changedGifts(of: removal)] + usedSales(of: removal)
        default: []
        }
    }

    /// An import blocks the move of the cause to which it was uploaded, even after its undo.
    private static func imports(blocking move: EventMove) async throws -> [Dependent] {
        let imports = move.txn.all(DonorReference.self, under: ImportKeys.imports(of: move.event.organizationID))
        for try await listed in imports {
            let key = ImportKeys.giftImport(GiftImportID(listed.record.id))
            let upload = try await move.txn.record(GiftImport.self, at: key)
            if upload?.record.event == move.event.id { return [.blocker("an import")] }
        }
        return []
    }

    private static func changedGifts(of removal: MoneyRemoval) -> Dependent {
        let changed = removal.gifts.filter { gift in
            !gift.isVoidedByImport && (gift.isVoid || gift.isCorrected || gift.refunds.contains(where: \.isByHand))
        }
        return Dependent(.staff, .keeps, on: changed.map { MoneyReference($0.id) })
    }

    private static func usedSales(of removal: MoneyRemoval) async throws -> [Dependent] {
        let sales = removal.sales
        if sales.isEmpty { return [] }
        let ids = sales.map { MoneyReference($0) }
        let orders = try await removal.snapshot.reservations(withIDs: sales.map { (id: $0.order, holder: $0.holder) })
        let claims = try await removal.snapshot.claims(of: ids, removal.organization)
        let changed = sales.filter { $0.isVoid || $0.isCorrected || !$0.payment.refunds.isEmpty }
        let confirmed = zip(sales, orders).filter { sale, order in order?.isConfirmedAsPaid(thanksTo: sale) == true }
        let shared = zip(ids, claims).filter { id, lines in lines.contains { !$0.created(.sale).contains(id) } }
        return [
            Dependent(.staff, .blocks, on: changed.map { MoneyReference($0) }),
            Dependent(.document, .keeps, on: confirmed.map { MoneyReference($0.0) }),
            Dependent(.otherImport, .blocks, on: shared.map(\.0)),
        ]
    }
}
