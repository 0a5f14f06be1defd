import Domain
import HTTPTypes
import Raft
import TestAssertions
import Testing

@testable import API
@testable import APIDispatch
@testable import APITestSupport

@Suite struct OrderFeedbackTests {
    @Test func eachPartyRatesAClosedOrderOnceWithinThirtyDays() async throws {
        try await DispatchScene.run { api in
            func rate(_ order: String, _ rating: Int, as user: TestUser) async throws -> APIResponse {
                try await api.post(order + "/feedback", as: user, #"{"rating": \#(rating)}"#)
            }
            let service = try await api.service()
            let first = try await api.finishedOrder(service)
            try await expectEqual(rate(first, 5, as: api.rita).code, "feedback-closed")
            try await api.post(first + "/waive", as: api.mia, #"{"reason": "Charity"}"#)
            try await expectEqual(rate(first, 5, as: api.mia).status, 403)
            try await expectEqual(rate(first, 5, as: api.rita).status, 201)
            try await expectEqual(rate(first, 1, as: api.rita).code, "already-rated")

            let second = try await api.closedOrder(service)
            try await api.runJobs(after: .seconds(30 * 86_400 - 10))
            try await expectEqual(rate(second, 2, as: api.rita).status, 201)
            try await expectEqual(rate(second, 3, as: api.alan).status, 201)
            try await expectEqual(rate(first, 1, as: api.alan).code, "feedback-closed")
            let order = try await api.get(first, as: api.mia).json
            expectEqual(order["associate"]["rating"], .fraction(3.5))
            expectEqual(order["requester"]["rating"].int, 3)
            try await expectEqual(api.list("source", second + "/feedback", as: api.mia), ["requester", "associate"])
        }
    }

    @Test func postsAreMatchedOrQuarantinedAndCountOnce() async throws {
        try await DispatchScene.run { api in
            let service = try await api.service()
            let first = try await api.closedOrder(service)
            let second = try await api.closedOrder(service)
            let id = String(first.dropFirst(11))
            let otherID = String(second.dropFirst(11))
            try await expectEqual(api.socialPost("1", "#gala \(id)", key: [1]).code, "bad-signature")
            try await expectEqual(api.socialPost("1", "A", #", "url": "javascript:alert(1)""#).status, 422)

            let matched = try await api.socialPost("1", #" Great!\r\n#gala 7 #Gala \#(id). "#)
            expectEqual(matched.json["status"].string, "matched")
            expectEqual(matched.json["orderId"].string, id)
            try await expectEqual(api.socialPost("1", "#gala \(otherID)").text, matched.text)
            try await expectEqual(
                api.list("comment", first + "/feedback", as: api.alan),
                ["Great!\n#gala 7 #Gala \(id)."]
            )
            try await expectEqual(api.me(api.alan)["rating"], .null)

            let stray = try await api.socialPost("2", "Thanks").json
            expectEqual(stray["status"].string, "quarantined")
            expectEqual(stray["orderId"], .null)
            func quarantined() async throws -> [ReadJSON]? {
                try await api.client.send(.get, "/v1/social/posts?status=quarantined").json["items"].array?
                    .map { $0["id"] }
            }
            try await expectEqual(quarantined(), [stray["id"]])
            for (order, status) in [("7", 422), (id, 200), (otherID, 200), (otherID, 200)] {
                let path = "/v1/social/posts/\(stray["id"].string ?? "")"
                try await expectEqual(api.client.send(.put, path, body: #"{"orderId": "\#(order)"}"#).status, status)
            }
            try await expectEqual(quarantined(), [])
            try await expectEqual(api.list("postId", first + "/feedback", as: api.rita), ["1"])
            try await expectEqual(api.list("postId", second + "/feedback", as: api.rita), ["2"])
        }
    }

    /// The vector is that of the Standard Webhooks libraries.
    @Test func aSignatureHoldsForItsBodyKeyAndTimeOnly() throws {
        let key = try require(Base64.decodePadded("MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"))
        let time = Int64(1_614_265_330)
        let digest = "g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE="
        func holds(_ signatures: String, _ body: String = #"{"test": 2432232314}"#, after seconds: Int64 = 0) -> Bool {
            WebhookSignature(id: "msg_p5jXN8AQM9LWM0D4loKWxJek", timestamp: "\(time)", signatures: signatures)
                .holds(over: Array(body.utf8), keys: [[1], key], at: time + seconds)
        }
        expect(holds("v1,\(digest)"))
        expect(holds("v1,AAAA v2,x v1,\(digest)", after: 300))
        expect(!holds("v1,\(digest)", after: 301))
        expect(!holds("v1,\(digest)", after: -301))
        expect(!holds("v1,\(digest)", "{}"))
        expect(!holds("v2,\(digest)"))
        expect(!holds("v1,"))
        expect(!holds(""))
        var random = SeededGenerator(seed: 1)
        for _ in 0..<300 {
            var bytes = Array("v1,\(digest)".utf8)
            bytes[Int.random(in: 0..<bytes.count - 2, using: &random)] ^= UInt8.random(in: 1...255, using: &random)
            expect(!holds(String(decoding: bytes, as: UTF8.self)))
        }
    }

    @Test func tagsAreFoundInAnyText() {
        func tags(_ text: String) -> [UInt64] { SocialPost.taggedOrders(in: text).map(\.rawValue) }
        expectEqual(tags("#GALA\n12, (#gala  34)"), [12, 34])
        expectEqual(tags("gala 1 #gala2026 #galas 1 #gala x1 #gala 01 #gala 99999999999999999999 #gala"), [])
        let pieces = ["#", "#gala", "gala", " ", "\n", "0", "17", "9223372036854775807", "é", "\u{301}", "İ", "🎉", "٣"]
        var random = SeededGenerator(seed: 1)
        for _ in 0..<500 {
            let noise = (0..<8).compactMap { _ in pieces.randomElement(using: &random) }.joined()
            expectEqual(tags(noise + "#gala 42 ").last, 42, "\(noise)")
        }
    }
}
