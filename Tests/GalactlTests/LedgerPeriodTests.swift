import TestAssertions
import Testing

@testable import GalactlCommands

@Suite struct LedgerPeriodTests {
    private static func entry(
        _ id: String,
        at time: String,
        _ kind: String,
        _ debit: String,
        _ credit: String
    ) -> JournalEntry {
        let transfer = LedgerExport.Transfer(
            id: id,
            kind: kind,
            state: "posted",
            debit: debit,
            credit: credit,
            value: "1.50",
            currency: "USD",
            createdAt: time
        )
        return JournalEntry(transfer: transfer, postedAt: time, date: "2026-11-30", eventName: "=Roofs:  \"new\", old")
    }

    @Test func aPeriodIsSortedAndHasNamesAndReferences() {
        var payout = Self.entry("1", at: "2026-12-01T02:00:00.000Z", "payout", "causes:7", "bank")
        var gift = Self.entry("2", at: "2026-12-01T01:00:00.000Z", "donation", "gateway-clearing", "causes:7")
        payout.bankReference = "TR,\n1"
        gift.gatewayId = "pi_1"
        let journal = """
            decimal-mark .

            2026-11-30 * donation  ; id:2, gateway:pi_1
                assets:gateway-clearing  1.50 USD
                liabilities:causes:7:=Roofs "new" old  -1.50 USD

            2026-11-30 * payout  ; id:1, reference:TR 1
                liabilities:causes:7:=Roofs "new" old  1.50 USD
                assets:bank  -1.50 USD

            """
        expectEqual(JournalEntry.text(of: [payout, gift], .hledger), journal)
        expectSuffix(JournalEntry.text(of: [gift], .csv), #"1.50,USD,"'=Roofs:  ""new"", old","pi_1","# + "\n")
    }
}
