import Domain
import HTTPTypes
import JWTKit
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

@Suite struct UserTests {
    @Test func aNewUserLogsInAndReadsTheirProfile() async throws {
        try await TestServer().test { client async throws in
            let body = """
                {"username": "Amelie", "password": "long enough", "name": "Amélie", "email": "a@example.org",
                 "dateOfBirth": "1990-02-28", "location": "Reno"}
                """
            let made = try await client.send(.post, "/v1/users", [.authorization: ""], body: body)
            expectEqual(made.status, 201)
            let id = try require(made.json["id"].string)
            expectEqual(made.headers[.location], "/v1/users/me")
            expect(!id.isEmpty)
            expectEqual(made.json["username"], .string("Amelie"))
            expectEqual(made.json["roles"], .array([.string("donor")]))
            expectEqual(made.json["password"], .null)
            expectNotContains(made.text, "long enough")
            expectNotContains(made.text, "scrypt")
            let session = try await client.login("amelie", "long enough")
            expectEqual(session.status, 201)
            let token = try require(session.json["accessToken"].string)
            let own = try await client.send(.get, "/v1/users/me", [.authorization: "Bearer \(token)"])
            expectEqual(own.status, 200)
            expectEqual(own.json, made.json)
            expectEqual(own.headers[.eTag], made.headers[.eTag])
            let tag = try require(own.headers[.eTag])
            let known = try await client.send(
                .get,
                "/v1/users/me",
                [.authorization: "Bearer \(token)", .ifNoneMatch: tag]
            )
            expectEqual(known.status, 304)
            expectEmpty(known.text)
        }
    }

    @Test func oneConcurrentSignUpWinsTheUsername() async throws {
        try await TestServer().test { client async throws in
            let answers = try await withThrowingTaskGroup(of: APIResponse.self) { group in
                for _ in 0..<20 { group.addTask { try await client.signUp("amelie") } }
                return try await group.reduce(into: []) { $0.append($1) }
            }
            expectEqual(answers.filter { $0.status == 201 }.count, 1)
            expectEqual(answers.filter { $0.status == 409 && $0.code == "username-taken" }.count, 19)
        }
    }

    @Test(arguments: ["admin", "Admin"])
    func operatorNamesAreReserved(name: String) async throws {
        try await TestServer().test { client async throws in
            let answer = try await client.signUp(name)
            expectEqual(answer.status, 409)
            expectEqual(answer.code, "username-taken")
            try await expectEqual(client.login("admin", "password of admin").status, 401)
        }
    }

    @Test func aSignUpWithAKeyIsIdempotent() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let headers: HTTPFields = [.authorization: "", .idempotencyKey: "k-1"]
            let body = TestServer.Client.signUpBody("amelie")
            let answers = try await withThrowingTaskGroup(of: APIResponse.self) { group in
                for _ in 0..<5 { group.addTask { try await client.send(.post, "/v1/users", headers, body: body) } }
                return try await group.reduce(into: []) { $0.append($1) }
            }
            expectAll(answers) { $0.status == 201 }
            expectEqual(Set(answers.map(\.bytes)).count, 1)
            expectEqual(Set(answers.map { $0.headers[.eTag] }).count, 1)
            expectEqual(answers.filter { $0.headers[.idempotentReplayed] == nil }.count, 1)
            try await expectEqual(client.login("amelie", "password of amelie").status, 201)
            let other = try await client.send(.post, "/v1/users", headers, body: TestServer.Client.signUpBody("Amelie"))
            expectEqual(other.status, 422)
            expectEqual(other.code, "idempotency-key-reused")
            let late: HTTPFields = [.authorization: "", .idempotencyKey: "k-2"]
            for isReplay in [false, true] {
                let taken = try await client.send(.post, "/v1/users", late, body: body)
                expectEqual(taken.code, "username-taken")
                expectEqual(taken.headers[.idempotentReplayed] == "true", isReplay)
            }
            // Neither the password nor a fast digest of it is stored.
            let secret = Array("password of amelie".utf8)
            for entry in server.backend.contents {
                guard case .bytes(let bytes) = entry.entry.content else { continue }
                expect(!bytes.contains(secret), "\(bytes)")
            }
        }
    }

    /// The response must reveal nothing about the existing user.
    @Test func aRetryWithAnotherPasswordIsNotReplayed() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let headers: HTTPFields = [.authorization: "", .idempotencyKey: "k-1"]
            let body = TestServer.Client.signUpBody("amelie")
            let other = Array(String(decoding: body, as: UTF8.self).replacing("password of", with: "no pass of").utf8)
            let first = try await client.send(.post, "/v1/users", headers, body: body)
            let before = server.backend.contents
            for _ in 0..<5 {
                let answer = try await client.send(.post, "/v1/users", headers, body: other)
                expectEqual(answer.status, 422)
                expectEqual(answer.code, "idempotency-key-reused")
                expect(!answer.text.contains(try require(first.json["id"].string)))
            }
            // These guesses share the login's failure limit, which is now exhausted.
            try await expectEqual(client.send(.post, "/v1/users", headers, body: other).status, 429)
            try await expectEqual(client.login("amelie", "password of amelie").status, 429)
            server.advance(seconds: 1)
            let again = try await client.send(.post, "/v1/users", headers, body: body)
            expectEqual(again.status, 201)
            expectEqual(again.bytes, first.bytes)
            expectEqual(again.headers[.idempotentReplayed], "true")
            expectEqual(server.backend.contents, before)
            try await expectEqual(client.login("amelie", "no pass of amelie").status, 401)
        }
    }

    @Test func noPasswordIsHashedForANameThatIsTaken() async throws {
        let checks = PasswordChecks(concurrent: 1, cost: TestServer.cost)
        let server = try await TestServer(checks: checks)
        try await server.test { client async throws in
            _ = try await client.signUp("amelie")
            // Nothing can be hashed or checked any more.
            try await checks.shutDown()
            let body = TestServer.Client.signUpBody("amelie")
            for (key, isReplay) in [(nil, false), ("k", false), ("k", true)] as [(String?, Bool)] {
                var headers: HTTPFields = [.authorization: ""]
                headers[.idempotencyKey] = key
                let answer = try await client.send(.post, "/v1/users", headers, body: body)
                expectEqual(answer.status, 409)
                expectEqual(answer.code, "username-taken")
                expectEqual(answer.headers[.idempotentReplayed] == "true", isReplay)
            }
            try await expectComparison(client.signUp("berta").status, !=, 201)
        }
    }

    private static let good = #""username": "a", "password": "73920584", "name": "A", "email": "a@b.c""#
    private static let bad: [(body: String, status: Int, code: String, pointer: String?)] = [
        ("", 400, "malformed-json", nil), ("{", 400, "malformed-json", nil), ("[]", 422, "invalid", ""),
        ("{}", 422, "invalid", "/username"), (#"{"username": 1}"#, 422, "invalid", "/username"),
        (#"{\#(good.replacing("73920584", with: "7392058"))}"#, 422, "invalid", "/password"),
        (#"{\#(good.replacing("\"73920584\"", with: "73920584"))}"#, 422, "invalid", "/password"),
        (#"{\#(good.replacing("\"A\"", with: "null"))}"#, 422, "invalid", "/name"),
        (#"{\#(good.replacing("\"A\"", with: "\" A\""))}"#, 422, "invalid", "/name"),
        (#"{\#(good.replacing("a@b.c", with: "a@b@c"))}"#, 422, "invalid", "/email"),
        (#"{\#(good.replacing("\"a\"", with: "\"a b\""))}"#, 422, "invalid", "/username"),
        (#"{\#(good.replacing("\"a\"", with: "\"1001\""))}"#, 422, "invalid", "/username"),
        (#"{\#(good), "dateOfBirth": "1990-02-30"}"#, 422, "invalid", "/dateOfBirth"),
        (#"{\#(good), "dateOfBirth": "2990-02-20"}"#, 422, "invalid", "/dateOfBirth"),
        (#"{\#(good), "location": {}}"#, 422, "invalid", "/location"),
        (#"{\#(good), "roles": ["admin"]}"#, 422, "invalid", "/roles"),
        (#"{\#(good), "name": "B"}"#, 422, "invalid", "/name"),
        (#"{\#(good), "location": "\#(String(repeating: "x", count: 20_000))"}"#, 413, "body-too-large", nil),
    ]

    @Test(arguments: bad)
    func signUpErrorsNameTheirField(body: String, status: Int, code: String, pointer: String?) async throws {
        let server = try await TestServer()
        let before = server.backend.contents
        try await server.test { client async throws in
            let answer = try await client.send(.post, "/v1/users", [.authorization: ""], body: body)
            expectEqual(answer.status, status)
            expectEqual(answer.code, code)
            expectEqual(answer.json["errors"].array?.first?["pointer"].string, pointer)
            expectEqual(server.backend.contents, before)
        }
    }

    @Test func invalidUTF8IsRefused() async throws {
        try await TestServer().test { client async throws in
            let body = Array(#"{"username": ""#.utf8) + [0xC3, 0x28] + Array(#""}"#.utf8)
            try await expectEqual(client.send(.post, "/v1/users", body: body).code, "malformed-json")
        }
    }

    @Test func anUpdateRequiresIfMatch() async throws {
        try await TestServer().test { client async throws in
            let user = try await client.user("amelie")
            let tag = try await client.send(.get, "/v1/users/me", as: user).headers[.eTag]
            let me = "/v1/users/me"
            try await expectEqual(client.send(.patch, me, as: user, body: "{}").code, "precondition-required")
            try await expectEqual(client.send(.patch, me, as: user, ifMatch: "17", body: "{}").status, 422)
            try await expectEqual(client.send(.patch, me, as: user, ifMatch: "*", body: "{}").status, 422)
            try await expectEqual(client.send(.patch, me, as: user, ifMatch: "\"1\"", body: "{}").status, 412)
            let body = #"{"location": "Reno", "dateOfBirth": "1990-01-01"}"#
            let changed = try await client.send(.patch, me, as: user, ifMatch: tag, body: body)
            expectEqual(changed.status, 200)
            expectEqual(changed.json["location"], .string("Reno"))
            expectEqual(changed.json["name"], .string("Name of amelie"))
            let stale = try await client.send(.patch, me, as: user, ifMatch: tag, body: #"{"name": "B"}"#)
            expectEqual(stale.code, "precondition-failed")
            let next = changed.headers[.eTag]
            for wrong in [#"{"id": "5"}"#, #"{"roles": ["admin"]}"#, #"{"username": "b"}"#, #"{"name": null}"#] {
                try await expectEqual(client.send(.patch, me, as: user, ifMatch: next, body: wrong).status, 422)
            }
            let taken = try await client.send(.patch, me, as: user, ifMatch: next, body: #"{"location": null}"#)
            expectEqual(taken.json["location"], .null)
            expectEqual(taken.json["dateOfBirth"], .string("1990-01-01"))
        }
    }

    @Test func aStoreOutageIsAServerError() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let user = try await client.user("amelie")
            server.backend.failures = FailureOdds(noLeader: 1_000)
            let answer = try await client.send(.get, "/v1/users/me", as: user)
            expectEqual(answer.status, 503)
            expectEqual(answer.code, "no-leader")
            expect(answer.headers[.retryAfter] != nil)
            // Operators can still log in.
            try await expectEqual(client.login("admin", "secret").status, 201)
            server.backend.failures = FailureOdds(unknownWithoutEffect: 1_000)
            let unknown = try await client.signUp("berta")
            expectEqual(unknown.status, 504)
            expectEqual(unknown.code, "outcome-unknown")
            expectEqual(unknown.headers[.location], "/v1/users/me")
            let keyed: HTTPFields = [.authorization: "", .idempotencyKey: "k"]
            let lost = try await client.send(.post, "/v1/users", keyed, body: TestServer.Client.signUpBody("berta"))
            expectEqual(lost.status, 504)
            expectEqual(lost.headers[.location], "/v1/users/me")
        }
    }
}

@Suite struct UserSessionTests {
    @Test func refreshTokensAreSingleUse() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let user = try await client.user("amelie")
            let answer = try await client.refresh(user.refreshToken)
            expectEqual(answer.status, 201)
            expectEqual(answer.json["tokenType"], .string("Bearer"))
            expectEqual(answer.json["expiresIn"], .int(600))
            expectEqual(answer.headers[.cacheControl], "no-store")
            let next = try require(answer.json["refreshToken"].string)
            // A retry succeeds, because the response may have been lost.
            try await expectEqual(client.refresh(user.refreshToken).json["refreshToken"].string, next)
            server.advance(seconds: 11)
            try await server.readRevocations()
            try await expectEqual(client.refresh(user.refreshToken).code, "unauthenticated")
            try await expectEqual(client.refresh(next).status, 401)
            try await server.readRevocations()
            try await expectEqual(client.send(.get, "/v1/users/me", as: user).status, 401)
        }
    }

    @Test(arguments: ["", "a", "!!!", String(repeating: "A", count: 87), String(repeating: "a", count: 257)])
    func malformedRefreshTokensAreRefused(_ text: String) async throws {
        try await TestServer().test { client async throws in
            let answer = try await client.refresh(text)
            expectEqual(answer.status, 1...256 ~= text.utf8.count ? 401 : 422)
        }
    }

    @Test func accessAndRefreshTokensAreNotInterchangeable() async throws {
        try await TestServer().test { client async throws in
            let user = try await client.user("amelie")
            try await expectComparison(client.refresh(user.accessToken).status, !=, 201)
            let headers: HTTPFields = [.authorization: "Bearer \(user.refreshToken)"]
            try await expectEqual(client.send(.get, "/v1/users/me", headers).status, 401)
        }
    }

    @Test func aLogoutEndsThisSessionAtOnce() async throws {
        try await TestServer().test { client async throws in
            let one = try await client.user("amelie")
            let other = try await client.again("amelie", id: one.id)
            try await expectEqual(client.send(.delete, "/v1/sessions/current", as: one).status, 204)
            try await expectEqual(client.send(.get, "/v1/users/me", as: one).status, 401)
            try await expectEqual(client.refresh(one.refreshToken).status, 401)
            try await expectEqual(client.send(.get, "/v1/users/me", as: other).status, 200)
        }
    }

    @Test func anAdminEndsAllSessionsOfAUser() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let one = try await client.user("amelie")
            let other = try await client.again("amelie", id: one.id)
            let stranger = try await client.user("berta")
            let uri = "/v1/users/\(one.id)/sessions"
            for _ in 0..<2 {
                let answer = try await client.send(.delete, uri)
                expectEqual(answer.status, 204)
                expectEmpty(answer.bytes)
                for session in [one, other] {
                    try await expectEqual(client.send(.get, "/v1/users/me", as: session).status, 401)
                    try await expectEqual(client.refresh(session.refreshToken).status, 401)
                }
            }
            try await expectEqual(client.send(.get, "/v1/users/me", as: stranger).status, 200)
            try await expectEqual(client.refresh(stranger.refreshToken).status, 201)
            let again = try await client.again("amelie", id: one.id)
            try await expectEqual(client.send(.get, "/v1/users/me", as: again).status, 200)
            try await expectEqual(client.send(.delete, uri, as: stranger).code, "forbidden")
            try await expectEqual(client.send(.delete, uri, as: again).code, "forbidden")
            for unknown in ["5", "0", "amelie", "99999999999999999999"] {
                let answer = try await client.send(.delete, "/v1/users/\(unknown)/sessions")
                expectEqual(answer.status, 404, "\(unknown)")
                expectEqual(answer.code, "not-found", "\(unknown)")
            }
        }
    }

    /// The node that handles the request applies the revocation directly. This one reads it from the log.
    @Test func anotherNodeLearnsThatAnAdminEndedAllSessions() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let user = try await client.user("amelie")
            let admin = Actor(user: .init(1), roles: .admin)
            _ = try await server.users.accounts.endSessions(of: .init(try require(UInt64(user.id))), admin)
            try await expectEqual(client.refresh(user.refreshToken).status, 401)
            try await server.readRevocations()
            try await expectEqual(client.send(.get, "/v1/users/me", as: user).status, 401)
        }
    }

    @Test func aPasswordChangeEndsTheOtherSessions() async throws {
        try await TestServer().test { client async throws in
            let one = try await client.user("amelie")
            let other = try await client.again("amelie", id: one.id)
            let uri = "/v1/users/me/password"
            let wrong = #"{"currentPassword": "wrong", "newPassword": "another one"}"#
            let answer = try await client.send(.put, uri, as: one, body: wrong)
            expectEqual(answer.status, 403)
            expectEqual(answer.code, "wrong-password")
            let short = #"{"currentPassword": "\#(one.password)", "newPassword": "short"}"#
            try await expectEqual(client.send(.put, uri, as: one, body: short).status, 422)
            let right = #"{"currentPassword": "\#(one.password)", "newPassword": "another one"}"#
            try await expectEqual(client.send(.put, uri, as: one, body: right).status, 204)
            try await expectEqual(client.send(.get, "/v1/users/me", as: one).status, 200)
            try await expectEqual(client.send(.get, "/v1/users/me", as: other).status, 401)
            try await expectEqual(client.refresh(other.refreshToken).status, 401)
            try await expectEqual(client.login("amelie", one.password).status, 401)
            try await expectEqual(client.login("amelie", "another one").status, 201)
        }
    }

    @Test func unknownUsersAndWrongPasswordsGetTheSameResponse() async throws {
        try await TestServer().test { client async throws in
            _ = try await client.user("amelie")
            let wrong = try await client.login("amelie", "wrong")
            let nobody = try await client.login("nobody", "wrong")
            expectEqual(wrong.status, 401)
            expectEqual(nobody.status, 401)
            expectEqual(wrong.json["title"], nobody.json["title"])
            expectEqual(wrong.json["detail"], nobody.json["detail"])
            expectEqual(wrong.headers[.wwwAuthenticate], nobody.headers[.wwwAuthenticate])
        }
    }

    /// Other nodes poll the revocation log. If they cannot, they check each token in the store.
    @Test func revocationsReachOtherNodes() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let one = try await client.user("amelie")
            let other = try await client.user("berta")
            let session = try require(await server.tokens.caller(one.accessToken)?.session)
            try await server.users.accounts.endSession(session, of: .init(try require(UInt64(one.id))))
            try await expectEqual(client.send(.get, "/v1/users/me", as: one).status, 200)
            try await server.readRevocations()
            try await expectEqual(client.send(.get, "/v1/users/me", as: one).status, 401)
            try await expectEqual(client.send(.get, "/v1/users/me", as: other).status, 200)
            // A view that is two seconds old is not trusted.
            let third = try await client.user("carla")
            server.advance(seconds: 2)
            let ended = try require(await server.tokens.caller(third.accessToken)?.session)
            try await server.users.accounts.endSession(ended, of: .init(try require(UInt64(third.id))))
            try await expectEqual(client.send(.get, "/v1/users/me", as: third).status, 401)
            try await expectEqual(client.send(.get, "/v1/users/me", as: other).status, 200)
            server.backend.failures = .each(perMille: 1_000)
            let blind = try await client.send(.get, "/v1/users/me", as: other)
            expectEqual(blind.status, 503)
            expect(blind.headers[.retryAfter] != nil)
            try await expectEqual(client.send(.get, "/v1/kv").status, 200)
            server.backend.failures = .none
            try await expectEqual(client.send(.get, "/v1/users/me", as: other).status, 200)
        }
    }

    /// Revocations still apply while the log cannot be read.
    @Test func aRoleChangeAppliesOnANodeWithAStaleView() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let user = try await client.user("amelie")
            server.advance(seconds: 2)
            let stored = try await server.users.accounts.user(.init(try require(UInt64(user.id))))
            let admin = Actor(user: .init(1), roles: .admin, session: nil)
            _ = try await server.users.accounts.setRoles(.donor, of: stored.record.id, ifVersion: stored.version, admin)
            try await expectEqual(client.send(.get, "/v1/users/me", as: user).status, 401)
        }
    }

    @Test func revocationsOfExpiredTokensAreGarbageCollected() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let user = try await client.user("amelie")
            let session = try require(await server.tokens.caller(user.accessToken)?.session)
            try await server.users.accounts.endSession(session, of: .init(try require(UInt64(user.id))))
            let log = RevocationLog(Database(server.backend))
            try await server.readRevocations()
            try await server.users.revocations.sweep()
            try await expectEqual(log.entries(since: nil).revocations.count, 1)
            server.advance(seconds: 700)
            try await server.readRevocations()
            try await server.users.revocations.sweep()
            expect(try await log.entries(since: nil).revocations.isEmpty)
        }
    }

    /// An operator's token has no session. It is valid while the account, its role and its token epoch are unchanged.
    @Test func theAccountFileRevokesOperatorTokens() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            func status() async throws -> Int { try await client.send(.get, "/v1/kv").status }
            let file = try AccountFile([server.admin, server.user])
            try await expectEqual(status(), 200)
            server.operators.replace(try require(file.endingTokens(of: "admin")))
            try await expectEqual(status(), 401)
            let token = try require(try await client.login("admin", "secret").json["accessToken"].string)
            try await expectEqual(client.send(.get, "/v1/kv", [.authorization: "Bearer \(token)"]).status, 200)
            // The epoch is stored in the file, so it survives a restart.
            let again = try AccountFile(text: try require(file.endingTokens(of: "admin")).text)
            server.operators.replace(again)
            try await expectEqual(client.send(.get, "/v1/kv", [.authorization: "Bearer \(token)"]).status, 200)
            server.operators.replace(try AccountFile([server.user]))
            try await expectEqual(client.send(.get, "/v1/kv", [.authorization: "Bearer \(token)"]).status, 401)
            server.operators.replace(file)
            try await expectEqual(status(), 200)
            expectNil(file.endingTokens(of: "nobody"))
        }
    }

    @Test func operatorsHaveNeitherSessionNorProfile() async throws {
        try await TestServer().test { client async throws in
            try await expectEqual(client.login("admin", "secret").json["refreshToken"], .null)
            try await expectEqual(client.send(.get, "/v1/users/me").code, "no-session")
            try await expectEqual(client.send(.delete, "/v1/sessions/current").code, "no-session")
        }
    }

    @Test func publicKeysNeedNoToken() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let answer = try await client.send(.get, "/.well-known/jwks.json", [.authorization: ""])
            expectEqual(answer.status, 200)
            let key = try require(answer.json["keys"].array?.first)
            expectEqual(key["kid"].string, server.keys.keys[0].id)
            expectEqual(key["kty"], .string("OKP"))
            expectEqual(key["crv"], .string("Ed25519"))
            let x = try require(key["x"].string.flatMap { Base64.decodeForAddresses($0) })
            expectEqual(x, [UInt8](server.keys.keys[0].key.publicKey.rawRepresentation))
            expectEqual(key["d"], .null)
        }
    }
}
