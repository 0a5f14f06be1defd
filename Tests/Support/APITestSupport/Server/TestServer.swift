import Domain
import DomainHarness
import HTTPTypes
import Hummingbird
import HummingbirdTesting
import KVStore
import Logging
import ModelStore
import NIOConcurrencyHelpers
import NIOCore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices

/// The whole API on a model store, with a manual clock, an admin account and an unprivileged one.
///
/// A class, because every test that captured a struct would get code that copies all its services.
final class TestServer: Sendable {
    let store = MemoryStore()
    let cluster = FixedCluster()
    let keys: TokenKeys
    let tokens: AccessTokens
    let admin: Account
    let user: Account
    let backend = ModelBackend()
    let users: UserAccounts
    let operators: Operators
    private let clock: Clock
    private let keyCount = NIOLockedValueBox(0)
    private let logins = TestLogins()
    let service: HTTPService
    /// Makes another service on the same platform. The caches of its pages are empty.
    let makeService: @Sendable () -> HTTPService
    let platform: Platform

    final class Clock: Sendable {
        static let start: Int64 = 1_800_000_000
        private let seconds = NIOLockedValueBox(start)

        var now: Int64 { seconds.withLockedValue { $0 } }

        func advance(_ by: Int64) { seconds.withLockedValue { $0 += by } }
    }

    /// The lowest cost, because these tests do not measure hashing time.
    static let cost = ScryptCost(logN: 10, r: 1, p: 1)
    /// Shared, because its threads run until they are shut down.
    static let checks = PasswordChecks(concurrent: 16, waitingLimit: .max, cost: cost)
    /// Signs inbound mail.
    static let inboundSecret = "a secret of the mail server"

    init(
        _ options: HTTPOptions = HTTPOptions(host: "127.0.0.1", port: 0),
        moreOperators: [Account] = [],
        failuresPerMinute: Int = 120,
        sandbox: SandboxWorld? = nil,
        hasCardPage: Bool = true,
        hasMail: Bool = false,
        sms: NotificationSettings.Provider? = nil,
        policy: SecurityPolicy = SecurityPolicy(),
        outside: any OutboundTransport = NoTransport(),
        secrets: any SecretMaker = SystemSecrets(),
        checks: PasswordChecks = TestServer.checks,
        logger: Logger = Logger(label: "test") { JSONLogHandler(label: $0, level: .critical) },
        onServing: @escaping @Sendable (Int) async -> Void = { _ in }
    ) async throws {
        let clock = Clock()
        var options = options
        options.now = { UInt64(clock.now) * 1_000_000_000 }
        self.clock = clock
        admin = Account(
            id: "1",
            username: "admin",
            password: try require(.of("secret", cost: Self.cost)),
            role: .admin
        )
        user = Account(id: "2", username: "eve", password: try require(.of("public", cost: Self.cost)), role: .user)
        keys = try TokenKeys.generate()
        tokens = await AccessTokens(keys: keys, cluster: "test", now: { clock.now })
        let services = Services(database: Database(backend), ids: CountingIDs())
        let started = ContinuousClock.now
        platform = Platform(
            services,
            gateway: SandboxGateway(),
            cards: sandbox.map { [backend] in CardSettings(sandbox: $0, backend, hasPage: hasCardPage) },
            organizers: Organizations(services),
            settings: NotificationSettings(hasMail: hasMail, sms: sms, linkKeys: hasMail ? [[7]] : []),
            policy: policy,
            outside: outside,
            secrets: secrets,
            inboundSecrets: [Self.inboundSecret],
            socialKeys: [Self.socialKey]
        )
        platform.registry.configureOpenPlatform()
        users = UserAccounts(
            services,
            longestToken: .seconds(600),
            policy: platform.policy,
            now: { started + .seconds(clock.now - Clock.start) }
        )
        operators = Operators(try AccountFile([admin, user] + moreOperators))
        let sessions = Sessions(
            operators: operators,
            users: users,
            tokens: tokens,
            checks: checks,
            lifetimeSeconds: 600,
            failuresPerMinute: failuresPerMinute,
            now: { clock.now }
        )
        makeService = { [options, store, cluster, platform] in
            HTTPService(
                options: options,
                store: store,
                inspector: cluster,
                operations: cluster,
                sessions: sessions,
                database: services.database,
                platform: platform,
                logger: logger,
                onServing: onServing
            )
        }
        service = makeService()
        try await Backfills(services.database, capabilities: Capabilities.all).complete()
    }

    var now: Int64 { clock.now }

    func advance(seconds: Int64) {
        clock.advance(seconds)
        backend.advance(by: .seconds(seconds))
    }

    /// Polls the revocation log once, as a running node does periodically.
    func readRevocations() async throws { try await users.revocations.read() }

    /// Replaces the store's contents with ``FrozenRows``.
    func load(_ name: String) throws {
        try FrozenRows(name).load(into: backend, platform.services)
        // The rows hold the idempotency keys that their test has used.
        keyCount.withLockedValue { $0 += 1_000_000 }
    }

    /// Replaces the store's contents with ``FrozenRows``, and migrates them as a starting node does.
    func migrate(_ name: String) async throws {
        try load(name)
        try await Backfills(platform.services.database, capabilities: Capabilities.all).complete()
    }

    /// Expects that the store breaches no rule.
    func verify(sourceLocation: SourceLocation = #_sourceLocation) async throws {
        let report = try await Verification(platform.services.database).run()
        expect(report.holds, "\(report.breaches)", sourceLocation: sourceLocation)
    }

    func adminToken() async throws -> String { try await tokens.issue(to: admin, seconds: 600) }

    /// Runs a script against the routes, or against a live server.
    func test<Value>(
        _ setup: TestingSetup = .router,
        _ script: @Sendable (Client) async throws -> Value
    ) async throws -> Value {
        let token = try await adminToken()
        try await users.revocations.read()
        return try await service.application().test(setup) { client in
            let contract = Contract.of(service)
            return try await script(
                Client(
                    client: client,
                    token: token,
                    contract: contract,
                    platform: platform,
                    keyCount: keyCount,
                    logins: logins
                )
            )
        }
    }

    /// Sends requests as the administrator by default.
    struct Client: Sendable {
        let client: any TestClientProtocol
        let token: String
        /// Validates every response. Nil in tests that inject errors which the real store never returns.
        var contract: Contract?
        /// For running jobs.
        var platform: Platform?
        /// The number of idempotency keys that the server's clients have made.
        var keyCount = NIOLockedValueBox(0)

        /// Lets a user whose login is no longer recent log in again. Nil in tests of that refusal.
        var logins: TestLogins?

        var port: Int? { client.port }

        func send(
            _ method: HTTPRequest.Method,
            _ uri: String,
            _ headers: HTTPFields = [:],
            body: [UInt8]? = nil
        ) async throws -> APIResponse {
            var headers = headers
            if headers[.authorization] == nil { headers[.authorization] = "Bearer \(token)" }
            if headers[.authorization] == "" { headers[.authorization] = nil }
            guard let logins, let original = headers[.authorization] else {
                return try await exchange(method, uri, headers, body)
            }
            headers[.authorization] = logins.current(for: original)
            let answer = try await exchange(method, uri, headers, body)
            guard answer.status == 403, answer.code == "recent-login-needed",
                let renewed = try await logins.renew(original, with: self)
            else { return answer }
            headers[.authorization] = renewed
            return try await exchange(method, uri, headers, body)
        }

        private func exchange(
            _ method: HTTPRequest.Method,
            _ uri: String,
            _ headers: HTTPFields,
            _ body: [UInt8]?
        ) async throws -> APIResponse {
            let response = try await client.executeRequest(
                uri: uri,
                method: method,
                headers: headers,
                body: body.map { ByteBuffer(bytes: $0) }
            )
            let answer = APIResponse(response: response)
            contract?.check(method, uri, answer)
            return answer
        }

        func send(
            _ method: HTTPRequest.Method,
            _ uri: String,
            _ headers: HTTPFields = [:],
            body: String
        ) async throws -> APIResponse { try await send(method, uri, headers, body: Array(body.utf8)) }
    }
}

struct APIResponse: Sendable {
    let response: TestResponse
    let bytes: [UInt8]
    let json: ReadJSON

    init(response: TestResponse) {
        self.response = response
        bytes = Array(response.body.readableBytesView)
        json = ReadJSON(bytes)
    }

    var status: Int { response.status.code }
    var headers: HTTPFields { response.headers }
    var text: String { String(decoding: bytes, as: UTF8.self) }
    /// The title that each code was seen with.
    private static let titles = NIOLockedValueBox<[String: String]>([:])

    /// The problem code, if the response is a well-formed problem. Each code must always have the same title.
    var code: String? {
        guard headers[.contentType] == "application/problem+json", let object = json.object,
            object["status"]?.int == status, object["type"]?.string?.hasPrefix("urn:gala:problem:") == true,
            let title = object["title"]?.string, !title.isEmpty, object["requestId"]?.string == headers[.requestID]
        else { return nil }
        let code = object["code"]?.string ?? ""
        let known = Self.titles.withLockedValue { titles in
            if titles[code] == nil { titles[code] = title }
            return titles[code]
        }
        return known == title ? code : nil
    }
}

extension HTTPOptions {
    /// For tests that send more requests than a user's rate limit allows.
    static var unthrottled: HTTPOptions {
        var options = HTTPOptions(host: "127.0.0.1", port: 0)
        options.userRequestsPerSecond = 1_000_000
        return options
    }
}
