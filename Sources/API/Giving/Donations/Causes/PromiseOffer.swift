import APIPageFramework
import APISiteServices
import DomainCommitments
import KVStore

/// A link to the visitor's unpaid promises (pledges at a paddle raise) on a cause's page. The visitor needs a session
/// or a guest pass that opens the promise, so typing somebody's email address reveals nothing.
struct PromiseOffer: Sendable {
    let path: String
    let due: String

    init?(at event: EventID, _ call: PageCall, _ sessions: PageSessions, _ platform: Platform) async throws {
        var passes = sessions.guestPasses(in: call.request)
        let account = call.isSignedIn ? call.optionalUser : nil
        if passes.isEmpty, account == nil { return nil }
        let snapshot = try await platform.services.database.snapshot().remembering()
        if let account { passes += try await snapshot.guestPasses(of: account) }
        for user in Set(passes.map(\.user) + [account].compactMap(\.self)).sorted() {
            for (promiser, due) in try await snapshot.dueCommitments(of: user, at: event) {
                let object = promiser.guestObject
                var isOpen = user == account
                for pass in passes where pass.user == user && !isOpen {
                    isOpen = try await snapshot.opens(pass, object) ? snapshot.isValid(pass) : false
                }
                guard isOpen else { continue }
                path = "/\(object.kind.name)s/\(object.id)/commitments"
                self.due = MoneyText.short(due)
                return
            }
        }
        return nil
    }
}
