import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

/// Covers the writes that take access away only with some bodies. ``EssentialWrites`` has the others.
@Suite struct FullDiskAccessTests {
    @Test func anOwnerTakesAccessAwayButGrantsNone() async throws {
        try await StaffScene.run { scene in
            var olga = try await scene.client.user("olga")
            let ben = try await scene.client.user("ben")
            try await scene.enroll(olga)
            let path = "/organizations/" + (try await scene.must(#"POST /organizations {"name": "Water"}"#, as: olga))
            let member = "\(path)/members/\(ben.id)"
            try await scene.must(#"PUT \#(member) {"role": "owner"}"#, as: olga)
            try await scene.must("POST /users/me/calendar", as: olga)
            scene.wait(minutes: 15)
            scene.site.server.backend.fillDiskToReserve()

            try await expectEqual(scene.client.refresh(olga.refreshToken).status, 201)
            olga = try await scene.signIn(olga).user
            try await scene.must(#"PUT \#(member) {"role": "member"}"#, as: olga)
            try await expectEqual(scene.send(#"PUT \#(member) {"role": "owner"}"#, as: olga).code, "disk-full")
            try await scene.must("DELETE \(member)", as: olga)
            try await scene.must(#"PUT \#(path)/second-factor {"required": true}"#, as: olga)
            try await scene.must("POST /users/me/calendar", as: olga)
            try await expectEqual(scene.send("POST /users/me/calendar", as: ben).code, "disk-full")
            try await scene.must(#"POST /api-keys {"name": "backup", "scopes": ["backup"]}"#)
        }
    }

    @Test func aWebhookAndAScheduleCanBeStoppedButNotResumed() async throws {
        try await StaffScene.run { scene in
            let client = scene.client
            let olga = try await scene.client.user("olga")
            let id = try await scene.must(#"POST /organizations {"name": "Water"}"#, as: olga)
            let url = #"{"url": "https://example.org/hook"}"#
            let webhook = try await scene.must("POST /organizations/\(id)/webhooks \(url)", as: olga)
            let weekly = """
                {"organizationId": "\(id)", "report": "sales", "format": "csv", "timeZone": "UTC", "period": "week",
                 "start": "2040-01-02T08:00", "recurrence": "FREQ=WEEKLY", "recipients": ["\(olga.id)"]}
                """
            let schedule = try await scene.must("POST /report-schedules \(weekly)", as: olga)
            scene.site.server.backend.fillDiskToReserve()

            for (path, stopped) in [("webhooks/\(webhook)", "disabled"), ("report-schedules/\(schedule)", "paused")] {
                for (status, expected) in [(stopped, 200), ("active", 503)] {
                    var headers: HTTPFields = [.authorization: olga.authorization]
                    headers[.ifMatch] = try await client.send(.get, "/v1/" + path, as: olga).headers[.eTag]
                    let response = try await client.send(
                        .patch,
                        "/v1/" + path,
                        headers,
                        body: #"{"status": "\#(status)"}"#
                    )
                    expectEqual(response.status, expected, "\(response.text)")
                }
            }
        }
    }

    @Test func aSessionThatCannotBeExtendedStillWorks() async throws {
        try await StaffScene.run { scene in
            let olga = try await scene.client.user("olga")
            let browser = try await scene.signIn(olga).browser
            try await scene.site.advance(seconds: 2 * 86_400)
            scene.site.server.backend.fillDiskToReserve()
            let page = try await browser.open("/me/password")
            expectEqual(page.status, 200)
            expectEqual(page.address, "/me/password")
        }
    }
}
