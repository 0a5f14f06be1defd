import Domain
import DomainHarness
import HTTPTypes
import Hummingbird
import HummingbirdTesting
import KVStore
import Logging
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices

/// The API with the money services on a model store, and a fixed set of callers.
final class MoneyServer: Sendable {
    let model = ModelBackend()
    let services: Services
    let platform: Platform
    let tokens: AccessTokens
    let service: HTTPService

    enum Person: String, CaseIterable, Sendable {
        case donor = "7"
        case stranger = "8"
        case organizer = "90"
        case admin = "1"

        var id: UserID { UserID(UInt64(rawValue) ?? 0) }

        /// An operator account, which needs no stored records.
        var account: Account {
            get throws {
                Account(
                    id: rawValue,
                    username: rawValue,
                    password: try require(.of("secret", cost: TestServer.cost)),
                    role: self == .admin ? .admin : .user
                )
            }
        }
    }

    struct NoOrganizers: Organizers {
        func mayOrganize(
            _ user: UserID,
            for organization: OrganizationID,
            in view: some RecordView
        ) async throws(TransactionError) -> Bool { false }
    }

    /// - Parameter sandbox: The payment gateway; nil for the built-in one, which supports only top-ups.
    init(heldBytesLimit: Int? = nil, sandbox: SandboxWorld? = nil) async throws {
        tokens = await AccessTokens(keys: try TokenKeys.generate(), cluster: "test", now: { 1_800_000_000 })
        let sessions = Sessions(
            operators: Operators(try AccountFile(Person.allCases.map { try $0.account })),
            users: nil,
            tokens: tokens,
            checks: TestServer.checks,
            lifetimeSeconds: 600,
            now: { 1_800_000_000 }
        )
        let cluster = FixedCluster()
        services = Services(database: Database(model), ids: CountingIDs())
        platform = Platform(
            services,
            gateway: SandboxGateway(),
            cards: sandbox.map { [model] in CardSettings(sandbox: $0, model) },
            organizers: NoOrganizers(),
            outside: NoTransport()
        )
        var options = HTTPOptions.unthrottled
        if let heldBytesLimit { options.heldBytesLimit = heldBytesLimit }
        service = HTTPService(
            options: options,
            store: MemoryStore(),
            inspector: cluster,
            operations: cluster,
            sessions: sessions,
            platform: platform,
            logger: Logger(label: "test") { JSONLogHandler(label: $0, level: .critical) }
        )
    }

    /// Runs a script against the routes, or against a live server.
    func test(
        _ setup: TestingSetup = .router,
        _ script: @Sendable (Client) async throws -> Void
    ) async throws {
        var headers: [Person: String] = [:]
        for person in Person.allCases {
            headers[person] = "Bearer " + (try await tokens.issue(to: person.account, seconds: 600))
        }
        let authorizations = headers
        try await service.application().test(setup) { client in
            try await script(Client(client: client, authorizations: authorizations, contract: Contract.of(service)))
        }
    }

    struct Client: Sendable {
        let client: any TestClientProtocol
        let authorizations: [Person: String]
        let contract: Contract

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
            if let person { headers[.authorization] = authorizations[person] }
            if let key { headers[.idempotencyKey] = key }
            let response = try await client.executeRequest(
                uri: uri,
                method: method,
                headers: headers,
                body: bytes.map { ByteBuffer(bytes: $0) }
            )
            let answer = APIResponse(response: response)
            contract.check(method, uri, answer)
            return answer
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
}
