import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct LineDecisionTests {
    private static let tom = "2031-03-06,Tom Shaw,,100.00,,100.00"

    @Test(arguments: ["bounce", "rename", "delete"], [false, true])
    func anAnswerOutlastsChangesOfTheGiftAndItsDonor(change: String, isFromLevel5: Bool) async throws {
        try await TreasurerScene.run { scene in
            var scene = scene
            _ = try await scene.recordTransfer(10_000, from: "Tom Shaw")
            let header = "Date,Name,Amount"
            let row = "2031-03-06,Tom Shaw,100"
            let first = try await scene.previewStatement([row], header: header)
            try await scene.json(.patch, first, #"{"otherAnswers": {"probablyKnown": "skip"}}"#)
            try await scene.create(first + "/confirm")
            // The frozen rows come from the same steps.
            if isFromLevel5 { scene = try await scene.migrated("skipped-known-transfer") }
            let gift = try await scene.offlineGiftIDs()[0]
            let donor = try require(try await scene.get("/offline-gifts/\(gift)").json["contactId"].string)
            switch change {
            case "bounce": try await scene.void(gift)
            case "rename": try await scene.json(.patch, scene.uri + "/donors/\(donor)", #"{"name": "Thomas Reed"}"#)
            default: try await scene.json(.delete, scene.uri + "/contacts/\(donor)")
            }
            try await scene.runDelayedJobs()
            try await scene.expectNoEffect(of: scene.previewStatement([row], header: header))
        }
    }

    @Test func everyPreviewSaysThatAnonymousGiftsAreNotCompared() async throws {
        try await TreasurerScene.run { scene in
            let browser = try await scene.browser()
            for amount in [50, 60] {
                if amount == 60 { try await scene.give(6_000, anonymous: true) }
                let upload = try await scene.previewStatement(
                    ["2031-03-10,Dora,\(amount).00"],
                    header: "Date,Name,Amount"
                )
                try await expectEqual(scene.openQuestions(of: upload), [])
                try await browser.open(scene.importPage(upload)).text.expect(
                    has: "Anonymous online gifts are never compared"
                )
            }
        }
    }

    @Test func anUntickedLineStaysOutUntilItIsTickedAgain() async throws {
        try await TreasurerScene.run { scene in
            let rows = [Self.tom, "2031-03-07,County Council,,900.00,,1000.00"]
            try await scene.confirmStatement(scene.previewStatement(rows), #""lines": [{"line": 3, "include": false}]"#)
            try await expectEqual(scene.items("/gifts").map { $0["method"].string }, ["transfer"])
            try await scene.expectNoEffect(of: scene.previewStatement(rows.reversed()))
            try await scene.confirmStatement(scene.previewStatement(rows), #""lines": [{"line": 3, "include": true}]"#)
            try await expectEqual(
                scene.validGifts(),
                [NetGift(donor: "County Council", amount: 90_000), NetGift(donor: "Tom Shaw", amount: 10_000)]
            )
            try await scene.expectNoEffect(of: scene.previewStatement(rows.reversed()))
        }
    }

    @Test func anEqualLineWithAnotherBalanceMayBeASecondPayment() async throws {
        try await TreasurerScene.run { scene in
            let second = "2031-03-06,Tom Shaw,,100.00,,200.00"
            let third = "2031-03-06,Tom Shaw,,100.00,,300.00"
            try await scene.confirmStatement(scene.previewStatement([Self.tom]))
            let upload = try await scene.previewStatement([second])
            try await expectEqual(
                scene.openQuestions(of: upload),
                [OpenQuestion(line: 2, topic: "secondPayment", proposal: nil)]
            )
            try await scene.confirmStatement(upload, #""answers": [{"line": 2, "answer": "separate"}]"#)
            try await scene.confirmStatement(scene.previewStatement([third, second, Self.tom]))
            try await expectEqual(scene.validGifts().count, 3)
            try await scene.expectNoEffect(of: scene.previewStatement([second, third]))
        }
    }

    @Test func aDescriptionIsAssignedToItsDonorOnce() async throws {
        try await TreasurerScene.run { scene in
            let ada = try await scene.recordTransfer(5_000, from: "Ada Alder", on: "2026-10-14").donor
            let file = String(decoding: try DonorScene.sampleExport("standing-order-in-description.csv"), as: UTF8.self)
            let rows = file.split(whereSeparator: \.isNewline).map { String($0) }
            let first = try await scene.previewStatement(Array(rows[1...]), header: rows[0])
            let type = try require(try await scene.json(.get, first)["values"].array?.first?["id"].string)
            try await scene.json(.patch, first, #"{"values": [{"id": "\#(type)", "include": true}]}"#)
            try await expectEqual(
                scene.openQuestions(of: first),
                [
                    OpenQuestion(line: 2, topic: "donor", proposal: "assign"),
                    OpenQuestion(line: 3, topic: "donor", proposal: "assign"),
                    OpenQuestion(line: 4, topic: "probablyKnown", proposal: "skip"),
                ]
            )
            try await scene.confirmStatement(first)

            let later = [rows[1].replacing("14/12/2026", with: "02/01/2027").replacing("14DEC26", with: "02JAN27")]
            let strangers = ["03", "04"].map { "\($0)/02/2027,FPI,'00-00-00,00000000,BIRCH B \($0),,7.00,7\($0).00" }
            let second = try await scene.previewStatement(later + strangers, header: rows[0])
            try await expectEqual(
                scene.openQuestions(of: second),
                [
                    OpenQuestion(line: 3, topic: "donor", proposal: nil),
                    OpenQuestion(line: 4, topic: "donor", proposal: nil),
                ]
            )
            try await scene.confirmStatement(second, #""donors": [{"line": 3, "name": "Ben Birch"}]"#)
            try await expectEqual(
                scene.validGifts(),
                Array(repeating: NetGift(donor: "Ada Alder", amount: 5_000), count: 4) + [
                    NetGift(donor: "Ben Birch", amount: 700), NetGift(donor: "Ben Birch", amount: 700),
                ]
            )
            try await expectEqual(scene.items("/donors").count, 2)

            try await scene.json(.delete, scene.uri + "/contacts/\(ada)")
            let third = try await scene.previewStatement(
                [rows[1], rows[1].replacing("2026", with: "2027")],
                header: rows[0]
            )
            try await expectEqual(
                scene.openQuestions(of: third),
                [OpenQuestion(line: 3, topic: "donor", proposal: nil)]
            )
        }
    }

    @Test func anotherDonorKeepsTheGiftAndGetsLaterLines() async throws {
        try await TreasurerScene.run { scene in
            let upload = try await scene.confirmStatement(scene.previewStatement([Self.tom]))
            let gift = try await scene.items("/gifts").first?["id"]
            try await scene.json(.put, upload + "/decisions/2", #"{"decision": "gift", "name": "Mia Shaw"}"#)
            try await expectEqual(scene.items("/gifts").first?["id"], gift)
            let next = try await scene.previewStatement(["2031-03-09,Tom Shaw,,100.00,,200.00"])
            try await scene.confirmStatement(next, #""answers": []"#)
            try await expectEqual(
                scene.validGifts(),
                [NetGift(donor: "Mia Shaw", amount: 10_000), NetGift(donor: "Mia Shaw", amount: 10_000)]
            )
        }
    }

    @Test func aRecordedRefundIsNotDeductedFromAnotherGift() async throws {
        try await TreasurerScene.run { scene in
            let gift = try await scene.recordTransfer(7_000, from: "Tom Shaw", on: "2031-02-01").gift
            try await scene.create(
                scene.uri + "/offline-gifts/\(gift)/refunds",
                #"{"amount": 3000, "date": "2031-03-07"}"#
            )
            let rows = [Self.tom, "2031-03-08,Tom Shaw,,,30.00,70.00", "2031-03-09,Tom Shaw,,,5.00,65.00"]
            let upload = try await scene.previewStatement(rows)
            try await scene.json(.patch, upload, #"{"bank": true}"#)
            try await expectEqual(
                scene.openQuestions(of: upload),
                [
                    OpenQuestion(line: 3, topic: "refund", proposal: "skip"),
                    OpenQuestion(line: 4, topic: "refund", proposal: nil),
                ]
            )
            try await scene.confirmStatement(upload, #""acceptProposals": true, "otherAnswers": {"refund": "deduct"}"#)
            try await expectEqual(
                scene.validGifts(),
                [NetGift(donor: "Tom Shaw", amount: 4_000), NetGift(donor: "Tom Shaw", amount: 9_500)]
            )
            try await scene.expectNoEffect(of: scene.previewStatement(rows.reversed()))
        }
    }
}
