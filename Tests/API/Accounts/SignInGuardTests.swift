import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

/// All clients of a test server share one network address.
@Suite struct SignInGuardTests {
    @Test(arguments: [("ada", "password of ada"), ("admin", "secret")])
    func aStrangersFailuresDoNotLockOutAClientThatHasLoggedIn(username: String, password: String) async throws {
        let site = try await MailScene(failuresPerMinute: 8)
        try await site.test { client async throws in
            let ada = try await client.user("ada")
            _ = try await client.user("mallory")
            let foreign = try require(
                try await client.login("mallory", "password of mallory").json["deviceToken"].string
            )
            let own = try require(try await client.login(username, password).json["deviceToken"].string)
            func login(_ password: String, _ token: String) async throws -> Int {
                try await client.post(
                    "/v1/sessions",
                    strings: ["username": username, "password": password, "deviceToken": token]
                ).status
            }
            for _ in 0..<6 { _ = try await login("wrong", foreign) }
            for _ in 0..<6 { _ = try await client.login("id \(ada.id)", "wrong") }
            try await expectEqual(client.login(username, password).status, 429)
            try await expectEqual([login(password, foreign), login(password, own)], [429, 201])

            // The token is no licence to guess.
            for _ in 0..<5 { try await expectEqual(login("wrong", own), 401) }
            try await expectEqual(login("wrong", own), 429)
            let change = #"{"currentPassword": "password of ada", "newPassword": "a new one, too"}"#
            try await expectEqual(client.send(.put, "/v1/users/me/password", as: ada, body: change).status, 204)
        }
    }

    @Test func theAPIRefusesCommonPasswords() async throws {
        let site = try await MailScene()
        try await site.test { client async throws in
            let ada = try await client.user("ada")
            let applicant = ["username": "bob", "password": "Password123", "name": "Bob", "email": "bob@example.org"]
            let signUp = try await client.post("/v1/users", strings: applicant)
            let body = #"{"currentPassword": "password of ada", "newPassword": "iloveyou"}"#
            let change = try await client.send(.put, "/v1/users/me/password", as: ada, body: body)
            _ = try await client.post("/v1/password-resets", strings: ["username": "ada"])
            let token = try await site.token("password-reset", to: "ada@example.org")
            let reset = try await client.post(
                "/v1/password-resets/complete",
                strings: ["token": token, "password": "xxxxxxxxxx"]
            )
            expectEqual([signUp, change, reset].map(\.status), [422, 422, 422])
            let errors = [signUp, change, reset].compactMap { $0.json["errors"].array?.first }
            expectEqual(errors.map { $0["pointer"].string }, ["/password", "/newPassword", "/password"])
            expectAll(errors) { $0["code"].string == "common-password" }
        }
    }
}
