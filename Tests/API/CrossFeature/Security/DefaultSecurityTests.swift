import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport

/// A site with a live key, on which nobody has made a setting for security.
@Suite struct DefaultSecurityTests {
    @Test func oneAdminCannotPayHerselfOut() async throws {
        try await StaffScene.run(.live) { scene in
            let ada = try await scene.establishedAdmin("ada").user
            let organization = try await scene.must(#"POST /organizations {"name": "Water"}"#, as: ada)
            let cause = #"{"name": "A", "currency": "USD", "organizationId": "\#(organization)"}"#
            let event = try await scene.must("POST /events \(cause)", as: ada)
            try await scene.fund(event, as: ada)
            let approval = "POST /payouts/\(try await scene.payout(from: event, to: "Hers", as: ada))/approve"
            let overriding = approval + #" {"override": true}"#

            let second = try await scene.client.user("second")
            try await scene.promote(second, by: ada)
            let withPassword = try await scene.signIn(second).user
            try await expectEqual(scene.send(overriding, as: withPassword).code, "forbidden")
            try await scene.enroll(withPassword)
            let withFactor = try await scene.signIn(second).user
            try await expectEqual(scene.send(overriding, as: withFactor).code, "waiting-period")
            try await expectEqual(scene.send(overriding).code, "second-factor-needed")

            let berta = try await scene.establishedAdmin("berta").user
            try await expectEqual(scene.send(approval, as: berta).code, "override-needed")
        }
    }

    @Test func anOperatorApprovesNoPayoutOnThePageOrThroughTheRoute() async throws {
        try await StaffScene.run(.live) { scene in
            let olga = try await scene.client.user("olga")
            let event = try await scene.must(#"POST /events {"name": "A", "currency": "USD"}"#, as: olga)
            try await scene.fund(event, as: olga)
            let payout = try await scene.payout(from: event, as: olga)

            let response = try await scene.send(#"POST /payouts/\#(payout)/approve {"override": true}"#)
            expectEqual(response.code, "second-factor-needed")

            let browser = Browser(scene.client.client)
            _ = try await browser.send(browser.open("/sign-in").form(), ["username": "admin", "password": "secret"])
            let form = try await browser.open("/console/payouts/\(payout)").form()
            let page = try await browser.send(form, ["step": "approve", "override": "on"])
            expectEqual(page.status, 403)
            expectContains(page.text, "second factor")
            try await expectEqual(scene.send("GET /payouts/\(payout)").json["status"].string, "requested")
        }
    }

    @Test func anOldSessionChangesNoBankAccountAndItsKeyEndsWithIt() async throws {
        try await StaffScene.run(.live) { scene in
            let user = try await scene.client.user("olga")
            let organization = try await scene.must(#"POST /organizations {"name": "Water"}"#, as: user)
            try await scene.enroll(user)
            scene.wait(minutes: 24 * 60)
            let olga = try await scene.signIn(user).user
            let key = try await scene.client.apiKey(of: organization, APIKeyScope.ofOrganizations, as: olga)
            scene.wait(minutes: 120)
            let change = #"PUT /organizations/\#(organization)/bank-account {"bankAccount": "Theirs"}"#
            try await expectEqual(scene.send(change, as: olga).code, "recent-login-needed")

            try await scene.must("DELETE /users/\(olga.id)/sessions")
            let donors = try await scene.client.send(.get, "/v1/organizations/\(organization)/donors.csv", key.headers)
            expectEqual(donors.status, 403)
        }
    }

    @Test func aLiveLedgerRequiresTheFactorOnANodeWithoutItsKey() async throws {
        try await StaffScene.run(.live) { scene in
            try await scene.site.server.platform.payments.ledger.requireMatchingMode()
            let services = scene.site.server.platform.services
            let node = Platform(
                services,
                gateway: SandboxGateway(),
                organizers: Organizations(services),
                outside: NoTransport()
            )
            // A node does this before it serves requests.
            try await node.payments.ledger.adoptEarlierData()
            expect(node.policy.requiresAdminSecondFactor)
            expect(node.policy.listsApprovedOnly)
            expect(node.payments.recipientsBearFees)
        }
    }
}
