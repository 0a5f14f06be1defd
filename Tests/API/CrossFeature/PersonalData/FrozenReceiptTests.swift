import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct FrozenReceiptTests {
    /// Returns the donor, the purpose and the issuer on a receipt.
    private static func names(_ donation: String, _ scene: PersonalDataScene) async throws -> [String?] {
        let platform = scene.server.platform
        let receipt = try await DocumentContents(
            platform.services,
            donations: platform.donations,
            tickets: platform.tickets.holders
        )
        .receipt(of: try require(DonationID(donation)), for: UserID(1), isPrivileged: true)
        return [receipt.donor, receipt.shares[0].cause, receipt.shares[0].organization]
    }

    private static func renameEverything(_ scene: PersonalDataScene) async throws {
        try await scene.patch("/v1/users/me", #"{"name": "Somebody Else"}"#, as: scene.zelda)
        try await scene.patch("/v1/events/\(scene.event)", #"{"name": "Yachts"}"#, as: scene.organizer)
        try await scene.patch("/v1/organizations/\(scene.organization)", #"{"name": "Marina"}"#, as: scene.organizer)
    }

    @Test(arguments: [nil, "tok_ok"], [false, true])
    func aReceiptKeepsTheNamesAtSettlement(card: String?, isJobLate: Bool) async throws {
        try await PersonalDataScene.run { scene in
            try await scene.topUp(500)
            let donation = try await scene.give(500, card: card)
            if !isJobLate { try await scene.runJobs() }
            try await Self.renameEverything(scene)
            try await scene.runJobs()
            try await expectEqual(Self.names(donation, scene), [PersonalDataScene.name, "Roofs", "River Homes"])

            let part = #"{"allocations": [{"eventId": "\#(scene.event)", "amount": 123}]}"#
            try await scene.create("/v1/donations/\(donation)/refunds", part, as: scene.organizer)
            let page = try await scene.browser(PersonalDataScene.username).open("/me/gifts/\(donation)/receipt").text
            for text in [PersonalDataScene.name, "Roofs", "River Homes", "1.23"] {
                expectContains(page, text, "\(text)")
            }
            try await scene.server.verify()
        }
    }

    @Test func aReceiptOfAnEarlierReleaseKeepsTheNamesAtErasure() async throws {
        try await PersonalDataScene.run { scene in
            try await scene.topUp(500)
            let donation = try await scene.give(500)
            try await scene.runJobs()
            try await scene.server.migrate("donation-of-level-2")
            expectNotContains(scene.markedTables, PersonalDataScene.receiptsTable)

            try await Self.renameEverything(scene)
            try await expectEqual(scene.deleteAccount().status, 204)
            try await scene.patch("/v1/events/\(scene.event)", #"{"name": "Later"}"#, as: scene.organizer)
            try await expectEqual(Self.names(donation, scene), ["Somebody Else", "Yachts", "Marina"])
        }
    }

    @Test func afterAnErasureOnlyAdminsAndTheIssuerReadAReceiptAndNeverAnAnonymousOne() async throws {
        try await PersonalDataScene.run { scene in
            let client = scene.client
            let stranger = try await scene.client.user("berta")
            try await scene.topUp(1_000)
            let donations = [try await scene.give(500), try await scene.give(500, #", "anonymous": true"#)]
            let transactions = try await scene.ids(in: "/v1/events/\(scene.event)/donations", as: scene.organizer)
            let named = ["/v1/donations/\(donations[0])/receipt", "/v1/transactions/\(transactions[1])/receipt"]
            let anonymous = ["/v1/donations/\(donations[1])/receipt", "/v1/transactions/\(transactions[0])/receipt"]
            for uri in named { try await expectEqual(client.send(.get, uri, as: scene.organizer).status, 404) }
            try await scene.runJobs()
            let original = try await client.send(.get, named[0], as: scene.zelda).bytes
            expect(original.contains(Array("Test: no real money was paid".utf8)), "\(original)")

            try await expectEqual(scene.deleteAccount().status, 204)
            for uri in named {
                try await expectEqual(client.send(.get, uri).bytes, original)
                try await expectEqual(client.send(.get, uri, as: scene.organizer).bytes, original)
                try await expectEqual(client.send(.get, uri, as: stranger).status, 404)
            }
            let browser = try await scene.browser("amelie")
            let list = try await browser.open("/organize/\(scene.event)/gifts").html
            expectEqual(transactions.map { list.contains("/receipts/\($0)/receipt.pdf") }, [false, true])
            expect(try await browser.open("/receipts/\(transactions[1])/receipt.pdf").html.hasPrefix("%PDF-"))
            for uri in anonymous {
                try await expectEqual(client.send(.get, uri).status, 404)
                try await expectEqual(client.send(.get, uri, as: scene.organizer).status, 404)
            }
        }
    }
}
