import DomainCalendar
package import DomainCore
package import DomainEvents
import KVStore

/// An event as an iCalendar file (RFC 5545). Its id stays the same, so a calendar replaces an earlier version.
package struct EventCalendarFile: Sendable {
    package static let name = "event.ics"
    package static let mediaType = "text/calendar; charset=utf-8; method=PUBLISH"

    package let bytes: [UInt8]

    /// Returns nil if the event has no start.
    ///
    /// - Parameter site: The platform's URL.
    package init?(_ stored: Stored<Event>, site: String) {
        let event = stored.record
        let changed = stored.version.instant
        guard let starts = event.details.starts else { return nil }
        var writer = CalendarWriter()
        writer.component("VCALENDAR") { writer in
            writer.property("VERSION", "2.0")
            writer.property("PRODID", "-//Gala//Events//EN")
            writer.property("METHOD", "PUBLISH")
            writer.component("VEVENT") { writer in
                writer.property("UID", "event-\(event.id)@gala")
                writer.property("DTSTAMP", changed.basicFormat)
                writer.property("LAST-MODIFIED", changed.basicFormat)
                // The sequence number must grow with each change, so it is the number of seconds since the event's
                // creation.
                writer.property("SEQUENCE", "\(changed.duration(since: event.made ?? changed).components.seconds)")
                writer.property("DTSTART", starts.basicFormat)
                if let ends = event.details.ends, ends > starts { writer.property("DTEND", ends.basicFormat) }
                writer.text("SUMMARY", event.details.name)
                writer.text("LOCATION", event.details.location)
                writer.text("DESCRIPTION", event.details.description)
                writer.property("URL", "\(site)/events/\(event.id)")
                writer.property("STATUS", event.status == .cancelled ? "CANCELLED" : "CONFIRMED")
            }
        }
        bytes = writer.bytes
    }
}
