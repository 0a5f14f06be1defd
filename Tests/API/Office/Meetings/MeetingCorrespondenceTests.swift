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
    private static let guest = InvitationScene.guest

    @Test func aWrittenReplyReachesTheOrganizerOnce() async throws {
        try await InvitationScene.run { scene in
            let invitation = try await scene.newest("invited")
            let address = try require(invitation.text.firstMatch(of: #/Reply-To: <([^>]+)>/#)).1
            let token = invitation.token(after: "/rsvps/")
            let mail = "From: gus@home.example\r\nTo: \(address)\r\n\r\nIs there parking?\r\n> /rsvps/\(token)\r\n"
            for _ in 0..<2 { try await scene.client.deliverReply(mail) }
            let away = try await scene.client.deliver("Auto-Submitted: auto-replied\r\n" + mail + "Away")
            let supportCase = try require(away.json["caseId"].string, "\(away.text)")
            let thread = try await scene.client.send(.get, "/v1/support/cases/\(supportCase)/messages").text
            expectContains(thread, "Away")
            expectNotContains(thread, token)
            try await expectEqual(scene.items("messages").map { $0["from"].string }, ["gus@home.example"])
            let relayed = try await scene.newest("message", to: "olga@example.org").text
            expectContains(relayed, "> Is there parking?")
            expectContains(relayed, "Reply-To: <gus@home.example>")
            let page = try await scene.browser().open(scene.page + "/messages").text
            expectContains(page, "Is there parking?")
            expectNotContains(page + relayed, token)
            try await expectEqual(scene.client.send(.get, scene.path + "/messages", as: scene.ada).status, 404)
        }
    }

    @Test(arguments: [true, false])
    func repliesGoToTheContactAddressOnlyIfTheSiteReceivesNoMail(receivesMail: Bool) async throws {
        try await InvitationScene.run(receivesMail: receivesMail) { scene in
            let club = try await scene.client.post("/v1/organizations", strings: ["name": "Club"], as: scene.olga)
            let id = try require(club.json["id"].string)
            _ = try await scene.client.send(
                .put,
                "/v1/organizations/\(id)/profile",
                as: scene.olga,
                body: CharityScene.profile
            )
            let board = try await scene.another(#", "organizationId": "\#(id)""#)
            try await board.invite(#"{"email": "jo@example.org"}"#)
            let invitation = try await scene.newest("invited", to: "jo@example.org")
            let address = try require(invitation.text.firstMatch(of: #/Reply-To: <([^>]+)>/#)).1
            guard receivesMail else { return expectEqual(address, "help@river.example") }
            try await scene.client.deliverReply("From: jo@example.org\r\nTo: \(address)\r\n\r\nI will be late\r\n")
            try await expectEqual(board.items("messages").map { $0["text"].string }, ["I will be late"])
        }
    }

    @Test func notesWithAnswersReachTheOrganizer() async throws {
        try await InvitationScene.run { scene in
            try await scene.reply("DECLINED", to: scene.newest("invited"), more: #"COMMENT;LANGUAGE=en:Sorry\, away\n"#)
            let ada = try await scene.browser(of: scene.ada)
            _ = try await ada.send(ada.open(scene.page).form(), ["answer": "maybe", "note": "If I can"])
            try await expectEqual(scene.items("messages").map { $0["text"].string }, ["If I can", "Sorry, away"])
            try await expectEqual(scene.notices("message", of: scene.olga).count, 2)
        }
    }

    @Test func everyVisibleChangeIsAnnounced() async throws {
        try await InvitationScene.run { scene in
            let upload: HTTPFields = [.authorization: scene.olga.authorization, .contentType: "text/plain"]
            let file = try await scene.client.send(.post, "/v1/attachments?name=plan.txt", upload, body: "The plan")
            let changes = [
                (#""minutes": "Agreed""#, "minutes were"), (#""capacity": 5"#, "places was"),
                (#""attachmentIds": ["\#(file.json["id"].string ?? "")"]"#, "files were"),
                (#""agenda": "Budget""#, "agenda was"),
            ]
            for (member, words) in changes {
                for _ in 1...2 { try await scene.change("{\(member)}") }
                expect(try await scene.newest("changed").text.contains(words + " updated"))
            }
            try await expectEqual(scene.newest("changed").calendar.line("DESCRIPTION"), "DESCRIPTION:Budget")
            try await expectEqual(scene.notices("changed", of: scene.ada).count, changes.count)
        }
    }

    @Test func thoseWhoAcceptedAreAskedForFeedback() async throws {
        try await InvitationScene.run { first in
            let scene = try await first.another(start: "2025-06-15T00:00", #", "durationMinutes": 1440"#)
            try await scene.invite(#"{"username": "ada"}, {"email": "jo@example.org"}, {"email": "kim@example.org"}"#)
            try await scene.reply("ACCEPTED", to: scene.newest("invited", to: "jo@example.org"))
            try await scene.answer("accepted", as: scene.ada)
            _ = try await scene.client.send(.put, scene.path + "/feedback", as: scene.ada, body: #"{"rating": 5}"#)
            for _ in 1...2 { try await scene.site.advance(seconds: 86_400) }
            for (name, count) in [("jo", 1), ("kim", 0), ("ada", 0)] {
                try await expectEqual(scene.site.mails(to: name + "@example.org", "meeting-feedback").count, count)
            }
            let link = try require(
                try await scene.newest("feedback", to: "jo@example.org").text.firstMatch(of: #//rsvps/\S+/#)
            )
            expect(try await Browser(scene.client.client).open(String(link.0)).text.contains("How was it?"))
        }
    }

    @Test func aCancellationGivesItsReason() async throws {
        try await InvitationScene.run(#", "recurrence": "FREQ=WEEKLY""#) { scene in
            let olga = try await scene.browser()
            let editor = try await olga.open(scene.page + "/dates/2090-01-09T10:00/edit").form()
            expect(try await olga.send(editor, ["step": "cancel", "reason": "Snow"]).text.contains("cancelling Snow"))
            expect(try await scene.newest("cancelled").text.contains("> Snow"))
            let keyed: HTTPFields = [.authorization: scene.olga.authorization, .idempotencyKey: "k"]
            func cancel(_ reason: String) async throws -> APIResponse {
                try await scene.client.send(.post, scene.path + "/cancel", keyed, body: #"{"reason": "\#(reason)"}"#)
            }
            try await expectEqual(cancel("No hall").json["cancelReason"].string, "No hall")
            try await expectEqual(cancel("Another").code, "idempotency-key-reused")
            expect(try await scene.newest("cancelled").text.contains("> No hall"))
        }
    }

    @Test func anOrganizerEntersAnAnswer() async throws {
        try await InvitationScene.run(#", "capacity": 1"#) { scene in
            let olga = try await scene.browser()
            let ids = try await scene.items("attendees").compactMap { $0["id"].string }
            let form = try await olga.open(scene.page + "/attendees/\(ids[2])/answer").form()
            expect(try await olga.send(form, ["answer": "accepted"]).text.contains("Entered by an organizer"))
            expect(try await scene.newest("changed").text.contains("entered your answer"))
            let path = scene.path + "/attendees/\(ids[0])/rsvp"
            let accept = #"{"answer": "accepted"}"#
            try await expectEqual(scene.client.send(.put, path, as: scene.olga, body: accept).code, "full")
            try await expectEqual(scene.client.send(.put, path, as: scene.ada, body: accept).status, 403)
        }
    }

    @Test func calendarsFollowAChangeOfThisAndFollowingDates() async throws {
        try await InvitationScene.run(#", "recurrence": "FREQ=MONTHLY;BYDAY=1MO,3MO;COUNT=6""#) { scene in
            let olga = try await scene.browser()
            let invitation = try await scene.newest("invited")
            let form = try await olga.open(scene.page + "/dates/2090-01-16T10:00/following").form()
            for _ in 1...2 {
                expect(try await olga.send(form, ["start": "2090-01-16T10:30"]).text.contains("Previous date"))
            }
            expect(try await scene.newest("changed").calendar.all.contains("RRULE:FREQ=MONTHLY;BYDAY=1MO,3MO;COUNT=1"))
            expect(try await scene.newest("invited").calendar.all.contains("RRULE:FREQ=MONTHLY;BYDAY=1MO,3MO;COUNT=5"))
            let earlier = try await Browser(scene.client.client).open(
                "/rsvps/" + invitation.token(after: "/rsvps/") + "/dates"
            )
            expect(try await earlier.html.contains(scene.link().dropFirst("/v1".count)))

            var id = try await scene.client.send(.get, scene.path, as: scene.olga).json["nextId"].string ?? ""
            var tag = try await scene.client.send(.get, "/v1/meetings/" + id, as: scene.olga).headers[.eTag]
            func following(_ day: String) -> String { "/v1/meetings/\(id)/occurrences/2090-\(day)T10:30/following" }
            let third = try await scene.client.send(
                .patch,
                following("02-06"),
                as: scene.olga,
                ifMatch: tag,
                body: #"{"location": "Hall"}"#
            )
            expectEqual(third.json["previousId"].string, id)
            id = third.json["id"].string ?? ""
            tag = third.headers[.eTag]
            let ended = try await scene.client.send(.delete, following("03-06"), as: scene.olga, ifMatch: tag)
            expectEqual(ended.json["recurrence"].string, "FREQ=MONTHLY;BYDAY=1MO,3MO;COUNT=2")
        }
    }
}
