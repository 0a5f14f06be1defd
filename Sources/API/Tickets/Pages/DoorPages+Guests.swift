internal import APIFrame
internal import APIKit
internal import APIPlatform
internal import HTTPTypes
internal import Hummingbird

/// Admission by name, undoing an admission, and camera frames.
extension DoorPages {
    var guestRoutes: [PageRoute] {
        [
            PageRoute("/events/{event}/door/guests", for: .users, keeping: ["q", "gate"], show: showGuests),
            PageRoute(sendingTo: "/events/{event}/door/admit", admit),
            PageRoute(sendingTo: "/events/{event}/door/undo", undo),
            PageRoute(sendingTo: "/events/{event}/door/frames", decode),
        ]
    }

    private struct Guests: Sendable {
        let event: String
        let gate: String
        let warning: String?
        let note: String?
        let list: GuestListView
    }

    @Sendable private func showGuests(_ call: PageCall) async throws -> PageReply {
        try await platform.tickets.doors.requireStaff(call.user(), of: call.id("event"))
        let event = try await platform.events.event(call.id("event")).record
        let list = try await GuestListView(event, [], call, platform)
        var note: String?
        if call.query["undone"] != nil {
            note = list.guests.first?.isValid == true ? "Undone. The ticket can be used again." : nil
        } else if let number = list.search.flatMap(TicketID.init(typed:)), list.guests.first?.id == "\(number)" {
            note = "This is the ticket’s number, not its code. Ask for the guest’s name before you let them in."
        }
        let view = Guests(
            event: event.id.description,
            gate: call.form.text("gate") ?? Self.defaultGate,
            warning: event.doorWarning(at: platform.services.now),
            note: note,
            list: list
        )
        return .page("door-guests", view, title: "Guests: " + event.details.name, style: "door")
    }

    /// Returns the ticket in the form, if it is for the event in the path.
    private func ticket(_ call: PageCall) async throws -> TicketID {
        guard let id = call.form.text("ticket").flatMap({ TicketID($0) }),
            try await platform.tickets.guests.entry(id, of: call.id("event"), for: call.user()) != nil
        else { throw Problem.notFound() }
        return id
    }

    private func gate(_ call: PageCall) -> String {
        var form = call.form
        return form.optional("gate", "This door", .text(1...100)) ?? Self.defaultGate
    }

    @Sendable private func admit(_ call: PageCall) async throws -> PageReply {
        let (id, gate) = (try await ticket(call), self.gate(call))
        var result = ScanResult.unknown
        try await call.repeating {
            result = try await platform.tickets.doors.admit(id, gate: gate, nonce: call.form.attempt, by: call.user())
        }
        return try await verdict(DoorVerdict(result), gate: gate, call)
    }

    @Sendable private func undo(_ call: PageCall) async throws -> PageReply {
        let (id, event) = (try await ticket(call), try call.id("event", as: EventID.self))
        guard let usedAt = call.form.text("usedAt").flatMap({ Instant(rfc3339: $0) }) else { throw Problem.notFound() }
        try await call.repeating { try await platform.tickets.doors.undoAdmission(id, usedAt: usedAt, by: call.user()) }
        return .redirect("/events/\(event)/door/guests?q=\(id)&gate=\(URLText.encoded(gate(call)))&undone=1")
    }

    /// Returns the codes in a JPEG picture from `door.js`, which is sent in base64url.
    @Sendable private func decode(_ call: PageCall) async throws -> PageReply {
        try await platform.tickets.doors.requireStaff(call.user(), of: call.id("event"))
        let codes = try await FrameDecoder.shared.codes(inBase64: call.form.text("frame") ?? "")
        let json = JSON.object([("codes", .array(codes.map { .string($0) }))])
        return .other(.json(json, headers: [.cacheControl: "no-store"]))
    }
}

extension Event {
    /// Returns a warning if the event's first day has not come in its zone, so that a trial does not use tickets up.
    func doorWarning(at now: Instant) -> String? {
        guard let starts = details.starts else { return nil }
        let zone = NamedTimeZone(storedOrUTC: details.timeZone)
        // Doors of an event that starts just after midnight open the evening before.
        guard zone.date(at: now) < zone.date(at: starts), now.advanced(by: .seconds(3 * 3_600)) < starts else {
            return nil
        }
        return "The event is not today. It starts on \(EventTimeFormatter(self, now).text(starts))."
    }
}
