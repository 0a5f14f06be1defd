import Domain
import HTTPTypes
import KVService
import KVStore
import TestAssertions
import Testing

@testable import API
@testable import APIConsole
@testable import APITestSupport

@Suite struct NamespacePageTests {
    private static let home = "/console/namespaces/shop"

    /// Runs a script as an admin who has just created the namespace `shop`.
    private func withShop(
        _ script: @Sendable (Browser, NamespaceView, TestServer, TestServer.Client) async throws -> Void
    ) async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let admin = try await Browser(client.client, username: "admin", password: "secret")
            let created = try await admin.send(admin.open("/console/namespaces").form(), ["name": "shop"])
            expectEqual(created.address, Self.home)
            expectContains(created.text, "0 bytes of 1 GiB")
            try await script(admin, server.platform.namespaces.open("shop"), server, client)
        }
    }

    @Test(arguments: [Array("a\\xff ü\u{202E}\n".utf8), [0xFF, 0x5C, 0x78, 0xE4, 0]])
    func escapedBytesAreVisibleAndReadBack(bytes: [UInt8]) {
        let text = ByteText.escaped(bytes)
        expectEqual(ByteText.unescaped(text), bytes)
        expectContains([#"a\\xff ü\xe2\x80\xae\x0a"#, #"\xff\\x\xe4\x00"#], text)
    }

    @Test func limitsAreCheckedAndAFullNamespaceIsReported() async throws {
        try await withShop { admin, shop, server, client in
            let again = try await admin.send(admin.open("/console/namespaces").form(), ["name": "shop"])
            expectEqual(again.status, 409)
            expectContains(again.text, "A namespace with this name exists.")
            let form = try await admin.open(Self.home).form()
            for quota in ["1023", "1.5 GiB", "9999999999 TiB", ""] {
                expect(try await admin.send(form, ["quota": quota]).text.contains("Must be from 1 KiB"))
            }
            try await expectEqual(admin.send(form, ["quota": "1025"]).form().fields["quota"], "1025")

            try await shop.keys.put([UInt8](repeating: 1, count: 2_000), at: [1])
            try await server.platform.namespaces.flushUsage()
            expect(try await admin.open(Self.home).text.contains("over its quota"))
            expect(try await client.send(.get, "/v1/cluster/checks").text.contains("1025 bytes, and refuses new data"))
        }
    }

    @Test func keysArePagedByPrefixAndShownAsText() async throws {
        try await withShop { admin, shop, _, _ in
            for byte in UInt8(200)...255 { try await shop.keys.put(Array("<b>".utf8), at: [0xFF, byte]) }
            try await shop.keys.put([0], at: Array("other".utf8))
            let first = try await admin.open(Self.home + "/keys?prefix=%5Cxff")
            expectContains(first.text, #"\xff\xc8 <b> 3 bytes"#)
            expectNotContains(first.text, "other")
            let more = try require(first.html.firstMatch(of: #/href="([^"]*)">More/#)?.1)
            let second = try await admin.open(Browser.unescaped(String(more))).text
            expectContains(second, #"\xff\xfa"#)
            expectNotContains(second, #"\xff\xf9"#)
            expect(try await admin.open(Self.home + "/keys?key=other").text.contains(#"\x00"#))
            try await expectEqual(admin.open(Self.home + "/keys?key=missing").status, 404)
        }
    }

    @Test func anOldPageDoesNotReleaseALaterHolder() async throws {
        try await withShop { admin, shop, _, _ in
            let name = Array(" leader ".utf8)
            let lease = try await shop.grantLease(ttlSeconds: 60).id
            _ = try await shop.lock(name, lease: lease, value: [], wait: .zero)
            let form = try await admin.open(Self.home + "/locks").form()
            expect(try await admin.send(form).text.contains("No lock is held."))
            _ = try await shop.lock(name, lease: lease, value: [], wait: .zero)
            try await expectEqual(admin.send(form).status, 409)

            try await shop.keys.put([], at: Array("worker".utf8), lifetime: .lease(lease))
            let page = try await admin.open(Self.home + "/leases/\(lease)")
            expectContains(page.text, "worker")
            expect(try await admin.send(page.form()).text.contains("There are none."))
            try await expectNil(shop.lockState(name))
        }
    }

    @Test func aSecretIsShownOnceAndWorksUntilItIsRevoked() async throws {
        try await withShop { admin, _, _, client in
            let form = try await admin.open(Self.home + "/api-keys").form()
            let typed = ["name": "a", "access": "read"]
            let issued = try await admin.send(form, typed)
            expectEqual(issued.headers[.cacheControl], "no-store")
            let secret = String(try require(issued.html.firstMatch(of: #/id="secret">([^<]*)/#)?.1))
            let again = try await admin.send(form, typed)
            expectEqual(again.status, 422)
            expectNotContains(again.html, secret)
            let headers: HTTPFields = [.authorization: "Bearer \(secret)"]
            try await expectEqual(client.send(.get, "/v1/namespaces/shop", headers).status, 200)
            let revocation = String(try require(again.html.firstMatch(of: #/action="([^"]*revoke)"/#)?.1))
            expect(try await admin.send(again.form(revocation)).text.contains("There are none."))
            try await expectEqual(client.send(.get, "/v1/namespaces/shop", headers).status, 401)
        }
    }

    @Test func deletionNeedsTheName() async throws {
        try await withShop { admin, _, _, _ in
            let form = try await admin.open(Self.home + "/deletion").form()
            try await expectEqual(admin.send(form, ["confirmation": "yes"]).status, 422)
            expect(try await admin.send(form, ["confirmation": "shop"]).text.contains("There are none yet."))
            try await expectEqual(admin.open(Self.home).status, 404)
        }
    }
}
