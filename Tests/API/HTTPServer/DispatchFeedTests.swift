import Domain
import DomainHarness
import HTTPTypes
import HummingbirdTesting
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

extension RawConnection.Conversation {
    fileprivate mutating func receive(containing text: String) async throws {
        while !received.contains(text) {
            let before = received
            try await receiveSome()
            try requireComparison(received, !=, before, "the feed ended: \(before)")
        }
    }
}

@Suite struct DispatchFeedTests {
    @Test func theFeedSendsTheStateAtOnceAndAfterEachChange() async throws {
        try await DispatchScene.run(.live) { api in
            let service = try await api.service()
            try await RawConnection.with(port: try require(api.client.port)) { connection in
                let headers = "Host: a\r\nAuthorization: \(api.alan.authorization)"
                try await connection.send("GET /v1/associates/me/feed HTTP/1.1\r\n\(headers)\r\n\r\n")
                try await connection.receive(containing: #""offer":null,"order":null"#)
                try await api.request(service)
                try await connection.receive(containing: #""status":"open""#)
                try await api.post(api.offer(to: api.alan) + "/accept", as: api.alan)
                try await connection.receive(containing: #""status":"accepted""#)
                try await api.runJobs(after: .seconds(121))
                try await connection.receive(containing: #""reachable":false"#)
            }
        }
    }

    @Test func aReleasedAssociatesPageFollowsOffersAndTheOrderInItsLanguage() async throws {
        try await DispatchScene.run(.live) { api in
            let service = try await api.service()
            let order = try await api.closedOrder(service)
            let alan = try await Browser(api.client.client, username: "alan", password: "password of alan")
            let page = try await alan.open(String(order.dropFirst("/v1".count)))
            let feed = try require(page.html.firstMatch(of: #/data-feed="([^"]*)"/#)?.1)
            let headers = "Host: a\r\nAccept-Language: de\r\nCookie: gala=\(try require(alan.session))"
            try await RawConnection.with(port: try require(api.client.port)) { connection in
                try await connection.send("GET \(feed) HTTP/1.1\r\n\(headers)\r\n\r\n")
                try await connection.receive(containing: "Rechnung")
                try await api.request(service)
                try await connection.receive(containing: "Sie haben ein neues Angebot")
                try await api.post(api.offer(to: api.alan) + "/accept", as: api.alan)
                try await connection.receive(containing: "Auftrag hat begonnen")
                try await api.post(order + "/refunds", as: api.mia, "{}")
                try await connection.receive(containing: "event: go")
            }
        }
    }

    @Test func aFeedResumesWithTheMissedStatusesAndEndsWithTheOrder() async throws {
        try await DispatchScene.run(.live) { api in
            let order = try await api.order(api.service()).order
            try await api.post(order + "/arrive", as: api.alan)
            try await api.post(order + "/start", as: api.alan, api.code(of: order))
            try await OrderFeed.with(order, as: api.alan, after: "1", api) { feed async throws in
                let arrived = try await feed.next("order")
                expectEqual(arrived["status"].string, "arrived")
                expectEqual(arrived["startedAt"], .null)
                try await expectEqual(feed.next("order"), api.get(order, as: api.alan).json)
                try api.move(api.rita, to: 0)
                try await expectEqual(feed.next("position")["userId"].string, api.rita.id)
                try await api.post(order + "/stop", as: api.rita)
                try await expectEqual(feed.next("order")["outcome"].string, "completed")
                try await expectNil(feed.next())
            }
            let over = try await api.get(order + "/feed", as: api.rita)
            expectEqual(over.status, 410)
            expectEqual(over.code, "order-over")
        }
    }

    @Test func aPositionIsDisclosedOnlyAfterAnOfferIsTaken() async throws {
        try await ConsentScene.run(.live) { scene in
            try await scene.invite(.engagement)
            let api = scene.api
            let zelda = scene.zelda
            func isReachable() async throws -> Bool? {
                let items = try await api.get(api.organization + "/associates", as: api.mia).json["items"].array
                return items?.first { $0["userId"].string == zelda.id }?["reachable"].isJSONTrue
            }
            try await expectEqual(isReachable(), false)

            let order = try require(try await api.post(api.offer(to: zelda) + "/accept", as: zelda).json["id"].string)
            try await expectEqual(isReachable(), true)
            try await OrderFeed.with("/v1/orders/" + order, as: api.mia, api) { feed in
                _ = try await feed.next("order")
                let position = try await feed.next("position")
                expectEqual(ConsentScene.marks.count(where: "\(position)".contains), 2, "\(position)")
            }
        }
    }
}
