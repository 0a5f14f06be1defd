import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct ImportDependentTests {
    @discardableResult
    private static func book(_ rows: String..., in scene: TreasurerScene) async throws -> String {
        let header = "Transaction ID,Name,Amount,Date,Method"
        let upload = try await scene.previewStatement(rows.map { $0 + ",2031-03-05,cheque" }, header: header)
        try await scene.json(.patch, upload, #"{"otherAnswers": {"replacing": "replace"}}"#)
        try await scene.create(upload + "/confirm")
        return upload
    }

    private static func gift(of name: String, in scene: TreasurerScene) async throws -> (id: String, donor: String) {
        let found = try await scene.items("/gifts").first { $0["donor"]["name"].string == name }
        return try (require(found?["id"].string), require(found?["donor"]["id"].string))
    }

    @Test(arguments: [false, true])
    func aGiftPassesToTheNextImportThatHasIt(isFromLevel5: Bool) async throws {
        try await TreasurerScene.run { scene in
            var scene = scene
            if isFromLevel5 {
                scene = try await scene.migrated("imported-cheques")
            } else {
                try await Self.book("T1,Ada,1", ",Bo,2", ",Bo,2", ",Cy,3", in: scene)
            }
            let first = try await "/v1/imports/" + require(scene.items("/imports").first?["id"].string)
            let second = try await Self.book("T1,Ada,1", ",Bo,2", in: scene)
            try await scene.undoStatement(Self.book("T1,Ada,1", ",Bo,2", ",Cy,3", in: scene))
            try await expectEqual(
                scene.undoStatement(first),
                [KeptRow(amount: 100, reason: "import"), KeptRow(amount: 200, reason: "import")]
            )
            try await expectEqual(
                scene.validGifts(),
                [NetGift(donor: "Ada", amount: 100), NetGift(donor: "Bo", amount: 200)]
            )
            try await expectEqual(scene.undoStatement(second), [])
            try await expectEqual(scene.validGifts(), [])
        }
    }

    @Test func aGiftStaysForAnImportThatItsRowCannotList() async throws {
        try await TreasurerScene.run { scene in
            var uploads: [String] = []
            for number in 1...27 { uploads.append(try await Self.book("T1,Ada,1", ",Bo,\(number + 1)", in: scene)) }
            let unlisted = uploads.remove(at: 13)
            for upload in uploads { try await scene.undoStatement(upload) }
            try await expectEqual(
                scene.validGifts(),
                [NetGift(donor: "Ada", amount: 100), NetGift(donor: "Bo", amount: 1_500)]
            )
            try await scene.undoStatement(unlisted)
            try await expectEqual(scene.validGifts(), [])
        }
    }

    @Test func aRecordedGiftIsFoundAmongManyNamesakes() async throws {
        try await TreasurerScene.run { scene in
            let letters = Array("bcdfghk")
            let namesakes = letters.flatMap { first in letters.map { ",K\(first)i\($0) Smith,1,2031-01-05,cheque" } }
            let header = "Transaction ID,Name,Amount,Date,Method"
            try await scene.create(scene.previewStatement(namesakes, header: header) + "/confirm")
            try await Self.book(",J. Smith,50", in: scene)
            let upload = try await scene.previewStatement([",John Smith,50,2031-03-06,cheque"], header: header)
            try await expectEqual(scene.openQuestions(of: upload).map(\.topic), ["probablyKnown"])
        }
    }

    @Test func anUndoKeepsWhatStaffHaveWorkedOn() async throws {
        try await TreasurerScene.run { scene in
            let upload = try await Self.book(",Ada,1", ",Bo,2", ",Cy,3", in: scene)
            try await expectEqual(scene.deposit([Self.gift(of: "Ada", in: scene).id]).status, 201)
            try await scene.void(Self.gift(of: "Bo", in: scene).id)
            let contact = try await scene.uri + "/donors/" + Self.gift(of: "Cy", in: scene).donor
            try await scene.json(.patch, contact, #"{"address": "1 Mill Lane"}"#)

            try await expectEqual(
                scene.undoStatement(upload),
                [KeptRow(amount: 100, reason: "deposit"), KeptRow(amount: 200, reason: "staff")]
            )
            try await scene.browser().open(scene.importPage(upload)).text.expect(has: "It is in a deposit.")
            try await Self.book(",Ada,1", ",Bo,2", ",Cy,3", in: scene)
            try await expectEqual(
                scene.validGifts(),
                [NetGift(donor: "Ada", amount: 100), NetGift(donor: "Cy", amount: 300)]
            )
            expect(try await contact.hasSuffix(Self.gift(of: "Cy", in: scene).donor))
        }
    }

    @Test func aDepositFollowsAFilesCorrectionOfItsCheque() async throws {
        try await TreasurerScene.run { scene in
            try await Self.book("T1,Ada,100", in: scene)
            let gift = try await Self.gift(of: "Ada", in: scene).id
            try await expectEqual(scene.deposit([gift]).status, 201)
            let before = try await scene.get("/deposits").text
            let correction = try await Self.book("T1,Ada,110", in: scene)
            try await expectEqual(scene.get("/deposits").text, before.replacing(":10000", with: ":11000"))
            try await scene.undoStatement(correction)
            try await expectEqual(scene.get("/deposits").text, before)
        }
    }

    @Test func aDepositWithABouncedChequeOutlastsItsLine() async throws {
        try await TreasurerScene.run { scene in
            let cheque = try await scene.cheque(10_000, on: "2031-03-01")
            var table = try await scene.bankTable(with: ["2031-03-05,Branch Counter,,100.00,,"])
            try await table.decideFirst(as: "Deposit")
            try await scene.create(scene.uri + "/offline-payments/\(cheque)/bounce", #"{"date": "2031-03-08"}"#)
            let upload = try await "/v1/imports/" + require(scene.items("/imports").first?["id"].string)
            let before = try await scene.get("/deposits").text

            let body = #"{"decision": "open"}"#
            let reopened = try await scene.client.send(.put, upload + "/decisions/2", as: scene.tess, body: body)
            expectEqual(reopened.code, "import-changed-since")
            try await expectEmpty(scene.bankTable().rows)
            try await expectEqual(scene.undoStatement(upload), [KeptRow(amount: 10_000, reason: "staff")])
            try await expectEqual(scene.get("/deposits").text, before)
        }
    }

    /// Two lines have booked refunds of 30, on 4 and 8 March. Staff then remove or correct the second.
    @Test(arguments: [nil, 2_950]) func aLineIsDecidedAgainOnlyIfItsRefundIsGone(correctedAmount: Int?) async throws {
        try await TreasurerScene.run { scene in
            let gift = try await scene.cheque(10_000, on: "2031-03-01", method: "transfer")
            var table = try await scene.bankTable(with: ["04", "08"].map { "2031-03-\($0),Margaret Okafor,,,30.00," })
            for _ in 0..<2 { try await table.decideFirst(as: "Refund of") }
            var refunds = [#"{"amount": 3000, "date": "2031-03-04", "from": "bank"}"#]
            if let correctedAmount {
                refunds.append(#"{"amount": \#(correctedAmount), "date": "2031-03-07", "from": "bank"}"#)
            }
            let correction = #"{"refunds": [\#(refunds.joined(separator: ", "))]}"#
            try await scene.create(scene.uri + "/offline-payments/\(gift)/correct", correction)
            try await table.reload()
            expectEqual(table.outdated.map { $0.day.prefix(5) }, ["8 Mar"])

            let upload = try await "/v1/imports/" + require(scene.items("/imports").first?["id"].string)
            let body = #"{"decision": "open"}"#
            let reopened = try await scene.client.send(.put, upload + "/decisions/3", as: scene.tess, body: body)
            expectEqual(reopened.code, correctedAmount == nil ? nil : "import-changed-since")
            try await expectEqual(scene.bankTable().rows.count, correctedAmount == nil ? 1 : 0)
            let net = 7_000 - (correctedAmount ?? 0)
            try await expectEqual(scene.validGifts(), [NetGift(donor: "Margaret Okafor", amount: net)])
        }
    }

    @Test func ofTwoRefundsOnOneDayTheRemainingOneStays() async throws {
        try await TreasurerScene.run { scene in
            let gift = try await scene.cheque(10_000, on: "2031-03-01", method: "transfer")
            var table = try await scene.bankTable(with: ["A", "B"].map { "2031-03-08,Margaret Okafor,\($0),,30.00," })
            for _ in 0..<2 { try await table.decideFirst(as: "Refund of") }
            let correction = #"{"refunds": [{"amount": 3000, "date": "2031-03-08", "from": "bank"}]}"#
            try await scene.create(scene.uri + "/offline-payments/\(gift)/correct", correction)

            let upload = try await "/v1/imports/" + require(scene.items("/imports").first?["id"].string)
            let body = #"{"decision": "open"}"#
            try await expectEqual(
                scene.client.send(.put, upload + "/decisions/2", as: scene.tess, body: body).status,
                204
            )
            try await expectEqual(scene.validGifts(), [NetGift(donor: "Margaret Okafor", amount: 7_000)])
            try await expectEmpty(scene.bankTable().outdated)
        }
    }

    /// The claims of a record are ordered by the digests of their lines, so several references try both orders.
    @Test(arguments: ["A", "B", "C", "D"]) func aMatchedLineKeepsItsRefundOfTheDayBefore(reference: String) async throws
    {
        try await TreasurerScene.run { scene in
            let gift = try await scene.cheque(10_000, on: "2031-03-01", method: "transfer")
            let path = scene.uri + "/offline-payments/\(gift)"
            let refund = #"{"amount": 3000, "date": "2031-03-03", "from": "bank"}"#
            try await scene.create(path + "/refunds", refund)
            var table = try await scene.bankTable(with: ["2031-03-04,Margaret Okafor,\(reference),,30.00,"])
            try await table.decideFirst(as: "Recorded")
            table = try await scene.bankTable(with: ["2031-03-08,Margaret Okafor,\(reference),,30.00,"])
            try await table.decideFirst(as: "Refund of")
            try await scene.create(path + "/correct", #"{"refunds": [\#(refund)]}"#)
            try await expectEqual(scene.bankTable().outdated.map { $0.day.prefix(5) }, ["8 Mar"])
        }
    }

    @Test func aRepeatedRowKeepsACorrectionByStaff() async throws {
        try await TreasurerScene.run { scene in
            try await Self.book("T1,Ada,100", in: scene)
            let gift = try await Self.gift(of: "Ada", in: scene).id
            try await scene.create(scene.uri + "/offline-payments/\(gift)/correct", #"{"amount": 9000}"#)
            try await Self.book("T1,Ada,100.00", in: scene)
            try await expectEqual(scene.validGifts(), [NetGift(donor: "Ada", amount: 9_000)])
        }
    }
}
