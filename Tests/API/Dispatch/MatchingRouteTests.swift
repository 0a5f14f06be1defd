import Domain
import HTTPTypes
import HummingbirdTesting
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport

@Suite struct MatchingRouteTests {
    @Test func aServiceHasDefaultsAndARequestKeepsItsTerms() async throws {
        try await DispatchScene.run { api in
            let id = try await api.service(#", "baseFee": 1000, "minuteFee": 50, "taxBasisPoints": 810"#)
            let path = "\(api.organization)/services/\(id)"
            let read = try await api.client.send(.get, path, [.authorization: ""])
            let defaults = [
                "cancelFee": 0, "minimumMinutes": 0, "maximumMinutes": 480, "searchMeters": 10_000,
                "searchSeconds": 600, "offerSeconds": 45, "freeCancelSeconds": 120, "noShowSeconds": 300,
                "paymentSeconds": 300,
            ]
            for (name, value) in defaults { expectEqual(read.json[name].int, value, "\(name)") }
            let request = try await api.request(id, #", "minutes": 20"#)

            func patch(_ body: String) async throws -> APIResponse {
                try await api.client.send(.patch, path, as: api.mia, ifMatch: read.headers[.eTag], body: body)
            }
            let refused = try await patch(#"{"minimumMinutes": 481}"#)
            expectEqual(refused.json["errors"].array?.first?["pointer"].string, "/minimumMinutes")
            let changed = try await patch(#"{"baseFee": 9000}"#).json
            expectEqual(changed["baseFee"].int, 9_000)
            expectEqual(changed["minuteFee"].int, 50)
            try await expectEqual(patch(#"{"baseFee": 1}"#).status, 412)
            api.server.platform.registry[ClusterSettings.self].set(.dispatchCommission, to: 5_000)

            let own = try await api.get(request, as: api.rita).json["estimate"]
            expectEqual(own["total"].int, 2_162)
            expectEqual(own["commission"], .null)
            try await expectEqual(api.get(request, as: api.mia).json["estimate"]["commission"].int, 300)
            let order = try await api.post(api.offer(to: api.alan) + "/accept", as: api.alan).json
            expectEqual(order["bill"]["baseFee"].int, 1_000)
            expectEqual(order["bill"]["earnings"].int, 1_700)
        }
    }

    @Test func servicesAtALocationShowTheirZoneAndAvailability() async throws {
        try await DispatchScene.run { api in
            let inner = #"{"name": "Inner", "latitude": 47, "longitude": 8, "radiusMeters": 50, "surcharge": 200}"#
            let outer = #"{"name": "Outer", "latitude": 47.0, "longitude": 8.0, "radiusMeters": 5000}"#
            let body = #"{"name": "A", "currency": "USD", "minuteFee": 10, "zones": [\#(inner), \#(outer)]}"#
            try await api.post(api.organization + "/services", as: api.mia, body)
            let other = try await api.service(#", "skills": ["juggling"]"#)
            try api.move(api.alan, to: 1_100)
            let path = "/v1/services?latitude=47&longitude=8&minutes=30"
            let items = try require(try await api.get(path, as: api.rita).json["items"].array)
            expectEqual(items.map { $0["zone"].string }, ["Inner", "City"])
            expectEqual(items.map { $0["free"].int }, [1, 0])
            expectEqual(items.map { $0["arrivalMinutes"].int }, [4, nil])
            expectEqual(items.first?["estimate"]["total"].int, 500)
            let cursor = try require(try await api.get(path + "&limit=1", as: api.rita).json["nextCursor"].string)
            try await expectEqual(api.list("id", path + "&cursor=" + cursor, as: api.rita), [other])
            try await expectEqual(api.list("zone", "/v1/services?latitude=47.1&longitude=8", as: api.rita), ["City"])
            try await expectEqual(api.get("/v1/services?latitude=47", as: api.rita).status, 422)
        }
    }

    @Test func aRequestIsOfferedDeclinedAcceptedAndSearchedAgain() async throws {
        try await DispatchScene.run { api in
            let service = try await api.service()
            let berta = try await api.client.user("berta")
            try await api.engage(berta, at: 900)
            let body = #"{"serviceId": "\#(service)", "place": \#(DispatchScene.place), "note": "Zebra"}"#
            let made = try await api.post("/v1/dispatch/requests", as: api.rita, body, key: "once")
            expectEqual(made.status, 201)
            expectEqual(made.json["status"].string, "searching")
            try await expectEqual(api.post("/v1/dispatch/requests", as: api.rita, body, key: "once").bytes, made.bytes)
            let request = try require(made.headers[.location])

            let status = try await api.get("/v1/associates/me", as: api.alan)
            expectEqual(status.json["offer"]["distanceMeters"].int, 100)
            expectNotContains(status.text, "Zebra")
            try await expectEqual(api.get(request, as: api.alan).status, 404)
            let offer = try await api.offer(to: api.alan)
            try await expectEqual(api.post(offer + "/accept", as: berta).status, 404)
            try await expectEqual(api.post(offer + "/decline", as: api.alan).json["status"].string, "declined")
            let order = try await api.post(api.offer(to: berta) + "/accept", as: berta).json
            try await expectEqual(api.me(berta)["order"]["id"], order["id"])
            expectEqual(order["code"], .null)
            let matched = try await api.get(request, as: api.rita).json
            expectEqual(matched["status"].string, "matched")
            expectEqual(matched["offers"].int, 2)
            expectEqual(matched["orderId"], order["id"])

            try await api.post("/v1/orders/\(order["id"].string ?? "")/cancel", as: berta)
            try await api.runJobs(after: .seconds(1))
            try await api.shift(api.alan, online: false)
            try await api.runJobs(after: .seconds(600))
            try await expectEqual(api.get(request, as: api.rita).json["status"].string, "no-associate")
            try await expectEqual(
                api.notices(of: api.alan),
                ["order-offer"],
                "the first offer ended before its job ran"
            )
            try await expectEqual(
                api.notices(of: api.rita).sorted(),
                ["order-accepted", "order-searching", "order-unserved"]
            )
        }
    }

    @Test func refusalsNameTheirReason() async throws {
        try await DispatchScene.run { api in
            let service = try await api.service()
            let outside = #"{"serviceId": "\#(service)", "place": {"latitude": 48, "longitude": 8}}"#
            try await expectEqual(api.post("/v1/dispatch/requests", as: api.rita, outside).code, "outside-zones")
            try await expectEqual(api.ask("5").code, "unknown-service")
            try await expectEqual(api.ask(service, #", "eventId": "5""#).code, "invalid")
            try await expectEqual(api.get("/v1/associates/me", as: api.rita).status, 404)
            try await expectEqual(api.shift(api.rita, online: true).status, 404)
            let nobody = try await api.client.send(.put, api.organization + "/associates/5", as: api.mia, body: "{}")
            expectEqual(nobody.code, "unknown-user")
            var codes: [String?] = []
            for _ in 0...10 { codes.append(try await api.ask(service, #", "promoCode": "GUESS""#).code) }
            expectEqual(codes, Array(repeating: "unknown-promo-code", count: 10) + ["rate-limited"])

            _ = try await api.finishedOrder(service)
            try await expectEqual(api.ask(service).status, 201)
            try await api.runJobs(after: .seconds(301))
            try await expectEqual(api.ask(service).code, "unpaid-order")
        }
    }

    @Test func managersListTheRequestsAndAssociatesOfTheirOrganization() async throws {
        try await DispatchScene.run { api in
            let service = try await api.service()
            for user in [api.rita, api.mia] { try await api.request(service, by: user) }
            let path = "/v1/dispatch/requests"
            try await expectEqual(api.list("requesterId", path, as: api.mia), [api.mia.id, api.rita.id])
            try await expectEqual(api.list("requesterId", path, as: api.rita), [api.rita.id])
            let filtered = path + "?organizationId=" + api.organization.replacing("/v1/organizations/", with: "")
            try await expectEqual(api.list("id", filtered, as: api.mia).count, 2)
            try await expectEqual(api.get(filtered, as: api.rita).status, 404)
            let associates = api.organization + "/associates"
            try await expectEqual(api.list("userId", associates, as: api.mia), [api.alan.id])
            try await expectEqual(api.me(api.alan)["organizationIds"].array?.count, 1)
            for user in [api.alan, api.mia] {
                try await expectEqual(api.client.send(.delete, "\(associates)/\(api.alan.id)", as: user).status, 204)
            }
            try await expectEqual(api.list("userId", associates, as: api.mia), [])
            try await expectEqual(api.me(api.alan)["offer"], .null)

            let again = try await api.client.send(.put, "\(associates)/\(api.alan.id)", as: api.mia, body: "{}")
            expectEqual(again.code, "engagement-refused")
            let refusal = api.organization.replacing("/organizations/", with: "/associates/me/refusals/")
            try await expectEqual(api.client.send(.delete, refusal, as: api.alan).status, 204)
            try await api.engage(api.alan)
            try await api.runJobs()
            let kinds = try await api.list("kind", "/v1/notifications", as: api.alan)
            expectEqual(kinds.count { $0 == "associate-engaged" }, 2)
        }
    }

    @Test func moderationDecidesWhichServicesAreOffered() async throws {
        try await DispatchScene.run { api in
            let service = try await api.service()
            api.server.platform.registry[ClusterSettings.self].set(.eventsListing, to: "approved")
            let nearby = "/v1/services?latitude=47&longitude=8"
            try await expectEqual(api.list("id", nearby, as: api.rita), [])
            try await expectEqual(api.ask(service).code, "unknown-service")
            try await expectComparison(api.client.send(.post, api.organization + "/approve").status, <, 300)
            try await expectEqual(api.list("id", nearby, as: api.rita), [service])
            try await expectEqual(api.ask(service).status, 201)
        }
    }

    @Test func erasureEndsRequestsAndOffersAndRemovesTheirDetails() async throws {
        try await DispatchScene.run { api in
            let service = try await api.service()
            let berta = try await api.client.user("berta")
            try await api.engage(berta, at: 900)
            let details = #", "address": "Zebra", "recipient": "Zebra", "note": "Zebra""#
            let request = try await api.request(service, details)
            let export = try await api.get("/v1/users/me/export", as: api.rita).json["dispatchRequests"].array?.first
            expectEqual(export?["note"].string, "Zebra")
            expectComparison(export?["place"], !=, .null)
            let own = try await api.get("/v1/users/me/export", as: api.alan).json
            expectEqual(own["engagements"].array?.count, 1)
            expectEqual(own["dispatchOffers"].array?.count, 1)

            try await expectComparison(api.client.send(.delete, "/v1/users/\(api.alan.id)").status, <, 300)
            try await api.runJobs()
            try await api.runJobs(after: .seconds(2))
            try await expectEqual(api.list("userId", api.organization + "/associates", as: api.mia), [berta.id])
            let offer = try await api.offer(to: berta)

            try await expectComparison(api.client.send(.delete, "/v1/users/\(api.rita.id)").status, <, 300)
            try await expectEqual(api.post(offer + "/accept", as: berta).status, 409)
            try await api.runJobs()
            let erased = try await api.get(request, as: api.mia)
            expectEqual(erased.json["status"].string, "cancelled")
            expectEqual(erased.json["place"], .null)
            expectNotContains(erased.text, "Zebra")
            try await expectEqual(api.me(berta)["offer"], .null)
        }
    }
}
