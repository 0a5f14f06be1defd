import HTTPTypes
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIOffice
@testable import APIRequestHandling
@testable import APITestSupport

/// `/v1/inbound`, which authenticates by a shared secret.
@Suite struct InboundRouteTests {
    private static let mail = "Subject: Hello\r\n\r\nNobody reads this.\r\n"
    private static let secret = TestServer.inboundSecret

    private static func headers(_ signature: String?, type: String = "message/rfc822") -> HTTPFields {
        var headers: HTTPFields = [.authorization: "", .contentType: type]
        headers[.galaSignature] = signature
        return headers
    }

    /// - Parameter age: In seconds. The default is almost as far in the future as allowed, because parallel tests may
    ///   delay the request by minutes.
    private static func sign(_ text: String = mail, secret: String = secret, age: Int64 = -290) -> String {
        BodySignature.value(for: Array(text.utf8), secret: secret, at: WallClock.now() / 1_000 - age)
    }

    @Test func aSignedMailIsAccepted() async throws {
        try await TestServer().test { client async throws in
            for signature in [
                Self.sign(), Self.sign() + ",v1=00,v0=1",
                Self.sign().uppercased().replacing("T=", with: "t=").replacing("V1=", with: "v1="),
            ] {
                let answer = try await client.send(.post, "/v1/inbound", Self.headers(signature), body: Self.mail)
                expectEqual(answer.status, 200, "\(signature)")
                expect(answer.json["heldId"].string != nil, "\(signature): \(answer.text)")
            }
        }
    }

    @Test func badSignaturesAreRefused() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let before = server.backend.contents
            let time = String(Self.sign().prefix { $0 != "," })
            for signature in [
                nil, "", "t=", time, time + ",v1=", Self.sign("another"), Self.sign(secret: "another"),
                Self.sign(age: 4_000), Self.sign(age: -4_000), "v1=" + String(repeating: "0", count: 64),
                Self.sign().replacing("t=", with: "t=-"),
            ] {
                let answer = try await client.send(.post, "/v1/inbound", Self.headers(signature), body: Self.mail)
                expectEqual(answer.status, 400, "\(signature ?? "none")")
                expectEqual(answer.code, "bad-signature", "\(signature ?? "none")")
            }
            let text = Self.headers(Self.sign(), type: "text/plain")
            try await expectEqual(client.send(.post, "/v1/inbound", text, body: Self.mail).status, 415)
            expectEqual(server.backend.contents, before)
        }
    }

    /// Generated with `printf '1772366400.hello' | openssl dgst -sha256 -hmac secret`.
    @Test func theSignatureMatchesOpenSSL() {
        let known = "t=1772366400,v1=aa4ee355b1e689c930c2e19f65e44d4619169321dad82c1e45f7e8fe53d5e35a"
        expectEqual(BodySignature.value(for: Array("hello".utf8), secret: "secret", at: 1_772_366_400), known)
        for (age, holds) in [(0, true), (300, true), (-300, true), (301, false), (-301, false)] as [(Int64, Bool)] {
            let now = 1_772_366_400 + age
            expectEqual(
                BodySignature.holds(known, over: Array("hello".utf8), secrets: ["a", "secret"], at: now),
                holds
            )
            expect(!BodySignature.holds(known, over: Array("hello".utf8), secrets: [], at: now))
        }
    }
}
