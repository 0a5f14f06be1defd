import TestAssertions
import Testing

@Suite struct ExpectTests {
    @Test func onlyAFalseConditionIsReportedWithItsSource() {
        expect(true)
        withKnownIssue {
            expect(1 + 1 == 3, "a comment")
        } matching: { issue in
            issue.comments.map(\.rawValue) == ["Expectation failed: expect(1 + 1 == 3, \"a comment\")\na comment"]
        }
    }
}
