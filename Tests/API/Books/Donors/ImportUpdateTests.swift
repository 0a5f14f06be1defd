import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import APISiteServices
@testable import APITestSupport
@testable import DomainImports

@Suite struct ImportUpdateTests {
    private static let header = "Transaction ID,Name,Amount,Date,Status,Refund Amount"

    @Test func aTransactionIdMakesASecondImportAnUpdate() async throws {
        try await DonorScene.run { scene in
            let rows = (1...5).map { "T\($0),Donor \($0),100,2024-03-0\($0),Paid," }
            let first = try await scene.upload(([Self.header] + rows).joined(separator: "\n").utf8)
            try await scene.finish(first)
            let later = """
                T1,Donor 1,100,2024-03-01,Paid,
                T2,Donor 2,100,2024-03-02,Paid,60
                T3,Cora Cedar,90,2024-03-03,Paid,
                T4,Donor 4,100,2024-03-04,Refunded,
                T5,Donor 5,100,2024-03-05,Failed,
                T6,Donor 6,7,2024-03-06,Paid,
                """
            try await expectEqual(scene.importLines(Self.header, later), [1, 4, 1])
            try await expectEqual(scene.importLines(Self.header, later), [0, 0, 4])
            try await expectEqual(scene.importLines(Self.header, rows[1], rows[3]), [0, 0, 2])
            try await expectEqual(scene.offline(), 23_700)
            try await expectEqual(scene.items("/gifts?q=cedar").map { $0["amount"].int }, [9_000])

            try await scene.finish(first, "undo")
            try await expectEqual(scene.offline(), 23_700)
            try await expectEqual(scene.importLines(Self.header, later), [0, 0, 4])
        }
    }

    @Test(arguments: ["Reference", "Cheque Number", "ID"])
    func aReferenceDoesNot(header: String) async throws {
        try await DonorScene.run { scene async throws in
            for name in ["Ada", "Bo"] {
                try await expectEqual(
                    scene.importLines("\(header),Name,Amount,Date", "101,\(name),5,2024-03-01"),
                    [1, 0, 0]
                )
            }
        }
    }

    @Test func otherRowsWithTheSameIdLeaveAGiftAlone() async throws {
        try await DonorScene.run { scene in
            let paid = "1,Ada,5,2024-03-01,Paid,"
            try await scene.importLines(Self.header, paid)
            try await expectEqual(scene.importLines(Self.header, paid, "1,Ada,5,2024-03-01,Pending,"), [0, 0, 1])
            try await expectEqual(scene.importLines(Self.header, "1,Bo,7,2023-01-01,Paid,"), [1, 0, 0])
            try await expectEqual(scene.offline(), 1_200)
        }
    }

    @Test func aGiftThatStaffVoidedStaysVoid() async throws {
        try await DonorScene.run { scene in
            try await scene.importLines(Self.header, "T1,Ada,5,2024-03-01,Paid,")
            let id = try require(try await scene.items("/gifts").first?["id"].string)
            try await scene.post(scene.root + "/offline-gifts/\(id)/void")
            try await expectEqual(scene.importLines(Self.header, "T1,Ada,6,2024-03-01,Paid,"), [0, 0, 1])
            try await expectEqual(scene.offline(), 0)
        }
    }

    @Test func aFileWithMoreRefundsOfAPaymentThanCanBeRememberedIsRefused() async throws {
        try await DonorScene.run { scene in
            let header = "Transaction ID,Reference Txn ID,Type,Name,Amount,Date"
            let refunds = (1...101).map { "R\($0),T1,Refund,Ada,-1,2024-12-02" }
            let first = ["T1,,Donation,Ada,200,2024-11-30"] + refunds.dropLast()
            try await scene.importLines(header, first.joined(separator: "\n"))
            let refused = try await scene.upload((header + "\n" + refunds[100]).utf8)
            expectEqual(refused.status, 422)
            expectContains(refused.text, "at most 100 refunds")
            try await expectEqual(scene.offline(), 10_000)
        }
    }

    @Test func aRefundInALaterFileIsDeductedOnce() async throws {
        try await DonorScene.run { scene in
            let header = "Transaction ID,Reference Txn ID,Type,Name,Amount,Date"
            let gift = "T1,,Donation,Ada,100,2024-11-30"
            let refund = "T2,T1,Refund,Ada,-30,2024-12-02"
            try await scene.importLines(header, gift)
            try await expectEqual(scene.importLines(header, refund), [0, 1, 0])
            try await expectEqual(scene.importLines(header, refund), [0, 0, 0])
            try await expectEqual(scene.importLines(header, refund, gift), [0, 0, 1])
            try await expectEqual(scene.importLines(header, "T3,T1,Refund,Ada,-30,2024-12-02"), [0, 1, 0])
            try await expectEqual(scene.offline(), 4_000)
            expect(try await scene.get(scene.root + "/gifts").text.contains("2024-12-02"))
        }
    }

    @Test(arguments: [false, true])
    func theLatestDetailsAndConsentWin(isReversed: Bool) async throws {
        try await DonorScene.run { scene in
            let rows = ["2023-01-01,Old Road,Bath,yes", "2024-01-01,New Road,York,no", "2024-06-01,,,"].map {
                "Ada,ada@example.org,5," + $0
            }
            let header = "Name,Email,Amount,Date,Street,Town,May contact"
            try await scene.importLines(header, (isReversed ? rows.reversed() : rows).joined(separator: "\n"))
            let donors = try await scene.items("/donors").map { $0["donor"] }
            expectEqual(donors.map { $0["address"].string }, ["New Road\nYork"])
            expectEqual(donors.first?["allowContact"], .bool(false))
        }
    }

    @Test func aLaterExportWithdrawsConsent() async throws {
        try await DonorScene.run { scene in
            for consent in [true, false] {
                try await scene.importLines(
                    "Payment ID,Name,Email,Amount,Date,Consent",
                    "T1,Ada,ada@example.org,5,2024-01-01,\(consent)"
                )
                try await expectEqual(scene.items("/donors").map { $0["donor"]["allowContact"] }, [.bool(consent)])
            }
        }
    }

    @Test func thePlatformsOwnExportIsSkipped() async throws {
        try await DonorScene.run { scene in
            let donor = try await scene.client.user("ada")
            try await scene.give(500, by: donor)
            try await scene.give(600, by: donor, #", "anonymous": true"#)
            try await scene.record(700, #", "donor": {"name": "Cy"}"#)
            try await scene.importLines(Self.header, "T1,Bo,100,2024-03-02,Paid,60")
            let export = try await scene.get(scene.root + "/gifts.csv").text
            try await expectEqual(scene.importLines(export), [0, 0, 4])
            try await expectEqual(scene.offline(), 4_700)
        }
    }

    /// The totals of the sample exports: as they are booked without rules, and after a repetition with rules.
    static let exports: [(String, Int64, Int64)] = [
        ("paypal-activity", 99_035, 79_035), ("stripe-payments", 184_500, 109_000), ("donorbox", 135_000, 135_000),
        ("civicrm", 199_500, 113_000), ("zeffy", 32_000, 26_000),
    ]

    /// Gives a preview the layout that it would have had below level 4.
    private static func removeRules(of preview: APIResponse, in scene: DonorScene) async throws {
        let key = ImportKeys.giftImport(try require(GiftImportID(preview.json["id"].string ?? "")))
        _ = try await scene.server.platform.services.database.transact { txn in
            let old = try require(await txn.record(GiftImport.self, at: key)?.record)
            var layout = try require(old.layout)
            layout.rules = nil
            layout.encoding = nil
            layout.columns = ImportColumn.detect(in: layout.headers)
            var upload = old
            upload.layout = layout
            try await txn.save(upload, replacing: old)
        }
        try await expectEqual(scene.correctImport(preview, "{}").status, 200)
    }

    /// Imports the file of a finished import twice more, expects no new gift, and undoes all three imports.
    private static func expectRepetition(
        of old: APIResponse,
        _ file: String,
        total: Int64,
        in scene: DonorScene
    ) async throws {
        let cause = try require(old.json["eventId"].string)
        var imports = [old]
        for _ in 0..<2 {
            let again = try await scene.upload(DonorScene.sampleExport(file + ".csv"), to: cause)
            imports.append(again)
            try await expectEqual(scene.finish(again)["progress"]["booked"].int, 0)
            // Refunds and failed payments are corrected. Rows of other types stay until the import is undone.
            try await expectEqual(scene.offline(of: cause), total)
        }
        for upload in imports.reversed() { try await scene.finish(upload, "undo") }
        try await expectEqual(scene.items("/gifts"), [])
    }

    @Test(arguments: exports)
    func aPreviewWithoutRulesIsBookedAndThenRecognized(file: String, before: Int64, after: Int64) async throws {
        try await DonorScene.run { scene in
            let cause = try await scene.causeInNewYork(currency: "USD")
            let old = try await scene.upload(DonorScene.sampleExport(file + ".csv"), to: cause)
            try await Self.removeRules(of: old, in: scene)
            try await expectEqual(scene.correctImport(old, #"{"lines": [{"line": 2, "include": false}]}"#).status, 422)
            if file.hasPrefix("stripe") {
                let columns = #"{"date": 1, "amount": 2, "currency": 4, "status": 9, "email": 10, "name": 11}"#
                _ = try await scene.correctImport(old, #"{"columns": \#(columns)}"#)
            }
            try await scene.finish(old)
            try await expectEqual(scene.offline(of: cause), before)
            try await Self.expectRepetition(of: old, file, total: after, in: scene)
        }
    }

    @Test(arguments: exports.filter { $0.0 != "zeffy" })
    func rowsBookedAtLevel3AreRecognized(file: String, before: Int64, after: Int64) async throws {
        try await DonorScene.run { scene in
            try await scene.server.migrate("imported-\(file)")
            let id = try await require(scene.items("/imports").first?["id"].string)
            let old = try await scene.get("/v1/imports/\(id)")
            try await expectEqual(scene.offline(of: require(old.json["eventId"].string)), before)
            try await Self.expectRepetition(of: old, file, total: after, in: scene)
        }
    }

    @Test func rowsWithManyWordsFitIntoTheirCommits() async throws {
        try await DonorScene.run { scene in
            let header = "Payment ID,Name,Email,Address,Note,Amount,Date"
            func rows(_ mark: String) -> String {
                (1...60).map { row in
                    let words = (1...14).map { "\(mark)\($0)x\(row)" }.joined(separator: " ")
                    return "T\(row),\(words),d\(row)@example.org,\(words),\(words),1,2024-01-01"
                }.joined(separator: "\n")
            }
            let first = try await scene.upload("\(header)\n\(rows("a"))".utf8)
            try await expectEqual(scene.finish(first)["progress"]["booked"].int, 60)
            let second = try await scene.upload("\(header)\n\(rows("b"))".utf8)
            try await expectEqual(scene.finish(second)["progress"]["updated"].int, 60)
            for upload in [first, second] {
                try await expectEqual(scene.finish(upload, "undo")["status"].string, "undone")
            }
            try await expectEqual(scene.offline(), 0)
        }
    }
}
