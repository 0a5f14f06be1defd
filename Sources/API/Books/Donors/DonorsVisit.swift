import APIPageFramework
import APISiteServices
import KVStore

/// A request for a page about an organization's gifts and donors. Creating it throws unless the user is a manager or an
/// owner. The admin role does not count.
struct DonorsVisit: Sendable {
    let user: UserID
    let organization: OrganizationID
    let overview: DonorLists.Overview
    private let now: Instant

    var root: String { "/organizations/\(organization)" }

    init(_ call: PageCall, _ platform: Platform, of organization: OrganizationID? = nil) async throws {
        user = try call.user()
        now = platform.services.now
        self.organization = try organization ?? call.id("organization")
        overview = try await platform.donorLists.overview(of: self.organization, for: user)
    }

    func event(_ id: EventID?) -> Event? { overview.events.first { $0.id == id } }

    func event(named text: String?) -> Event? { event(text.flatMap { EventID($0) }) }

    /// Returns the events that are not cancelled, with their currencies. Running events come first, as the default.
    func causeOptions(chosen: String?) -> [SelectOption] {
        func isRunning(_ event: Event) -> Bool {
            event.status == .open && !event.isDraft && !event.details.isOver(at: now)
        }
        let events = overview.events.filter { $0.status != .cancelled }
        return (events.filter(isRunning) + events.filter { !isRunning($0) }).map { event in
            let text = "\(event.details.name) (\(event.currency.code))"
            return SelectOption(value: event.id.description, text: text, isChosen: event.id.description == chosen)
        }
    }

    /// Returns the cancelled events, for which an offline gift may still arrive.
    func cancelledOptions(chosen: String?) -> [SelectOption] {
        overview.events.filter { $0.status == .cancelled }.map { event in
            let text = "\(event.details.name) (\(event.currency.code), cancelled)"
            return SelectOption(value: event.id.description, text: text, isChosen: event.id.description == chosen)
        }
    }

    /// Reads the form's field `event`.
    func cause(_ form: inout Form) -> Event? {
        let found = event(named: form.text("event"))
        if found == nil { form.refuse("event", "Cause", "Please choose a cause.") }
        return found
    }
}
