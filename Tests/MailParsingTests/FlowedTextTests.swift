import TestAssertions
import Testing

@testable import MailParsing

@Suite struct FlowedTextTests {
    @Test func joinsSoftBreaksWithinOneQuoteDepth() {
        let text = "One \ntwo.\n From here \n> quoted \n> too\n-- \nAda"
        expectEqual(FlowedText.unwrapped(text, deletesSpace: false), "One two.\nFrom here \n> quoted too\n-- \nAda")
    }

    @Test func deletesTheSpaceOfASoftBreakOnRequest() {
        expectEqual(FlowedText.unwrapped("領収 \n書です", deletesSpace: true), "領収書です")
    }
}
