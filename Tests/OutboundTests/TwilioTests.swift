import Domain
import TestAssertions
import Testing

@testable import Outbound

@Suite(.timeLimit(.minutes(5))) struct TwilioTests {
    private static let digits = String(repeating: "0", count: 32)

    private static func account(
        _ sender: String = "+15005550006",
        url: String = "https://twilio.example"
    ) -> TwilioAccount {
        TwilioAccount(url: url, sid: "AC" + digits, sender: sender, username: "user", password: "secret")
    }

    @Test func theRequestIsAForm() {
        let message = OutgoingText(to: "+4930901820", title: "Grüße & 1+1=2 ~*", link: "https://a/b", validity: .zero)
        let request = Self.account().request(for: message)
        expectEqual(request.url, "https://twilio.example/2010-04-01/Accounts/AC\(Self.digits)/Messages.json")
        expectContains(request.headers, .init("Authorization", "Basic dXNlcjpzZWNyZXQ="))
        let expected = """
            To=%2B4930901820&ValidityPeriod=1&From=%2B15005550006&\
            Body=Gr%C3%BC%C3%9Fe+%26+1%2B1%3D2+~%2A%0Ahttps%3A%2F%2Fa%2Fb
            """
        expectEqual(String(decoding: request.body, as: UTF8.self), expected)
        let plain = OutgoingText(to: "+1", title: "a", link: nil, validity: nil)
        let ofService = Self.account("MG" + Self.digits).request(for: plain).body
        expectEqual(String(decoding: ofService, as: UTF8.self), "To=%2B1&MessagingServiceSid=MG\(Self.digits)&Body=a")
    }

    @Test func longTextsAreShortenedBetweenCharacters() {
        let title = String(repeating: "😀", count: 900)
        let body = OutgoingText(to: "", title: title, link: "link", validity: nil).body
        expectEqual(body, String(repeating: "😀", count: 98) + "...\nlink")
        expectEqual(OutgoingText(to: "", title: "a", link: title, validity: nil).body, "a")
    }

    @Test(arguments: [
        (400, 21_610, "opted out"), (400, 21_211, "permanent"), (400, 21_408, "permanent"), (400, 99_999, "permanent"),
        (400, 21_606, "retry"), (401, 20_003, "retry"), (404, 20_404, "retry"), (429, 20_429, "retry"),
        (503, 20_503, "retry"), (500, 20_500, "unknown"),
    ])
    func errorsAreSorted(status: Int, code: Int, expected: String) {
        let body = Array(#"{"code": \#(code), "message": "Why", "status": \#(status)}"#.utf8)
        let result = TwilioResponse.result(status: status, body: body, usual: .refusedForNow(reason: ""))
        let found =
            switch result {
            case .done: "done"
            case .refusedForGood(_, let isRecipient): isRecipient ? "opted out" : "permanent"
            case .refusedForNow: "retry"
            case .unanswered: "unknown"
            }
        expectEqual(found, expected)
        expectEqual(result.reason, "HTTP \(status), Twilio error \(code): Why")
    }

    @Test func anUnreadableErrorIsRetried() {
        var generator = SeededGenerator(seed: 1)
        for _ in 0..<300 {
            let body = generator.bytes(
                of: ["{", "}", "\"code\"", "\"message\"", ":", ",", "[", "null", "1e999"],
                upTo: 9
            )
            let result = TwilioResponse.result(status: 400, body: body, usual: .refusedForNow(reason: ""))
            expectEqual(result, .refusedForNow(reason: "HTTP 400"))
        }
    }

    @Test func theResponseIsReadAndALostOneIsUnknown() async throws {
        func result(_ step: ScriptedServer.Step) async throws -> CallResult {
            let server = try await ScriptedServer.start([.expect("Body=a"), step])
            var options = OutboundOptions(mail: nil, allowsPrivateAddresses: false)
            options.twilio = Self.account(url: "http://127.0.0.1:\(server.port)")
            let transport = CurlTransport(options)
            let result = await transport.text(OutgoingText(to: "+1", title: "a", link: nil, validity: nil))
            await transport.shutDown()
            await server.stop()
            return result
        }
        let busy = "HTTP/1.1 429 Busy\r\nRetry-After: 9\r\nContent-Length: 14\r\n\r\n{\"code\":20429}"
        let expected = CallResult.refusedForNow(reason: "HTTP 429, Twilio error 20429: ", retryAfter: .seconds(9))
        try await expectEqual(result(.say(busy)), expected)
        let lost = try await result(.close)
        expectEqual(lost, .unanswered(reason: lost.reason ?? ""))
    }
}
