import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

/// An organization's dinner for 24: two tables of ten at 1,000.01 USD, and seats at 120 USD. Cleo is on its staff.
struct DinnerScene: Sendable {
    static let cheque = #""payment": "cheque", "date": "2020-01-01""#

    let base: GuestScene
    let clerk: TestUser
    private(set) var organization = ""
    private(set) var id = ""
    private(set) var table = ""
    private(set) var seat = ""

    var event: String { "/v1/events/\(id)" }

    /// Runs a test, and then verifies the store.
    static func run(_ script: @Sendable (DinnerScene) async throws -> Void) async throws {
        try await GuestScene.run { base in
            var scene = DinnerScene(base: base, clerk: try await base.client.user("cleo"))
            let organization = try await scene.make("/v1/organizations", #"{"name": "River Homes"}"#)
            scene.organization = "/v1/organizations/\(organization)"
            try await scene.must(.put, scene.organization + "/members/\(scene.clerk.id)", #"{"role": "member"}"#)
            let details = """
                {"name": "Dinner", "currency": "USD", "capacity": 24, "organizationId": "\(organization)", \
                "startsAt": "2090-05-06T18:00:00Z", "endsAt": "2090-05-06T23:00:00Z"}
                """
            scene.id = try await scene.make("/v1/events", details)
            let table = #"{"name": "Table", "price": 100001, "admits": 10, "quantity": 2, "transferable": false}"#
            scene.table = try await scene.make(scene.event + "/ticket-types", table)
            scene.seat = try await scene.make(scene.event + "/ticket-types", #"{"name": "Seat", "price": 12000}"#)
            try await script(scene)
            try await base.runJobs()
            try await expectEqual(base.client.send(.get, "/v1/jobs?status=dead").json["items"].array, [])
        }
    }

    // MARK: Requests, by the organizer unless a token is given

    func send(
        _ method: HTTPRequest.Method,
        _ path: String,
        _ body: String? = nil,
        as token: String? = nil
    ) async throws -> APIResponse {
        try await base.send(method, path, token ?? base.organizer.accessToken, body)
    }

    @discardableResult func must(
        _ method: HTTPRequest.Method,
        _ path: String,
        _ body: String? = nil,
        as token: String? = nil
    ) async throws -> APIResponse {
        let response = try await send(method, path, body, as: token)
        try requireComparison(response.status, <, 300, "\(path): \(response.text)")
        return response
    }

    @discardableResult func make(_ path: String, _ body: String, as token: String? = nil) async throws -> String {
        try require(try await must(.post, path, body, as: token).json["id"].string)
    }

    func get(_ path: String, as token: String? = nil) async throws -> ReadJSON {
        try await must(.get, path, as: token).json
    }

    func items(_ path: String) async throws -> [ReadJSON] { try require(try await get(path)["items"].array) }

    func browser(_ user: TestUser? = nil) async throws -> Browser { try await base.browser(user ?? base.organizer) }

    func wait(hours: Int) async throws {
        try await base.runJobs(after: .seconds(hours * 3_600 + 1))
    }

    // MARK: Parties

    struct Party: Sendable {
        let id: String
        let tickets: [String]

        var path: String { "/v1/reservations/\(id)" }

        init(_ response: APIResponse) throws {
            id = try require(response.json["id"].string, "\(response.text)")
            tickets = response.json["tickets"].array?.compactMap { $0["id"].string } ?? []
        }
    }

    func reserve(_ type: String, _ quantity: Int = 1, as token: String) async throws -> APIResponse {
        let body = #"{"eventId": "\#(id)", "items": [{"ticketTypeId": "\#(type)", "quantity": \#(quantity)}]}"#
        return try await send(.post, "/v1/reservations", body, as: token)
    }

    @discardableResult func buy(_ type: String, _ quantity: Int = 1, as token: String) async throws -> Party {
        let held = try Party(await reserve(type, quantity, as: token))
        return try Party(await must(.post, held.path + "/payment", #"{"source": \#(GuestScene.card)}"#, as: token))
    }

    @discardableResult func add(
        _ name: String,
        _ type: String,
        _ members: String = #""payment": "free""#
    ) async throws -> Party {
        try Party(
            await must(
                .post,
                event + "/staff-orders",
                #"{"ticketTypeId": "\#(type)", "name": "\#(name)", \#(members)}"#
            )
        )
    }

    func available() async throws -> Int? {
        try await get(event + "/availability")["capacity"]["available"].int
    }

    /// Returns the closing balance of an account in the organization's books.
    ///
    /// - Parameter period: A query string. The bank's balance is not carried from one period to the next.
    func balance(_ account: String, in period: String = "") async throws -> Int {
        let accounts = try await get(organization + "/books" + period)["accounts"].array ?? []
        return accounts.filter { $0["account"].string == account }.reduce(0) { $0 + ($1["closing"].int ?? 0) }
    }
}
