import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct BankMatchingTests {
    @Test(arguments: ["bounced", "deposited", "card"])
    func aTransferIsNotTakenForAChequeOrACardGift(other: String) async throws {
        try await TreasurerScene.run { scene in
            if other == "card" {
                try await scene.give(20_000)
            } else {
                let cheque = try await scene.cheque(20_000)
                _ = try await scene.deposit([cheque, scene.cheque(3_000)], on: "2031-03-06")
                let bounce = scene.uri + "/offline-payments/\(cheque)/bounce"
                if other == "bounced" { try await scene.create(bounce, #"{"date": "2031-03-07"}"#) }
            }
            let name = try require(try await scene.items("/gifts").first?["donor"]["name"].string)
            let rows = ["2031-03-09,\(name),,200.00,,200.00"]
            try await expectEqual(scene.bankTable(with: rows).rows.map(\.decision), [""])
            let upload = try await scene.previewStatement(rows)
            try await scene.confirmStatement(
                upload,
                #""acceptProposals": true, "otherAnswers": {"probablyKnown": "book"}"#
            )
            try await expectEqual(scene.json(.get, upload)["progress"]["booked"].int, 1)
            expect(try await scene.bankTable().rows.isEmpty)
        }
    }

    @Test func oneTransferMatchesATableAndAGift() async throws {
        try await TreasurerScene.run { scene in
            let order = try await scene.invoiceTable(to: "Ada Alder")
            let payment = #"{"amount": 250000, "method": "transfer", "date": "2031-03-05"}"#
            try await scene.create("/v1/reservations/\(order)/offline-payment", payment)
            try await scene.recordTransfer(50_000, from: "Ada Alder")
            var table = try await scene.bankTable(with: ["2031-03-05,Ada Alder,,3000.00,,3000.00"])
            try await table.confirm()
            expect(table.isReconciled)
            try await expectEqual(scene.bankBalance(), 300_000)
        }
    }

    private static func importRefundedGift(of name: String, in scene: TreasurerScene) async throws {
        let header = "Transaction ID,Date,Name,Amount,Method,Refunded amount"
        let list = try await scene.previewStatement(["T1,2031-03-02,\(name),100,Bank transfer,30"], header: header)
        try await scene.create(list + "/confirm")
    }

    @Test(arguments: [false, true], [false, true])
    func aRefundFromAListOfGiftsMatchesItsLine(isRefundFirst: Bool, isGiftThroughAPI: Bool) async throws {
        try await TreasurerScene.run { scene in
            try await Self.importRefundedGift(of: "Ada Alder", in: scene)
            let lines = ["2031-03-02,Ada Alder,,100.00,,", "2031-03-04,Ada Alder,,,30.00,"]
            for line in isRefundFirst ? lines.reversed() : lines {
                if isGiftThroughAPI, line == lines[0] {
                    try await scene.confirmStatement(scene.previewStatement([line]))
                    continue
                }
                var table = try await scene.bankTable(with: [line])
                try await table.decideFirst(as: "Recorded")
                expectEmpty(table.outdated)
            }
            try await expect(scene.bankTable().isReconciled)
            try await expectEqual(scene.validGifts(), [NetGift(donor: "Ada Alder", amount: 7_000)])
        }
    }

    @Test(arguments: [false, true]) func aConfirmedStatementExplainsItsRefund(isFromList: Bool) async throws {
        try await TreasurerScene.run { scene in
            let lines = ["2031-03-02,Margaret Okafor,,100.00,,100.00", "2031-03-04,Margaret Okafor,,,30.00,70.00"]
            if isFromList {
                try await Self.importRefundedGift(of: "Margaret Okafor", in: scene)
            } else {
                try await scene.cheque(10_000, on: "2031-03-02", method: "transfer")
                var table = try await scene.bankTable(with: [lines[0]])
                try await table.decideFirst(as: "Recorded")
            }

            let upload = try await scene.previewStatement(lines)
            try await scene.json(.patch, upload, #"{"bank": true, "acceptProposals": true}"#)
            try await scene.confirmStatement(upload, #""answers": [{"line": 3, "answer": "deduct"}]"#)
            try await expectEqual(scene.validGifts(), [NetGift(donor: "Margaret Okafor", amount: 7_000)])
            try await expect(scene.bankTable().isReconciled)
        }
    }

    @Test func aPaymentAfterARefundIsANewGift() async throws {
        try await TreasurerScene.run { scene in
            try await scene.cheque(10_000, on: "2031-03-02", method: "transfer")
            var table = try await scene.bankTable(with: ["2031-03-04,Margaret Okafor,,,100.00,0.00"])
            try await table.decideFirst(as: "Refund of")
            try await scene.confirmStatement(scene.previewStatement(["2031-03-05,Margaret Okafor,,100.00,,100.00"]))
            try await expectEqual(scene.validGifts().map(\.amount), [0, 10_000])
        }
    }

    @Test func aDistantRecordMatchesAndAMistypedOneRemains() async throws {
        try await TreasurerScene.run { scene in
            try await scene.recordTransfer(4_000, from: "Ada Alder", on: "2031-02-24")
            let wrong = try await scene.recordTransfer(52_000, from: "Tom Shaw").gift
            var table = try await scene.bankTable(with: [
                "2031-03-02,Ada Alder,,40.00,,40.00", "2031-03-06,Tom Shaw,,250.00,,290.00",
            ])
            try await table.confirm()
            expectEqual(table.rows.count, 1)
            expectEqual(table.unexplained.count, 1)
            try await table.decideFirst(as: "Recorded")
            table.page.text.expect(has: "correct it first")
            try await scene.create(scene.uri + "/offline-payments/\(wrong)/correct", #"{"amount": 25000}"#)
            try await table.reload()
            try await table.confirm()
            expect(table.isReconciled)
            try await scene.void(wrong)
            try await table.reload()
            expectEqual(table.outdated.count, 1)
        }
    }

    @Test(arguments: [false, true])
    func chequesThatAreListedSinglyReachTheBankOnce(isDeposited: Bool) async throws {
        try await TreasurerScene.run { scene in
            let cheques = try await [scene.cheque(10_000, on: "2031-02-20"), scene.cheque(20_000, on: "2031-02-20")]
            if isDeposited { _ = try await scene.deposit(cheques, on: "2031-03-04") }
            var table = try await scene.bankTable(with: [
                "2031-03-04,CHEQUE,No. 10000,100.00,,100.00", "2031-03-04,CHEQUE,No. 20000,200.00,,300.00",
            ])
            try await table.confirm()
            expect(table.isReconciled)
            try await expectEqual(scene.bankBalance(), 30_000)
        }
    }

    @Test func twoLinesCannotTakeOneMovement() async throws {
        try await TreasurerScene.run { scene in
            try await scene.recordTransfer(4_000, from: "Ada Alder")
            var table = try await scene.bankTable(with: [
                "2031-03-05,Ada Alder,,40.00,,40.00", "2031-03-06,Ada Alder,,40.00,,80.00",
            ])
            expectEqual(table.rows.map(\.decision), ["", ""])
            for row in table.rows { try table.choose("Recorded", for: row) }
            try await table.confirm()
            expectEqual(table.page.status, 422)
            expectEqual(table.rows.count, 1)
        }
    }

    @Test func aRepeatedFormSucceedsAndAColleaguesOtherDecisionIsRefused() async throws {
        try await TreasurerScene.run { scene in
            let shown = try await scene.bankTable(with: ["2031-03-05,Ada Alder,,40.00,,40.00"])
            for (decision, status) in [("A new gift", 200), ("A new gift", 200), ("Not for", 422)] {
                var table = shown
                try await table.decideFirst(as: decision)
                expectEqual(table.page.status, status)
            }
            try await expectEqual(scene.validGifts(), [NetGift(donor: "Ada Alder", amount: 4_000)])
        }
    }

    @Test func eachMovementOfAFileIsBookedAndUndone() async throws {
        try await TreasurerScene.run { scene in
            for amount in [3_000, 20_000] { try await scene.cheque(amount, on: "2031-02-02") }
            let before = try await scene.validGifts()
            let rows = [
                "2031-02-04,COUNTER CREDIT,,230.00,,230.00", "2031-02-05,Tom Shaw,,60.00,,290.00",
                "2031-03-03,UNPAID CHEQUE,No. 20000,,200.00,90.00", "2031-03-04,Tom Shaw,,,60.00,30.00",
            ]
            var table = try await scene.bankTable(with: rows)
            try await table.decideFirst(as: "Deposit of")
            try await table.decideFirst(as: "A new gift")
            try await expectEqual(scene.bankBalance(), 9_000)
            try table.choose("Refund of", for: require(table.rows.last))
            try await table.confirm()
            expect(table.isReconciled)
            try await expectEqual(scene.bankBalance(), 3_000)

            let again = try await scene.previewStatement(rows)
            try await scene.expectNoEffect(of: again)
            try await scene.undoStatement(again)
            try await expectEqual(scene.undoStatement(scene.firstImport()), [])
            try await expectEqual(scene.bankBalance(), 0)
            try await expectEqual(scene.validGifts(), before)
            try await expectEqual(scene.bankTable(with: rows).rows.count, 4)
        }
    }

    @Test(arguments: ["Ada Alder,", "Rita Vance,Hall hire inv 1"])
    func anotherPayerIsOfferedTheInvoiceWithoutPreselection(text: String) async throws {
        try await TreasurerScene.run { scene in
            let order = try await scene.invoiceTable(to: "Ben Alder")
            var table = try await scene.bankTable(with: ["2031-03-10,\(text),2500.00,,2500.00"])
            expectEqual(table.rows.map(\.decision), [""])
            try await table.decideFirst(as: "Pays")
            try await expectEqual(scene.json(.get, "/v1/reservations/\(order)/sale")["due"]["amount"].int, 0)
        }
    }

    @Test func oneTransferPaysTwoInvoicesUntilItIsReopened() async throws {
        try await TreasurerScene.run { scene in
            for name in ["Ada Alder", "Ben Birch"] { try await scene.invoiceTable(to: name) }
            var table = try await scene.bankTable(with: ["2031-03-10,Acme Ltd,INV-000001 INV-000002,5000.00,,5000.00"])
            try await table.confirm()
            expect(table.isReconciled)
            try await expectEqual(scene.bankBalance(), 500_000)
            for _ in 1...2 {
                try await scene.json(.put, scene.firstImport() + "/decisions/2", #"{"decision": "open"}"#)
            }
            try await expectEqual(scene.bankBalance(), 0)
            try await expectEqual(scene.bankTable().rows.map(\.decision), [""])
        }
    }

    @Test func aPayoutIsMatchedByItsReference() async throws {
        try await TreasurerScene.run { scene in
            try await scene.give(20_000)
            try await scene.payOut(15_000, reference: "PO-4711")
            var table = try await scene.bankTable(with: ["2031-03-10,Gala,PO-4711,150.00,,150.00"])
            expectEqual(table.unexplained.count, 1)
            try await table.confirm()
            expect(table.isReconciled)
        }
    }

    @Test func aStripePayoutIsMatchedByItsName() async throws {
        try await TreasurerScene.run { scene in
            try await scene.ownSite()
            try await scene.give(10_000)
            _ = try scene.runPayoutSchedule()
            try await scene.reconcile()
            var table = try await scene.bankTable(with: ["2031-03-10,STRIPE PAYMENTS UK LTD,RIVER HOMES,99.00,,99.00"])
            expectEqual(table.unexplained.count, 1)
            try await table.confirm()
            expect(table.isReconciled)
            try await expectEqual(scene.bankBalance(), 9_900)
        }
    }

    @Test func linesPayAClaimAndAnOrderWithALink() async throws {
        try await GiftAidScene.run { scene, world in
            try await scene.declare(scene.cheque(120_00).donor)
            try await scene.claim()
            let event = "/v1/events/\(scene.event)"
            let type = try await world.create(event + "/ticket-types", #"{"name": "Seat", "price": 8000}"#)
            let body =
                #"{"ticketTypeId": "\#(type)", "name": "Ben Birch", "email": "ben@example.org", "payment": "link"}"#
            _ = try await world.create(event + "/staff-orders", body)
            var table = try await BankTable(world.browser(world.owner), organization: world.organization)
            try await table.upload(
                "Date,Name,Amount\n2026-06-10,HMRC CHARITIES,30.00\n2026-06-10,Ben Birch,80.00",
                to: scene.event
            )
            try await table.confirm()
            expect(table.isReconciled)
            let accounts = try await world.get(world.uri + "/books").json["accounts"].elements
            expectEqual(accounts.first { $0["account"].string == "bank" }?["closing"].int, 110_00)
        }
    }
}

extension BankTable {
    fileprivate var isReconciled: Bool { rows.isEmpty && unexplained.isEmpty && outdated.isEmpty }
}

extension TreasurerScene {
    @discardableResult fileprivate func invoiceTable(to name: String) async throws -> String {
        let type = try await create("/v1/events/\(event)/ticket-types", #"{"name": "For \#(name)", "price": 250000}"#)
        let body = #"{"ticketTypeId": "\#(type)", "name": "\#(name)", "payment": "invoice", "address": "1 Works Road"}"#
        return try await create("/v1/events/\(event)/staff-orders", body)
    }

    fileprivate func bankBalance() async throws -> Int {
        let accounts = try await get("/books?from=2031-01-01&to=2031-12-31").json["accounts"].elements
        return accounts.first { $0["account"].string == "bank" }?["closing"].int ?? 0
    }

    fileprivate func firstImport() async throws -> String {
        try await "/v1/imports/" + (items("/imports").last?["id"].string ?? "")
    }
}
