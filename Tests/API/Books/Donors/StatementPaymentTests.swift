import Foundation
import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

/// Acme has paid 1,000 of an invoice of 2,500, and its guest has promised 4,000.
@Suite struct StatementPaymentTests {
    private static let rows = [
        "2031-03-08,Acme Ltd,INV-000001,1000.00,,1000.00", "2031-03-08,Acme Ltd,INV-000001,1500.00,,2500.00",
        "2031-03-08,Zoë Nair,Paddle 113,4000.00,,6500.00",
    ]

    private static func afterDinner(
        _ script: @Sendable (TreasurerScene, _ order: String) async throws -> Void
    ) async throws {
        try await TreasurerScene.run { scene in
            let event = "/v1/events/\(scene.event)"
            let type = try await scene.create(event + "/ticket-types", #"{"name": "Sponsor", "price": 250000}"#)
            let body = """
                {"ticketTypeId": "\(type)", "name": "Zoë Nair", "email": "zoe@example.org", "payment": "invoice",
                 "company": "Acme Ltd", "address": "1 Works Road"}
                """
            let order = try await scene.create(event + "/staff-orders", body)
            try await pay(100_000, of: order, scene)
            try await scene.json(.put, event + "/parties/\(order)/paddle", #"{"paddle": 113}"#)
            try await scene.create(event + "/commitments", #"{"paddle": 113, "amount": 400000}"#)
            try await script(scene, order)
        }
    }

    private static func pay(_ amount: Int, of order: String, _ scene: TreasurerScene) async throws {
        let body = #"{"amount": \#(amount), "method": "transfer", "date": "2031-03-07"}"#
        try await scene.create("/v1/reservations/\(order)/offline-payment", body)
    }

    /// Returns what is due for the invoice and for the promise.
    private static func due(_ order: String, _ scene: TreasurerScene) async throws -> [Int?] {
        let sale = try await scene.json(.get, "/v1/reservations/\(order)/sale")
        let promise = try await scene.json(.get, "/v1/events/\(scene.event)/commitments")["items"].array?.first
        return [sale["due"]["amount"].int, promise?["balance"]["due"].int]
    }

    @Test func oneConfirmationSettlesTheInvoiceAndThePromise() async throws {
        try await Self.afterDinner { scene, order in
            let upload = try await scene.previewStatement(Self.rows)
            try await expectEqual(
                scene.openQuestions(of: upload),
                [
                    OpenQuestion(line: 2, topic: "probablyKnown", proposal: "skip"),
                    OpenQuestion(line: 3, topic: "payment", proposal: "pay"),
                    OpenQuestion(line: 4, topic: "payment", proposal: "pay"),
                ]
            )
            let browser = try await scene.browser()
            _ = try await browser.send(browser.open(scene.importPage(upload)).form())
            var table = try await scene.bankTable()
            table.page.text.expect(has: "Pays an invoice · Acme Ltd · INV-000001 · $1,500 due")
            try await table.confirm()
            try await scene.runDelayedJobs()
            try await expectEqual(Self.due(order, scene), [0, 0])
            try await expectEqual(scene.validGifts(), [NetGift(donor: "Zoë Nair", amount: 400_000)])
            try await browser.open(scene.importPage(upload)).text.expect(has: "For invoices and promises: 2 payments")

            let again = try await scene.previewStatement(Self.rows, to: scene.cause("Another"))
            try await scene.expectNoEffect(of: again)
            try await expectEqual(
                scene.undoStatement(upload),
                [KeptRow(amount: 150_000, reason: "import"), KeptRow(amount: 400_000, reason: "import")]
            )
            try await expectEqual(scene.undoStatement(again), [KeptRow(amount: 150_000, reason: "document")])
            try await browser.open(scene.importPage(again)).text.expect(has: "The buyer has been told")
            try await expectEqual(Self.due(order, scene), [0, 400_000])
            try await expectEqual(scene.openQuestions(of: scene.previewStatement(Self.rows)).map(\.line), [2, 4])
        }
    }

    @Test func otherSpellingsOfTheFileGetTheSameDecisions() async throws {
        try await Self.afterDinner { scene, _ in
            try await scene.confirmStatement(scene.previewStatement(Self.rows))
            let text = ([TreasurerScene.statementHeader] + Self.rows.reversed()).joined(separator: "\r\n")
            let variants: [(String, String.Encoding)] = [
                (text.replacing(",", with: ";").replacing(".00", with: ",00"), .windowsCP1252),
                (text.replacing(",", with: "\t").replacing("2031-03-08", with: "8 Mar 2031"), .utf16),
                ("Statement\n\n" + text.uppercased().decomposedStringWithCanonicalMapping, .utf8),
            ]
            for (variant, encoding) in variants {
                let headers: HTTPFields = [.authorization: scene.tess.authorization, .contentType: "text/csv"]
                let bytes = Array(try require(variant.data(using: encoding)))
                let sent = try await scene.client.send(
                    .post,
                    scene.uri + "/imports?eventId=\(scene.event)&encoding=windows-1252",
                    headers,
                    body: bytes
                )
                expectEqual(sent.json["plan"]["known"].int, 3)
                try await scene.expectNoEffect(of: "/v1/imports/\(sent.json["id"].string ?? "")")
            }
        }
    }

    @Test func anExcessIsAGiftOnlyByAnExplicitAnswer() async throws {
        try await Self.afterDinner { scene, order in
            try await scene.confirmStatement(scene.previewStatement([Self.rows[0]]))
            let upload = try await scene.previewStatement(["2031-03-09,Acme Ltd,Invoice no. 1,1600.00,,2600.00"])
            try await expectEqual(
                scene.openQuestions(of: upload),
                [OpenQuestion(line: 2, topic: "payment", proposal: nil)]
            )
            try await scene.confirmStatement(upload, #""answers": [{"line": 2, "answer": "pay"}]"#)
            try await expectEqual(Self.due(order, scene), [0, 400_000])
            try await expectEqual(scene.validGifts(), [NetGift(donor: "Acme Ltd", amount: 10_000)])
        }
    }

    @Test func anUndoRemovesAPartPayment() async throws {
        try await Self.afterDinner { scene, order in
            let upload = try await scene.previewStatement(["2031-03-09,Acme Ltd,INV-000001,700.00,,700.00"])
            try await scene.confirmStatement(upload)
            try await expectEqual(Self.due(order, scene), [80_000, 400_000])
            try await expectEqual(scene.undoStatement(upload), [])
            try await expectEqual(Self.due(order, scene), [150_000, 400_000])
        }
    }

    /// Without the line's payment, the write-off would silently grow by its amount.
    @Test(arguments: [false, true]) func aPaymentStaysWhileTheRestIsWrittenOff(byLastCheque: Bool) async throws {
        try await Self.afterDinner { scene, order in
            let event = "/v1/events/\(scene.event)"
            let upload = try await scene.previewStatement(["2031-03-08,Zoë Nair,Paddle 113,1000.00,,1000.00"])
            try await scene.confirmStatement(upload)
            let id = try await require(scene.json(.get, event + "/commitments")["items"][0]["id"].string)
            if byLastCheque {
                let cheque = #""amount": 50000, "keepRestDue": false, "method": "cheque", "date": "2031-03-09""#
                try await scene.create(event + "/commitment-payments", #"{"promiserId": "\#(order)", \#(cheque)}"#)
            } else {
                try await scene.create(event + "/commitments/\(id)/write-off")
            }

            let body = #"{"decision": "open"}"#
            let reopened = try await scene.client.send(.put, upload + "/decisions/2", as: scene.tess, body: body)
            expectEqual(reopened.code, "import-changed-since")
            try await expectEqual(scene.undoStatement(upload), [KeptRow(amount: 100_000, reason: "staff")])
            try await scene.browser().open(scene.importPage(upload)).text.expect(has: "bounce or write-off")
            let balance = try await scene.json(.get, event + "/commitments")["items"][0]["balance"]
            expectEqual(balance["writtenOff"].int, byLastCheque ? 250_000 : 300_000)
        }
    }

    /// The line pays a part of the first promise. A cheque that reaches the second would move up without the line.
    @Test(arguments: [false, true]) func aPaymentStaysForTheWriteOffOfALaterPromise(hasCheque: Bool) async throws {
        try await Self.afterDinner { scene, order in
            let event = "/v1/events/\(scene.event)"
            let later = try await scene.create(event + "/commitments", #"{"paddle": 113, "amount": 200000}"#)
            let upload = try await scene.previewStatement(["2031-03-08,Zoë Nair,Paddle 113,1000.00,,1000.00"])
            try await scene.confirmStatement(upload)
            if hasCheque {
                let cheque = #""amount": 350000, "method": "cheque", "date": "2031-03-09""#
                try await scene.create(event + "/commitment-payments", #"{"promiserId": "\#(order)", \#(cheque)}"#)
            }
            try await scene.create(event + "/commitments/\(later)/write-off")
            let kept = hasCheque ? [KeptRow(amount: 100_000, reason: "staff")] : []
            try await expectEqual(scene.undoStatement(upload), kept)
        }
    }

    @Test func aRaisedAmountStaysWhileTheRestIsWrittenOff() async throws {
        try await Self.afterDinner { scene, order in
            func book(_ amount: Int) async throws -> String {
                let header = "Transaction ID,Name,Amount,Date,Method"
                let upload = try await scene.previewStatement(["T1,Ada,\(amount),2031-03-05,cheque"], header: header)
                try await scene.json(.patch, upload, #"{"otherAnswers": {"replacing": "replace"}}"#)
                try await scene.create(upload + "/confirm")
                return upload
            }
            let event = "/v1/events/\(scene.event)"
            _ = try await book(1_000)
            let gift = try await require(scene.offlineGiftIDs().first)
            try await scene.create(event + "/promisers/\(order)/attached-gifts", #"{"giftId": "\#(gift)"}"#)
            let correction = try await book(1_500)
            let id = try await require(scene.json(.get, event + "/commitments")["items"][0]["id"].string)
            try await scene.create(event + "/commitments/\(id)/write-off")
            try await scene.post(correction + "/undo", "{}").text.expect(has: "Undo the write-off first.")

            try await scene.create(event + "/commitments/\(id)/reopen")
            try await scene.undoStatement(correction)
            try await expectEqual(Self.due(order, scene), [150_000, 300_000])
        }
    }

    @Test func anUndoRemovesAPaymentWhoseWriteOffWasUndone() async throws {
        try await Self.afterDinner { scene, order in
            let upload = try await scene.previewStatement(["2031-03-08,Zoë Nair,Paddle 113,1000.00,,1000.00"])
            try await scene.confirmStatement(upload)
            let promises = "/v1/events/\(scene.event)/commitments"
            let id = try await require(scene.json(.get, promises)["items"][0]["id"].string)
            try await scene.create(promises + "/\(id)/write-off")
            try await scene.create(promises + "/\(id)/reopen")
            try await expectEqual(scene.undoStatement(upload), [])
            try await expectEqual(Self.due(order, scene), [150_000, 400_000])
        }
    }

    @Test(arguments: [false, true]) func anExcessStaysWithItsPaymentOrItsPromise(isAttached: Bool) async throws {
        try await Self.afterDinner { scene, order in
            let rows = ["2031-03-09,Acme Ltd,INV-000001,2000.00,,2000.00"]
            let upload = try await scene.previewStatement(rows)
            try await scene.confirmStatement(upload, #""answers": [{"line": 2, "answer": "pay"}]"#)
            if isAttached {
                let gift = try await require(scene.offlineGiftIDs().first)
                try await scene.create(
                    "/v1/events/\(scene.event)/promisers/\(order)/attached-gifts",
                    #"{"giftId": "\#(gift)"}"#
                )
                let body = #"{"decision": "open"}"#
                let reopened = try await scene.client.send(.put, upload + "/decisions/2", as: scene.tess, body: body)
                expectEqual(reopened.code, "import-changed-since")
            }
            try await expectEqual(
                scene.undoStatement(upload),
                [
                    KeptRow(amount: 50_000, reason: isAttached ? "promise" : "document"),
                    KeptRow(amount: 150_000, reason: "document"),
                ]
            )
            try await expectEqual(Self.due(order, scene), [0, isAttached ? 350_000 : 400_000])
            try await scene.expectNoEffect(of: scene.previewStatement(rows))
        }
    }

    @Test func anExcessCanBeMoneyToReturn() async throws {
        try await Self.afterDinner { scene, order in
            let upload = try await scene.previewStatement(["2031-03-09,Acme Ltd,INV-000001,1600.00,,1600.00"])
            try await scene.confirmStatement(upload, #""answers": [{"line": 2, "answer": "overpay"}]"#)
            try await expectEqual(Self.due(order, scene), [0, 400_000])
            try await expectEqual(scene.validGifts(), [])
            let sales = try await scene.json(.get, "/v1/events/\(scene.event)/offline-sales")["items"].elements
            expectEqual(sales.map { $0["amountDueBack"].int }, [10_000, 0])
        }
    }

    @Test func aMatchedPaymentIsNotOfferedToTheNextInstalment() async throws {
        try await Self.afterDinner { scene, _ in
            try await scene.confirmStatement(scene.previewStatement([Self.rows[0]]))
            let next = try await scene.previewStatement(["2031-03-09,Acme Ltd,inv1,1000.00,,2000.00"])
            try await expectEqual(
                scene.openQuestions(of: next),
                [OpenQuestion(line: 2, topic: "payment", proposal: "pay")]
            )
        }
    }

    @Test func ofTwoEqualLinesOneIsRecordedAndOnePays() async throws {
        try await Self.afterDinner { scene, order in
            try await scene.confirmStatement(scene.previewStatement([Self.rows[0], Self.rows[0]]))
            try await expectEqual(Self.due(order, scene), [50_000, 400_000])
        }
    }

    @Test func confirmingAsksAgainIfStaffHaveRecordedThePaymentMeanwhile() async throws {
        try await Self.afterDinner { scene, order in
            let upload = try await scene.previewStatement([Self.rows[1]])
            try await scene.json(.patch, upload, #"{"bank": true, "acceptProposals": true}"#)
            try await Self.pay(150_000, of: order, scene)
            try await expectEqual(scene.post(upload + "/confirm").code, "import-has-questions")
            try await expectEqual(
                scene.openQuestions(of: upload),
                [OpenQuestion(line: 2, topic: "probablyKnown", proposal: "skip")]
            )
        }
    }

    @Test func rowsNeedAnswersAndCanBeDecidedAgain() async throws {
        try await Self.afterDinner { scene, order in
            let upload = try await scene.previewStatement(Self.rows)
            try await scene.json(.patch, upload, #"{"bank": true, "otherAnswers": {"payment": "book"}}"#)
            try await expectEqual(scene.post(upload + "/confirm").code, "import-has-questions")
            try await expectEqual(scene.validGifts(), [])
            try await scene.confirmStatement(upload, #""otherAnswers": {"probablyKnown": "book"}"#)
            try await expectEqual(scene.validGifts().count, 3)
            let changes = [(2, #""recorded""#), (3, #""payment""#), (4, #""payment", "promise": true"#)]
            for (line, decision) in changes + changes {
                try await scene.json(
                    .put,
                    upload + "/decisions/\(line)",
                    #"{"decision": \#(decision), "targetId": "\#(order)"}"#
                )
            }
            try await expectEqual(Self.due(order, scene), [0, 0])
            try await expectEqual(scene.validGifts(), [NetGift(donor: "Zoë Nair", amount: 400_000)])
            for line in 3...4 { try await scene.json(.put, upload + "/decisions/\(line)", #"{"decision": "ignored"}"#) }
            try await expectEqual(Self.due(order, scene), [150_000, 400_000])
        }
    }
}
