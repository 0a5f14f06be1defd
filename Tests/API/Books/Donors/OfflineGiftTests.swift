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
        try await DonorScene.run { scene in
            let first = try await scene.record(5_000, Self.ada, key: "k")
            expectEqual(first.status, 201)
            try await expectEqual(scene.record(5_000, Self.ada, key: "k").bytes, first.bytes)
            let second = try await scene.record(700, #", "donor": {"name": "ada muller", "email": "ADA@example.org"}"#)
            expectEqual(second.json["contactId"], first.json["contactId"])
            let totals = try await scene.get("/v1/events/\(scene.event)/totals").json
            expectEqual(totals["offline"]["amount"].int, 5_700)
            expectEqual(totals["raised"]["amount"].int, 0)
            expectEqual(totals["count"].int, 0)
            let payout = #"{"from": "gifts", "amount": 1, "bankAccount": "A"}"#
            try await expectEqual(
                scene.post("/v1/events/\(scene.event)/payouts", payout, key: "p").code,
                "insufficient-funds"
            )
            try await expectEqual(
                scene.post("/v1/transactions/\(first.json["id"].string ?? "")/refunds", key: "r").status,
                404
            )

            let path = try require(first.headers[.location])
            expect(try await scene.get(path + "/receipt").bytes.starts(with: "%PDF".utf8))
            for _ in 0..<2 { try await expectEqual(scene.post(path + "/void").json["status"].string, "void") }
            try await expectEqual(scene.offline(), 700)
            try await expectEqual(scene.items("/donors").map { $0["given"].array?.first?["amount"].int }, [700])
            expect(try await scene.get(path + "/receipt").pdfText.contains("Cancelled on"))
        }
    }

    @Test func badInputChangesNothing() async throws {
        try await DonorScene.run { scene in
            let foreign = try await scene.post("/v1/events", #"{"name": "Mine", "currency": "EUR"}"#).json["id"].string
            var other = scene
            other.event = try require(foreign)
            let before = scene.server.backend.contents
            let answers = [
                ("/date", try await scene.record(1, on: "2999-01-01")),
                ("/date", try await scene.record(1, on: "1969-12-31")),
                ("/eventId", try await other.record(1)),
                ("/contactId", try await scene.record(1, #", "contactId": "99999""#)),
                ("/sendReceipt", try await scene.record(1, #", "sendReceipt": true"#)),
            ]
            for (pointer, answer) in answers {
                expectEqual(answer.json["errors"].array?.first?["pointer"].string, pointer)
            }
            expectEqual(scene.server.backend.contents, before)
        }
    }

    @Test func aReceiptIsMailedOnlyOnRequest() async throws {
        try await DonorScene.run { scene in
            try await scene.record(100, Self.ada)
            try await scene.record(200, Self.ada + #", "sendReceipt": true"#)
            try await scene.runJobs()
            let mails = scene.mails("offline-gift-receipt")
            expectEqual(mails.map(\.to), ["ada@example.org"])
            expectAll(mails) { $0.text.contains("=E2=82=AC2") && $0.text.contains("application/pdf") }
        }
    }

    @Test func aDeletedContactLeavesNoName() async throws {
        try await DonorScene.run { scene in
            try await scene.finish(scene.upload("name,email,amount,date\nZebedee,zeb@example.org,5,2024-01-01".utf8))
            let contact = try require(try await scene.items("/donors").first?["donor"]["id"].string)
            try await expectEqual(
                scene.client.send(.delete, scene.root + "/contacts/\(contact)", as: scene.tess).status,
                204
            )
            try await expectEqual(scene.items("/gifts").map { $0["amount"].int }, [500])
            for item in scene.server.backend.contents {
                guard case .bytes(let value) = item.entry.content else { continue }
                let text = String(decoding: item.key + value, as: UTF8.self).lowercased()
                expectNotContains(text, "zebedee")
                expectNotContains(text, "zeb@")
            }
        }
    }

    @Test func verificationFindsAWrongTotal() async throws {
        try await DonorScene.run { scene in
            try await scene.record(100)
            let event = try require(EventID(scene.event))
            let key = OfflineCounters(of: event, in: OrganizationID(scene.organization)).amount.bytes
            scene.server.backend.damage(key, .counter(101))
            try await expectEqual(
                Verification(Database(scene.server.backend)).run().breaches.map(\.rule),
                ["offline-gift"]
            )
            scene.server.backend.damage(key, .counter(100))
        }
    }
}
