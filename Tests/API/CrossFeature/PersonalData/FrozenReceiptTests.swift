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
    private static func names(_ donation: String, _ world: PersonalDataWorld) async throws -> [String?] {
        let platform = world.server.platform
        let receipt = try await DocumentContents(
            platform.services,
            donations: platform.donations,
            tickets: platform.tickets.holders
        )
        .receipt(of: try require(DonationID(donation)), for: UserID(1), isPrivileged: true)
        return [receipt.donor, receipt.shares[0].cause, receipt.shares[0].organization]
    }

    private static func renameEverything(_ world: PersonalDataWorld) async throws {
        try await world.patch("/v1/users/me", #"{"name": "Somebody Else"}"#, as: world.zelda)
        try await world.patch("/v1/events/\(world.event)", #"{"name": "Yachts"}"#, as: world.organizer)
        try await world.patch("/v1/organizations/\(world.organization)", #"{"name": "Marina"}"#, as: world.organizer)
    }

    @Test(arguments: [nil, "tok_ok"], [false, true])
    func aReceiptKeepsTheNamesAtSettlement(card: String?, isJobLate: Bool) async throws {
        try await PersonalDataWorld.run { world in
            try await world.topUp(500)
            let donation = try await world.give(500, card: card)
            if !isJobLate { try await world.runJobs() }
            try await Self.renameEverything(world)
            try await world.runJobs()
            try await expectEqual(Self.names(donation, world), [PersonalDataWorld.name, "Roofs", "River Homes"])

            let part = #"{"allocations": [{"eventId": "\#(world.event)", "amount": 123}]}"#
            try await world.create("/v1/donations/\(donation)/refunds", part, as: world.organizer)
            let page = try await world.browser(PersonalDataWorld.username).open("/me/gifts/\(donation)/receipt").text
            for text in [PersonalDataWorld.name, "Roofs", "River Homes", "1.23"] {
                expectContains(page, text, "\(text)")
            }
            try await world.server.verify()
        }
    }

    @Test func aReceiptOfAnEarlierReleaseKeepsTheNamesAtErasure() async throws {
        try await PersonalDataWorld.run { world in
            world.server.backend.level = 2
            try await world.topUp(500)
            let donation = try await world.give(500)
            try await world.runJobs()
            expectNotContains(world.markedTables, PersonalDataWorld.receiptsTable)
            world.server.backend.level = .realMoney

            try await Self.renameEverything(world)
            try await expectEqual(world.deleteAccount().status, 204)
            try await world.patch("/v1/events/\(world.event)", #"{"name": "Later"}"#, as: world.organizer)
            try await expectEqual(Self.names(donation, world), ["Somebody Else", "Yachts", "Marina"])
        }
    }

    @Test func afterAnErasureOnlyAdminsAndTheIssuerReadAReceiptAndNeverAnAnonymousOne() async throws {
        try await PersonalDataWorld.run { world in
            let client = world.client
            let stranger = try await world.client.user("berta")
            try await world.topUp(1_000)
            let donations = [try await world.give(500), try await world.give(500, #", "anonymous": true"#)]
            let transactions = try await world.ids(in: "/v1/events/\(world.event)/donations", as: world.organizer)
            let named = ["/v1/donations/\(donations[0])/receipt", "/v1/transactions/\(transactions[1])/receipt"]
            let anonymous = ["/v1/donations/\(donations[1])/receipt", "/v1/transactions/\(transactions[0])/receipt"]
            for uri in named { try await expectEqual(client.send(.get, uri, as: world.organizer).status, 404) }
            try await world.runJobs()
            let original = try await client.send(.get, named[0], as: world.zelda).bytes
            expect(original.contains(Array("Test: no real money was paid".utf8)), "\(original)")

            try await expectEqual(world.deleteAccount().status, 204)
            for uri in named {
                try await expectEqual(client.send(.get, uri).bytes, original)
                try await expectEqual(client.send(.get, uri, as: world.organizer).bytes, original)
                try await expectEqual(client.send(.get, uri, as: stranger).status, 404)
            }
            let browser = try await world.browser("amelie")
            let list = try await browser.open("/organize/\(world.event)/gifts").html
            expectEqual(transactions.map { list.contains("/receipts/\($0)/receipt.pdf") }, [false, true])
            expect(try await browser.open("/receipts/\(transactions[1])/receipt.pdf").html.hasPrefix("%PDF-"))
            for uri in anonymous {
                try await expectEqual(client.send(.get, uri).status, 404)
                try await expectEqual(client.send(.get, uri, as: world.organizer).status, 404)
            }
        }
    }
}
