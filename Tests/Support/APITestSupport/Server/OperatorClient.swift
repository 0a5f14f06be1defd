import Domain
import DomainHarness
import HTTPTypes
import HummingbirdTesting
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling

/// Sends requests as a fixed set of operators, whose accounts need no stored records.
struct OperatorClient: Sendable {
    enum Person: String, CaseIterable, Sendable {
        case donor = "7"
        case stranger = "8"
        case organizer = "90"
        case admin = "1"

        var id: UserID { UserID(UInt64(rawValue) ?? 0) }

        /// The account of anybody but the admin, for whom the server has one of its own.
        fileprivate var account: Account {
            get throws {
                Account(
                    id: rawValue,
                    username: rawValue,
                    password: try require(.of("secret", cost: TestServer.cost)),
                    role: .user
                )
            }
        }
    }

    let base: TestServer.Client
    let authorizations: [Person: String]

    func send(
        _ method: HTTPRequest.Method,
        _ uri: String,
        as person: Person? = .donor,
        key: String? = nil,
        _ headers: HTTPFields = [:],
        body: String? = nil
    ) async throws -> APIResponse {
        try await send(method, uri, as: person, key: key, headers, bytes: body.map { Array($0.utf8) })
    }

    func send(
        _ method: HTTPRequest.Method,
        _ uri: String,
        as person: Person? = .donor,
        key: String? = nil,
        _ headers: HTTPFields = [:],
        bytes: [UInt8]?
    ) async throws -> APIResponse {
        var headers = headers
        headers[.authorization] = person.flatMap { authorizations[$0] } ?? headers[.authorization] ?? ""
        if let key { headers[.idempotencyKey] = key }
        return try await base.send(method, uri, headers, body: bytes)
    }

    /// Creates an event of the maximum size.
    func largeEvent() async throws -> String {
        let text = String(repeating: "\u{1F3D7}", count: 5_000)
        let body = #"{"name": "A well", "currency": "USD", "description": "\#(text)"}"#
        let answer = try await send(.post, "/v1/events", as: .organizer, body: body)
        expectEqual(answer.status, 201)
        return try require(answer.json["id"].string)
    }

    /// Creates an event that accepts donations.
    func event(_ currency: String = "USD") async throws -> String {
        let body = #"{"name": "A well for the village", "currency": "\#(currency)"}"#
        let answer = try await send(.post, "/v1/events", as: .organizer, body: body)
        expectEqual(answer.status, 201)
        return try require(answer.json["id"].string)
    }

    func topUp(
        _ amount: Int,
        _ source: String = "tok_ok",
        as person: Person = .donor,
        key: String
    ) async throws -> APIResponse {
        let body = #"{"amount": \#(amount), "currency": "USD", "source": "\#(source)"}"#
        return try await send(.post, "/v1/wallet/top-ups", as: person, key: key, body: body)
    }

    func give(
        _ allocations: [(String, Int)],
        as person: Person = .donor,
        key: String,
        more: String = ""
    ) async throws -> APIResponse {
        let items = allocations.map { #"{"eventId": "\#($0.0)", "amount": \#($0.1)}"# }.joined(separator: ", ")
        let body = #"{"allocations": [\#(items)], "currency": "USD", "source": {"type": "wallet"}\#(more)}"#
        return try await send(.post, "/v1/donations", as: person, key: key, body: body)
    }
}

extension TestServer {
    /// Returns a server with the accounts of ``OperatorClient``.
    ///
    /// - Parameter sandbox: The payment gateway; nil for the built-in one, which supports only top-ups.
    static func withOperators(heldBytesLimit: Int? = nil, sandbox: SandboxWorld? = nil) async throws -> TestServer {
        var options = HTTPOptions.unthrottled
        if let heldBytesLimit { options.heldBytesLimit = heldBytesLimit }
        let accounts = try OperatorClient.Person.allCases.filter { $0 != .admin }.map { try $0.account }
        return try await TestServer(options, moreOperators: accounts, sandbox: sandbox)
    }

    /// Runs a script against the routes, or against a live server, which ``withOperators`` must have made.
    func testAsOperators(
        _ setup: TestingSetup = .router,
        _ script: @Sendable (OperatorClient) async throws -> Void
    ) async throws {
        var headers: [OperatorClient.Person: String] = [:]
        for person in OperatorClient.Person.allCases {
            let account = try person == .admin ? admin : person.account
            headers[person] = "Bearer " + (try await tokens.issue(to: account, seconds: 600))
        }
        let authorizations = headers
        try await test(setup) { try await script(OperatorClient(base: $0, authorizations: authorizations)) }
    }
}
