import Domain
import HTTPTypes
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport

@Suite struct MovementMeaningTests {
    /// Deposits $200 and $30 on 9 March. The first cheque bounces on the next day.
    private func depositWithBounce(_ scene: TreasurerScene) async throws -> (id: String, gifts: [String]) {
        let gifts = try await [scene.cheque(20_000), scene.cheque(3_000)]
        let id = try await scene.deposit(gifts).json["id"].plain
        try await scene.create(scene.uri + "/offline-payments/\(gifts[0])/bounce", #"{"date": "2031-03-10"}"#)
        return (id, gifts)
    }

    @Test func aCorrectedDepositKeepsItsBouncedCheque() async throws {
        try await TreasurerScene.run { scene in
            let (id, gifts) = try await depositWithBounce(scene)
            let browser = try await scene.browser()
            let forgotten = try await scene.cheque(500)
            let path = "/organizations/\(scene.organization)/books/deposits/\(id)/correct"
            var form = try await browser.open(path).form()
            try await browser.send(form, ["date": "2031-03-11"]).text.expect(has: "when one of its cheques bounced")
            try await browser.send(form, ["date": "2031-03-07"]).text.expect(
                has: "Deposit of 7 March",
                "Paid in $230.00",
                "Bounced on 10 March"
            )

            try await scene.close("2031-03", early: true)
            let closed = try await scene.everything(TreasurerScene.march)
            form = try await browser.open(path).form()
            form.fields["gift-\(gifts[1])"] = nil
            try await browser.send(form, ["gift-\(forgotten)": "yes"]).text.expect(has: "Paid in $205.00")
            try await expectEqual(scene.items("/undeposited-gifts").map { $0["id"].plain }, [gifts[1]])
            try await expectEqual(scene.everything(TreasurerScene.march), closed)
        }
    }

    @Test func aBouncedChequeThatWasLeftOutCanJoinItsDeposit() async throws {
        try await TreasurerScene.run { scene in
            let (cancelled, gifts) = try await depositWithBounce(scene)
            try await scene.create(scene.uri + "/deposits/\(cancelled)/cancel")
            let id = try await scene.deposit([gifts[1]]).json["id"].plain
            let browser = try await scene.browser()
            let page = try await browser.open("/organizations/\(scene.organization)/books/deposits/\(id)/correct")
            page.text.expect(has: "Bounced on 10 March 2031 $200.00")
            try await browser.send(page.form(), ["gift-\(gifts[0])": "yes"]).text.expect(has: "Paid in $230.00")
        }
    }

    @Test(arguments: [false, true])
    func aBounceHasItsOwnRowUnlessAnEarlierReleaseClosedTheMonth(isOfLevel6: Bool) async throws {
        try await TreasurerScene.run { scene in
            if isOfLevel6 {
                try await scene.server.migrate("month-closed-at-level-6")
            } else {
                _ = try await depositWithBounce(scene)
                try await scene.close("2031-03", early: true)
            }
            let page = try await scene.browser().open(
                "/organizations/\(scene.organization)/books?" + TreasurerScene.march
            )
            page.text.expect(
                has: isOfLevel6 ? "Deposits $30.00 Total" : "Deposits $230.00 Deposits, bounced or corrected"
            )
        }
    }

    @Test(arguments: [false, true])
    func giftAidFollowsItsGiftsUnlessAnEarlierReleaseClaimedIt(isOfLevel6: Bool) async throws {
        try await GiftAidScene.run { scene, world in
            func giftAid(_ month: String) async throws -> [GiftAidPosting] {
                try await world.get(world.uri + "/books.csv?from=2026-\(month)-01").columns(
                    "Debit",
                    "Credit",
                    "Cause",
                    "Amount"
                )
                .filter { $0.contains("giftAid") }.map {
                    GiftAidPosting(cause: $0[2], amount: $0[3], isDebit: $0[0] == "giftAid")
                }
            }
            let cause = #"{"name": "Oars", "currency": "GBP", "organizationId": "\#(world.organization)"}"#
            let oars = try await world.create("/v1/events", cause)
            try await scene.declare(scene.cheque(40_002).donor)
            let gift = try await scene.cheque(10_002).gift
            try await scene.post("/offline-payments/\(gift)/correct", #"{"eventId": "\#(oars)"}"#)
            try await scene.claim()
            // These rows result from the same steps.
            if isOfLevel6 { try await world.server.migrate("gift-aid-claim-of-level-6") }
            try await scene.post("/closed-months", #"{"month": "2026-06", "early": true}"#)
            try await expectEqual(world.put("/gift-aid/claims/1/payment", #"{"date": "2026-06-10"}"#).status, 200)
            try await expectEqual(
                giftAid("06"),
                isOfLevel6
                    ? [GiftAidPosting(cause: "", amount: "125.01")]
                    : [
                        GiftAidPosting(cause: "Boats", amount: "100.01"),
                        GiftAidPosting(cause: "Oars", amount: "25.00"),
                    ]
            )

            try await scene.post("/offline-payments/\(gift)/correct", #"{"amount": 6002}"#)
            try await scene.cheque(8_000)
            try await scene.claim()
            try await expectEqual(
                giftAid("07"),
                [
                    GiftAidPosting(cause: "Boats", amount: "20.00"),
                    isOfLevel6
                        ? GiftAidPosting(cause: "", amount: "10.00", isDebit: true)
                        : GiftAidPosting(cause: "Oars", amount: "10.00", isDebit: true),
                ]
            )
        }
    }
}

private struct GiftAidPosting: Equatable {
    let cause: String
    let amount: String
    var isDebit = false
}
