import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct MeetingOwnerTests {
    @Test func everyOpenEventCanBeChosen() async throws {
        try await MailScene().test { client in
            let ada = try await client.user("ada")
            for number in 1...21 {
                let body = #"{"name": "Fair \#(number).", "currency": "USD"}"#
                try await expectEqual(client.send(.post, "/v1/events", as: ada, body: body).status, 201)
            }
            let browser = try await Browser(client.client, as: ada)
            let form = try await browser.open("/meetings/new").html
            expectAll(1...21) { form.contains("Myself: Fair \($0).") }
        }
    }
}
