import Synchronization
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

    @Test func aMissingValueOrAFalseConditionEndsTheTest() throws {
        expectEqual(try require(Int("7")), 7)
        try require(true)
        expectEqual(issues { expectNil(try? require(Int("none"))) }.count, 1)
        expectEqual(issues { expectNil(try? require(false)) }.count, 1)
    }

    @Test func aFailedCheckOfACollectionShowsItsElements() {
        expectContains("gala", "al")
        expectContains([1, 2], 2)
        expectNotContains("gala", "x")
        expectNotContains([1, 2], 3)
        expectEmpty([Int]())
        let failures = issues {
            expectContains("gala", "x")
            expectContains([1, 2], 3)
            expectNotContains("gala", "al")
            expectNotContains([1, 2], 2)
            expectEmpty([1, 2])
        }
        expectEqual(failures.count, 5)
        expectAll(failures, "\(failures)") { $0.contains("left:  \"gala\"") || $0.contains(" [1, 2]") }
    }

    @Test func aWrongPrefixSuffixOrElementIsShown() {
        expectPrefix("gala", "ga")
        expectSuffix("gala", "la")
        expectAll([1, 2]) { $0 < 3 }
        let failures = issues {
            expectPrefix("gala", "la")
            expectSuffix("gala", "ga")
            expectAll([1, 2, 3]) { $0 < 2 }
        }
        expectEqual(
            failures.map { $0.split(separator: "\n").last },
            ["right: \"la\"", "right: \"ga\"", "element: 2"]
        )
    }

    @Test func onlyTheExpectedErrorPasses() async {
        enum Failure: Error { case first, second }
        func fail() throws { throw Failure.first }
        func failLater() async throws { throw Failure.first }

        expectEqual(expectThrows(Failure.self) { try fail() }, .first)
        expectEqual(expectThrows(Failure.first) { try fail() }, .first)
        expectEqual(await expectThrows(Failure.self) { try await failLater() }, .first)
        expectEqual(await expectThrows(Failure.first) { try await failLater() }, .first)
        expectNoThrow {}
        await expectNoThrow { await Task.yield() }
        withKnownIssue { expectNoThrow { try fail() } }
        await withKnownIssue { await expectNoThrow { try await failLater() } }
        withKnownIssue { expectThrows(Failure.self) {} }
        withKnownIssue { expectThrows(Failure.first) {} }
        withKnownIssue { expectThrows(Failure.second) { try fail() } }
        withKnownIssue { expectThrows(CancellationError.self) { try fail() } }
        await withKnownIssue { await expectThrows(Failure.self) { await Task.yield() } }
        await withKnownIssue { await expectThrows(Failure.first) { await Task.yield() } }
        await withKnownIssue { await expectThrows(Failure.second) { try await failLater() } }
        await withKnownIssue { await expectThrows(CancellationError.self) { try await failLater() } }
    }

    /// Returns the text of each failure that `body` records.
    private func issues(_ body: () -> Void) -> [String] {
        let recorded = Mutex<[String]>([])
        withKnownIssue {
            body()
        } matching: { issue in
            recorded.withLock { $0 += issue.comments.map(\.rawValue) }
            return true
        }
        return recorded.withLock { $0 }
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
