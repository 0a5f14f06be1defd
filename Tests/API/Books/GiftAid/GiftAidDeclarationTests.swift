import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct GiftAidDeclarationTests {
    @Test func aDeclarationCoversTheGiftsThatItNames() async throws {
        try await GiftAidScene.run { scene, _ in
            let berta = try await scene.confirmedUser()
            try await scene.give(100, as: berta)
            try await scene.give(200, as: berta, scene.declaring("gift"))
            try await scene.give(300, as: berta)
            try await scene.declare(scene.cheque(700).donor, from: "2026-03-01", #", "to": "2026-03-01""#)
            for day in ["2026-02-28", "2026-03-02"] { try await scene.cheque(1, on: day) }
            try await expectEqual(
                scene.claim(),
                [ClaimedLine(name: "Grace", amount: 700), ClaimedLine(name: "Berta", amount: 200)]
            )
            try await scene.give(400, as: berta, scene.declaring("all"))
            try await scene.give(500, as: berta)
            try await expectEqual(
                scene.claim(),
                [
                    ClaimedLine(name: "Berta", amount: 100), ClaimedLine(name: "Berta", amount: 300),
                    ClaimedLine(name: "Berta", amount: 400), ClaimedLine(name: "Berta", amount: 500),
                ]
            )
        }
    }

    @Test func aSplitGiftDeclaresToOneCharity() async throws {
        try await GiftAidScene.run { scene, world in
            let other = try await world.create("/v1/organizations", #"{"name": "Other"}"#)
            let cause = try await world.create(
                "/v1/events",
                #"{"name": "B", "currency": "GBP", "organizationId": "\#(other)"}"#
            )
            let gift = GiftAidScene.cardGift(500, to: scene.event, scene.declaring("all"))
                .replacing("[", with: #"[{"eventId": "\#(cause)", "amount": 900}, "#)
            try await world.create("/v1/donations", gift, as: scene.confirmedUser())
            try await world.runJobs()
            try await expectEqual(scene.pending(), [ClaimedLine(name: "Berta", amount: 500)])
            try await expectEqual(world.get("/v1/organizations/\(other)/gift-aid/declarations").json["items"].array, [])
        }
    }

    @Test func aRecurringGiftDoesNotUndoItsDonorsCancellation() async throws {
        try await GiftAidScene.run { scene, world in
            let berta = try await scene.confirmedUser()
            let gift = GiftAidScene.cardGift(
                500,
                to: scene.event,
                scene.declaring("gift") + #", "interval": "monthly""#
            )
            let series = try await world.create("/v1/recurring-gifts", gift, as: berta)
            for day in ["06-11", "07-11", "07-12"] { try await world.advance(to: "2026-\(day)T12:00:00Z") }
            for _ in 0..<2 {
                let history = try await world.post("\(GiftAidScene.own)/\(series)/cancel", "", as: berta).json[
                    "history"
                ]
                expectEqual(history.array?.map { $0["byDonor"] }, [.bool(true)])
            }
            try await world.advance(to: "2026-08-11T12:00:00Z")
            try await expectEqual(world.get(world.uri + "/gifts").json["items"].array?.count, 3)
            try await expectEqual(
                scene.pending(),
                [ClaimedLine(name: "Berta", amount: 500), ClaimedLine(name: "Berta", amount: 500)]
            )
        }
    }

    @Test func aCancellationEndsAllDeclarationsUntilANewOne() async throws {
        try await GiftAidScene.run { scene, world in
            let berta = try await scene.confirmedUser()
            let first = try await scene.give(100, as: berta, scene.declaring("all"))
            try await scene.declare(berta.id)
            try await world.advance(to: "2026-06-12T12:00:00Z")
            try await scene.give(200, as: berta)
            try await scene.claim()
            try await scene.post("/gift-aid/declarations/\(first)/cancel", #"{"from": "2026-06-11"}"#)
            let all = try await world.get(GiftAidScene.own, as: berta).json["items"].array
            expectEqual(all?.map { $0["status"].string }, ["cancelled", "cancelled"])
            try await scene.give(300, as: berta)
            try await scene.give(400, as: berta, scene.declaring("gift"))
            try await expectEqual(
                scene.pending(),
                [
                    ClaimedLine(name: "Berta", amount: 400),
                    ClaimedLine(name: "Berta", amount: 200, reason: "undeclared"),
                ]
            )
        }
    }

    @Test func anOralDeclarationCancelledWithinThirtyDaysNeverCounted() async throws {
        try await GiftAidScene.run { scene, _ in
            let id = try await scene.declare(
                scene.cheque(700).donor,
                "Grace",
                #", "oral": true, "confirmedOn": "2026-05-01""#
            )
            try await scene.post("/gift-aid/declarations/\(id)/cancel", #"{"from": "2026-06-01"}"#)
            try await expectEqual(scene.pending(), [ClaimedLine(name: "Grace", amount: 700)])
            try await scene.post("/gift-aid/declarations/\(id)/cancel", #"{"from": "2026-05-31"}"#)
            try await expectEqual(scene.pending(), [])
        }
    }

    @Test func aCorrectionChangesOnlyFutureClaims() async throws {
        try await GiftAidScene.run { scene, world in
            let id = try await scene.declare(scene.cheque(700).donor)
            try await scene.claim()
            let changed = try await world.put("/gift-aid/declarations/\(id)/details", GiftAidScene.home("Gracie")).json
            expectEqual(changed["declaredDetails"]["firstName"].string, "Grace")
            try await scene.cheque(800)
            try await expectEqual(scene.claim(), [ClaimedLine(name: "Gracie", amount: 800)])
            try await scene.post("/gift-aid/declarations/\(id)/void")
            try await expectEqual(
                scene.pending(),
                [
                    ClaimedLine(name: "Grace", amount: 700, reason: "undeclared"),
                    ClaimedLine(name: "Gracie", amount: 800, reason: "undeclared"),
                ]
            )
        }
    }

    @Test func aGuestDeclaresOnlyForTheirOwnGift() async throws {
        try await GiftAidScene.run { scene, world in
            try await scene.give(100, asGuest: "Ann")
            try await scene.give(200, asGuest: "Bob", scene.declaring("gift", "Bob"))
            try await scene.give(300, asGuest: "Ann", scene.declaring("all", "Ann"))
            try await expectEqual(
                scene.pending(),
                [ClaimedLine(name: "Bob", amount: 200), ClaimedLine(name: "Ann", amount: 300)]
            )
            let reader = try await scene.confirmedUser("shared")
            try await expectEqual(world.get(GiftAidScene.own, as: reader).json["items"].array?.count, 2)
        }
    }

    @Test func badDeclarationsNameTheirField() async throws {
        try await GiftAidScene.run { scene, world in
            let berta = try await scene.confirmedUser()
            let donor = try await scene.cheque(700).donor
            let gift = GiftAidScene.cardGift(500, to: scene.event, scene.declaring("gift"))
            let gifts = [
                (gift.replacing("ba11aa", with: "BA1"), "/taxReceipt/postalCode"),
                (gift.replacing("GBP", with: "USD"), "/giftAid"),
                (gift.replacing(GiftAidScene.home("Berta"), with: "null"), "/giftAid"),
                (gift.replacing(scene.event, with: world.event, maxReplacements: 1), "/giftAid"),
            ]
            for (body, pointer) in gifts {
                try await world.post("/v1/donations", body, as: berta).text.expect(has: #""\#(pointer)""#)
            }
            let papers = [
                (GiftAidScene.paper(for: berta.id), "/donorId"),
                (GiftAidScene.paper(for: donor, "明"), "/details/firstName"),
                (GiftAidScene.paper(for: donor).replacing("2024-", with: "2027-"), "/madeOn"),
                (GiftAidScene.paper(for: donor, "G", #", "to": "2019-01-01""#), "/to"),
                (GiftAidScene.paper(for: donor, "G", #", "oral": true"#), "/confirmedOn"),
            ]
            for (body, pointer) in papers {
                try await world.post(scene.uri + "/declarations", body).text.expect(has: #""\#(pointer)""#)
            }
        }
    }
}
