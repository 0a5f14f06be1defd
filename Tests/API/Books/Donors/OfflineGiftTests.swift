import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport
@testable import DomainCore

@Suite struct OfflineGiftTests {
    private static let ada = #", "donor": {"name": "Ada Müller", "email": "ada@example.org"}"#

    @Test func aGiftCountsOnlyOfflineUntilItIsVoided() async throws {
        try await DonorWorld.run { world in
            let first = try await world.record(5_000, Self.ada, key: "k")
            expectEqual(first.status, 201)
            try await expectEqual(world.record(5_000, Self.ada, key: "k").bytes, first.bytes)
            let second = try await world.record(700, #", "donor": {"name": "ada muller", "email": "ADA@example.org"}"#)
            expectEqual(second.json["contactId"], first.json["contactId"])
            let totals = try await world.get("/v1/events/\(world.event)/totals").json
            expectEqual(totals["offline"]["amount"].int, 5_700)
            expectEqual(totals["raised"]["amount"].int, 0)
            expectEqual(totals["count"].int, 0)
            let payout = #"{"from": "gifts", "amount": 1, "bankAccount": "A"}"#
            try await expectEqual(
                world.post("/v1/events/\(world.event)/payouts", payout, key: "p").code,
                "insufficient-funds"
            )
            try await expectEqual(
                world.post("/v1/transactions/\(first.json["id"].string ?? "")/refunds", key: "r").status,
                404
            )

            let path = try require(first.headers[.location])
            expect(try await world.get(path + "/receipt").bytes.starts(with: "%PDF".utf8))
            for _ in 0..<2 { try await expectEqual(world.post(path + "/void").json["status"].string, "void") }
            try await expectEqual(world.offline(), 700)
            try await expectEqual(world.items("/donors").map { $0["given"].array?.first?["amount"].int }, [700])
            expect(try await world.get(path + "/receipt").pdfText.contains("Cancelled on"))
        }
    }

    @Test func badInputChangesNothing() async throws {
        try await DonorWorld.run { world in
            let foreign = try await world.post("/v1/events", #"{"name": "Mine", "currency": "EUR"}"#).json["id"].string
            var other = world
            other.event = try require(foreign)
            let before = world.server.backend.contents
            let answers = [
                ("/date", try await world.record(1, on: "2999-01-01")),
                ("/date", try await world.record(1, on: "1969-12-31")),
                ("/eventId", try await other.record(1)),
                ("/contactId", try await world.record(1, #", "contactId": "99999""#)),
                ("/sendReceipt", try await world.record(1, #", "sendReceipt": true"#)),
            ]
            for (pointer, answer) in answers {
                expectEqual(answer.json["errors"].array?.first?["pointer"].string, pointer)
            }
            expectEqual(world.server.backend.contents, before)
        }
    }

    @Test func aReceiptIsMailedOnlyOnRequest() async throws {
        try await DonorWorld.run { world in
            try await world.record(100, Self.ada)
            try await world.record(200, Self.ada + #", "sendReceipt": true"#)
            try await world.runJobs()
            let mails = world.mails("offline-gift-receipt")
            expectEqual(mails.map(\.to), ["ada@example.org"])
            expectAll(mails) { $0.text.contains("=E2=82=AC2") && $0.text.contains("application/pdf") }
        }
    }

    @Test func aDeletedContactLeavesNoName() async throws {
        try await DonorWorld.run { world in
            try await world.finish(world.upload("name,email,amount,date\nZebedee,zeb@example.org,5,2024-01-01".utf8))
            let contact = try require(try await world.items("/donors").first?["donor"]["id"].string)
            try await expectEqual(
                world.client.send(.delete, world.root + "/contacts/\(contact)", as: world.tess).status,
                204
            )
            try await expectEqual(world.items("/gifts").map { $0["amount"].int }, [500])
            for item in world.server.backend.contents {
                guard case .bytes(let value) = item.entry.content else { continue }
                let text = String(decoding: item.key + value, as: UTF8.self).lowercased()
                expectNotContains(text, "zebedee")
                expectNotContains(text, "zeb@")
            }
        }
    }

    @Test func verificationFindsAWrongTotal() async throws {
        try await DonorWorld.run { world in
            try await world.record(100)
            let event = try require(EventID(world.event))
            let key = OfflineCounters(of: event, in: OrganizationID(world.organization)).amount.bytes
            world.server.backend.damage(key, .counter(101))
            try await expectEqual(
                Verification(Database(world.server.backend)).run().breaches.map(\.rule),
                ["offline-gift"]
            )
            world.server.backend.damage(key, .counter(100))
        }
    }
}
