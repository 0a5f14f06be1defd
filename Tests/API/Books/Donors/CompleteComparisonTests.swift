import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport
@testable import DomainImports

/// An import compares its rows with all money that may match, or asks.
@Suite struct CompleteComparisonTests {
    @Test func eachOfManyEqualGiftsIsOfferedToANamelessRow() async throws {
        let header = "Name,Amount,Date"
        let named = (1...40).map { "Donor \(String(repeating: "x", count: $0)),10,2031-03-05" }
        try await TreasurerScene.run { scene in
            try await scene.create(scene.previewStatement(named, header: header) + "/confirm")
            let nameless = [String](repeating: "Anonymous,10,2031-03-06", count: named.count + 1)
            let plan = try await scene.json(.get, scene.previewStatement(nameless, header: header))["plan"]
            expectEqual([plan["probablyKnown"].int, plan["new"].int], [named.count, 1])
        }
    }

    @Test func aLongChainOfRowsMakesRoomForTheLastRow() {
        let count: UInt64 = 500
        var matching = BipartiteMatching((0..<count).map { [$0, $0 + 1] } + [[0], [0]])
        for row in 0...Int(count) + 1 { matching.add(row, isFixed: false) }
        expectEqual(matching.rows.count, Int(count) + 1)
        expectEqual(matching.rows[0], Int(count))
    }

    @Test(arguments: [("skip", 3), ("separate", 4)])
    func theAPIAsksAboutAnEqualLineOfASharedDay(answer: String, giftCount: Int) async throws {
        let shared = "2031-03-03,Ada Alder,,50.00,,"
        let later = [shared, "2031-03-04,Cy Clay,,30.00,,"]
        try await TreasurerScene.run { scene in
            try await scene.confirmStatement(scene.previewStatement(["2031-03-02,Ben Birch,,20.00,,", shared]))
            let upload = try await scene.previewStatement(later)
            try await expectEqual(
                scene.openQuestions(of: upload),
                [OpenQuestion(line: 2, topic: "secondPayment", proposal: nil)]
            )
            try await expectEqual(scene.post(upload + "/confirm").code, "import-has-questions")
            try await scene.confirmStatement(upload, #""answers": [{"line": 2, "answer": "\#(answer)"}]"#)
            try await expectEqual(scene.json(.get, upload)["plan"]["bookable"].int, giftCount - 2)
            try await expectEqual(scene.validGifts().count, giftCount)
            try await scene.expectNoEffect(of: scene.previewStatement(later))
        }
    }
}
