import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport

@Suite struct ConsentTests {
    private static let accept = ConsentScene.invitations + "/accept"

    private static func guestNames(_ scene: ConsentScene) async throws -> [String] {
        try await scene.api.list("name", "/v1/events/\(scene["event"])/guests", as: scene.api.mia)
    }

    @Test func invitationsOfAllKindsAreListedInPagesAndOnlyTheirUserAnswersThem() async throws {
        try await ConsentScene.run { scene in
            for kind in Invitation.Kind.allCases { try await scene.invite(kind) }
            let client = scene.api.client
            let other = try await scene.api.client.user("otto")
            var kinds = [String]()
            var query = Optional("")
            while let cursor = query {
                let page = try await scene.api.get(ConsentScene.invitations + "?limit=1" + cursor, as: scene.zelda).json
                query = page["nextCursor"].string.map { "&cursor=" + $0 }
                for item in page["items"].array ?? [] {
                    let choice = ["kind": item["kind"].string ?? "", "id": item["id"].string ?? ""]
                    kinds.append(item["kind"].string ?? "")
                    try await expectEqual(client.post(Self.accept, strings: choice, as: other).status, 404)
                    _ = try await client.post(ConsentScene.invitations + "/decline", strings: choice, as: other)
                }
            }
            expectEqual(kinds, ["membership", "engagement", "meeting", "ticket", "ticket"])
            try await expectEqual(scene.openKinds(), kinds)
        }
    }

    @Test func aHelperIsToldThatAcceptingShowsTheirPosition() async throws {
        try await ConsentScene.run { scene in
            try await scene.invite(.engagement)
            let page = try await scene.browser(ConsentScene.username).open("/me/invitations")
            expectContains(page.text, "also shows where you are")
        }
    }

    @Test func aHiddenOrganizationAsksNobodyToAccept() async throws {
        try await ConsentScene.run { scene in
            for kind in [Invitation.Kind.membership, .ticket] { try await scene.invite(kind) }
            for (step, kinds) in [("/hide", []), ("/show", ["membership", "ticket", "ticket"])] {
                try await expectComparison(scene.api.client.send(.post, scene.api.organization + step).status, <, 300)
                try await scene.api.runJobs()
                try await expectEqual(scene.openKinds(), kinds)
            }
        }
    }

    @Test(arguments: ["accept", "decline"])
    func thePageAnswersAnInvitation(step: String) async throws {
        try await ConsentScene.run { scene in
            try await scene.invite(.membership)
            try await expectEqual(scene.api.list("consent", "/v1/organizations", as: scene.zelda), ["invited"])
            let browser = try await scene.browser(ConsentScene.username)
            let page = try await browser.open("/me/invitations")
            expectContains(page.text, "Helping Hands You were added to this team.")
            expect(try await browser.send(page.form(), ["step": step]).text.contains("You have no open invitations."))
            let left = try await scene.api.list("consent", "/v1/organizations", as: scene.zelda)
            expectEqual(left, step == "accept" ? ["accepted"] : [])
        }
    }

    @Test func aDeclinedTicketEndsOrReturnsToItsBuyer() async throws {
        try await ConsentScene.run { scene in
            try await scene.invite(.ticket)
            try await scene.answerAll("decline")
            try await expectEqual(scene.api.list("status", "/v1/users/me/tickets", as: scene.zelda), ["refunded"])
            try await expectEqual(scene.api.list("status", "/v1/users/me/tickets", as: scene.api.rita), ["valid"])
            try await expectEqual(Self.guestNames(scene), ["Name of rita"])
        }
    }

    @Test func acceptingATicketDoesNotBindItsNextHolder() async throws {
        try await ConsentScene.run { scene in
            try await scene.invite(.ticket)
            let api = scene.api
            let choice = ["kind": "ticket", "id": scene["ticket"]]
            try await expectEqual(api.client.post(Self.accept, strings: choice, as: scene.zelda).status, 204)
            try await expectEqual(Self.guestNames(scene), [ConsentScene.name])
            try await scene.pass(scene["ticket"], from: scene.zelda, to: "alan")
            try await expectEqual(Self.guestNames(scene), [])
        }
    }

    @Test func theAgeOfAnInvitedHolderIsNotCounted() async throws {
        try await ConsentScene.run { scene in
            let api = scene.api
            let event = scene["event"]
            api.server.platform.registry[ClusterSettings.self].set(.analyticsMinimumGroup, to: 5)
            let place = #"{"eventId": "\#(event)", "items": [{"ticketTypeId": "\#(scene["type"])", "quantity": 1}]}"#
            for number in 0..<4 {
                try await scene.send(.post, "/v1/reservations", place, as: api.client.user("buyer\(number)"))
            }
            try await scene.invite(.ticket)
            try await expectEqual(api.get("/v1/events/\(event)/analytics", as: api.mia).json["ages"].array, [])
            try await scene.answerAll("accept")
            try await expectEqual(api.get("/v1/events/\(event)/analytics", as: api.mia).json["ages"].array?.count, 1)
        }
    }

    /// The organization knows an address that it has typed. It must not learn whose it is.
    @Test func anAddressDoesNotTurnIntoAName() async throws {
        try await ConsentScene.run { scene in
            try await scene.invite(.engagement)
            let email = #""email": "\#(ConsentScene.email)""#
            try await scene.send(.post, scene.api.organization + "/invitations", #"{\#(email), "role": "member"}"#)
            try await scene.send(.post, "/v1/meetings/\(scene["meeting"])/attendees", #"{"attendees": [{\#(email)}]}"#)
            let items = #"[{"ticketTypeId": "\#(scene["type"])", "quantity": 1}]"#
            try await scene.create(
                "reservation",
                "/v1/reservations",
                #"{"eventId": "\#(scene["event"])", "items": \#(items)}"#
            )
            let ticket = try await scene.tickets(of: scene.api.mia)[0]
            try await scene.create("ticket", "/v1/tickets/\(ticket)/transfer", "{\(email)}")
            try await Self.recordCheque(from: #"{"name": "A donor", \#(email)}"#, &scene)
            let found = try await ConsentCrawl(scene).found
            expect(!found.isEmpty)
            expectEqual(found.filter { !$0.value.isSubset(of: ["windmill", "lamancha"]) }, [:])
        }
    }

    @Test func aContactsStatementIsClosedToAnAdmin() async throws {
        try await ConsentScene.run { scene in
            let api = scene.api
            try await Self.recordCheque(from: #"{"name": "Carl", "address": "1 Mill Lane"}"#, &scene)
            let donors = try await api.get(api.organization + "/donors", as: api.mia).json["items"].array
            let contact = try require(donors?.first?["donor"]["id"].string)
            let statement = "\(api.organization)/contacts/\(contact)/statement?year=2020"
            try await expectEqual(api.get(statement, as: api.mia).status, 200)
            try await expectEqual(api.client.send(.get, statement).status, 403)
        }
    }

    private static func recordCheque(from donor: String, _ scene: inout ConsentScene) async throws {
        let gift = """
            {"eventId": "\(scene["event"])", "amount": 500, "date": "2020-01-02", "method": "cheque", "donor": \(donor)}
            """
        try await scene.create("gift", scene.api.organization + "/offline-gifts", gift)
    }
}
