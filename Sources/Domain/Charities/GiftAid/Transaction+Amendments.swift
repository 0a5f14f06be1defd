import DomainCore
import KVStore

extension GiftAidAmendment {
    enum Author {
        case donor, staff
    }

    fileprivate static let maxCorrections = 50
    /// The most declarations that one transaction cancels. ``GiftAidCoverage`` applies the cancellation to any further
    /// declarations, although they have no amendment.
    fileprivate static let maxCancelledTogether = 200
}

extension Transaction {
    @discardableResult
    func amend(_ old: GiftAidDeclaration, _ amendment: GiftAidAmendment) async throws -> GiftAidDeclaration {
        guard amendment.kind != .corrected || old.history.count < GiftAidAmendment.maxCorrections else {
            throw DomainError(.conflict, "correction-limit", "It was corrected too often. Record a new declaration.")
        }
        var new = old
        new.history.append(amendment)
        try await save(new, replacing: old)
        return new
    }

    /// Cancels a declaration and the other declarations of its donor. Each gets its own amendment, because an erasure
    /// may separate them later. A donor who cancels an account's unverified declaration cancels only that account's
    /// other declarations. `first` is the first day without Gift Aid, or nil for today.
    func cancel(
        _ old: GiftAidDeclaration,
        from first: CalendarDate?,
        by author: GiftAidAmendment.Author,
        _ snapshot: Snapshot
    ) async throws -> GiftAidDeclaration {
        let organization = old.organization
        let today = try await snapshot.today(at: organization)
        let day = first ?? today
        if old.isRevoked(on: day) { return old }
        let entry = GiftAidAmendment(kind: .cancelled, at: try await now(), isByDonor: author == .donor, from: day)
        // A guest counts as verified here, because a guest can cancel only through a link that was sent to their
        // mailbox.
        let speaksForDonor = author == .staff || old.isVerified || old.user?.isGuest == true
        let others = try await ListCursor { try await snapshot.declarations(ofDonor: old.donor, of: organization, $0) }
            .page(PageRequest(limit: GiftAidAmendment.maxCancelledTogether)) {
                $0.id != old.id && $0.isOpen(on: day) && (speaksForDonor || $0.user == old.user)
            }
        for other in others.items { try await amend(declaration(other.id, of: organization), entry) }
        return try await amend(old, entry)
    }
}
