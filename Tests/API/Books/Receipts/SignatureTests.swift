import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct SignatureTests {
    @Test(arguments: ["CA", "FR"]) func withoutASignatureDonorsGetAnAcknowledgement(country: String) async throws {
        try await CharityWorld.runWithRegister { world in
            try await world.choose(country: country, signed: false)
            let berta = try await world.client.user("berta")
            let browser = try await world.browser(world.owner)
            try await world.create("/v1/donations", world.cardGift(900, CharityWorld.taxDetails), as: berta)
            try await world.attachedTexts("donation-receipt", to: "berta").joined()
                .expect(has: "not a tax receipt", lacks: "Amelie Roy")
            let root = "/organizations/\(world.organization)"
            let pages = ["/dashboards/\(world.organization)", root + "/receipts", root + "/receipt-settings"]
            for page in pages { try await browser.open(page).text.expect(has: "uploads a signature") }

            try await world.sign()
            for page in pages { try await browser.open(page).text.expect(lacks: "uploads a signature") }
            let donor = #"{"name": "Berta Benz", "address": "3 Ring"}"#
            try await expectEqual(world.post(world.uri + "/receipts/R-1/replace", donor).status, 200)
            try await expectEqual(world.get(world.uri + "/receipts/R-2").json["taxReceipt"], .bool(true))
            expect(try await world.get(world.uri + "/receipts/R-2/paper").text.contains("/Subtype /Image"))
        }
    }

    @Test func anIssuedReceiptKeepsItsSignatureAndAReplacementNeedsThePresentOne() async throws {
        try await CharityWorld.runWithRegister { world in
            try await world.choose(country: "CA")
            let berta = try await world.client.user("berta")
            let uri = world.uri + "/receipt-signature"
            let gift = try await world.create("/v1/donations", world.cardGift(900, CharityWorld.taxDetails), as: berta)
            let original = try await world.get("/v1/donations/\(gift)/receipt", as: berta).bytes
            try await world.choose(country: "CA", signed: false)
            try await expectEqual(world.get(world.uri + "/receipt-settings").json["hasSignature"], .bool(true))
            try await expectEqual(world.get(uri).headers[.cacheControl], "no-store")
            try await expectEqual(world.get(uri, as: berta).status, 403)
            try await expectEqual(world.put("/receipt-signature", "<svg/>").status, 422)

            try await expectEqual(world.client.send(.delete, uri, as: world.owner).status, 204)
            try await expectEqual(world.get(uri).status, 404)
            try await expectEqual(world.get("/v1/donations/\(gift)/receipt", as: berta).bytes, original)
            try await world.refund(100, ofDonation: gift)
            try await expectEqual(
                world.register(),
                [
                    RegisterRow(number: "R-000001", status: "replaced", total: 900),
                    RegisterRow(number: "R-000002", status: "valid", total: 800),
                ]
            )
            try await expectEqual(world.get(world.uri + "/receipts/R-2").json["taxReceipt"], .bool(false))

            try await world.sign()
            let successor = #"{"country": "CA", "signatory": "Noel Roy", "placeOfIssue": "Halifax"}"#
            try await expectEqual(world.put("/receipt-settings", successor).json["hasSignature"], .bool(false))
        }
    }
}
