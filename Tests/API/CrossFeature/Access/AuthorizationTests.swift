import FoundationEssentials
import HTTPTypes
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

/// Checks every protected route against every bad credential.
@Suite struct AuthorizationTests {
    static let guarded: [(method: String, uri: String)] = [
        ("GET", "/v1/kv/a"), ("HEAD", "/v1/kv/a"), ("PUT", "/v1/kv/a"), ("DELETE", "/v1/kv/a"), ("GET", "/v1/kv"),
        ("GET", "/v1/kv//"), ("POST", "/v1/cluster/nodes/1/drain"), ("POST", "/v1/cluster/nodes/1/undrain"),
        ("POST", "/v1/cluster/partitions/1/transfer-leadership"), ("GET", "/v1/cluster"), ("HEAD", "/v1/cluster"),
        ("POST", "/v1/cluster/upgrade/finalize"), ("GET", "/metrics"),
    ]

    @Test(arguments: BadCredential.allCases)
    func onlyAdministratorsAreAuthorized(credential: BadCredential) async throws {
        let server = try await TestServer()
        server.store.set([97], [1])
        let authorization = try await credential.header(server)
        try await server.test { client async throws in
            for (method, uri) in Self.guarded {
                let method = try require(HTTPRequest.Method(method))
                let answer = try await client.send(method, uri, [.authorization: authorization], body: "")
                expectEqual(answer.status, credential.status, "\(method) \(uri)")
                expectEqual(answer.headers[.wwwAuthenticate] != nil, credential.status == 401)
                guard method != .head else { continue }
                expectEqual(answer.code, credential.status == 401 ? "unauthenticated" : "forbidden")
            }
            expectEqual(server.store.bytes("a"), [1])
            expect(server.cluster.state.withLockedValue { $0.orders.isEmpty })
        }
    }

    @Test func openRoutesNeedNoToken() async throws {
        try await TestServer().test { client async throws in
            for uri in ["/livez", "/readyz"] {
                try await expectEqual(client.send(.get, uri, [.authorization: ""]).status, 200)
            }
        }
    }

    @Test func oldTokensStayValidDuringKeyRotation() async throws {
        let server = try await TestServer()
        let old = try require(ReadJSON([UInt8](server.keys.text))["keys"].array?.first)
        let new = try require(ReadJSON([UInt8](TokenKeys.generate().text))["keys"].array?.first)
        let text = try require(
            [new, old].map { #"{"kid": "\#($0["kid"].string ?? "")", "d": "\#($0["d"].string ?? "")"}"# } as [String]?
        ).joined(separator: ", ")
        let both = try TokenKeys(text: Data(#"{"keys": [\#(text)]}"#.utf8))
        let tokens = await AccessTokens(keys: both, cluster: "test", now: { server.now })
        let known = try await server.adminToken()
        await expectEqual(tokens.caller(known)?.role, .admin)
        let token = try await tokens.issue(to: server.admin, seconds: 10)
        expectEqual(TokenHeader(of: token)?.kid, new["kid"].string)
        await expectNil(server.tokens.caller(token))
    }
}
