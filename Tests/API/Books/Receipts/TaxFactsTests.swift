import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import NIOCore
import TestAssertions
import Testing

@testable import API
@testable import APIDocumentation
@testable import APIRequestHandling
@testable import APITestSupport

@Suite struct TaxFactsTests {
    /// The claims for which a country's own document is a tax receipt, for gifts and for tickets.
    private static let certified: [String: (gifts: [PaymentPath.Claim], tickets: [PaymentPath.Claim])] = [
        "US": ([.person, .company, .valueReceived], [.company, .valueReceived]),
        "CA": ([.person, .company, .valueReceived], []), "FR": ([.person], []), "GB": ([], []), "DE": ([], []),
    ]

    @Test(arguments: CountryProfile.allCases.map(\.name))
    func everyWayToPayPutsItsTaxFactsOnTheReceipt(country: String) async throws {
        let certified = try require(Self.certified[country], "The profile needs a row in `certified`.")
        try await PaymentScene.run(in: country) { scene in
            var amount = 1_000
            for path in PaymentPath.all {
                for claim in path.claims where claim != .giftAid || country == "GB" {
                    amount += 100
                    let payment = PaymentPath.Payment(claim: claim, amount: amount)
                    try await path.pay(scene, payment)
                    let receipt = try await scene.receipt(for: amount)
                    let line = try require(receipt["gifts"].array?.first)
                    let row: Comment = "\(path.name), \(claim): \(receipt)"
                    expectEqual(receipt["kind"].string, path.kind.name, row)
                    expectEqual(receipt["status"].string, "valid", row)
                    let name = receipt["name"].string?.lowercased() ?? ""
                    expectContains(name, claim == .company ? "benz tools" : "berta", row)
                    expectEqual(receipt["address"].string?.hasPrefix(payment.street), true, row)
                    expectEqual(line["date"].string, path.isOffline ? PaymentScene.chequeDay : "\(scene.today)", row)
                    expectEqual(line["eligible"].int, claim == .noTaxReceipt ? 0 : amount - payment.value, row)
                    let isCertified = (path.kind == .tickets ? certified.tickets : certified.gifts).contains(claim)
                    expectEqual(receipt["taxReceipt"], .bool(isCertified), row)
                    guard claim == .giftAid else { continue }
                    let gifts = try await scene.world.get(scene.world.uri + "/gifts.csv").columns("Amount", "Gift Aid")
                    expectContains(gifts, ["\(amount / 100).00", "yes"], row)
                }
            }
        }
    }

    /// A request brings in money if its body says how that is paid, or states tax facts.
    @Test func everyRouteThatTakesMoneyHasARow() async throws {
        let withoutDonor = [
            // The money is still the payer's.
            "/v1/wallet/top-ups",
            // It saves a card, and charges nothing.
            "/v1/recurring-gifts/{gift}/card",
            // It repeats a gift with the tax facts of its first payment, as a renewal does.
            "/v1/recurring-gifts/{gift}/payment",
            // A service has an invoice, and is never deductible.
            "/v1/orders/{order}/payment",
            // These correct a gift or a payment.
            "/v1/organizations/{id}/offline-payments/{payment}/correct",
            "/v1/organizations/{id}/offline-gifts/{gift}/tax-terms",
        ]
        let operations = try await TestServer(sandbox: SandboxWorld()).service.chapters.flatMap(\.operations)
        let paying = operations.filter { operation in
            guard let body = operation.body, body.mediaType == "application/json" else { return false }
            let members = ReadJSON(Array(body.describe().0.json.text.readableBytesView))["properties"]
            return ["source", "method", "payment", "taxReceipt", "noTaxReceipt"].contains { members[$0] != .null }
        }
        let known = Set(PaymentPath.all.map(\.route) + withoutDonor)
        expectEqual(Set(paying.map(\.path)).subtracting(known), [], "These need a row in `PaymentPath.all`.")
        expectEqual(known.subtracting(paying.map(\.path)), ["/v1/imports/{import}/confirm"])
        expectEqual(Set(PaymentPath.all.map(\.kind)), Set(Receipt.Kind.allCases).subtracting([.statement]))
    }

    /// The payment page opens at 23:58 in New York. Gala hears of the charge ten minutes after it.
    @Test(arguments: [(60, "2026-12-31"), (180, "2027-01-01")])
    func aCardPaymentHasTheDayOfItsCharge(secondsToPay: Int, day: String) async throws {
        try await PaymentScene.run(in: "US") { scene in
            let world = scene.world
            try await world.advance(to: "2027-01-01T04:58:00Z")
            let gift = scene.gift(.init(claim: .person, amount: 700), CheckoutScene.checkout)
            let seat = try await scene.hold(.init(claim: .valueReceived, amount: 800), as: scene.user)
            let source = #"{"source": \#(CheckoutScene.checkout)}"#
            let begun = [
                try await scene.post("/v1/donations", gift, as: scene.user),
                try await scene.post("/v1/reservations/\(seat)/payment", source, as: scene.user),
            ]
            world.server.backend.advance(by: .seconds(secondsToPay))
            for payment in begun {
                let url = try require(payment["nextAction"]["url"].string)
                expect(scene.sandbox.pay(session: url, at: Int64(scene.now.milliseconds)))
            }
            try await world.runJobs(after: .seconds(600))
            for amount in [700, 800] {
                try await expectEqual(scene.receipt(for: amount)["gifts"].array?.first?["date"].string, day)
            }
            let listed = try await world.get(world.uri + "/gifts?from=\(day)&to=\(day)").json["items"].array
            expectEqual(listed?.map { $0["amount"].int }, [700])
            for other in ["2026-12-31", "2027-01-01"] {
                let accounts = try await world.get(world.uri + "/books?from=\(other)&to=\(other)").json["accounts"]
                    .array
                let income = ["gifts", "tickets"].map { name in
                    accounts?.first { $0["account"].string == name }?["closing"].int ?? 0
                }
                expectEqual(income, other == day ? [-700, -800] : [0, 0])
            }
        }
    }

    @Test func staffStateAndCorrectTheDeductiblePartOnThePages() async throws {
        try await PaymentScene.run(in: "US") { scene in
            let world = scene.world
            let browser = try await world.browser(world.owner)
            let page = try await browser.open(
                "/organizations/\(world.organization)/offline-gifts/new?event=\(scene.id)"
            )
            let fields = ["amount": "400", "name": "Grace Hopper", "valueReceived": "250"]
            let refused = try await browser.send(page.form(), fields)
            refused.html.expect(has: "the receipt must name it", "<details open>")
            let gift = try await browser.send(refused.form(), ["benefit": "Lot 7"])
            gift.text.expect(has: "Lot 7", "worth $250")
            let address = String(gift.address.prefix { $0 != "?" })
            let pdf = "/v1" + address + "/receipt"
            try await world.get(pdf).pdfText.expect(has: "Lot 7", "250.00", "150.00", lacks: "no goods")

            let change = ["benefit": "", "valueReceived": "", "noTaxReceipt": "yes"]
            _ = try await browser.send(browser.open(address + "/tax-terms").form(), change)
            try await world.get(pdf).pdfText.expect(has: "not a tax receipt", lacks: "no goods", "Deductible part")
            try await scene.put("/v1" + address + "/tax-terms", "{}")
            try await world.get(pdf).pdfText.expect(has: "no goods", "Deductible part")
            let register = try await world.register("offline-gift")
            expectEqual(register.map(\.status), ["replaced", "replaced", "valid"])
            expectAll(register) { $0.total == 40_000 }
        }
    }

    @Test func aBuyerSeesTheDeductiblePartOfATicket() async throws {
        try await PaymentScene.run(in: "US") { scene in
            try await scene.post(
                scene.event + "/ticket-types",
                #"{"name": "Table", "price": 150000, "valueReceived": 60000}"#
            )
            let browser = Browser(scene.world.client.client)
            try await browser.open("/events/\(scene.id)").text.expect(has: "Tax-deductible part: $900")
            try await scene.world.choose(country: "DE")
            try await browser.open("/events/\(scene.id)").text.expect(lacks: "deductible")
        }
    }

    @Test func aGiftWithTicketsTakesADeclarationWhichItsMailConfirms() async throws {
        try await PaymentScene.run(in: "GB") { scene in
            let seat = try await scene.hold(.init(claim: .person, amount: 500), as: scene.user)
            let browser = try await scene.world.browser(scene.user)
            let fields = [
                "gift": "20", "total": "2500", "giftAid": "gift", "firstName": "Berta", "lastName": "Benz",
                "street": "3 Ring", "town": "Bath", "postalCode": "BA1",
            ]
            let refused = try await browser.send(browser.open("/reservations/\(seat)").form(), fields)
            refused.text.expect(has: "full UK postcode")
            _ = try await browser.send(refused.form(), ["postalCode": "BA1 1AA"])
            try await expectEqual(scene.receipt(for: 2_000)["name"].string, "Berta Benz")
            let mail = try require(try await scene.world.mails("donation-receipt", to: "berta").last)
            mail.firstText.expect(has: "Your Gift Aid declaration covers this gift")
        }
    }

    @Test func aDeclarationCoversNeitherACompanysGiftNorALot() async throws {
        try await PaymentScene.run(in: "GB") { scene in
            let world = scene.world
            let both = scene.gift(.init(claim: .giftAid, amount: 100), PaymentScene.card)
                .replacing(#""town""#, with: #""company": "Benz Tools", "town""#)
            try await expectEqual(world.post("/v1/donations", both, as: scene.user).status, 422)
            let enduring = scene.gift(.init(claim: .giftAid, amount: 100), PaymentScene.card)
                .replacing(#""gift"}"#, with: #""all"}"#)
            try await scene.post("/v1/donations", enduring, as: scene.user)
            for (claim, amount) in [(PaymentPath.Claim.person, 200), (.company, 300)] {
                let gift = scene.gift(.init(claim: claim, amount: amount), PaymentScene.card)
                try await scene.post("/v1/donations", gift, as: scene.user)
            }
            try await world.runJobs(after: .seconds(1))
            let lot = """
                {"eventId": "\(scene.id)", "amount": 400, \(PaymentScene.cheque), "contactId": "\(scene.user.id)", \
                "benefit": "Lot 7", "valueReceived": 300}
                """
            try await scene.post(world.uri + "/offline-gifts", lot)
            try await expectEqual(
                world.get(world.uri + "/gifts.csv").columns("Amount", "Gift Aid", "Value received"),
                [
                    ["3.00", "no", "0.00"], ["2.00", "yes", "0.00"], ["1.00", "yes", "0.00"], ["4.00", "no", "3.00"],
                ]
            )
        }
    }
}
