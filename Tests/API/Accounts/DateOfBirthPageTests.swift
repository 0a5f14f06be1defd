import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct DateOfBirthPageTests {
    @Test func theSettingsSetKeepAndRemoveADateOfBirth() async throws {
        try await CharityScene.run { scene in
            let browser = try await scene.browser(scene.owner)
            let steps: [(typed: String?, status: Int, stored: String?)] = [
                ("2999-01-01", 422, nil), ("1899-12-31", 422, nil), ("1981-02-29", 422, nil),
                ("1980-02-29", 200, "1980-02-29"), (nil, 200, "1980-02-29"), ("", 200, nil),
            ]
            var form = try await browser.open("/me/settings").form()
            for step in steps {
                form.fields["dateOfBirth"] = step.typed
                let page = try await browser.send(form)
                form = try page.form()
                expectEqual(page.status, step.status)
                expectEqual(form.fields["dateOfBirth"], step.typed ?? step.stored)
                try await expectEqual(scene.get("/v1/users/me").json["dateOfBirth"].string, step.stored)
            }
        }
    }
}
