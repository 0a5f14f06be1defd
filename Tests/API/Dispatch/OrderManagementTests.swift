import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport

/// What managers can do to an order, and when they are alerted.
@Suite struct OrderManagementTests {
    @Test func aManagerStopsTheWorkAndLowersItsBill() async throws {
        try await DispatchScene.run { api in
            try await api.promoCode("TEN", #""percentOff": 10, "maxDiscount": 500, "budget": 900"#)
            let service = try await api.service(DispatchScene.prices + #", "taxBasisPoints": 1000"#)
            let order = try await api.order(service, #", "promoCode": "TEN""#).order
            func correct(_ members: String, as user: TestUser? = nil) async throws -> APIResponse {
                try await api.post(order + "/correct", as: user ?? api.mia, #"{\#(members)"reason": "Zebra"}"#)
            }
            try await api.start(order)
            try await expectEqual(correct(#""price": 1, "#).code, "invalid")
            try await api.runJobs(after: .seconds(3_570))
            try await expectEqual(api.post(order + "/stop", as: api.mia).json["minutes"].int, 60)
            try await expectEqual(correct(#""price": 1, "#, as: api.rita).status, 403)
            for (members, pointer) in [
                ("", "/price"), (#""minutes": 61, "#, "/minutes"), (#""price": 4001, "#, "/price"),
            ] {
                try await expectEqual(correct(members).json["errors"].array?.first?["pointer"].string, pointer)
            }
            for _ in 0..<2 { try await expectEqual(correct(#""minutes": 20, "#).json["bill"]["total"].int, 1_980) }
            let bill = try await correct(#""price": 800, "#).json["bill"]
            expectEqual(
                ["baseFee", "time", "discount", "tax", "commission"].map { bill[$0].int },
                [800, 0, 80, 72, 120]
            )
            try await expectEqual(api.notices(of: api.rita).count { $0 == "order-bill" }, 3)
            let closed = try await api.post(order + "/cash", as: api.alan, #"{"received": true}"#).json
            expectEqual(closed["bill"]["total"].int, 792)
            expectEqual(closed["correctionReason"].string, "Zebra")
            try await expectEqual(correct(#""price": 1, "#).code, "illegal-transition")
            try await expectComparison(api.client.send(.delete, "/v1/users/\(api.rita.id)").status, <, 300)
            try await api.runJobs(after: .seconds(700))
            expect(try await !api.get(order, as: api.mia).text.contains("Zebra"))
        }
    }

    @Test func aCorrectionToNothingClosesTheOrder() async throws {
        try await DispatchScene.run { api in
            let order = try await api.finishedOrder(api.service())
            for _ in 0..<2 {
                let closed = try await api.post(order + "/correct", as: api.mia, #"{"price": 0, "reason": "Sorry"}"#)
                expectEqual(closed.json["status"].string, "closed")
            }
        }
    }

    @Test(arguments: [false, true]) func aManagerGivesAnOrderToAnotherAssociate(hasStarted: Bool) async throws {
        try await DispatchScene.run { api in
            let (request, order) = try await api.order(api.service())
            let near = try await api.client.user("near")
            let far = try await api.client.user("far")
            try await api.engage(near)
            try await api.engage(far, at: 3_000)
            if hasStarted { try await api.start(order) }
            func reassign(to user: TestUser) async throws -> APIResponse {
                try await api.post(order + "/reassign", as: api.mia, #"{"associateId": "\#(user.id)"}"#)
            }
            for user in [api.rita, api.alan] { try await expectEqual(reassign(to: user).code, "associate-unavailable") }
            try await expectEqual(api.status(of: request), "matched")
            for _ in 0..<2 { try await expectEqual(reassign(to: far).json["bill"]["total"].int, 0) }
            try await expectEqual(api.status(of: order), hasStarted ? "unpaid" : "cancelled")
            try await expectEqual(api.notices(of: api.alan).last, "order-cancelled")
            expect(try await api.notices(of: api.rita).contains("order-searching"))
            try await expectEqual(api.me(near)["offer"], .null)
            try await api.post(api.offer(to: far) + "/decline", as: far)
            try await expectEqual(api.post(api.offer(to: near) + "/accept", as: near).status, 200)
        }
    }

    @Test(arguments: ["started", "notStarted", "dismissed"]) func theWorkOfAReplacedAssociateCanBeBilled(
        visit: String
    ) async throws {
        try await DispatchScene.run { api in
            // Only the site's charity can claim that a missing arrival took place.
            if visit == "dismissed" { try await api.giveSiteToSeller() }
            try await api.promoCode("TEN", #""amountOff": 1000, "budget": 1000"#)
            let (request, order) = try await api.order(api.service(), #", "minutes": 60, "promoCode": "TEN""#)
            if visit == "started" { try await api.start(order) }
            if visit == "notStarted" { try await api.post(order + "/arrive", as: api.alan) }
            try await api.runJobs(after: .seconds(2_400))
            let bea = try await api.client.user("bea")
            try await api.engage(bea)
            if visit == "dismissed" {
                _ = try await api.client.send(.delete, "\(api.organization)/associates/\(api.alan.id)", as: api.mia)
            } else {
                api.server.backend.level = FeatureLevel.oldest
                try await expectEqual(api.post(order + "/reassign", as: api.mia).code, "upgrade-not-finished")
                api.server.backend.level = FeatureLevel.newest
                try await api.post(order + "/reassign", as: api.mia)
            }
            try await api.runJobs(after: .seconds(1))
            try await api.browser("mia").open(api.scene).shows("Length unknown")
            try await expectContains(api.get("/v1/notifications", as: api.rita).text, "any work is to be billed")
            let second = try await api.post(api.offer(to: bea) + "/accept", as: bea).json
            expectEqual(second["bill"]["discount"].int, 1_000)
            try await api.server.verify()

            let billed = try await api.post(order + "/correct", as: api.mia, #"{"minutes": 30, "reason": "Half"}"#)
            expectEqual(billed.json["bill"]["total"].int, 2_500)
            try await expectEqual(api.post(order + "/cash", as: api.alan, #"{"received": true}"#).status, 200)
            try await expectEqual(api.get(request, as: api.rita).json["orderId"], second["id"])
        }
    }

    @Test func onlyAManagerCancelsStartedWorkAndItIsFree() async throws {
        try await DispatchScene.run { api in
            let (request, order) = try await api.order(api.service())
            try await api.start(order)
            try await expectEqual(api.post(request + "/cancel", as: api.rita).code, "illegal-transition")
            try await expectEqual(api.post(request + "/cancel", as: api.mia).status, 200)
            try await expectEqual(api.status(of: order), "cancelled")
        }
    }

    @Test func theRequesterIsToldOfAManagersCancellation() async throws {
        try await DispatchScene.run { api in
            try await api.post(api.order(api.service()).request + "/cancel", as: api.mia)
            try await expectContains(api.notices(of: api.rita), "order-withdrawn")
        }
    }

    @Test func managersAreAlertedWhenTheyMustDecide() async throws {
        try await DispatchScene.run { api in
            let service = try await api.service()
            _ = try await api.closedOrder(service)
            try await api.runJobs(after: .seconds(86_400))
            try await expectEqual(api.alerts(of: api.mia), [])

            let nextWeek = api.server.platform.services.now.advanced(by: .seconds(7 * 86_400))
            try await api.request(service, #", "startsAt": "\#(nextWeek)""#)
            try await api.runJobs()
            try await api.request(service, #", "skills": ["juggling"]"#)
            try await api.runJobs(after: .seconds(601))
            let order = try await api.order(service, #", "minutes": 10"#).order
            try await api.runJobs(after: .seconds(1_801))
            try api.move(api.alan, to: 0)
            try await api.start(order)
            try await api.runJobs(after: .seconds(2_401))
            try await api.post(order + "/stop", as: api.mia)
            try await api.post(order + "/cash", as: api.alan, #"{"received": false}"#)
            let expected = ["booked", "unserved", "late", "overrun", "cash-disputed"].map { "dispatch-" + $0 }
            try await expectEqual(api.alerts(of: api.mia), expected)
            try await expectEqual(api.notices(of: api.rita).last, "order-cash-disputed")
        }
    }
}
