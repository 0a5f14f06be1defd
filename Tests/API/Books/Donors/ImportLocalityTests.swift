import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import APITestSupport
@testable import DomainCore
@testable import DomainDonors
@testable import DomainImports

@Suite struct ImportLocalityTests {
    @Test(arguments: [1, 8])
    func aBatchIsOneEntry(parts: Int) async throws {
        try await DonorScene.run { scene in
            scene.server.backend.splitHomes(into: parts)
            func spans(rows: Int, on day: String) async throws -> [Int] {
                let lines = ["Name,Email,Amount,Date"] + (1...rows).map { "Ada Lovelace,ada@example.org,\($0),\(day)" }
                let preview = try await scene.upload(lines.joined(separator: "\n").utf8)
                try await scene.runJobs()
                return try await scene.server.backend.commitSpans { _ = try await scene.finish(preview) }
            }
            _ = try await spans(rows: 1, on: "2024-01-13")
            let small = try await spans(rows: 1, on: "2024-01-14")
            let large = try await spans(rows: 600, on: "2024-01-15")
            expectEqual(large.filter { $0 > 1 }, small.filter { $0 > 1 })
            // The rows need more commits, which therefore have one partition each, and hold many rows each.
            expect((1...600 / 30).contains(large.count - small.count), "\(large.count - small.count)")
            try await expectEqual(scene.offline(), 100 * (2 + 600 * 601 / 2))
        }
    }

    @Test func anOfflineTotalIncludesThePartFromBeforeTheUpgrade() async throws {
        try await DonorScene.run { scene in
            try await scene.server.migrate("offline-total")
            try await scene.record(30)
            try await expectEqual(scene.offline(), 130)
        }
    }
}
