import HTTPTypes
import Hummingbird
import NIOConcurrencyHelpers
import NIOCore
import TestAssertions
import Testing

@testable import APIRequestHandling
@testable import APITestSupport

@Suite struct ResponseFramingTests {
    private struct StoreFailure: Error {}

    private struct Receiver: ResponseBodyWriter {
        let bytes = NIOLockedValueBox(ByteBuffer())

        func write(_ part: ByteBuffer) { _ = bytes.withLockedValue { $0.writeImmutableBuffer(part) } }
        func finish(_ trailingHeaders: HTTPFields?) {}
    }

    private static let pageBytes = 100_000

    /// Returns a body without a length, which has the next number of pages each time that it is produced.
    private static func body(pages counts: [Int]) -> ResponseBody {
        let counts = NIOLockedValueBox(counts[...])
        return ResponseBody { writer in
            guard let count = counts.withLockedValue({ $0.popFirst() }) else { throw StoreFailure() }
            for page in 0..<count { try await writer.write(ByteBuffer(repeating: UInt8(page), count: pageBytes)) }
            try await writer.finish(nil)
        }
    }

    private static func content(of body: ResponseBody) async throws -> ByteBuffer {
        let receiver = Receiver()
        try await body.write(receiver)
        return receiver.bytes.withLockedValue { $0 }
    }

    @Test func theServerGivesAStreamedDownloadItsLength() async throws {
        try await TestServer().test { client async throws in
            let ada = try await client.user("ada")
            let export = try await client.send(.get, "/v1/users/me/export", as: ada)
            expectEqual(export.status, 200)
            expectEqual(export.headers[.contentLength], "\(export.bytes.count)")
            // The first export may appear in the second one's history.
            let head = try await client.send(.head, "/v1/users/me/export", as: ada)
            expectEmpty(head.bytes)
            expectComparison(Int(head.headers[.contentLength] ?? "") ?? 0, >=, export.bytes.count)
        }
    }

    @Test func onlyLiveStreamsGoWithoutALength() {
        let framing = ResponseFraming(budget: MemoryBudget(limitBytes: 0))
        let types = ["text/csv", "application/json", "application/zip", "text/event-stream", "application/jsonl"]
        for (type, isLive) in zip(types, [false, false, false, true, true]) {
            var response = Response(status: .ok, headers: [.contentType: type], body: Self.body(pages: []))
            expectEqual(framing.needsSpool(response), !isLive, "\(type)")
            response.headers[.contentDisposition] = "attachment"
            expect(framing.needsSpool(response), "\(type)")
        }
    }

    @Test(arguments: [(16 << 20, [20]), (6 << 20, [20, 20]), (0, [20, 20])])
    func aBodyIsKeptIfItFitsAndOtherwiseProducedAgain(limitBytes: Int, pages: [Int]) async throws {
        let budget = MemoryBudget(limitBytes: limitBytes)
        let body = try await BodySpool.measure(Self.body(pages: pages), within: budget) { false }
        expectEqual(body.contentLength, 20 * Self.pageBytes)
        if pages.count == 1 {
            expectComparison(budget.held, >=, 20 * Self.pageBytes)
        } else {
            expectEqual(budget.held, 0)
        }
        let isSame = try await Self.content(of: body) == Self.content(of: Self.body(pages: [20]))
        expect(isSame)
    }

    @Test(arguments: [2, 4]) func aBodyThatChangesNeverReachesItsLength(pages: Int) async throws {
        let body = try await BodySpool.measure(Self.body(pages: [3, pages]), within: .init(limitBytes: 0)) { false }
        let receiver = Receiver()
        await expectThrows(ExactLengthWriter.LengthMismatch.self) { try await body.write(receiver) }
        expectComparison(receiver.bytes.withLockedValue { $0.readableBytes }, <, 3 * Self.pageBytes)
    }

    @Test func anErrorOrALostClientEndsTheWorkBeforeTheHead() async {
        let budget = MemoryBudget(limitBytes: 16 << 20)
        await expectThrows(StoreFailure.self) {
            try await BodySpool.measure(Self.body(pages: []), within: budget) { false }
        }
        await expectThrows(CancellationError.self) {
            try await BodySpool.measure(Self.body(pages: [200]), within: budget) { true }
        }
        expectEqual(budget.held, 0)
    }
}
