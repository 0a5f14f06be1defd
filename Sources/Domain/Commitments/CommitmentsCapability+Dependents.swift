import DomainCore
import DomainDonors
package import DomainEvents
import DomainImports
import KVStore

extension CommitmentsCapability: DependentProvider {
    package static func dependents(of change: any IntendedChange) async throws -> [Dependent] {
        switch change {
        case let move as EventMove:
            try await move.blockers("promises", under: CommitmentKeys.parties(of: move.event.id))
        case let change as EventChange where change.kind == .copy: try await [levels(of: change)]
        case let change as EventChange: try await [unpaidPromises(of: change)]
        case let removal as MoneyRemoval: try await paidPromises(of: removal)
        default: []
        }
    }

    private static func levels(of change: EventChange) async throws -> Dependent {
        let levels = try await change.snapshot.record(RaiseLevels.self, at: RaiseLevels.key(of: change.event.id))
        return Dependent(
            kind: "raise-levels",
            title: "Levels of the paddle raise",
            count: levels?.record.amounts.count ?? 0,
            consequence: "Enter them again in the copy.",
            path: "/organize/\(change.event.id)/commitments"
        )
    }

    private static func unpaidPromises(of change: EventChange) async throws -> Dependent {
        let id = change.event.id
        var open: [Commitment] = []
        for try await own in change.snapshot.all(PartyCommitments.self, under: CommitmentKeys.parties(of: id)) {
            open += own.record.open
        }
        let consequence =
            switch change.kind {
            case .becoming(.cancelled):
                "Guests can no longer pay them by card, and get no more reminders. You can still record their cheques."
            case .hiding: "While the event is hidden, guests cannot pay them by card, and get no reminders."
            default: "They stay due. Guests can still pay them by card, and still get their reminders."
            }
        return Dependent(
            kind: "unpaid-promises",
            title: "Unpaid promises",
            count: open.count,
            amount: open.reduce(0) { $0 + $1.due },
            consequence: consequence,
            path: "/organize/\(id)/commitments"
        )
    }

    /// A void gift no longer pays its promise, so it does not block its removal. A write-off relies even on a payment
    /// that the import itself has applied.
    private static func paidPromises(of removal: MoneyRemoval) async throws -> [Dependent] {
        let keys = removal.gifts.map { CommitmentKeys.reference($0.id.rawValue, of: $0.event) }
        let references = try await removal.snapshot.optionalRecords(CommitmentReference.self, at: keys)
        var applied: [OfflineGift] = []
        var partyKeys: [DomainKey] = []
        for case (let gift, let reference?) in zip(removal.gifts, references) {
            applied.append(gift)
            partyKeys.append(CommitmentKeys.party(reference.party, of: gift.event))
        }
        if applied.isEmpty { return [] }
        let parties = try await removal.snapshot.optionalRecords(PartyCommitments.self, at: partyKeys)
        let beforeWriteOffs = zip(applied, parties).filter { gift, own in
            own?.hasWriteOff(after: Commitment.GiftReference(gift.id, isOffline: true)) == true
        }
        return [
            Dependent(.staff, .blocks, on: beforeWriteOffs.map { MoneyReference($0.0.id) }),
            Dependent(.promise, .blocks, on: applied.filter { !$0.isVoid }.map { MoneyReference($0.id) }),
            Dependent(.promise, .keeps, on: applied.filter(\.isVoid).map { MoneyReference($0.id) }),
        ]
    }
}
