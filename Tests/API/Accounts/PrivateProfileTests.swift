import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

@Suite struct PrivateProfileTests {
    private static let path = "/v1/users/me/private-profile"
    private static let body = #"""
        {"postalAddress": {"street": "1 Zebra Lane\nFlat 2", "city": "Zürich"},
         "lifeEvents": [{"title": "Wedding", "date": "2031-06-01"}, {"title": "Degree", "date": "2004-02-29"}]}
        """#

    @Test func onlyItsUserReadsAPrivateProfile() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let ada = try await client.user("ada")
            let bob = try await client.user("bob")
            let saved = try await client.send(.put, Self.path, as: ada, body: Self.body).json
            expectEqual(saved["lifeEvents"].array?.map { $0["title"].string }, ["Degree", "Wedding"])
            let read = try await client.send(.get, Self.path, as: ada)
            try await expectEqual(client.send(.put, Self.path, as: ada, body: read.text).json, saved)
            try await expectEqual(client.send(.get, "/v1/users/me/export", as: ada).json["privateProfile"], saved)
            try await expectEqual(client.send(.get, Self.path, as: bob).json["postalAddress"], .null)
            expect(try await !client.send(.get, "/v1/users/\(ada.id)").text.contains("Zebra"))
            let refused = try await client.send(
                .put,
                Self.path,
                as: ada,
                body: Self.body.replacing("2004", with: "2005")
            )
            expectEqual(refused.json["errors"].array?.first?["pointer"].string, "/lifeEvents/1/date")
            _ = try await client.send(.put, Self.path, as: ada, body: "{}")
            try await expectEqual(client.send(.get, Self.path, as: ada).json["lifeEvents"], .array([]))
        }
    }

    @Test func thePageAddsAndRemovesLifeEvents() async throws {
        try await TestServer().test { client async throws in
            let ada = try await client.user("ada")
            let browser = Browser(client.client)
            _ = try await client.send(.put, Self.path, as: ada, body: Self.body)
            _ = try await browser.send(
                browser.open("/sign-in").form(),
                ["username": "ada", "password": "password of ada"]
            )
            let form = try await browser.open("/me/private-profile").form("/me/private-profile")
            for typed in [["title3": "Move"], ["city": ""]] {
                try await expectEqual(browser.send(form, typed).status, 422)
            }
            let page = try await browser.send(form, ["title1": "", "title3": "Move", "date3": "2020-01-31"])
            expectContains(page.text, "are saved")
            let saved = try await client.send(.get, Self.path, as: ada).json
            expectEqual(saved["lifeEvents"].array?.map { $0["title"].string }, ["Move", "Wedding"])
            expectEqual(saved["postalAddress"]["street"].string, "1 Zebra Lane\nFlat 2")
        }
    }
}
