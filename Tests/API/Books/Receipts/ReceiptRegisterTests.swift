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
@testable import DomainCharities

@Suite struct ReceiptRegisterTests {
    @Test(arguments: [false, true]) func aChequesReceiptSurvivesRenamesAndDeletion(isJobLate: Bool) async throws {
        try await CharityScene.runWithRegister { scene in
            let (gift, donor) = try await scene.recordCheque(50_000)
            if !isJobLate { try await scene.runJobs() }
            let uri = scene.uri + "/offline-gifts/\(gift)/receipt"
            let original = try await scene.get(uri)
            try original.pdfText.expect(has: "R-000001", "Grace Hopper, 2 Hill, Bath", "Roofs", "Charity 112233")

            try await scene.edit(scene.uri + "/contacts/\(donor)", #"{"name": "Somebody Else"}"#)
            try await scene.edit("/v1/events/\(scene.event)", #"{"name": "Yachts"}"#)
            try await scene.put("/profile", #"{"legalName": "Marina", "address": "9 Pier", "registrationNumber": "1"}"#)
            try await scene.choose(country: "US")
            try await expectEqual(scene.get(uri).bytes, original.bytes)
            try await expectEqual(
                scene.client.send(.delete, scene.uri + "/contacts/\(donor)", as: scene.owner).status,
                204
            )
            try await expectEqual(scene.register(), [RegisterRow(number: "R-000001", status: "valid", total: 50_000)])
            try await expectEqual(scene.get(uri).bytes, original.bytes)
        }
    }

    @Test(arguments: [false, true]) func aVoidChequeKeepsACancelledCopyAndItsDonorIsTold(mailed: Bool) async throws {
        try await CharityScene.runWithRegister { scene in
            let uri = scene.uri + "/offline-gifts/\(try await scene.recordCheque(700, mailed: mailed).gift)"
            try await scene.runJobs()
            try await scene.create(uri + "/void", "")
            try await expectEqual(scene.register(), [RegisterRow(number: "R-000001", status: "cancelled", total: 700)])
            let copy = try await scene.get(uri + "/receipt").pdfText
            copy.expect(has: "Cancelled on", "R-000001", "7.00", lacks: "Replaced by")
            try await expectEqual(scene.attachedTexts("receipt-cancelled", to: "grace"), mailed ? [copy] : [])
            try await expectEqual(scene.post(scene.uri + "/receipts/R-000001/resend", "").code, "receipt-cancelled")
        }
    }

    @Test func receiptsBeginANewSeriesAfterAGap() async throws {
        try await CharityScene.runWithRegister { scene in
            _ = try await scene.recordCheque(100)
            try await scene.runJobs()
            scene.server.backend.advance(by: .seconds(60))
            let database = scene.server.platform.services.database
            _ = try await database.transact { try await $0.recordGap(since: nil) }
            _ = try await scene.recordCheque(200)
            try await scene.runJobs()
            try await expectEqual(
                scene.register().sorted { $0.number < $1.number },
                [
                    RegisterRow(number: "R-000001", status: "valid", total: 100),
                    RegisterRow(number: "R-100001", status: "valid", total: 200),
                ]
            )
            try await expectEqual(Verification(database).run().breaches.map(\.detail), [])
        }
    }

    @Test func theReceiptPageOfAnAnonymousGiftHasTheNumberThatStaffSee() async throws {
        try await CharityScene.runWithRegister { scene in
            let berta = try await scene.client.user("berta")
            let donation = try await scene.give(500, as: berta, anonymous: true)
            try await scene.runJobs()
            let gift = try require(try await scene.get(scene.uri + "/gifts").json["items"].array?.first?["id"].string)
            try await scene.browser(berta).open("/me/gifts/\(donation)/receipt").text.expect(has: "Transaction", gift)
        }
    }

    @Test func aRefundReplacesTheReceiptAndEachNumberFindsTheGift() async throws {
        try await CharityScene.runWithRegister { scene in
            let berta = try await scene.client.user("berta")
            let donation = try await scene.give(1_000, as: berta)
            try await expectEqual(scene.register(), [RegisterRow(number: "R-000001", status: "valid", total: 1_000)])
            try await scene.edit("/v1/events/\(scene.event)", #"{"name": "Yachts"}"#)
            try await scene.refund(300, ofDonation: donation)
            try await expectEqual(
                scene.register(),
                [
                    RegisterRow(number: "R-000001", status: "replaced", total: 1_000),
                    RegisterRow(number: "R-000002", status: "valid", total: 700),
                ]
            )
            try await scene.get("/v1/donations/\(donation)/receipt", as: berta).pdfText
                .expect(has: "Number R-000002", "Replaces R-000001", "7.00", "Roofs", lacks: "Cancelled")
            try await scene.get(scene.uri + "/receipts/R-000001/paper").pdfText
                .expect(has: "Replaced by R-000002", lacks: "7.00")
            for number in ["R-000001", "R-000002"] {
                let found = try await scene.get(scene.uri + "/gifts?q=\(number)").json["items"].array
                expectEqual(found?.map { $0["receiptNumber"].string }, ["R-000002"])
            }
            try await scene.get("/v1/users/me/export", as: berta).text.expect(has: "R-000001", "R-000002")
        }
    }

    @Test func eachOrganizationRegistersOnlyItsPartOfASplitGift() async throws {
        try await CharityScene.runWithRegister { scene in
            let berta = try await scene.client.user("berta")
            let carl = try await scene.client.user("carl")
            let other = try await scene.create("/v1/events", #"{"name": "Wells", "currency": "USD"}"#, as: carl)
            let split = scene.cardGift(500).replacing("}]", with: #"}, {"eventId": "\#(other)", "amount": 800}]"#)
            let donation = try await scene.create("/v1/donations", split, as: berta)
            try await scene.get("/v1/donations/\(donation)/receipt", as: berta).pdfText.expect(has: "Roofs", "Wells")
            try await scene.get(scene.uri + "/receipts/R-1/paper").pdfText.expect(has: "5.00", lacks: "Wells", "13.00")

            try await expectEqual(scene.client.send(.delete, "/v1/users/\(berta.id)").status, 204)
            try await scene.get("/v1/donations/\(donation)/receipt", as: carl).pdfText.expect(
                has: "Wells",
                lacks: "Roofs"
            )
        }
    }

    @Test func theReceiptsOfTicketsWithAGiftStateTheWholePayment() async throws {
        try await CharityScene.runWithRegister { scene in
            let berta = try await scene.client.user("berta")
            let types = "/v1/events/\(scene.event)/ticket-types"
            let type = try await scene.create(types, #"{"name": "Dinner", "price": 4000, "valueReceived": 0}"#)
            let places = #"{"eventId": "\#(scene.event)", "items": [{"ticketTypeId": "\#(type)", "quantity": 1}]}"#
            let uri = "/v1/reservations/" + (try await scene.create("/v1/reservations", places, as: berta))
            _ = try await scene.client.send(
                .put,
                uri + "/gift",
                as: berta,
                body: #"{"amount": 1500, "samePayment": true}"#
            )
            try await scene.create(uri + "/payment", #"{"source": {"type": "card", "token": "tok_ok"}}"#, as: berta)
            try await expectEqual(scene.register().count, 2)
            for number in 1...2 {
                try await scene.get(scene.uri + "/receipts/R-\(number)/paper").pdfText.expect(
                    has: "Part of a payment of",
                    "55.00"
                )
            }
        }
    }

    @Test func aDraftFromAnEarlierSnapshotUndoesNoRefund() async throws {
        try await CharityScene.runWithRegister { scene in
            let donation = try await scene.give(1_000, as: scene.client.user("berta"))
            let database = scene.server.platform.services.database
            let id = try require(OrganizationID(scene.organization))
            let snapshot = try await database.snapshot()
            let donationID = try require(DonationID(donation))
            let stored = try require(try await snapshot.donation(donationID))
            let drafts = try await ReceiptDrafter(of: id, snapshot).drafts(of: [stored])
            let late = try await RegisterUpdate([RegisterTarget(drafts[0])], of: id, snapshot)
            try await scene.refund(300, ofDonation: donation)
            try await scene.runJobs()
            _ = try await database.transact { try await late.apply(in: $0) }
            try await expectEqual(scene.register(), [RegisterRow(number: "R-000001", status: "valid", total: 700)])
        }
    }

    @Test func concurrentRequestsAndJobsNumberEachGiftOnce() async throws {
        try await CharityScene.runWithRegister { scene in
            var gifts: [String] = []
            for _ in 0..<4 { gifts.append(try await scene.recordCheque(100).gift) }
            try await withThrowingDiscardingTaskGroup { group in
                for gift in gifts + gifts {
                    group.addTask {
                        let answer = try await scene.get(scene.uri + "/gifts/\(gift)/receipt")
                        expectEqual(answer.status, 200)
                    }
                }
                try await scene.runJobs()
            }
            try await expectEqual(
                scene.register(),
                (1...4).map { RegisterRow(number: "R-00000\($0)", status: "valid", total: 100) }
            )
        }
    }

    @Test func aReceiptOfAnEarlierReleaseKeepsItsNumber() async throws {
        try await CharityScene.run(sandbox: SandboxWorld()) { scene in
            let berta = try await scene.client.user("berta")
            scene.server.advance(seconds: 1)
            try await scene.server.migrate("donation-of-level-3")
            let donation = try await scene.get("/v1/users/me/donations", as: berta).json["items"][0]["id"].plain
            try await expectEqual(scene.register(), [])
            try await scene.get("/v1/donations/\(donation)/receipt", as: berta).pdfText.expect(
                has: "Number \(donation)"
            )
            try await scene.refund(100, ofDonation: donation)
            try await expectEqual(
                scene.register(),
                [
                    RegisterRow(number: donation, status: "replaced", total: 1_000),
                    RegisterRow(number: "R-000001", status: "valid", total: 900),
                ]
            )
        }
    }

    @Test func anAnonymousGiftsReceiptIsFrozenOutsideTheRegister() async throws {
        try await CharityScene.runWithRegister { scene in
            let carl = try await scene.client.user("carl")
            let donation = try await scene.give(500, as: carl, anonymous: true)
            let uri = "/v1/donations/\(donation)/receipt"
            let original = try await scene.get(uri, as: carl).bytes
            try await scene.put("/profile", #"{"legalName": "Marina"}"#)
            try await expectEqual(scene.get(uri, as: carl).bytes, original)

            let gift = try require(try await scene.get(scene.uri + "/gifts").json["items"].array?.first?["id"].string)
            for path in ["/gifts/\(gift)/receipt", "/receipts/\(gift)", "/receipts/\(donation)"] {
                try await expectEqual(scene.get(scene.uri + path).status, 404)
            }
            try await scene.create("/v1/transactions/\(gift)/refunds", "{}")
            try await scene.get(uri, as: carl).pdfText.expect(has: "Number \(donation)-2", "Replaces \(donation)")
            try await scene.recordCheque(100)
            try await expectEqual(scene.register(), [RegisterRow(number: "R-000001", status: "valid", total: 100)])
            try await scene.client.send(.get, "/v1/users/\(carl.id)/export").text.expect(lacks: "\(donation)-2")
        }
    }

    @Test func aMovedChequeGetsAReceiptThatItsFormerDonorDoesNotSee() async throws {
        try await CharityScene.runWithRegister { scene in
            let gift = try await scene.recordCheque(700, mailed: true).gift
            try await scene.runJobs()
            let other = try await scene.create(scene.uri + "/contacts", #"{"name": "Ida Noddack"}"#)
            try await expectComparison(
                scene.post(scene.uri + "/gifts/\(gift)/move", #"{"donorId": "\#(other)"}"#).status,
                <,
                300
            )
            try await expectEqual(
                scene.register(),
                [
                    RegisterRow(number: "R-000001", status: "replaced", total: 700),
                    RegisterRow(number: "R-000002", status: "valid", total: 700),
                ]
            )
            try await expectEqual(scene.get(scene.uri + "/receipts/R-000002").json["name"].string, "Ida Noddack")
            try await scene.attachedTexts("receipt-cancelled", to: "grace").joined().expect(has: "Grace", lacks: "Ida")
            try await expectEqual(scene.post(scene.uri + "/receipts/R-000002/resend", "").code, "no-delivery-address")
        }
    }

    @Test func theCancellationOfAMovedOnlineGiftGoesToItsPayer() async throws {
        try await CharityScene.runWithRegister { scene in
            try await scene.give(500, as: scene.client.user("berta"))
            try await scene.runJobs()
            let gift = try require(try await scene.get(scene.uri + "/gifts").json["items"].array?.first?["id"].string)
            let grace = try await scene.create(scene.uri + "/contacts", CharityScene.grace)
            try await expectComparison(
                scene.post(scene.uri + "/gifts/\(gift)/move", #"{"donorId": "\#(grace)"}"#).status,
                <,
                300
            )
            try await expectEqual(scene.post(scene.uri + "/receipts/R-1/replace", #"{"name": "Grace"}"#).status, 200)
            try await expectEqual(scene.post(scene.uri + "/receipts/R-2/resend", "").status, 200)
            try await scene.attachedTexts("receipt-cancelled", to: "berta").joined().expect(
                has: "berta",
                lacks: "Grace"
            )
            try await scene.attachedTexts("receipt-copy", to: "grace").joined().expect(has: "Grace", lacks: "berta")
            expect(try await scene.mails("receipt-cancelled", to: "grace").isEmpty)
        }
    }

    @Test func aTicketsReceiptFollowsADispute() async throws {
        let sandbox = SandboxWorld()
        try await CharityScene.runWithRegister(sandbox: sandbox) { scene in
            let berta = try await scene.client.user("berta")
            let types = "/v1/events/\(scene.event)/ticket-types"
            let type = try await scene.create(types, #"{"name": "Dinner", "price": 4000, "valueReceived": 0}"#)
            let places = #"{"eventId": "\#(scene.event)", "items": [{"ticketTypeId": "\#(type)", "quantity": 1}]}"#
            let uri = "/v1/reservations/" + (try await scene.create("/v1/reservations", places, as: berta))
            try await scene.create(uri + "/payment", #"{"source": {"type": "card", "token": "tok_ok"}}"#, as: berta)
            try await scene.runJobs()
            let charge = try require(sandbox.charges().first)
            let dispute = try require(sandbox.dispute(charge.id))
            try await scene.server.platform.disputes.heard(ofDispute: dispute)
            try await expectEqual(scene.register().last, RegisterRow(number: "R-000002", status: "valid", total: 0))
            sandbox.win(dispute: dispute)
            try await scene.server.platform.disputes.heard(ofDispute: dispute)
            try await expectEqual(scene.register().last, RegisterRow(number: "R-000003", status: "valid", total: 4_000))
        }
    }

    /// Grant `receipt-mails` ends with: hiding.
    @Test(arguments: [false, true]) func receiptsReachACorrectedAddressWithoutALink(isHidden: Bool) async throws {
        try await CharityScene.runWithRegister { scene in
            let berta = try await scene.client.user("berta")
            try await scene.give(500, as: berta)
            try await scene.runJobs()
            try await scene.edit(scene.uri + "/donors/\(berta.id)", #"{"email": "right@example.org"}"#)
            try await expectEqual(scene.post(scene.uri + "/receipts/R-000001/resend", "").status, 200)
            try await scene.give(600, as: berta)
            if isHidden { expect(try await scene.client.send(.post, scene.uri + "/hide").status < 300) }
            let mails = try await scene.mails("receipt-copy", to: "right")
            expectEqual(mails.map { $0.attachedFiles.map(\.isPDF) }, isHidden ? [] : [[true]])
            for mail in mails { mail.firstText.expect(lacks: "http") }
            try await expectEqual(scene.mails("donation-receipt", to: "right").count, 1)
            try await expectEqual(scene.mails("donation-receipt", to: "berta").count, 1)
        }
    }

    @Test func aManagerFindsCorrectsAndResendsAReceiptOnThePages() async throws {
        try await CharityScene.runWithRegister { scene in
            try await scene.recordCheque(700)
            try await scene.runJobs()
            let browser = try await scene.browser(scene.owner)
            let path = "/organizations/\(scene.organization)/receipts"
            try await browser.open(path).text.expect(has: "R-000001", "Grace Hopper", "$7.00")
            try await browser.open(path + "?number=1").text.expect(has: "2 Hill, Bath")
            try await browser.open(path + "?number=x").text.expect(has: "No document has this number")
            _ = try await browser.send(browser.open(path + "/R-000001/replace").form(), [:])
            try await expectEqual(scene.register(), [RegisterRow(number: "R-000001", status: "valid", total: 700)])
            let page = try await browser.send(
                browser.open(path + "/R-000001/replace").form(),
                ["name": "Grace B Hopper"]
            )
            page.text.expect(has: "R-000002", "Grace B Hopper", "Replaces")
            try await browser.send(page.form(), [:]).text.expect(has: "We are sending")
            try await scene.attachedTexts("receipt-copy", to: "grace").joined().expect(has: "Grace B Hopper")
            let again = try await scene.post(scene.uri + "/receipts/R-000001/replace", #"{"name": "G"}"#)
            expectEqual(again.code, "receipt-cancelled")
        }
    }

    @Test func verificationFindsAGapInTheSeries() async throws {
        try await CharityScene.runWithRegister { scene in
            for amount in [100, 200] { try await scene.recordCheque(amount) }
            try await scene.runJobs()
            let database = scene.server.platform.services.database
            let id = try require(OrganizationID(scene.organization))
            for position: UInt64 in [1, 2] {
                let receipt = try require(try await database.snapshot().receipt(.serial(position), of: id))
                _ = try await database.transact { try await $0.remove(receipt) }
                try await expectEqual(Verification(database).run().breaches.map(\.rule), ["receipt-register"])
                _ = try await database.transact { try await $0.insert(receipt) }
            }
        }
    }

    @Test func verificationFindsASecondValidReceiptForAPayment() async throws {
        try await CharityScene.runWithRegister { scene in
            try await scene.choose(country: "US")
            try await scene.recordCheque(100)
            try await scene.runJobs()
            let database = scene.server.platform.services.database
            let id = try require(OrganizationID(scene.organization))
            let first = try require(try await database.snapshot().receipt(.serial(1), of: id))
            var second = first
            second.number = .id(first.subject)
            _ = try await database.transact { try await $0.insert(second) }
            try await Verification(database).run().breaches.map(\.detail).joined().expect(
                has: "latest-receipts: wrong entry"
            )
            _ = try await database.transact { try await $0.remove(second) }
            _ = try await database.transact { try await $0.save(first, replacing: nil) }
        }
    }

    @Test(arguments: ["", "R", "R-", "-1", "R-1-2", "0", "5-0", "x-1", "R-99999999999999999999"])
    func otherTextIsNoNumber(text: String) { expectNil(ReceiptNumber(text)) }
}
