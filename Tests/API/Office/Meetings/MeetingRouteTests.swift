import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

/// The model's clock starts on Sunday, 15 June 2025.
@Suite struct MeetingRouteTests {
    private static func create(
        _ members: String,
        _ client: TestServer.Client,
        as user: TestUser
    ) async throws -> APIResponse {
        let body = #"{"name": "Board", "timeZone": "Europe/Berlin", \#(members)}"#
        return try await client.send(.post, "/v1/meetings", as: user, body: body)
    }

    @Test func routesReachOtherPartsUnlessTheScopeIsOnePart() async throws {
        try await MailScene().test { client in
            let ada = try await client.user("ada")
            let created = try await Self.create(
                #""start": "2025-10-21T10:00", "recurrence": "FREQ=WEEKLY""#,
                client,
                as: ada
            )
            let first = try require(created.headers[.location])
            let following = first + "/occurrences/2025-10-28T10:00/following"
            let split = try await client.send(
                .patch,
                following,
                as: ada,
                ifMatch: created.headers[.eTag],
                body: #"{"location": "Hall"}"#
            )
            let later = "/v1/meetings/" + (try require(split.json["id"].string))
            for (query, count) in [("?scope=part", 0), ("", 1)] {
                let guest = #"{"attendees": [{"email": "gus@example.org"}]}"#
                try await expectEqual(
                    client.send(.post, first + "/attendees" + query, as: ada, body: guest).status,
                    200
                )
                try await expectEqual(
                    client.send(.get, later + "/attendees", as: ada).json["items"].array?.count,
                    count
                )
            }
            for (step, isHidden) in [("/hide", true), ("/show", false)] {
                try await expectEqual(client.send(.post, first + step).status, 204)
                try await expectEqual(client.send(.get, later, as: ada).json["hidden"], .bool(isHidden))
            }
            for (query, status) in [("?scope=part", "scheduled"), ("", "cancelled")] {
                try await expectEqual(client.send(.post, first + "/cancel" + query, as: ada).status, 200)
                try await expectEqual(client.send(.get, later, as: ada).json["status"].string, status)
            }
        }
    }

    @Test func aSeriesIsCreatedChangedAndCancelled() async throws {
        try await MailScene().test { client in
            let ada = try await client.user("ada")
            let members = #""start": "2025-10-21T10:00", "recurrence": "FREQ=WEEKLY;COUNT=3", "agenda": "a\r\n\tb\n""#
            let created = try await Self.create(members, client, as: ada)
            let uri = try require(created.headers[.location], "\(created.text)")
            let expected: [String: ReadJSON] = [
                "status": .string("scheduled"), "startsAt": .string("2025-10-21T08:00:00.000Z"), "sequence": .int(0),
                "durationMinutes": .int(60), "reminderMinutes": .int(1_440), "organizationId": .string(ada.id),
                "agenda": .string("a\n    b"),
            ]
            for (name, value) in expected { expectEqual(created.json[name], value) }

            let one = uri + "/occurrences/2025-10-28T10%3A00"
            let move = #"{"start": "2025-10-29T09:30", "location": "Hall"}"#
            try await expectEqual(client.send(.patch, one, as: ada, body: move).status, 428)
            let moved = try await client.send(.patch, one, as: ada, ifMatch: created.headers[.eTag], body: move)
            expectEqual(moved.json["occurrence"].string, "2025-10-28T10:00", "\(moved.text)")
            try await expectEqual(client.send(.get, uri, as: ada).headers[.eTag], moved.headers[.eTag])
            try await expectEqual(
                client.send(.patch, uri, as: ada, ifMatch: created.headers[.eTag], body: "{}").status,
                412
            )
            let listed = try await client.send(.get, uri + "/occurrences?from=2025-10-22T00:00:00Z", as: ada)
            let starts = listed.json["items"].array?.compactMap { $0["startsAt"].string }
            expectEqual(starts, ["2025-10-29T08:30:00.000Z", "2025-11-04T09:00:00.000Z"])
            try await expectEqual(client.send(.get, uri + "/occurrences/2025-10-29T09:30", as: ada).status, 404)

            try await expectEqual(
                client.patchCurrent(uri, #"{"reminderMinutes": null}"#, as: ada).json["reminderMinutes"],
                .null
            )
            try await expectEqual(client.send(.post, uri + "/archive", as: ada).code, "illegal-transition")
            for _ in 0..<2 {
                try await expectEqual(client.send(.post, uri + "/cancel", as: ada).json["sequence"].int, 2)
            }
            try await expectEqual(client.send(.post, uri + "/archive", as: ada).json["status"].string, "archived")
            try await expectEqual(client.patchCurrent(uri, #"{"minutes": "Late"}"#, as: ada).code, "archived")
            let found = try await client.send(.get, "/v1/meetings?status=archived&q=board", as: ada)
            expectEqual(found.json["items"].array?.count, 1)

            for rule in ["FREQ=HOURLY", "FREQ=WEEKLY;BYDAY=FR", ""] {
                let refused = try await Self.create(
                    #""start": "2025-10-21T10:00", "recurrence": "\#(rule)""#,
                    client,
                    as: ada
                )
                expectEqual(refused.status, 422, "\(refused.text)")
                expectEqual(refused.code, "unsupported-recurrence", "\(refused.text)")
            }
            let offset = try await Self.create(#""start": "2025-10-21T10:00:00Z""#, client, as: ada)
            expectEqual(offset.json["errors"].array?.first?["pointer"].string, "/start")
        }
    }

    @Test func usersAndGuestsAnswerAndGiveFeedback() async throws {
        let site = try await MailScene()
        try await site.test { client in
            let ada = try await client.user("ada")
            let berta = try await client.user("berta")
            // It has begun, and lasts for a day.
            let members = #""start": "2025-06-15T12:00", "durationMinutes": 1440, "capacity": 1"#
            let created = try await Self.create(members, client, as: ada)
            let uri = try require(created.headers[.location])
            let people = #"{"attendees": [{"username": "berta"}, {"email": "gus@example.org", "name": "Gus"}]}"#
            let keyed: HTTPFields = [.authorization: ada.authorization, .idempotencyKey: "k"]
            let invited = try await client.send(.post, uri + "/attendees", keyed, body: people)
            let items = try require(invited.json["items"].array, "\(invited.text)")
            expectEqual(items.map { $0["name"].string }, ["berta", "Gus"])
            let replay = try await client.send(.post, uri + "/attendees", keyed, body: people)
            expectEqual(replay.text, invited.text)
            expectEqual(replay.headers[.idempotentReplayed], "true")
            let other = #"{"attendees": [{"username": "ada"}]}"#
            try await expectEqual(
                client.send(.post, uri + "/attendees", keyed, body: other).code,
                "idempotency-key-reused"
            )

            let link = "/v1/rsvps/" + (try await site.invitationToken(of: "gus@example.org"))
            let accept: String = #"{"answer": "accepted"}"#
            let nobody: HTTPFields = [.authorization: ""]
            try await expectEqual(client.send(.get, link, nobody).json["meeting"]["name"].string, "Board")
            try await expectEqual(client.send(.put, String(link.dropLast(2)), nobody, body: accept).status, 404)
            try await expectEqual(client.send(.put, link, nobody, body: accept).json["answer"].string, "accepted")
            try await expectEqual(client.send(.put, uri + "/rsvp", as: berta, body: accept).code, "full")
            try await expectEqual(client.send(.get, uri, as: berta).headers[.eTag], created.headers[.eTag])
            try await expectEqual(client.send(.get, uri + "/attendees", as: berta).status, 404)
            try await expectEqual(client.send(.post, uri + "/cancel", as: berta).status, 403)

            try await expectEqual(client.send(.put, link + "/feedback", nobody, body: #"{"rating": 5}"#).status, 200)
            let gus = try require(items[1]["id"].string)
            try await expectEqual(client.send(.delete, uri + "/attendees/" + gus, as: ada).status, 204)
            try await expectEqual(client.send(.get, link, nobody).status, 404)
            try await expectEqual(client.send(.put, uri + "/rsvp", as: berta, body: accept).status, 200)
            let rating = #"{"rating": 4, "comment": "Short"}"#
            try await expectEqual(client.send(.put, uri + "/feedback", as: berta, body: rating).status, 200)
            let feedback = try await client.send(.get, uri + "/feedback", as: ada)
            expectEqual(feedback.json["count"].int, 2)
            expectEqual(feedback.json["average"], .fraction(4.5))
            expectNotContains(feedback.text, "berta")
            expectNotContains(feedback.text, berta.id)

            let export = try await client.send(.get, "/v1/users/me/export", as: berta).json["meetingInvitations"]
            expectEqual(export.array?.first?["feedback"].array?.first?["comment"].string, "Short")
        }
    }

    @Test func filesAreForTheReadersOfTheirMeeting() async throws {
        let site = try await MailScene()
        try await site.test { client in
            let ada = try await client.user("ada")
            let berta = try await client.user("berta")
            let upload: HTTPFields = [.authorization: ada.authorization, .contentType: "text/plain"]
            var files: [String] = []
            for _ in 0..<2 {
                let stored = try await client.send(.post, "/v1/attachments?name=plan.txt", upload, body: "The plan")
                files.append(try require(stored.json["id"].string))
            }
            let members = #""start": "2025-10-21T10:00", "attachmentIds": ["\#(files[0])"]"#
            try await expectEqual(Self.create(members, client, as: berta).status, 422)
            let uri = try require(try await Self.create(members, client, as: ada).headers[.location])
            let file = "/v1/attachments/" + files[0]
            try await expectEqual(client.send(.get, file, as: berta).status, 404)
            let people = #"{"attendees": [{"username": "berta"}, {"email": "gus@example.org"}]}"#
            _ = try await client.send(.post, uri + "/attendees", as: ada, body: people)
            try await expectEqual(client.send(.get, file, as: berta).text, "The plan")

            let guest = Browser(client.client)
            let token = try await site.invitationToken(of: "gus@example.org")
            expect(try await guest.open("/rsvps/\(token)").html.contains("/rsvps/\(token)/files/\(files[0])"))
            try await expectEqual(guest.open("/rsvps/\(token)/files/\(files[0])").html, "The plan")
            try await expectEqual(guest.open("/rsvps/\(token)/files/\(files[1])").status, 404)

            try await client.patchCurrent(uri, #"{"attachmentIds": []}"#, as: ada)
            try await expectEqual(client.send(.get, file, as: ada).status, 404)
        }
    }
}

extension MailScene {
    /// Returns the token in the link of the newest invitation to an address.
    func invitationToken(of address: String) async throws -> String {
        let mail = try require(try await mails(to: address, "meeting-invited").last)
        return String(try require(mail.text.firstMatch(of: #//rsvps/([a-z0-9]+)/#), "\(mail.text)").1)
    }
}
