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
        try await CharityScene.runWithRegister { scene in
            try await scene.choose(country: country, signed: false)
            let berta = try await scene.client.user("berta")
            let browser = try await scene.browser(scene.owner)
            try await scene.create("/v1/donations", scene.cardGift(900, CharityScene.taxDetails), as: berta)
            try await scene.attachedTexts("donation-receipt", to: "berta").joined()
                .expect(has: "not a tax receipt", lacks: "Amelie Roy")
            let root = "/organizations/\(scene.organization)"
            let pages = ["/dashboards/\(scene.organization)", root + "/receipts", root + "/receipt-settings"]
            for page in pages { try await browser.open(page).text.expect(has: "uploads a signature") }

            try await scene.sign()
            for page in pages { try await browser.open(page).text.expect(lacks: "uploads a signature") }
            let donor = #"{"name": "Berta Benz", "address": "3 Ring"}"#
            try await expectEqual(scene.post(scene.uri + "/receipts/R-1/replace", donor).status, 200)
            try await expectEqual(scene.get(scene.uri + "/receipts/R-2").json["taxReceipt"], .bool(true))
            expect(try await scene.get(scene.uri + "/receipts/R-2/paper").text.contains("/Subtype /Image"))
        }
    }

    @Test func anIssuedReceiptKeepsItsSignatureAndAReplacementNeedsThePresentOne() async throws {
        try await CharityScene.runWithRegister { scene in
            try await scene.choose(country: "CA")
            let berta = try await scene.client.user("berta")
            let uri = scene.uri + "/receipt-signature"
            let gift = try await scene.create("/v1/donations", scene.cardGift(900, CharityScene.taxDetails), as: berta)
            let original = try await scene.get("/v1/donations/\(gift)/receipt", as: berta).bytes
            try await scene.choose(country: "CA", signed: false)
            try await expectEqual(scene.get(scene.uri + "/receipt-settings").json["hasSignature"], .bool(true))
            try await expectEqual(scene.get(uri).headers[.cacheControl], "no-store")
            try await expectEqual(scene.get(uri, as: berta).status, 403)
            try await expectEqual(scene.put("/receipt-signature", "<svg/>").status, 422)

            try await expectEqual(scene.client.send(.delete, uri, as: scene.owner).status, 204)
            try await expectEqual(scene.get(uri).status, 404)
            try await expectEqual(scene.get("/v1/donations/\(gift)/receipt", as: berta).bytes, original)
            try await scene.refund(100, ofDonation: gift)
            try await expectEqual(
                scene.register(),
                [
                    RegisterRow(number: "R-000001", status: "replaced", total: 900),
                    RegisterRow(number: "R-000002", status: "valid", total: 800),
                ]
            )
            try await expectEqual(scene.get(scene.uri + "/receipts/R-2").json["taxReceipt"], .bool(false))

            try await scene.sign()
            let successor = #"{"country": "CA", "signatory": "Noel Roy", "placeOfIssue": "Halifax"}"#
            try await expectEqual(scene.put("/receipt-settings", successor).json["hasSignature"], .bool(false))
        }
    }
}
