import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIAccounts
@testable import APIRequestHandling
@testable import APITestSupport

@Suite struct SecondFactorTests {
    private static let path = "/v1/users/me/second-factor"

    private static func enroll(
        _ user: TestUser,
        _ site: MailScene,
        _ client: TestServer.Client
    ) async throws -> (secret: String, recoveryCodes: [String]) {
        let secret = try require(
            try await client.post(path, strings: ["password": user.password], as: user).json["secret"].string
        )
        let active = try await client.post(path + "/activate", strings: ["code": site.server.code(secret)], as: user)
        return (secret, try require(active.json["recoveryCodes"].array, "\(active.text)").compactMap(\.string))
    }

    private static func login(_ user: TestUser, _ code: String, _ client: TestServer.Client) async throws -> APIResponse
    {
        try await client.post(
            "/v1/sessions",
            strings: ["username": user.username, "password": user.password, "code": code]
        )
    }

    /// RFC 6238, appendix B, cut to six digits.
    @Test(
        arguments: [
            (59, "287082"), (1_111_111_109, "081804"), (1_111_111_111, "050471"), (1_234_567_890, "005924"),
            (2_000_000_000, "279037"), (20_000_000_000, "353130"),
        ] as [(UInt64, String)]
    )
    func codesMatchTheRFC(seconds: UInt64, code: String) {
        let step = TOTP.step(at: Instant(milliseconds: seconds * 1_000))
        expectEqual(TOTP.system.code(Array("12345678901234567890".utf8), step: step), code)
    }

    @Test func theKeyURIEncodesItsParts() throws {
        expectEqual(["f", "foob", "foobar"].map { TOTP.base32(Array($0.utf8)) }, ["MY", "MZXW6YQ", "MZXW6YTBOI"])
        let setup = TOTPSetup(secret: Array("fooba".utf8), issuer: "Gö: &", username: try require(Username("a+b@c")))
        expectEqual(setup.uri, "otpauth://totp/G%C3%B6%20%26:a%2Bb%40c?secret=MZXW6YTB&issuer=G%C3%B6%20%26")
    }

    @Test func addingAndRemovingNeedThePassword() async throws {
        let site = try await MailScene()
        try await site.test { client async throws in
            let ada = try await client.user("ada")
            try await expectEqual(
                client.post(Self.path, strings: ["password": "wrong"], as: ada).code,
                "wrong-password"
            )
            let begun = try await client.post(Self.path, strings: ["password": ada.password], as: ada)
            let other = try await client.again("ada", id: ada.id)
            let code = try await site.server.code(begun.json["secret"].string ?? "")
            try await expectEqual(
                client.post(Self.path + "/activate", strings: ["code": code], as: other).code,
                "no-second-factor"
            )
            try await expectEqual(client.post(Self.path + "/activate", strings: ["code": "1"], as: ada).status, 422)

            _ = try await Self.enroll(ada, site, client)
            try await expectEqual(client.send(.get, Self.path, as: other).status, 401)
            try await expectEqual(client.login("ada", ada.password).code, "code-required")
            try await expectEqual(client.login("ada", "wrong").code, "unauthenticated")
            try await expectEqual(
                client.post(Self.path, strings: ["password": ada.password], as: ada).code,
                "second-factor-exists"
            )
            try await expectEqual(
                client.post(Self.path + "/remove", strings: ["password": "wrong"], as: ada).status,
                403
            )
            try await expectEqual(
                client.post(Self.path + "/remove", strings: ["password": ada.password], as: ada).status,
                204
            )
            try await expectEqual(client.login("ada", ada.password).status, 201)
            let kinds = try await site.mails(to: "ada@example.org").compactMap(\.kind)
            expectEqual(kinds.sorted(), ["second-factor-added", "second-factor-removed", "welcome"])
        }
    }

    @Test func eachCodeWorksOnceAndOnlyNearItsTime() async throws {
        let site = try await MailScene()
        try await site.test { client async throws in
            let ada = try await client.user("ada")
            let (secret, recoveryCodes) = try await Self.enroll(ada, site, client)
            try await expectEqual(Self.login(ada, site.server.code(secret), client).code, "wrong-code")
            try await site.advance(seconds: 30)
            let stale = try await site.server.code(secret)
            try await site.advance(seconds: 30)
            let previous = try await site.server.code(secret)
            try await site.advance(seconds: 30)
            try await expectEqual(Self.login(ada, stale, client).status, 401)
            try await expectEqual(Self.login(ada, previous.prefix(3) + " " + previous.suffix(3), client).status, 201)
            try await expectEqual(Self.login(ada, previous, client).status, 401)

            try await expectEqual(
                Self.login(ada, recoveryCodes[0].replacing("O", with: "0").lowercased(), client).status,
                201
            )
            try await expectEqual(Self.login(ada, recoveryCodes[0], client).status, 401)
            try await expectEqual(client.send(.get, Self.path, as: ada).json["recoveryCodesLeft"].int, 9)
            let fresh = try await client.post(
                Self.path + "/recovery-codes",
                strings: ["password": ada.password],
                as: ada
            )
            try await expectEqual(Self.login(ada, recoveryCodes[1], client).status, 401)
            try await expectEqual(
                Self.login(ada, fresh.json["recoveryCodes"].array?.first?.string ?? "", client).status,
                201
            )
        }
    }

    @Test func wrongCodesDelayTheAppButNotRecoveryCodes() async throws {
        let site = try await MailScene()
        try await site.test { client async throws in
            let ada = try await client.user("ada")
            let (secret, recoveryCodes) = try await Self.enroll(ada, site, client)
            try await site.advance(seconds: 30)
            for _ in 0..<5 { try await expectEqual(Self.login(ada, "wrong", client).status, 401) }
            try await expectEqual(Self.login(ada, site.server.code(secret), client).status, 429)
            try await site.advance(seconds: 31)
            try await expectEqual(Self.login(ada, "wrong", client).status, 401)
            try await site.advance(seconds: 31)
            try await expectEqual(Self.login(ada, site.server.code(secret), client).status, 429)
            try await expectEqual(Self.login(ada, recoveryCodes[0], client).status, 201)
            try await expectEqual(Self.login(ada, site.server.code(secret), client).status, 201)
        }
    }

    @Test func neitherAResetNorAnUndoLinkSkipsIt() async throws {
        let site = try await MailScene()
        try await site.test { client async throws in
            let ada = try await client.user("ada")
            _ = try await Self.enroll(ada, site, client)
            try await client.patchCurrent("/v1/users/me", #"{"email": "king@example.org"}"#, as: ada)
            let undo = try await site.token("email-changed", to: "ada@example.org")
            try await expectEqual(client.post("/v1/email-changes/undo", strings: ["token": undo]).status, 204)
            _ = try await client.post("/v1/password-resets", strings: ["username": "ada"])
            let reset = [
                "token": try await site.token("password-reset", to: "ada@example.org"), "password": "a new one, too",
            ]
            try await expectEqual(client.post("/v1/password-resets/complete", strings: reset).status, 204)
            try await expectEqual(client.login("ada", "a new one, too").code, "code-required")
        }
    }

    @Test func onALiveSiteTheAdminRoleAppliesOnlyWithIt() async throws {
        let site = try await MailScene.live()
        try await site.test { client async throws in
            func listUsers(_ session: APIResponse) async throws -> Int {
                let token = try require(session.json["accessToken"].string)
                return try await client.send(.get, "/v1/users", [.authorization: "Bearer \(token)"]).status
            }
            let id = try await client.user("ada").id
            let tag = try await client.send(.get, "/v1/users/\(id)").headers[.eTag] ?? ""
            try await expectEqual(
                client.send(.put, "/v1/users/\(id)/roles", [.ifMatch: tag], body: #"{"roles": ["admin"]}"#)
                    .status,
                200
            )
            let limited = try await client.login("ada", "password of ada")
            expect(limited.json["secondFactorNeeded"].isJSONTrue)
            try await expectEqual(listUsers(limited), 403)
            try await expectEqual(listUsers(client.refresh(limited.json["refreshToken"].string ?? "")), 403)

            let ada = try await client.again("ada", id: id)
            let (_, recoveryCodes) = try await Self.enroll(ada, site, client)
            let refreshed = try await client.refresh(ada.refreshToken)
            try await expectEqual(listUsers(refreshed), 200)
            let full = try await Self.login(ada, recoveryCodes[0], client)
            try await expectEqual(listUsers(full), 200)
            let own: HTTPFields = [.authorization: "Bearer \(full.json["accessToken"].string ?? "")"]
            try await expectEqual(client.send(.delete, "/v1/users/\(id)/second-factor", own).code, "own-role")

            try await expectEqual(
                client.post(Self.path + "/remove", strings: ["password": ada.password], as: ada).status,
                204
            )
            try await expectEqual(listUsers(full), 401)
            try await expectEqual(listUsers(client.refresh(full.json["refreshToken"].string ?? "")), 403)
        }
    }

    @Test func onALiveSiteOnlyASessionThatPassedItApprovesAPayout() async throws {
        let site = try await MailScene.live()
        try await site.test { client async throws in
            let olga = try await client.user("olga")
            func create(_ uri: String, _ body: String) async throws -> String {
                let answer = try await client.send(
                    .post,
                    uri,
                    [.authorization: olga.authorization, .idempotencyKey: uri],
                    body: body
                )
                return try require(answer.json["id"].string, "\(answer.text)")
            }
            let event = try await create("/v1/events", #"{"name": "A", "currency": "USD"}"#)
            _ = try await create("/v1/wallet/top-ups", #"{"amount": 10, "currency": "USD", "source": "tok_ok"}"#)
            let gift = #"{"allocations": [{"eventId": "\#(event)", "amount": 1}], "currency": "USD", "#
            _ = try await create("/v1/donations", gift + #""source": {"type": "wallet"}}"#)
            let payout = try await create(
                "/v1/events/\(event)/payouts",
                #"{"from": "gifts", "amount": 1, "bankAccount": "A"}"#
            )
            func approve(_ token: String) async throws -> APIResponse {
                try await client.send(
                    .post,
                    "/v1/payouts/\(payout)/approve",
                    [.authorization: "Bearer \(token)"],
                    body: "{}"
                )
            }
            try await expectEqual(approve(client.token).code, "second-factor-needed")

            let id = try await client.user("ada").id
            let tag = try await client.send(.get, "/v1/users/\(id)").headers[.eTag] ?? ""
            _ = try await client.send(.put, "/v1/users/\(id)/roles", [.ifMatch: tag], body: #"{"roles": ["admin"]}"#)
            site.server.backend.advance(by: .days(1))
            let ada = try await client.again("ada", id: id)
            let limited = try require(await site.server.tokens.caller(ada.accessToken))
            // As issued before the ledger was live.
            let earlier = Caller(id: id, roles: .admin, session: limited.session, epoch: limited.epoch)
            try await expectEqual(
                approve(site.server.tokens.issue(to: earlier, seconds: 600)).code,
                "second-factor-needed"
            )
            _ = try await Self.enroll(ada, site, client)
            try await expectEqual(
                approve(client.refresh(ada.refreshToken).json["accessToken"].string ?? "").status,
                200
            )
        }
    }

    @Test func anOperatorHelpsAUserWhoLostIt() async throws {
        let site = try await MailScene()
        try await site.test { client async throws in
            let ada = try await client.user("ada")
            _ = try await Self.enroll(ada, site, client)
            let path = "/v1/users/\(ada.id)/second-factor"
            expect(try await client.send(.get, path).json["active"].isJSONTrue)
            for _ in 0..<2 { try await expectEqual(client.send(.delete, path).status, 204) }
            try await expectEqual(client.send(.get, Self.path, as: ada).status, 401)
            try await expectEqual(client.login("ada", ada.password).status, 201)
            try await expectEqual(site.mails(to: "ada@example.org", "second-factor-removed").count, 1)
        }
    }
}
