import APIPageFramework
import APISiteServices
import KVStore

/// The part of the settings page that says what a recent recovery of the account has ended, and where to renew it.
struct RecoveryView: Sendable {
    private static let shownFor = Duration.days(30)

    let day: String
    /// Whether the user manages an organization, in whose name they may have set something up.
    let hasTeam: Bool
    /// The page of the API keys that the recovery has not ended, if an admin has created any.
    let keysPage: String?

    /// Returns nil unless the account was recovered recently.
    init?(_ call: PageCall, _ accounts: Accounts) async throws {
        let actor: Actor = try call.actor()
        let now = accounts.services.now
        let snapshot = try await accounts.services.database.snapshot()
        guard let time = try await snapshot.lastRecovery(of: actor.user), now < time.advanced(by: Self.shownFor) else {
            return nil
        }
        day = TimeText.parts(time).day(now: TimeText.parts(now))
        hasTeam = try await !snapshot.managedOrganizations(of: actor.user).isEmpty
        keysPage = actor.isAdmin ? try await RemainingKeys.of(actor.user, in: accounts, actor)?.page : nil
    }
}
