import APIRequestHandling
package import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// A page group whose only dependency is an ``OrganizerLookup``.
package protocol OrganizerPageGroup: PageGroup {
    var lookup: OrganizerLookup { get }

    init(lookup: OrganizerLookup)
}

extension OrganizerPageGroup {
    package init?(_ services: PageServices) {
        guard let lookup = OrganizerLookup(services) else { return nil }
        self.init(lookup: lookup)
    }

    package var platform: Platform { lookup.platform }
}

/// The lookups shared by all organizer pages, including the authorization check for the event in the path.
package struct OrganizerLookup: Sendable {
    package let platform: Platform

    package init?(_ services: PageServices) {
        guard let platform = services.platform else { return nil }
        self.platform = platform
    }

    /// Returns the event in the path.
    ///
    /// - Throws: 404 if the event does not exist, 403 if the caller is not one of its organizers: a manager or owner of
    ///   its organization, or the creator of a personal event. The admin role does not count.
    package func event(_ call: PageCall) async throws -> Stored<Event> {
        let stored = try await platform.events.event(call.id("event"))
        guard try await platform.causes.viewer(of: stored.record.id, call.user()) == .organizer else {
            throw Problem.forbidden
        }
        return stored
    }

    /// Returns the display names of the users who have consented to being named, by accepting or by acting. Other users
    /// are left out.
    package func names(_ users: [NamedUser]) async throws -> [UserID: String] {
        let snapshot = try await platform.services.database.snapshot()
        var names: [UserID: String] = [:]
        for user in try await snapshot.disclose(users) where user.consent == .accepted && names[user.id] == nil {
            if let name = user.name {
                names[user.id] = name
            } else {
                names[user.id] = try await snapshot.isErased(user.id) ? Accounts.erasedName : "Operator"
            }
        }
        return names
    }
}

/// Formats times in an event's time zone.
package struct EventTimeFormatter: Sendable {
    package let zone: String?
    let now: Instant

    package init(_ event: Event, _ now: Instant) { self.init(zone: event.pageTimeZone, now: now) }

    package init(zone: String?, now: Instant) {
        self.zone = zone
        self.now = now
    }

    /// Formats a time as `3.37 pm`, or as `8 June, 3.37 pm` if it is not today.
    package func text(_ instant: Instant) -> String {
        let then = TimeText.parts(instant, in: zone)
        let now = TimeText.parts(now, in: zone)
        return then.date == now.date ? then.time : "\(then.day(now: now)), \(then.time)"
    }

    /// Formats a date as `8 June`.
    func day(_ date: CalendarDate) -> String {
        TimeText.Parts(date: date, hour: 0, minute: 0).day(now: TimeText.parts(now, in: zone))
    }
}
