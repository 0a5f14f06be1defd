import Domain
import HTTPTypes
import HummingbirdTesting
import Logging
import ModelStore
import NIOConcurrencyHelpers
import NIOCore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

/// The test's own connection plays the proxy.
@Suite(.timeLimit(.minutes(1))) struct ProxiedRequestTests {
    private static let loopback = ["127.0.0.1", "::1"]
    private static let ada = "203.0.113.7"
    private static let bob = "203.0.113.8"

    private static func options(trusting networks: [String] = loopback) throws -> HTTPOptions {
        var options = HTTPOptions(host: "127.0.0.1", port: 0)
        options.trustedProxies = try TrustedProxies(networks)
        options.signUpsPerMinute = 1
        return options
    }

    @Test(arguments: [(["127.0.0.1", "::1"], 201), (["10.0.0.0/8"], 429), ([], 429)] as [([String], Int)])
    func clientsHaveTheirOwnSignUpLimitOnlyBehindATrustedProxy(networks: [String], status: Int) async throws {
        try await TestServer(Self.options(trusting: networks)).test(.live) { client async throws in
            try await expectEqual(client.signUp("a", from: Self.ada), 201)
            try await expectEqual(client.signUp("b", from: "198.51.100.9, \(Self.ada)"), 429)
            try await expectEqual(client.signUp("c", from: Self.bob), status)
        }
    }

    @Test(arguments: [(["127.0.0.1", "::1"], 200), (["10.0.0.0/8"], 403), ([], 403)] as [([String], Int)])
    func aHealthCheckThatNamesAClientPassesOnlyFromATrustedProxy(networks: [String], status: Int) async throws {
        try await TestServer(Self.options(trusting: networks)).test(.live) { client async throws in
            for path in ["/livez", "/readyz"] {
                let response = try await client.send(
                    .get,
                    "\(path)?client=\(Self.ada)",
                    [.forwardedAddresses: Self.ada]
                )
                expectEqual(response.status, status)
            }
        }
    }

    @Test(
        arguments: [(["127.0.0.1", "::1"], "ok"), (["10.0.0.0/8"], "warning"), ([], "warning")] as [([String], String)]
    )
    func aProxyThatIsNotListedIsAWarningForAnHour(networks: [String], status: String) async throws {
        let server = try await TestServer(Self.options(trusting: networks))
        try await server.test(.live) { client async throws in
            func check() async throws -> String? {
                let checks = try await client.send(.get, "/v1/cluster/checks").json["checks"].array ?? []
                return checks.first { $0["name"].string == "client-addresses" }?["status"].string
            }
            try await expectEqual(check(), "ok")
            _ = try await client.send(.get, "/livez", [.forwardedAddresses: Self.ada])
            try await expectEqual(check(), status)
            server.backend.advance(by: .hours(1))
            try await expectEqual(check(), "ok")
        }
        expectEqual(CheckCatalog.rule(for: SetupCheck("client-addresses", .warning, ""))?.name, "client-addresses")
    }

    @Test func pagesLimitTheSameAddressAsTheAPI() async throws {
        try await TestServer(Self.options()).test(.live) { client async throws in
            try await expectEqual(client.signUp("a", from: Self.ada), 201)
            let browser = Browser(client.client)
            let fields = ["name": "B", "email": "b@example.org", "username": "b", "password": "password of b"]
            for (address, status) in [(Self.ada, 429), (Self.bob, 200)] {
                let form = try await browser.open("/sign-up").form()
                let window = try await browser.send(form, fields, headers: [.forwardedElements: "for=\(address)"])
                expectEqual(window.status, status)
            }
        }
    }

    @Test func failedLoginsDoNotLockOutAnotherClient() async throws {
        try await TestServer(Self.options()).test(.live) { client async throws in
            try await expectEqual(client.signUp("carl", from: Self.bob), 201)
            let wrong = #"{"username": "carl", "password": "wrong"}"#
            let right = #"{"username": "carl", "password": "password of carl"}"#
            for _ in 0..<5 { try await expectEqual(client.post("/v1/sessions", wrong, from: Self.ada).status, 401) }
            try await expectEqual(client.post("/v1/sessions", right, from: Self.ada).status, 429)
            try await expectComparison(client.post("/v1/sessions", right, from: Self.bob).status, <, 300)
        }
    }

    @Test func passwordResetsAreCountedPerClient() async throws {
        try await TestServer(Self.options()).test(.live) { client async throws in
            for address in [Self.ada, Self.bob] {
                let answer = try await client.post("/v1/password-resets", #"{"username": "a"}"#, from: address)
                expectEqual(answer.headers[.rateLimit]?.contains(";r=29;"), true)
            }
        }
    }

    @Test(arguments: [true, false])
    func bothPathsLogTheClientOfEachRequest(usesFastPath: Bool) async throws {
        let logged = NIOLockedValueBox<[String]>([])
        let logger = Logger(label: "test") { label in
            JSONLogHandler(label: label, level: .debug) { line in
                guard let address = ReadJSON(Array(line.readableBytesView))["client"].string else { return }
                logged.withLockedValue { $0.append(Self.loopback.contains(address) ? "proxy" : address) }
            }
        }
        var options = try Self.options()
        options.usesFastPath = usesFastPath
        let server = try await TestServer(options, logger: logger)
        let requests: [HTTPFields] = [
            // The first request with a token always takes the router path, and so does a repeated header.
            [:],
            [.forwardedAddresses: Self.ada],
            [.forwardedElements: #"for="[2001:db8::1]:80""#],
            [:],
            [.forwardedAddresses: Self.ada, .forwardedElements: "for=\(Self.bob)"],
            [.forwardedAddresses: Self.ada, .forwardedAddresses: Self.bob, .forwardedAddresses: "127.0.0.1"],
        ]
        try await server.test(.live) { client async throws in
            for headers in requests { _ = try await client.send(.get, "/v1/kv/a", headers) }
        }
        expectEqual(logged.withLockedValue { $0 }, ["proxy", Self.ada, "2001:db8::1", "proxy", "proxy", Self.bob])
        expectEqual(server.store.directRequests, usesFastPath ? 4 : 0)
    }
}

extension TestServer.Client {
    fileprivate func post(_ path: String, _ body: String, from address: String) async throws -> APIResponse {
        try await send(.post, path, [.authorization: "", .forwardedAddresses: address], body: body)
    }

    fileprivate func signUp(_ username: String, from address: String) async throws -> Int {
        try await post("/v1/users", String(decoding: Self.signUpBody(username), as: UTF8.self), from: address).status
    }
}
