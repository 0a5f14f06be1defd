import ArgumentParser
import TestAssertions
import Testing

@testable import GalactlBackup
@testable import GalactlCommands

@Suite struct MoneyCommandTests {
    private func run(_ arguments: [String], _ nodes: ScriptedNode...) async throws {
        defer { for node in nodes { node.end() } }
        let options = ["--endpoint", nodes.map(\.endpoint).joined(separator: ","), "--token", "t"]
        var command = try require(try Galactl.parseAsRoot(arguments + options) as? any AsyncParsableCommand)
        try await command.run()
    }

    @Test(
        arguments: [("12.5", "USD", 1_250), ("12", "USD", 1_200), ("12", "JPY", 12), ("0.001", "KWD", 1)]
            as [(String, String, Int64)]
    )
    func amountsAreReadInMajorUnits(text: String, currency: String, expected: Int64) throws {
        let amount = try require(Amount(decimal: text, currency: currency))
        expectEqual(amount.amount, expected)
        expectEqual(Amount(decimal: amount.decimal, currency: currency), amount)
    }

    @Test(arguments: ["", "0", "-1", "+1", "12.345", "1,250", "12.", ".5", "1.2.3", "1e3", "99999999999999999999"])
    func invalidAmountsAreRejected(text: String) { expectNil(Amount(decimal: text, currency: "USD")) }

    @Test(arguments: [true, false])
    func reconcileFailsOnlyIfADifferenceRemains(hasDifference: Bool) async throws {
        let difference = hasDifference ? #"{"id": "pi_1", "kind": "unmatched", "detail": "Refund it."}"# : ""
        let report = """
            {"completedAt": "t", "hasMore": false, "transactions": 1, "foreign": 0, "waiting": 0, "balances": [], \
            "differences": [\(difference)], "hasMoreDifferences": false}
            """
        var exitCode: Int32 = 0
        do {
            try await run(["ledger", "reconcile"], ScriptedNode { _ in (200, report) })
        } catch let failure as Failure { exitCode = failure.exitCode }
        expectEqual(exitCode, hasDifference ? 1 : 0)
    }

    @Test(arguments: [["assign", "pi_1", "--event", "7"], ["refund", "pi_1"]])
    func aDecisionOnAChargeIsOneRequest(arguments: [String]) async throws {
        let report = """
            {"hasMore": false, "transactions": 1, "foreign": 0, "waiting": 0, "balances": [], "differences": [], \
            "hasMoreDifferences": false}
            """
        let node = try ScriptedNode { _ in (200, report) }
        try await run(["ledger"] + arguments + ["--yes"], node)
        expectEqual(node.received.count { $0.hasPrefix("POST /v1/ledger/reconciliation/\(arguments[0])") }, 1)
    }
}
