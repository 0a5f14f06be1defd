package import APIRequestHandling
package import APISiteServices

package struct SeatingRoutes: PlatformRouteGroup {
    package static let title = "Seating"
    package static let about = """
        Numbered tables, who sits at them, and paddles. For organizers of the event. A party is the guests of one \
        reservation. A seat belongs to a ticket until that ticket ends, even after a transfer. Every change is \
        idempotent, and returns the whole seating.

        The buyer holds a party's paddle, and the first guest with a valid ticket holds a shared one. When a place \
        goes to another person, that person still shares the paddle of a party with several places. Any other paddle \
        goes along only if it is neither used nor shared. A paddle is used while it has a commitment that is not \
        undone; other guests can then join its holder.
        """
    package static let problems = [tableInUse, paddleTaken, tooManyGuests]

    private static let tableInUse = ProblemKind("table-in-use", 409, "Guests are seated at the table.")
    static let paddleTaken = ProblemKind("paddle-taken", 409, "Somebody else has the number, or has promised with it.")
    private static let tooManyGuests = ProblemKind("too-many-guests", 409, "The event is too large for seating.")

    /// A table's number in a path.
    private struct TableNumber: Identifier {
        let rawValue: UInt64

        init(_ rawValue: UInt64) { self.rawValue = rawValue }
    }

    private struct Seat: Sendable {
        let ticket: TicketID
        let table: Int64?
    }

    private let seating: Seating

    package init(_ services: APIServices, _ platform: Platform) {
        seating = platform.seating
    }

    package var routes: [Route] { ofTables + ofSeats + ofPaddles }

    private var ofTables: [Route] {
        [
            Route(
                .get("/v1/events/{event}/seating"),
                "Returns the tables, and the parties with their seats and paddles.",
                for: .users(foreign: 404),
                reply: .value(Self.chart),
                problems: [Self.tooManyGuests]
            ) { call in
                try await seating.chart(of: call.id("event"), for: call.user())
            },
            change(.post("/v1/events/{event}/tables"), "Adds tables, or changes their sizes.", body: Self.readTables) {
                call in
                try await seating.setTables(call.body, of: call.id("event"), by: call.user())
            },
            Route(
                .delete("/v1/events/{event}/tables/{table}"),
                "Removes an empty table, by its number.",
                for: .users(foreign: 404),
                reply: .value(Self.chart),
                problems: [Self.tableInUse, Self.tooManyGuests]
            ) { call in
                let number = Int64(try call.id("table", as: TableNumber.self).rawValue)
                try await seating.removeTable(number, of: call.id("event"), by: call.user())
                return try await seating.chart(of: call.id("event"), for: call.user())
            },
        ]
    }

    private var ofSeats: [Route] {
        [
            change(.post("/v1/events/{event}/seats"), "Seats single guests, all or none.", body: Self.readSeats) {
                call in
                let seats = call.body.map { (ticket: $0.ticket, table: $0.table) }
                try await seating.seat(seats, of: call.id("event"), by: call.user())
            },
            change(
                .put("/v1/events/{event}/parties/{reservation}/table"),
                "Seats a whole party.",
                body: Self.readNumber
            ) { call in
                try await seating.seat(
                    party: call.id("reservation"),
                    at: call.body,
                    of: call.id("event"),
                    by: call.user()
                )
            },
        ]
    }

    private var ofPaddles: [Route] {
        [
            change(
                .put("/v1/events/{event}/parties/{reservation}/paddle"),
                "Sets a party's paddle. Its earlier number is free again, unless it has promised something.",
                body: Self.readPaddle,
                problems: [Self.paddleTaken]
            ) { call in
                try await seating.setPaddle(
                    call.body,
                    of: call.id("reservation"),
                    at: call.id("event"),
                    by: call.user()
                )
            },
            change(
                .post("/v1/events/{event}/paddles"),
                "Gives each party or guest without a paddle the next unused number, in order of the parties' names.",
                body: Self.readFirstPaddle
            ) { call in
                let first: Int64 = call.body.first
                let event: EventID = try call.id("event")
                if call.body.isPerGuest {
                    return try await seating.assignGuestPaddles(from: first, at: event, by: call.user())
                }
                try await seating.assignPaddles(from: first, at: event, by: call.user())
            },
        ]
    }

    private func change<Input: Sendable>(
        _ endpoint: Endpoint,
        _ summary: String,
        body: @escaping @Sendable (inout Body) -> Input,
        problems: [ProblemKind] = [],
        _ run: @escaping @Sendable (Call<Input>) async throws -> Void
    ) -> Route {
        Route(
            endpoint,
            summary,
            for: .users(foreign: 404),
            bodyBytesLimit: 32 << 10,
            body: body,
            reply: .value(Self.chart),
            problems: problems + [Self.tooManyGuests]
        ) { call in
            try await run(call)
            return try await seating.chart(of: call.id("event"), for: call.user())
        }
    }

    // MARK: Bodies

    @Sendable private static func readTables(_ body: inout Body) -> [DiningTable] {
        body.required("tables", .list(of: .object(readTable), 1...DiningTable.limit, unit: "tables"))
    }

    @Sendable private static func readTable(_ body: inout Body) -> DiningTable {
        DiningTable(
            number: body.required("number", .integer(DiningTable.numbers)),
            size: body.required("size", .integer(DiningTable.sizes))
        )
    }

    @Sendable private static func readSeats(_ body: inout Body) -> [Seat] {
        body.required("seats", .list(of: .object(readSeat), 1...Int(ReservationDraft.placesLimit), unit: "seats"))
    }

    @Sendable private static func readSeat(_ body: inout Body) -> Seat {
        Seat(ticket: body.required("ticketId", .id()), table: readNumber(&body))
    }

    @Sendable private static func readNumber(_ body: inout Body) -> Int64? {
        body.optional("table", .integer(DiningTable.numbers), "Absent or null: no seat.")
    }

    @Sendable private static func readPaddle(_ body: inout Body) -> Int64 {
        body.required("paddle", .integer(Paddle.numbers))
    }

    @Sendable private static func readFirstPaddle(_ body: inout Body) -> (first: Int64, isPerGuest: Bool) {
        (
            body.optional(
                "from",
                .integer(Paddle.numbers),
                or: Seating.firstPaddle,
                "The lowest number. Defaults to 101."
            ),
            body.optional(
                "perGuest",
                .rareFlag,
                or: false,
                "True for a paddle for each guest. Otherwise a party shares one."
            )
        )
    }

    // MARK: Responses

    private static let chart = ResponseSchema<SeatingChart>(
        "Seating",
        [
            .member("tables", .list(of: table)) { $0.tables },
            .member("parties", .list(of: party), "In the order of their names.") { $0.parties },
            .integer("unseated", "The number of guests without a seat.") { Int64($0.unseated.count) },
        ]
    )

    private static let table = ResponseSchema<SeatingChart.SeatedTable>(
        "DiningTable",
        [
            .integer("number") { $0.table.number },
            .integer("size") { $0.table.size },
            .integer("seated") { Int64($0.guests.count) },
            .flag("overfull") { $0.isOverfull },
        ]
    )

    private static let party = ResponseSchema<SeatingChart.SeatedParty>(
        "Party",
        [
            .id("reservationId") { $0.id },
            .text("name", .orAbsent) { $0.name },
            .integer("paddle", .orAbsent) { $0.paddle },
            .member("guests", .list(of: TicketGuestSchemas.guest)) { $0.guests },
        ]
    )
}

extension Platform {
    package var seating: Seating { registry[Seating.self] }
}
