import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct YearEndTests {
    private static let otto = #"{"name": "Otto Post", "address": "9 Lane\nUlm"}"#

    @Test func donorsGetWhatTheyLackOnce() async throws {
        try await CharityScene.runWithRegister { scene in
            let berta = try await scene.client.user("berta")
            let donation = try await scene.give(1_000, as: berta)
            try await scene.recordCheque(200)
            try await scene.recordCheque(300, from: Self.otto)
            try await scene.advance(to: "2026-01-10T12:00:00Z")
            try await expectEqual(scene.yearEnd("check"), ["donors": 3, "toMail": 2, "toPost": 1])
            try await expectEqual(scene.register("statement"), [])

            try await expectEqual(scene.yearEnd("issue"), ["donors": 3, "mailed": 2, "letters": 1])
            try await scene.letters().expect(has: "Otto Post", "9 Lane", "3.00", lacks: "Grace", "Page ")
            try await expectEqual(scene.yearEnd("check"), ["donors": 3, "letters": 1])
            let stale = #"{"year": 2025, "task": "confirm-post", "revision": 1}"#
            try await expectEqual(scene.post(scene.uri + "/year-end", stale).code, "year-end-changed")
            let revision = try await scene.get(scene.uri + "/year-end?year=2025").json["revision"].int ?? 0
            let unprinted = #"{"year": 2025, "task": "confirm-post", "revision": \#(revision)}"#
            try await expectEqual(scene.post(scene.uri + "/year-end", unprinted).code, "letters-not-printed")
            _ = try await scene.letters()
            try await expectEqual(scene.yearEnd("confirm-post"), ["donors": 3, "posted": 1])
            try await expectEqual(scene.yearEnd("issue"), ["donors": 3])

            try await scene.refund(300, ofDonation: donation)
            try await scene.attachedTexts("receipt-cancelled", to: "berta").joined().expect(has: "Replaces", "7.00")
            try await expectEqual(scene.yearEnd("check"), ["donors": 3])

            try await scene.recordCheque(50)
            try await expectEqual(scene.yearEnd("check"), ["donors": 3, "toMail": 1])
            try await expectEqual(scene.lacking(), [LackingDonor(name: "Grace Hopper", statement: "outdated")])
            try await expectEqual(scene.yearEnd("issue"), ["donors": 3, "mailed": 1])
            try await expectEqual(scene.mails("yearly-statement", to: "berta").count, 1)
            expectEmpty(try await scene.mails("receipt-cancelled", to: "grace"))
            try await scene.attachedTexts("yearly-statement", to: "grace").joined().expect(has: "Replaces", "2.50")
        }
    }

    @Test func aLetterThatPrintingSkipsIsNotPosted() async throws {
        try await CharityScene.runWithRegister { scene in
            try await scene.choose(country: "US")
            let ida = #"{"name": "Ida Noddack", "address": "4 Quay\nUlm"}"#
            try await scene.recordCheque(30_000, from: ida)
            let removed = try await scene.recordCheque(5_000, from: ida).gift
            try await scene.recordCheque(300, from: Self.otto)
            try await expectEqual(scene.yearEnd("issue"), ["donors": 2, "letters": 2])
            try await scene.create(scene.uri + "/offline-gifts/\(removed)/void", "{}")
            try await scene.runJobs()
            try await scene.letters().expect(has: "Otto Post", lacks: "Ida")
            try await expectEqual(scene.yearEnd("confirm-post"), ["donors": 2, "letters": 1, "posted": 1])
            try await expectEqual(scene.yearEnd("issue"), ["donors": 2, "letters": 1])
            try await scene.letters().expect(has: "Ida Noddack", "R-000001", lacks: "Otto")
        }
    }

    @Test func aMovedOnlineGiftIsListedUntilItsReceiptIsCorrectedAndThenSent() async throws {
        try await CharityScene.runWithRegister { scene in
            try await scene.choose(country: "US")
            try await scene.give(30_000, as: scene.client.user("berta"))
            try await scene.runJobs()
            let gift = try require(try await scene.get(scene.uri + "/gifts").json["items"][0]["id"].string)
            let otto = try await scene.create(scene.uri + "/contacts", Self.otto)
            _ = try await scene.post(scene.uri + "/gifts/\(gift)/move", #"{"donorId": "\#(otto)"}"#)
            try await expectEqual(scene.yearEnd("check"), ["donors": 1, "toPost": 1, "blocked": 1])
            try await expectEqual(
                scene.get(scene.uri + "/year-end/donors?year=2025").json["items"][0]["movedGifts"].int,
                1
            )
            try await expectEqual(scene.post(scene.uri + "/receipts/R-1/replace", Self.otto).status, 200)
            try await expectEqual(scene.yearEnd("issue"), ["donors": 1, "letters": 1])
            try await scene.letters().expect(has: "Otto Post", "R-000002")
        }
    }

    @Test func beforeTheApprovalADonorWithAnEmailAddressGetsALetter() async throws {
        try await CharityScene.run { scene in
            try await scene.recordCheque(200)
            try await expectEqual(scene.yearEnd("issue"), ["donors": 1, "letters": 1])
            try await scene.letters().expect(has: "Grace")
        }
    }

    @Test func withoutATimeZoneAReceiptAndItsStatementAgreeOnTheYear() async throws {
        try await CharityScene.run { scene in
            try await scene.edit("/v1/events/\(scene.event)", #"{"timeZone": "Asia/Tokyo"}"#)
            try await scene.advance(to: "2025-12-31T20:00:00Z")
            try await scene.give(1_000, as: scene.client.user("berta"))
            try await expectEqual(scene.yearEnd("check"), ["donors": 1, "toPost": 1])
            try await expectEqual(scene.get(scene.uri + "/receipts/R-1").json["gifts"][0]["date"].string, "2025-12-31")
        }
    }

    @Test func anAddressBringsTaxReceiptsForEarlierAndLaterGifts() async throws {
        try await CharityScene.runWithRegister { scene in
            try await scene.choose(country: "CA")
            let berta = try await scene.client.user("berta")
            try await scene.give(1_000, as: berta)
            let otto = try await scene.recordCheque(300, from: #"{"name": "Otto Post"}"#).donor
            try await expectEqual(scene.yearEnd("check"), ["donors": 2, "toMail": 1, "toPost": 1, "blocked": 2])
            for id in [berta.id, otto] { try await scene.correct(id, #"{"address": "9 Lane\nHalifax"}"#) }
            try await scene.give(50, as: berta)
            try await expectEqual(scene.yearEnd("check"), ["donors": 2, "toMail": 1, "toPost": 1, "taxReceipts": 3])

            try await scene.get(scene.uri + "/contacts/\(otto)/statement?year=2025&receipts=true").pdfText
                .expect(has: "Your gifts in 2025", "Official receipt", "9 Lane")
            try await expectEqual(scene.yearEnd("issue"), ["donors": 2, "mailed": 1, "letters": 1])
            let mailed = try await scene.attachedTexts("yearly-statement", to: "berta").joined()
            expectEqual(mailed.ranges(of: "Official receipt for income tax").count, 2)
            expectEmpty(try await scene.mails("receipt-cancelled", to: "berta"))
            try await expectEqual(scene.register("donation").count { $0.status == "valid" }, 2)
            try await expectEqual(scene.yearEnd("issue"), ["donors": 2, "letters": 1])
        }
    }

    @Test(arguments: [("US", 1), ("CA", 13)])
    func aMonthlyDonorGetsOnePageWhereTheCountryAllowsIt(country: String, pages: Int) async throws {
        try await CharityScene.runWithRegister { scene in
            try await scene.choose(country: country)
            var otto = ""
            for _ in 1...12 { otto = try await scene.recordCheque(30_000, from: Self.otto).donor }
            _ = try await scene.yearEnd("issue")
            let file = try await scene.get(scene.uri + "/year-end/letters?year=2025")
            try file.pdfText.expect(has: "Dear Otto Post,", "R-000001", "R-000012", "3,600.00", "Our own words.")
            // Only a file of several pages numbers them.
            let own = try await scene.get(scene.uri + "/contacts/\(otto)/statement?year=2025&receipts=true").pdfText
            expectEqual(max(1, own.ranges(of: "Page ").count), pages, "\(own)")
            _ = try await scene.yearEnd("confirm-post")
            try await expectEqual(scene.yearEnd("check"), ["donors": 1])
        }
    }

    @Test func aChequeCountsInTheYearOfItsPostmark() async throws {
        try await CharityScene.runWithRegister { scene in
            try await scene.choose(country: "US")
            try await scene.advance(to: "2026-01-10T12:00:00Z")
            let browser = try await scene.browser(scene.owner)
            let form = try await browser.open("/organizations/\(scene.organization)/offline-gifts/new").form()
            var typed = [
                "event": scene.event, "amount": "300", "method": "cheque", "date": "2026-01-04", "name": "Otto Post",
            ]
            typed["postmarkedOn"] = "2026-01-05"
            let refused = try await browser.send(form, typed)
            refused.text.expect(has: "31 days before")
            typed["postmarkedOn"] = "2025-12-30"
            _ = try await browser.send(refused.form(), typed)

            try await expectEqual(scene.yearEnd("issue"), ["donors": 1, "letters": 1])
            try await expectEqual(scene.get(scene.uri + "/receipts/R-1").json["gifts"][0]["date"].string, "2025-12-30")
            let totals = try await scene.get(scene.uri + "/year-end?year=2025").json["totals"][0]
            expectEqual([totals["stated"].int, totals["booked"].int], [30_000, 0])
        }
    }

    @Test func inGermanyASmallGiftsReceiptIsSentAndALargeOneExported() async throws {
        try await CharityScene.runWithRegister { scene in
            let cause = #"{"name": "Boote", "currency": "EUR", "organizationId": "\#(scene.organization)"}"#
            let event = try await scene.create("/v1/events", cause)
            for amount in [2_000, 40_000] {
                let gift = """
                    {"eventId": "\(event)", "amount": \(amount), "date": "2025-03-01", "method": "transfer", \
                    "donor": \(Self.otto)}
                    """
                try await scene.create(scene.uri + "/offline-gifts", gift)
            }
            try await scene.runJobs()
            let settings = """
                {"country": "DE", "signatory": "A", "placeOfIssue": "Ulm", "purpose": "B", "taxOffice": "Ulm", \
                "exemptionNotice": "C", "exemptionDate": "2024-05-03"}
                """
            try await expectEqual(scene.put("/receipt-settings", settings).status, 200)
            try await expectEqual(scene.yearEnd("check"), ["donors": 1, "toPost": 1, "taxReceipts": 2])
            try await expectEqual(scene.yearEnd("issue"), ["donors": 1, "letters": 1])
            try await expectEqual(scene.letters().ranges(of: "EStDV").count, 1)
            try await expectEqual(scene.yearEnd("check"), ["donors": 1, "letters": 1])
        }
    }

    @Test func aPayerUnderAContactsNameDoesNotGetTheirAddress() async throws {
        try await CharityScene.runWithRegister { scene in
            try await scene.choose(country: "CA")
            let contact = #"{"name": "Name of berta", "email": "berta@example.org", "address": "2 Hill"}"#
            let id = try await scene.create(scene.uri + "/contacts", contact)
            let carl = try await scene.client.user("carl")
            let donation = try await scene.give(500, as: carl)
            try await scene.runJobs()
            try await expectComparison(
                scene.post(scene.uri + "/donors/\(id)/merge", #"{"donorId": "\#(carl.id)"}"#).status,
                <,
                300
            )
            try await expectEqual(scene.yearEnd("issue"), ["donors": 1, "mailed": 1, "blocked": 1])
            try await scene.get("/v1/donations/\(donation)/receipt", as: carl).pdfText.expect(lacks: "2 Hill")
        }
    }

    @Test func anonymousGiftsChangeNoCountAndAreMailedOnlyAfterAChange() async throws {
        try await CharityScene.runWithRegister { scene in
            let carl = try await scene.client.user("carl")
            try await scene.give(7_700, as: carl, anonymous: true)
            let gift = try require(try await scene.get(scene.uri + "/gifts").json["items"].array?.first?["id"].string)
            try await scene.advance(to: "2026-01-10T12:00:00Z")
            for expected in [1, 1, 2] {
                if expected == 2 { try await scene.create("/v1/transactions/\(gift)/refunds", #"{"amount": 700}"#) }
                try await expectEqual(scene.yearEnd("issue"), [:])
                try await expectEqual(scene.mails("yearly-statement", to: "carl").count, expected)
                try await scene.runJobs(after: .seconds(86_400))
            }
            try await expectEqual(scene.lacking(), [])
            try await scene.letters().expect(has: "no letter")
            try await expectEqual(
                scene.get(scene.uri + "/statement-mailings").json["items"].array?.first?["sent"].int,
                0
            )
        }
    }

    @Test func theTotalsLeadFromTheStatementsToTheBooks() async throws {
        try await CharityScene.runWithRegister { scene in
            let berta = try await scene.client.user("berta")
            let donation = try await scene.give(1_000, as: berta)
            try await scene.give(70, as: berta, anonymous: true)
            try await scene.recordCheque(5_000)
            try await expectComparison(scene.put("/books/first-day", #"{"firstDay": "2025-04-01"}"#).status, <, 300)
            try await scene.advance(to: "2026-01-10T12:00:00Z")
            try await scene.refund(300, ofDonation: donation)
            _ = try await scene.yearEnd("check")
            let totals = try require(
                try await scene.get(scene.uri + "/year-end?year=2025").json["totals"].array?.first
            )
            let names = ["stated", "returned", "unnamed", "history", "bookedInOtherYears", "booked"]
            expectEqual(names.map { totals[$0].int }, [5_700, 300, 70, 5_000, 0, 1_070])
            let page = try await scene.browser(scene.owner).open(
                "/organizations/\(scene.organization)/statements?year=2025"
            )
            page.text.expect(has: "$57.00", "+ $3.00", "− $50.00", "$10.70", "Grace Hopper", "No statement yet")
        }
    }

    @Test func aStatementHasTheLanguageOfItsDonorOrElseOfTheOrganization() async throws {
        try await CharityScene.runWithRegister { scene in
            try await scene.edit("/v1/users/me/notification-settings", #"{"language": "de"}"#)
            let otto = try await scene.recordCheque(300, from: Self.otto).donor
            _ = try await scene.yearEnd("issue")
            try await scene.letters().expect(has: "Ihre Spenden 2025")
            try await scene.put("/profile", CharityScene.profile.dropLast() + #", "language": "fr"}"#)
            _ = try await scene.yearEnd("issue")
            try await scene.letters().expect(has: "Vos dons en 2025")
            try await scene.correct(otto, #"{"language": "es", "address": "1 Calle"}"#)
            _ = try await scene.yearEnd("issue")
            try await scene.letters().expect(has: "Sus donaciones de 2025", "1 Calle")

            _ = try await scene.yearEnd("confirm-post")
            try await scene.correct(otto, #"{"language": null, "address": "2 Elsewhere"}"#)
            try await expectEqual(scene.yearEnd("check"), ["donors": 1])
        }
    }

    @Test func aStatementSaysWhatWasReceivedAndWhatIsNotEligible() async throws {
        try await CharityScene.runWithRegister { scene in
            let (lot, donor) = try await scene.recordCheque(40_000)
            try await scene.put(
                "/offline-gifts/\(lot)/tax-terms",
                #"{"benefit": "A painting", "valueReceived": 15000}"#
            )
            try await scene.put(
                "/offline-gifts/\(scene.recordCheque(1_000).gift)/tax-terms",
                #"{"noTaxReceipt": true}"#
            )
            try await scene.get(scene.uri + "/contacts/\(donor)/statement?year=2025").pdfText
                .expect(has: "A painting", "150.00", "Not eligible", "410.00", "250.00", "Apart from those listed")
        }
    }

    @Test func aGiftForACompanyIsNotThePayersOwn() async throws {
        try await CharityScene.runWithRegister { scene in
            let berta = try await scene.client.user("berta")
            let details = CharityScene.taxDetails.dropLast() + #", "company": "Benz Ltd"}"#
            try await scene.create("/v1/donations", scene.cardGift(90_000, String(details)), as: berta)
            try await scene.give(1_000, as: berta)
            try await scene.get("/v1/users/me/statements/\(scene.organization)", as: berta).pdfText
                .expect(has: "On behalf of Benz Ltd", "910.00", "Of which eligible")
        }
    }

    @Test func aStatementMarksTheGiftsThatADeclarationCovers() async throws {
        try await CharityScene.runWithRegister { scene in
            try await scene.choose(country: "GB")
            let cause = #"{"name": "Boats", "currency": "GBP", "organizationId": "\#(scene.organization)"}"#
            let event = try await scene.create("/v1/events", cause)
            var donor = ""
            for day in ["2025-01-10", "2025-03-01"] {
                let gift = """
                    {"eventId": "\(event)", "amount": 100, "date": "\(day)", "method": "cheque", \
                    "donor": \(CharityScene.grace)}
                    """
                donor = try require(try await scene.post(scene.uri + "/offline-gifts", gift).json["contactId"].string)
            }
            try await scene.create(
                scene.uri + "/gift-aid/declarations",
                GiftAidScene.paper(for: donor, from: "2025-02-01")
            )
            let text = try await scene.get(scene.uri + "/contacts/\(donor)/statement?year=2025").pdfText
            expectEqual(text.ranges(of: "With a Gift Aid declaration").count, 1, "\(text)")
        }
    }

    @Test func whatAnEarlierReleaseHasMailedIsNotSentAgain() async throws {
        try await CharityScene.runWithRegister { scene in
            try await scene.server.migrate("statement-mailed-at-level-4")
            try await expectEqual(scene.yearEnd("issue"), ["donors": 1])
        }
    }
}
