import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct TaxYearTests {
    @Test func periodsAndTheOverviewFollowTheTaxYear() async throws {
        try await CharityScene.run { scene in
            let profile = #"{"legalName": "River Homes Trust", "address": "1 Quay", "taxYearStart": "04-06"}"#
            try await scene.put("/profile", profile)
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

            let schedules: [(FeatureLevel, day: String, period: [String])] = [
                (8, "2031-05-11", ["2030-01-01", "2031-01-01"]), (9, "2031-05-12", ["2030-04-06", "2031-04-06"]),
            ]
            for (level, day, period) in schedules {
                scene.server.backend.level = level
                let yearly = """
                    {"organizationId": "\(scene.organization)", "report": "donations", "format": "csv", \
                    "period": "year", "start": "\(day)T08:00", "recurrence": "FREQ=YEARLY"}
                    """
                let schedule = try await scene.create("/v1/report-schedules", yearly)
                try await scene.advance(to: day + "T08:00:01Z")
                let reports = try await scene.get("/v1/reports?scheduleId=\(schedule)").json["items"].array
                let report = try require(reports?.first)
                expectEqual(["from", "to"].map { String(report[$0].string?.prefix(10) ?? "") }, period)
            }
        }
    }
}
