import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import APISiteServices
@testable import APITestSupport

/// Consent, identity, ended rights, quotas and erasure in meetings. Every user's real name is "Buy now".
@Suite struct MeetingTrustTests {
    private static let guest = InvitationScene.guest
    private static let accept = #"{"answer": "accepted"}"#

    @Test func aNameIsShownOnlyAfterItsUserAccepts() async throws {
        try await InvitationScene.run { scene in
            let invited = try await scene.items("attendees")[0]
            expectEqual(invited["name"].string, "ada")
            try await scene.answer("rejected", as: scene.ada)
            try await expectEqual(scene.notices("answered", of: scene.olga), ["ada has declined: Board"])
            let path = scene.path + "/attendees/\(invited["id"].string ?? "")/rsvp"
            try await expectEqual(
                scene.client.send(.put, path, as: scene.olga, body: Self.accept).json["name"].string,
                "ada"
            )
            try await scene.answer("accepted", as: scene.ada)
            try await expectEqual(scene.items("attendees")[0]["name"].string, "Buy now")
        }
    }

    @Test(arguments: [false, true])
    func aUserAndTheirConfirmedAddressTakeOnePlace(acceptsFirst: Bool) async throws {
        try await InvitationScene.run { first in
            try await first.confirmAddress(of: first.ada)
            let scene = try await first.another(#", "capacity": 1"#)
            try await scene.invite(#"{"email": "Ada@example.org"}"#)
            try await expectEqual(scene.client.send(.get, scene.path, as: scene.ada).status, 200)
            try await expectEqual(scene.client.send(.get, "/v1/meetings", as: scene.ada).json["items"].array?.count, 2)
            try await expectNil(scene.items("attendees")[0]["userId"].string)
            let link = try await scene.link(of: "Ada@example.org")
            if acceptsFirst { _ = try await scene.client.send(.put, link, body: Self.accept) }
            try await scene.invite(#"{"username": "ada"}"#)
            try await expectEqual(scene.answer("accepted", as: scene.ada).status, 200)
            try await expectEqual(scene.client.send(.put, link, body: Self.accept).status, 200)
            try await scene.invite(#"{"username": "ada"}, {"email": "ada@example.org"}"#)
            try await expectEqual(scene.items("attendees").map { $0["answer"].string }, ["accepted"])
        }
    }

    @Test(arguments: [false, true], [false, true])
    func invitationsToAConfirmedAddressAreExportedAndErased(isClaimed: Bool, isMigrated: Bool) async throws {
        try await InvitationScene.run { scene in
            try await scene.reply("ACCEPTED", to: scene.newest("invited"), more: "COMMENT:With my dog")
            if isMigrated { try await scene.site.server.migrate("invited-address") }
            let gus = try await scene.client.signedUp("gus", email: Self.guest)
            try await expectEqual(scene.client.send(.get, scene.path, as: gus).status, 404)
            try await scene.confirmAddress(of: gus)
            if isClaimed { try await expectEqual(scene.answer("accepted", as: gus).json["userId"].string, gus.id) }
            expect(try await scene.client.send(.get, "/v1/users/me/export", as: gus).text.contains("With my dog"))
            _ = try await scene.client.send(.delete, "/v1/users/me", as: gus, body: #"{"password": "password of gus"}"#)
            try await expectEqual(scene.notices("answered", of: scene.olga), ["[deleted] has accepted: Board"])
            for text in [Self.guest, "With my dog"] {
                let rows = scene.site.server.backend.contents.filter { row in
                    guard case .bytes(let bytes) = row.entry.content else { return false }
                    return (row.key + bytes).firstRange(of: Array(text.utf8)) != nil
                }
                expectEqual(rows.map(\.key), [], "\(text)")
            }
        }
    }

    /// Grant `meeting-notices` ends with: block, hiding.
    /// Grant `meeting-links` ends with: block, hiding.
    /// Grant `calendar-feeds` ends with: block, hiding.
    @Test(arguments: ["block", "hide"])
    func aWithheldMeetingSendsOnlyItsCancellation(step: String) async throws {
        try await InvitationScene.run { first in
            let scene = try await first.another(start: "2025-06-20T10:00", #", "agenda": "Cheap pills""#)
            try await scene.invite(#"{"username": "ada"}, {"email": "jo@example.org"}"#)
            let link = try await scene.link(of: "jo@example.org")
            let url = try await scene.client.send(.post, "/v1/users/me/calendar", as: scene.ada).json["url"].string
            let subject = step == "block" ? "/v1/users/" + scene.olga.id : scene.path
            try await expectEqual(scene.client.send(.post, subject + "/" + step).status, 204)
            for path in [link, link + "/calendar.ics", scene.path] {
                try await expectEqual(scene.client.send(.get, path, as: scene.ada).status, 404)
            }
            let feed = try await scene.client.send(.get, CalendarFeedTests.path(of: url))
            expectEqual(feed.status, 200)
            expectNotContains(feed.text, "Outing")
            try await scene.site.advance(seconds: 4 * 86_400)
            let admin: HTTPFields = [.authorization: "Bearer " + (try await scene.site.server.adminToken())]
            try await expectEqual(
                scene.client.send(.post, scene.path + "/cancel", admin).json["status"].string,
                "cancelled"
            )
            let mails = try await scene.site.mails(to: "jo@example.org")
            expectEqual(mails.map(\.kind), ["meeting-invited", "meeting-cancelled"])
            expectEqual(mails.map { $0.calendar.all.contains("DESCRIPTION:Cheap pills") }, [true, false])
        }
    }

    @Test func aBlockedUserCannotAnswerByLinkOrMail() async throws {
        try await InvitationScene.run { scene in
            let address = InvitationScene.adasAddress
            let link = try await scene.link(of: address)
            let mail = try await scene.newest("invited", to: address)
            try await expectEqual(scene.client.send(.post, "/v1/users/\(scene.ada.id)/block").status, 204)
            try await expectEqual(scene.client.send(.put, link, body: Self.accept).status, 404)
            try await scene.reply("ACCEPTED", to: mail)
            try await expectEqual(scene.items("attendees")[0]["answer"].string, "invited")
        }
    }

    @Test func anAdminModeratesAMeetingFromItsLink() async throws {
        try await InvitationScene.run { scene in
            let user = "/v1/users/" + scene.ada.id
            let tag = try require(try await scene.client.send(.get, user).headers[.eTag])
            let roles = #"{"roles": ["donor", "admin"]}"#
            try await expectEqual(scene.client.send(.put, user + "/roles", [.ifMatch: tag], body: roles).status, 200)
            try await scene.site.advance(seconds: 2)
            let admin = try await scene.browser(of: scene.ada)
            let link = try await scene.link()
            for (step, status, words) in [
                ("hide", 404, "Hidden by an admin"), ("show", 200, "Hide it"), ("cancel", 200, "Cancelled"),
            ] {
                let form = try await admin.open("/console/meetings?q=" + link).form("/console" + scene.page)
                expect(try await admin.send(form, ["step": step]).text.contains(words))
                try await expectEqual(scene.client.send(.get, link).status, status)
            }
            expect(try await admin.open("/console/meetings?q=nothing").text.contains("No meeting matches"))
        }
    }

    /// Grant `meeting-answer-notices` ends with: removal.
    @Test func messagesForARemovedCreatorGoToAnOwner() async throws {
        try await InvitationScene.run { scene in
            let club = try await scene.client.post("/v1/organizations", strings: ["name": "Club"], as: scene.ada)
            let id = try require(club.json["id"].string)
            let member = "/v1/organizations/\(id)/members/\(scene.olga.id)"
            _ = try await scene.client.send(.put, member, as: scene.ada, body: #"{"role": "manager"}"#)
            try await scene.another(#", "organizationId": "\#(id)""#).invite(#"{"email": "jo@example.org"}"#)
            let invitation = try await scene.newest("invited", to: "jo@example.org")
            try await expectEqual(scene.client.send(.delete, member, as: scene.ada).status, 204)
            try await scene.reply("ACCEPTED", to: invitation, more: "COMMENT:Gladly")
            for kind in ["answered", "message"] { try await expectEqual(scene.notices(kind, of: scene.olga), []) }
            try await expectEqual(scene.notices("message", of: scene.ada), ["Message: Outing"])
            expect(try await !scene.client.send(.get, "/v1/users/me/export", as: scene.olga).text.contains("Outing"))
        }
    }

    @Test func filesOfAllMeetingsShareTheirUploadersQuota() async throws {
        try await InvitationScene.run { scene in
            scene.site.server.platform.registry[ClusterSettings.self].set(.confirmedStorageQuota, to: 1)
            func upload() async throws -> APIResponse {
                let headers: HTTPFields = [.authorization: scene.olga.authorization, .contentType: "text/plain"]
                return try await scene.client.send(
                    .post,
                    "/v1/attachments?name=a.txt",
                    headers,
                    body: String(repeating: "a", count: 600_000)
                )
            }
            let id = try require(try await upload().json["id"].string)
            try await scene.change(#"{"attachmentIds": ["\#(id)"]}"#)
            try await expectEqual(upload().code, "storage-quota-exceeded")
            try await scene.change(#"{"attachmentIds": []}"#)
            try await scene.site.advance(seconds: 1)
            try await expectEqual(upload().status, 201)
        }
    }
}
