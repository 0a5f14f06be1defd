import Domain
import DomainHarness
import HTTPTypes
import HummingbirdTesting
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIPositions
@testable import APISiteServices

/// Mia's organization with an event, a meeting and a service, and the stranger Zelda, whose data is easy to recognize.
struct ConsentScene: Sendable {
    static let name = "Zelda Quixote"
    static let email = "windmill@lamancha.example"
    static let username = "stranger"
    /// Parts of Zelda's name, address, residence and position, in lower case.
    static let marks = ["zelda", "quixote", "windmill", "lamancha", "toboso", "47.0009", "8.0007"]

    let api: DispatchScene
    let outbox: RecordingTransport
    let zelda: TestUser
    /// The organization's records, by the name of their path parameter.
    private(set) var ids: [String: [String]]

    subscript(parameter: String) -> String { ids[parameter]?.first ?? "" }

    /// Runs a script, and then verifies the store.
    static func run(_ setup: TestingSetup = .router, _ script: @Sendable (inout Self) async throws -> Void) async throws
    {
        let outbox = RecordingTransport()
        let server = try await TestServer(.unthrottled, hasMail: true, outside: outbox)
        try await server.test(setup) { client async throws in
            var scene = try await ConsentScene(DispatchScene(server, client), outbox)
            try await script(&scene)
            try await server.verify()
        }
    }

    private init(_ api: DispatchScene, _ outbox: RecordingTransport) async throws {
        self.api = api
        self.outbox = outbox
        let profile = [
            "username": Self.username, "password": "password of \(Self.username)", "name": Self.name,
            "email": Self.email, "location": "El Toboso",
        ]
        let id = try require(try await api.client.post("/v1/users", strings: profile).json["id"].string)
        zelda = try await api.client.again(Self.username, id: id)
        ids = ["user": [id], "organization": [String(api.organization.split(separator: "/")[2])]]
        for (user, address) in [(zelda, Self.email), (api.mia, "mia@example.org"), (api.rita, "rita@example.org")] {
            try await api.server.users.accounts.confirm(FoldedAddress(address), of: require(UserID(user.id)))
        }
        let home = #"{"postalAddress": {"street": "1 Windmill Lane", "city": "El Toboso"}}"#
        try await send(.put, "/v1/users/me/private-profile", home, as: zelda)
        try await api.shift(api.alan, online: false)
        try await create("webhook", api.organization + "/webhooks", #"{"url": "https://example.org/hook"}"#)
        try await create("event", "/v1/events", #"{"name": "Ball", "currency": "USD", \#(owner)}"#)
        try await create("type", "/v1/events/\(self["event"])/ticket-types", #"{"name": "Seat", "price": 0}"#)
        let time = #""start": "2090-01-02T10:00", "timeZone": "UTC""#
        try await create("meeting", "/v1/meetings", #"{"name": "Board", \#(time), \#(owner)}"#)
        ids["service"] = [try await api.service("")]
    }

    // MARK: Requests

    /// The JSON member that names the organization.
    var owner: String { #""organizationId": "\#(self["organization"])""# }

    /// Sends a request that must succeed, by default as Mia.
    @discardableResult
    func send(
        _ method: HTTPRequest.Method,
        _ path: String,
        _ body: String,
        as user: TestUser? = nil
    ) async throws -> ReadJSON {
        let user = user ?? api.mia
        let response =
            if method == .post { try await api.post(path, as: user, body) } else {
                try await api.client.send(method, path, as: user, body: body)
            }
        try requireComparison(response.status, <, 300, "\(path): \(response.text)")
        return response.json
    }

    mutating func create(_ parameter: String, _ path: String, _ body: String, as user: TestUser? = nil) async throws {
        let id = try require(try await send(.post, path, body, as: user)["id"].string)
        ids[parameter, default: []].append(id)
    }

    func browser(_ username: String) async throws -> Browser {
        try await Browser(api.client.client, username: username, password: "password of \(username)")
    }

    // MARK: Naming Zelda

    mutating func invite(_ kind: Invitation.Kind) async throws {
        switch kind {
        case .membership: try await addMember()
        case .engagement: try await engage()
        case .meeting: try await addAttendee()
        case .ticket: try await giveTickets()
        }
        try await api.runJobs()
    }

    /// As an owner, and as the recipient of a report.
    private mutating func addMember() async throws {
        try await send(.put, "\(api.organization)/members/\(zelda.id)", #"{"role": "owner"}"#)
        let schedule = """
            {"report": "sales", "format": "csv", "start": "2090-01-02T10:00", "timeZone": "UTC", "period": "all", \
            "recipients": ["\(zelda.id)"], \(owner)}
            """
        try await create("schedule", "/v1/report-schedules", schedule)
    }

    /// Through the form that takes an address. Zelda is on shift for her own organization, and gets an offer.
    private mutating func engage() async throws {
        try await send(.put, "/v1/organizations/\(zelda.id)/associates/\(zelda.id)", #"{"skills": []}"#, as: zelda)
        let browser = try await browser("mia")
        let form = try await browser.open("/dispatch/\(self["organization"])/helpers/new").form()
        let page = try await browser.send(form, ["person": Self.email])
        expectEqual(page.status, 200)
        expectNotContains(page.html, Self.name)
        expectNotContains(page.html, Self.username)
        let positions = api.server.platform.positions
        let point = GeoPoint(latitude: 47.00095, longitude: 8.00075)
        try positions.report(require(point), accuracyMeters: 5, at: positions.now, of: require(UserID(zelda.id)))
        try await requireComparison(api.shift(zelda, online: true).status, ==, 200)
        let request = #"{"serviceId": "\#(self["service"])", "place": \#(DispatchScene.place)}"#
        try await create("request", "/v1/dispatch/requests", request)
        _ = try await api.offer(to: zelda)
    }

    /// Beside Mia and Rita, who get the calendar file.
    private mutating func addAttendee() async throws {
        let path = "/v1/meetings/\(self["meeting"])/attendees"
        try await send(.post, path, #"{"attendees": [{"username": "\#(Self.username)"}]}"#)
        ids["attendee"] = try await api.list("id", path, as: api.mia)
        try await send(.post, path, #"{"attendees": [{"username": "mia"}, {"username": "rita"}]}"#)
    }

    /// A complimentary ticket, and one that Rita passes on.
    private mutating func giveTickets() async throws {
        let place = #""eventId": "\#(self["event"])", "items": [{"ticketTypeId": "\#(self["type"])", "quantity": 1}]"#
        let gift = #"{\#(place), "complimentary": true, "userId": "\#(zelda.id)"}"#
        try await create("reservation", "/v1/reservations", gift)
        try await create("reservation", "/v1/reservations", "{\(place)}", as: api.rita)
        let tickets = try await tickets(of: zelda) + tickets(of: api.rita)
        try await pass(tickets[1], from: api.rita, to: Self.username)
        ids["ticket"] = tickets
    }

    func tickets(of user: TestUser) async throws -> [String] {
        try await api.list("id", "/v1/users/me/tickets", as: user)
    }

    func pass(_ ticket: String, from giver: TestUser, to username: String) async throws {
        try await send(.post, "/v1/tickets/\(ticket)/transfer", #"{"username": "\#(username)"}"#, as: giver)
    }

    // MARK: Zelda's answers

    static let invitations = "/v1/users/me/invitations"

    func openKinds() async throws -> [String] { try await api.list("kind", Self.invitations, as: zelda) }

    /// Accepts or declines all of Zelda's invitations, each twice.
    func answerAll(_ step: String) async throws {
        for item in try require(try await api.get(Self.invitations, as: zelda).json["items"].array) {
            let choice = ["kind": item["kind"].string ?? "", "id": item["id"].string ?? ""]
            for _ in 0..<2 {
                let response = try await api.client.post("\(Self.invitations)/\(step)", strings: choice, as: zelda)
                try requireComparison(response.status, ==, 204, "\(choice): \(response.text)")
            }
        }
        try await expectEqual(openKinds(), [])
        try await api.runJobs()
    }
}

extension OutgoingMail {
    /// The message without the soft line breaks of quoted-printable.
    var unfolded: String {
        String(decoding: message, as: UTF8.self).replacing("=\r\n", with: "").replacing("=3D", with: "=")
    }
}
