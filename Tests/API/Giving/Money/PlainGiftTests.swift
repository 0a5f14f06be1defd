import Domain
import NIOCore
import TestAssertions
import Testing

@testable import API
@testable import APIFastPath
@testable import APIGiving
@testable import APIRequestHandling
@testable import APITestSupport

/// The fast parser of donation bodies must agree with the full parser.
@Suite struct PlainGiftTests {
    private static func inFull(_ body: [UInt8]) -> (request: GiftRequest, digest: [UInt8])? {
        var errors = ValidationErrors()
        guard let json = try? JSONParser.parse(ByteBuffer(bytes: body)),
            let gift = Body.read(json, &errors, GiftRequest.read)
        else { return nil }
        return (gift, BodyDigest.of(json))
    }

    private static func isSame(_ a: GiftRequest, _ b: GiftRequest) -> Bool {
        a.allocations == b.allocations && a.currency == b.currency && a.source == b.source
            && a.isAnonymous == b.isAnonymous && a.message == b.message
    }

    @Test(arguments: [
        #"{"allocations": [{"eventId": "1", "amount": 1}], "currency": "USD", "source": {"type": "wallet"}}"#,
        #"{"source":{"type":"wallet"},"currency":"JPY","allocations":[{"amount":12,"eventId":"9223372036854775807"}]}"#,
        """
         {"message": "Well done!", "anonymous": true, "currency": "USD", "source": { "type" : "wallet" },
          "allocations": [ {"eventId": "1", "amount": 1} , {"eventId": "2", "amount": 1000000000000000} ]}\t\r\n
        """,
    ])
    func commonBodiesUseTheFastParser(text: String) throws {
        let body = Array(text.utf8)
        let found = PlainGift.read(body.span)
        let plain = try require(found)
        let full = try require(Self.inFull(body))
        expect(Self.isSame(plain.request, full.request))
        expectEqual(plain.digest, full.digest)
    }

    private static let members = [
        #""currency": "USD""#, #""currency":"KWD""#, #""currency": "usd""#, #""currency": null"#,
        #""source": {"type": "wallet"}"#, #""source":{"type":"wallet"}"#, #""source": {"type": "card", "token": "t"}"#,
        #""source": {"type": "wallet", "token": "t"}"#, #""source": "wallet""#,
        #""allocations": [{"eventId": "12", "amount": 3}]"#, #""allocations":[{"amount":3,"eventId":"12"}]"#,
        #""allocations": [{"eventId": "12", "amount": 3}, {"eventId": "13", "amount": 4}]"#,
        #""allocations": []"#, #""allocations": [{"eventId": "12"}]"#,
        #""allocations": [{"eventId": 12, "amount": 3}]"#,
        #""allocations": [{"eventId": "012", "amount": 3}]"#, #""allocations": [{"eventId": "12", "amount": 03}]"#,
        #""allocations": [{"eventId": "12", "amount": -3}]"#, #""allocations": [{"eventId": "12", "amount": 3e2}]"#,
        #""allocations": [{"eventId": "12" "amount": 3, "eventId": "13"}]"#,
        #""allocations": [{"eventId": "9999999999999999999", "eventId": "13", "amount": 3}]"#,
        #""allocations": [{"eventId": "12", "amount": 9999999999999999999, "amount": 3}]"#,
        #""anonymous": true"#, #""anonymous": false"#, #""anonymous": null"#, #""anonymous": "true""#,
        #""message": "Hello""#, #""message": " Hello""#, #""message": "a\nb""#, #""message": "é""#, #""message": """#,
        #""message": "a\#u{7F}""#, #""message": "\#(String(repeating: "m", count: 501))""#, #""anonimous": true"#,
    ]

    @Test func bothParsersAgreeOnRandomBodies() {
        var random = RandomRequests(seed: 5)
        var count = 0
        for _ in 0..<20_000 {
            var chosen = [Self.members[random.number(upTo: 1)], Self.members[4 + random.number(upTo: 1)]]
            chosen.append(Self.members[9 + random.number(upTo: 2)])
            if random.happens(oneIn: 2) {
                chosen.insert(
                    Self.members[random.number(upTo: Self.members.count - 1)],
                    at: random.number(upTo: chosen.count)
                )
            }
            var body = Array("{\(chosen.joined(separator: random.happens(oneIn: 2) ? "," : " ,\n "))}".utf8)
            if random.happens(oneIn: 2) { random.damage(&body) }
            guard let plain = PlainGift.read(body.span) else { continue }
            count += 1
            let full = Self.inFull(body)
            let isSame = full.map { Self.isSame(plain.request, $0.request) && plain.digest == $0.digest } ?? false
            expect(isSame, "\(String(decoding: body, as: UTF8.self))")
        }
        expectComparison(count, >, 5_000)
    }
}
