import Domain
import HTTPTypes
import KVStore
import TestAssertions
import Testing

@testable import APIOffice
@testable import APIRequestHandling
@testable import APITestSupport

/// What attendees and organizers learn from each other. The model's clock starts on Sunday, 15 June 2025.
@Suite struct MeetingCorrespondenceTests {
    private static let guest = InvitationSite.guest

    @Test func aWrittenReplyReachesTheOrganizerOnce() async throws {
        try await InvitationSite.test { world in
            let invitation = try await world.newest("invited")
            let address = try require(invitation.text.firstMatch(of: #/Reply-To: <([^>]+)>/#)).1
            let token = invitation.token(after: "/rsvps/")
            let mail = "From: gus@home.example\r\nTo: \(address)\r\n\r\nIs there parking?\r\n> /rsvps/\(token)\r\n"
            for body in [mail, mail, "Auto-Submitted: auto-replied\r\n" + mail + "Away"] {
                let time = WallClock.now() / 1_000 + 290
                let signature = BodySignature.value(for: Array(body.utf8), secret: TestServer.inboundSecret, at: time)
                let headers: HTTPFields = [
                    .authorization: "", .contentType: "message/rfc822", .galaSignature: signature,
                ]
                try await expectEqual(
                    world.client.send(.post, "/v1/inbound", headers, body: body).text,
                    #"{"result":"ignored"}"#
                )
            }
            try await expectEqual(world.items("messages").map { $0["from"].string }, ["gus@home.example"])
            let relayed = try await world.newest("message", to: "olga@example.org").text
            expectContains(relayed, "> Is there parking?")
            expectContains(relayed, "Reply-To: <gus@home.example>")
            let page = try await world.browser().open(world.page + "/messages").text
            expectContains(page, "Is there parking?")
            expectNotContains(page + relayed, token)
            try await expectEqual(world.client.send(.get, world.path + "/messages", as: world.ada).status, 404)
        }
    }

    @Test(arguments: [true, false])
    func repliesGoToTheContactAddressOnlyIfTheSiteReceivesNoMail(receivesMail: Bool) async throws {
        try await InvitationSite.test(receivesMail: receivesMail) { world in
            let club = try await world.client.post("/v1/organizations", strings: ["name": "Club"], as: world.olga)
            let id = try require(club.json["id"].string)
            _ = try await world.client.send(
                .put,
                "/v1/organizations/\(id)/profile",
                as: world.olga,
                body: CharityWorld.profile
            )
            let board = try await world.another(#", "organizationId": "\#(id)""#)
            try await board.invite(#"{"email": "jo@example.org"}"#)
            let invitation = try await world.newest("invited", to: "jo@example.org")
            let address = try require(invitation.text.firstMatch(of: #/Reply-To: <([^>]+)>/#)).1
            guard receivesMail else { return expectEqual(address, "help@river.example") }
            try await world.client.deliverReply("From: jo@example.org\r\nTo: \(address)\r\n\r\nI will be late\r\n")
            try await expectEqual(board.items("messages").map { $0["text"].string }, ["I will be late"])
        }
    }

    @Test func notesWithAnswersReachTheOrganizer() async throws {
        try await InvitationSite.test { world in
            try await world.reply("DECLINED", to: world.newest("invited"), more: #"COMMENT;LANGUAGE=en:Sorry\, away\n"#)
            let ada = try await world.browser(of: world.ada)
            _ = try await ada.send(ada.open(world.page).form(), ["answer": "maybe", "note": "If I can"])
            try await expectEqual(world.items("messages").map { $0["text"].string }, ["If I can", "Sorry, away"])
            try await expectEqual(world.notices("message", of: world.olga).count, 2)
        }
    }

    @Test func everyVisibleChangeIsAnnounced() async throws {
        try await InvitationSite.test { world in
            let upload: HTTPFields = [.authorization: world.olga.authorization, .contentType: "text/plain"]
            let file = try await world.client.send(.post, "/v1/attachments?name=plan.txt", upload, body: "The plan")
            let changes = [
                (#""minutes": "Agreed""#, "minutes were"), (#""capacity": 5"#, "places was"),
                (#""attachmentIds": ["\#(file.json["id"].string ?? "")"]"#, "files were"),
                (#""agenda": "Budget""#, "agenda was"),
            ]
            for (member, words) in changes {
                for _ in 1...2 { try await world.change("{\(member)}") }
                expect(try await world.newest("changed").text.contains(words + " updated"))
            }
            try await expectEqual(world.newest("changed").calendar.line("DESCRIPTION"), "DESCRIPTION:Budget")
            try await expectEqual(world.notices("changed", of: world.ada).count, changes.count)
        }
    }

    @Test func thoseWhoAcceptedAreAskedForFeedback() async throws {
        try await InvitationSite.test { first in
            let world = try await first.another(start: "2025-06-15T00:00", #", "durationMinutes": 1440"#)
            try await world.invite(#"{"username": "ada"}, {"email": "jo@example.org"}, {"email": "kim@example.org"}"#)
            try await world.reply("ACCEPTED", to: world.newest("invited", to: "jo@example.org"))
            try await world.answer("accepted", as: world.ada)
            _ = try await world.client.send(.put, world.path + "/feedback", as: world.ada, body: #"{"rating": 5}"#)
            for _ in 1...2 { try await world.site.advance(seconds: 86_400) }
            for (name, count) in [("jo", 1), ("kim", 0), ("ada", 0)] {
                try await expectEqual(world.site.mails(to: name + "@example.org", "meeting-feedback").count, count)
            }
            let link = try require(
                try await world.newest("feedback", to: "jo@example.org").text.firstMatch(of: #//rsvps/\S+/#)
            )
            expect(try await Browser(world.client.client).open(String(link.0)).text.contains("How was it?"))
        }
    }

    @Test func aCancellationGivesItsReason() async throws {
        try await InvitationSite.test(#", "recurrence": "FREQ=WEEKLY""#) { world in
            let olga = try await world.browser()
            let editor = try await olga.open(world.page + "/dates/2090-01-09T10:00/edit").form()
            expect(try await olga.send(editor, ["step": "cancel", "reason": "Snow"]).text.contains("cancelling Snow"))
            expect(try await world.newest("cancelled").text.contains("> Snow"))
            let keyed: HTTPFields = [.authorization: world.olga.authorization, .idempotencyKey: "k"]
            func cancel(_ reason: String) async throws -> APIResponse {
                try await world.client.send(.post, world.path + "/cancel", keyed, body: #"{"reason": "\#(reason)"}"#)
            }
            try await expectEqual(cancel("No hall").json["cancelReason"].string, "No hall")
            try await expectEqual(cancel("Another").code, "idempotency-key-reused")
            expect(try await world.newest("cancelled").text.contains("> No hall"))
        }
    }

    @Test func anOrganizerEntersAnAnswer() async throws {
        try await InvitationSite.test(#", "capacity": 1"#) { world in
            let olga = try await world.browser()
            let ids = try await world.items("attendees").compactMap { $0["id"].string }
            let form = try await olga.open(world.page + "/attendees/\(ids[2])/answer").form()
            expect(try await olga.send(form, ["answer": "accepted"]).text.contains("Entered by an organizer"))
            expect(try await world.newest("changed").text.contains("entered your answer"))
            let path = world.path + "/attendees/\(ids[0])/rsvp"
            let accept = #"{"answer": "accepted"}"#
            try await expectEqual(world.client.send(.put, path, as: world.olga, body: accept).code, "full")
            try await expectEqual(world.client.send(.put, path, as: world.ada, body: accept).status, 403)
        }
    }

    @Test func calendarsFollowAChangeOfThisAndFollowingDates() async throws {
        try await InvitationSite.test(#", "recurrence": "FREQ=MONTHLY;BYDAY=1MO,3MO;COUNT=6""#) { world in
            let olga = try await world.browser()
            let invitation = try await world.newest("invited")
            let form = try await olga.open(world.page + "/dates/2090-01-16T10:00/following").form()
            for _ in 1...2 {
                expect(try await olga.send(form, ["start": "2090-01-16T10:30"]).text.contains("Previous date"))
            }
            expect(try await world.newest("changed").calendar.all.contains("RRULE:FREQ=MONTHLY;BYDAY=1MO,3MO;COUNT=1"))
            expect(try await world.newest("invited").calendar.all.contains("RRULE:FREQ=MONTHLY;BYDAY=1MO,3MO;COUNT=5"))
            let earlier = try await Browser(world.client.client).open(
                "/rsvps/" + invitation.token(after: "/rsvps/") + "/dates"
            )
            expect(try await earlier.html.contains(world.link().dropFirst("/v1".count)))

            var id = try await world.client.send(.get, world.path, as: world.olga).json["nextId"].string ?? ""
            var tag = try await world.client.send(.get, "/v1/meetings/" + id, as: world.olga).headers[.eTag]
            func following(_ day: String) -> String { "/v1/meetings/\(id)/occurrences/2090-\(day)T10:30/following" }
            let third = try await world.client.send(
                .patch,
                following("02-06"),
                as: world.olga,
                ifMatch: tag,
                body: #"{"location": "Hall"}"#
            )
            expectEqual(third.json["previousId"].string, id)
            id = third.json["id"].string ?? ""
            tag = third.headers[.eTag]
            let ended = try await world.client.send(.delete, following("03-06"), as: world.olga, ifMatch: tag)
            expectEqual(ended.json["recurrence"].string, "FREQ=MONTHLY;BYDAY=1MO,3MO;COUNT=2")
        }
    }
}
