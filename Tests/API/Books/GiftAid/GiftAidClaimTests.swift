import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APIBooks
@testable import APISiteServices
@testable import APITestSupport
@testable import DomainCharities

@Suite struct GiftAidClaimTests {
    @Test func aGiftIsHeldBackUntilItsDeclarationNamesOnePersonAndAPlace() async throws {
        try await GiftAidScene.run { scene, world in
            let id = try await scene.declare(scene.cheque(700).donor, "Ann and Tom")
            let home = GiftAidScene.home("Ann")
            let doubts = [
                "couple": GiftAidScene.home("Mr & Mrs"), "title": GiftAidScene.home("Mrs"),
                "company": home.replacing("Lee-Roy", with: "Tools Ltd"),
                "address": home.replacing("ba11aa", with: #"BA1", "country": "Somerset"#),
            ]
            for (doubt, details) in doubts {
                try await expectEqual(world.put("/gift-aid/declarations/\(id)/details", details).status, 200)
                let next = try await world.get(scene.uri + "/next-claim").json
                expectEqual(next["gifts"].array, [])
                expectEqual(next["held"].array?.map { $0["doubt"].string }, [doubt])
            }
            let browser = try await world.browser(world.owner)
            let root = "/organizations/\(world.organization)/gift-aid"
            try await browser.open(root + "/next-claim").text.expect(has: "Held back")
            try await world.put("/gift-aid/declarations/\(id)/details", GiftAidScene.home("Mrs Ann"))
            try await expectEqual(scene.claim(), [ClaimedLine(name: "Ann", amount: 700)])
        }
    }

    @Test func aReceiptMentionsTheDeclarationOfItsGift() async throws {
        try await GiftAidScene.run { scene, world in
            let berta = try await scene.confirmedUser()
            for (more, isDeclared) in [("", false), (scene.declaring("gift"), true)] {
                let gift = try await scene.give(900, as: berta, more)
                let text = try await world.get("/v1/donations/\(gift)/receipt", as: berta).pdfText
                expectEqual(text.contains("Gift Aid"), isDeclared)
                expectEqual(text.contains("2 Hill, Bath, BA1 1AA"), isDeclared)
            }
            try await scene.declare(scene.cheque(700).donor)
            let number = try await world.get(world.uri + "/gifts/\(scene.cheque(800).gift)/receipt").json["number"]
            try await world.get(world.uri + "/receipts/\(number.string ?? "")/paper").pdfText.expect(has: "Gift Aid")
        }
    }

    @Test func eachEligibleGiftIsExportedOnce() async throws {
        try await GiftAidScene.run { scene, world in
            let berta = try await scene.confirmedUser()
            try await scene.give(1_001, as: berta, scene.declaring("all"))
            try await scene.give(900, as: berta, #", "anonymous": true"#)
            try await world.give(800, as: berta)
            try await scene.cheque(600, from: #"{"name": "Undeclared"}"#)
            try await scene.declare(scene.cheque(20_000).donor)
            try await expectEqual(
                scene.claim(),
                [ClaimedLine(name: "Grace", amount: 20_000), ClaimedLine(name: "Berta", amount: 1_001)]
            )
            let file = try await world.get(scene.uri + "/claims/1/schedule.csv").text
            expectEqual(
                file.split(separator: "\r\n").dropFirst(),
                [
                    ",Grace,Lee Roy,2 Hill,BA1 1AA,,,01/03/26,200.00", ",Berta,Lee Roy,2 Hill,BA1 1AA,,,10/06/26,10.01",
                ]
            )
            let totals = try await world.get(scene.uri + "/claims/1").json["claim"]
            expectEqual(totals["tax"].int, 5_250)
            expectEqual(totals["earliestDate"].string, "2026-03-01")
            try await expectEqual(world.post(scene.uri + "/claims", "{}").code, "nothing-to-claim")
            try await scene.cheque(300, on: "2025-01-01")
            try await expectEqual(scene.claim(), [ClaimedLine(name: "Grace", amount: 300)])
            try await world.get(world.uri + "/activity").text.expect(has: "gift-aid-claimed", "gift-aid-exported")
        }
    }

    @Test func laterRefundsAndVoidsAreReportedOnce() async throws {
        try await GiftAidScene.run { scene, world in
            let donation = try await scene.give(10_000, as: scene.confirmedUser(), scene.declaring("gift"))
            let cheque = try await scene.cheque(700)
            try await scene.declare(cheque.donor)
            try await scene.refund(1_000, of: donation)
            try await expectEqual(
                scene.claim(),
                [ClaimedLine(name: "Grace", amount: 700), ClaimedLine(name: "Berta", amount: 9_000)]
            )
            let file = try await world.get(scene.uri + "/claims/1/schedule.csv").bytes

            try await scene.refund(2_001, of: donation)
            try await scene.post("/offline-gifts/\(cheque.gift)/void")
            try await expectEqual(world.post(scene.uri + "/claims", "{}").code, "nothing-to-claim")
            try await scene.cheque(100, on: "2026-05-01")
            let may = #"{"from": "2026-05-01", "to": "2026-05-31"}"#
            try await expectEqual(
                scene.claim(may),
                [
                    ClaimedLine(name: "Grace", amount: 100), ClaimedLine(name: "Grace", amount: 700, reason: "voided"),
                    ClaimedLine(name: "Berta", amount: 2_001, reason: "returned"),
                ]
            )
            try await expectEqual(world.get(scene.uri + "/claims/2").json["claim"]["overclaimedTax"].int, 676)
            try await expectEqual(scene.pending(), [])
            try await expectEqual(world.get(scene.uri + "/claims/1/schedule.csv").bytes, file)
        }
    }

    @Test func aChargebackIsRepaidAndClaimedAgainIfTheDisputeIsWon() async throws {
        try await GiftAidScene.run { scene, world in
            let berta = try await scene.confirmedUser()
            let disputes = world.server.platform.disputes
            try await scene.give(4_000, as: berta, scene.declaring("all"))
            try await scene.claim()
            let now = Int64(world.server.backend.estimatedNow.milliseconds)
            let charge = try require(scene.sandbox.charges(at: now).first).id
            let dispute = try require(scene.sandbox.dispute(charge, amount: 1_500, at: now))
            try await disputes.heard(ofDispute: dispute)
            try await scene.give(500, as: berta)
            try await expectEqual(
                scene.claim(),
                [
                    ClaimedLine(name: "Berta", amount: 500),
                    ClaimedLine(name: "Berta", amount: 1_500, reason: "returned"),
                ]
            )
            scene.sandbox.win(dispute: dispute, at: now)
            try await disputes.heard(ofDispute: dispute)
            try await expectEqual(scene.claim(), [ClaimedLine(name: "Berta", amount: 1_500)])
        }
    }

    @Test func oldAndFutureGiftsAreLeftOut() async throws {
        try await GiftAidScene.run { scene, world in
            try await scene.declare(scene.cheque(100, on: "2022-06-09").donor)
            try await scene.cheque(200, on: "2022-06-10")
            try await scene.cheque(300, on: "2026-06-11")
            try await expectEqual(scene.pending("?to=2027-01-01"), [ClaimedLine(name: "Grace", amount: 200)])
            try await expectEqual(world.post(scene.uri + "/claims", #"{"from": "2021-06-10"}"#).status, 422)
            try await expectEqual(world.post(scene.uri + "/claims", #"{"to": "2020-01-01"}"#).status, 422)
            try await expectEqual(
                scene.claim(#"{"from": "2022-04-06"}"#),
                [ClaimedLine(name: "Grace", amount: 100), ClaimedLine(name: "Grace", amount: 200)]
            )
            try await expectEqual(scene.pending(), [])
        }
    }

    @Test func anExcludedGiftIsRepaid() async throws {
        try await GiftAidScene.run { scene, world in
            let cheque = try await scene.cheque(700)
            try await scene.declare(cheque.donor)
            try await scene.claim()
            let path = "/gift-aid/exclusions/\(cheque.gift)"
            try await expectEqual(world.put(path, "").status, 204)
            try await expectEqual(scene.pending(), [ClaimedLine(name: "Grace", amount: 700, reason: "excluded")])
            try await world.get(scene.uri + "/exclusions").text.expect(has: cheque.gift)
            try await expectEqual(world.client.send(.delete, world.uri + path, as: world.owner).status, 204)
            try await expectEqual(scene.pending(), [])
            try await expectEqual(world.put("/gift-aid/exclusions/5", "").status, 404)
        }
    }

    @Test func onlyTheLatestClaimCanBeWithdrawn() async throws {
        try await GiftAidScene.run { scene, world in
            try await scene.declare(scene.cheque(700).donor)
            try await scene.claim()
            try await scene.cheque(800)
            try await scene.claim()
            try await expectEqual(world.post(scene.uri + "/claims/1/withdraw", "").code, "later-claim")
            for _ in 0..<2 { try await scene.post("/gift-aid/claims/2/withdraw") }
            try await expectEqual(world.get(scene.uri + "/claims/2/schedule.csv").code, "claim-withdrawn")
            try await expectEqual(scene.claim(), [ClaimedLine(name: "Grace", amount: 800)])
        }
    }

    @Test func aRepeatedOrOvertakenRequestClaimsNothingTwice() async throws {
        try await GiftAidScene.run { scene, world in
            try await scene.declare(scene.cheque(700).donor)
            let service = try GiftAid(
                of: require(OrganizationID(world.organization)),
                for: require(UserID(world.owner.id)),
                scene.services
            )
            let overtaken = try await service.preview(
                .init(from: nil, to: nil, includesImported: false, includesOtherNames: false)
            )
            let headers: HTTPFields = [.authorization: world.owner.authorization, .idempotencyKey: "claim"]
            for _ in 0..<2 {
                let made = try await world.client.send(.post, scene.uri + "/claims", headers, body: "{}")
                expectEqual(made.json["id"].string, "1", "\(made.text)")
            }
            let error = await expectThrows(DomainError.self) {
                try await service.store(overtaken, after: [], once: nil, answer: GiftAidSchemas.claimed)
            }
            expectEqual(error?.code, "later-claim")
        }
    }

    @Test func importedGiftsAreClaimedOnRequestAndAThousandAtATime() async throws {
        try await GiftAidScene.run { scene, world in
            let rows = (1...1_001).map { "Grace Hopper,\($0),2026-0\($0 == 1 ? 2 : 1)-15\n" }
            let upload = try await world.create(
                world.uri + "/imports?eventId=\(scene.event)",
                "name,amount,date\n" + rows.joined()
            )
            try await expectEqual(world.post("/v1/imports/\(upload)/confirm", "{}").status, 202)
            try await world.runJobs()
            let donors = try await world.get(world.uri + "/donors").json["items"]
            try await scene.declare(require(donors.array?.first?["donor"]["id"].string))
            try await expectEqual(scene.pending(), [])
            try await expectEqual(scene.claim(#"{"includeImported": true}"#).count, 1_000)
            try await expectEqual(world.get(scene.uri + "/claims").json["items"].array?.first?["more"], .bool(true))
            try await expectEqual(scene.claim(#"{"includeImported": true}"#), [ClaimedLine(name: "Grace", amount: 100)])
        }
    }

    @Test func theGiftsOfMoreThanAHundredCausesWaitForTheNextClaim() async throws {
        try await GiftAidScene.run { scene, world in
            try await scene.declare(scene.cheque(400).donor)
            for number in 1...100 {
                let body =
                    #"{"name": "Boat \#(number)", "currency": "GBP", "organizationId": "\#(world.organization)"}"#
                let cause = try await world.create("/v1/events", body)
                _ = try await GiftAidScene(world: world, sandbox: scene.sandbox, event: cause)
                    .cheque(800, on: "2026-02-01")
            }
            try await expectEqual(scene.claim().count, 100)
            try await expectEqual(world.get(scene.uri + "/claims").json["items"].array?.first?["more"], .bool(true))
            try await expectEqual(scene.claim(), [ClaimedLine(name: "Grace", amount: 400)])
        }
    }

    @Test(arguments: [false, true])
    func undoingAnImportKeepsDeclarationsAndClaimedGifts(isClaimed: Bool) async throws {
        try await GiftAidScene.run { scene, world in
            let uploads = world.uri + "/imports?eventId=\(scene.event)"
            let file = "name,amount,date\nGrace Hopper,4,2026-01-15\n"
            func finish(_ id: String, _ step: String) async throws {
                try await expectEqual(world.post("/v1/imports/\(id)/\(step)", "{}").status, 202)
                try await world.runJobs()
            }
            let first = try await world.create(uploads, file)
            try await finish(first, "confirm")
            let before = try await world.get(world.uri + "/gifts").json["items"].array?.first
            try await scene.declare(require(before?["donor"]["id"].string))
            if isClaimed {
                try await expectEqual(
                    scene.claim(#"{"includeImported": true}"#),
                    [ClaimedLine(name: "Grace", amount: 400)]
                )
            }

            try await finish(first, "undo")
            try await finish(world.create(uploads, file + "\n"), "confirm")
            let after = try require(try await world.get(world.uri + "/gifts").json["items"].array)
            expectEqual(after.map { $0["donor"]["id"] }, [before?["donor"]["id"]])
            expectEqual(after.first?["id"] == before?["id"], isClaimed)
        }
    }

    @Test func anImportSaysWhetherItsGiftsWereClaimedElsewhere() async throws {
        try await GiftAidScene.run { scene, world in
            for (amount, isClaimed) in [(1, true), (2, false)] {
                let file = "name,amount,date\nGrace Hopper,\(amount),2026-01-15\n"
                let path =
                    "/v1/imports/" + (try await world.create(world.uri + "/imports?eventId=\(scene.event)", file))
                _ = try await world.client.send(
                    .patch,
                    path,
                    as: world.owner,
                    body: #"{"certifiedElsewhere": \#(isClaimed)}"#
                )
                try await expectEqual(world.post(path + "/confirm", "{}").status, 202)
                try await world.runJobs()
            }
            let donors = try await world.get(world.uri + "/donors").json["items"]
            try await scene.declare(require(donors.array?.first?["donor"]["id"].string))
            try await expectEqual(scene.pending(), [ClaimedLine(name: "Grace", amount: 200)])
            try await expectEqual(scene.claim(#"{"includeImported": true}"#), [ClaimedLine(name: "Grace", amount: 200)])
        }
    }

    @Test func verificationFindsAGiftThatIsClaimedTwiceOrWithoutADeclaration() async throws {
        try await GiftAidScene.run { scene, world in
            try await scene.declare(scene.cheque(700).donor)
            try await scene.claim()
            try await scene.post("/gift-aid/claims/1/withdraw")
            try await scene.claim()
            let database = scene.services.database
            let id = try require(OrganizationID(world.organization))
            let first = try await database.snapshot().giftAidSchedule(GiftAidClaimID(1), of: id)
            var revived = first
            revived.claim.isWithdrawn = false
            _ = try await database.transact { try await $0.save(revived, replacing: first) }
            try await expectEqual(Verification(database).run().breaches.map(\.rule), ["gift-aid"])
            _ = try await database.transact { try await $0.remove(revived) }
            try await expectEqual(
                Verification(database).run().breaches.map(\.detail),
                ["claim 2 of \(id) follows a gap"]
            )
            _ = try await database.transact { try await $0.insert(first) }

            let declaration = try await database.snapshot().declaration(first.gifts[0].declaration, of: id)
            _ = try await database.transact { try await $0.remove(declaration) }
            try await expectEqual(Verification(database).run().breaches.map(\.rule), ["gift-aid", "gift-aid"])
            _ = try await database.transact { try await $0.insert(declaration) }
        }
    }

    @Test(
        arguments: [
            (" sw1a1aa", nil, "SW1A 1AA"), ("M1 1AE", "England", "M1 1AE"), ("JE2 3AB", nil, "X"),
            ("75001", "France", "X"),
            ("75001", nil, nil), ("SW1A", "U.K.", nil), ("SZ1 1AA", nil, nil), ("É1 1AA", nil, nil),
            ("BA1", "Somerset", nil), ("D02 X285", "Éire", "X"), ("1011", "The Netherlands", "X"),
        ] as [(String, String?, String?)]
    )
    func postcodesHaveTheScheduleFormat(typed: String, country: String?, expected: String?) {
        let details = TaxDetails(
            firstName: "A",
            lastName: "B",
            street: "1",
            town: "T",
            postalCode: typed,
            country: country
        )
        expectEqual(details.isLocatable ? details.schedulePostcode : nil, expected)
    }

    @Test func namesAndAddressesFitTheirCells() {
        var details = TaxDetails(
            firstName: "=Šárka",
            lastName: "O’Neil-Müller",
            street: "1 Rue Haute",
            town: "Lyon",
            postalCode: "69001",
            country: "France"
        )
        expectEqual([details.scheduleFirstName, details.scheduleLastName], ["Sárka", "O'Neil Müller"])
        expectEqual(details.scheduleHouse, "1 Rue Haute Lyon France 69001")
        details.firstName = "明"
        details.lastName = String(repeating: "a", count: 95)
        details.street = details.lastName
        expectEqual(details.nonLatinParts, ["firstName"])
        expectEqual([details.scheduleLastName.count, details.scheduleHouse.count], [35, 40])
    }
}
