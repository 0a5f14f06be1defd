import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport

@Suite struct OrganizerPositionTests {
    @Test func anOrganizerIsErasedOnlyAfterTheEventAndThePayoutKeepsItsPayee() async throws {
        try await GuestScene.run { scene in
            let organizer = scene.organizer.accessToken
            let admin = scene.client.token
            let end = scene.server.platform.services.now.advanced(by: .seconds(120))
            try await scene.patch("/v1/events/\(scene.event)", #"{"endsAt": "\#(end)"}"#, organizer)
            try await scene.buySeat(scene.visit(), from: GuestScene.card)
            let payout = try await scene.closeAndPayOutSales(overrides: true)
            let erase = "/v1/users/\(scene.organizer.id)"
            try await expectEqual(scene.send(.delete, erase, admin).code, "unfulfilled-sales")
            try await scene.patch("/v1/events/\(scene.event)", #"{"endsAt": null}"#, organizer)
            try await expectEqual(scene.send(.delete, erase, admin).code, "unfulfilled-sales")

            scene.server.backend.advance(by: .seconds(121))
            try await expectEqual(scene.send(.delete, erase, admin).status, 204)
            let kept = try await scene.send(.get, payout, admin).json
            expectEqual(kept["requestedByName"].string, "olga")
            expectEqual(kept["bankAccount"].string, "DE02 1203")
        }
    }

    @Test func flaggedMoneyDoesNotCoverARefundToACard() async throws {
        try await GuestScene.run { scene in
            let buyer = try await scene.client.user("bert").accessToken
            let other = try await scene.client.user("carl").accessToken
            let wallet = #"{"type": "wallet"}"#
            _ = try await scene.make(
                "/v1/wallet/top-ups",
                #"{"amount": 1200, "currency": "USD", "source": "tok_ok"}"#,
                buyer
            )
            try await scene.buySeat(buyer, from: wallet)
            _ = try await scene.closeAndPayOutSales(overrides: false)
            _ = try await scene.send(.post, "/v1/events/\(scene.event)/cancel", scene.organizer.accessToken)
            try await scene.runJobs()

            let cause = try await scene.make("/v1/events", #"{"name": "A roof", "currency": "USD"}"#, other)
            func give(_ source: String, _ token: String) async throws -> String {
                try await scene.make(
                    "/v1/donations",
                    scene.gift(1_200, source).replacing(scene.event, with: cause),
                    token
                )
            }
            let refunds = "/v1/donations/\(try await give(GuestScene.card, other))/refunds"
            _ = try await scene.payOut("gifts", of: cause, other, overrides: false)
            _ = try await give(wallet, buyer)
            try await expectEqual(scene.send(.post, refunds, other, "{}").code, "insufficient-funds")
            _ = try await give(GuestScene.card, buyer)
            try await expectEqual(scene.send(.post, refunds, other, "{}").status, 201)
        }
    }

    @Test func anErasureRemovesTheTextsOfPersonalEventsAndKeepsTheirSlugsTaken() async throws {
        try await GuestScene.run { scene in
            let token = scene.organizer.accessToken
            let event = "/v1/events/\(scene.event)"
            try await scene.patch(event, #"{"slug": "quixote-slug"}"#, token)
            _ = try await scene.make(event + "/ticket-types", #"{"name": "quixote-type", "price": 0}"#, token)
            _ = try await scene.make(event + "/pledges", #"{"sponsor": "quixote-sponsor", "limit": 100}"#, token)
            let gift = #"""
                {"eventId": "\#(scene.event)", "amount": 500, "date": "1970-01-01", "method": "cash",
                 "note": "quixote-note", "reference": "quixote-reference"}
                """#
            _ = try await scene.make("/v1/organizations/\(scene.organizer.id)/offline-gifts", gift, token)
            try await scene.runJobs()
            let export = try await scene.send(.get, "/v1/users/me/export", token).json
            for (section, member) in [
                ("ticketTypes", "name"), ("matchingPledges", "sponsor"), ("offlineGifts", "note"),
            ] {
                expectEqual(export[section].array?.last?[member].string?.hasPrefix("quixote"), true, "\(section)")
            }

            try await expectEqual(
                scene.send(.delete, "/v1/users/\(scene.organizer.id)", scene.client.token).status,
                204
            )
            try await scene.runJobs()
            try await expectEqual(scene.tables(containing: "quixote"), [])
            let copy = #"{"name": "A well", "currency": "USD", "slug": "quixote-slug"}"#
            let refusal = try await scene.send(.post, "/v1/events", scene.client.user("carl").accessToken, copy)
            expectEqual(refusal.json["errors"].array?.first?["code"].string, "taken", "\(refusal.text)")
        }
    }
}

extension GuestScene {
    fileprivate func closeAndPayOutSales(overrides: Bool) async throws -> String {
        _ = try await send(.post, "/v1/events/\(event)/close", organizer.accessToken)
        return try await payOut("sales", of: event, organizer.accessToken, overrides: overrides)
    }

    /// Pays out the price of a seat, and returns the payout's path.
    fileprivate func payOut(_ fund: String, of event: String, _ token: String, overrides: Bool) async throws -> String {
        let order = #"{"from": "\#(fund)", "amount": 1200, "bankAccount": "DE02 1203"}"#
        let path = "/v1/payouts/" + (try await make("/v1/events/\(event)/payouts", order, token))
        _ = try await send(.post, path + "/approve", client.token, #"{"override": \#(overrides)}"#)
        let paid = try await send(.post, path + "/pay", client.token, #"{"bankReference": "B-1"}"#)
        try requireComparison(paid.status, ==, 200, "\(paid.text)")
        return path
    }
}
