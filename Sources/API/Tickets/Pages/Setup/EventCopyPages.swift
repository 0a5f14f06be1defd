import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// The page on which an organizer copies an event into a new draft, as for next year's event.
struct EventCopyPages: OrganizerPageGroup {
    let lookup: OrganizerLookup

    var routes: [PageRoute] {
        [PageRoute("/organize/{event}/copy", for: .users, performing: [.copyEvent], show: show, send: copy)]
    }

    private struct View: Sendable {
        let hasDate: Bool
        let leftBehind: [EventDependentsRow]
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        var form = call.form
        form.suggest(event.details.name, for: "name")
        // 52 weeks later is the same day of the week. The time of day is copied as text, so daylight saving time does
        // not shift it.
        if let local = LocalTime.text(event.details.starts, in: event.pageTimeZone),
            let day = CalendarDate(String(local.prefix(10))), day.year < 9_999
        {
            form.suggest("\(day.adding(days: 364))\(local.dropFirst(10))", for: "startsAt")
        }
        let left = try await platform.events.dependentRows(of: .copy, event, for: call.actor(), linksToRecords: true)
        return .page(
            "event-copy",
            View(hasDate: event.details.starts != nil, leftBehind: left),
            title: "Copy " + event.details.name,
            form: form
        )
    }

    @Sendable private func copy(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let (name, starts) = try call.read { form in
            (
                form.required("name", "Name", .text(1...200)),
                form.time("startsAt", "Begins", in: event.pageTimeZone ?? "UTC")
            )
        }
        let key = try call.formKey(for: .copyEvent.with(event.id))
        return try await call.confirming("We are copying the event") {
            let response = try await call.runIdempotent {
                try await platform.eventCopies.copy(
                    event.id,
                    name: name,
                    starts: starts,
                    by: call.user(),
                    once: key,
                    answer: EventCopyRoutes.created
                )
            }
            return .redirect("/organize/\(try response.made(EventID.self))")
        }
    }
}
