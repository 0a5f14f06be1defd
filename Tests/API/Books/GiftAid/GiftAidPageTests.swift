import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct GiftAidPageTests {
    private static let home = [
        "firstName": "Berta", "lastName": "Benz", "street": "3 Ring", "town": "Bath", "postalCode": "ba1 1aa",
    ]

    @Test func aDonorDeclaresOnTheGiftFormAndCancels() async throws {
        try await GiftAidScene.run { scene, world in
            let berta = try await scene.confirmedUser()
            try await world.create(
                "/v1/wallet/top-ups",
                #"{"amount": 2000, "currency": "GBP", "source": "tok_ok"}"#,
                as: berta
            )
            let browser = try await world.browser(berta)
            try await browser.open("/causes/\(world.event)").html.expect(lacks: "Gift Aid", "postalCode")
            try await Browser(world.client.client).open("/causes/\(scene.event)").text.expect(
                has: "I want to Gift Aid",
                lacks: "past 4 years"
            )
            _ = try await browser.send(browser.open("/causes/\(scene.event)").form(), ["own": "5"])
            try await world.runJobs()
            try await expectEqual(scene.pending(), [])

            var page = try await browser.send(
                browser.open("/causes/\(scene.event)").form(),
                ["own": "9", "giftAid": "all"]
            )
            expectEqual(page.status, 422)
            page = try await browser.send(page.form(), Self.home.merging(["postalCode": "BA1"]) { $1 })
            let request = GiftAidWording.request(.all, to: "River Homes Trust")
            page.text.expect(has: "a full UK postcode", request, GiftAidWording.liability, lacks: "tax receipt")
            try await browser.send(page.form(), ["anonymous": "on"]).text.expect(has: "Gift Aid shows your name")
            _ = try await browser.send(page.form(), Self.home)
            try await world.runJobs()
            try await expectEqual(
                scene.pending(),
                [ClaimedLine(name: "Berta", amount: 500), ClaimedLine(name: "Berta", amount: 900)]
            )

            try await browser.open("/me/statements").html.expect(has: "/me/gift-aid")
            page = try await browser.open("/me/gift-aid")
            page.text.expect(has: request, "3 Ring, Bath")
            let id = try require(page.html.firstMatch(of: /name="cancel" value="(\d+)"/)).1
            try await browser.send(page.form(), ["cancel": String(id)]).text.expect(
                has: "Cancelled from",
                lacks: "Cancel Gift Aid"
            )
            try await expectEqual(scene.pending(), [])
        }
    }

    @Test func aTreasurerRecordsADeclarationAndClaims() async throws {
        try await GiftAidScene.run { scene, world in
            let cheque = try await scene.cheque(20_000)
            let raffle = try await scene.cheque(500).gift
            let browser = try await world.browser(world.owner)
            let home = "/organizations/\(world.organization)"
            let root = home + "/gift-aid"
            let donor = "/donors/\(cheque.donor)"
            try await browser.expectLinks(along: [home, home + "/books", root])
            try await browser.open(home + donor).html.expect(has: root + donor)
            let fields = Self.home.merging(["madeOn": "2026-03-01", "from": "2026-03-01"]) { $1 }
            let declaration = try await browser.send(browser.open(root + donor).form(), fields)
            declaration.text.expect(has: "Written declaration by Berta Benz", "from 2026-03-01 onwards")
            try await browser.open(root + "/declarations").text.expect(has: "Berta Benz")

            let exclusion = root + "/exclusions?gift=\(raffle)"
            try await browser.expectLinks(along: [root + "/next-claim", exclusion])
            try await browser.expectLinks(along: [home + "/offline-gifts/\(raffle)", exclusion])
            try await browser.open(root + "/exclusions?gift=7").text.expect(lacks: "Exclude the gift")
            let question = try await browser.open(exclusion)
            question.text.expect(has: "Exclude £5.00 from")
            let excluded = try await browser.send(question.form())
            excluded.text.expect(has: "£5.00", "Include again")
            try await browser.open(root + "/next-claim?from=2001-01-01").text.expect(
                has: "past five years",
                lacks: "Make this claim"
            )
            try await browser.open(root + "/next-claim?from=2026-04-01").text.expect(has: "This claim has no gifts")
            try await scene.cheque(900, on: "2026-05-01")
            let claim = try await browser.send(browser.open(root + "/next-claim?to=2026-04-05").form())
            claim.text.expect(has: "Claim 1", "£50.00", "01/03/26", "Leave it blank", lacks: "£9.00")
            try await browser.open(claim.address + "/schedule.csv").html.expect(has: "Berta,Benz,3 Ring,BA1 1AA")

            declaration.html.expect(has: #"value="Berta""#, #"value="3 Ring""#, #"value="ba1 1aa""#)
            try await browser.send(declaration.form(), Self.home.merging(["street": "4 Ring"]) { $1 }).text.expect(
                has: "Corrected by staff",
                "3 Ring"
            )
            try await browser.send(declaration.form(), ["do": "cancel", "from": "2026-01-01"]).text.expect(
                has: "Cancelled by staff"
            )
            try await browser.open(root + "/next-claim").text.expect(
                has: "over-claimed amount 50.00",
                "No longer covered"
            )
            try await expectEqual(browser.send(claim.form()).status, 422)
            try await browser.send(claim.form(), ["unpaid": "on"]).text.expect(has: "Withdrawn")
            try await expectEqual(scene.pending(), [])
        }
    }
}
