import Domain
import Foundation
import Testing

@testable import API
@testable import APIPlatform
@testable import APITestSupport

/// Fails for a new capability or job until it says how its rights end, and for a grant until a test ends it.
///
/// A test claims a grant with a line in its comment: see ``EndedRightsTests``.
@Suite struct RightsCoverageTests {
    /// They store nothing that acts for a user, and cannot import the accounts.
    private static let belowAccounts: [any Capability.Type] = [ConfigurationCapability.self, LedgerCapability.self]
    /// It belongs to no capability.
    private static let erasure = "erasure"

    private static func gaps(_ capabilities: [any Capability.Type], jobs: [JobKind]) throws -> [String] {
        let providers = capabilities.compactMap { $0 as? any RightsProvider.Type }
        let grants = providers.flatMap { $0.grants }
        let classified = (grants.flatMap(\.jobs) + providers.flatMap { $0.unconditionalJobs }).map(\.name) + [erasure]
        let tested = try testedEndings()
        let silent = capabilities.filter { found in
            !(found is any RightsProvider.Type) && !belowAccounts.contains { $0 == found }
        }
        let endings = grants.flatMap { grant in grant.endings.map { "\(grant.name) by \($0)" } }
        return silent.map { "\($0) is no RightsProvider" }
            + jobs.filter { !classified.contains($0.name) }.map { "job \($0.name) is not classified" }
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
        let gaps = try Self.gaps(Capabilities.all, jobs: jobs)
        #expect(gaps == [])
    }

    private enum Raffles: Capability {
        static let tables: [any DeclaredTables] = []
        static func register(in registry: inout ServiceRegistry) {}
    }

    private enum Auctions: RightsProvider {
        static let tables: [any DeclaredTables] = []
        static let grants = [Grant("standing-bids", endsWith: [.block])]
        static let unconditionalJobs: [JobKind] = []
        static func register(in registry: inout ServiceRegistry) {}
    }

    @Test func aCapabilityThatIgnoresBlockingIsFound() throws {
        let gaps = try Self.gaps([Raffles.self, Auctions.self], jobs: [JobKind(255, "bid")])
        #expect(
            gaps == [
                "Raffles is no RightsProvider", "job bid is not classified", "no test ends standing-bids by block",
            ]
        )
    }
}
