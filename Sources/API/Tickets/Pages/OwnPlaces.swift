internal import APIFrame
internal import APIKit
internal import APIPlatform
internal import KVStore

/// The places at one event that a visitor holds or is waiting for, with their account or as a guest.
///
/// Anybody can type a guest's address, so a guest's records count only if one of the visitor's passes opens them. For a
/// visitor without an account or a pass, nothing is read.
struct OwnPlaces: Sendable {
    /// The reservations that are held or being paid, newest first.
    private(set) var holds: [Reservation] = []
    /// The entries that are still in the queue.
    private(set) var entries: [WaitlistEntry] = []
    /// A count of free places that is older than this may lack the visitor's own hold or release.
    private(set) var changedAt = Timestamp.zero

    var isEmpty: Bool { holds.isEmpty && entries.isEmpty }

    init(at event: EventID, _ call: PageCall, _ sessions: PageSessions, _ platform: Platform) async throws {
        let account = call.isSignedIn ? call.optionalUser : nil
        var passes = sessions.guestPasses(in: call.request)
        if account == nil, passes.isEmpty { return }
        let snapshot = try await platform.services.database.snapshot().remembering()
        snapshot.expect(passes.flatMap(\.validityKeys))
        if let account {
            let pending = try await PendingPlaces(of: account, at: event, in: snapshot)
            holds = pending.holds
            entries = pending.entries
            changedAt = pending.changedAt
            passes += try await snapshot.guestPasses(of: account)
        }
        var valid: [UserID: [GuestPass]] = [:]
        for pass in passes where try await snapshot.isValid(pass) { valid[pass.user, default: []].append(pass) }
        for (guest, passes) in valid {
            try await add(PendingPlaces(of: guest, at: event, in: snapshot), openedBy: passes, snapshot)
        }
        holds.sort { $0.id > $1.id }
    }

    private mutating func add(_ pending: PendingPlaces, openedBy passes: [GuestPass], _ snapshot: Snapshot) async throws
    {
        changedAt = max(changedAt, pending.changedAt)
        for hold in pending.holds {
            for pass in passes where try await snapshot.opens(pass, GuestObject(.reservation, hold.id.rawValue)) {
                holds.append(hold)
                break
            }
        }
    }
}
