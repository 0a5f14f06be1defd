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

/// Genuine and forged callbacks of the payment gateway.
@Suite struct GatewayCallbackTests {
    private static let signature = HTTPField.Name("Stripe-Signature") ?? .server

    private static func event(_ type: String, _ id: String) -> String {
        #"{"id": "evt_1", "object": "event", "type": "\#(type)", "data": {"object": {"id": "\#(id)", "amount": 1.5}}}"#
    }

    /// - Parameter late: The age in seconds. The default is almost as far in the future as allowed, because parallel
    ///   tests may delay the request by minutes.
    private static func header(_ body: String, late: Int64 = -290) -> HTTPFields {
        let now = WallClock.now() / 1_000 - late
        let value = BodySignature.value(for: Array(body.utf8), secret: CardSettings.secret, at: now)
        return [signature: value, .contentType: "application/json; charset=utf-8"]
    }

    /// Made by the official `stripe` package: `WebhookSignature.generate_signature_header`.
    @Test func signaturesMatchTheOfficialLibrary() {
        let text =
            #"{"id":"evt_1","object":"event","type":"payment_intent.succeeded","data":{"object":{"id":"pi_x1"}}}"#
        let header = "t=1750000000,v1=063915fc318376fdd43c91a89910182ab20af43a13786360932aed28fe2d0f0c"
        expectEqual(BodySignature.value(for: Array(text.utf8), secret: "whsec_test", at: 1_750_000_000), header)
    }

    @Test func aCallbackSettlesThePaymentThatItNames() async throws {
        let server = try await TestServer.withOperators(sandbox: SandboxWorld())
        try await server.testAsOperators { client async throws in
            try await expectEqual(client.topUp(500, "tok_timeout", key: "t").status, 202)
            let body = Self.event("payment_intent.succeeded", "pi_x1")
            for _ in 0..<2 {
                let headers = Self.header(body)
                let answer = try await client.send(.post, "/v1/gateway/callbacks", as: nil, headers, body: body)
                expectEqual(answer.status, 200)
            }
            try await expectEqual(client.send(.get, "/v1/wallet").json["balances"].array?.first?["amount"].int, 500)
        }
    }

    @Test func forgedOldAndChangedCallbacksStoreNothing() async throws {
        let server = try await TestServer.withOperators(sandbox: SandboxWorld())
        try await server.testAsOperators { client async throws in
            _ = try await client.topUp(500, "tok_timeout", key: "t")
            let before = server.backend.contents
            let body = Self.event("payment_intent.succeeded", "pi_x1")
            let good = Self.header(body)[Self.signature] ?? ""
            let forged: [HTTPFields] = [
                [:], [Self.signature: ""], [Self.signature: "t=1,v1=00"],
                [Self.signature: good.replacing("v1=", with: "v0=")], [Self.signature: String(good.dropLast())],
                Self.header(body + " "), Self.header(body, late: 301),
                // Far in the future, because time passes before it arrives.
                Self.header(body, late: -3_600),
            ]
            for var headers in forged {
                headers[.contentType] = "application/json"
                let answer = try await client.send(.post, "/v1/gateway/callbacks", as: nil, headers, body: body)
                expectEqual(answer.status, 400, "\(headers)")
                expectEqual(answer.code, "bad-signature", "\(headers)")
            }
            expectEqual(server.backend.contents, before)
            // One of several signatures is enough: the gateway signs with an old and a new secret for a while.
            let both: HTTPFields = [
                Self.signature: good.replacing(",v1=", with: ",v1=00,v1="), .contentType: "application/json",
            ]
            try await expectEqual(client.send(.post, "/v1/gateway/callbacks", as: nil, both, body: body).status, 200)
        }
    }

    @Test(arguments: ["customer.created", "payment_intent.succeeded", "refund.updated", "charge.succeeded"])
    func callbacksForUnknownObjectsHaveNoEffect(type: String) async throws {
        let server = try await TestServer.withOperators(sandbox: SandboxWorld())
        try await server.testAsOperators { client async throws in
            let before = server.backend.contents
            for id in ["pi_others", "../balance", ""] {
                let body = Self.event(type, id)
                let headers = Self.header(body)
                let answer = try await client.send(.post, "/v1/gateway/callbacks", as: nil, headers, body: body)
                expectEqual(answer.status, 200)
            }
            expectEqual(server.backend.contents, before)
        }
    }

    /// A 200 would stop the gateway's retries.
    @Test func aStoreOutageMakesTheGatewayRetry() async throws {
        let server = try await TestServer.withOperators(sandbox: SandboxWorld())
        try await server.testAsOperators { client async throws in
            _ = try await client.topUp(500, "tok_timeout", key: "t")
            let body = Self.event("payment_intent.succeeded", "pi_x1")
            server.backend.failures = FailureOdds(noLeader: 1_000)
            let headers = Self.header(body)
            let answer = try await client.send(.post, "/v1/gateway/callbacks", as: nil, headers, body: body)
            expectEqual(answer.status, 503)
            server.backend.failures = .none
            try await expectEqual(client.send(.post, "/v1/gateway/callbacks", as: nil, headers, body: body).status, 200)
        }
    }
}
