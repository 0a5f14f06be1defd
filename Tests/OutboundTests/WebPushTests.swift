import Crypto
import Domain
import FoundationEssentials
import TestAssertions
import Testing

@testable import DomainNotifications
@testable import Outbound

@Suite(.timeLimit(.minutes(5))) struct WebPushTests {
    private static let now = Instant(milliseconds: 1_800_000_000_000)

    private static func bytes(_ text: String) -> [UInt8] { Base64.decodeForAddresses(text) ?? [] }

    private static func content(_ title: String = "An offer", _ text: String = "Near you") -> WebPushMessage.Content {
        .init(
            id: NotificationID(7),
            kind: "k",
            title: title,
            text: text,
            path: "/me/inbox/7",
            subject: .init("offer", 8)
        )
    }

    private static func message(to endpoint: String, at time: Instant = now) throws -> WebPushMessage {
        WebPushMessage(
            address: try WebPushReceiver(name: "ada").address(at: endpoint),
            content: content(),
            timeToLive: .milliseconds(44_900),
            isUrgent: true,
            signingKey: Array(repeating: 1, count: 32),
            contact: "mailto:gala@example.org",
            sentAt: time
        )
    }

    /// RFC 8291, section 5.
    @Test func encryptionYieldsTheExampleOfTheRFC() throws {
        let plaintext = Array("When I grow up, I want to be a watermelon".utf8)
        let receiver = try P256.KeyAgreement.PrivateKey(
            rawRepresentation: Self.bytes("q1dXpw3UpT5VOmu_cf_v6ih07Aems3njxI-JWgLcM94")
        )
        let secret = Self.bytes("BTBZMqHH6r4Tts7J_aSIgg")
        let body = try WebPushEncryption.encrypt(
            plaintext,
            for: Self.bytes("BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4"),
            secret: secret,
            sender: .init(rawRepresentation: Self.bytes("yfWPiYE-n46HLnH0KqZOF1fJJU3MYrct3AELtAQ-oRw")),
            salt: Self.bytes("DGv6ra1nlYgDCS1FRnbzlw")
        )
        let expected = """
            DGv6ra1nlYgDCS1FRnbzlwAAEABBBP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27mlmlMoZIIgDll6e3vCYLocInmYWAmS6TlzAC8wEqKK6PBru3\
            jl7A_yl95bQpu6cVPTpK4Mqgkf1CXztLVBSt2Ks3oZwbuwXPXLWyouBWLVWGNWQexSgSxsj_Qulcy4a-fN
            """
        expectEqual(Base64.encodeForAddresses(body), expected)
        try expectEqual(WebPushEncryption.decrypt(body, with: receiver, secret: secret), plaintext)

        // Only the record size, in bytes 16 to 19, is not authenticated.
        for index in body.indices where !(16..<20).contains(index) {
            var damaged = body
            damaged[index] ^= 0x10
            expectNil((try? WebPushEncryption.decrypt(damaged, with: receiver, secret: secret)))
            expectNil((try? WebPushEncryption.decrypt(Array(body[..<index]), with: receiver, secret: secret)))
        }
    }

    @Test(arguments: ["a", "\u{1}", "👩‍👩‍👧", "\u{301}"])
    func longTextsAreShortenedToOneRecord(piece: String) throws {
        let long = String(repeating: piece, count: 5_000)
        let payload = try WebPushCall.payload(Self.content(long), text: long)
        let address = try Self.message(to: "").address
        try expectComparison(
            WebPushEncryption.encrypt(payload, for: address.publicKey, secret: address.secret).count,
            <=,
            4_096
        )
        expectSuffix(String(decoding: payload, as: UTF8.self), #""url":"/me/inbox/7"}"#)
    }

    @Test func aTokenIsForTheOriginAndIsReused() throws {
        let tokens = VAPIDTokens()
        let header = try tokens.authorization(for: Self.message(to: "HTTPS://Push.Example.org:443/a?b"))
        expect(WebPushReceiver.accepts(header, origin: "https://push.example.org", now: Self.now))
        expect(!WebPushReceiver.accepts(header, origin: "https://push.example.org:8443", now: Self.now))
        expectEqual(VAPIDTokens.verify(header)?.sub, "mailto:gala@example.org")
        try expectEqual(tokens.authorization(for: Self.message(to: "https://push.example.org/c")), header)
        let later = Self.now.advanced(by: .seconds(13 * 3_600))
        let renewed = try tokens.authorization(for: Self.message(to: "https://push.example.org/c", at: later))
        expectEqual(
            [header, renewed].map { WebPushReceiver.accepts($0, origin: "https://push.example.org", now: later) },
            [
                false, true,
            ]
        )

        var generator = SeededGenerator(seed: 1)
        for _ in 0..<300 {
            let bytes = generator.bytes(
                of: ["vapid ", "t=", "k=", ".", ", ", "AAAA", String(header.suffix(87))],
                upTo: 12
            )
            expectNil(VAPIDTokens.verify(String(decoding: bytes, as: UTF8.self)))
        }
    }

    @Test func onlyPointsOnTheCurveAreKeys() async throws {
        let transport = CurlTransport(OutboundOptions(mail: nil, allowsPrivateAddresses: false))
        let point = try require(transport.publicKey(of: Array(repeating: 1, count: 32)))
        expect(transport.isPublicKey(point) && !transport.isPublicKey(point.dropLast() + [point[64] ^ 1]))
        expectNil(transport.publicKey(of: Array(repeating: 255, count: 32)))
        await transport.shutDown()
    }

    @Test(arguments: [
        ("201 Created", CallResult.done, 1),
        ("404 Not Found", .refusedForGood(reason: "HTTP 404: the subscription has ended", isRecipient: true), 1),
        ("410 Gone", .refusedForGood(reason: "HTTP 410: the subscription has ended", isRecipient: true), 1),
        ("413 Too Large", .refusedForGood(reason: "HTTP 413"), 2),
        ("429 Slow Down\r\nRetry-After: 7", .refusedForNow(reason: "HTTP 429", retryAfter: .seconds(7)), 1),
    ])
    func statusesAreSorted(status: String, expected: CallResult, requests: Int) async throws {
        let server = try await ScriptedServer.start([
            .expect("\r\n\r\n"), .say("HTTP/1.1 \(status)\r\nContent-Length: 0\r\n\r\n"),
        ])
        var options = OutboundOptions(mail: nil, allowsPrivateAddresses: true)
        options.pushTimeout = .seconds(30)
        let transport = CurlTransport(options)
        try await expectEqual(transport.push(Self.message(to: "http://127.0.0.1:\(server.port)/a")), expected)
        await transport.shutDown()
        await server.stop()
        expectEqual(server.seen.connections, requests)
        for line in ["TTL: 44", "Urgency: high", "Content-Encoding: aes128gcm"] {
            expectContains(server.seen.received, "\r\n\(line)\r\n")
        }
    }

    @Test func aRefusalKeepsTheServicesReason() async throws {
        let server = try await ScriptedServer.start([
            .expect("\r\n\r\n"), .say("HTTP/1.1 400 Bad\r\nContent-Length: 20\r\n\r\n{\"reason\":\n\"BadTtl\"}"),
        ])
        var options = OutboundOptions(mail: nil, allowsPrivateAddresses: true)
        options.pushTimeout = .seconds(30)
        let transport = CurlTransport(options)
        let result = try await transport.push(Self.message(to: "http://127.0.0.1:\(server.port)/a"))
        await transport.shutDown()
        await server.stop()
        expectEqual(result, .refusedForGood(reason: #"HTTP 400 ({"reason": "BadTtl"})"#))
    }

    @Test func aPrivateEndpointIsNotCalled() async throws {
        let server = try await ScriptedServer.start([])
        let transport = CurlTransport(OutboundOptions(mail: nil, allowsPrivateAddresses: false))
        let result = try await transport.push(Self.message(to: "https://127.0.0.1:\(server.port)/a"))
        await transport.shutDown()
        await server.stop()
        expectEqual(result, .refusedForGood(reason: "127.0.0.1 is not an address on the public internet"))
        expectEqual(server.seen.connections, 0)
    }
}
