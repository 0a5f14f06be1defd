import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport

@Suite struct FirstDayTests {
    private let march = TreasurerScene.march
    private let january = #"{"firstDay": "2031-01-01"}"#

    @Test func anOlderGiftCountsForItsCauseAndNotInTheBooks() async throws {
        try await TreasurerScene.run { scene in
            try await scene.close("2031-02")
            try await scene.put("/books/first-day", january)
            let old = try await scene.cheque(500_000, on: "2022-06-01")
            try await expectEqual(scene.accounts(march), [])
            try await expectEqual(scene.offlineDays(), [ChartDay(day: "2022-06-01", gifts: 1, offline: 500_000)])
            try await expectEqual(scene.get("/offline-gifts/\(old)").json["history"], .bool(true))
            expect(try await scene.items("/undeposited-gifts").isEmpty)
            try await expectEqual(scene.deposit([old]).status, 422)

            try await scene.refundOffline(100, of: old, on: "2022-07-01")
            try await scene.refundOffline(700, of: old, on: "2031-03-02")
            try await expectEqual(
                scene.rows(march, "Kind", "Credit", "Amount"),
                [JournalRow(kind: "refund", credit: "bank", amount: "7.00")]
            )
            try await scene.expectSumsToMatchLines()

            try await scene.put("/books/first-day", "{}")
            try await expectContains(
                scene.accounts(march),
                AccountSums(name: "gifts", opening: 0, debits: 0, credits: 500_000)
            )
        }
    }

    @Test func itAppliesToEarlierImportsAndLeavesClosedMonthsAlone() async throws {
        try await TreasurerScene.run { scene in
            try await scene.cheque(500, on: "2022-06-01")
            try await scene.cheque(600, on: "2022-06-01", method: "transfer")
            let deposited = try await scene.cheque(700, on: "2030-12-30")
            try await expectEqual(scene.deposit([deposited]).status, 201)
            try await scene.close("2031-02")
            let query = "from=2022-01-01&to=2031-02-28"
            let closed = try await scene.everything(query)
            let rows = (1...130).map { "Donor \($0),2,2023-02-11,cash\n" }.joined()
            let id = try await scene.importFile("name,amount,date,method\n" + rows)
            try await expectContains(
                scene.accounts(march),
                AccountSums(name: "gifts", opening: 0, debits: 0, credits: 26_000)
            )

            let tess = try await scene.browser()
            let form = try await tess.open("/organizations/\(scene.organization)/books/first-day").form()
            try await expectEqual(tess.send(form, ["firstDay": "2040-01-01"]).status, 422)
            expect(try await tess.send(form, ["firstDay": "2031-01-01"]).text.contains("The first day is saved"))
            try await scene.runDelayedJobs()
            let expected = [
                AccountSums(name: "undeposited", opening: 1_200, debits: 0, credits: 1_200),
                AccountSums(name: "bank", opening: 0, debits: 700, credits: 0),
                AccountSums(name: "opening", opening: 0, debits: 500, credits: 0),
            ]
            try await expectEqual(scene.accounts(march), expected)
            try await expectEqual(Hledger.balances(scene.journal(march), "assets"), ["assets:bank": "7.00 USD"])
            try await scene.expectSumsToMatchLines()
            try await scene.create("/v1/imports/\(id)/undo")
            try await expectEqual(scene.accounts(march), expected)
            try await expectEqual(scene.everything(query), closed)
        }
    }
}
