import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct GiftAidDonorTests {
    private static let onePerson = #"{"includeOtherNames": true}"#
    private static let bertaByCheque = #"{"name": "Mrs B. Lee-Roy"}"#

    @Test func aMergedSpousesGiftWaitsForTheirOwnDeclaration() async throws {
        try await GiftAidScene.run { scene, world in
            let ann = try await scene.cheque(100, from: #"{"name": "Ann Lee-Roy"}"#).donor
            let tom = try await scene.cheque(700, from: #"{"name": "Tom Lee-Roy"}"#).donor
            try await scene.declare(ann, "Ann")
            try await scene.regroup("merge", ann, tom)
            try await expectEqual(scene.claim(), [ClaimedLine(name: "Ann", amount: 100)])
            try await expectEqual(world.get(scene.uri + "/next-claim").json["held"][0]["doubt"].string, "couple")
            try await scene.declare(tom, "Tom")
            try await expectEqual(scene.pending(), [ClaimedLine(name: "Tom", amount: 700)])
        }
    }

    @Test func aGiftUnderAnotherLastNameWaitsUntilStaffConfirmOnePerson() async throws {
        try await GiftAidScene.run { scene, world in
            let ann = try await scene.cheque(100, from: #"{"name": "Ann Lee-Roy"}"#).donor
            try await scene.declare(ann, "Ann")
            try await scene.regroup("merge", ann, scene.cheque(700, from: #"{"name": "Nancy Hale"}"#).donor)
            try await world.browser(world.owner).open("/organizations/\(world.organization)/gift-aid/next-claim").text
                .expect(has: "Nancy Hale and Ann", "confirm that each pair is one person", lacks: "£7.00")
            try await expectEqual(scene.claim(), [ClaimedLine(name: "Ann", amount: 100)])
            try await expectEqual(scene.claim(Self.onePerson), [ClaimedLine(name: "Ann", amount: 700)])
            try await expectEqual(scene.pending(), [])
        }
    }

    @Test func aGiftOfTheFifthYearIsListedAndClaimedOnRequest() async throws {
        try await GiftAidScene.run { scene, world in
            try await scene.declare(scene.cheque(700).donor)
            try await world.advance(to: "2030-03-03T12:00:00Z")
            let preview = try await world.get(scene.uri + "/next-claim").json
            expectEqual([preview["gifts"].array?.count, preview["olderGifts"].array?.count], [0, 1])
            let browser = try await world.browser(world.owner)
            let page = try await browser.open("/organizations/\(world.organization)/gift-aid/next-claim")
            page.text.expect(has: "More than four years old", "£7.00")
            page.html.expect(has: "next-claim?from=2026-03-01")
            let all = try await browser.open(page.address + "?from=2026-03-01")
            try await browser.send(all.form()).text.expect(has: "Claim 1", "£7.00")
        }
    }

    @Test func aClaimBelowItsAdjustmentsIsRepaid() async throws {
        try await GiftAidScene.run { scene, world in
            let (gift, grace) = try await scene.cheque(120_00)
            try await scene.declare(grace)
            try await scene.claim()
            try await scene.post("/offline-gifts/\(gift)/void", "")
            try await scene.cheque(20_00)
            try await scene.claim()
            let browser = try await world.browser(world.owner)
            let path = "/organizations/\(world.organization)/gift-aid/claims/2"
            try await browser.open(path).text.expect(has: "£25.00 to repay", "Record your repayment")
            try await browser.send(browser.open(path + "/payment").form(), [:]).text.expect(has: "You repaid £25.00")
            let accounts = try await world.get(world.uri + "/books?from=2026-01-01&to=2026-12-31").json["accounts"]
                .array
            let bank = try require(accounts?.first { $0["account"].string == "bank" })
            expectEqual(bank["closing"].int, -25_00)
            try await expectEqual(
                world.put("/gift-aid/claims/1/payment", #"{"date": "2026-06-10", "amount": -1}"#).status,
                422
            )
        }
    }

    @Test func aMergeExtendsADeclarationAndItsUndoingIsRepaid() async throws {
        try await GiftAidScene.run { scene, _ in
            let berta = try await scene.confirmedUser()
            try await scene.give(100, as: berta, scene.declaring("all"))
            let twin = try await scene.cheque(700, from: Self.bertaByCheque).donor
            try await expectEqual(scene.claim(), [ClaimedLine(name: "Berta", amount: 100)])
            try await scene.regroup("merge", twin, berta.id)
            try await expectEqual(scene.claim(), [ClaimedLine(name: "Berta", amount: 700)])
            try await scene.regroup("separate", twin, berta.id)
            try await expectEqual(scene.pending(), [ClaimedLine(name: "Berta", amount: 700, reason: "undeclared")])
        }
    }

    @Test func mergedRecordsKeepTheirOwnDeclarations() async throws {
        try await GiftAidScene.run { scene, world in
            let berta = try await scene.confirmedUser()
            let grace = try await scene.cheque(700).donor
            let paper = try await scene.declare(grace)
            try await scene.give(100, as: berta, scene.declaring("all"))
            try await scene.regroup("merge", berta.id, grace)
            try await expectEqual(
                scene.pending(),
                [ClaimedLine(name: "Grace", amount: 700), ClaimedLine(name: "Berta", amount: 100)]
            )
            try await expectEqual(world.get(scene.uri + "/declarations?donorId=\(grace)").json["items"].array?.count, 2)
            try await world.get(GiftAidScene.own, as: berta).text.expect(has: "Berta", lacks: "Grace")
            try await expectEqual(world.post("\(GiftAidScene.own)/\(paper)/cancel", "", as: berta).status, 404)
        }
    }

    @Test func aMergeDoesNotUndoACancellation() async throws {
        try await GiftAidScene.run { scene, world in
            let berta = try await scene.confirmedUser()
            let grace = try await scene.cheque(700).donor
            try await scene.declare(grace)
            let id = try await scene.give(100, as: berta, scene.declaring("all"))
            try await expectEqual(world.post("\(GiftAidScene.own)/\(id)/cancel", "", as: berta).status, 200)
            try await scene.regroup("merge", grace, berta.id)
            try await expectEqual(scene.pending(), [ClaimedLine(name: "Grace", amount: 700)])
        }
    }

    @Test func anUnconfirmedAccountSpeaksForNoOtherRecord() async throws {
        try await GiftAidScene.run { scene, world in
            let berta = try await world.client.user("berta")
            let grace = try await scene.cheque(700, on: "2026-06-10").donor
            let id = try await scene.give(100, as: berta, scene.declaring("all"))
            try await scene.regroup("merge", grace, berta.id)
            try await expectEqual(scene.pending(), [ClaimedLine(name: "Berta", amount: 100)])
            try await scene.declare(grace)
            try await expectEqual(world.post("\(GiftAidScene.own)/\(id)/cancel", "", as: berta).status, 200)
            try await expectEqual(scene.pending(), [ClaimedLine(name: "Grace", amount: 700)])
        }
    }

    @Test func aMovedGiftIsRepaidAndClaimedForItsNewDonor() async throws {
        try await GiftAidScene.run { scene, _ in
            let cheque = try await scene.cheque(700)
            let ida = try await scene.cheque(100, from: #"{"name": "Ida"}"#).donor
            try await scene.declare(cheque.donor)
            try await scene.declare(ida, "Ida")
            try await scene.claim()
            try await scene.post("/gifts/\(cheque.gift)/move", #"{"donorId": "\#(ida)"}"#)
            try await expectEqual(
                scene.claim(),
                [ClaimedLine(name: "Ida", amount: 700), ClaimedLine(name: "Grace", amount: 700, reason: "undeclared")]
            )
            try await expectEqual(scene.pending(), [])
        }
    }

    @Test func aCompanysGiftNeverQualifies() async throws {
        try await GiftAidScene.run { scene, world in
            let acme = try await scene.cheque(900, from: #"{"name": "Acme", "company": true}"#).donor
            try await expectEqual(world.post(scene.uri + "/declarations", GiftAidScene.paper(for: acme)).status, 422)
            let grace = try await scene.cheque(700).donor
            try await scene.declare(grace)
            try await scene.regroup("merge", grace, acme)
            try await expectEqual(scene.pending(), [ClaimedLine(name: "Grace", amount: 700)])
        }
    }

    @Test func anErasureKeepsDeclarationsAndClaims() async throws {
        try await GiftAidScene.run { scene, world in
            let berta = try await scene.confirmedUser()
            let id = try await scene.give(1_000, as: berta, scene.declaring("all"))
            try await scene.regroup("merge", berta.id, scene.cheque(700, from: Self.bertaByCheque).donor)
            try await expectEqual(
                scene.claim(),
                [ClaimedLine(name: "Berta", amount: 700), ClaimedLine(name: "Berta", amount: 1_000)]
            )
            try await scene.give(200, as: berta)
            let export = try await world.client.send(.get, "/v1/users/\(berta.id)/export").text
            export.expect(has: "giftAidDeclarations", "I am a UK taxpayer")
            let before = try await world.get(scene.uri + "/declarations/\(id)").text
            try await scene.erase(berta)
            try await expectEqual(world.get(scene.uri + "/declarations/\(id)").text, before)
            try await expectEqual(scene.pending(), [ClaimedLine(name: "Berta", amount: 200)])
            try await scene.refund(300, of: id)
            try await expectEqual(
                scene.claim(),
                [ClaimedLine(name: "Berta", amount: 200), ClaimedLine(name: "Berta", amount: 300, reason: "returned")]
            )
        }
    }

    @Test(arguments: ["Nancy Hale", "A. Lee-Roy"])
    func anErasureAfterASeparationIsStillRepaid(name: String) async throws {
        try await GiftAidScene.run { scene, _ in
            let ann = try await scene.cheque(100, from: #"{"name": "Ann Lee-Roy"}"#).donor
            let other = try await scene.cheque(700, from: #"{"name": "\#(name)"}"#).donor
            try await scene.declare(ann, "Ann")
            try await scene.regroup("merge", ann, other)
            try await expectEqual(
                scene.claim(Self.onePerson).sorted { $0.amount ?? 0 < $1.amount ?? 0 },
                [ClaimedLine(name: "Ann", amount: 100), ClaimedLine(name: "Ann", amount: 700)]
            )
            try await scene.regroup("separate", ann, other)
            for contact in [other, ann] {
                try await scene.deleteContact(contact)
                try await expectEqual(scene.pending(), [ClaimedLine(name: "Ann", amount: 700, reason: "undeclared")])
            }
        }
    }

    @Test func anErasureAfterAMoveIsStillRepaid() async throws {
        try await GiftAidScene.run { scene, _ in
            let cheque = try await scene.cheque(700)
            let ida = try await scene.cheque(100, from: #"{"name": "Ida"}"#).donor
            try await scene.declare(cheque.donor)
            try await expectEqual(scene.claim(), [ClaimedLine(name: "Grace", amount: 700)])
            try await scene.post("/gifts/\(cheque.gift)/move", #"{"donorId": "\#(ida)"}"#)
            try await scene.deleteContact(ida)
            try await expectEqual(scene.pending(), [ClaimedLine(name: "Grace", amount: 700, reason: "undeclared")])
        }
    }

    @Test func anErasureAfterAnOnlineGiftWasMovedBackIsStillRepaid() async throws {
        try await GiftAidScene.run { scene, world in
            let berta = try await scene.confirmedUser()
            let grace = try await scene.cheque(100).donor
            try await scene.declare(grace)
            try await scene.give(700, as: berta)
            let gifts = try await world.get(world.uri + "/gifts")
            let gift = try require(gifts.json["items"].array?.first?["id"].string, "\(gifts.text)")
            try await scene.post("/gifts/\(gift)/move", #"{"donorId": "\#(grace)"}"#)
            try await expectEqual(
                scene.claim(),
                [ClaimedLine(name: "Grace", amount: 100), ClaimedLine(name: "Grace", amount: 700)]
            )
            try await scene.post("/gifts/\(gift)/move", #"{"donorId": "\#(berta.id)"}"#)
            try await scene.erase(berta)
            try await expectEqual(scene.pending(), [ClaimedLine(name: "Grace", amount: 700, reason: "undeclared")])
        }
    }

    @Test func deletingAMergedRecordKeepsItsClaimAfterAnotherWasSeparated() async throws {
        try await GiftAidScene.run { scene, _ in
            let ann = try await scene.cheque(100, from: #"{"name": "Ann Lee-Roy"}"#).donor
            let twin = try await scene.cheque(200, from: #"{"name": "A. Lee-Roy"}"#).donor
            let other = try await scene.cheque(700, from: #"{"name": "Nancy Hale"}"#).donor
            try await scene.declare(ann, "Ann")
            for duplicate in [twin, other] { try await scene.regroup("merge", ann, duplicate) }
            try await scene.claim(Self.onePerson)
            try await scene.regroup("separate", ann, other)
            try await scene.deleteContact(twin)
            try await expectEqual(scene.pending(), [ClaimedLine(name: "Ann", amount: 700, reason: "undeclared")])
        }
    }

    @Test func anErasureDoesNotMixTheGuestsOfOneMailbox() async throws {
        try await GiftAidScene.run { scene, world in
            try await scene.give(100, asGuest: "Ann")
            let donors = try await world.get(world.uri + "/donors").json["items"]
            try await scene.declare(require(donors.array?.first?["donor"]["id"].string), "Ann")
            try await scene.give(200, asGuest: "Bob")
            try await expectEqual(scene.claim(), [ClaimedLine(name: "Ann", amount: 100)])
            try await scene.give(300, asGuest: "Bob", scene.declaring("gift", "Bob"))
            try await scene.erase(scene.confirmedUser("shared"))
            try await world.get(world.uri + "/donors").text.expect(lacks: "Bob")
            try await expectEqual(scene.pending(), [ClaimedLine(name: "Bob", amount: 300)])
        }
    }
}
