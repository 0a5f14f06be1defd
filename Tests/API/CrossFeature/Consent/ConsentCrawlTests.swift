import Domain
import DomainHarness
import HTTPTypes
import HummingbirdTesting
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport
@testable import APITickets

@Suite struct ConsentCrawlTests {
    @Test func anOrganizationLearnsNothingAboutAUserUntilTheyAccept() async throws {
        try await ConsentScene.run { scene in
            for kind in Invitation.Kind.allCases { try await scene.invite(kind) }
            // A case that Zelda shares as an invited owner, and one of her own.
            let question = #""subject": "Help", "text": "Hello""#
            try await scene.create("case", "/v1/support/cases", "{\(question), \(scene.owner)}")
            try await scene.create("case", "/v1/support/cases", "{\(question)}", as: scene.zelda)
            let before = try await ConsentCrawl(scene)
            expectEqual(before.found, [:])
            let expected: Set = [
                "webhook", "mail", "mail attachment", "/v1/users/me/export", "/support", "/support/cases/{case}",
                "/v1/support/cases/{case}",
            ]
            expectEqual(expected.subtracting(before.sources), [])

            try await scene.answerAll("accept")
            let after = try await ConsentCrawl(scene).found
            for source in [
                "/organizations/{organization}/team", "/dispatch/{organization}/helpers",
                "/v1/meetings/{meeting}/attendees", "/organize/{event}/guests", "query tickets", "query answers",
                "report csv", "report pdf", "guest search",
            ] {
                expectEqual(after[source]?.contains("quixote"), true, "\(source)")
            }
            expectEqual(after["/v1/events/{event}/guests/export"]?.contains("lamancha"), true)
        }
    }

    @Test func neitherDecliningNorAnOrganizersEntryIsConsent() async throws {
        try await ConsentScene.run { scene in
            for kind in Invitation.Kind.allCases { try await scene.invite(kind) }
            let ticket = try require(TicketID(scene["ticket"]))
            let mia = try require(UserID(scene.api.mia.id))
            _ = try await scene.api.server.platform.tickets.doors.admit(ticket, gate: "A", nonce: "1", by: mia)
            try await scene.answerAll("decline")
            let entry = "/v1/meetings/\(scene["meeting"])/attendees/\(scene["attendee"])/rsvp"
            try await scene.send(.put, entry, #"{"answer": "accepted"}"#)
            try await expectEqual(ConsentCrawl(scene).found, [:])
        }
    }
}
