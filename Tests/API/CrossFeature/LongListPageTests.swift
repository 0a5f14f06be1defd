import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import APIDispatch
@testable import APISiteServices
@testable import APITestSupport

/// The pages of dispatch and reports, with lists that are longer than one page.
@Suite struct LongListPageTests {
    private func browser(_ name: String, _ api: DispatchScene) async throws -> Browser {
        try await Browser(api.client.client, username: name, password: "password of \(name)")
    }

    @Test func requestFormOffersAllOpenEvents() async throws {
        try await DispatchScene.run { api in
            for number in 1...35 {
                try await api.post("/v1/events", as: api.rita, #"{"name": "Fair \#(number)", "currency": "USD"}"#)
            }
            let page = try await browser("rita", api).open("/helpers/services/\(api.service())?place=47,8")
            expectEqual(page.html.matches(of: /Fair \d+/).count, 35)
        }
    }

    @Test func orderPageShowsAllRefundsAndPosts() async throws {
        try await DispatchScene.run { api in
            let order = try await api.finishedOrder(api.service())
            let id = order.dropFirst("/v1/orders/".count)
            let count = PageRequest.usualLimit + 1
            try await api.post(order + "/cash", as: api.alan, #"{"received": true}"#)
            for number in 1...count {
                try await api.post(order + "/refunds", as: api.mia, #"{"amount": 1, "reason": "Late \#(number)"}"#)
                let text = "Praise \(number) #gala \(id)"
                let post = SocialPost.Content(network: "net", postID: "\(number)", text: text, author: nil, url: nil)
                _ = try await api.server.platform.socialPosts.receive(post)
            }
            let html = try await browser("rita", api).open("/orders/\(id)").html
            expectEqual(html.matches(of: /Late \d+/).count, count)
            expectEqual(html.matches(of: /Praise \d+/).count, count)
        }
    }

    @Test func schedulePageLinksToEarlierReports() async throws {
        try await DispatchScene.run { api in
            let body = """
                {"report": "donations", "format": "csv", "start": "2025-01-01T08:00", "timeZone": "UTC",
                 "recurrence": "FREQ=DAILY", "period": "day"}
                """
            let made = try await api.post("/v1/report-schedules", as: api.mia, body)
            let id = try require(made.json["id"].string, "\(made.text)")
            try await api.runJobs(after: .seconds(12 * 86_400))
            let mia = try await browser("mia", api)
            let first = try await mia.open("/report-schedules/\(id)")
            let link = try require(first.html.firstMatch(of: /href="([^"]*)">More<\/a><\/p>/)?.1)
            let second = try await mia.open(Browser.unescaped(String(link)))
            expectEqual([first, second].map { $0.text.ranges(of: "CSV, scheduled").count }, [10, 2])
        }
    }
}
