import Domain
import DomainHarness
import HTTPTypes
import HummingbirdTesting
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIKit
@testable import APITestSupport

@Suite struct DispatchFeedTests {
    @Test func theFeedSendsTheStateAtOnceAndAfterEachChange() async throws {
        try await DispatchAPI.run(.live) { api in
            let service = try await api.service()
            try await RawConnection.with(port: try #require(api.client.port)) { connection in
                let headers = "Host: a\r\nAuthorization: \(api.alan.authorization)"
                try await connection.send("GET /v1/associates/me/feed HTTP/1.1\r\n\(headers)\r\n\r\n")
                let steps: [(expected: String, then: () async throws -> Void)] = [
                    (#""offer":null,"order":null"#, { try await api.request(service) }),
                    (#""status":"open""#, { try await api.post(api.offer(to: api.alan) + "/accept", as: api.alan) }),
                    (#""status":"accepted""#, { try await api.pass(seconds: 121) }), (#""reachable":false"#, {}),
                ]
                var received = ""
                for step in steps {
                    while !received.contains(step.expected) {
                        let before = received
                        try await connection.receiveSome()
                        received = try await connection.receive(until: "")
                        try #require(received != before, "the feed ended: \(received)")
                    }
                    try await step.then()
                }
            }
        }
    }

    @Test func aFeedResumesWithTheMissedStatusesAndEndsWithTheOrder() async throws {
        try await DispatchAPI.run(.live) { api in
            let order = try await api.order(api.service()).order
            try await api.post(order + "/arrive", as: api.alan)
            try await api.post(order + "/start", as: api.alan, api.code(of: order))
            try await OrderFeed.with(order, as: api.alan, after: "1", api) { feed async throws in
                let arrived = try await feed.next("order")
                #expect(arrived["status"].string == "arrived" && arrived["startedAt"] == .null)
                expect(try await feed.next("order") == api.get(order, as: api.alan).json)
                try api.move(api.rita, to: 0)
                expect(try await feed.next("position")["userId"].string == api.rita.id)
                try await api.post(order + "/stop", as: api.rita)
                expect(try await feed.next("order")["outcome"].string == "completed")
                expect(try await feed.next() == nil)
            }
            let over = try await api.get(order + "/feed", as: api.rita)
            #expect(over.status == 410 && over.code == "order-over")
        }
    }

    @Test func aPositionIsDisclosedOnlyAfterAnOfferIsTaken() async throws {
        try await ConsentScene.run(.live) { scene in
            try await scene.invite(.engagement)
            let (api, zelda) = (scene.api, scene.zelda)
            func isReachable() async throws -> Bool? {
                let items = try await api.get(api.organization + "/associates", as: api.mia).json["items"].array
                return items?.first { $0["userId"].string == zelda.id }?["reachable"].isJSONTrue
            }
            expect(try await isReachable() == false)

            let order = try #require(try await api.post(api.offer(to: zelda) + "/accept", as: zelda).json["id"].string)
            expect(try await isReachable() == true)
            try await OrderFeed.with("/v1/orders/" + order, as: api.mia, api) { feed in
                _ = try await feed.next("order")
                let position = try await feed.next("position")
                #expect(ConsentScene.marks.count(where: "\(position)".contains) == 2, "\(position)")
            }
        }
    }
}
