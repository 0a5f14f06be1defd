import Domain
import DomainHarness
import Foundation
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import APISiteServices
@testable import APITestSupport

/// What the random year of ``CharityYearTests`` lacks: an own site, printed totals, history and older nodes.
@Suite struct DefaultReportTests {
    @Test func theStatementOfAnOwnSiteHasChequesAndTheGatewaysPayouts() async throws {
        try await TreasurerScene.run { scene in
            try await scene.ownSite()
            try await scene.cheque(500, on: "2031-01-20")
            try await scene.cheque(4_000, on: "2031-02-28")
            try await expectEqual(scene.deposit([scene.cheque(76_000)]).status, 201)
            try await scene.give(10_000)
            _ = try scene.runPayoutSchedule()
            try await scene.reconcile()

            let march = #", "from": "2031-03-01T05:00:00Z""#
            try await expectEqual(
                scene.report("statement", "csv", march).columns("kind", "asset", "amount"),
                [
                    ["gift", "undeposited", "760.00"], ["deposit", "undeposited", "-760.00"],
                    ["deposit", "bank", "760.00"], ["payout", "online", "-99.00"], ["payout", "bank", "99.00"],
                    ["gift", "online", "100.00"], ["fee", "online", "-1.00"],
                ]
            )
            try await scene.printed("statement", march).expect(
                has: "Total amount: 859.00 USD",
                "Online: opening balance 0; change 0; closing balance 0",
                "Cheques and cash in hand: opening balance 45.00 USD; change 0; closing balance 45.00 USD",
                "Your bank: change 859.00 USD"
            )
        }
    }

    @Test func donationsHaveHistoryAndTotalsByCause() async throws {
        try await TreasurerScene.run { scene in
            try await scene.refund(300, of: scene.give(10_000))
            try await scene.cheque(2_000, to: scene.cause("Wells"))
            let old = try await scene.cheque(700, on: "2029-06-01")
            try await scene.create(
                scene.uri + "/offline-payments/\(old)/refunds",
                #"{"amount": 100, "date": "2031-03-02"}"#
            )
            try await scene.put("/books/first-day", #"{"firstDay": "2031-01-01"}"#)
            try await scene.runDelayedJobs()
            try await expectEqual(
                scene.report("donations", "csv").columns("kind", "net"),
                [
                    ["gift", "7.00"], ["refund", "-1.00"], ["gift", "20.00"], ["gift", "100.00"], ["refund", "-3.00"],
                ]
            )
            try await scene.printed("donations").expect(
                has: "Total net: 123.00 USD",
                "Roofs: amount 107.00 USD; returned 4.00 USD; net 103.00 USD",
                "Wells: amount 20.00 USD; returned 0; net 20.00 USD"
            )
        }
    }

    @Test func belowLevel9AReportUsesTheTablesThatEveryNodeKnows() async throws {
        try await TreasurerScene.run { scene in
            scene.server.backend.level = 8
            defer { scene.server.backend.level = 9 }
            for report in [DefaultReport.donations, .sales, .refunds] {
                let body = #"{"organizationId": "\#(scene.organization)", "report": "\#(report)", "format": "csv"}"#
                try await expectContains(scene.post("/v1/reports", body).json["query"].plain, "from all_\(report)")
            }
            let request = #""organizationId": "\#(scene.organization)", "format": "csv""#
            let orders = try await scene.post("/v1/reports", #"{\#(request), "report": "orders"}"#)
            expectContains(orders.json["query"].plain, "from orders")
            for table in ["books", "order_movements"] {
                let own = #"{\#(request), "query": "select id from \#(table)"}"#
                try await expectEqual(scene.post("/v1/reports", own).code, "upgrade-not-finished")
            }
        }
    }
}

extension TreasurerScene {
    fileprivate func report(_ name: String, _ format: String, _ more: String = "") async throws -> APIResponse {
        let body = #"{"organizationId": "\#(organization)", "report": "\#(name)", "format": "\#(format)"\#(more)}"#
        return try await client.send(.get, "/v1/reports/\(create("/v1/reports", body))/file", as: tess)
    }

    fileprivate func printed(_ name: String, _ more: String = "") async throws -> String {
        try await StatementScene.text(ofPDF: Data(report(name, "pdf", more).bytes))
    }
}
