import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct EventFormTests {
    @Test(arguments: [
        // The end is in the second of the two hours from 2 to 3 am.
        #""timeZone": "Europe/Berlin", "startsAt": "2031-10-26T00:45:00Z", "endsAt": "2031-10-26T01:50:30Z""#,
        #""startsAt": "2031-06-01T18:00:07Z", "story": "Kept", "suggestedAmounts": [5]"#,
        #""timeZone": "Asia/Tokyo", "description": "", "goal": 1250"#,
    ])
    func anUnchangedFormChangesNothing(members: String) async throws {
        try await TestServer().test { client async throws in
            let olga = try await client.user("olga")
            let browser = try await Browser(client.client, as: olga)
            let body = #"{"name": "Dance", "currency": "KWD", \#(members)}"#
            let id = try require(try await client.send(.post, "/v1/events", as: olga, body: body).json["id"].string)
            let before = try await client.send(.get, "/v1/events/\(id)")
            let form = try await browser.open("/organize/\(id)/edit").form()
            // The script would put the browser's zone into an empty field.
            expectEqual(form.fields["timeZone"]?.isEmpty, false)
            try await expectEqual(browser.send(form).address, "/organize/\(id)")
            try await expectEqual(browser.send(browser.open("/organize/\(id)/story").form()).status, 200)
            try await expectEqual(client.send(.get, "/v1/events/\(id)").headers[.eTag], before.headers[.eTag])
            _ = try await browser.send(form, ["name": "Ball"])
            try await expectEqual(
                client.send(.get, "/v1/events/\(id)").text,
                before.text.replacing("Dance", with: "Ball")
            )
        }
    }

    @Test func ordinaryInputIsAcceptedAndOnlyTheWrongFieldIsMarked() async throws {
        try await TestServer().test { client async throws in
            let browser = Browser(client.client)
            try await browser.signUp("fay")
            let form = try await browser.open("/organize/new").form()
            let typed = [
                "name": "Dance", "currency": "gbp", "goal": "£12.50", "timeZone": "america/new york",
                "startsAt": "2031-11-02T01:45", "endsAt": "2031-11-02T01:15",
            ]
            for (name, text) in [("timeZone", "Mars"), ("currency", "£"), ("startsAt", "soon")] {
                let wrong = try await browser.send(form, typed.merging([name: text]) { $1 })
                expectEqual(wrong.html.matches(of: #/id="(\w+)-error"/#).map { String($0.1) }, [name])
            }
            let id = try await browser.send(form, typed).address.split(separator: "/")[1]
            let event = try await client.send(.get, "/v1/events/\(id)").json
            expectEqual(event["currency"].string, "GBP")
            expectEqual(event["timeZone"].string, "America/New_York")
            expectEqual(event["startsAt"].string?.hasPrefix("2031-11-02T05:45"), true)
            expectEqual(event["endsAt"].string?.hasPrefix("2031-11-02T06:15"), true)
        }
    }
}
