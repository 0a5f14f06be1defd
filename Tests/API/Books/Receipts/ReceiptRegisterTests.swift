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
        try await CharityWorld.runWithRegister { world in
            let (gift, donor) = try await world.recordCheque(50_000)
            if !isJobLate { try await world.runJobs() }
            let uri = world.uri + "/offline-gifts/\(gift)/receipt"
            let original = try await world.get(uri)
            try original.pdfText.expect(has: "R-000001", "Grace Hopper, 2 Hill, Bath", "Roofs", "Charity 112233")

            try await world.edit(world.uri + "/contacts/\(donor)", #"{"name": "Somebody Else"}"#)
            try await world.edit("/v1/events/\(world.event)", #"{"name": "Yachts"}"#)
            try await world.put("/profile", #"{"legalName": "Marina", "address": "9 Pier", "registrationNumber": "1"}"#)
            try await world.choose(country: "US")
            try await expectEqual(world.get(uri).bytes, original.bytes)
            try await expectEqual(
                world.client.send(.delete, world.uri + "/contacts/\(donor)", as: world.owner).status,
                204
            )
            try await expectEqual(world.register(), [RegisterRow(number: "R-000001", status: "valid", total: 50_000)])
            try await expectEqual(world.get(uri).bytes, original.bytes)
        }
    }

    @Test(arguments: [false, true]) func aVoidChequeKeepsACancelledCopyAndItsDonorIsTold(mailed: Bool) async throws {
        try await CharityWorld.runWithRegister { world in
            let uri = world.uri + "/offline-gifts/\(try await world.recordCheque(700, mailed: mailed).gift)"
            try await world.runJobs()
            try await world.create(uri + "/void", "")
            try await expectEqual(world.register(), [RegisterRow(number: "R-000001", status: "cancelled", total: 700)])
            let copy = try await world.get(uri + "/receipt").pdfText
            copy.expect(has: "Cancelled on", "R-000001", "7.00", lacks: "Replaced by")
            try await expectEqual(world.attachedTexts("receipt-cancelled", to: "grace"), mailed ? [copy] : [])
            try await expectEqual(world.post(world.uri + "/receipts/R-000001/resend", "").code, "receipt-cancelled")
        }
    }

    @Test func receiptsBeginANewSeriesAfterAGap() async throws {
        try await CharityWorld.runWithRegister { world in
            _ = try await world.recordCheque(100)
            try await world.runJobs()
            world.server.backend.advance(by: .seconds(60))
            let database = world.server.platform.services.database
            _ = try await database.transact { try await $0.recordGap(since: nil) }
            _ = try await world.recordCheque(200)
            try await world.runJobs()
            try await expectEqual(
                world.register().sorted { $0.number < $1.number },
                [
                    RegisterRow(number: "R-000001", status: "valid", total: 100),
                    RegisterRow(number: "R-100001", status: "valid", total: 200),
                ]
            )
            try await expectEqual(Verification(database).run().breaches.map(\.detail), [])
        }
    }

    @Test func theReceiptPageOfAnAnonymousGiftHasTheNumberThatStaffSee() async throws {
        try await CharityWorld.runWithRegister { world in
            let berta = try await world.client.user("berta")
            let donation = try await world.give(500, as: berta, anonymous: true)
            try await world.runJobs()
            let gift = try require(try await world.get(world.uri + "/gifts").json["items"].array?.first?["id"].string)
            try await world.browser(berta).open("/me/gifts/\(donation)/receipt").text.expect(has: "Transaction", gift)
        }
    }

    @Test func aRefundReplacesTheReceiptAndEachNumberFindsTheGift() async throws {
        try await CharityWorld.runWithRegister { world in
            let berta = try await world.client.user("berta")
            let donation = try await world.give(1_000, as: berta)
            try await expectEqual(world.register(), [RegisterRow(number: "R-000001", status: "valid", total: 1_000)])
            try await world.edit("/v1/events/\(world.event)", #"{"name": "Yachts"}"#)
            try await world.refund(300, ofDonation: donation)
            try await expectEqual(
                world.register(),
                [
                    RegisterRow(number: "R-000001", status: "replaced", total: 1_000),
                    RegisterRow(number: "R-000002", status: "valid", total: 700),
                ]
            )
            try await world.get("/v1/donations/\(donation)/receipt", as: berta).pdfText
                .expect(has: "Number R-000002", "Replaces R-000001", "7.00", "Roofs", lacks: "Cancelled")
            try await world.get(world.uri + "/receipts/R-000001/paper").pdfText
                .expect(has: "Replaced by R-000002", lacks: "7.00")
            for number in ["R-000001", "R-000002"] {
                let found = try await world.get(world.uri + "/gifts?prefix=true&q=\(number)").json["items"].array
                expectEqual(found?.map { $0["receiptNumber"].string }, ["R-000002"])
            }
            try await world.get("/v1/users/me/export", as: berta).text.expect(has: "R-000001", "R-000002")
        }
    }

    @Test func eachOrganizationRegistersOnlyItsPartOfASplitGift() async throws {
        try await CharityWorld.runWithRegister { world in
            let berta = try await world.client.user("berta")
            let carl = try await world.client.user("carl")
            let other = try await world.create("/v1/events", #"{"name": "Wells", "currency": "USD"}"#, as: carl)
            let split = world.cardGift(500).replacing("}]", with: #"}, {"eventId": "\#(other)", "amount": 800}]"#)
            let donation = try await world.create("/v1/donations", split, as: berta)
            try await world.get("/v1/donations/\(donation)/receipt", as: berta).pdfText.expect(has: "Roofs", "Wells")
            try await world.get(world.uri + "/receipts/R-1/paper").pdfText.expect(has: "5.00", lacks: "Wells", "13.00")

            try await expectEqual(world.client.send(.delete, "/v1/users/\(berta.id)").status, 204)
            try await world.get("/v1/donations/\(donation)/receipt", as: carl).pdfText.expect(
                has: "Wells",
                lacks: "Roofs"
            )
        }
    }

    @Test func theReceiptsOfTicketsWithAGiftStateTheWholePayment() async throws {
        try await CharityWorld.runWithRegister { world in
            let berta = try await world.client.user("berta")
            let types = "/v1/events/\(world.event)/ticket-types"
            let type = try await world.create(types, #"{"name": "Dinner", "price": 4000, "valueReceived": 0}"#)
            let places = #"{"eventId": "\#(world.event)", "items": [{"ticketTypeId": "\#(type)", "quantity": 1}]}"#
            let uri = "/v1/reservations/" + (try await world.create("/v1/reservations", places, as: berta))
            _ = try await world.client.send(
                .put,
                uri + "/gift",
                as: berta,
                body: #"{"amount": 1500, "samePayment": true}"#
            )
            try await world.create(uri + "/payment", #"{"source": {"type": "card", "token": "tok_ok"}}"#, as: berta)
            try await expectEqual(world.register().count, 2)
            for number in 1...2 {
                try await world.get(world.uri + "/receipts/R-\(number)/paper").pdfText.expect(
                    has: "Part of a payment of",
                    "55.00"
                )
            }
        }
    }

    @Test func aDraftFromAnEarlierSnapshotUndoesNoRefund() async throws {
        try await CharityWorld.runWithRegister { world in
            let donation = try await world.give(1_000, as: world.client.user("berta"))
            let database = world.server.platform.services.database
            let id = try require(OrganizationID(world.organization))
            let snapshot = try await database.snapshot()
            let donationID = try require(DonationID(donation))
            let stored = try require(try await snapshot.donation(donationID))
            let drafts = try await ReceiptDrafter(of: id, snapshot).drafts(of: [stored])
            let late = try await RegisterUpdate([RegisterTarget(drafts[0])], of: id, snapshot)
            try await world.refund(300, ofDonation: donation)
            try await world.runJobs()
            _ = try await database.transact { try await late.apply(in: $0) }
            try await expectEqual(world.register(), [RegisterRow(number: "R-000001", status: "valid", total: 700)])
        }
    }

    @Test func concurrentRequestsAndJobsNumberEachGiftOnce() async throws {
        try await CharityWorld.runWithRegister { world in
            var gifts: [String] = []
            for _ in 0..<4 { gifts.append(try await world.recordCheque(100).gift) }
            try await withThrowingDiscardingTaskGroup { group in
                for gift in gifts + gifts {
                    group.addTask {
                        let answer = try await world.get(world.uri + "/gifts/\(gift)/receipt")
                        expectEqual(answer.status, 200)
                    }
                }
                try await world.runJobs()
            }
            try await expectEqual(
                world.register(),
                (1...4).map { RegisterRow(number: "R-00000\($0)", status: "valid", total: 100) }
            )
        }
    }

    @Test func aReceiptOfAnEarlierReleaseKeepsItsNumber() async throws {
        try await CharityWorld.run(sandbox: SandboxWorld()) { world in
            let level = world.server.backend.level
            world.server.backend.level = .realMoney
            let berta = try await world.client.user("berta")
            let donation = try await world.give(1_000, as: berta)
            let uri = "/v1/donations/\(donation)/receipt"
            try await world.get(uri, as: berta).pdfText.expect(has: "Number \(donation)")
            try await expectEqual(world.register(), [])
            try await expectEqual(world.put("/receipt-settings", "{}").code, "upgrade-not-finished")
            let taxed = world.cardGift(500, CharityWorld.taxDetails)
            try await expectEqual(world.post("/v1/donations", taxed, as: berta).code, "upgrade-not-finished")

            world.server.backend.level = level
            try await world.beginSeries()
            try await world.get(uri, as: berta).pdfText.expect(has: "Number \(donation)")
            try await world.refund(100, ofDonation: donation)
            try await expectEqual(
                world.register(),
                [
                    RegisterRow(number: donation, status: "replaced", total: 1_000),
                    RegisterRow(number: "R-000001", status: "valid", total: 900),
                ]
            )
        }
    }

    @Test func anAnonymousGiftsReceiptIsFrozenOutsideTheRegister() async throws {
        try await CharityWorld.runWithRegister { world in
            let carl = try await world.client.user("carl")
            let donation = try await world.give(500, as: carl, anonymous: true)
            let uri = "/v1/donations/\(donation)/receipt"
            let original = try await world.get(uri, as: carl).bytes
            try await world.put("/profile", #"{"legalName": "Marina"}"#)
            try await expectEqual(world.get(uri, as: carl).bytes, original)

            let gift = try require(try await world.get(world.uri + "/gifts").json["items"].array?.first?["id"].string)
            for path in ["/gifts/\(gift)/receipt", "/receipts/\(gift)", "/receipts/\(donation)"] {
                try await expectEqual(world.get(world.uri + path).status, 404)
            }
            try await world.create("/v1/transactions/\(gift)/refunds", "{}")
            try await world.get(uri, as: carl).pdfText.expect(has: "Number \(donation)-2", "Replaces \(donation)")
            try await world.recordCheque(100)
            try await expectEqual(world.register(), [RegisterRow(number: "R-000001", status: "valid", total: 100)])
            try await world.client.send(.get, "/v1/users/\(carl.id)/export").text.expect(lacks: "\(donation)-2")
        }
    }

    @Test func aMovedChequeGetsAReceiptThatItsFormerDonorDoesNotSee() async throws {
        try await CharityWorld.runWithRegister { world in
            let gift = try await world.recordCheque(700, mailed: true).gift
            try await world.runJobs()
            let other = try await world.create(world.uri + "/contacts", #"{"name": "Ida Noddack"}"#)
            try await expectComparison(
                world.post(world.uri + "/gifts/\(gift)/move", #"{"donorId": "\#(other)"}"#).status,
                <,
                300
            )
            try await expectEqual(
                world.register(),
                [
                    RegisterRow(number: "R-000001", status: "replaced", total: 700),
                    RegisterRow(number: "R-000002", status: "valid", total: 700),
                ]
            )
            try await expectEqual(world.get(world.uri + "/receipts/R-000002").json["name"].string, "Ida Noddack")
            try await world.attachedTexts("receipt-cancelled", to: "grace").joined().expect(has: "Grace", lacks: "Ida")
            try await expectEqual(world.post(world.uri + "/receipts/R-000002/resend", "").code, "no-delivery-address")
        }
    }

    @Test func theCancellationOfAMovedOnlineGiftGoesToItsPayer() async throws {
        try await CharityWorld.runWithRegister { world in
            try await world.give(500, as: world.client.user("berta"))
            try await world.runJobs()
            let gift = try require(try await world.get(world.uri + "/gifts").json["items"].array?.first?["id"].string)
            let grace = try await world.create(world.uri + "/contacts", CharityWorld.grace)
            try await expectComparison(
                world.post(world.uri + "/gifts/\(gift)/move", #"{"donorId": "\#(grace)"}"#).status,
                <,
                300
            )
            try await expectEqual(world.post(world.uri + "/receipts/R-1/replace", #"{"name": "Grace"}"#).status, 200)
            try await expectEqual(world.post(world.uri + "/receipts/R-2/resend", "").status, 200)
            try await world.attachedTexts("receipt-cancelled", to: "berta").joined().expect(
                has: "berta",
                lacks: "Grace"
            )
            try await world.attachedTexts("receipt-copy", to: "grace").joined().expect(has: "Grace", lacks: "berta")
            expect(try await world.mails("receipt-cancelled", to: "grace").isEmpty)
        }
    }

    @Test func aTicketsReceiptFollowsADispute() async throws {
        let sandbox = SandboxWorld()
        try await CharityWorld.runWithRegister(sandbox: sandbox) { world in
            let berta = try await world.client.user("berta")
            let types = "/v1/events/\(world.event)/ticket-types"
            let type = try await world.create(types, #"{"name": "Dinner", "price": 4000, "valueReceived": 0}"#)
            let places = #"{"eventId": "\#(world.event)", "items": [{"ticketTypeId": "\#(type)", "quantity": 1}]}"#
            let uri = "/v1/reservations/" + (try await world.create("/v1/reservations", places, as: berta))
            try await world.create(uri + "/payment", #"{"source": {"type": "card", "token": "tok_ok"}}"#, as: berta)
            try await world.runJobs()
            let charge = try require(sandbox.charges().first)
            let dispute = try require(sandbox.dispute(charge.id))
            try await world.server.platform.disputes.heard(ofDispute: dispute)
            try await expectEqual(world.register().last, RegisterRow(number: "R-000002", status: "valid", total: 0))
            sandbox.win(dispute: dispute)
            try await world.server.platform.disputes.heard(ofDispute: dispute)
            try await expectEqual(world.register().last, RegisterRow(number: "R-000003", status: "valid", total: 4_000))
        }
    }

    /// Grant `receipt-mails` ends with: hiding.
    @Test(arguments: [false, true]) func receiptsReachACorrectedAddressWithoutALink(isHidden: Bool) async throws {
        try await CharityWorld.runWithRegister { world in
            let berta = try await world.client.user("berta")
            try await world.give(500, as: berta)
            try await world.runJobs()
            try await world.edit(world.uri + "/donors/\(berta.id)", #"{"email": "right@example.org"}"#)
            try await expectEqual(world.post(world.uri + "/receipts/R-000001/resend", "").status, 200)
            try await world.give(600, as: berta)
            if isHidden { expect(try await world.client.send(.post, world.uri + "/hide").status < 300) }
            let mails = try await world.mails("receipt-copy", to: "right")
            expectEqual(mails.map { $0.attachedFiles.map(\.isPDF) }, isHidden ? [] : [[true], [true]])
            for mail in mails { mail.firstText.expect(lacks: "http") }
        }
    }

    @Test func aManagerFindsCorrectsAndResendsAReceiptOnThePages() async throws {
        try await CharityWorld.runWithRegister { world in
            try await world.recordCheque(700)
            try await world.runJobs()
            let browser = try await world.browser(world.owner)
            let path = "/organizations/\(world.organization)/receipts"
            try await browser.open(path).text.expect(has: "R-000001", "Grace Hopper", "$7.00")
            try await browser.open(path + "?number=1").text.expect(has: "2 Hill, Bath")
            try await browser.open(path + "?number=x").text.expect(has: "No document has this number")
            _ = try await browser.send(browser.open(path + "/R-000001/replace").form(), [:])
            try await expectEqual(world.register(), [RegisterRow(number: "R-000001", status: "valid", total: 700)])
            let page = try await browser.send(
                browser.open(path + "/R-000001/replace").form(),
                ["name": "Grace B Hopper"]
            )
            page.text.expect(has: "R-000002", "Grace B Hopper", "Replaces")
            try await browser.send(page.form(), [:]).text.expect(has: "We are sending")
            try await world.attachedTexts("receipt-copy", to: "grace").joined().expect(has: "Grace B Hopper")
            let again = try await world.post(world.uri + "/receipts/R-000001/replace", #"{"name": "G"}"#)
            expectEqual(again.code, "receipt-cancelled")
        }
    }

    @Test func verificationFindsAGapInTheSeries() async throws {
        try await CharityWorld.runWithRegister { world in
            for amount in [100, 200] { try await world.recordCheque(amount) }
            try await world.runJobs()
            let database = world.server.platform.services.database
            let id = try require(OrganizationID(world.organization))
            for position: UInt64 in [1, 2] {
                let receipt = try require(try await database.snapshot().receipt(.serial(position), of: id))
                _ = try await database.transact { try await $0.remove(receipt) }
                try await expectEqual(Verification(database).run().breaches.map(\.rule), ["receipt-register"])
                _ = try await database.transact { try await $0.insert(receipt) }
            }
        }
    }

    @Test func verificationFindsASecondValidReceiptForAPayment() async throws {
        try await CharityWorld.runWithRegister { world in
            try await world.choose(country: "US")
            try await world.recordCheque(100)
            try await world.runJobs()
            let database = world.server.platform.services.database
            let id = try require(OrganizationID(world.organization))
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
