import APIPageFramework
import APISiteServices
import KVStore

/// The places at one event that a visitor holds or is waiting for, with their account or as a guest.
struct OwnPlaces: Sendable {
    /// The reservations that are held or being paid.
    private(set) var holds: [Reservation] = []
    /// The entries that are still in the queue, or whose offer is held.
    private(set) var entries: [WaitlistEntry] = []
    /// The hold that the visitor's next choice of tickets replaces. A guest must make that choice with the same email
    /// address.
    private(set) var changeable: Reservation?
    /// A count of free places that is older than this may lack the visitor's own hold or release.
    private(set) var changedAt = Timestamp.zero
    /// The name and address of the guest's latest visit in this browser, for prefilling forms.
    private var typed: (name: String, email: String)?

    var isEmpty: Bool { holds.isEmpty && entries.isEmpty }

    init(
        _ scope: PendingPlaces.Scope = .all,
        at event: EventID,
        _ call: PageCall,
        _ sessions: PageSessions,
        _ platform: Platform
    ) async throws {
        let holders = try await PlaceHolder.all(of: call, sessions, platform)
        if holders.isEmpty { return }
        let snapshot = try await platform.services.database.snapshot()
        let lastVisit = holders.lazy.compactMap(\.visit).first
        let buyer = call.optionalUser ?? lastVisit?.user
        for holder in holders {
            let pending = try await PendingPlaces(scope, of: holder.user, at: event, in: snapshot)
            for hold in pending.holds where try await holder.opens(hold, in: snapshot) {
                holds.append(hold)
                if changeable == nil, holder.user == buyer, pending.isChangeable(hold) { changeable = hold }
            }
            entries += pending.entries.filter { holder.opens($0) }
            changedAt = max(changedAt, pending.changedAt)
        }
        if !call.isSignedIn, let lastVisit, let user = try await snapshot.user(lastVisit.user) {
            // The folded address does not reveal how an earlier visitor spelled it.
            typed = (lastVisit.mark.name, user.address.text)
        }
    }

    /// Returns a form with the name and the address that a guest has typed before. Its page must not be shared.
    func suggestingGuest(in form: Form) -> Form {
        var form = form
        form.suggest(typed?.name, for: "name")
        form.suggest(typed?.email, for: "email")
        return form
    }
}
