import Domain
import DomainHarness
import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

/// The numbers of the gateway and of the bank.
@Suite struct OutsideReferenceTests {
    private struct Movement: Equatable {
        let kind: String
        var reference: String?
    }

    @Test(arguments: [false, true], [false, true])
    func everyGatewayIDFindsAGiftThatIsNotAnonymous(isAnonymous: Bool, isMigrated: Bool) async throws {
        try await TreasurerScene.run { scene in
            try await scene.give(7_000)
            try await scene.give(10_000, anonymous: isAnonymous)
            let intent = scene.lastIntent
            let refund = try require(scene.sandbox.refundInDashboard(intent, amount: 500, at: scene.now))
            try await scene.reconcile()
            let dispute = try require(scene.sandbox.dispute(intent, amount: 1_000, at: scene.now))
            try await scene.reconcile()
            // These rows result from the same steps.
            if isMigrated { try await scene.server.migrate("disputed-\(isAnonymous ? "anonymous" : "named")-gift") }
            for id in [intent, "ch_" + intent, "txn_" + intent, refund, dispute] {
                let amounts = try await scene.items("/gifts?q=\(id)").map { $0["amount"].int }
                expectEqual(amounts, isAnonymous ? [] : [10_000], "\(id)")
            }
        }
    }

    @Test func theStatementHasTheBankReferenceOfAPayout() async throws {
        try await TreasurerScene.run { scene in
            try await scene.give(10_000)
            try await scene.payOut(4_000, reference: "TR-1")
            let query = DefaultReport.statement.query.replacing("\n", with: " ")
            let body = #"{"query": "\#(query)", "organizationId": "\#(scene.organization)"}"#
            let result = try await scene.client.send(.post, "/v1/queries", as: scene.tess, body: body)
            let rows = result.json["rows"].array?.compactMap(\.array) ?? []
            // The kind and the reference are the statement's last two columns.
            let movements = rows.map { Movement(kind: $0[$0.count - 2].string ?? "", reference: $0.last?.string) }
            expectEqual(
                movements.sorted { $0.kind < $1.kind },
                [
                    Movement(kind: "donation"), Movement(kind: "gateway-fee"),
                    Movement(kind: "payout", reference: "TR-1"),
                ]
            )
        }
    }
}
