import Domain
import DomainHarness
import HTTPTypes
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

/// Payments on the gateway's hosted page.
@Suite struct CheckoutRouteTests {
    @Test func aDonationSettlesOnlyWhenItsSessionIsPaid() async throws {
        try await CheckoutScene.run { scene in
            let given = try await scene.give(500)
            expectEqual(given.status, 202)
            expectEqual(given.json["status"].string, "processing")
            try await expectEqual(scene.give(500).bytes, given.bytes)
            let session = try require(scene.sessions.first)
            expectEqual(scene.sessions.count, 1)
            expectNil(session.intent)
            expectEqual(session.parameters.item, "Gift to A well")
            expectEqual(session.parameters.submitType, "donate")
            expectEqual(session.parameters.customerEmail, "payer@example.org")
            expectEqual(session.parameters.metadata["payment"], given.json["paymentId"].string)
            expect(session.parameters.metadata["ledger"] != nil)
            expectEqual(session.parameters.description?.contains(try require(given.json["id"].string)), true)
            // Neither a callback nor a declined card ends it.
            try await expectEqual(scene.callBack(session), 200)
            expect(try !scene.pay(given, with: .declined))
            let intent = try require(scene.sessions[0].intent)
            try await scene.server.platform.payments.heard(ofIntent: intent, payment: nil)
            try await scene.runJobs(after: .seconds(20), steps: 4)
            try await expectEqual(scene.follow(given)["nextAction"], given.json["nextAction"])
            expect(try scene.pay(given))
            try await expectEqual(scene.follow(given)["status"].string, "succeeded")
            try await expectEqual(scene.raised(), 500)
            expectEqual(scene.charges, [500])
            // The intent is stored, so the card can be refunded.
            let path = try require(given.headers[.location]) + "/refunds"
            let headers: HTTPFields = [.authorization: scene.organizer.authorization, .idempotencyKey: "r"]
            try await expectEqual(scene.client.send(.post, path, headers, body: "{}").json["to"].string, "card")
        }
    }

    @Test(arguments: ["session callback", "intent callback", "job"])
    func aPayerWhoNeverReturnsIsCredited(by way: String) async throws {
        try await CheckoutScene.run { scene in
            let body = #"{"amount": 700, "currency": "USD", "source": \#(CheckoutScene.checkout)}"#
            try scene.pay(try await scene.post("/v1/wallet/top-ups", body))
            for _ in 0..<2 {
                switch way {
                case "job": try await scene.runJobs(after: .seconds(6))
                case "session callback": try await expectEqual(scene.callBack(scene.sessions[0]), 200)
                default:
                    let intent = try require(scene.sessions[0].intent)
                    try await scene.server.platform.payments.heard(ofIntent: intent, payment: nil)
                }
                try await expectEqual(scene.get("/v1/wallet")["balances"].array?.first?["amount"].int, 700)
            }
        }
    }

    @Test func anAbandonedSessionExpiresWithoutAChargeOrAMail() async throws {
        try await CheckoutScene.run { scene in
            let given = try await scene.give(500)
            try await scene.runJobs(after: .seconds(32 * 60), steps: 4)
            try await expectEqual(scene.payments().map { $0["declinedBecause"].string }, ["expired"])
            expect(try !scene.pay(given))
            expect(try await !scene.notifications().contains("payment-declined"))
        }
    }

    @Test(arguments: [false, true])
    func cancellingClosesThePageUnlessItWasPaid(isPaid: Bool) async throws {
        try await CheckoutScene.run { scene in
            let given = try await scene.give(500)
            if isPaid { try scene.pay(given) }
            let path = "/v1/payments/\(try require(given.json["paymentId"].string))/cancel"
            for _ in 0..<2 {
                try await expectEqual(scene.post(path).json["status"].string, isPaid ? "succeeded" : "declined")
            }
            expectEqual(scene.sessions.map(\.status), [isPaid ? .complete : .expired])
            try await expectEqual(scene.raised(), isPaid ? 500 : 0)
        }
    }

    @Test func ticketsAreIssuedWhenTheSessionIsPaid() async throws {
        try await CheckoutScene.run { scene in
            let path = try await scene.hold()
            let begun = try await scene.post(path + "/payment", #"{"source": \#(CheckoutScene.checkout)}"#)
            expectEqual(begun.status, 202)
            expectEqual(scene.sessions.first?.parameters.item, "1 ticket for A well")
            try scene.pay(begun)
            try await expectEqual(scene.get(path)["tickets"].array?.count, 1)
            expectEqual(scene.charges, [1_200])
        }
    }

    @Test(arguments: ["expired", "released"])
    func theSessionEndsWithTheHold(status: String) async throws {
        try await CheckoutScene.run { scene in
            let path = try await scene.hold()
            let begun = try await scene.post(path + "/payment", #"{"source": \#(CheckoutScene.checkout)}"#)
            if status == "released" {
                try await expectEqual(scene.client.send(.delete, path, as: scene.payer).status, 204)
            } else {
                // Ten minutes of the hold and fifteen for the payment; the session would last thirty.
                try await scene.runJobs(after: .seconds(25 * 60))
                try await scene.runJobs(after: .seconds(10), steps: 2)
            }
            expectEqual(scene.sessions.map(\.status), [.expired])
            expect(try !scene.pay(begun))
            try await expectEqual(scene.get(path)["status"].string, status)
        }
    }

    @Test(arguments: [
        (#"{"type": "checkout"}"#, "/source/returnUrl"),
        (#"{"type": "checkout", "returnUrl": "javascript:alert(1)"}"#, "/source/returnUrl"),
        (#"{"type": "checkout", "returnUrl": "https://example.org", "token": "tok_ok"}"#, "/source/token"),
    ])
    func aWrongSourceNamesItsField(source: String, pointer: String) async throws {
        try await CheckoutScene.run { scene in
            let topUp = #"{"amount": 700, "currency": "USD", "source": \#(source)}"#
            for answer in [try await scene.give(500, source), try await scene.post("/v1/wallet/top-ups", topUp)] {
                expectEqual(answer.status, 422)
                expectEqual(answer.json["errors"].array?.first?["pointer"].string, pointer)
            }
        }
    }
}
