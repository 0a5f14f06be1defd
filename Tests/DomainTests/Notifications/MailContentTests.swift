import Domain
import DomainHarness
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainNotifications

@Suite struct MailContentTests {
    private static func tokens(_ keys: [[UInt8]]) -> MailTokens {
        let settings = NotificationSettings(sender: .init(name: "", address: "gala+out@example.org"), linkKeys: keys)
        return MailTokens(settings, secrets: SimulatedOutbound(seed: 1))
    }

    @Test func anAddressHoldsItsNumbersForOnePurpose() throws {
        let address = try require(Self.tokens([[1]]).address("case", [7, .max]))
        expect(address.wholeMatch(of: #/gala\+[a-z2-7]{42}@example\.org/#) != nil)
        expectEqual(Self.tokens([[2], [1]]).numbers("case", inAddress: "<\(address.uppercased())>"), [7, .max])
        expectNil(Self.tokens([[1]]).numbers("rsvp", inAddress: address))
        expectNil(Self.tokens([[2]]).numbers("case", inAddress: address))
        expectNil(Self.tokens([[1]]).numbers("case", inAddress: address.replacing("+a", with: "+b")))
        expectNil(Self.tokens([]).sign("case", [7]))
    }

    @Test func aStrangersMessageIDCannotInjectAHeader() {
        var content = MailContent()
        content.inReplyTo = "<a@b>\r\nBcc: <eve@example.org>"
        content.references = (1...30).map { "\($0)@a" } + ["x y@a"]
        expectEqual(content.fields.map(\.name), ["References"])
        expectEqual(content.fields[0].value.split(separator: "\r\n "), ([1] + (22...30)).map { "<\($0)@a>" })
    }
}
