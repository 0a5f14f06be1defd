import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct BankErasureTests {
    private static let erased = "Text removed with a deleted donor"

    @Test(arguments: [false, true]) func aDonorsDeletionRemovesTheTextsThatNameThem(hasAccount: Bool) async throws {
        try await TreasurerScene.run { scene in
            var donor = "/v1/users/\(scene.dora.id)"
            if hasAccount {
                let version = try await scene.client.send(.get, "/v1/users/me", as: scene.dora).headers[.eTag]
                let name = #"{"name": "Dora Müller"}"#
                _ = try await scene.client.send(.patch, "/v1/users/me", as: scene.dora, ifMatch: version, body: name)
                try await scene.give(1_000)
                try await scene.runDelayedJobs()
            } else {
                donor = try await scene.uri + "/contacts/" + scene.recordTransfer(1_000, from: "Dora Müller").donor
            }
            let texts = ["Dora Müller,LOAN", "MUELLER D,ROOF", "Acme Ltd,For Dora Muller 12", "Ben Müller,"]
            let rows = texts.enumerated().map { "2031-03-0\($0 + 1),\($1),1.00,,\($0 + 1).00" }
            var table = try await scene.bankTable(with: rows)
            table.set("decision", of: try require(table.rows.first), to: "ignored")
            try await table.confirm()

            let client = scene.client
            let deletion =
                try await hasAccount ? client.send(.delete, donor) : client.send(.delete, donor, as: scene.tess)
            expectEqual(deletion.status, 204)
            try await scene.runDelayedJobs()
            try await table.reload()
            expectEqual(table.rows.map(\.text), [Self.erased, Self.erased, "Ben Müller"])

            // The line may be a namesake's, so its file restores the text that is needed to decide it.
            try await expectEqual(scene.bankTable(with: rows).rows.first?.text, "MUELLER D · ROOF")
            let id = try require(try await scene.items("/imports").first?["id"].string)
            let decisions = try await table.browser.open(scene.importPage("/v1/imports/\(id)/decisions"))
            decisions.text.expect(has: Self.erased, lacks: "LOAN")
        }
    }

    @Test(arguments: [false, true])
    func aDonorsDeletionRemovesTheTextOfTheirGiftUnderAnotherName(isReopened: Bool) async throws {
        try await TreasurerScene.run { scene in
            var table = try await scene.bankTable(with: ["2031-03-03,Shaw Roofing,JOB 7,50.00,,50.00"])
            try await table.remember(donors: "Ada Alder")
            let donor = try require(try await scene.items("/gifts").first?["donor"]["id"].string)
            let id = try require(try await scene.items("/imports").first?["id"].string)
            if isReopened { try await scene.json(.put, "/v1/imports/\(id)/decisions/2", #"{"decision": "open"}"#) }
            try await scene.json(.delete, scene.uri + "/contacts/\(donor)")
            try await table.browser.open(table.path + "/statements/\(id)").text.expect(has: Self.erased, lacks: "Shaw")
        }
    }

    @Test func undoingARefundDoesNotReviveADeletedContactsReceipt() async throws {
        try await TreasurerScene.run { scene in
            let donor = try await scene.recordTransfer(5_000, from: "Ada Alder").donor
            try await scene.runDelayedJobs()
            var table = try await scene.bankTable(with: ["2031-03-08,Ada Alder,,,50.00,0.00"])
            try await table.decideFirst(as: "Refund of")
            try require(table.rows.isEmpty)
            try await scene.runDelayedJobs()
            try await expectEqual(
                scene.client.send(.delete, scene.uri + "/contacts/\(donor)", as: scene.tess).status,
                204
            )
            let issued = try await scene.items("/receipts").count
            try requireComparison(issued, >, 0)
            let id = try require(try await scene.items("/imports").first?["id"].string)
            try await scene.undoStatement("/v1/imports/\(id)")
            try await expectEqual(scene.items("/receipts").count, issued)
        }
    }

    @Test func aDepositsLineKeepsNoName() async throws {
        try await TreasurerScene.run { scene in
            try await scene.cheque(20_000, on: "2031-03-01")
            var table = try await scene.bankTable(with: ["2031-03-02,Tom Shaw,,200.00,,"])
            try await table.decideFirst(as: "Deposit of")
            try require(table.rows.isEmpty)
            let id = try require(try await scene.items("/imports").first?["id"].string)
            let page = try await table.browser.open(table.path + "/statements/\(id)")
            page.text.expect(has: "200.00", lacks: "Shaw")
        }
    }
}
