import Domain
import DomainHarness
import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

extension Browser {
    fileprivate func feed(of page: String) async throws -> String {
        String(
            try require(try await open(page).html.firstMatch(of: #/data-feed="([^"]*)"/#)?.1, "\(page) is not live")
        )
    }
}

@Suite struct OrderPageTests {
    /// Expects that a change makes a page load again in each browser that has it open.
    private func expectReload(
        of page: String,
        in browsers: [Browser],
        after change: () async throws -> Void
    ) async throws {
        var feeds: [String] = []
        for browser in browsers { feeds.append(try await browser.feed(of: page)) }
        try await change()
        for (browser, feed) in zip(browsers, feeds) {
            // The feed of an unchanged page would not end.
            try await requireComparison(browser.feed(of: page), !=, feed)
            expect(try await browser.open(feed).html.contains("event: go"))
        }
    }

    @Test func openPagesFollowALatePaymentAndRefundsWithNetFigures() async throws {
        try await DispatchScene.run(sandbox: SandboxWorld()) { api in
            let rita = try await api.browser("rita")
            let alan = try await api.browser("alan")
            let page = try await api.billPage()
            let all = [rita, alan, try await api.browser("mia")]
            try await expectReload(of: page, in: [alan]) { try await api.runJobs(after: .seconds(301)) }
            try await expectReload(of: page, in: all) {
                _ = try await rita.send(rita.open(page + "/card?card=tok_ok").form())
            }
            expect(try await !alan.open(page).text.contains("in cash?"))

            try await expectReload(of: page, in: all) {
                try await api.post("/v1\(page)/refunds", as: api.mia, #"{"amount": 500}"#)
            }
            try await alan.open(page).shows("A refund of $5.00 was granted", "Net paid $10.00", "You earn $8.50")
            try await rita.open("/me/orders").shows("$10.00 Partly refunded")
            try await expectReload(of: page, in: all) { try await api.post("/v1\(page)/refunds", as: api.mia, "{}") }
            try await alan.open(page).shows("You earn $0.00")
            try await rita.open("/me/orders").shows("$0.00 Refunded")
        }
    }

    @Test func aRefundThatWaitsForTheGatewayReadsAsOwed() async throws {
        try await DispatchScene.run(sandbox: SandboxWorld()) { api in
            let page = try await api.billPage()
            let rita = try await api.browser("rita")
            let payment = #"{"source": {"type": "card", "token": "tok_refund_late"}}"#
            try await api.post("/v1\(page)/payment", as: api.rita, payment)
            try await api.post("/v1\(page)/refunds", as: api.mia, "{}")
            try await rita.open(page).shows("Still owed")
            try await rita.open("/me/orders").shows("Refund still owed")
        }
    }

    @Test func aCashRefundSaysWhoReturnsTheMoney() async throws {
        try await DispatchScene.run { api in
            let page = try await api.billPage()
            let alan = try await api.browser("alan")
            try await alan.take("cash-received", on: page).shows("A rating of 1 or 2 goes to the managers")
            try await api.post("/v1\(page)/refunds", as: api.mia, #"{"amount": 500}"#)
            try await alan.open(page).shows("A refund of $5.00 was granted. You return it in cash.")
            try await api.browser("rita").open(page).shows("Name of alan returns it in cash.")
        }
    }

    @Test func theClientCanBeCalledOnlyWhileTheOrderRuns() async throws {
        try await DispatchScene.run { api in
            let rita = try await api.browser("rita")
            let alan = try await api.browser("alan")
            let mia = try await api.browser("mia")
            _ = try await rita.send(rita.open("/me/settings").form(), ["phone": "+49 30 901820"])
            let form = try await rita.open("/helpers/services/\(try await api.service())?place=47,8").form()
            let request = try await rita.send(form).address
            expect(try await !mia.open(request).html.contains("+4930901820"))
            let page = try await alan.take("accept", on: "/associate").address
            for staff in [alan, mia] { expect(try await staff.open(page).html.contains("tel:+4930901820")) }
            try await api.start("/v1" + page)
            _ = try await rita.take("stop", on: page)
            for staff in [alan, mia] { expect(try await !staff.open(page).html.contains("+4930901820")) }
        }
    }

    @Test func anUnservedRequestFollowsItsAssignment() async throws {
        try await DispatchScene.run { api in
            let rita = try await api.browser("rita")
            let request = try await api.request(api.service())
            let page = request.replacing("/v1/dispatch", with: "/helpers")
            try await api.post(api.offer(to: api.alan) + "/decline", as: api.alan)
            try await api.runJobs(after: .seconds(601))
            try await expectReload(of: page, in: [rita]) {
                let body = #"{"associateId": "\#(api.alan.id)"}"#
                _ = try await api.client.send(.put, request + "/assignment", as: api.mia, body: body)
            }
            try await rita.open(page).shows("waiting for their answer")
        }
    }

    @Test func aFormThatWasOpenSaysThatTheServiceIsPaused() async throws {
        try await DispatchScene.run { api in
            let service = try await api.service()
            let rita = try await api.browser("rita")
            let form = try await rita.open("/helpers/services/\(service)?place=47,8").form()
            let path = "\(api.organization)/services/\(service)"
            let version = try await api.get(path, as: api.mia).headers[.eTag]
            _ = try await api.client.send(.patch, path, as: api.mia, ifMatch: version, body: #"{"paused": true}"#)
            let refused = try await rita.send(form)
            refused.shows("This service is paused", "See other services")
            expectEqual(refused.status, 409)
        }
    }
}
