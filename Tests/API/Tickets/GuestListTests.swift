import ChildProcesses
import Domain
import HTTPTypes
import KVStore
import MailParsing
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport

/// Names, questions, the guest list, the door and the mails that carry tickets.
@Suite struct GuestListTests {
    private struct Evening {
        let world: CharityScene
        let event: String
        let type: String
        let ada: TestUser

        func send(
            _ method: HTTPRequest.Method,
            _ uri: String,
            _ body: String = "{}",
            as user: TestUser? = nil
        ) async throws -> APIResponse {
            try await world.client.send(method, uri, as: user ?? world.owner, body: body)
        }

        func reserve(_ count: Int) async throws -> ReadJSON {
            let body = #"{"eventId": "\#(event)", "items": [{"ticketTypeId": "\#(type)", "quantity": \#(count)}]}"#
            return try await world.post("/v1/reservations", body, as: ada).json
        }

        func ticket() async throws -> (id: String, shortCode: String) {
            let ticket = try require(try await reserve(1)["tickets"].array?.first)
            return (try require(ticket["id"].string), try require(ticket["shortCode"].string))
        }

        func scan(_ code: String, nonce: String, as user: TestUser? = nil) async throws -> ReadJSON {
            let body = #"{"code": "\#(code)", "gate": "North", "nonce": "\#(nonce)", "eventId": "\#(event)"}"#
            return try await send(.post, "/v1/check-ins", body, as: user).json
        }

        func names(matching search: String) async throws -> [String] {
            let items = try await world.get("/v1/events/\(event)/guests?q=\(search)").json["items"].array ?? []
            return items.map { $0["name"].string ?? "" }
        }

        func move(to place: String) async throws {
            let uri = "/v1/events/\(event)"
            let version = try require(try await world.get(uri).headers[.eTag])
            let body = #"{"location": "\#(place)"}"#
            try await expectEqual(
                world.client.send(.patch, uri, as: world.owner, ifMatch: version, body: body).status,
                200
            )
        }
    }

    @Test func erasureRemovesABuyerFromTheIndexOfTicketsThatWerePassedOn() async throws {
        try await Self.run { evening in
            let world = evening.world
            let platform = evening.world.server.platform
            let ticket = try await evening.ticket()
            _ = try await evening.ticket()
            let body = #"{"username": "\#(world.owner.username)"}"#
            try await expectEqual(world.post("/v1/tickets/\(ticket.id)/transfer", body, as: evening.ada).status, 200)
            try await world.runJobs()
            func words() throws -> Int {
                try world.server.backend.contents.count { try KeyReader($0.key).table == .extended(31) }
            }
            try await expectEqual(evening.names(matching: "ada").count, 2)
            try expectComparison(words(), >, 0)
            try await expectEqual(world.client.send(.delete, "/v1/users/\(evening.ada.id)").status, 204)
            try await world.runJobs(after: .seconds(60))
            try expectEqual(words(), 0)
            expect(try await Verification(platform.services.database).run().breaches.isEmpty)
        }
    }

    private static func run(_ script: @Sendable (Evening) async throws -> Void) async throws {
        try await CharityScene.run { world in
            let details = """
                {"name": "Soup, bread", "currency": "USD", "organizationId": "\(world.organization)", \
                "startsAt": "2031-09-20T16:00:00Z", "timeZone": "Europe/Berlin", "location": "Old Mill"}
                """
            let event = try await world.create("/v1/events", details)
            let type = try await world.create("/v1/events/\(event)/ticket-types", #"{"name": "Seat", "price": 0}"#)
            try await script(Evening(world: world, event: event, type: type, ada: world.client.user("ada")))
        }
    }

    /// Passes an attachment through a shell pipeline.
    private static func output(of pipeline: String, for part: MailPart) async throws -> String {
        let process = ChildProcess(memoryBytes: 2 << 30, seconds: 120, outputBytes: 1 << 20)
        let (status, output) = try await process.run(["sh", "-c", pipeline], input: part.content[...])
        expectEqual(status, 0, "\(pipeline)")
        return String(decoding: output, as: UTF8.self)
    }

    @Test func theMailHoldsACalendarFileAndAPDFWhoseCodeAdmits() async throws {
        try await Self.run { evening in
            let ticket = try await evening.ticket()
            let mail = try require(try await evening.world.mails("tickets", to: "ada").first)
            for text in ["Saturday 20 September 2031, 18:00 (Europe/Berlin)", "Old Mill", "/reservations/"] {
                expectContains(mail.firstText, text)
            }
            let calendar = try require(mail.attachedFiles.first { $0.mediaType == "text/calendar" })
            let entry = try await Self.output(of: "cat", for: calendar)
            expectContains(entry, "DTSTART:20310920T160000Z")
            expectContains(entry, #"SUMMARY:Soup\, bread"#)

            let pdf = try require(mail.attachedFiles.first { $0.isPDF })
            expect(try await Self.output(of: "pdftotext - -", for: pdf).contains(ticket.shortCode))
            let image = try await Self.output(
                of: "pdftoppm -r 80 -gray -jpeg -jpegopt quality=50 - | base64 -w0",
                for: pdf
            )
            let frames = "/v1/events/\(evening.event)/door/frames"
            let found = try await evening.send(.post, frames, #"{"image": "\#(image)"}"#)
            let code = try require(found.json["codes"].array?.first?.string, "\(found.text)")
            try await expectEqual(evening.scan(code, nonce: "1")["result"], .string("valid"))
            for rubbish in ["no picture", String(image.prefix(40))] {
                try await expectEqual(evening.send(.post, frames, #"{"image": "\#(rubbish)"}"#).status, 422)
            }
        }
    }

    @Test func requiredAnswersComeBeforeTheTicketsAndReachTheList() async throws {
        try await Self.run { evening in
            let uri = "/v1/events/\(evening.event)"
            let questions = """
                {"requiresNames": true, "questions": [{"label": "Meal", "kind": "choice", "choices": ["Fish", "Vegan"], \
                "required": true}, {"label": "Note"}]}
                """
            for _ in 0..<2 {
                let saved = try await evening.send(.put, uri + "/ticket-questions", questions).json
                expectEqual(saved["questions"].array?.map { $0["id"] }, [.int(1), .int(2)])
            }
            let held = try await evening.reserve(2)
            expectEqual(held["status"], .string("held"))
            let reservation = "/v1/reservations/\(try require(held["id"].string))"
            func pay(_ key: String) async throws -> APIResponse {
                let headers: HTTPFields = [.authorization: evening.ada.authorization, .idempotencyKey: key]
                return try await evening.world.client.send(.post, reservation + "/payment", headers, body: "{}")
            }
            func answer(_ meal: String) async throws -> APIResponse {
                let body = """
                    {"attendees": [{"name": "Zoë O’Neil", "answers": [{"questionId": 1, "answer": "\(meal)"}, \
                    {"questionId": 2, "answer": "=1+1"}]}, {"name": "Bo", "answers": [{"questionId": 1, "answer": "Fish"}]}]}
                    """
                return try await evening.send(.put, reservation + "/attendees", body, as: evening.ada)
            }
            try await expectEqual(pay("early").code, "attendees-missing")
            let wrong = try await answer("Beef")
            expectEqual(wrong.status, 422)
            expectContains(wrong.text, "/attendees/0/answers/0/answer")
            try await expectEqual(answer("vegan").status, 204)
            try await expectEqual(pay("late").json["tickets"].array?.first?["attendee"]["name"], .string("Zoë O’Neil"))

            try await expectEqual(evening.names(matching: ""), ["Zoë O’Neil", "Bo"])
            try await expectEqual(evening.names(matching: "o%27neil%20ZOE"), ["Zoë O’Neil"])
            let rows = try await evening.world.get(uri + "/guests/export").text.split(separator: "\r\n")
            try requireComparison(rows.count, ==, 3)
            expectSuffix(rows[0], ",Meal,Note,First name,Last name,Company,Unpaid,Staff note")
            expect(rows[1].hasPrefix("Zoë O’Neil,ada@example.org,") && rows[1].contains(",Vegan,'=1+1,Zoë,"))
        }
    }

    @Test func aRemovedQuestionKeepsItsAnswersInTheExport() async throws {
        try await Self.run { evening in
            let uri = "/v1/events/\(evening.event)"
            let ticket = try await evening.ticket().0
            _ = try await evening.send(.put, uri + "/ticket-questions", #"{"questions": [{"label": "Meal"}]}"#)
            let answers = #"{"answers": [{"questionId": 1, "answer": "Fish"}]}"#
            try await expectComparison(evening.send(.put, "/v1/tickets/\(ticket)/attendee", answers).status, <, 300)
            for (questions, title) in [("", "Meal (removed)"), (#"{"label": "meal"}"#, "meal")] {
                _ = try await evening.send(.put, uri + "/ticket-questions", #"{"questions": [\#(questions)]}"#)
                let rows = try await evening.world.get(uri + "/guests/export").text.split(separator: "\r\n")
                expectEqual(rows.first?.contains("Reservation,\(title),"), true)
                expectEqual(rows.last?.contains(",Fish,"), true)
            }
        }
    }

    @Test func aShortCodeAdmitsOnceUntilThatIsUndone() async throws {
        try await Self.run { evening in
            let (id, code) = try await evening.ticket()
            let wrong = String(code.dropLast()) + (code.hasSuffix("7") ? "8" : "7")
            try await expectEqual(evening.scan(wrong, nonce: "1")["result"], .string("unknown"))
            try await expectEqual(evening.scan(code, nonce: "2", as: evening.ada)["result"], .string("unknown"))
            let first = try await evening.scan(" " + code.lowercased().replacing("-", with: " "), nonce: "3")
            expectEqual(first["result"], .string("valid"))
            try await expectEqual(evening.scan(code, nonce: "4")["result"], .string("already-redeemed"))

            let checkIn = "/v1/tickets/\(id)/check-in"
            let undo = checkIn + "?usedAt=\(try require(first["at"].string))"
            try await expectEqual(evening.world.client.send(.delete, undo, as: evening.world.owner).status, 204)
            try await evening.world.runJobs(after: .seconds(5))
            let byName = try await evening.send(.put, checkIn, #"{"gate": "South", "nonce": "5"}"#)
            expectEqual(byName.json["result"], .string("valid"))
            // A late retry leaves the newer admission alone.
            try await expectEqual(evening.world.client.send(.delete, undo, as: evening.world.owner).status, 204)
            try await expectEqual(evening.scan(code, nonce: "6")["gate"], .string("South"))
        }
    }

    @Test func aTicketGoesToAnAddressWithANewCode() async throws {
        try await Self.run { evening in
            let (id, code) = try await evening.ticket()
            let transfer = "/v1/tickets/\(id)/transfer"
            try await expectEqual(
                evening.world.post(transfer, #"{"email": "a,b@example.org"}"#, as: evening.ada).status,
                422
            )
            let body = #"{"email": " Cleo@Example.org ", "name": "Cleo"}"#
            let passed = try await evening.world.post(transfer, body, as: evening.ada)
            expectEqual(passed.status, 200, "\(passed.text)")
            expectNotContains(passed.text, "Code")
            let mail = try require(try await evening.world.mails("ticket-received", to: "cleo").first)
            expect(mail.attachedFiles.contains { $0.isPDF })
            try await expectEqual(evening.world.notifications("ticket-passed-on", of: evening.ada).count, 1)
            try await expectEqual(evening.scan(code, nonce: "1")["reason"], .string("transferred"))
            try await expectEqual(evening.names(matching: "cleo%40example"), ["Cleo"])
        }
    }

    @Test func aComplimentaryTicketRevealsNoAccount() async throws {
        try await Self.run { evening in
            let body = """
                {"eventId": "\(evening.event)", "items": [{"ticketTypeId": "\(evening.type)", "quantity": 1}], \
                "complimentary": true, "userId": "\(evening.ada.id)"}
                """
            try await evening.world.create("/v1/reservations", body)
            try await expectEqual(evening.names(matching: ""), [""])
            try await expectEqual(evening.names(matching: "ada"), [])
        }
    }

    @Test func holdersHearOfANewPlaceOnceAndOfCorrectionsTogether() async throws {
        try await Self.run { evening in
            _ = try await evening.reserve(2)
            try await evening.move(to: "Town Hall")
            let mails = try await evening.world.mails("event-moved", to: "ada")
            expectEqual(mails.count, 1)
            expectAll(mails) { $0.firstText.contains("Town Hall") && $0.attachedFiles.count == 2 }
            for place in ["Barn", "Big Barn"] { try await evening.move(to: place) }
            try await expectEqual(evening.world.notifications("event-moved", of: evening.ada).count, 1)
            try await evening.world.runJobs(after: .seconds(601))
            try await expectEqual(evening.world.notifications("event-moved", of: evening.ada).count, 2)
        }
    }

    @Test func aCancellationNotifiesWaitlistedUsersAndHolders() async throws {
        try await Self.run { evening in
            let world = evening.world
            let uri = "/v1/events/\(evening.event)"
            let type = try await world.create(uri + "/ticket-types", #"{"name": "Box", "price": 100, "quantity": 1}"#)
            let place = #"{"ticketTypeId": "\#(type)", "quantity": 1}"#
            try await world.create(
                "/v1/reservations",
                #"{"eventId": "\#(evening.event)", "items": [\#(place)]}"#,
                as: evening.ada
            )
            let berta = try await world.client.user("berta")
            try await world.create(uri + "/waitlist", place, as: berta)
            try await expectEqual(world.post(uri + "/cancel", "{}").status, 200)
            for user in [evening.ada, berta] {
                try await expectEqual(world.notifications("cancelled-before-purchase", of: user).count, 1)
            }
        }
    }

    @Test func thePagesAskWarnAndNameTheTicketsNumber() async throws {
        try await Self.run { evening in
            let staff = try await evening.world.browser(evening.world.owner)
            let editor = try await staff.open("/organize/\(evening.event)/questions").form()
            let asked = ["names": "yes", "label0": "Meal", "choices0": "Fish\r\n Vegan \r\n", "required0": "yes"]
            expect(try await staff.send(editor, asked).text.contains("The questions are saved."))

            let guest = try await evening.world.browser(evening.ada)
            let held = try await guest.send(guest.open("/events/\(evening.event)").form())
            let refused = try await guest.send(held.form(), ["guest1-name": "Zoë"])
            expectEqual(refused.status, 422)
            expectContains(refused.text, "Please choose one of the answers.")
            let done = try await guest.send(refused.form(), ["guest1-answer1": "Vegan"])
            expectContains(done.text, "You have one ticket")
            expectContains(done.text, "Zoë")
            expect(try await staff.open("/organize/\(evening.event)/guests?q=zoe").text.contains("Vegan"))

            let number = try require(done.html.firstMatch(of: #/\/tickets\/([0-9]+)\//#)?.1)
            let address = "/events/\(evening.event)/door"
            let door = try await staff.open(address)
            expectContains(door.text, "The event is not today.")
            let found = try await staff.send(door.form(), ["code": "\(number.prefix(1)) \(number.dropFirst())"])
            expectContains(found.text, "This is the ticket’s number, not its code.")
            let admitted = try await staff.send(found.form(), ["admit": String(number)])
            expectContains(admitted.text, "Come in: Zoë.")
            let undo = try require(admitted.html.firstMatch(of: #/name="undo" value="([^"]*)"/#)?.1)
            expect(try await staff.send(admitted.form(), ["undo": String(undo)]).text.contains("Undone."))
        }
    }
}
