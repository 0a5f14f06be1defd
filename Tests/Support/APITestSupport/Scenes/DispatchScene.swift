import Domain
import DomainHarness
import HTTPTypes
import HummingbirdTesting
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import API
@testable import APIPositions
@testable import APISiteServices
@testable import APIStore
@testable import DomainCore

/// A server with an organization that Mia owns, its associate Alan, who is online 100 m from the place of requests, and
/// the requester Rita. Positions expire after 120 seconds.
struct DispatchScene: ServerScene, Sendable {
    let server: TestServer
    let client: TestServer.Client
    let mia: TestUser
    let rita: TestUser
    let alan: TestUser
    /// The organization's path.
    let organization: String

    static let place = #"{"latitude": 47, "longitude": 8}"#
    static let zones = #"[{"name": "City", "latitude": 47, "longitude": 8, "radiusMeters": 20000}]"#
    /// 10.00 and 0.50 a minute, and 5.00 for a late cancellation.
    static let prices = #", "baseFee": 1000, "minuteFee": 50, "cancelFee": 500"#

    /// Runs a script, and then verifies the store.
    static func run(
        _ setup: TestingSetup = .router,
        sandbox: SandboxWorld? = nil,
        outside: SimulatedOutbound = SimulatedOutbound(seed: 1),
        _ script: @Sendable (DispatchScene) async throws -> Void
    ) async throws {
        let server = try await TestServer(.unthrottled, sandbox: sandbox, hasMail: true, outside: outside)
        try await server.test(setup) { client async throws in
            try await script(DispatchScene(server, client))
            try await server.verify()
        }
    }

    init(_ server: TestServer, _ client: TestServer.Client) async throws {
        let mia = try await client.user("mia")
        try await self.init(server, client, owner: mia) {
            let made = try await client.send(.post, "/v1/organizations", as: mia, body: #"{"name": "Helping Hands"}"#)
            return try require(made.json["id"].string)
        }
    }

    /// - Parameter organization: Returns the id of an organization of `owner`, who takes Mia's part.
    init(
        _ server: TestServer,
        _ client: TestServer.Client,
        owner: TestUser,
        organization: () async throws -> String
    ) async throws {
        self.server = server
        self.client = client
        mia = owner
        rita = try await client.user("rita")
        alan = try await client.user("alan")
        self.organization = "/v1/organizations/" + (try await organization())
        try await engage(alan)
    }

    // MARK: Requests of any kind

    func get(_ path: String, as user: TestUser) async throws -> APIResponse {
        try await client.send(.get, path, as: user)
    }

    /// Posts with an idempotency key, by default a new one.
    @discardableResult
    func post(_ path: String, as user: TestUser, _ body: String? = nil, key: String? = nil) async throws -> APIResponse
    {
        try await client.postOnce(path, body, as: user, key: key)
    }

    /// Returns one member of each item of a list.
    func list(_ member: String, _ path: String, as user: TestUser) async throws -> [String] {
        try require(try await get(path, as: user).json["items"].array).compactMap { $0[member].string }
    }

    /// Runs the jobs, and returns the templates of a user's notifications about dispatch, oldest first.
    func notices(of user: TestUser) async throws -> [String] {
        try await runJobs()
        return try await list("kind", "/v1/notifications", as: user).filter { $0.hasPrefix("order-") }.reversed()
    }

    /// Runs the jobs, and returns the templates of the alerts that a manager has got, oldest first.
    func alerts(of user: TestUser) async throws -> [String] {
        try await runJobs()
        return try await list("kind", "/v1/notifications", as: user).filter { $0.hasPrefix("dispatch-") }.reversed()
    }

    /// Returns the status of one of Rita's requests or orders.
    func status(of path: String) async throws -> String? { try await get(path, as: rita).json["status"].string }

    // MARK: Associates

    /// Puts a user so far north of the place of requests.
    func move(_ user: TestUser, to meters: Int) throws {
        let positions = server.platform.positions
        let point = try require(GeoPoint(latitude: 47 + Double(meters) / 111_195, longitude: 8))
        try positions.report(point, accuracyMeters: 5, at: positions.now, of: try require(UserID(user.id)))
    }

    /// Engages a user, and makes them online and reachable.
    func engage(_ user: TestUser, at meters: Int = 100, _ body: String = #"{"skills": []}"#) async throws {
        let engaged = try await client.send(.put, "\(organization)/associates/\(user.id)", as: mia, body: body)
        try requireComparison(engaged.status, ==, 200, "\(engaged.text)")
        try move(user, to: meters)
        try await requireComparison(shift(user, online: true).status, ==, 200)
    }

    @discardableResult
    func shift(_ user: TestUser, online: Bool) async throws -> APIResponse {
        try await client.send(.put, "/v1/associates/me/shift", as: user, body: #"{"online": \#(online)}"#)
    }

    func me(_ user: TestUser) async throws -> ReadJSON { try await get("/v1/associates/me", as: user).json }

    // MARK: From the service to the order

    /// Creates a service in USD, and returns its id.
    ///
    /// - Parameter members: More members, each after a comma.
    func service(_ members: String = Self.prices) async throws -> String {
        let body = #"{"name": "Cheer", "currency": "USD", "zones": \#(Self.zones)\#(members)}"#
        let answer = try await post(organization + "/services", as: mia, body)
        return try require(answer.json["id"].string, "\(answer.text)")
    }

    func ask(_ service: String, by user: TestUser? = nil, _ members: String = "") async throws -> APIResponse {
        let body = #"{"serviceId": "\#(service)", "place": \#(Self.place)\#(members)}"#
        return try await post("/v1/dispatch/requests", as: user ?? rita, body)
    }

    /// Makes a request, and returns its path.
    @discardableResult
    func request(_ service: String, by user: TestUser? = nil, _ members: String = "") async throws -> String {
        let answer = try await ask(service, by: user, members)
        return try require(answer.headers[.location], "\(answer.text)")
    }

    /// Returns the path of an associate's open offer.
    func offer(to user: TestUser) async throws -> String {
        let status = try await me(user)
        return "/v1/offers/" + (try require(status["offer"]["id"].string))
    }

    /// Has Alan accept a new request, and returns the paths of the request and the order.
    func order(_ service: String, _ members: String = "") async throws -> (request: String, order: String) {
        try move(alan, to: 100)
        let request = try await request(service, members)
        let answer = try await post(offer(to: alan) + "/accept", as: alan)
        return (request, "/v1/orders/" + (try require(answer.json["id"].string, "\(answer.text)")))
    }

    func start(_ order: String) async throws {
        try await post(order + "/arrive", as: alan, "{}")
        try await requireComparison(post(order + "/start", as: alan, code(of: order)).status, ==, 200)
    }

    /// Returns the path of an order on which Alan has worked for so many minutes, and which is now to be paid.
    func finishedOrder(_ service: String, minutes: Int = 10, _ members: String = "") async throws -> String {
        let path = try await order(service, members).order
        try await start(path)
        // The model's clock also advances a little with every call.
        try await runJobs(after: .seconds(minutes * 60 - 30))
        let stopped = try await post(path + "/stop", as: alan)
        try requireComparison(stopped.status, ==, 200, "\(stopped.text)")
        return path
    }
}

extension DispatchScene {
    /// Returns the body that holds an order's code.
    func code(of order: String) async throws -> String {
        #"{"code": "\#(try await get(order, as: rita).json["code"].string ?? "")"}"#
    }

    /// Returns the path of an order that Rita has paid in cash.
    func closedOrder(_ service: String, _ members: String = "") async throws -> String {
        let order = try await finishedOrder(service, minutes: 1, members)
        let paid = try await post(order + "/cash", as: alan, #"{"received": true}"#)
        try requireComparison(paid.status, ==, 200, "\(paid.text)")
        return order
    }
}
