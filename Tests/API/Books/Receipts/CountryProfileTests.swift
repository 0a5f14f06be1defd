import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIGiving
@testable import APITestSupport

@Suite struct CountryProfileTests {
    @Test(arguments: [
        ("US", ["Acknowledgment of your contribution", "no goods or services", "Deductible part"]),
        ("CA", ["Official receipt for income tax purposes", "Halifax", "Eligible amount", "Canada Revenue Agency"]),
        ("FR", ["***", "Housing", "Public interest", "don manuel", "Numéraire", "article 200", "Délivré le"]),
        ("GB", ["not a tax receipt"]), ("DE", ["not a tax receipt"]),
    ])
    func aReceiptHasWhatItsCountryRequires(country: String, texts: [String]) async throws {
        try await CharityScene.runWithRegister { scene in
            try await scene.choose(country: country)
            let berta = try await scene.client.user("berta")
            let gift = try await scene.create(
                "/v1/donations",
                scene.cardGift(25_000, CharityScene.taxDetails),
                as: berta
            )
            let text = try await scene.get("/v1/donations/\(gift)/receipt", as: berta).pdfText
            text.expect(
                has: "Berta M Benz, 3 Ring, 89073 Ulm",
                "R-000001",
                "Charity 112233",
                "Our own words.",
                "Amelie Roy"
            )
            for expected in texts { text.expect(has: expected) }
        }
    }

    @Test func underAProfileTheReceiptPageOffersOnlyThePDF() async throws {
        try await CharityScene.runWithRegister { scene in
            let berta = try await scene.client.user("berta")
            let browser = try await scene.browser(berta)
            let plain = try await scene.give(500, as: berta)
            try await browser.open("/me/gifts/\(plain)/receipt").html.expect(has: "receipt.pdf", "data-print")
            try await scene.choose(country: "US")
            let certified = try await scene.give(600, as: berta)
            try await browser.open("/me/gifts/\(certified)/receipt").html.expect(
                has: "receipt.pdf",
                lacks: "data-print"
            )
        }
    }

    @Test func withoutAnAddressAGiftIsCertifiedOnlyByAReplacement() async throws {
        try await CharityScene.runWithRegister { scene in
            try await scene.choose(country: "FR")
            try await scene.give(500, as: scene.client.user("berta"))
            try await scene.attachedTexts("donation-receipt", to: "berta").joined()
                .expect(has: "not a tax receipt", lacks: "article 200", "Amelie Roy")
            for (number, isCompany) in [(1, true), (2, false)] {
                let donor = #"{"name": "Benz", "address": "3 Ring", "company": \#(isCompany)}"#
                try await expectEqual(scene.post(scene.uri + "/receipts/R-\(number)/replace", donor).status, 200)
                try await expectEqual(
                    scene.get(scene.uri + "/receipts/R-\(number + 1)").json["taxReceipt"],
                    .bool(!isCompany)
                )
            }
            try await scene.attachedTexts("receipt-cancelled", to: "berta").joined().expect(has: "article 200")
        }
    }

    @Test func anImportedGiftIsCertifiedOnlyOnRequestAndUndoingCancelsItsDocuments() async throws {
        try await CharityScene.runWithRegister { scene in
            try await scene.choose(country: "US")
            let id = try await scene.create(
                scene.uri + "/imports?eventId=\(scene.event)",
                "name,amount,date\nA,1,2020-01-01\n"
            )
            try await scene.runJobs()
            try await scene.create("/v1/imports/\(id)/confirm", "")
            try await expectEqual(scene.register(), [])
            let gift = try require(try await scene.get(scene.uri + "/gifts").json["items"].array?.first?["id"].string)
            try await expectEqual(scene.get(scene.uri + "/gifts/\(gift)/receipt").json["taxReceipt"], .bool(false))
            for (number, isStated) in [(1, false), (2, true)] {
                let body = #"{"name": "B", "certifyImported": \#(isStated)}"#
                try await expectEqual(scene.post(scene.uri + "/receipts/R-\(number)/replace", body).status, 200)
                try await expectEqual(
                    scene.get(scene.uri + "/receipts/R-\(number + 1)").json["taxReceipt"],
                    .bool(isStated)
                )
            }
            let donor = try await scene.get(scene.uri + "/offline-gifts/\(gift)").json["contactId"].string ?? ""
            _ = try await scene.get(scene.uri + "/contacts/\(donor)/statement?year=2020").pdfText
            try await scene.create("/v1/imports/\(id)/undo", "")
            try await expectEqual(
                scene.register().suffix(2),
                [
                    RegisterRow(number: "R-000003", status: "cancelled", total: 100),
                    RegisterRow(number: "R-000004", status: "cancelled", total: 100),
                ]
            )
        }
    }

    @Test func giftsThatWereNotCertifiedElsewhereGetTheirReceiptsWithTheImport() async throws {
        try await CharityScene.runWithRegister { scene in
            try await scene.choose(country: "US")
            let file = "name,amount,date,value received,no tax receipt\nA,9,2020-01-01,0,\nB,7,2020-01-01,0,yes\n"
            let path = "/v1/imports/" + (try await scene.create(scene.uri + "/imports?eventId=\(scene.event)", file))
            let answer = try await scene.client.send(
                .patch,
                path,
                as: scene.owner,
                body: #"{"certifiedElsewhere": false}"#
            )
            expectEqual(answer.json["certifiedElsewhere"], .bool(false))
            try await scene.create(path + "/confirm", "")
            try await expectEqual(scene.register().count, 2)
            for gift in try await scene.get(scene.uri + "/gifts").json["items"].array ?? [] {
                let receipt = try await scene.get(scene.uri + "/gifts/\(gift["id"].string ?? "")/receipt").json
                expectEqual(receipt["taxReceipt"], .bool(gift["amount"].int == 900))
            }
        }
    }

    @Test func aProfileNamesTheFieldsThatAreMissing() async throws {
        try await CharityScene.run { scene in
            let errors = try await scene.put("/receipt-settings", #"{"country": "CA"}"#).json["errors"].array
            expectEqual(errors?.map { $0["pointer"].string }, ["/country", "/signatory", "/placeOfIssue"])
            try await scene.put("/profile", CharityScene.profile)
            let browser = try await scene.browser(scene.owner)
            let form = try await browser.open("/organizations/\(scene.organization)/receipt-settings").form()
            let refused = try await browser.send(form, ["country": "CA", "signatory": "A"])
            refused.text.expect(has: "It is required in this country")
            try await browser.send(refused.form(), ["placeOfIssue": "Halifax"]).text.expect(has: "Saved")
            try await expectEqual(scene.get(scene.uri + "/receipt-settings").json["country"].string, "CA")
        }
    }

    @Test(arguments: ["US", "CA"]) func theGiftFormAsksForAnAddressOnlyIfTheProfileNeedsOne(
        country: String
    ) async throws {
        try await CharityScene.runWithRegister { scene in
            try await scene.choose(country: country)
            let berta = try await scene.client.user("berta")
            try await scene.create(
                "/v1/wallet/top-ups",
                #"{"amount": 900, "currency": "USD", "source": "tok_ok"}"#,
                as: berta
            )
            let browser = try await scene.browser(berta)
            let page = try await browser.open("/causes/\(scene.event)")
            expectEqual(page.html.contains("postalCode"), country == "CA")
            guard country == "CA" else { return }

            var fields = ["own": "9", "firstName": "B", "lastName": "Benz", "street": "3 Ring", "town": "Ulm"]
            try await expectEqual(browser.send(page.form(), fields).status, 422)
            fields["postalCode"] = "89073"
            try await browser.send(page.form(), fields.merging(["anonymous": "on"]) { $1 }).text
                .expect(has: "A tax receipt shows your name")
            _ = try await browser.send(page.form(), fields)
            try await expectEqual(scene.register(), [RegisterRow(number: "R-000001", status: "valid", total: 900)])
            try await expectEqual(scene.get(scene.uri + "/receipts/R-1").json["taxReceipt"], .bool(true))
            let hidden = scene.cardGift(500, CharityScene.taxDetails + #", "anonymous": true"#)
            let refused = try await scene.post("/v1/donations", hidden, as: berta)
            expectEqual(refused.json["errors"].array?.first?["pointer"].string, "/taxReceipt")
        }
    }

    @Test func aTicketsReceiptStatesTheDeductiblePartAsSold() async throws {
        try await CharityScene.runWithRegister { scene in
            try await scene.choose(country: "US")
            let berta = try await scene.client.user("berta")
            let types = "/v1/events/\(scene.event)/ticket-types"
            let type = try await scene.create(types, #"{"name": "Dinner", "price": 15000, "valueReceived": 6000}"#)
            let places = #"{"eventId": "\#(scene.event)", "items": [{"ticketTypeId": "\#(type)", "quantity": 2}]}"#
            let uri = "/v1/reservations/" + (try await scene.create("/v1/reservations", places, as: berta))
            try await expectEqual(scene.get(uri + "/receipt", as: berta).code, "not-paid")
            try await scene.edit("\(types)/\(type)", #"{"valueReceived": 1}"#)
            let paid = try await scene.post(
                uri + "/payment",
                #"{"source": {"type": "card", "token": "tok_ok"}}"#,
                as: berta
            )
            let text = try await scene.get(uri + "/receipt", as: berta).pdfText
            text.expect(has: "2 × Dinner", "300.00", "120.00", "180.00", "you may deduct only", lacks: "no goods")
            expect(try await scene.attachedTexts("tickets", to: "berta").contains(text))

            let ticket = try require(paid.json["tickets"].array?.first?["id"].string)
            try await scene.create(uri + "/refunds", #"{"ticketIds": ["\#(ticket)"]}"#)
            try await expectEqual(
                scene.register(),
                [
                    RegisterRow(number: "R-000001", status: "replaced", total: 30_000),
                    RegisterRow(number: "R-000002", status: "valid", total: 15_000),
                ]
            )
            try await expectEqual(
                scene.get(scene.uri + "/receipts/R-2").json["gifts"].array?.first?["eligible"].int,
                9_000
            )
        }
    }

    @Test func aSmallGiftInGermanyNeedsNoFormWhileTheNoticeIsInDate() async throws {
        try await CharityScene.runWithRegister { scene in
            try await scene.advance(to: "2026-06-10T12:00:00Z")
            let cause = #"{"name": "Boote", "currency": "EUR", "organizationId": "\#(scene.organization)"}"#
            let event = try await scene.create("/v1/events", cause)
            func save(notice day: String, kind: String = #""assessment""#) async throws -> Int {
                let settings = """
                    {"country": "DE", "signatory": "A", "placeOfIssue": "Ulm", "purpose": "Sport", \
                    "taxOffice": "Ulm-Mitte", "exemptionNotice": "Freistellungsbescheid", "exemptionDate": "\(day)", \
                    "exemptionKind": \(kind)}
                    """
                return try await scene.put("/receipt-settings", settings).status
            }
            func receipt(_ amount: Int, _ method: String = "transfer") async throws -> String {
                let body = """
                    {"eventId": "\(event)", "amount": \(amount), "date": "2026-03-01", "method": "\(method)", \
                    "donor": \(CharityScene.grace)}
                    """
                let gift = try await scene.create(scene.uri + "/offline-gifts", body)
                let number = try await scene.get(scene.uri + "/gifts/\(gift)/receipt").json["number"].string ?? ""
                return try await scene.get(scene.uri + "/receipts/\(number)/paper").pdfText
            }
            try await expectEqual([save(notice: "2026-06-12"), save(notice: "2021-06-10")], [422, 200])
            try await receipt(30_000).expect(has: "§ 50 Abs. 4", "Sport", "Ulm-Mitte", "2021", "kein Mitgliedsbeitrag")
            try await receipt(30_001).expect(lacks: "§ 50")
            try await receipt(2_000, "cash").expect(lacks: "§ 50")
            try await expectEqual(save(notice: "2021-06-09"), 200)
            try await receipt(2_000).expect(lacks: "§ 50")
            try await scene.get(scene.uri + "/receipts.csv").text
                .expect(has: "R-000001,valid,no", "R-000002,valid,yes", "R-000003,valid,yes", "R-000004,valid,no")
            try await scene.browser(scene.owner).open("/organizations/\(scene.organization)/receipts").text
                .expect(has: "more than five years old")
            for kind in [#""statutes""#, "null"] {
                try await expectEqual(save(notice: "2023-06-10", kind: kind), 200)
                try await receipt(2_000).expect(has: "§ 50")
                try await expectEqual(save(notice: "2023-06-09", kind: kind), 200)
                try await receipt(2_000).expect(lacks: "§ 50")
            }
            let browser = try await scene.browser(scene.owner)
            let page = try await browser.open("/organizations/\(scene.organization)/receipt-settings")
            page.text.expect(has: "until an owner chooses its kind")
            try await browser.send(page.form(), ["exemptionKind": "assessment"]).text.expect(
                has: "Saved",
                lacks: "years old"
            )
        }
    }

    @Test func theExportOffersEachGiftOnceForAPrescribedForm() async throws {
        try await CharityScene.runWithRegister { scene in
            try await scene.choose(country: "DE")
            let donor = try await scene.recordCheque(12_345).donor
            try await scene.runJobs()
            try await scene.get(scene.uri + "/receipts.csv").text
                .expect(
                    has: "R-000001,valid,yes",
                    "123.45",
                    "2 Hill",
                    "2025-03-01",
                    "Ulm-Mitte",
                    "3 May 2024",
                    "Housing"
                )
            _ = try await scene.get(scene.uri + "/contacts/\(donor)/statement").pdfText
            try await scene.recordCheque(100, from: #"{"name": "No Address"}"#)
            try await scene.runJobs()
            try await scene.get(scene.uri + "/receipts.csv?after=1").text
                .expect(has: "R-000003,valid,no", lacks: "R-000001", "R-000002")
        }
    }

    @Test(arguments: [
        (5, "null Euro und fünf Cent"), (100, "ein Euro"), (3_000, "dreißig Euro"),
        (121_716, "eintausendzweihundertsiebzehn Euro und sechzehn Cent"), (100_000_000, "eine Million Euro"),
        (202_100_000, "zwei Millionen einundzwanzigtausend Euro"),
    ])
    func anAmountIsSpelledInGerman(cents: Int, words: String) throws {
        expectEqual(GermanNumerals.words(Money(Int64(cents), try require(Currency("EUR")))), words)
    }
}
