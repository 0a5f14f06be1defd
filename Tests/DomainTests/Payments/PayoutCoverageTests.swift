import Foundation
import Testing

@testable import DomainPayments

/// Fails for a new way to the bank that avoids ``PayoutAssessor``, and for a risk without a test or a description.
@Suite struct PayoutCoverageTests {
    private static let root = URL(filePath: #filePath + "/../../../..").standardized

    private static func text(_ path: String) throws -> String {
        try String(contentsOf: root.appending(path: path), encoding: .utf8)
    }

    /// The files that name the platform's bank account without creating a payout.
    private static let exempt = [
        "GuestLiabilities.swift": "an admin repays a guest's failed card refund",
        "EarlierTestMoney.swift": "books test money of earlier releases; nobody is paid",
        "DebtSettlement.swift": "a debtor pays in",
        "BalanceBooking.swift": "the gateway pays in",
    ]

    @Test func moneyLeavesForABankOnlyThroughAnAssessedPayout() throws {
        let paths = try FileManager.default.subpathsOfDirectory(
            atPath: Self.root.appending(path: "Sources/Domain").path
        )
        var assessed = 0
        for path in paths where path.hasSuffix(".swift") && Self.exempt[URL(filePath: path).lastPathComponent] == nil {
            let source = try Self.text("Sources/Domain/" + path)
            guard source.contains(".bank"), source.contains("Transfer(") || source.contains("Ledger."),
                source.contains(/\.bank\b/)
            else { continue }
            #expect(source.contains("try payout.accept(risks"), "\(path) must create a Payout")
            assessed += 1
        }
        #expect(assessed == 2, "events and associates")
    }

    @Test(arguments: PayoutRisk.Reason.allCases) func everyRiskIsTestedAndDocumented(reason: PayoutRisk.Reason) throws {
        let tests =
            try Self.text("Tests/DomainTests/Payments/PayoutRiskTests.swift")
            + Self.text("Tests/API/Giving/Payments/PayoutOverrideTests.swift")
            + Self.text("Tests/DomainTests/Gaps/LostPaymentTests.swift")
        #expect(tests.contains("\"\(reason.rawValue)\"") || tests.contains(".\(reason)"))
        #expect(try Self.text("docs/api/refunds-and-payouts.md").contains("`\(reason.rawValue)`"))
    }
}
