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

/// A site with mail, whose users are signed in both in a browser and through the API.
struct StaffScene {
    struct Person {
        let user: TestUser
        let browser: Browser
    }

    let site: MailScene
    let client: TestServer.Client
    private var recoveryCodes: [String: [String]] = [:]

    init(site: MailScene, client: TestServer.Client) {
        self.site = site
        var client = client
        client.logins = nil
        self.client = client
    }

    static func run(
        _ mode: GatewayMode = .test,
        _ script: @Sendable (inout StaffScene) async throws -> Void
    ) async throws {
        var policy = SecurityPolicy()
        policy.unconfirmedPerDay = 1_000
        let sandbox = SandboxWorld()
        sandbox.mode = mode
        let site = try await MailScene(policy, options: .unthrottled, sandbox: sandbox)
        try await site.test { client async throws in
            var scene = StaffScene(site: site, client: client)
            try await script(&scene)
        }
    }

    /// Lets time pass in the store only, so that access tokens stay valid.
    func wait(minutes: Int) { site.server.backend.advance(by: .seconds(60 * minutes)) }

    // MARK: Logins

    mutating func enroll(_ user: TestUser) async throws {
        recoveryCodes[user.id] = try await site.server.enroll(user, through: client)
    }

    mutating func code(of user: TestUser) -> String? { recoveryCodes[user.id]?.popLast() }

    mutating func signIn(_ user: TestUser) async throws -> Person {
        var fields = ["username": user.username, "password": user.password]
        let browser = Browser(client.client)
        let page = try await browser.send(browser.open("/sign-in").form(), fields)
        if let code = code(of: user) { _ = try await browser.send(page.form("/sign-in/code"), ["code": code]) }
        fields["code"] = code(of: user)
        let session = try await client.post("/v1/sessions", strings: fields).json
        let renewed = TestUser(
            id: user.id,
            username: user.username,
            password: user.password,
            accessToken: try require(session["accessToken"].string),
            refreshToken: session["refreshToken"].string ?? ""
        )
        return Person(user: renewed, browser: browser)
    }

    /// Returns a new admin whose login is no longer recent.
    mutating func oldAdmin() async throws -> Person {
        let user = try await client.user("theadmin")
        if site.server.platform.policy.requiresAdminSecondFactor { try await enroll(user) }
        try await promote(user)
        let person = try await signIn(user)
        wait(minutes: 15)
        return person
    }

    /// Returns an admin with a second factor and a recent login. A day passes, so that both have waited long enough.
    mutating func establishedAdmin(_ name: String) async throws -> Person {
        let user = try await client.user(name)
        try await enroll(user)
        try await promote(user)
        wait(minutes: 24 * 60)
        return try await signIn(user)
    }

    // MARK: Requests

    /// Sends `METHOD /path [BODY]` below `/v1`, by default as the operator.
    @discardableResult
    func send(_ request: String, as user: TestUser? = nil) async throws -> APIResponse {
        let parts = request.split(separator: " ", maxSplits: 2).map(String.init)
        var headers: HTTPFields = [.idempotencyKey: RequestIdentity.minted()]
        headers[.authorization] = user?.authorization
        if parts[1].hasSuffix("/roles") {
            headers[.ifMatch] = try await client.send(.get, "/v1" + parts[1].dropLast(6)).headers[.eTag]
        } else if parts[0] == "PATCH" || parts[1].hasPrefix("/config/") {
            headers[.ifMatch] = try await client.send(.get, "/v1" + parts[1], headers).headers[.eTag]
        }
        let method = try require(HTTPRequest.Method(parts[0]))
        return try await client.send(
            method,
            "/v1" + parts[1],
            headers,
            body: parts.count > 2 ? Array(parts[2].utf8) : nil
        )
    }

    /// Sends a request that must succeed, and returns the id in its response, if any.
    @discardableResult
    func must(_ request: String, as user: TestUser? = nil) async throws -> String {
        let response = try await send(request, as: user)
        try requireComparison(response.status, <, 300, "\(request): \(response.text)")
        return response.json["id"].string ?? ""
    }

    func promote(_ user: TestUser, by admin: TestUser? = nil) async throws {
        try await must(#"PUT /users/\#(user.id)/roles {"roles": ["admin"]}"#, as: admin)
    }

    func fund(_ event: String, as user: TestUser) async throws {
        try await must(#"POST /wallet/top-ups {"amount": 5000, "currency": "USD", "source": "tok_ok"}"#, as: user)
        let gift = #""allocations": [{"eventId": "\#(event)", "amount": 5000}], "currency": "USD""#
        try await must(#"POST /donations {\#(gift), "source": {"type": "wallet"}}"#, as: user)
    }

    func payout(from event: String, to account: String = "Ours", as user: TestUser) async throws -> String {
        let body = #"{"from": "gifts", "amount": 100, "bankAccount": "\#(account)"}"#
        return try await must("POST /events/\(event)/payouts \(body)", as: user)
    }

    func log(_ query: String = "") async throws -> [ReadJSON] {
        try require(try await send("GET /security-log?\(query)").json["items"].array)
    }
}
