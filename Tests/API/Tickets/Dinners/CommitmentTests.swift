import Domain
import DomainHarness
import HTTPTypes
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct CommitmentTests {
    /// The guest Vera has a seat and paddle 101, and has promised 500 USD.
    private struct Raise: Sendable {
        let scene: DinnerScene
        let token: String
        let party: DinnerScene.Party
        private(set) var first = ""

        static func run(_ script: @Sendable (Raise, DinnerScene) async throws -> Void) async throws {
            try await DinnerScene.run { scene in
                let token = try await scene.base.visit()
                var raise = Raise(scene: scene, token: token, party: try await scene.buy(scene.seat, as: token))
                try await scene.must(.post, scene.event + "/paddles", "{}")
                raise.first = try require(try await raise.enter(50_000).json["id"].string)
                try await script(raise, scene)
            }
        }

        @discardableResult func enter(_ amount: Int) async throws -> APIResponse {
            let body = #"{"paddle": 101, "amount": \#(amount)}"#
            return try await scene.send(.post, scene.event + "/commitments", body, as: scene.clerk.accessToken)
        }

        func pay(_ amount: Int, by source: String = GuestScene.card) async throws -> APIResponse {
            try await scene.send(
                .post,
                party.path + "/commitments/payment",
                #"{"amount": \#(amount), "source": \#(source)}"#,
                as: token
            )
        }

        func cheque() async throws -> APIResponse {
            let body = #"{"commitmentIds": ["\#(first)"], "method": "cheque", "date": "2020-01-01"}"#
            return try await scene.send(.post, scene.event + "/commitment-payments", body)
        }

        func change(_ step: String, as token: String? = nil) async throws -> APIResponse {
            try await scene.send(.post, scene.event + "/commitments/\(first)/\(step)", as: token)
        }

        /// Returns the amounts received and promised.
        func screen() async throws -> [Int] {
            let screen = try await scene.get(scene.event + "/paddle-raise")
            return [screen["received"].int ?? -1, screen["promised"].int ?? -1]
        }

        func reminders() async throws -> Int {
            try await scene.base.mails().count { $0.contains("Gala-Notice: commitments-") }
        }
    }

    @Test func anEntryCountsOnceAndCanBeUndone() async throws {
        try await Raise.run { raise, scene in
            let again = try await raise.enter(50_000)
            expectEqual(again.status, 200)
            expectEqual(again.json["id"].string, raise.first)
            try await raise.enter(10_000)
            try await expectEqual(raise.screen(), [0, 60_000])
            try await expectEqual(raise.change("write-off", as: scene.clerk.accessToken).status, 404)
            for _ in 0..<2 { try await expectEqual(raise.change("undo", as: scene.clerk.accessToken).status, 200) }
            try await expectEqual(raise.screen(), [0, 10_000])
            try await expectEqual(raise.enter(50_000).status, 201)
            try await expectEqual(raise.change("write-off").json["status"].string, "written-off")
            try await expectEqual(raise.screen(), [0, 10_000])
        }
    }

    @Test func theScreenNamesAPartyOnlyWithItsConsent() async throws {
        try await Raise.run { raise, scene in
            let browser = Browser(scene.base.client.client)
            let consent = raise.party.path + "/commitments/consent"
            try await expectEqual(scene.send(.put, consent, #"{"showName": true}"#).status, 404)
            let page = try await browser.open("/causes/\(scene.id)/screen").text
            expectContains(page, "Promised by paddle 101")
            expectContains(page, "$500 promised")
            expectNotContains(page, "Vera")
            for isShown in [false, true] {
                try await scene.must(.put, consent, #"{"showName": \#(isShown)}"#, as: raise.token)
                try await expectEqual(
                    scene.must(.get, scene.event + "/paddle-raise").text.contains("Vera Verity"),
                    isShown
                )
            }
        }
    }

    @Test func oneCardGiftPaysAllThatTheGuestHasSeen() async throws {
        try await Raise.run { raise, scene in
            try await raise.enter(10_000)
            try await expectEqual(raise.pay(50_000).code, "commitments-changed")
            try await expectEqual(raise.pay(60_000, by: #"{"type": "card", "token": "tok_declined"}"#).status, 402)
            try await expectEqual(raise.screen(), [0, 60_000])
            let gift = try require(try await raise.pay(60_000).json["id"].string)
            try await expectEqual(raise.screen(), [60_000, 0])
            try await expectEqual(raise.pay(60_000).code, "commitments-changed")
            try await expectEqual(raise.change("undo").code, "illegal-transition")
            try await expectEqual(
                scene.must(.get, scene.event + "/commitments/export").text.ranges(of: ",paid,0,#\(gift),")
                    .count,
                2
            )

            try await scene.must(.post, "/v1/donations/\(gift)/refunds", "{}")
            try await scene.wait(hours: 2)
            try await expectEqual(raise.screen(), [0, 0])
            try await expectEqual(raise.reminders(), 0)
        }
    }

    @Test func aChequePaysOnceAndABouncedOneOpensTheCommitmentAgain() async throws {
        try await Raise.run { raise, scene in
            let gift = try require(try await raise.cheque().json["id"].string)
            try await expectEqual(raise.cheque().code, "already-paid")
            try await expectEqual(raise.screen(), [50_000, 0])
            try await expectEqual(scene.balance("undeposited"), 50_000)
            try await scene.must(.post, scene.organization + "/offline-gifts/\(gift)/void", "{}")
            try await expectEqual(raise.screen(), [0, 50_000])
        }
    }

    @Test func aChequeThatMovesToAnotherCauseOpensTheCommitmentAgain() async throws {
        try await Raise.run { raise, scene in
            let gift = try require(try await raise.cheque().json["id"].string)
            let owner = try require(scene.organization.split(separator: "/").last)
            let cause = try await scene.make(
                "/v1/events",
                #"{"name": "B", "currency": "USD", "organizationId": "\#(owner)"}"#
            )
            try await scene.must(
                .post,
                scene.organization + "/offline-gifts/\(gift)/cause",
                #"{"eventId": "\#(cause)"}"#
            )
            try await expectEqual(raise.screen(), [0, 50_000])
        }
    }

    @Test(arguments: ["undo", "cheque"]) func aCardThatIsUnderWayStillCounts(meanwhile: String) async throws {
        try await Raise.run { raise, scene in
            try await expectEqual(raise.pay(50_000, by: CheckoutScene.checkout).status, 202)
            try await expectEqual(raise.pay(50_000).code, "payment-in-progress")
            try await expectComparison((meanwhile == "undo" ? raise.change("undo") : raise.cheque()).status, <, 300)
            try await scene.base.runJobs()
            let session = try require(scene.base.world.sessions(at: scene.base.now).last)
            scene.base.world.pay(session: session.id, at: scene.base.now)
            try await scene.wait(hours: 1)
            let own = try await scene.get(raise.party.path + "/commitments", as: raise.token)
            expectEqual(own["commitments"].array?.map { $0["status"].string }, ["paid"])
            try await expectEqual(raise.screen(), [meanwhile == "undo" ? 50_000 : 100_000, 0])
        }
    }

    @Test func theLinkIsFollowedByTwoReminders() async throws {
        try await Raise.run { raise, scene in
            var counts: [Int] = []
            for hours in [0, 1, 168, 168, 168] {
                try await scene.wait(hours: hours)
                counts.append(try await raise.reminders())
            }
            expectEqual(counts, [0, 1, 2, 3, 3])
            let link = try require(try await scene.base.links("/guest/open", inMailsWith: "commitments-reminder").last)
            let browser = Browser(scene.base.client.client)
            _ = try await browser.send(browser.open("/guest/open?token=\(link)&page=commitments").form())
            expect(try await scene.base.payByCard(browser).text.contains("Thank you for your gift"))
            try await expectEqual(raise.screen(), [50_000, 0])
        }
    }

    @Test func aRefundedPartyAndABlockedClerkEnterNothing() async throws {
        try await Raise.run { raise, scene in
            try await scene.must(.post, raise.party.path + "/refunds", "{}")
            try await expectEqual(raise.enter(100).status, 422)
            try await scene.must(.post, "/v1/users/\(scene.clerk.id)/block", as: scene.base.client.token)
            try await expectComparison(raise.change("undo", as: scene.clerk.accessToken).status, >=, 400)
            try await expectEqual(raise.pay(50_000).status, 201)
        }
    }

    @Test func aGuestExportsTheirCommitmentsAndIsErased() async throws {
        try await Raise.run { raise, scene in
            try await scene.must(
                .put,
                raise.party.path + "/commitments/consent",
                #"{"showName": true}"#,
                as: raise.token
            )
            try await scene.add(
                "Vera Verity",
                scene.table,
                DinnerScene.cheque + #", "email": "\#(GuestScene.address)""#
            )
            let token = try await scene.base.token(of: scene.base.signInLink())
            expect(try await scene.must(.get, "/v1/guests/me/export", as: token).text.contains("\"\(raise.first)\""))
            try await scene.must(.delete, "/v1/guests/me", as: token)
            try await scene.wait(hours: 2)
            try await expectEqual(scene.base.tables(containing: "Vera Verity"), [PersonalDataScene.receiptsTable])
            try await expectEqual(raise.reminders(), 0)
            try await expectEqual(scene.items(scene.event + "/commitments").map { $0["paddle"].int }, [101])
        }
    }

    @Test func aBuyersConsentNeverNamesTheirGuest() async throws {
        try await Raise.run { raise, scene in
            let token = try await scene.base.token(of: scene.base.signInLink())
            try await scene.must(.put, raise.party.path + "/commitments/consent", #"{"showName": true}"#, as: token)
            let receiver = #"{"email": "pat@example.org", "name": "Pat Partner"}"#
            try await scene.must(.post, "/v1/tickets/\(raise.party.tickets[0])/transfer", receiver, as: token)
            try await scene.must(.delete, "/v1/guests/me", as: token)
            try await scene.wait(hours: 2)
            let latest = try await scene.get(scene.event + "/paddle-raise")["latest"].array
            expectEqual(latest?.count, 1)
            expectNil(latest?.first?["name"].string)
        }
    }
}
