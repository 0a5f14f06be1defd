import Domain
import DomainHarness
import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct TaxYearTests {
    @Test func periodsAndTheOverviewFollowTheTaxYear() async throws {
        try await CharityScene.run { scene in
            let profile = #"{"legalName": "River Homes Trust", "address": "1 Quay", "taxYearStart": "04-06"}"#
            try await expectEqual(scene.put("/profile", profile).status, 200)
            try await scene.advance(to: "2031-05-10T12:00:00Z")
            for (day, amount) in [("2030-04-05", 100), ("2030-04-06", 200), ("2031-04-05", 400), ("2031-04-06", 800)] {
                let gift = #"{"eventId": "\#(scene.event)", "amount": \#(amount), "date": "\#(day)", "method": "cash"}"#
                try await scene.create(scene.uri + "/offline-gifts", gift)
            }
            let browser = try await scene.browser(scene.owner)
            let overview = try await browser.open("/dashboards/\(scene.organization)").text
            for part in ["2031/32 2030/31", "6–30 April $8 $2", "1–5 April $4", "Total $8 $6"] {
                expectContains(overview, part)
            }

            let form = try await browser.open("/reports/of/\(scene.organization)").form()
            for (period, days) in [("lastYear", "2030-04-06 to 2031-04-05"), ("thisYear", "2031-04-06 to 2032-04-05")] {
                expectContains(try await browser.send(form, ["period": period]).text, days)
            }

            let yearly = """
                {"organizationId": "\(scene.organization)", "report": "donations", "format": "csv", "period": "year", \
                "start": "2031-05-11T08:00", "recurrence": "FREQ=YEARLY"}
                """
            let schedule = try await scene.create("/v1/report-schedules", yearly)
            try await scene.advance(to: "2031-05-11T08:00:01Z")
            let report = try require(
                try await scene.get("/v1/reports?scheduleId=\(schedule)").json["items"].array?.first
            )
            expectEqual(report["from"].string?.prefix(10), "2030-04-06")
            expectEqual(report["to"].string?.prefix(10), "2031-04-06")
        }
    }
}
