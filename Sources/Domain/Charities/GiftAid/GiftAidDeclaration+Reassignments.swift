import DomainCore
import DomainDonors
import KVStore

/// Records on a declaration which gifts and donor records staff have taken from its donor.
///
/// Erasing a donor leaves a claim valid, but reassigning the gift to another donor invalidates it. If both happen
/// between two claims, the erasure deletes the evidence of the reassignment, so the declarations keep a copy.
///
/// An entry counts only after an erasure, and reversing the reassignment does not remove it. If staff reverse a
/// reassignment and the giver is then erased, the charity repays a claim that it could have kept.
extension GiftAidDeclaration {
    static func recordReassignments(of change: DonorBookChange, in txn: Transaction) async throws {
        for case (let old?, let new?) in change.offlineGifts where new.contact != old.contact {
            guard let contact = old.contact else { continue }
            try await record(takenFrom: contact, change, in: txn) { _ in [old.id.rawValue] }
        }
        if let former = change.formerDonor {
            try await record(takenFrom: former, change, in: txn) { _ in change.movedOnlineGifts.map(\.rawValue) }
        }
        guard let first = change.separatedDonors.first else { return }
        let sides = change.separatedDonors.map { $0.records.map(\.id) }
        try await record(takenFrom: first.id, change, in: txn) { declaration in
            sides.filter { !$0.contains(declaration.donor) }.joined().map(\.rawValue)
        }
    }

    func wasReassigned(_ gift: ReceivedGift) -> Bool {
        if reassigned.contains(gift.id) { return true }
        if let offline = gift.offline { return reassigned.contains { $0 == offline.contact?.rawValue } }
        // The guests of one mailbox share a user, so another guest's record says nothing about the declarant's gifts.
        return gift.payer != user && reassigned.contains { DonorID($0).user == gift.payer }
    }

    /// Updates the declarations that a donor had before the change, except those for a single gift.
    private static func record(
        takenFrom donor: DonorID,
        _ change: DonorBookChange,
        in txn: Transaction,
        ids: (GiftAidDeclaration) -> [UInt64]
    ) async throws {
        let snapshot = change.snapshot
        let organization = change.organization
        let found = try await ListCursor { try await snapshot.declarations(ofDonor: donor, of: organization, $0) }
            .collect { $0.from != nil }
        for declaration in found {
            let old = try await txn.declaration(declaration.id, of: organization)
            var new = old
            new.reassigned += ids(old).filter { !old.reassigned.contains($0) }
            if new != old { try await txn.save(new, replacing: old) }
        }
    }
}
