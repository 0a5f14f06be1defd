package import APIRequestHandling
package import APISiteServices

/// Request and response schemas for tickets and scans.
package enum TicketSchemas {
    package static let ticket = ResponseSchema<VisibleTicket>(
        "Ticket",
        [
            .id("id") { $0.ticket.id },
            .id("eventId") { $0.ticket.event },
            .id("ticketTypeId") { $0.ticket.type },
            .id("reservationId") { $0.ticket.reservation },
            .choice("status", Ticket.Status.allCases.map(\.name)) { $0.ticket.status.name },
            .member("price", .money, "Its part of its reservation's `total`.") { $0.price },
            .text("code", .orAbsent, "The admission code. Visible to the holder only.") { $0.code },
            .text("shortCode", .orAbsent, "The code for typing. Visible to the holder only.") {
                $0.shortCode?.description
            },
            .member("attendee", TicketGuestSchemas.attendee, .orAbsent) { $0.ticket.attendee },
            .id("groupId", .orAbsent, "The same for all tickets that were sold as one table.") { $0.ticket.group },
        ]
    )

    /// Returns the response to a transfer. Its `Location` decides who gets a replay: an organizer's names the ticket,
    /// which needs their role. A former holder cannot read the ticket, so theirs names their own list of tickets.
    @Sendable static func transferred(_ given: VisibleTicket, isByOrganizer: Bool) -> RecordedResponse {
        let location = isByOrganizer ? "/v1/tickets/\(given.ticket.id)" : "/v1/users/me/tickets"
        return ticket.recorded(given, status: 200, location: location)
    }

    // MARK: Check-in

    private static let results = ["valid", "already-redeemed", "cancelled", "wrong-event", "unknown"]
    private static let reasons = CheckIn.Reason.allCases.map(\.name)

    package static let result = ResponseSchema<DoorVerdict>(
        "ScanResult",
        about: "The result of a scan. Only `valid` grants admission.",
        [
            .choice("result", results) { $0.name },
            .id("ticketId", .orAbsent) { $0.checkIn?.ticket },
            .id("ticketTypeId", .orAbsent) { $0.checkIn?.type },
            .text("gate", .orAbsent, "The gate where the ticket was redeemed.") { $0.checkIn?.use?.gate },
            .time("at", .orAbsent, "When the ticket was redeemed.") { $0.checkIn?.use?.at },
            .member("reason", .choice(reasons), .orAbsent, "Why it is cancelled.") { $0.checkIn?.reason },
            .member(
                "soldAfterBackup",
                .flag,
                .orAbsent,
                "True if an `unknown` ticket is genuine, but a restore lost it."
            ) {
                $0.isSoldAfterBackup ? true : nil
            },
        ]
    )

    package static let checkIn = ResponseSchema<CheckIn>(
        "CheckIn",
        about: "A scan at a door.",
        [
            .id("id") { $0.id },
            .id("eventId") { $0.event },
            .id("ticketId") { $0.ticket },
            .id("ticketTypeId") { $0.type },
            .choice("result", ["valid", "already-redeemed", "cancelled"]) { $0.result.name },
            .member("reason", .choice(reasons), .orAbsent) { $0.reason },
            .text("gate") { $0.gate },
            .text("nonce") { $0.nonce },
            .id("userId", "The user who scanned it.") { $0.user },
            .time("at", "When the server received the scan.") { $0.at },
            .time("scannedAt", .orAbsent, "The scanner's time, for an offline scan.") { $0.scannedAt },
            .flag("flagged", "True if an offline scan admitted an invalid ticket.") { $0.isFlagged },
            .time("undoneAt", .orAbsent, "When staff made the ticket valid again.") { $0.undoneAt },
        ]
    )

    static let listed = ResponseSchema<Ticket>(
        "DoorTicket",
        [
            .id("ticketId") { $0.id },
            .integer("revision", "The revision of the valid code.") { Int64($0.revision) },
            .choice("status", Ticket.Status.allCases.map(\.name)) { $0.status.name },
            .integer("table", .orAbsent, "Where the guest is seated.") { $0.tableNumber },
        ]
    )

    // MARK: Bodies

    @Sendable package static func scan(_ body: inout Body) -> Scan {
        Scan(
            code: body.required(
                "code",
                .bytes(1...1_000, example: "AQAZnZf2ow"),
                "The scanned code or, with `eventId`, the short code."
            ),
            gate: body.required("gate", .text(1...100), "The door's name."),
            nonce: body.required(
                "nonce",
                .text(1...64),
                "Unique per scan. A retry with the same nonce has the same result."
            ),
            event: body.optional("eventId", .id(), "The event being checked in to."),
            scannedAt: body.optional("scannedAt", .time, "The time of an offline scan.")
        )
    }

    struct Receiver: Sendable {
        let username: String?
        let email: String?
        let name: String?

        @Sendable static func read(_ body: inout Body) -> Self {
            let receiver = Self(
                username: body.optional("username", .bytes(1...70, example: "ada"), "The recipient's user name."),
                email: body.alternative("email", .bytes(1...320, example: "ada@example.org"), "Or their mail address."),
                name: body.alternative("name", .text(1...TicketAttendee.nameLimit), "With `email`: the new name.")
            )
            let hasUser = receiver.username != nil
            let hasAddress = receiver.email != nil
            body.check(hasUser || hasAddress, at: "username", code: "missing", "is required")
            body.check(!hasUser || !hasAddress, at: "email", code: "either-or", "cannot be used with username")
            body.check(receiver.name == nil || hasAddress, at: "name", code: "either-or", "requires email")
            return receiver
        }
    }
}

extension DoorVerdict {
    fileprivate var name: String {
        switch result {
        case .unknown: "unknown"
        case .wrongEvent: "wrong-event"
        case .known(let checkIn): checkIn.result.name
        }
    }

    fileprivate var checkIn: CheckIn? { if case .known(let checkIn) = result { checkIn } else { nil } }
}

extension CheckIn {
    fileprivate var reason: String? { if case .cancelled(let reason) = result { reason.name } else { nil } }

    /// The scan that redeemed the ticket.
    fileprivate var use: (gate: String, at: Instant)? {
        switch result {
        case .valid: (gate, at)
        case .alreadyRedeemed(let use): (use.gate, use.at)
        case .cancelled: nil
        }
    }
}

extension CheckIn.Result {
    fileprivate var name: String {
        switch self {
        case .valid: "valid"
        case .alreadyRedeemed: "already-redeemed"
        case .cancelled: "cancelled"
        }
    }
}
