package import APIRequestHandling
import KVStore

extension RemainingKeys {
    /// What a block does with them.
    package enum Choice: String, NamedCase {
        case keep, revoke

        package var name: String { rawValue }
    }

    package static let choiceNeeded = DomainError(
        .conflict,
        "key-choice-needed",
        "The user has created API keys for the cluster or a namespace, which a block does not end. List them with "
            + "GET /v1/api-keys?createdBy={id}, and repeat the request with apiKeys=revoke or apiKeys=keep."
    )
}

extension UserAccounts {
    /// Blocks a user, and revokes or keeps their ``RemainingKeys``. Requires an admin. Idempotent.
    ///
    /// - Returns: The keys that keep working, if there are any.
    /// - Throws: ``RemainingKeys/choiceNeeded`` before any change, if there are such keys and no choice; or as
    ///   `Accounts.block`.
    package func block(
        _ user: UserID,
        keys choice: RemainingKeys.Choice?,
        _ actor: Actor
    ) async throws -> RemainingKeys? {
        let keys = APIKeys(accounts.services, secrets: SystemSecrets())
        if choice == nil, user != actor.user, try await keys.hasKeys(outliving: user, actor) {
            throw RemainingKeys.choiceNeeded
        }
        revocations.note(try await accounts.block(user, actor))
        guard choice == .revoke else { return try await RemainingKeys.of(user, in: accounts, actor) }
        // They are listed after the block, when the user can create no more.
        let created = try await ListCursor { try await keys.list(createdBy: user, $0, actor) }.collect()
        for key in created where key.outlivesCreator { revocations.note(try await keys.revoke(key.id, actor)) }
        return nil
    }
}
