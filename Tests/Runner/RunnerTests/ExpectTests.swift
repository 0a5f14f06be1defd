import TestAssertions
import Testing

@Suite struct ExpectTests {
    @Test func onlyAFalseConditionIsReportedWithItsSource() {
        expect(true)
        withKnownIssue {
            expect([1].isEmpty, "a comment")
        } matching: { issue in
            issue.comments.map(\.rawValue) == ["Expectation failed: expect([1].isEmpty, \"a comment\")\na comment"]
        }
    }

    @Test func aFailedComparisonShowsItsWholeStatementAndBothValues() {
        expectEqual(1 + 1, 2)
        withKnownIssue {
            expectEqual(
                1 + 1,
                3
            )
        } matching: { issue in
            issue.comments == ["Expectation failed: expectEqual(\n    1 + 1,\n    3\n)\nactual:   2\nexpected: 3"]
        }
    }

    @Test func aFailedOrderingShowsBothValues() {
        expectComparison(1 + 1, <, 3)
        withKnownIssue {
            expectComparison(1 + 1, >, 3)
        } matching: { issue in
            issue.comments == ["Expectation failed: expectComparison(1 + 1, >, 3)\nleft:  2\nright: 3"]
        }
    }

    @Test func aFailedRequirementShowsBothValuesAndThrows() throws {
        try requireComparison(1 + 1, ==, 2)
        withKnownIssue {
            let result: Void? = try? requireComparison(1 + 1, ==, 3)
            expectNil(result)
        } matching: { issue in
            issue.comments.first?.rawValue.hasSuffix("\nleft:  2\nright: 3") == true
        }
    }

    @Test func anUnexpectedValueIsShown() {
        expectNil(Int("none"))
        withKnownIssue {
            expectNil([7].first)
        } matching: { issue in
            issue.comments == ["Expectation failed: expectNil([7].first)\nactual: 7"]
        }
    }
}
