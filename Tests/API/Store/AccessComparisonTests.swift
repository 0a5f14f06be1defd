import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APIStore
@testable import APITestSupport

@Suite struct AccessComparisonTests {
    private let server: TestServer

    init() async throws { server = try await TestServer() }

    private func node(accounts: AccountFile? = nil, tokens: AccessTokens? = nil) -> AccessComparison {
        let settings = AccessSettings(accounts.map { Operators($0) } ?? server.operators, tokens ?? server.tokens)
        return AccessComparison(server.platform.services.database, server.cluster) { settings }
    }

    /// Returns the warning of node 1, which node 2 agrees with.
    private func warning(third: AccessComparison?, _ state: ClusterReport.Node.State = .up) async throws -> String? {
        try await node().publish(as: 2)
        try await third?.publish(as: 3)
        let nodes = zip([1, 2, 3] as [UInt64], [.up, .up, state]).map {
            ClusterReport.Node(id: $0, address: "", state: $1, level: nil)
        }
        let checks = try await node().checks(on: 1, among: nodes)
        let check = try require(checks.first)
        return check.status == .ok ? nil : check.detail
    }

    @Test func revokedTokensAndPasswordsDifferUntilTheFileIsCopied() async throws {
        let reordered = try AccountFile([server.user, server.admin])
        let edited = Account(id: "1", username: "admin", password: server.user.password, role: .admin)
        for file in [reordered.endingTokens(of: "admin"), try AccountFile([edited, server.user])] {
            let text = try await warning(third: node(accounts: file))
            expectEqual(text?.hasPrefix("the operators' accounts differ between nodes 1, 2 and node 3: copy"), true)
        }
        try await expectNil(warning(third: node(accounts: reordered)))
    }

    @Test func tokenKeysAreNamed() async throws {
        let tokens = await AccessTokens(keys: try TokenKeys.generate(), cluster: "test")
        let text = try await warning(third: node(tokens: tokens)) ?? ""
        expectContains(text, "token keys")
        expectNotContains(text, "accounts")
    }

    /// Nodes of level 8 require fields 3 to 5, and compare them.
    @Test func anUpgradedNodeKeepsTheLoginRulesThatItHadStored() async throws {
        let database = server.platform.services.database
        let key = AccessSettings.key(ofNode: 3)
        let lenientRules: [UInt8] = [3 << 1, 0, 4 << 1, 0, 5 << 1, 0]
        let outdated = AccessSettings(Operators(try AccountFile([])), server.tokens)
        let earlier = try AccessSettings(encoded: outdated.encoded + lenientRules)
        _ = try await database.transact { $0.put(earlier, at: key) }

        try await expectNil(warning(third: node()))
        let stored = try await database.snapshot().record(AccessSettings.self, at: key)?.record
        expectEqual(stored?.encoded, AccessSettings(server.operators, server.tokens).encoded + lenientRules)
    }

    @Test func aNodeThatHasNoRecordOrDoesNotRunIsNotCompared() async throws {
        try await expectNil(warning(third: nil))
        for state in [ClusterReport.Node.State.down, .gone, .joining] {
            try await expectNil(warning(third: node(accounts: AccountFile([])), state))
        }
    }
}
