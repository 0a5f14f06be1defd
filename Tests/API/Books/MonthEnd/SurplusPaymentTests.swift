import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

/// A transfer arrives for tickets that a card has paid.
@Suite struct SurplusPaymentTests {
    private static let card = #"{"source": {"type": "card", "token": "tok_ok"}}"#

    private static func afterCardSale(
        _ script: @Sendable (TreasurerScene, _ id: String) async throws -> Void
    ) async throws {
        try await TreasurerScene.run { scene in
            let path = try await scene.reserve(price: 8_000)
            try await scene.json(.put, path + "/billing", #"{"company": "Acme Ltd", "address": "1 Works Road"}"#)
            try await scene.create(path + "/payment", card, as: scene.dora)
            try await script(scene, String(path.dropFirst("/v1/reservations/".count)))
        }
    }

    private static func dueBack(_ scene: TreasurerScene) async throws -> [Int] {
        try await scene.json(.get, "/v1/events/\(scene.event)/offline-sales")["items"].elements
            .compactMap { $0["amountDueBack"].int }
    }

    private static func bank(_ scene: TreasurerScene) async throws -> Int {
        try await scene.get("/books?" + TreasurerScene.march).json["accounts"].elements
            .first { $0["account"].string == "bank" }?["closing"].int ?? 0
    }

    @Test func itIsRecordedAndReturnedWithoutChangingTheSale() async throws {
        try await Self.afterCardSale { scene, id in
            let path = "/v1/reservations/\(id)"
            let browser = try await scene.browser()
            func documents() async throws -> [[UInt8]] {
                try await scene.runDelayedJobs()
                var found: [[UInt8]] = []
                for part in ["/sale", "/receipt", "/invoice"] {
                    found.append(try await scene.client.send(.get, path + part, as: scene.dora).bytes)
                }
                return found
            }
            let before = try await documents()
            let excess = #"{"method": "cheque", "date": "2031-03-09", "amount": 500, "allowExcess": true}"#
            try await expectEqual(scene.post(path + "/offline-payment", excess, as: scene.dora).status, 404)

            let page = "/organize/\(scene.event)/sales/\(id)"
            try await browser.open(page).html.expect(has: page + "/payment")
            try await browser.send(browser.open(page + "/payment").form(), ["method": "transfer"]).text
                .expect(has: "To refund $80.00", "Total $80.00")
            try await scene.create(path + "/offline-payment", excess)
            try await expectEqual(Self.dueBack(scene) + [Self.bank(scene)], [500, 8_000, 8_000])
            try await browser.open(page).text.expect(has: "To refund $85.00")
            try await expectEqual(scene.sum("paid - paidBack", of: "all_sales"), 16_500)
            try await expectEqual(scene.breaches(), [])

            let refund = try await browser.open("/organizations/\(scene.organization)/offline-payments/\(id)/refund")
            _ = try await browser.send(browser.send(refund.form()).form(), ["step": "confirm"])
            try await expectEqual(Self.dueBack(scene) + [Self.bank(scene)], [500, 0, 0])
            try await expectEqual(scene.sum("paid - paidBack", of: "all_sales"), 8_500)
            try await expectEqual(documents(), before)
        }
    }

    @Test func itsBankLineIsBookedAsMoneyToReturn() async throws {
        try await Self.afterCardSale { scene, _ in
            let rows = ["2031-03-10,Acme Ltd,INV-000001,80.00,,80.00"]
            let upload = try await scene.previewStatement(rows)
            try await expectEqual(
                scene.openQuestions(of: upload),
                [OpenQuestion(line: 2, topic: "payment", proposal: nil)]
            )
            try await scene.confirmStatement(upload, #""answers": [{"line": 2, "answer": "overpay"}]"#)
            try await expectEqual(Self.dueBack(scene) + [Self.bank(scene)], [8_000, 8_000])
            try await expectEqual(scene.validGifts(), [])
            try await expectEqual(scene.undoStatement(upload), [])
            try await expectEqual(Self.dueBack(scene) + [Self.bank(scene)], [0, 0])

            var table = try await scene.bankTable(with: rows)
            let row = try require(table.rows.first)
            table.set("decision", of: row, to: row.options.first { $0.text.hasPrefix("Pays") }?.value)
            table.set("rest", of: row, to: "overpayment")
            try await table.confirm()
            // The undone payment is still listed.
            try await expectEqual(Self.dueBack(scene).sorted() + [Self.bank(scene)], [0, 8_000, 8_000])
        }
    }
}

extension TreasurerScene {
    fileprivate func sum(_ value: String, of table: String) async throws -> Int? {
        let body =
            #"{"organizationId": "\#(organization)", "query": "select sum(\#(value)) from \#(table) group by currency"}"#
        return try await json(.post, "/v1/queries", body)["rows"][0][0].int
    }
}
