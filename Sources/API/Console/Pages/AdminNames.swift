import APISiteServices
import KVStore

/// The names of users, for admins' pages only. Unlike other people, admins see a name without its owner's consent.
struct AdminNames: Sendable {
    private var names: [UserID: String] = [:]

    init(_ ids: [UserID], _ services: Services) async throws {
        guard !ids.isEmpty else { return }
        for case let user? in try await services.database.snapshot().users(ids) {
            // Only the user name is unique.
            names[user.id] = user.id.isGuest ? user.profile.name : "\(user.profile.name) (\(user.username))"
        }
    }

    subscript(id: UserID) -> String { names[id] ?? "An operator or a former user" }
}
