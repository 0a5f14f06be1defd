import TestAssertions
import Testing

@testable import GalactlCommands

@Suite(.timeLimit(.minutes(1))) struct ListPagingTests {
    /// Serves pages of JSON items at any path. A cursor is the number of its page.
    private func read<Value>(_ pages: [String], _ body: (ClusterConnection) async throws -> Value) async throws -> Value
    {
        let node = try ScriptedNode { request in
            let number = request.firstMatch(of: /cursor=(\d+)/).flatMap { Int($0.1) } ?? 0
            let next = number + 1 < pages.count ? "\"\(number + 1)\"" : "null"
            return (200, #"{"items": [\#(pages[number])], "nextCursor": \#(next)}"#)
        }
        defer { node.end() }
        let cluster = ClusterConnection(endpoints: [node.endpoint], token: "t", timeoutSeconds: 10)
        let result: Result<Value, any Error>
        do { result = .success(try await body(cluster)) } catch { result = .failure(error) }
        await cluster.close()
        return try result.get()
    }

    @Test func listContinuesAfterShortAndEmptyPages() async throws {
        let items: [Int] = try await read(["1, 2", "", "3"]) { try await $0.list("/v1/numbers") }
        expectEqual(items, [1, 2, 3])
    }

    @Test(arguments: 1...4) func listIsTruncatedOnlyIfItemsAreLeftOut(limit: Int) async throws {
        let found: ListPrefix<Int> = try await read(["1, 2", "", "3", ""]) {
            try await $0.list("/v1/numbers", limit: limit)
        }
        expectEqual(found.items, Array([1, 2, 3].prefix(limit)))
        expectEqual(found.isTruncated, limit < 3)
    }

    @Test func deadJobsAreCountedOnAllPages() async throws {
        let job = #"{"id": "1", "kind": "mail", "status": "dead", "dueAt": "x", "tries": 1}"#
        try await expectEqual(read([job, "", job]) { await $0.pendingWork().deadJobs }, 2)
    }
}
