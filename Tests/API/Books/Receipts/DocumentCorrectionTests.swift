import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport
@testable import DomainCharities
@testable import DomainCore

/// Each holder of a document that becomes wrong gets an email, or is listed for a letter.
@Suite struct DocumentCorrectionTests {
    static let otto = #"{"name": "Otto Post", "address": "9 Lane\nUlm"}"#
    private static let ben = #"{"name": "Ben Birch", "email": "ben@example.org"}"#
    static let table = PaymentPath.Payment(claim: .valueReceived, amount: 2_400_00)
    static let byInvoice = #""payment": "invoice", "email": "vera@example.org""#

    @Test func aDonorsOnlyChequeBouncesAfterTheYearEnd() async throws {
        try await CharityScene.runWithRegister { world in
            try await world.choose(country: "US")
            let gifts = [
                try await world.recordCheque(200).gift, try await world.recordCheque(300, from: Self.otto).gift,
            ]
            try await world.deliverYear()
            for gift in gifts { try await world.create(world.uri + "/offline-gifts/\(gift)/void", "") }
            let mailed = try await world.attachedTexts("receipt-cancelled", to: "grace")
            expectEqual(mailed.map { $0.contains("Cancelled on") }, [true, true])
            try await expectEqual(
                world.corrections(),
                [
                    CorrectionRow(name: "Otto Post", status: "to-post"),
                    CorrectionRow(name: "Otto Post", status: "to-post"),
                ]
            )

            let browser = try await world.browser(world.owner)
            let home = "/organizations/\(world.organization)"
            for path in ["/receipts", "/statements"] {
                try await browser.open(home + path).text.expect(has: "Send the corrections")
            }
            var page = try await browser.open(home + "/document-corrections")
            page.text.expect(has: "9 Lane, Ulm", "Print and post", lacks: "Grace")
            for number in try await world.listedNumbers() {
                page = try await browser.send(page.form(), ["lastPrinted": number])
            }
            page.text.expect(has: "Nothing is waiting")
        }
    }

    @Test func aLetterHasTheLatestReplacementWhichThenCountsAsDelivered() async throws {
        try await CharityScene.runWithRegister { world in
            let gift = try await world.recordCheque(300, from: Self.otto).gift
            try await world.deliverYear()
            let uri = world.uri + "/document-corrections"
            var printed: [String] = []
            for _ in 1...2 {
                try await world.refundCheque(gift)
                try await expectEqual(world.listedNumbers(), ["R-000002"])
                printed.append(try require(try await world.get(uri).json["items"][0]["replacement"].string))
            }
            for (number, status) in zip(printed + ["x"], [409, 204, 422]) {
                try await expectEqual(world.post(uri + "/R-2/done", #"{"lastPrinted": "\#(number)"}"#).status, status)
            }
            try await expectEqual(world.yearEnd("check"), ["donors": 1])
            try await world.refundCheque(gift)
            try await expectEqual(world.listedNumbers(), [printed[1]])
            try await world.deliverYear()
            try await expectEqual(world.listedNumbers(), [])
        }
    }

    @Test func aStatementThatWasOnlyExtendedIsRecalledWhenItBecomesWrong() async throws {
        try await CharityScene.runWithRegister { world in
            let (gift, grace) = try await world.recordCheque(200)
            try await world.deliverYear()
            try await world.recordCheque(1_000)
            try await world.get(world.uri + "/contacts/\(grace)/statement?year=2025").pdfText.expect(has: "12.00")
            expectEmpty(try await world.mails("receipt-cancelled", to: "grace"))
            try await world.refundCheque(gift)
            let mailed = try await world.attachedTexts("receipt-cancelled", to: "grace")
            try requireComparison(mailed.count, ==, 2)
            mailed[0].expect(has: "Cancelled on", "Number R-000002")
            mailed[1].expect(has: "11.50", lacks: "Cancelled on")
        }
    }

    @Test func aLetterThatIsCancelledBetweenPrintingAndPostingIsListed() async throws {
        try await CharityScene.runWithRegister { world in
            let gift = try await world.recordCheque(300, from: Self.otto).gift
            _ = try await world.yearEnd("issue")
            _ = try await world.letters()
            try await world.refundCheque(gift)
            _ = try await world.yearEnd("confirm-post")
            try await expectEqual(world.listedNumbers(), ["R-000002"])
        }
    }

    @Test func aReceiptFollowsACorrectedDayAndABounceThatIsTakenBack() async throws {
        try await CharityScene.runWithRegister { world in
            let uri = world.uri + "/offline-payments/" + (try await world.recordCheque(200, mailed: true).gift)
            try await world.runJobs()
            for (step, body, text) in [
                ("/correct", #"{"date": "2024-12-30"}"#, "30 December 2024"),
                ("/bounce", #"{"date": "2025-03-05"}"#, "Cancelled on"),
                ("/correct", #"{"status": "received"}"#, "Number R-000003"),
            ] {
                try await world.create(uri + step, body)
                try require(try await world.attachedTexts("receipt-cancelled", to: "grace").last).expect(has: text)
            }
        }
    }

    @Test func aDeletedDonorIsListedAndNotMailed() async throws {
        try await CharityScene.runWithRegister { world in
            let (gift, grace) = try await world.recordCheque(200, mailed: true)
            try await world.runJobs()
            try await expectEqual(
                world.client.send(.delete, world.uri + "/contacts/\(grace)", as: world.owner).status,
                204
            )
            try await world.refundCheque(gift)
            try await expectEqual(world.corrections(), [CorrectionRow(name: "Grace Hopper", status: "to-post")])
            expectEmpty(try await world.mails("receipt-cancelled", to: "grace"))
        }
    }

    @Test func undoingAMergeReplacesAReceiptInTheOtherName() async throws {
        try await CharityScene.runWithRegister { world in
            let separate = try await Self.recordWhileMerged(world)
            try await separate()
            try await expectEqual(
                world.register(),
                [
                    RegisterRow(number: "R-000001", status: "replaced", total: 700),
                    RegisterRow(number: "R-000002", status: "valid", total: 700),
                ]
            )
            try await world.attachedTexts("receipt-cancelled", to: "grace").joined().expect(has: "Grace", lacks: "Ben")
            try await world.deliverYear()
            try await world.attachedTexts("yearly-statement", to: "ben").joined().expect(
                has: "R-000002",
                lacks: "Grace"
            )
        }
    }

    /// Mails a receipt for Ben's cheque while he is merged into Grace, and returns the step that separates them.
    static func recordWhileMerged(_ world: CharityScene) async throws -> () async throws -> Void {
        try await world.choose(country: "US")
        let grace = try await world.create(world.uri + "/contacts", CharityScene.grace)
        let other = #"{"donorId": "\#(try await world.create(world.uri + "/contacts", ben))"}"#
        try await requireComparison(world.post(world.uri + "/donors/\(grace)/merge", other).status, <, 300)
        try await world.recordCheque(700, from: ben, mailed: true)
        try await world.runJobs()
        return { try require(try await world.post(world.uri + "/donors/\(grace)/separate", other).status < 300) }
    }

    @Test func everyNoticeThatBouncesIsListedUntilItReachesANewAddress() async throws {
        try await CharityScene.runWithRegister { world in
            try await world.choose(country: "US")
            let (gift, grace) = try await world.recordCheque(200)
            try await world.deliverYear()
            try await world.refundCheque(gift)
            try await expectEqual(world.listedNumbers(), [])
            try await world.bounce("receipt-cancelled")
            try await expectEqual(world.listedNumbers(), ["R-000001", "R-000002"])
            try await world.sendCorrections()
            try await expectEqual(world.listedNumbers(), ["R-000001", "R-000002"])
            try await world.correct(grace, #"{"email": "hopper@example.org"}"#)
            try await world.sendCorrections()
            try await expectEqual(world.listedNumbers(), [])
            try await expectEqual(world.attachedTexts("receipt-cancelled", to: "hopper").count, 4)
        }
    }

    @Test func thePromiserWhoGotAnotherPayersReceiptGetsItsCorrectionsUntilErased() async throws {
        try await PaymentScene.run(in: "US") { scene in
            let world = scene.world
            let zelda = try await scene.world.client.user("zelda")
            let seat = try await scene.hold(.init(claim: .person, amount: 100), as: zelda)
            try await scene.post("/v1/reservations/\(seat)/payment", #"{"source": \#(PaymentScene.card)}"#, as: zelda)
            try await scene.post(scene.event + "/paddles", #"{"perGuest": true}"#)
            try await scene.post(scene.event + "/commitments", #"{"paddle": 102, "amount": 5000}"#)
            let cheque =
                #"{"promiserId": "\#(seat)", "name": "Acme Ltd", "sendReceipt": true, \#(PaymentScene.cheque)}"#
            try await scene.post(scene.event + "/commitment-payments", cheque)
            try await world.runJobs()
            let gift = try require(
                try await world.get(world.uri + "/gifts?source=offline").json["items"][0]["id"].string
            )
            let uri = world.uri + "/offline-payments/\(gift)/correct"
            for amount in [40, 30] {
                try await scene.post(uri, #"{"amount": \#(amount)00}"#)
                try require(try await world.attachedTexts("receipt-cancelled", to: "zelda").last)
                    .expect(has: "Acme Ltd", "\(amount).00", lacks: "Cancelled on")
                try await expectEqual(world.corrections(), [])
            }
            try await expectComparison(world.client.send(.delete, "/v1/users/\(zelda.id)").status, <, 300)
            try await scene.post(uri, #"{"amount": 2000}"#)
            try await expectEqual(world.corrections(), [CorrectionRow(name: "Acme Ltd", status: "to-post")])
        }
    }

    @Test(arguments: [false, true])
    func anImportThatIsUndoneAndRepeatedAfterTheYearEndCertifiesItsGiftOnce(isFromLevel5: Bool) async throws {
        try await CharityScene.runWithRegister { world in
            if isFromLevel5 {
                try await world.upgrade(from: "certified-import-of-level-5")
            } else {
                try await world.choose(country: "US")
                _ = try await world.importAndDeliver()
            }
            let first = try await "/v1/imports/" + world.get(world.uri + "/imports").json["items"][0]["id"].plain
            let sent = try await world.mails("yearly-statement", to: "ben").count
            expectEqual(sent, isFromLevel5 ? 0 : 1)
            let documents = try await world.register()
            expectEqual(
                documents,
                [
                    RegisterRow(number: "R-000001", status: "valid", total: 30_000),
                    RegisterRow(number: "R-000002", status: "valid", total: 30_000),
                ]
            )
            try await expectComparison(world.post(first + "/undo", "").status, <, 300)
            try await world.runJobs()
            try await expectEqual(world.get(first).json["keptCount"].int, 1)
            _ = try await world.importAndDeliver()
            try await expectEqual(world.register(), documents)
            try await expectEqual(world.mails("yearly-statement", to: "ben").count, sent)
            try await expectEqual(world.corrections(), [])
        }
    }

    // MARK: Sales

    @Test func aChequeForTicketsIsCertifiedForTheDayOfItsPostmark() async throws {
        try await PaymentScene.run(in: "US") { scene in
            let world = scene.world
            let order = try await scene.order(Self.table, Self.byInvoice)
            let browser = try await world.browser(world.owner)
            let id = order.trimmingPrefix("/v1/reservations/")
            let page = try await browser.open("/organize/\(scene.id)/sales/\(id)/payment")
            var fields = ["method": "cheque", "date": "2026-01-04", "postmarkedOn": "2026-01-05"]
            let refused = try await browser.send(page.form(), fields)
            refused.text.expect(has: "31 days before")
            fields["postmarkedOn"] = "2025-12-30"
            _ = try await browser.send(refused.form(), fields)
            try await world.get(order + "/receipt").pdfText.expect(has: "30 December 2025")
            let path = "/organizations/\(world.organization)/offline-payments/\(id)/correct"
            let effect = try await browser.send(browser.open(path).form(), ["postmarkedOn": "2025-12-29"])
            _ = try await browser.send(effect.form(), ["step": "confirm"])
            try require(try await world.attachedTexts("receipt-cancelled", to: "vera").last).expect(
                has: "29 December 2025"
            )
            let gift = try await scene.post("/v1" + path, #"{"eventId": "\#(scene.id)"}"#)
            expectEqual(gift["postmarkedOn"].string, "2025-12-29")
            expectEqual(gift["date"].string, "2026-01-04")
        }
    }

    @Test func aMovedEventReplacesTheInvoicesThatStateItsDay() async throws {
        try await PaymentScene.run(in: "US") { scene in
            let world = scene.world
            try await world.upgrade(from: "invoice-of-level-5")
            try await scene.order(Self.table, Self.byInvoice)
            for day in ["2090-06-09", "2090-06-10"] {
                try await world.edit(scene.event, #"{"startsAt": "\#(day)T18:00:00Z"}"#)
                try await world.runJobs(after: .seconds(60))
            }
            try await expectEqual(world.invoices("status"), ["valid", "replaced", "valid"])
            try await expectEqual(world.invoices("suppliedOn"), ["2090-06-10", "2090-05-06", nil])
            try await expectEqual(world.attachedTexts("invoice-cancelled", to: "vera").count, 2)
            try await world.bounce("invoice-cancelled")
            try await expectEqual(world.listedNumbers(), ["INV-000002"])
        }
    }

    @Test func aMissingNoteStopsStaffAndIsAddedToABuyersInvoiceLater() async throws {
        try await PaymentScene.run(in: "FR") { scene in
            let world = scene.world
            try await scene.buy(.init(claim: .company, amount: 80_00), PaymentScene.wallet, as: scene.user)
            let browser = try await world.browser(world.owner)
            for (path, fields) in [
                ("/reservations/\(scene.seat)/invoice", ["address": "Ulm"]),
                ("/organize/\(scene.id)/guests/new", ["name": "Vera", "payment": "invoice", "address": "Ulm"]),
            ] {
                try await browser.send(browser.open(path).form(), fields).text.expect(has: "must say why it has no VAT")
            }
            try await expectEqual(world.invoices("status", after: .seconds(1)), ["valid"])
            try await browser.open("/dashboards/\(world.organization)").text.expect(
                has: "Add an invoice note"
            )
            for note in ["Sans TVA", "TVA non applicable"] {
                let settings =
                    #"{"country": "FR", "signatory": "A", "purpose": "B", "category": "C", "invoiceNote": "\#(note)"}"#
                try await scene.put(world.uri + "/receipt-settings", settings)
                try await expectEqual(world.invoices("status"), ["valid", "replaced"])
            }
            try require(try await world.attachedTexts("invoice-cancelled", to: "berta").last).expect(has: "Sans TVA")
        }
    }

    @Test(arguments: [false, true]) func theHolderOfACancelledInvoiceIsNotified(hasEmail: Bool) async throws {
        try await PaymentScene.run(in: "US") { scene in
            let order = try await scene.order(Self.table, hasEmail ? Self.byInvoice : #""payment": "invoice""#)
            try await scene.post(order + "/refunds", "{}")
            let mailed = try await scene.world.attachedTexts("invoice-cancelled", to: "vera")
            expectEqual(mailed.map { $0.contains("Cancelled on") }, hasEmail ? [true] : [])
            try await expectEqual(scene.world.listedNumbers(), (hasEmail ? [] : ["INV-000001"]))
        }
    }

    @Test func aBuyerGetsTheReceiptForTheRestOnceASeatIsRefunded() async throws {
        try await PaymentScene.run(in: "US") { scene in
            let world = scene.world
            let seats = #""payment": "transfer", "date": "2026-06-01", "email": "vera@example.org", "quantity": 2"#
            let order = try await scene.order(Self.table, seats)
            try await world.runJobs()
            let ticket = try require(try await world.get(order).json["tickets"][0]["id"].string)
            try await scene.post(order + "/refunds", #"{"ticketIds": ["\#(ticket)"]}"#)
            try await expectEqual(world.attachedTexts("receipt-cancelled", to: "vera").count, 1)
            try await expectEqual(world.attachedTexts("invoice-cancelled", to: "vera").count, 2)
            let payment = order.replacing("/v1/reservations", with: world.uri + "/offline-payments")
            try await scene.post(payment + "/refunds", #"{"amount": 240000, "date": "2026-06-02"}"#)
            try require(try await world.attachedTexts("receipt-cancelled", to: "vera").last)
                .expect(has: "Deductible part 1,800.00", lacks: "Cancelled on")
        }
    }

    @Test func anInvoiceHasItsDateOfSupplyUnitPricesAndNote() async throws {
        try await PaymentScene.run(in: "FR") { scene in
            let world = scene.world
            let browser = try await world.browser(world.owner)
            let home = "/organizations/\(world.organization)"
            try await browser.open(home + "/ticket-invoices").text.expect(has: "must say why it has no VAT")
            try await world.edit(scene.event, #"{"startsAt": "2026-11-08T01:00:00Z", "timeZone": "America/New_York"}"#)
            let settings =
                #"{"country": "FR", "signatory": "A", "purpose": "B", "category": "C", "invoiceNote": "Sans TVA"}"#
            try await expectEqual(world.put("/receipt-settings", settings).status, 200)
            let order = try await scene.order(.init(claim: .company, amount: 80_00), Self.byInvoice)
            try await world.get(order + "/invoice").pdfText.expect(
                has: "Date of service",
                "Unit price",
                "Sans TVA",
                "40 €"
            )
            try await expectEqual(
                world.get(world.uri + "/ticket-invoices").json["items"][0]["suppliedOn"].string,
                "2026-11-07"
            )
            let form = try await browser.open(order.dropFirst(3) + "/invoice").form()
            try await expectEqual(browser.send(form, ["address": ""]).status, 422)
        }
    }
}
