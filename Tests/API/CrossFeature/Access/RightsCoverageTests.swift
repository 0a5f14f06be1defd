import Domain
import Foundation
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport

/// Fails for a new job until it says how its rights end, and for a grant until a test ends it.
///
/// A test claims a grant with a line in its comment: see ``EndedRightsTests``.
@Suite struct RightsCoverageTests {
    /// It belongs to no capability.
    private static let erasure = "erasure"

    private static func gaps(_ providers: [any RightsProvider.Type], jobs: [JobKind]) throws -> [String] {
        let grants = providers.flatMap { $0.grants }
        let classified = (grants.flatMap(\.jobs) + providers.flatMap { $0.unconditionalJobs }).map(\.name) + [erasure]
        let tested = try testedEndings()
        let endings = grants.flatMap { grant in grant.endings.map { "\(grant.name) by \($0)" } }
        return jobs.filter { !classified.contains($0.name) }.map { "job \($0.name) is not classified" }
            + endings.filter { !tested.contains($0) }.map { "no test ends \($0)" }
    }

    private static func testedEndings() throws -> Set<String> {
        let root = URL(fileURLWithPath: #filePath).appendingPathComponent("../../../..").standardized
        var found: Set<String> = []
        for path in try FileManager.default.subpathsOfDirectory(atPath: root.path) where path.hasSuffix("Tests.swift") {
            let source = try String(contentsOf: root.appendingPathComponent(path), encoding: .utf8)
            for rest in source.components(separatedBy: "/// Grant `").dropFirst() {
                guard let claim = rest.prefixMatch(of: #/([\w-]+)` ends with: ([a-z, ]+)\./#) else { continue }
                found.formUnion(claim.2.components(separatedBy: ", ").map { "\(claim.1) by \($0)" })
            }
        }
        return found
    }

    @Test func everyCapabilityEndsItsRights() async throws {
        let jobs = try await TestServer().platform.registry.jobHandlers.map(\.kind)
        let gaps = try Self.gaps(Capabilities.complete.map { $0 }, jobs: jobs)
        expectEqual(gaps, [])
    }

    private enum Auctions: RightsProvider {
        static let tables: [any DeclaredTables] = []
        static let grants = [Grant("standing-bids", endsWith: [.block])]
        static let unconditionalJobs: [JobKind] = []
        static func register(in registry: inout ServiceRegistry) {}
    }

    @Test func aCapabilityThatIgnoresBlockingIsFound() throws {
        let gaps = try Self.gaps([Auctions.self], jobs: [JobKind(255, "bid")])
        expectEqual(gaps, ["job bid is not classified", "no test ends standing-bids by block"])
    }
}
