import Domain
import DomainHarness
import HTTPTypes
import HummingbirdTesting
import TestAssertions
import Testing

@testable import API
@testable import APIPositions
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport

/// The 19 steps from a user's position to their feedback, in order and over HTTP.
@Suite struct DispatchJourneyTests {
    @Test func aRequestIsMatchedTrackedWorkedPaidAndRated() async throws {
        try await DispatchScene.run(.live, sandbox: SandboxWorld()) { api in
            let bea = try await api.client.user("bea")
            try await api.engage(bea, at: 5_000)
            let order = try await allot(api, to: bea)
            try await work(on: order, api, by: bea)
            try await pay(order, api, to: bea)
            try await close(order, api, of: bea)
        }
    }

    private func report(_ latitude: String, of user: TestUser, _ api: DispatchScene) async throws {
        try await api.runJobs(after: .seconds(2))
        let now = api.server.platform.positions.now
        let body = #"{"latitude": \#(latitude), "longitude": 8, "accuracyMeters": 5, "at": "\#(now)"}"#
        try await requireComparison(
            api.client.send(.put, "/v1/users/me/position", as: user, body: body).status,
            ==,
            204
        )
    }

    private func allot(_ api: DispatchScene, to bea: TestUser) async throws -> String {
        let service = try await api.service(DispatchScene.prices + #", "taxBasisPoints": 810"#)

        // Step 1: the user and the associates report their positions.
        try await report("47", of: api.rita, api)
        try await report("47.002", of: api.alan, api)
        try await report("47.02", of: bea, api)
        let nearby = try await api.get("/v1/services?latitude=47&longitude=8", as: api.rita).json["items"].array
        expectEqual(nearby?.map { $0["free"].int }, [2], "step 1")

        // Step 2: the request is offered to one associate at a time, each with 45 seconds to accept.
        let request = try await api.request(service)
        try await expectEqual(api.me(api.alan)["offer"]["status"].string, "open", "step 2")
        try await expectEqual(api.me(bea)["offer"], .null, "step 2")
        try await api.runJobs(after: .seconds(46))
        try await expectEqual(api.me(api.alan)["offer"], .null, "step 2")

        // Step 3: an acceptance completes the allotment.
        let accepted = try await api.post(api.offer(to: bea) + "/accept", as: bea).json
        let matched = try await api.get(request, as: api.rita).json
        expectEqual(matched["status"].string, "matched", "step 3")

        // Step 4: the order has an id, and the data of both parties.
        expectEqual(accepted["id"], matched["orderId"], "step 4")
        expectEqual(accepted["requester"]["name"].string, "Name of rita", "step 4")
        expectEqual(accepted["associate"]["userId"].string, bea.id, "step 4")

        // Step 5: it is stored among the organization's orders.
        let id = try require(accepted["id"].string)
        try await expectEqual(api.list("id", api.organization + "/orders?list=ongoing", as: api.mia), [id], "step 5")
        return "/v1/orders/" + id
    }

    private func work(on order: String, _ api: DispatchScene, by bea: TestUser) async throws {
        // Step 6: the positions are available while the order is ongoing.
        try await OrderFeed.with(order, as: bea, api) { feed async throws in
            try await expectEqual(feed.next("order")["status"].string, "accepted", "step 6")
            try await expectEqual(feed.next("position")["userId"].string, api.rita.id, "step 6")
        }
        try await OrderFeed.with(order, as: api.rita, api) { feed async throws in
            // Step 7: the user follows the associate's way.
            let code = try await feed.next("order")["code"].string ?? ""
            try await expectEqual(feed.next("position")["arrivalMinutes"].int, 7, "step 7")
            try await report("47.001", of: bea, api)
            try await expectEqual(feed.next("position")["latitude"], .fraction(47.001), "step 7")

            // Step 8: the associate arrives and starts the work.
            try await expectEqual(api.post(order + "/arrive", as: bea).status, 200, "step 8")
            try await expectEqual(api.post(order + "/start", as: bea, #"{"code": "\#(code)"}"#).status, 200, "step 8")

            // Step 9: the order's state follows, and the user is notified.
            for status in ["arrived", "started"] {
                try await expectEqual(feed.next("order")["status"].string, status, "step 9")
            }
            try await expectEqual(api.notices(of: api.rita).last, "order-started", "step 9")

            // Step 10: either party stops the work.
            try await api.runJobs(after: .seconds(1_170))
            try await expectEqual(api.post(order + "/stop", as: api.rita).status, 200, "step 10")

            // Step 11: the order has its end and duration, and tracking is over.
            let ended = try await feed.next("order")
            expectEqual(ended["outcome"].string, "completed", "step 11")
            expectEqual(ended["minutes"].int, 20, "step 11")
            try await expectNil(feed.next(), "step 11")
        }
    }

    private func pay(_ order: String, _ api: DispatchScene, to bea: TestUser) async throws {
        // Step 12: the bill follows from the time and the service's prices.
        let bill = try await api.get(order, as: bea).json["bill"]
        expectEqual(["time", "tax", "total", "commission"].map { bill[$0].int }, [1_000, 162, 2_162, 300], "step 12")

        // Step 13: both parties get it.
        for user in [api.rita, bea] { try await expectEqual(api.notices(of: user).last, "order-bill", "step 13") }

        // Step 14: the user pays through the gateway, with a tip.
        let body = #"{"source": {"type": "card", "token": "tok_ok"}, "tip": 200}"#
        let paid = try await api.post(order + "/payment", as: api.rita, body)
        try requireComparison(paid.status, ==, 200, "step 14: \(paid.text)")

        // Step 15: the invoice names the amount and the way it was paid.
        let invoice = try await api.get("/v1/invoices/\(paid.json["invoiceId"].string ?? "")", as: api.rita).json
        expectEqual(invoice["paidBy"].string, "card", "step 15")
        expectEqual(invoice["bill"]["total"].int, 2_362, "step 15")
    }

    private func close(_ order: String, _ api: DispatchScene, of bea: TestUser) async throws {
        // Step 16: the order is closed.
        let closed = try await api.get(order, as: api.rita).json
        expectEqual(closed["status"].string, "closed", "step 16")

        // Step 17: the associate is available for the next request.
        try await report("47", of: bea, api)
        try await api.request(closed["serviceId"].string ?? "", by: api.mia)
        expectComparison(closed["releasedAt"], !=, .null, "step 17")
        try await expectComparison(api.me(bea)["offer"], !=, .null, "step 17")

        // Step 18: both parties are notified, and asked for feedback.
        for user in [api.rita, bea] { expect(try await api.notices(of: user).contains("order-closed"), "step 18") }

        // Step 19: feedback comes from the app and from a social network, and reaches the profiles.
        try await api.post(order + "/feedback", as: api.rita, #"{"rating": 5, "comment": "Lovely"}"#)
        try await api.post(order + "/feedback", as: bea, #"{"rating": 4}"#)
        _ = try await api.socialPost("1", "Thank you! #gala \(closed["id"].string ?? "")")
        let sources = try await api.list("source", order + "/feedback", as: api.mia)
        expectEqual(sources, ["requester", "associate", "social"], "step 19")
        try await expectEqual(api.me(bea)["rating"].int, 5, "step 19")
        try await expectEqual(api.get(order, as: bea).json["requester"]["rating"].int, 4, "step 19")
    }
}
