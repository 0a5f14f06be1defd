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

@Suite struct OfflineChangeTests {
    private let march = TreasurerScene.march

    @Test func totalsBooksAndReceiptsFollowAMoveAndARefund() async throws {
        try await TreasurerScene.run { scene in
            let gift = try await scene.cheque(10_000, on: "2031-02-11")
            let wells = try await scene.cause("Wells")
            try await scene.close("2031-02")
            let closed = try await scene.everything("from=2031-02-01")
            let tess = try await scene.browser()
            let page = "/organizations/\(scene.organization)/offline-payments/\(gift)"
            let move = try await tess.send(tess.open(page + "/correct").form(), ["purpose": "gift-" + wells])
            expect(try await tess.send(move.form(), ["step": "confirm"]).text.contains("for Wells"))
            try await scene.runDelayedJobs()
            let form = try await tess.open(page + "/refund").form()
            expect(try await tess.send(form, ["amount": "100.01"]).text.contains("at most the remaining"))
            let second = try await tess.send(form, ["amount": "25"]).form()
            for _ in 0..<2 {
                expect(try await tess.send(second, ["step": "confirm"]).text.contains("Refunded 10 March"))
            }
            try await scene.runDelayedJobs()

            try await expectEqual(scene.everything("from=2031-02-01"), closed)
            let rows = try await scene.rows(march, "Debit", "Amount", "Cause", "Refund of").dropFirst().dropLast()
            expectEqual(
                rows,
                [
                    JournalRow(debit: "undeposited", amount: "100.00", cause: "Wells"),
                    JournalRow(debit: "gifts", amount: "100.00", cause: "Roofs"),
                    JournalRow(debit: "refunds", amount: "25.00", cause: "Wells", refundOf: "gift"),
                ]
            )
            let totals = try await scene.client.send(.get, "/v1/events/\(wells)/analytics", as: scene.tess).json
            expectEqual(totals["days"].array?.map { $0["offline"]["amount"].int }, [10_000, -2_500])
            try await expectEqual(scene.offlineDays(), [])
            try await expectEqual(scene.items("/receipts").count, 3, "each change replaces the receipt")
            try await scene.expectSumsToMatchLines()

            let correction = try await tess.open(page + "/correct").form()
            let early = try await tess.send(correction, ["refunds-0-date": "2031-01-01"])
            expectContains(early.html, "refunds-0-date-error")
            _ = try await tess.send(tess.send(correction, ["refunds-0-amount": ""]).form(), ["step": "confirm"])
            try await expectEqual(scene.get("/offline-gifts/\(gift)").json["refunded"].int, 0)
        }
    }

    @Test func impossibleChangesAreRefused() async throws {
        try await TreasurerScene.run { scene in
            let gift = try await scene.cheque(500)
            let euro = try await scene.cause("Euro", currency: "EUR")
            let other = try await scene.create("/v1/events", #"{"name": "B", "currency": "USD"}"#, as: scene.dora)
            let path = scene.uri + "/offline-gifts/\(gift)/"
            for (step, body, words) in [
                ("cause", #"{"eventId": "\#(euro)"}"#, "currency-mismatch"),
                ("cause", #"{"eventId": "\#(other)"}"#, "unknown-event"),
                ("refunds", #"{"amount": 501, "date": "2031-03-06"}"#, "/amount"),
                ("refunds", #"{"amount": 1, "date": "2031-03-04"}"#, "/date"),
                ("refunds", #"{"amount": 1, "date": "2031-04-01"}"#, "/date"), ("remove-refund", "{}", "no refund"),
            ] {
                expect(try await scene.post(path + step, body).text.contains(words), "\(step) \(body)")
            }
            try await scene.void(gift)
            try await expectEqual(scene.post(path + "refunds", #"{"amount": 1, "date": "2031-03-06"}"#).status, 409)
        }
    }

    @Test func refundsOfGiftsAndOfTicketsAreSeparate() async throws {
        try await TreasurerScene.run { scene in
            try await scene.refund(1_000, of: scene.give(10_000))
            let order = try await scene.reserve(price: 4_500)
            let card = #"{"source": {"type": "card", "token": "tok_ok"}}"#
            try await scene.create(order + "/payment", card, as: scene.dora)
            scene.sandbox.refundInDashboard(scene.lastIntent, amount: 300, at: scene.now)
            try await scene.reconcile()
            let page = try await scene.browser().open("/organizations/\(scene.organization)/books").text
            expectContains(page, "Refunds of gifts −$10.00 Refunds of tickets −$3.00")
            try await expectEqual(
                scene.rows(march, "Refund of").map(\.refundOf).filter { !$0.isEmpty },
                ["gift", "tickets"]
            )
            let expected = ["income:refunds": "10.00 USD", "income:refunds:tickets": "3.00 USD"]
            try await expectEqual(Hledger.balances(scene.journal(march), "refunds"), expected)
        }
    }

    @Test func aGiftAidClaimIsIncomeAndItsPaymentReachesTheBank() async throws {
        try await GiftAidScene.run { scene, world in
            func balances() async throws -> [String: String]? {
                let journal = try await world.get(world.uri + "/books.journal?from=2026-06-01").text
                return try Hledger.balances(journal, "giftAid", "receivable", "bank")
            }
            try await scene.declare(scene.cheque(10_000).donor)
            try await scene.claim()
            try await expectEqual(balances(), ["assets:receivable": "25.00 GBP", "income:giftAid": "-25.00 GBP"])
            try await scene.post("/gift-aid/claims/1/withdraw")
            try await expectEqual(balances(), [:])
            try await scene.claim()
            try await world.put("/gift-aid/claims/2/payment", #"{"date": "2026-06-10", "amount": 2503}"#)
            try await expectEqual(world.post(world.uri + "/gift-aid/claims/2/withdraw", "").code, "illegal-transition")
            try await expectEqual(balances(), ["assets:bank": "25.03 GBP", "income:giftAid": "-25.03 GBP"])
        }
    }
}

extension TreasurerScene {
    func refundOffline(_ amount: Int, of gift: String, on date: String) async throws {
        try await create(uri + "/offline-gifts/\(gift)/refunds", #"{"amount": \#(amount), "date": "\#(date)"}"#)
    }
}
