import DomainCore
import KVStore

extension Membership {
    /// Whether the member is an owner and has accepted their membership. Anybody can name a user as an owner, and that
    /// alone must not make the user responsible for a stranger's organization or its debts.
    package var isConsentingOwner: Bool { role == .owner && namedUser.consent == .accepted }
}

extension RecordView {
    /// Throws `last-owner` if the user is the only owner who has accepted. An owner who has not accepted does not
    /// count, because they may always decline, and nobody could then manage the organization's members.
    ///
    /// - Parameter members: All members of one organization.
    func requireOtherOwner(than user: UserID, among members: [Membership]) async throws {
        let owners = members.filter(\.isConsentingOwner)
        guard owners.map(\.user) == [user] else { return }
        let id = owners[0].organization
        let name = try await organization(id)?.name ?? ""
        throw DomainError(
            .conflict,
            "last-owner",
            "The account is the last owner of the organization “\(name)” (\(id)). Another owner must accept first."
        )
    }
}
