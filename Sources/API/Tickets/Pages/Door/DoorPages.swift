import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird
import NIOCore

/// Ticket scanning on a phone at an event's door. The page works as a plain form; `door.js` adds scanning without page
/// loads, camera input and offline operation. Any member of the event's organization counts as staff here.
struct DoorPages: SimplePageGroup {
    /// The number of tickets that a phone downloads per request.
    private static let listSize = PageRequest.limits.upperBound

    static let defaultGate = "Entrance"

    let platform: Platform

    var routes: [PageRoute] {
        [
            PageRoute(
                "/events/{event}/door",
                for: .users,
                keeping: ["gate"],
                performing: [.post("/v1/check-ins")],
                show: show,
                send: check
            ),
            PageRoute("/events/{event}/door/list", for: .users, show: list),
            PageRoute(sendingTo: "/events/{event}/door/scans", performing: [.post("/v1/check-ins")], scan),
            PageRoute("/events/{event}/door/flagged", for: .users, show: showFlagged),
            PageRoute("/events/{event}/door/worker.js", show: worker),
        ] + guestRoutes
    }

    private struct View: Sendable {
        let event: String
        let name: String
        let place: String?
        let warning: String?
        let verdicts: [ScanResultView]
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let id: EventID = try call.id("event")
        try await platform.tickets.doors.requireStaff(call.user(), of: id)
        let event = try await platform.events.event(id).record
        if try await platform.tickets.types.availability(of: id).types.isEmpty {
            let back = ResultView.Link("/organizations/\(event.organizationID)", "Choose another event")
            return ResultView(.off, "No guests to check in", "“\(event.details.name)” has no tickets.", [back]).page()
        }
        var form = call.form
        form.suggest(Self.defaultGate, for: "gate")
        let warning = event.doorWarning(at: platform.services.now)
        let view = View(
            event: id.description,
            name: event.details.name,
            place: event.details.location,
            warning: warning,
            verdicts: ScanResultView.all(of: id, warning: warning)
        )
        return .page("door", view, title: "Door: " + event.details.name, form: form, style: "door")
    }

    // MARK: Scanning

    private func scan(_ call: PageCall, nonce: String) async throws -> (result: DoorVerdict, gate: String) {
        let event: EventID = try call.id("event")
        try await platform.tickets.doors.requireStaff(call.user(), of: event)
        var scan = try call.read { form in
            Scan(
                code: form.required("code", "Code", .text(1...1_000)),
                gate: form.required("gate", "This door", .text(1...100)),
                nonce: nonce,
                event: event
            )
        }
        scan.scannedAt = call.form.text("scannedAt").flatMap { Instant(rfc3339: $0) }
        return (try await platform.tickets.doors.verdict(on: scan, by: call.user()), scan.gate)
    }

    /// Handles a scan submitted without JavaScript. The form's attempt id is the nonce, so a resubmission gets the same
    /// result.
    @Sendable private func check(_ call: PageCall) async throws -> PageReply {
        let (result, gate) = try await scan(call, nonce: call.form.attempt)
        if let search = try await searchForNumber(result, gate: gate, call) { return .redirect(search) }
        return try await verdict(result, gate: gate, call)
    }

    private func verdict(_ scan: DoorVerdict, gate: String, _ call: PageCall) async throws -> PageReply {
        let event = try await platform.events.event(call.id("event")).record
        if case .known(let checkIn) = scan.result, checkIn.undoneAt != nil {
            // A form from before the undo was sent again. Its recorded result no longer holds.
            return .redirect(
                "/events/\(event.id)/door/guests?q=\(checkIn.ticket)&gate=\(URLText.encoded(gate))&undone=1"
            )
        }
        let found = try await ScanDetails(scan, for: call.user(), platform)
        var verdict = ScanResultView(found.result, of: event.id)
        verdict.detail = found.words(EventTimeFormatter(event, platform.services.now))
        verdict.seat = found.seat ?? ""
        verdict.next = "/events/\(event.id)/door?gate=\(URLText.encoded(gate))"
        if case .known(let checkIn) = scan.result, checkIn.result == .valid {
            verdict.warning = event.doorWarning(at: platform.services.now)
            verdict.undo = .init(of: event.id, ticket: "\(checkIn.ticket)", usedAt: "\(checkIn.at)", gate: gate)
        }
        return .page("verdict", verdict, title: verdict.title, style: "door")
    }

    /// Returns the URL of a ticket in the guest list if its number was typed. A ticket's number is not secret, so it
    /// admits nobody by itself.
    private func searchForNumber(_ scan: DoorVerdict, gate: String, _ call: PageCall) async throws -> String? {
        let event: EventID = try call.id("event")
        guard scan.result == .unknown, let number = TicketID(typed: call.form.text("code") ?? ""),
            try await platform.tickets.guests.entry(number, of: event, for: call.user()) != nil
        else { return nil }
        return "/events/\(event)/door/guests?q=\(number)&gate=\(URLText.encoded(gate))"
    }

    /// Handles a scan from `door.js` and responds with JSON.
    @Sendable private func scan(_ call: PageCall) async throws -> PageReply {
        let nonce = call.form.text("nonce") ?? call.form.attempt
        guard (1...64).contains(nonce.utf8.count) else { throw Problem.malformed("The nonce has 1 to 64 bytes.") }
        let (result, gate) = try await scan(call, nonce: nonce)
        if let search = try await searchForNumber(result, gate: gate, call) {
            return .other(.json(JSON.object([("search", .string(search))]), headers: [.cacheControl: "no-store"]))
        }
        let found = try await ScanDetails(result, for: call.user(), platform)
        return .other(.json(found.json, headers: [.cacheControl: "no-store"]))
    }

    // MARK: Offline support

    @Sendable private func list(_ call: PageCall) async throws -> PageReply {
        let list = try await platform.tickets.doors.list(
            of: call.id("event"),
            for: call.user(),
            call.page(limit: Self.listSize)
        )
        let items = list.tickets.items.map { ticket in
            JSON.array(
                [
                    .string(ticket.id.description), .int(Int(ticket.revision)), .string(ticket.status.name),
                ] + (ticket.tableNumber.map { [JSON.int(Int($0))] } ?? [])
            )
        }
        let json = JSON.object([
            ("publicKey", .string(Base64.encodeForAddresses(list.publicKey))), ("items", .array(items)),
            ("next", .optional(call.next(list.tickets))),
        ])
        return .other(.json(json, headers: [.cacheControl: "no-store"]))
    }

    /// Serves the service worker that caches the page for offline use. Its scope is limited to this event's door.
    @Sendable private func worker(_ call: PageCall) async throws -> PageReply {
        let event: EventID = try call.id("event")
        var headers: HTTPFields = [.contentType: "text/javascript; charset=utf-8", .cacheControl: "no-cache"]
        headers[.workerScope] = "/events/\(event)/door"
        let script = BuiltInFiles.text("Assets/door-worker.js") ?? ""
        return .other(Response(status: .ok, headers: headers, body: .init(byteBuffer: ByteBuffer(string: script))))
    }

    // MARK: Flagged scans

    private struct FlaggedRow: Sendable {
        let ticket: String
        let type: String
        let gate: String
        let when: String
        let why: String
    }

    private struct Flagged: Sendable {
        let event: String
        let name: String
        let scans: [FlaggedRow]
        let more: String?
    }

    /// Lists the offline scans that admitted a guest whose ticket turned out to be invalid.
    @Sendable private func showFlagged(_ call: PageCall) async throws -> PageReply {
        let id: EventID = try call.id("event")
        let page = try await platform.tickets.doors.checkIns(
            at: id,
            isFlagged: true,
            for: call.user(),
            call.page(limit: 50)
        )
        let catalog = try await EventCatalog([id], platform)
        guard let event = catalog.events[id] else { throw Problem.notFound() }
        let clock = EventTimeFormatter(event, platform.services.now)
        let scans = page.items.map { scan in
            FlaggedRow(
                ticket: scan.ticket.description,
                type: catalog.name(scan.type),
                gate: scan.gate,
                when: clock.text(scan.scannedAt ?? scan.at),
                why: ScanDetails(scan, type: nil).words(clock)
            )
        }
        let view = Flagged(
            event: id.description,
            name: event.details.name,
            scans: scans,
            more: call.next(page)
        )
        return .page("flagged", view, title: "Tickets to review: " + event.details.name)
    }
}

extension HTTPField.Name {
    fileprivate static let workerScope = HTTPField.Name("Service-Worker-Allowed") ?? .server
}
