import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices

/// A British charity with a cause in pounds, on 10 June 2026.
struct GiftAidScene {
    static let own = "/v1/users/me/gift-aid-declarations"

    let world: CharityScene
    let sandbox: SandboxWorld
    let event: String

    var uri: String { world.uri + "/gift-aid" }
    var services: Services { world.server.platform.services }

    static func run(_ script: @Sendable (GiftAidScene, CharityScene) async throws -> Void) async throws {
        let sandbox = SandboxWorld()
        try await CharityScene.run(sandbox: sandbox) { world in
            try await world.advance(to: "2026-06-10T12:00:00Z")
            try await world.put("/profile", CharityScene.profile)
            try await world.choose(country: "GB")
            let cause = #"{"name": "Boats", "currency": "GBP", "organizationId": "\#(world.organization)"}"#
            try await script(Self(world: world, sandbox: sandbox, event: world.create("/v1/events", cause)), world)
            try await expectEqual(world.client.send(.get, "/v1/jobs?status=dead").json["items"].array, [])
        }
    }

    // MARK: Bodies

    static func home(_ name: String) -> String {
        #"{"firstName": "\#(name)", "lastName": "Lee-Roy", "street": "2 Hill", "town": "Bath", "postalCode": "ba11aa"}"#
    }

    static func paper(
        for donor: String,
        _ name: String = "Grace",
        from: String = "2020-01-01",
        _ more: String = ""
    ) -> String {
        #"{"donorId": "\#(donor)", "details": \#(home(name)), "madeOn": "2024-01-01", "from": "\#(from)"\#(more)}"#
    }

    static func cardGift(_ amount: Int, to event: String, _ more: String = "") -> String {
        """
        {"allocations": [{"eventId": "\(event)", "amount": \(amount)}], "currency": "GBP", \
        "source": {"type": "card", "token": "tok_ok"}\(more)}
        """
    }

    func declaring(_ scope: String, _ name: String = "Berta") -> String {
        #", "taxReceipt": \#(Self.home(name)), "giftAid": {"eventId": "\#(event)", "covers": "\#(scope)"}"#
    }

    // MARK: Donors

    func confirmedUser(_ name: String = "berta") async throws -> TestUser {
        let user = try await world.client.user(name)
        try await world.server.users.accounts.confirm(
            FoldedAddress("\(name)@example.org"),
            of: require(UserID(user.id))
        )
        return user
    }

    /// Returns the donation's id, which is also that of a declaration made with it.
    @discardableResult func give(_ amount: Int, as user: TestUser, _ more: String = "") async throws -> String {
        let id = try await world.create("/v1/donations", Self.cardGift(amount, to: event, more), as: user)
        try await world.runJobs(after: .seconds(1))
        return id
    }

    /// Gives with the address `shared@example.org`.
    func give(_ amount: Int, asGuest name: String, _ more: String = "") async throws {
        let visit = #"{"name": "\#(name)", "email": "shared@example.org"}"#
        let token = try require(
            try await world.client.send(.post, "/v1/guests", body: visit).json["accessToken"].string
        )
        let headers: HTTPFields = [.authorization: "Bearer " + token, .idempotencyKey: "gift"]
        let body = Self.cardGift(amount, to: event, more)
        try await requireComparison(world.client.send(.post, "/v1/donations", headers, body: body).status, ==, 201)
        try await world.runJobs(after: .seconds(1))
    }

    func erase(_ user: TestUser) async throws {
        try await requireComparison(world.client.send(.delete, "/v1/users/\(user.id)").status, ==, 204)
        try await world.runJobs()
    }

    // MARK: Staff

    @discardableResult
    func cheque(
        _ amount: Int,
        on day: String = "2026-03-01",
        from donor: String = CharityScene.grace
    ) async throws -> (gift: String, donor: String) {
        let body =
            #"{"eventId": "\#(event)", "amount": \#(amount), "date": "\#(day)", "method": "cheque", "donor": \#(donor)}"#
        let made = try await world.post(world.uri + "/offline-gifts", body)
        return (try require(made.json["id"].string, "\(made.text)"), try require(made.json["contactId"].string))
    }

    @discardableResult
    func declare(
        _ donor: String,
        _ name: String = "Grace",
        from: String = "2020-01-01",
        _ more: String = ""
    ) async throws -> String {
        try await world.create(uri + "/declarations", Self.paper(for: donor, name, from: from, more))
    }

    /// Posts to a path below the organization.
    func post(_ path: String, _ body: String = "{}") async throws {
        let answer = try await world.post(world.uri + path, body)
        try requireComparison(answer.status, <, 300, "\(path): \(answer.text)")
    }

    func regroup(_ step: String, _ donor: String, _ other: String) async throws {
        try await post("/donors/\(donor)/\(step)", #"{"donorId": "\#(other)"}"#)
    }

    func deleteContact(_ id: String) async throws {
        try await requireComparison(
            world.client.send(.delete, world.uri + "/contacts/\(id)", as: world.owner).status,
            ==,
            204
        )
    }

    func refund(_ amount: Int, of donation: String) async throws {
        let body = #"{"allocations": [{"eventId": "\#(event)", "amount": \#(amount)}]}"#
        try await world.create("/v1/donations/\(donation)/refunds", body)
    }

    /// Returns the next claim's gifts, and then its adjustments.
    func pending(_ query: String = "") async throws -> [ClaimedLine] { try await lines(at: "/next-claim" + query) }

    /// Makes a claim, and returns its lines likewise.
    @discardableResult func claim(_ body: String = "{}") async throws -> [ClaimedLine] {
        try await lines(at: "/claims/" + world.create(uri + "/claims", body))
    }

    private func lines(at path: String) async throws -> [ClaimedLine] {
        let found = try await world.get(uri + path)
        let json = found.json
        let text = found.text
        return try (require(json["gifts"].array, "\(text)") + require(json["adjustments"].array)).map { line in
            ClaimedLine(name: line["firstName"].string, amount: line["amount"].int, reason: line["reason"].string)
        }
    }
}

/// A gift or an adjustment in a Gift Aid claim.
/// The name is the donor's first name, and only an adjustment has a reason.
struct ClaimedLine: Equatable {
    let name: String?
    let amount: Int?
    var reason: String?
}
