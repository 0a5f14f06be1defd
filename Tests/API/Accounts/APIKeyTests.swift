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

@Suite struct APIKeyTests {
    private static let shop = "/v1/namespaces/shop"

    // MARK: Secrets

    @Test func onlyTheFirstResponseHasTheSecret() async throws {
        try await CharityScene.run { scene in
            // This request has an idempotency key.
            let made = try await scene.post("/v1/api-keys", scene.keyBody(#"["gifts:read"]"#))
            let random = try require(made.json["secret"].string).suffix(43)
            for row in scene.server.backend.contents {
                guard case .bytes(let value) = row.entry.content else { continue }
                expectNil((row.key + value).firstRange(of: random.utf8))
            }
            let id = try require(made.json["id"].string)
            let list = "/v1/api-keys?organizationId=\(scene.organization)"
            for uri in ["/v1/api-keys/\(id)", list, "/v1/users/me/export"] {
                let text = try await scene.get(uri).text
                expectContains(text, "CRM", "\(uri)")
                expectNotContains(text, random, "\(uri)")
            }
        }
    }

    @Test func inventedSecretsCostFewReadsAndDoNotLockOutKeysInUse() async throws {
        try await withShop { server, client, key async throws in
            func invented(_ number: Int) -> TestAPIKey {
                TestAPIKey(id: key.id, secret: key.secret.dropLast(4) + "\(1_000 + number)")
            }
            // A program that retries with one invalid key counts once.
            for _ in 0..<200 { expectEqual(try await client.send(.get, Self.shop, invented(0).headers).status, 401) }
            for number in 1..<120 {
                try await expectEqual(client.send(.get, Self.shop, invented(number).headers).status, 401)
            }
            let reads = server.backend.reads
            try await expectEqual(client.send(.get, Self.shop, invented(120).headers).status, 429)
            expectEqual(server.backend.reads, reads)
            try await expectEqual(client.send(.get, Self.shop, key.headers).status, 200)
        }
    }

    // MARK: Namespaces

    @Test func aKnownKeyCostsNoReadAndNoWrite() async throws {
        try await withShop { server, client, key async throws in
            let reads = server.backend.reads
            let commits = server.backend.commits
            expectEqual(server.knownCaller(key)?.key?.scopes, [.read])
            try await expectEqual(client.send(.get, "/v1/cluster", key.headers).status, 403)
            expectEqual(server.backend.reads, reads)
            expectEqual(server.backend.commits, commits)
        }
    }

    @Test(arguments: [true, false]) func aRevocationOnAnotherNodeEndsRequestsAndWatches(readsLog: Bool) async throws {
        try await withShop { server, client, key async throws in
            let caller = try require(server.knownCaller(key))
            expect(await !server.authentication.isRevoked(caller))
            _ = try await server.platform.apiKeys.revoke(
                require(APIKeyID(key.id)),
                Actor(user: UserID(1), roles: .admin)
            )
            if readsLog { try await server.readRevocations() } else { server.advance(seconds: 2) }
            expectNil(server.knownCaller(key))
            expect(await server.authentication.isRevoked(caller))
            try await expectEqual(client.send(.get, Self.shop, key.headers).status, 401)
        }
    }

    @Test func aRevocationOutlastsItsLogEntry() async throws {
        try await withShop { server, client, key async throws in
            try await expectEqual(client.send(.delete, "/v1/api-keys/\(key.id)").status, 204)
            expectNil(server.knownCaller(key))
            server.advance(seconds: 2_000)
            try await server.readRevocations()
            try await server.users.revocations.sweep()
            server.advance(seconds: 2_000)
            try await server.readRevocations()
            expectNil(server.knownCaller(key))
            try await expectEqual(client.send(.get, Self.shop, key.headers).status, 401)
        }
    }

    @Test func aUseIsRecordedOnceAnHour() async throws {
        try await withShop { server, client, key async throws in
            func lastUse(after seconds: Int64) async throws -> Instant? {
                server.advance(seconds: seconds)
                try await requireComparison(client.send(.get, Self.shop, key.headers).status, ==, 200)
                try await server.users.keyUsage.flush()
                return try await server.platform.apiKeys.key(certified: require(APIKeyID(key.id)))?.lastUsedAt
            }
            let first = try require(try await lastUse(after: 300))
            try await expectEqual(client.send(.get, "/v1/api-keys/\(key.id)").json["lastUsedAt"].string, "\(first)")
            try await expectEqual(lastUse(after: 3_000), first)
            try await expectComparison(lastUse(after: 601) ?? first, >, first)
        }
    }

    @Test func aCachedKeyExpires() async throws {
        try await withShop { server, client, _ async throws in
            let expiry = Instant(milliseconds: UInt64(server.now + 10) * 1_000)
            let key = try await client.apiKey(in: "shop", [.read], #", "expiresAt": "\#(expiry)""#)
            try await expectEqual(client.send(.get, Self.shop, key.headers).status, 200)
            let caller = try require(server.knownCaller(key))
            server.advance(seconds: 10)
            try await server.readRevocations()
            expectNil(server.knownCaller(key))
            expect(await server.authentication.isRevoked(caller))
            try await expectEqual(client.send(.get, Self.shop, key.headers).status, 401)
        }
    }

    @Test func theKeysOfADeletedNamespaceDoNotOpenItsSuccessor() async throws {
        try await withShop { server, client, key async throws in
            try await expectEqual(client.send(.delete, Self.shop).status, 204)
            try await expectEqual(client.send(.get, "/v1/api-keys").json["items"].array, [])
            try await client.createNamespace("shop")
            try await expectEqual(client.send(.get, Self.shop, key.headers).status, 403)
            _ = try await client.apiKey(in: "shop", [.read])
            try await expectEqual(server.platform.apiKeys.standing(of: require(APIKeyID(key.id))), .revoked)
        }
    }

    @Test func goingLiveDropsOnlyTheKeysOfOrganizations() async throws {
        try await withShop { server, client, key async throws in
            let user = try await client.user("amelie")
            _ = try await client.apiKey(of: user.id, [.readGifts], as: user)
            let metrics = try await client.clusterKey(.metrics)
            var carryOver = CarryOver(Capabilities.all)
            for row in server.backend.contents { try carryOver.read(row) }
            let live = ModelBackend()
            for row in try carryOver.finish(newSigningKey: { ([], []) }) { live.damage(row.key, row.entry.content) }
            let keys = APIKeys(Services(database: Database(live), ids: CountingIDs()), secrets: SystemSecrets())
            let all = try await keys.list(of: nil, PageRequest(), Actor(user: UserID(1), roles: .admin))
            expectEqual(all.items.map(\.id.description), [key.id, metrics.id])
        }
    }

    // MARK: Organizations

    @Test func aKeyNeedsAManagerAndScopesOfItsKind() async throws {
        try await CharityScene.run { scene in
            let client = scene.client
            let body = scene.keyBody(#"["gifts:read"]"#)
            let staff = try await scene.add("carl", as: "member")
            try await expectEqual(scene.post("/v1/api-keys", body, as: staff).status, 403)
            try await expectEqual(client.send(.post, "/v1/api-keys", body: body).status, 403)
            try await expectEqual(scene.get("/v1/api-keys").status, 403)
            let foreign = #"{"name": "A", "namespace": "none", "scopes": ["read"]}"#
            try await expectEqual(scene.post("/v1/api-keys", foreign).status, 403)
            for invalid in [
                #"["write"]"#, #"["gifts:read"], "prefix": "a""#, #"["gifts:read"], "namespace": "a""#,
                #"["gifts:read"], "expiresAt": "2020-01-01T00:00:00Z""#,
            ] {
                try await expectEqual(scene.post("/v1/api-keys", scene.keyBody(invalid)).status, 422, "\(invalid)")
            }
        }
    }

    /// Grant `organization-api-keys` ends with: block, removal.
    @Test(arguments: ["demotion": 403, "block": 403, "removal": 403, "erasure": 401])
    func aKeyLosesTheRightsThatItsCreatorLoses(ending: String, status: Int) async throws {
        try await CharityScene.run { scene in
            let client = scene.client
            let carl = try await scene.add("carl", as: "manager")
            let key = try await client.apiKey(of: scene.organization, [.readGifts], as: carl)
            try await expectEqual(client.send(.get, scene.uri + "/gifts", key.headers).status, 200)
            expectNil(scene.server.knownCaller(key))
            let ended =
                switch ending {
                case "demotion": try await scene.put("/members/\(carl.id)", #"{"role": "member"}"#)
                case "block": try await client.send(.post, "/v1/users/\(carl.id)/block")
                case "removal": try await client.send(.delete, scene.uri + "/members/\(carl.id)", as: scene.owner)
                default:
                    try await client.send(
                        .delete,
                        "/v1/users/me",
                        as: carl,
                        body: #"{"password": "\#(carl.password)"}"#
                    )
                }
            try requireComparison(ended.status, <, 300, "\(ended.text)")
            try await expectEqual(client.send(.get, scene.uri + "/gifts", key.headers).status, status)
        }
    }

    @Test func aKeyDoesNotReturnWithItsCreator() async throws {
        try await CharityScene.run { scene in
            let client = scene.client
            let carl = try await scene.add("carl", as: "manager")
            let old = try await client.apiKey(of: scene.organization, [.readGifts], as: carl)
            try await expectEqual(client.send(.delete, scene.uri + "/members/\(carl.id)", as: scene.owner).status, 204)
            scene.server.advance(seconds: 1)
            try await scene.put("/members/\(carl.id)", #"{"role": "manager"}"#)
            let new = try await client.apiKey(of: scene.organization, [.readGifts], as: carl)
            try await expectEqual(client.send(.get, scene.uri + "/gifts", old.headers).status, 403)
            try await expectEqual(client.send(.get, scene.uri + "/gifts", new.headers).status, 200)
        }
    }

    @Test(arguments: ["reset", "sign-out"]) func recoveringAnAccountEndsItsKeys(step: String) async throws {
        let site = try await MailScene()
        try await site.server.test { client async throws in
            let ada = try await client.user("ada")
            let gifts = "/v1/organizations/\(ada.id)/gifts"
            let old = try await client.apiKey(of: ada.id, [.readGifts], as: ada)
            try await expectEqual(client.send(.get, gifts, old.headers).status, 200)
            if step == "reset" {
                _ = try await client.post("/v1/password-resets", strings: ["username": "ada"])
                let token = try await site.token("password-reset", to: "ada@example.org")
                let reset = ["token": token, "password": ada.password]
                try await expectEqual(client.post("/v1/password-resets/complete", strings: reset).status, 204)
            } else {
                try await expectEqual(client.send(.delete, "/v1/users/\(ada.id)/sessions").status, 204)
            }
            site.server.advance(seconds: 1)
            let new = try await client.apiKey(of: ada.id, [.readGifts], as: client.again("ada", id: ada.id))
            try await expectEqual(client.send(.get, gifts, old.headers).status, 403)
            try await expectEqual(client.send(.get, gifts, new.headers).status, 200)
        }
    }

    @Test func anAdminsKeyHasOnlyTheirRoleInTheOrganization() async throws {
        try await CharityScene.run { scene in
            let carl = try await scene.add("carl", as: "manager")
            try await scene.client.setRoles("admin", of: carl.id)
            let admin = try await scene.client.again("carl", id: carl.id)
            let key = try await scene.client.apiKey(of: scene.organization, APIKeyScope.ofOrganizations, as: admin)
            try await scene.put("/members/\(carl.id)", #"{"role": "member"}"#)
            try await expectEqual(scene.client.send(.get, scene.uri + "/gifts", key.headers).status, 403)
            try await expectEqual(scene.client.send(.get, "/v1/cluster", key.headers).status, 403)
        }
    }

    @Test func aKeySeesNoAnonymousDonorNotEvenItsCreator() async throws {
        try await CharityScene.run { scene in
            try await scene.give(777, as: scene.owner, anonymous: true)
            try await scene.runJobs()
            let key = try await scene.client.apiKey(of: scene.organization, [.readGifts], as: scene.owner)
            for list in ["/gifts", "/gifts.csv", "/donors", "/donors.csv"] {
                let text = try await scene.client.send(.get, scene.uri + list, key.headers).text
                expectNotContains(text, "amelie", "\(list)")
                expectNotContains(text, "\"\(scene.owner.id)\"", "\(list)")
                if list == "/gifts" { expectContains(text, "777") }
            }
        }
    }

    @Test func theActivityLogNamesTheKeyAfterItsRevocation() async throws {
        try await CharityScene.run { scene in
            let key = try await scene.client.apiKey(of: scene.organization, [.recordGifts], as: scene.owner)
            let gift = #"{"eventId": "\#(scene.event)", "amount": 1, "date": "2024-05-01", "method": "cash"}"#
            try await expectEqual(
                scene.client.send(.post, scene.uri + "/offline-gifts", key.headers, body: gift).status,
                201
            )
            try await expectEqual(scene.client.send(.delete, "/v1/api-keys/\(key.id)", as: scene.owner).status, 204)
            let entries = try await scene.get(scene.uri + "/activity").json["items"].array?.prefix(3) ?? []
            expectEqual(
                entries.map { $0["action"].string },
                ["api-key-revoked", "offline-gift-recorded", "api-key-created"]
            )
            expectEqual(entries.map { $0["apiKeyId"].string }, [nil, key.id, nil])
            let page = try await scene.browser(scene.owner).open("/organizations/\(scene.organization)/activity")
            expectContains(page.text, "with the API key Sync")
        }
    }

    @Test func thePageShowsASecretOnceAndNoPageAcceptsIt() async throws {
        try await CharityScene.run { scene in
            let browser = try await scene.browser(scene.owner)
            let path = "/organizations/\(scene.organization)/api-keys"
            let form = try await browser.open(path).form(path + "?send")
            let typed = ["name": "CRM", "gifts:read": "on"]
            let shown = try await browser.send(form, typed)
            let key = TestAPIKey(id: "", secret: String(try require(shown.html.firstMatch(of: #/gala_[\w-]+/#)).0))
            expectEqual(shown.headers[.cacheControl]?.contains("no-store"), true)
            expectContains(try await browser.send(form, typed).text, "Another key has this name")
            try await expectEqual(scene.client.send(.get, scene.uri + "/gifts", key.headers).status, 200)
            try await expectNil(scene.server.authentication.caller(key.secret))

            let list = try await browser.open(path)
            expectNotContains(list.html, key.secret)
            let action = try require(list.html.firstMatch(of: #/action="([^"]*/revoke)"/#)).1
            _ = try await browser.send(list.form(String(action)))
            try await expectEqual(scene.client.send(.get, scene.uri + "/gifts", key.headers).status, 401)
        }
    }

    /// Runs a script with a namespace, and a key for reading it that the node has already seen.
    private func withShop(
        _ script: @Sendable (TestServer, TestServer.Client, TestAPIKey) async throws -> Void
    ) async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            try await client.createNamespace("shop")
            let key = try await client.apiKey(in: "shop", [.read])
            try await requireComparison(client.send(.get, Self.shop, key.headers).status, ==, 200)
            try await script(server, client, key)
        }
    }
}

extension TestServer {
    fileprivate var authentication: Authentication { service.pageServices.api.sessions.authentication }

    /// Returns the caller as the fast path sees them.
    fileprivate func knownCaller(_ key: TestAPIKey) -> Caller? {
        Array("Bearer \(key.secret)".utf8).withUnsafeBytes(authentication.verified).flatMap(authentication.known)
    }
}

extension CharityScene {
    fileprivate func keyBody(_ scopes: String) -> String {
        #"{"name": "CRM", "organizationId": "\#(organization)", "scopes": \#(scopes)}"#
    }

    fileprivate func add(_ name: String, as role: String) async throws -> TestUser {
        let user = try await client.user(name)
        try require(try await put("/members/\(user.id)", #"{"role": "\#(role)"}"#).status < 300)
        return user
    }
}
