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
        try await DonorScene.run { scene in
            let file = """
                Name,Amount,Date,Status
                Ada,10,2024-01-02,Paid
                Bo,20,2024-01-02,Failed
                Cy,oops,2024-01-02,Paid
                Di,40,2024-01-02,Refunded
                Ada,-4,2024-01-03,Refunded
                """
            let preview = try await scene.upload(file.utf8)
            for json in [preview.json, try await scene.finish(preview)] {
                expectEqual(json["errors"].array?.map { $0["line"].int }, [3, 4, 5])
                expectEqual(json["errors"].array?.map { $0["column"].string }, ["status", "amount", "status"])
                expectEqual(json["errorCount"].int, 3)
                expectEqual(json["leftOut"].int, 1)
            }
            try await expectEqual(scene.offline(), 600)
        }
    }

    @Test func aFileIsBookedOnceHoweverOftenItComes() async throws {
        try await DonorScene.run { scene in
            let preview = try await scene.upload(Self.file.utf8, key: "k")
            expectEqual(preview.status, 201)
            expectEqual(preview.json["rows"].int, 3)
            expectEqual(preview.json["sum"]["amount"].int, 2_500)
            expectEqual(preview.json["errors"].array?.map { $0["line"].int }, [4])
            try await expectEqual(scene.upload(Self.file.utf8, key: "k").bytes, preview.bytes)
            try await expectEqual(scene.upload((Self.file + "\n").utf8, key: "k").code, "idempotency-key-reused")
            expectEqual(scene.storedParts, 1)
            try await expectEqual(scene.offline(), 0)
            try await scene.runJobs()
            let mails = scene.outside.mails.count

            for _ in 0..<2 { try await expectEqual(scene.finish(preview)["progress"]["booked"].int, 3) }
            let again = try await scene.upload(Self.file.utf8)
            expectEqual(again.json["duplicateOf"], preview.json["id"])
            try await expectEqual(scene.finish(again)["progress"]["skipped"].int, 3)
            try await expectEqual(scene.offline(), 2_500)

            let corrected = Self.file.replacing("oops", with: "7").replacing(",", with: ";")
            let progress = try await scene.finish(scene.upload(corrected.utf8))["progress"]
            expectEqual(progress["booked"].int, 1)
            expectEqual(progress["skipped"].int, 3)
            try await expectEqual(scene.offline(), 3_200)
            expectEqual(scene.outside.mails.count, mails)
            expectEqual(scene.storedParts, 0)
        }
    }

    @Test func anImportCanBeUndoneAndBookedAgain() async throws {
        try await DonorScene.run { scene in
            try await scene.record(1, #", "donor": {"name": "Cy"}"#)
            let first = try await scene.upload((Self.file + "Cy,,2,2024-02-02").utf8)
            try await scene.finish(first)
            try await expectEqual(scene.finish(first, "undo")["status"].string, "undone")
            try await expectEqual(scene.offline(), 1)
            try await expectEqual(scene.items("/donors").map { $0["donor"]["name"].string }, ["Cy"])
            try await expectEqual(scene.finish(scene.upload(Self.file.utf8))["progress"]["booked"].int, 3)
        }
    }

    @Test func skippedRowsOutlastTheUndoOfTheirFirstImport() async throws {
        try await DonorScene.run { scene in
            let extended = Self.file + "Cy,,2,2024-02-02"
            let first = try await scene.upload(Self.file.utf8)
            try await scene.finish(first)
            let second = try await scene.finish(scene.upload(extended.utf8))["progress"]
            expectEqual(second["booked"].int, 1)
            expectEqual(second["skipped"].int, 3)
            try await scene.finish(first, "undo")
            try await expectEqual(scene.offline(), 2_700)

            let third = try await scene.finish(scene.upload(extended.utf8))["progress"]
            expectEqual(third["booked"].int, 0)
            expectEqual(third["skipped"].int, 4)
            try await expectEqual(scene.offline(), 2_700)
        }
    }

    @Test func questionsMustBeAnsweredBeforeBooking() async throws {
        try await DonorScene.run { scene in
            let preview = try await scene.upload("Wer;Wieviel;Wann\nAda;1.250;03/04/2024\n".utf8)
            let path = "/v1/imports/\(preview.json["id"].string ?? "")"
            func answer(_ body: String) async throws -> [String?]? {
                try await scene.client.send(.patch, path, as: scene.tess, body: body).json["questions"].array?.map {
                    $0["member"].string
                }
            }
            try await expectEqual(answer("{}"), ["columns"])
            try await expectEqual(
                answer(#"{"columns": {"name": 0, "amount": 1, "date": 2}}"#),
                ["dateOrder", "decimalMark"]
            )
            try await expectEqual(scene.post(path + "/confirm").code, "import-has-questions")
            try await expectEqual(
                scene.client.send(.patch, path, as: scene.tess, body: #"{"columns": {"date": 3}}"#).status,
                422
            )
            try await expectEqual(answer(#"{"dateOrder": "day-month-year", "decimalMark": "comma"}"#), [])
            try await scene.finish(preview)
            let gift = try await scene.items("/gifts").first
            expectEqual(gift?["amount"].int, 125_000)
            expectEqual(gift?["date"].string, "2024-04-03")
        }
    }

    @Test func invalidAndAbandonedImportsLeaveNothing() async throws {
        try await DonorScene.run { scene in
            for file in ["", "PK\u{3}\u{4}a,b\nc,d", "one column\nonly"] {
                try await expectEqual(scene.upload(file.utf8).status, 422)
            }
            try await expectEqual(scene.upload(Self.file.utf8).status, 201)
            try await scene.runJobs(after: .seconds(86_401))
            try await expectEqual(scene.items("/imports"), [])
            expectEqual(scene.storedParts, 0)
        }
    }

    @Test func lostAndLateCommitsBookEachRowOnce() async throws {
        try await DonorScene.run { scene in
            let rows = (1...700).map { "D\($0 % 90),\($0 % 7 + 1),2024-01-01" }
            let preview = try await scene.upload((["name,amount,date"] + rows).joined(separator: "\n").utf8)
            let path = "/v1/imports/\(preview.json["id"].string ?? "")"
            _ = try await scene.correctImport(preview, #"{"columns": {"name": 0, "amount": 1, "date": 2}}"#)
            try await scene.post(path + "/confirm")
            let second = try await scene.upload(Self.file.utf8).json["id"].string ?? ""
            try await expectEqual(scene.post("/v1/imports/\(second)/confirm").code, "import-running")

            var odds = FailureOdds()
            odds.unknownWithEffect = 120
            odds.unknownWithoutEffect = 120
            odds.unknownWithLateEffect = 120
            let registry = scene.server.platform.registry
            let handlers = JobHandlers(registry.jobHandlers.filter { $0.kind.name == "import" })
            for round in 0..<16 {
                scene.server.backend.failures = round < 12 ? odds : .none
                scene.server.backend.advance(by: .seconds(120))
                // New workers know nothing of the earlier ones, as after a crash.
                try? await JobWorkers(registry.services, handlers, .init(sleep: { _ in })).drain()
            }
            scene.server.backend.settle()
            let done = try await scene.get(path).json
            expectEqual(done["status"].string, "done")
            expectEqual(done["progress"]["booked"].int, 700)
            try await expectEqual(scene.offline(), 700 * 4 * 100)
            try await expectEqual(scene.items("/donors").count, 90)
        }
    }
}
