import Domain
import DomainHarness
import HTTPTypes
import HummingbirdTesting
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport
@testable import DomainAccounts

/// Consent to a membership, and the end of access with a membership or a session.
@Suite(.timeLimit(.minutes(5))) struct MembershipGuardTests {
    /// Olga creates an organization and adds Dora. Returns its path.
    private static func organization(_ site: SiteScene, doraAs role: String) async throws -> String {
        let path =
            "/v1/organizations/" + (try await site.make("/v1/organizations", #"{"name": "Water"}"#, as: site.olga))
        let added = try await site.client.send(
            .put,
            "\(path)/members/\(site.dora.id)",
            as: site.olga,
            body: #"{"role": "\#(role)"}"#
        )
        expectEqual(added.status, 200)
        return path
    }

    @Test(arguments: ["nothing", "reads", "event", "webhook", "member", "payout", "refund", "earlier release"])
    func anOwnerLeavesOnlyAfterTheirSuccessorHasActed(action: String) async throws {
        try await SiteScene.run { site async throws in
            let client = site.client
            let dora = site.dora
            let path = try await Self.organization(site, doraAs: "owner")
            switch action {
            case "earlier release":
                // Below feature level 3, a membership did not store who had added it.
                let id = try require(OrganizationID(String(path.split(separator: "/")[2])))
                let user = try require(UserID(dora.id))
                _ = try await site.server.platform.services.database.transact { txn in
                    let added = try require(try await txn.membership(of: user, in: id))
                    var member = added
                    member.addedBy = nil
                    try await txn.save(member, replacing: added)
                }
            case "reads": try await expectEqual(client.send(.get, path + "/webhooks", as: dora).status, 200)
            case "event":
                let id = path.split(separator: "/")[2]
                _ = try await site.make(
                    "/v1/events",
                    #"{"name": "A", "currency": "USD", "organizationId": "\#(id)"}"#,
                    as: dora
                )
            case "webhook": _ = try await site.make(path + "/webhooks", #"{"url": "https://example.org/a"}"#, as: dora)
            case "payout", "refund":
                let draft = #"{"name": "A", "currency": "USD", "organizationId": "\#(path.split(separator: "/")[2])"}"#
                let event = try await site.make("/v1/events", draft, as: site.olga)
                let topUp = #"{"amount": 5, "currency": "USD", "source": "tok_ok"}"#
                _ = try await site.make("/v1/wallet/top-ups", topUp, as: site.olga)
                let gift = #"{"allocations": [{"eventId": "\#(event)", "amount": 5}], "currency": "USD", "#
                let donation = try await site.make(
                    "/v1/donations",
                    gift + #""source": {"type": "wallet"}}"#,
                    as: site.olga
                )
                let payout = #"{"from": "gifts", "amount": 5, "bankAccount": "Ours"}"#
                let request =
                    action == "payout"
                    ? ("/v1/events/\(event)/payouts", payout) : ("/v1/donations/\(donation)/refunds", "{}")
                _ = try await site.make(request.0, request.1, as: dora)
            default: break
            }
            let remover = action == "member" ? dora : site.olga
            let hasActed = !["nothing", "reads"].contains(action)
            let removal = try await client.send(.delete, "\(path)/members/\(site.olga.id)", as: remover)
            expectEqual(removal.status, hasActed ? 204 : 409)
            let left = try await client.send(.delete, "\(path)/members/\(dora.id)", as: dora)
            expectEqual(left.status, hasActed ? 409 : 204)
            let remaining = hasActed ? dora : site.olga
            try await expectEqual(client.send(.delete, "\(path)/members/\(remaining.id)").code, "last-owner")
        }
    }

    @Test func aComplimentaryTicketDoesNotRevealItsHoldersName() async throws {
        try await SiteScene.run { site async throws in
            let given = try await site.reserve(
                as: site.olga,
                more: #", "complimentary": true, "userId": "\#(site.dora.id)""#
            )
            let browser = try await site.browser(site.olga)
            for page in ["", "/sales", "/sales/\(given.json["id"].string ?? "")"] {
                let text = try await browser.open("/organize/\(site.event)" + page).text
                expectContains(text, "Invited guest", "\(page)")
                expectNotContains(text, "Name of dora", "\(page)")
            }
            try await expectEqual(site.reserve(as: site.dora).status, 201)
            expect(try await browser.open("/organize/\(site.event)/sales").text.contains("Name of dora"))
        }
    }

    @Test(arguments: [true, false]) func aFormerManagersWebhooksArePausedAndOwnersAreNotified(
        isRemoved: Bool
    ) async throws {
        let outside = RecordingTransport()
        try await SiteScene.run(outside: outside) { site async throws in
            let client = site.client
            let olga = site.olga
            let path = try await Self.organization(site, doraAs: "manager")
            let hers =
                "/v1/webhooks/"
                + (try await site.make(path + "/webhooks", #"{"url": "https://example.org/dora"}"#, as: site.dora))
            let own =
                "/v1/webhooks/"
                + (try await site.make(path + "/webhooks", #"{"url": "https://example.org/olga"}"#, as: olga))
            let kinds = try await site.notifications(of: olga)
            expectEqual(kinds.count { $0 == "manager-added" }, 1)
            expectEqual(kinds.count { $0 == "webhook-added" }, 2)
            expect(try await !site.notifications(of: site.dora).contains("webhook-added"))
            // These requests are already queued when she loses her role.
            for webhook in [hers, own] {
                try await expectEqual(client.send(.post, webhook + "/test", as: olga).status, 202)
            }
            let member = "\(path)/members/\(site.dora.id)"
            _ = try await client.send(
                isRemoved ? .delete : .put,
                member,
                as: olga,
                body: isRemoved ? nil : #"{"role": "member"}"#
            )
            try await expectEqual(site.notifications(of: olga).count { $0 == "webhook-paused" }, 1)
            expectEqual(outside.posts.withLockedValue { $0.map(\.url) }, ["https://example.org/olga"])
            let paused = try await client.send(.get, hers, as: olga)
            expectEqual(paused.json["status"].string, "disabled")
            expect(paused.json["pausedAt"].string != nil)
            let enabled = try await client.send(
                .patch,
                hers,
                as: olga,
                ifMatch: paused.headers[.eTag],
                body: #"{"status": "active"}"#
            )
            expectEqual(enabled.status, 200)
            expectNil(enabled.json["pausedAt"].string)
            _ = try await client.send(.post, hers + "/test", as: olga)
            try await site.runJobs()
            expectEqual(outside.posts.withLockedValue { $0.last?.url }, "https://example.org/dora")
        }
    }
}
