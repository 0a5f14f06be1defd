import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// A user in whose name a visitor may hold places or wait for them: their account, or a guest user.
///
/// Anybody can type a guest's address, so a guest user's record is the visitor's only if one of their passes opens it.
struct PlaceHolder: Sendable {
    let user: UserID
    /// The visitor's valid passes for a guest user. It is empty for their account.
    private let passes: [GuestPass]

    /// The pass that the visitor got by typing the guest's name and address.
    var visit: GuestPass? { passes.first { $0.scope == .visit } }

    /// Returns the account first, and then the guest users, beginning with the one that the browser has used last.
    ///
    /// It reads nothing for a visitor without an account or a pass.
    static func all(of call: PageCall, _ sessions: PageSessions, _ platform: Platform) async throws -> [PlaceHolder] {
        let account = call.isSignedIn ? call.optionalUser : nil
        var passes = sessions.guestPasses(in: call.request)
        if account == nil, passes.isEmpty { return [] }
        let snapshot = try await platform.services.database.snapshot().remembering()
        snapshot.expect(passes.flatMap(\.validityKeys))
        if let account { passes += try await snapshot.guestPasses(of: account) }
        var holders = account.map { [PlaceHolder(user: $0, passes: [])] } ?? []
        var valid: [GuestPass] = []
        for pass in passes where try await snapshot.isValid(pass) { valid.append(pass) }
        for pass in valid where !holders.contains(where: { $0.user == pass.user }) {
            holders.append(PlaceHolder(user: pass.user, passes: valid.filter { $0.user == pass.user }))
        }
        return holders
    }

    /// Whether the visitor may see a reservation of this user.
    func opens(_ hold: Reservation, in snapshot: Snapshot) async throws -> Bool {
        let object = GuestObject(.reservation, hold.id.rawValue)
        for pass in passes where try await snapshot.opens(pass, object) { return true }
        return !user.isGuest
    }

    func opens(_ entry: WaitlistEntry) -> Bool {
        !user.isGuest
            || passes.contains { $0.scope == .address || $0.scope == .visit && $0.mark.visit == entry.guest?.visit }
    }
}
