import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport
@testable import DomainCore

@Suite struct GiftImportTests {
    private static let file = """
        Name,Email,Amount,Date
        Ada,ada@example.org,10.00,2024-12-31
        Ada,ada@example.org,10.00,2024-12-31
        Bo,,oops,2024-01-02
        ,,5,2024-01-03

        """

    @Test func unpaidRowsAreErrorsAndADeductedRefundIsNot() async throws {
        try await DonorWorld.run { world in
            let file = """
                Name,Amount,Date,Status
                Ada,10,2024-01-02,Paid
                Bo,20,2024-01-02,Failed
                Cy,oops,2024-01-02,Paid
                Di,40,2024-01-02,Refunded
                Ada,-4,2024-01-03,Refunded
                """
            let preview = try await world.upload(file.utf8)
            for json in [preview.json, try await world.finish(preview)] {
                expectEqual(json["errors"].array?.map { $0["line"].int }, [3, 4, 5])
                expectEqual(json["errors"].array?.map { $0["column"].string }, ["status", "amount", "status"])
                expectEqual(json["errorCount"].int, 3)
                expectEqual(json["leftOut"].int, 1)
            }
            try await expectEqual(world.offline(), 600)
        }
    }

    @Test func aFileIsBookedOnceHoweverOftenItComes() async throws {
        try await DonorWorld.run { world in
            let preview = try await world.upload(Self.file.utf8, key: "k")
            expectEqual(preview.status, 201)
            expectEqual(preview.json["rows"].int, 3)
            expectEqual(preview.json["sum"]["amount"].int, 2_500)
            expectEqual(preview.json["errors"].array?.map { $0["line"].int }, [4])
            try await expectEqual(world.upload(Self.file.utf8, key: "k").bytes, preview.bytes)
            try await expectEqual(world.upload((Self.file + "\n").utf8, key: "k").code, "idempotency-key-reused")
            expectEqual(world.storedParts, 1)
            try await expectEqual(world.offline(), 0)
            try await world.runJobs()
            let mails = world.outside.mails.count

            for _ in 0..<2 { try await expectEqual(world.finish(preview)["progress"]["booked"].int, 3) }
            let again = try await world.upload(Self.file.utf8)
            expectEqual(again.json["duplicateOf"], preview.json["id"])
            try await expectEqual(world.finish(again)["progress"]["skipped"].int, 3)
            try await expectEqual(world.offline(), 2_500)

            let corrected = Self.file.replacing("oops", with: "7").replacing(",", with: ";")
            let progress = try await world.finish(world.upload(corrected.utf8))["progress"]
            expectEqual(progress["booked"].int, 1)
            expectEqual(progress["skipped"].int, 3)
            try await expectEqual(world.offline(), 3_200)
            expectEqual(world.outside.mails.count, mails)
            expectEqual(world.storedParts, 0)
        }
    }

    @Test func anImportCanBeUndoneAndBookedAgain() async throws {
        try await DonorWorld.run { world in
            try await world.record(1, #", "donor": {"name": "Cy"}"#)
            let first = try await world.upload((Self.file + "Cy,,2,2024-02-02").utf8)
            try await world.finish(first)
            try await expectEqual(world.finish(first, "undo")["status"].string, "undone")
            try await expectEqual(world.offline(), 1)
            try await expectEqual(world.items("/donors").map { $0["donor"]["name"].string }, ["Cy"])
            try await expectEqual(world.finish(world.upload(Self.file.utf8))["progress"]["booked"].int, 3)
        }
    }

    @Test func skippedRowsOutlastTheUndoOfTheirFirstImport() async throws {
        try await DonorWorld.run { world in
            let extended = Self.file + "Cy,,2,2024-02-02"
            let first = try await world.upload(Self.file.utf8)
            try await world.finish(first)
            let second = try await world.finish(world.upload(extended.utf8))["progress"]
            expectEqual(second["booked"].int, 1)
            expectEqual(second["skipped"].int, 3)
            try await world.finish(first, "undo")
            try await expectEqual(world.offline(), 2_700)

            let third = try await world.finish(world.upload(extended.utf8))["progress"]
            expectEqual(third["booked"].int, 0)
            expectEqual(third["skipped"].int, 4)
            try await expectEqual(world.offline(), 2_700)
        }
    }

    @Test func questionsMustBeAnsweredBeforeBooking() async throws {
        try await DonorWorld.run { world in
            let preview = try await world.upload("Wer;Wieviel;Wann\nAda;1.250;03/04/2024\n".utf8)
            let path = "/v1/imports/\(preview.json["id"].string ?? "")"
            func answer(_ body: String) async throws -> [String?]? {
                try await world.client.send(.patch, path, as: world.tess, body: body).json["questions"].array?.map {
                    $0["member"].string
                }
            }
            try await expectEqual(answer("{}"), ["columns"])
            try await expectEqual(
                answer(#"{"columns": {"name": 0, "amount": 1, "date": 2}}"#),
                ["dateOrder", "decimalMark"]
            )
            try await expectEqual(world.post(path + "/confirm").code, "import-has-questions")
            try await expectEqual(
                world.client.send(.patch, path, as: world.tess, body: #"{"columns": {"date": 3}}"#).status,
                422
            )
            try await expectEqual(answer(#"{"dateOrder": "day-month-year", "decimalMark": "comma"}"#), [])
            try await world.finish(preview)
            let gift = try await world.items("/gifts").first
            expectEqual(gift?["amount"].int, 125_000)
            expectEqual(gift?["date"].string, "2024-04-03")
        }
    }

    @Test func invalidAndAbandonedImportsLeaveNothing() async throws {
        try await DonorWorld.run { world in
            for file in ["", "PK\u{3}\u{4}a,b\nc,d", "one column\nonly"] {
                try await expectEqual(world.upload(file.utf8).status, 422)
            }
            try await expectEqual(world.upload(Self.file.utf8).status, 201)
            try await world.runJobs(after: .seconds(86_401))
            try await expectEqual(world.items("/imports"), [])
            expectEqual(world.storedParts, 0)
        }
    }

    @Test func lostAndLateCommitsBookEachRowOnce() async throws {
        try await DonorWorld.run { world in
            let rows = (1...700).map { "D\($0 % 90),\($0 % 7 + 1),2024-01-01" }
            let preview = try await world.upload((["name,amount,date"] + rows).joined(separator: "\n").utf8)
            let path = "/v1/imports/\(preview.json["id"].string ?? "")"
            try await world.post(path + "/confirm")
            let second = try await world.upload(Self.file.utf8).json["id"].string ?? ""
            try await expectEqual(world.post("/v1/imports/\(second)/confirm").code, "import-running")

            var odds = FailureOdds()
            odds.unknownWithEffect = 120
            odds.unknownWithoutEffect = 120
            odds.unknownWithLateEffect = 120
            let registry = world.server.platform.registry
            let handlers = JobHandlers(registry.jobHandlers.filter { $0.kind.name == "import" })
            for round in 0..<16 {
                world.server.backend.failures = round < 12 ? odds : .none
                world.server.backend.advance(by: .seconds(120))
                // New workers know nothing of the earlier ones, as after a crash.
                try? await JobWorkers(registry.services, handlers, .init(sleep: { _ in })).drain()
            }
            world.server.backend.settle()
            let done = try await world.get(path).json
            expectEqual(done["status"].string, "done")
            expectEqual(done["progress"]["booked"].int, 700)
            try await expectEqual(world.offline(), 700 * 4 * 100)
            try await expectEqual(world.items("/donors").count, 90)
        }
    }
}
