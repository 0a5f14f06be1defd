import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird

/// The door's routes that undo an admission and find QR codes in a camera frame.
extension DoorPages {
    var guestRoutes: [PageRoute] {
        [
            PageRoute(
                sendingTo: "/events/{event}/door/undo",
                performing: [.delete("/v1/tickets/{ticket}/check-in")],
                undo
            ),
            PageRoute(
                sendingTo: "/events/{event}/door/frames",
                performing: [.post("/v1/events/{event}/door/frames")],
                decode
            ),
        ]
    }

    /// Returns the ticket in the form, if it is for the event in the path.
    private func ticket(_ call: PageCall) async throws -> TicketID {
        guard let id = call.form.text("ticket").flatMap({ TicketID($0) }),
            try await platform.tickets.guests.entry(id, of: call.id("event"), for: call.user()) != nil
        else { throw Problem.notFound() }
        return id
    }

    static func gate(_ call: PageCall) -> String {
        var form = call.form
        return form.optional("gate", "This door", .text(1...100)) ?? Self.defaultGate
    }

    @Sendable private func undo(_ call: PageCall) async throws -> PageReply {
        let id = try await ticket(call)
        let event = try call.id("event", as: EventID.self)
        guard let usedAt = call.form.text("usedAt").flatMap({ Instant(rfc3339: $0) }) else { throw Problem.notFound() }
        try await call.repeating { try await platform.tickets.doors.undoAdmission(id, usedAt: usedAt, by: call.user()) }
        return .redirect("/events/\(event)/door/guests?q=\(id)&gate=\(URLText.encoded(Self.gate(call)))&undone=1")
    }

    /// Returns the codes in a JPEG picture from `door.js`, which is sent in base64url.
    @Sendable private func decode(_ call: PageCall) async throws -> PageReply {
        try await platform.tickets.doors.requireStaff(call.user(), of: call.id("event"))
        let codes = try await QRCodeReader.shared.codes(inBase64: call.form.text("frame") ?? "")
        let json = JSON.object([("codes", .array(codes.map { .string($0) }))])
        return .other(.json(json, headers: [.cacheControl: "no-store"]))
    }
}

extension Event {
    /// Returns a warning if the event's first day has not come in its zone, so that staff do not use up tickets by
    /// testing the scanner.
    func doorWarning(at now: Instant) -> String? {
        guard let starts = details.starts else { return nil }
        let zone = NamedTimeZone(storedOrUTC: details.timeZone)
        // Doors of an event that starts just after midnight open the evening before.
        guard zone.date(at: now) < zone.date(at: starts), now.advanced(by: .hours(3)) < starts else {
            return nil
        }
        return "The event is not today. It starts on \(EventTimeFormatter(self, now).text(starts))."
    }
}
