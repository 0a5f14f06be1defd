import Domain
import DomainHarness
import HTTPTypes
import HummingbirdTesting
import KVStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport
@testable import DomainNotifications

@Suite struct OrderRouteTests {
    @Test func eachRoleSeesAndDoesItsOwnPart() async throws {
        try await DispatchScene.run { api in
            let order = try await api.order(api.service(), #", "note": "Ring twice", "minutes": 20"#).order
            let own = try await api.get(order, as: api.rita).json
            expectEqual(own["code"].string?.count, 4)
            expectNil(own["bill"].object?["commission"])
            expectEqual(own["note"].string, "Ring twice")
            expectEqual(own["expectedMinutes"].int, 20)
            expectEqual(own["minutes"], .null)
            expectEqual(own["associate"]["name"].string, "Name of alan")
            expectEqual(own["associate"]["rating"], .null)
            for user in [api.alan, api.mia] {
                let seen = try await api.get(order, as: user).json
                expectNil(seen.object?["code"])
                expectEqual(seen["bill"]["commission"].int, 300)
            }
            try await expectEqual(api.client.send(.get, order).status, 404)

            let refused = [(api.rita, "arrive"), (api.rita, "cancel"), (api.mia, "arrive"), (api.alan, "reassign")]
            for (user, step) in refused { try await expectEqual(api.post("\(order)/\(step)", as: user).status, 403) }
            try await expectEqual(api.post(order + "/waive", as: api.alan, #"{"reason": "Mine"}"#).status, 403)
            try await expectEqual(api.get(order + "/feed", as: api.mia).status, 403)
            let early = try await api.post(order + "/stop", as: api.alan)
            expectEqual(early.code, "illegal-transition")
            expectEqual(early.json["possible"], .array([.string("arrive"), .string("cancel")]))

            let arrived = try await api.post(order + "/arrive", as: api.alan, key: "once")
            let replayed = try await api.post(order + "/arrive", as: api.alan, key: "once")
            expectEqual(arrived.status, 200)
            expectEqual(replayed.text, arrived.text)
            expectEqual(replayed.headers[.idempotentReplayed], "true")
            for _ in 0..<5 {
                let wrong = try await api.post(order + "/start", as: api.alan, #"{"code": "12345"}"#)
                expectEqual(wrong.status, 422)
                expectEqual(wrong.code, "wrong-code")
            }
            let locked = try await api.post(order + "/start", as: api.alan, api.code(of: order))
            expectEqual(locked.status, 429)
            expectEqual(locked.headers[.retryAfter], "60")
            try await expectEqual(api.list("actorId", order + "/history", as: api.mia), [api.alan.id, api.alan.id])
        }
    }

    @Test func anOrderIsInOneListAtATime() async throws {
        try await DispatchScene.run { api in
            func id(_ path: String) -> String { String(path.dropFirst("/v1/orders/".count)) }
            let service = try await api.service()
            let archived = id(try await api.closedOrder(service))
            try await api.runJobs(after: .seconds(90 * 86_400))
            let completed = id(try await api.closedOrder(service))
            let cancelled = try await api.order(service)
            try await api.post(cancelled.request + "/cancel", as: api.rita)
            let ongoing = id(try await api.order(service).order)
            let lists = [
                "?list=ongoing": [ongoing], "?list=cancelled": [id(cancelled.order)], "?list=completed": [completed],
                "?list=archived": [archived], "": [ongoing, id(cancelled.order), completed],
            ]
            for (query, ids) in lists {
                try await expectEqual(api.list("id", "/v1/orders" + query, as: api.rita), ids)
                try await expectEqual(api.list("id", "/v1/orders" + query, as: api.alan), ids)
                try await expectEqual(api.list("id", api.organization + "/orders" + query, as: api.mia), ids)
                try await expectEqual(api.list("id", "/v1/orders" + query, as: api.mia), [])
            }
            let cursor = try await api.get("/v1/orders?limit=2", as: api.rita).json["nextCursor"].string ?? ""
            try await expectEqual(api.list("id", "/v1/orders?cursor=\(cursor)", as: api.rita), [completed])
            try await expectEqual(api.get(api.organization + "/orders", as: api.alan).status, 404)
        }
    }

    /// Records the requests to webhooks.
    private struct Receiver: OutboundTransport {
        let bodies = NIOLockedValueBox<[[UInt8]]>([])

        var messages: [ReadJSON] { bodies.withLockedValue { $0 }.map { ReadJSON($0) } }
        var types: [String] { messages.compactMap { $0["type"].string } }

        func send(_ mail: OutgoingMail) async -> CallResult { .done }

        func post(_ request: OutgoingPost) async -> CallResult {
            bodies.withLockedValue { $0.append(request.body) }
            return .done
        }
    }

    private func withWebhook(
        _ members: String,
        _ script: @Sendable (DispatchScene, Receiver) async throws -> Void
    )
        async throws
    {
        let receiver = Receiver()
        let server = try await TestServer(outside: receiver)
        try await server.test { client async throws in
            let api = try await DispatchScene(server, client)
            let body = #"{"url": "https://example.org/hook"\#(members)}"#
            try await requireComparison(api.post(api.organization + "/webhooks", as: api.mia, body).status, ==, 201)
            try await script(api, receiver)
        }
    }

    @Test func factsReachThePartiesAndTheWebhookInSequence() async throws {
        try await withWebhook("") { api, receiver in
            let order = try await api.order(api.service(), #", "note": "Zebra""#).order
            try await api.post(order + "/arrive", as: api.alan)
            try await api.post(order + "/start", as: api.alan, api.code(of: order))
            try await api.post(order + "/stop", as: api.alan)
            try await api.post(order + "/payment", as: api.rita, #"{"source": {"type": "cash"}}"#)
            try await api.post(order + "/cash", as: api.alan, #"{"received": true}"#)

            let steps = ["accepted", "arrived", "started"]
            try await expectEqual(api.notices(of: api.rita), (steps + ["bill", "closed"]).map { "order-" + $0 })
            let ofAlan = try await api.notices(of: api.alan).filter { $0 != "order-offer" }
            expectEqual(ofAlan, ["order-bill", "order-cash", "order-closed"])
            let statuses = steps + ["unpaid", "closed"]
            expectEqual(receiver.types, statuses.map { "order." + $0 })
            expectEqual(receiver.messages.map { $0["data"]["status"].string }, statuses)
            expectEqual(receiver.messages.map { $0["data"]["invoiceId"] == .null }, [true, true, true, true, false])
            let text = String(decoding: receiver.bodies.withLockedValue { $0.joined() }, as: UTF8.self)
            for secret in ["Zebra", "Name of", "latitude", #""code""#] { expectNotContains(text, secret) }
        }
    }

    @Test func aWebhookGetsNoReasonOfAWaiver() async throws {
        try await withWebhook("") { api, receiver in
            let order = try await api.finishedOrder(api.service(), minutes: 1)
            let waived = try await api.post(order + "/waive", as: api.mia, #"{"reason": "Edna has dementia"}"#)
            expectContains(waived.text, "dementia")
            try await api.runJobs()
            expectEqual(receiver.messages.last?["data"]["payment"]["status"].string, "waived")
            let text = String(decoding: receiver.bodies.withLockedValue { $0.joined() }, as: UTF8.self)
            expectNotContains(text, "dementia")
        }
    }

    @Test func aFailingFactHoldsUpItsOrderUntilItIsDeadAndCanBeReplayed() async throws {
        try await withWebhook(#", "events": ["event.updated", "order.cancelled"]"#) { api, receiver in
            let listed = try await api.get(api.organization + "/webhooks", as: api.mia).json["items"].array?.first
            expectEqual(listed?["events"], .array([.string("event.updated"), .string("order.cancelled")]))
            let database = api.server.platform.services.database
            let preferences = NotificationKeys.preferences(of: try require(UserID(api.rita.id)))
            try await api.runJobs()
            _ = try await database.transact { $0.put([0xFF], at: preferences.bytes) }
            try await api.post(api.order(api.service()).request + "/cancel", as: api.rita)
            try await api.runJobs()
            expectEqual(receiver.types, [])

            for _ in 0..<12 { try await api.runJobs(after: .seconds(1_500)) }
            expectEqual(receiver.types, ["order.cancelled"])
            try await expectEqual(api.notices(of: api.alan).last, "order-cancelled")
            let dead = try await api.client.send(.get, "/v1/jobs?status=dead&kind=order-fact").json["items"].array
            expectEqual(dead?.count, 1)
            _ = try await database.transact { $0.delete(preferences) }
            let job = try require(dead?.first?["id"].string)
            try await expectComparison(api.client.send(.post, "/v1/jobs/\(job)/replay").status, <, 300)
            try await expectEqual(api.notices(of: api.rita), ["order-accepted"])
        }
    }

    @Test func erasureWaitsForOpenOrdersAndLeavesIdsAndAmounts() async throws {
        try await DispatchScene.run { api in
            let members = #", "note": "Zebra", "address": "Zebra Street", "recipient": "Zebra""#
            let order = try await api.finishedOrder(api.service(), members)
            for user in [api.rita, api.alan] {
                try await expectEqual(api.client.send(.delete, "/v1/users/\(user.id)").code, "open-orders")
            }
            try await api.post(order + "/cash", as: api.alan, #"{"received": true}"#)
            try await api.post(order + "/feedback", as: api.rita, #"{"rating": 5, "comment": "Zebra says"}"#)
            try await api.post(order + "/feedback", as: api.alan, #"{"rating": 4, "comment": "Okapi"}"#)
            _ = try await api.socialPost("1", "Zebra #gala \(order.dropFirst(11))", #", "author": "Zebra""#)
            let export = try await api.get("/v1/users/me/export", as: api.rita).json
            expectEqual(export["orders"].array?.first?["address"].string, "Zebra Street")
            expectEqual(export["orderFeedback"].array?.map { $0["comment"].string }, ["Zebra says"])
            expectEqual(export["orderFeedbackReceived"].array?.map { $0["comment"].string }, ["Okapi"])
            try await expectEqual(
                api.get("/v1/users/me/export", as: api.alan).json["orders"].array?.first?["note"],
                .null
            )

            let before = try await api.get(order, as: api.mia).json
            try await expectComparison(api.client.send(.delete, "/v1/users/\(api.rita.id)").status, <, 300)
            try await api.runJobs(after: .seconds(700))
            let after = try await api.get(order, as: api.mia)
            expectNotContains(after.text, "Zebra")
            expectNotContains(after.text, "of rita")
            expectEqual(after.json["place"], .null)
            for member in ["bill", "invoiceId", "associate"] { expectEqual(after.json[member], before[member]) }
            let feedback = try await api.get(order + "/feedback", as: api.mia)
            expectEqual(feedback.json["items"].array?.map { $0["rating"].int }, [5, 4, nil])
            expectNotContains(feedback.text, "Zebra")
            expectNotContains(feedback.text, "Okapi")
        }
    }
}
