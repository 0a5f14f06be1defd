import MailParsing
import TestAssertions
import Testing

/// A reply is cut only at the marker.
@Suite struct MarkedReplyTests {
    private static let transfer = "The bank wrote:\n\nFrom: A. King\nDate: 1 March\n\nIs that yours?"

    @Test(arguments: [
        "", "On Mon, 1 Mar 2027, Gala <\ngala@example.org> wrote:\n\n> MARK\n> Old",
        "> On 1 Mar 2027, Gala wrote:\n>\n> MARK\n> Old",
        "________\nFrom: Gala <gala@example.org>\nSent: Monday\nSubject: [#1001] Help\n\nMARK\n\nOld",
    ])
    func keepsAllThatTheSenderWrote(history: String) {
        let reply = MarkedReply(history.isEmpty ? Self.transfer : Self.transfer + "\n\n" + history, marker: "MARK")
        expectEqual(reply.text, Self.transfer)
        expect(!reply.isDoubtful)
    }

    @Test func keepsTextBelowTheQuotation() {
        let reply = MarkedReply(
            "On Monday, Gala wrote:\n> MARK\n> When?\n\nToday.\n\n> Where?\n\nHere.",
            marker: "MARK"
        )
        expectEqual(reply.text, "Today.\n\nHere.")
        expectEqual(reply.quotation, "> \n> When?\n> Where?")
        expect(!reply.isDoubtful)
    }

    @Test(arguments: [
        "Yes\n\n> Old", "Yes\n\nFrom: Hana <hana@example.org>\nDate: Monday\n\nOld",
        "Yes\n\nOn 1 March, Hana wrote:\nOld",
        "Yes\n\nFrom: Hana\nSent: Monday\n\nA secret\n\nFrom: Gala\nSent: Monday\n\nMARK\nOld",
        "From: Gala\nSent: Monday\n\nMARK\nWhen? Today.", "",
        "Yes\n\nFrom: Gala\nSent: Monday\nAnd more\n\nMARK\nOld",
        "Type this\n> A command\n\n> On 1 Mar 2027, Gala wrote:\n>\n> MARK\n> Old",
    ])
    func doubtsAnyOtherQuotation(text: String) { expect(MarkedReply(text, marker: "MARK").isDoubtful) }
}
