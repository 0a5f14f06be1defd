import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct OfflinePaymentTests {
    private let february = "from=2031-02-01"
    private let march = TreasurerScene.march

    @Test func aMistypedDepositedChequeIsCorrectedInOneForm() async throws {
        try await TreasurerScene.run { scene in
            let gift = try await scene.cheque(2_000, on: "2031-02-11")
            try await expectEqual(scene.deposit([gift], on: "2031-02-12").status, 201)
            try await scene.close("2031-02")
            let closed = try await scene.everything(february)
            let tess = try await scene.browser()
            let form = try await tess.open(scene.page(of: gift) + "/correct").form()
            expect(try await tess.send(form, ["date": "2031-02-13"]).text.contains("after its deposit on 2031-02-12"))

            let effect = try await tess.send(form, ["amount": "200"])
            for text in ["Your bank 1 March 2031 +$180.00", "changes from $20.00 to $200.00"] {
                expectContains(effect.text, text)
            }
            try await expectEqual(scene.changes(march), [:], "a preview saves nothing")
            for _ in 0..<2 { expect(try await tess.send(effect.form(), ["step": "confirm"]).text.contains("$200 for")) }
            expect(try await tess.send(form, ["amount": "21"]).text.contains("It now says: 200"))
            try await expectEqual(scene.changes(march), ["bank": 18_000, "gifts": -18_000])
            try await expectEqual(scene.items("/deposits").map { $0["amount"].int }, [20_000])
            try await expectEqual(scene.everything(february), closed)
            try await scene.expectSumsToMatchLines()
        }
    }

    @Test func aBounceHasItsOwnDayAndKeepsARefund() async throws {
        try await TreasurerScene.run { scene in
            let gift = try await scene.cheque(20_000, on: "2031-02-11")
            try await scene.change(gift, "refunds", #"{"amount": 5000, "date": "2031-02-13"}"#)
            try await scene.change(gift, "bounce", #"{"date": "2031-02-20"}"#)
            try await expectEqual(scene.deposit([gift], on: "2031-02-12").status, 201, "it is recorded late")
            try await expectEqual(scene.changes(february), ["bank": -5_000, "refunds": 5_000])
            try await scene.change(gift, "correct", #"{"bouncedOn": "2031-03-02"}"#)
            try await expectEqual(scene.changes(march), ["bank": -20_000, "gifts": 20_000])
            try await scene.expectSumsToMatchLines()
            let removal = try await scene.post("/v1" + scene.page(of: gift) + "/correct", #"{"status": "removed"}"#)
            expectContains(removal.text, "while it has refunds")

            try await scene.change(gift, "correct", #"{"status": "received"}"#)
            try await expectEqual(scene.changes(march), [:])
            try await scene.void(gift)
            try await expectEqual(scene.changes(february + "&to=2031-03-31"), ["bank": -5_000, "refunds": 5_000])
        }
    }

    @Test func theReportOfDonationsHasABouncedGiftAsTheBooksDo() async throws {
        try await TreasurerScene.run { scene in
            let gift = try await scene.cheque(20_000, on: "2031-02-11")
            try await scene.void(scene.cheque(700))
            try await scene.change(gift, "refunds", #"{"amount": 5000, "date": "2031-02-13"}"#)
            try await scene.change(gift, "bounce", #"{"date": "2031-03-02"}"#)
            let body = #"{"organizationId": "\#(scene.organization)", "report": "donations", "format": "csv"}"#
            let file = try await scene.client.send(
                .get,
                "/v1/reports/\(scene.create("/v1/reports", body))/file",
                as: scene.tess
            )
            let rows = try file.columns("at", "amount", "returned", "donor").map {
                [String($0[0].prefix(10))] + $0[1...]
            }
            expectEqual(
                rows,
                [
                    ["2031-02-11", "200.00", "0.00", "Margaret Okafor"],
                    ["2031-02-13", "0.00", "50.00", "Margaret Okafor"],
                    ["2031-03-02", "-200.00", "0.00", "Margaret Okafor"],
                ]
            )
            try await expectEqual(
                [scene.changes(february)["gifts"], scene.changes(march)["gifts"]],
                [-20_000, 20_000]
            )
        }
    }

    @Test func theEffectOfABounceSaysThatThePayerIsNotified() async throws {
        try await TreasurerScene.run { scene in
            let tess = try await scene.browser()
            let form = try await tess.open(scene.page(of: scene.cheque(800)) + "/bounce").form()
            try await tess.send(form, ["date": "2031-03-09"]).text.expect(has: "is told by email")
        }
    }

    @Test func moneyThatIsHandedBackNeverReachesTheBank() async throws {
        try await TreasurerScene.run { scene in
            let cheque = try await scene.cheque(800)
            let cash = try await scene.cheque(100, method: "cash")
            let part = #"{"amount": 30, "date": "2031-03-06", "from": "hand"}"#
            expect(try await scene.post("/v1" + scene.page(of: cheque) + "/refunds", part).text.contains("as a whole"))
            try await scene.change(cheque, "refunds", #"{"amount": 800, "date": "2031-03-06", "from": "hand"}"#)
            try await scene.change(cash, "refunds", part)
            try await expectEqual(scene.items("/undeposited-gifts").map { $0["amount"].int }, [70])
            try await expectEqual(scene.deposit([cash]).json["amount"].int, 70)
            try await expectEqual(scene.changes(march), ["bank": 70, "gifts": -900, "refunds": 830])
            try await scene.expectSumsToMatchLines()
        }
    }

    @Test func aDayCanMoveIntoAndOutOfAClosedMonth() async throws {
        try await TreasurerScene.run { scene in
            let early = try await scene.cheque(500, on: "2031-02-11")
            let late = try await scene.cheque(70)
            try await scene.close("2031-02")
            let closed = try await scene.everything(february)
            try await scene.change(early, "correct", #"{"date": "2031-03-04"}"#)
            try await scene.change(late, "correct", #"{"date": "2031-02-04", "method": "transfer"}"#)
            try await expectEqual(scene.everything(february), closed)
            try await expectEqual(scene.changes(march), ["bank": 70, "gifts": -70])
            try await scene.expectSumsToMatchLines()
        }
    }

    @Test func aVoidOfAnEarlierLevelIsABounceThatCanBeCorrected() async throws {
        try await TreasurerScene.run { scene in
            try await scene.server.migrate("deposited-void-of-level-5")
            let gift = try await scene.offlineGiftIDs()[0]
            try await expectEqual(scene.get("/offline-payments/\(gift)").json["bouncedOn"].string, "2031-03-10")
            try await expectEqual(scene.breaches(), [])
            for (status, total) in [("removed", 70), ("received", 570)] {
                try await scene.change(gift, "correct", #"{"status": "\#(status)"}"#)
                try await expectContains(
                    scene.accounts(march),
                    AccountSums(name: "bank", opening: 0, debits: total, credits: 0)
                )
            }
        }
    }

    @Test func aChequeFromBeforeTheFirstDayEntersTheBooksWithItsDeposit() async throws {
        try await TreasurerScene.run { scene in
            try await scene.put("/books/first-day", #"{"firstDay": "2031-03-01"}"#)
            let gift = try await scene.cheque(500, on: "2031-02-27")
            let tess = try await scene.browser()
            expect(try await tess.open(scene.page(of: gift)).text.contains("Record its deposit"))
            let form = try await tess.open("/organizations/\(scene.organization)/books/deposits?history").form()
            expect(try await tess.send(form, ["gift-\(gift)": "yes"]).text.contains("Deposit of"))
            try await expectEqual(
                scene.accounts(march),
                [
                    AccountSums(name: "undeposited", opening: 500, debits: 0, credits: 500),
                    AccountSums(name: "bank", opening: 0, debits: 500, credits: 0),
                ]
            )
        }
    }

    @Test func aCorrectionBooksTheRefundThatAVoidOfAnEarlierLevelRemoved() async throws {
        try await TreasurerScene.run { scene in
            try await scene.server.migrate("refunded-void-of-level-5")
            let gift = try await scene.offlineGiftIDs()[0]
            try await expectEqual(scene.changes(march), [:])
            try await scene.change(gift, "correct", "{}")
            try await expectEqual(scene.changes(march), ["bank": -50, "refunds": 50])
            try await scene.expectSumsToMatchLines()
        }
    }

    @Test func thePagesOfferToCloseOnlyAMonthThatHasEnded() async throws {
        try await TreasurerScene.run { scene in
            let tess = try await scene.browser()
            let books = "/organizations/\(scene.organization)/books"
            expect(try await !tess.open(books).text.contains("Close March"))
            expect(try await !tess.open(books + "/close?month=2031-03").text.contains("Close the month"))
            expect(try await tess.open(books + "?" + february).text.contains("Close February"))
            let form = try await tess.open(books + "/close?month=2031-02").form()
            expect(try await tess.send(form, ["month": "2031-03", "early": "yes"]).text.contains("Closed"))
        }
    }

    @Test func aCauseWhoseOnlyGiftIsRefundedDoesNotAskForTheFirst() async throws {
        try await TreasurerScene.run { scene in
            try await scene.change(scene.cheque(200), "refunds", #"{"amount": 200, "date": "2031-03-09"}"#)
            let text = try await scene.browser().open("/causes/\(scene.event)").text
            expectContains(text, "1 gift")
            expectNotContains(text, "No gifts yet")
        }
    }
}

extension TreasurerScene {
    fileprivate func page(of payment: String) -> String { "/organizations/\(organization)/offline-payments/\(payment)" }

    fileprivate func change(_ payment: String, _ verb: String, _ body: String) async throws {
        try await create("/v1\(page(of: payment))/\(verb)", body)
    }

    /// Returns the debits less the credits of each account that changes in a period.
    fileprivate func changes(_ query: String) async throws -> [String: Int] {
        var changes: [String: Int] = [:]
        for account in try await get("/books?" + query).json["accounts"].array ?? [] {
            let debits = account["debits"].int ?? 0
            let credits = account["credits"].int ?? 0
            if debits != credits { changes[account["account"].string ?? ""] = debits - credits }
        }
        return changes
    }
}
