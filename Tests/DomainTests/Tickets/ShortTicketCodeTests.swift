import Domain
import TestAssertions
import Testing

@testable import DomainTickets

@Suite struct ShortTicketCodeTests {
    @Test(arguments: ["10K3-Q9XA", " lok3 q9xa ", "IOK3–Q9XA", "１０Ｋ３Ｑ９ＸＡ"])
    func aCodeIsReadHoweverItIsTyped(text: String) { expectEqual(ShortTicketCode(text)?.description, "10K3-Q9XA") }

    @Test(arguments: ["", "10K3-Q9X", "10K3-Q9XAA", "10K3-Q9XU", "10K3-Q9X😀"])
    func otherTextIsNoCode(text: String) { expectNil(ShortTicketCode(text)) }

    /// Printed tickets and stored keys depend on it.
    @Test func theLocatorNeverChanges() { expectEqual(ShortTicketCode.locator(of: TicketID(1)), 0x9E377) }

    @Test func whateverIsReadCanBeReadAgain() {
        let pieces = ["0", "o", "L", "z", "7", "K", "x", "3", "-", " ", "ß", "\u{301}", "\0", "ﬁ"]
        var state: UInt64 = 1
        var read = 0
        for _ in 0..<2_000 {
            let text = (0..<9).map { _ in
                state = state &* 6_364_136_223_846_793_005 &+ 1
                return pieces[Int(state >> 33) % pieces.count]
            }.joined()
            guard let code = ShortTicketCode(text) else { continue }
            read += 1
            expectEqual(ShortTicketCode(code.description), code)
        }
        expectComparison(read, >, 0)
    }
}
