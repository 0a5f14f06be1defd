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
    private static let guest = InvitationSite.guest
    private static let accept = #"{"answer": "accepted"}"#

    private static func indexAddresses(_ world: InvitationSite) async throws {
        let database = world.site.server.platform.services.database
        try await Backfills(database, capabilities: [MeetingsCapability.self]).complete()
    }

    @Test func aNameIsShownOnlyAfterItsUserAccepts() async throws {
        try await InvitationSite.test { world in
            let invited = try await world.items("attendees")[0]
            expectEqual(invited["name"].string, "ada")
            try await world.answer("rejected", as: world.ada)
            try await expectEqual(world.notices("answered", of: world.olga), ["ada has declined: Board"])
            let path = world.path + "/attendees/\(invited["id"].string ?? "")/rsvp"
            try await expectEqual(
                world.client.send(.put, path, as: world.olga, body: Self.accept).json["name"].string,
                "ada"
            )
            try await world.answer("accepted", as: world.ada)
            try await expectEqual(world.items("attendees")[0]["name"].string, "Buy now")
        }
    }

    @Test(arguments: [false, true])
    func aUserAndTheirConfirmedAddressTakeOnePlace(acceptsFirst: Bool) async throws {
        try await InvitationSite.test { first in
            try await Self.indexAddresses(first)
            try await first.confirmAddress(of: first.ada)
            let world = try await first.another(#", "capacity": 1"#)
            try await world.invite(#"{"email": "Ada@example.org"}"#)
            try await expectEqual(world.client.send(.get, world.path, as: world.ada).status, 200)
            try await expectEqual(world.client.send(.get, "/v1/meetings", as: world.ada).json["items"].array?.count, 2)
            try await expectNil(world.items("attendees")[0]["userId"].string)
            let link = try await world.link(of: "Ada@example.org")
            if acceptsFirst { _ = try await world.client.send(.put, link, body: Self.accept) }
            try await world.invite(#"{"username": "ada"}"#)
            try await expectEqual(world.answer("accepted", as: world.ada).status, 200)
            try await expectEqual(world.client.send(.put, link, body: Self.accept).status, 200)
            try await world.invite(#"{"username": "ada"}, {"email": "ada@example.org"}"#)
            try await expectEqual(world.items("attendees").map { $0["answer"].string }, ["accepted"])
        }
    }

    @Test(arguments: [false, true])
    func invitationsToAConfirmedAddressAreExportedAndErased(isClaimed: Bool) async throws {
        try await InvitationSite.test { world in
            try await world.reply("ACCEPTED", to: world.newest("invited"), more: "COMMENT:With my dog")
            try await Self.indexAddresses(world)
            let gus = try await world.client.signedUp("gus", email: Self.guest)
            try await expectEqual(world.client.send(.get, world.path, as: gus).status, 404)
            try await world.confirmAddress(of: gus)
            if isClaimed { try await expectEqual(world.answer("accepted", as: gus).json["userId"].string, gus.id) }
            expect(try await world.client.send(.get, "/v1/users/me/export", as: gus).text.contains("With my dog"))
            _ = try await world.client.send(.delete, "/v1/users/me", as: gus, body: #"{"password": "password of gus"}"#)
            try await expectEqual(world.notices("answered", of: world.olga), ["[deleted] has accepted: Board"])
            for text in [Self.guest, "With my dog"] {
                let rows = world.site.server.backend.contents.filter { row in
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
        try await InvitationSite.test { first in
            let world = try await first.another(start: "2025-06-20T10:00", #", "agenda": "Cheap pills""#)
            try await world.invite(#"{"username": "ada"}, {"email": "jo@example.org"}"#)
            let link = try await world.link(of: "jo@example.org")
            let url = try await world.client.send(.post, "/v1/users/me/calendar", as: world.ada).json["url"].string
            let subject = step == "block" ? "/v1/users/" + world.olga.id : world.path
            try await expectEqual(world.client.send(.post, subject + "/" + step).status, 204)
            for path in [link, link + "/calendar.ics", world.path] {
                try await expectEqual(world.client.send(.get, path, as: world.ada).status, 404)
            }
            let feed = try await world.client.send(.get, CalendarFeedTests.path(of: url))
            expectEqual(feed.status, 200)
            expectNotContains(feed.text, "Outing")
            try await world.site.advance(seconds: 4 * 86_400)
            let admin: HTTPFields = [.authorization: "Bearer " + (try await world.site.server.adminToken())]
            try await expectEqual(
                world.client.send(.post, world.path + "/cancel", admin).json["status"].string,
                "cancelled"
            )
            let mails = try await world.site.mails(to: "jo@example.org")
            expectEqual(mails.map(\.kind), ["meeting-invited", "meeting-cancelled"])
            expectEqual(mails.map { $0.calendar.all.contains("DESCRIPTION:Cheap pills") }, [true, false])
        }
    }

    @Test func aBlockedUserCannotAnswerByLinkOrMail() async throws {
        try await InvitationSite.test { world in
            let address = InvitationSite.adasAddress
            let link = try await world.link(of: address)
            let mail = try await world.newest("invited", to: address)
            try await expectEqual(world.client.send(.post, "/v1/users/\(world.ada.id)/block").status, 204)
            try await expectEqual(world.client.send(.put, link, body: Self.accept).status, 404)
            try await world.reply("ACCEPTED", to: mail)
            try await expectEqual(world.items("attendees")[0]["answer"].string, "invited")
        }
    }

    @Test func anAdminModeratesAMeetingFromItsLink() async throws {
        try await InvitationSite.test { world in
            let user = "/v1/users/" + world.ada.id
            let tag = try require(try await world.client.send(.get, user).headers[.eTag])
            let roles = #"{"roles": ["donor", "admin"]}"#
            try await expectEqual(world.client.send(.put, user + "/roles", [.ifMatch: tag], body: roles).status, 200)
            try await world.site.advance(seconds: 2)
            let admin = try await world.browser(of: world.ada)
            let link = try await world.link()
            for (step, status, words) in [
                ("hide", 404, "Hidden by an admin"), ("show", 200, "Hide it"), ("cancel", 200, "Cancelled"),
            ] {
                let form = try await admin.open("/console/meetings?q=" + link).form("/console" + world.page)
                expect(try await admin.send(form, ["step": step]).text.contains(words))
                try await expectEqual(world.client.send(.get, link).status, status)
            }
            expect(try await admin.open("/console/meetings?q=nothing").text.contains("No meeting matches"))
        }
    }

    /// Grant `meeting-answer-notices` ends with: removal.
    @Test func messagesForARemovedCreatorGoToAnOwner() async throws {
        try await InvitationSite.test { world in
            let club = try await world.client.post("/v1/organizations", strings: ["name": "Club"], as: world.ada)
            let id = try require(club.json["id"].string)
            let member = "/v1/organizations/\(id)/members/\(world.olga.id)"
            _ = try await world.client.send(.put, member, as: world.ada, body: #"{"role": "manager"}"#)
            try await world.another(#", "organizationId": "\#(id)""#).invite(#"{"email": "jo@example.org"}"#)
            let invitation = try await world.newest("invited", to: "jo@example.org")
            try await expectEqual(world.client.send(.delete, member, as: world.ada).status, 204)
            try await world.reply("ACCEPTED", to: invitation, more: "COMMENT:Gladly")
            for kind in ["answered", "message"] { try await expectEqual(world.notices(kind, of: world.olga), []) }
            try await expectEqual(world.notices("message", of: world.ada), ["Message: Outing"])
            expect(try await !world.client.send(.get, "/v1/users/me/export", as: world.olga).text.contains("Outing"))
        }
    }

    @Test func filesOfAllMeetingsShareTheirUploadersQuota() async throws {
        try await InvitationSite.test { world in
            world.site.server.platform.registry[ClusterSettings.self].set(.confirmedStorageQuota, to: 1)
            func upload() async throws -> APIResponse {
                let headers: HTTPFields = [.authorization: world.olga.authorization, .contentType: "text/plain"]
                return try await world.client.send(
                    .post,
                    "/v1/attachments?name=a.txt",
                    headers,
                    body: String(repeating: "a", count: 600_000)
                )
            }
            let id = try require(try await upload().json["id"].string)
            try await world.change(#"{"attachmentIds": ["\#(id)"]}"#)
            try await expectEqual(upload().code, "storage-quota-exceeded")
            try await world.change(#"{"attachmentIds": []}"#)
            try await world.site.advance(seconds: 1)
            try await expectEqual(upload().status, 201)
        }
    }
}
