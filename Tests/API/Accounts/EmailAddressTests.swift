import Domain
import HTTPTypes
import KVStore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport
@testable import DomainAccounts

@Suite struct EmailAddressTests {
    /// Each address, and words of the rule that it violates.
    private static let malformed = [
        ("a,b@example.org", "only letters"), ("mailto:a@example.org", "only letters"),
        ("<a@example.org", "only letters"), ("a(b)@example.org", "only letters"), ("a;b@example.org", "only letters"),
        ("a,\u{301}b@example.org", "only letters"), ("a@\u{301}b@example.org", "only letters"),
        ("a..b@example.org", "repeated dot"), (".a@example.org", "leading"), ("a.@example.org", "trailing"),
        ("a\u{200B}b@example.org", "invisible"), ("a@example.org\u{202C}", "invisible"),
    ]

    private static func signUp(_ email: String, _ client: TestServer.Client) async throws -> APIResponse {
        let body = #"{"username": "eva", "password": "password of eva", "name": "Eva", "email": "\#(email)"}"#
        return try await client.send(.post, "/v1/users", [.authorization: ""], body: body)
    }

    private static func update(
        _ body: String,
        as user: TestUser,
        _ client: TestServer.Client
    ) async throws -> APIResponse {
        let tag = try await client.send(.get, "/v1/users/me", as: user).headers[.eTag]
        return try await client.send(.patch, "/v1/users/me", as: user, ifMatch: tag, body: body)
    }

    @Test func theAPIRejectsMalformedAddressesAndNamesTheRule() async throws {
        try await TestServer().test { client async throws in
            let user = try await client.user("ada")
            for (email, rule) in Self.malformed {
                let created = try await Self.signUp(email, client)
                let updated = try await Self.update(#"{"email": "\#(email)"}"#, as: user, client)
                for answer in [created, updated] {
                    let error = try require(answer.json["errors"].array?.first, "\(email): \(answer.text)")
                    expectEqual(answer.status, 422)
                    expectEqual(error["pointer"].string, "/email")
                    expectEqual(error["code"].string, "no-address")
                    expectEqual(error["detail"].string?.contains(rule), true, "\(email): \(answer.text)")
                }
            }
        }
    }

    @Test func thePagesRejectMalformedAddressesAndSaveNothing() async throws {
        try await TestServer().browse { browser async throws in
            let signUp = try await browser.open("/sign-up").form()
            for (email, rule) in Self.malformed {
                let fields = ["name": "Eva", "email": email, "username": "eva", "password": "password of eva"]
                let page = try await browser.send(signUp, fields)
                expectEqual(page.status, 422, "\(email): \(page.text)")
                expectContains(page.text, rule, "\(email): \(page.text)")
            }
            try await browser.signUp("ada")
            let settings = try await browser.open("/me/settings").form()
            for (email, rule) in Self.malformed {
                let page = try await browser.send(settings, ["email": email, "language": "de"])
                expectEqual(page.status, 422, "\(email): \(page.text)")
                expectContains(page.text, rule, "\(email): \(page.text)")
            }
            let after = try await browser.open("/me/settings").form()
            expectEqual(after.fields["email"], "ada@example.org")
            expectEqual(after.fields["language"], "en")
        }
    }

    @Test(arguments: [
        "ADA@Example.org", "a.b+c@example.org", "o'neil@example.org", "ada@bücher.example", "jörg@example.org",
        "用户@例子.example", "!#$%&'*+-/=?^_`{|}~@example.org",
    ])
    func ordinaryAddressesAreAcceptedWithSpacesAround(email: String) async throws {
        try await TestServer().test { client async throws in
            try await expectEqual(Self.signUp(" \(email) ", client).json["email"].string, email)
            let user = try await client.user("ada")
            let updated = try await Self.update(#"{"email": " \#(email) "}"#, as: user, client)
            expectEqual(updated.json["email"].string, email)
        }
    }

    @Test func aStoredMalformedAddressStaysUsableUntilItIsChanged() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let user = try await client.user("ada")
            let id = try require(UserID(user.id))
            var record = try await server.users.accounts.user(id).record
            record.profile.email = "a..b@example.org"
            _ = try await server.platform.services.database.transact { [record] in
                $0.put(record.encoded, at: DomainKey.user(id).bytes)
            }

            let renamed = try await Self.update(#"{"name": "Ada L."}"#, as: user, client)
            expectEqual(renamed.status, 200)
            expectEqual(renamed.json["email"].string, "a..b@example.org")
            try await expectEqual(Self.update(#"{"email": "a..b@example.org"}"#, as: user, client).status, 200)
            try await expectEqual(Self.update(#"{"email": "a..c@example.org"}"#, as: user, client).status, 422)

            let browser = Browser(client.client)
            let signIn = try await browser.open("/sign-in").form()
            _ = try await browser.send(signIn, ["username": user.username, "password": user.password])
            let settings = try await browser.open("/me/settings")
            // Browsers refuse to submit a form whose `type="email"` field fails their own syntax check.
            expectNotContains(settings.html, "type=\"email\"")
            let saved = try await browser.send(settings.form(), ["location": "Paris"])
            expectContains(saved.text, "Your settings are saved")

            try await expectEqual(Self.update(#"{"email": "a.b@example.org"}"#, as: user, client).status, 200)
            try await expectEqual(Self.update(#"{"email": "a..b@example.org"}"#, as: user, client).status, 422)
        }
    }
}
