import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import NIOCore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

/// Checks that a stored response goes only to a caller who may still read it, in replays and in `/v1/outcomes`.
@Suite struct StoredResponseAccessTests {
    /// The schemas of responses that need no role, because they are public or have only the caller's own data.
    private static let unrestricted: Set<String?> = [
        "Organization", "Event", "MatchingPledge", "TicketType", "DispatchService",
        "Attachment", "Ticket", "WaitlistEntry", "Membership", "DispatchOffer", "AssociateRepayment", "RecurringGift",
    ]

    @Test func onlySignUpAndGuestLoginHandleTheirOwnReplays() async throws {
        let operations = try await WriteOperations(TestServer(sandbox: SandboxWorld())).all
        let replaying = operations.filter {
            $0.key != .none || $0.responses.contains { $0.headers.contains(.replayed) }
        }
        // Their callers have no token. A replay needs the password or the link again.
        expectEqual(replaying.filter { !$0.storesResponses }.map(\.path), ["/v1/guests/sessions", "/v1/users"])
    }

    /// Every write operation is in a script. A stranger with a copy of the request's record represents a caller who
    /// has lost every role.
    @Test(arguments: try WriteStep.scriptNames())
    func everyStoredResponseFollowsItsCallersAccess(script: String) async throws {
        try await WriteScene.run { scene in
            let stranger = try await scene.client.user("stranger")
            for step in try WriteStep.script(named: script) {
                try await Self.walk(step, scene, .organization, stranger)
            }
        }
    }

    @Test func aManagerLosesTheResponsesWithTheirRole() async throws {
        try await WriteScene.run { scene in
            let client = scene.client
            let owner = try await client.user("olga")
            let max = try await client.user("max")
            let id = try await Self.post("/v1/organizations", #"{"name": "A"}"#, as: owner, client).response
                .requiredID()
            let member = "/v1/organizations/\(id)/members/\(max.id)"
            let invitation = #"{"email": "max@example.org", "role": "manager"}"#
            let invited = try await Self.post("/v1/organizations/\(id)/invitations", invitation, as: owner, client)
            let token = try require(invited.response.json["token"].string)
            _ = try await Self.post("/v1/users/me/memberships", #"{"token": "\#(token)"}"#, as: max, client)
            let meeting =
                #"{"organizationId": "\#(id)", "name": "Zebra", "start": "2030-01-01T10:00", "timeZone": "UTC""#
            let plain = try await Self.post("/v1/meetings", meeting + "}", as: max, client)
            let minutes = try await Self.post("/v1/meetings", meeting + #", "minutes": "Zebra"}"#, as: max, client)
            let draft = #"{"organizationId": "\#(id)", "name": "Zebra", "currency": "USD", "draft": true}"#
            let event = try await Self.post("/v1/events", draft, as: max, client)
            let contact = try await Self.post(
                "/v1/organizations/\(id)/contacts",
                #"{"name": "Zebra"}"#,
                as: max,
                client
            )
            let attended = try await Self.post("/v1/meetings", meeting + #", "minutes": "Okapis"}"#, as: max, client)
            let attendees = try "/v1/meetings/\(attended.response.requiredID())/attendees"
            _ = try await Self.post(attendees, #"{"attendees": [{"username": "max"}]}"#, as: max, client)
            let service = try await Self.hiddenService(of: id, as: max, client)
            let transfers = try await Self.transfers(in: id, as: max, client)
            for sent in [service] + transfers.own + transfers.kept {
                try await expectEqual(Self.storedBody(of: sent, as: max, client), sent.response.text, "\(sent.uri)")
            }

            try await expectComparison(
                client.send(.put, member, as: owner, body: #"{"role": "member"}"#).status,
                <,
                300
            )
            for sent in [plain, attended] + transfers.own {
                try await expectEqual(Self.storedBody(of: sent, as: max, client), sent.response.text, "\(sent.uri)")
            }
            for sent in [minutes, contact, service] {
                try await expectNotContains(Self.storedBody(of: sent, as: max, client), "Zebra", "\(sent.uri)")
            }
            for sent in transfers.kept {
                let sale = try require(sent.response.json["reservationId"].string)
                try await expectNotContains(Self.storedBody(of: sent, as: max, client), sale, "\(sent.uri)")
            }
            try await expectEqual(client.send(.delete, member, as: owner).status, 204)
            for sent in [plain, minutes, event, contact] {
                try await expectNotContains(Self.storedBody(of: sent, as: max, client), "Zebra", "\(sent.uri)")
            }
        }
    }

    @Test func anAdminLosesTheResponsesWithTheirRole() async throws {
        try await WriteScene.run(mode: .test) { scene in
            let client = scene.client
            var ada = try await Self.settingRole("admin", of: client.user("ada"), client)
            let ownCall = #"{"requester": "a@example.org", "subject": "A", "text": "B"}"#
            let question = try await Self.post("/v1/support/calls", ownCall, as: ada, client)
            let ownCase = try "/v1/support/cases/" + question.response.requiredID()
            let call = #"{"requester": "zebra@example.org", "subject": "ZEBRA", "text": "B"}"#
            let code = """
                {"code": "ZEBRA", "organizationId": "\(ada.id)", "currency": "USD", "amountOff": 100, "budget": 500}
                """
            let promo = try await Self.post("/v1/dispatch/promo-codes", code, as: ada, client)
            let restricted = [
                promo, try await Self.post("/v1/support/calls", call, as: ada, client),
                try await Self.post(ownCase + "/messages", #"{"text": "ZEBRA", "internal": true}"#, as: ada, client),
            ]

            // As its requester, the former admin can still read this case, but not its internal message.
            var version = HTTPFields()
            version[.ifMatch] = try await client.send(.get, ownCase).headers[.eTag]
            let passed = try await client.send(.put, ownCase + "/requester", version, body: #"{"requester": "ada"}"#)
            expectEqual(passed.status, 200, "\(passed.text)")
            ada = try await Self.settingRole("donor", of: ada, client)
            try await expectEqual(Self.storedBody(of: question, as: ada, client), question.response.text)
            for sent in restricted {
                expectContains(sent.response.text, "ZEBRA")
                try await expectNotContains(Self.storedBody(of: sent, as: ada, client), "ZEBRA", "\(sent.uri)")
            }
            var headers = promo.headers
            headers[.authorization] = ada.authorization
            let other = try await client.send(.post, promo.uri, headers, body: code.replacing("ZEBRA", with: "OTHER"))
            expectEqual(other.code, "forbidden", "another body under the same key has had no effect")
        }
    }

    @Test func anAgentLosesTheSubjectOfAnErasedUser() async throws {
        try await WriteScene.run { scene in
            let client = scene.client
            let agent = try await Self.settingRole("agent", of: client.user("ada"), client)
            let ben = try await client.user("ben")
            let raised = try await Self.post(
                "/v1/support/cases",
                #"{"subject": "Zebra", "text": "B"}"#,
                as: ben,
                client
            )
            let claim = try await Self.post(
                "/v1/support/cases/\(raised.response.requiredID())/claim",
                "{}",
                as: agent,
                client
            )
            try await expectContains(Self.storedBody(of: claim, as: agent, client), "Zebra")
            _ = try await client.send(.delete, "/v1/users/\(ben.id)")
            for seconds: Int64 in [0, 700] { try await scene.site.advance(seconds: seconds) }
            let later = try await client.again("ada", id: agent.id)
            try await expectEqual(
                client.send(.get, "/v1/support/cases/\(raised.response.requiredID())", as: later).status,
                200
            )
            try await expectNotContains(Self.storedBody(of: claim, as: later, client), "Zebra")
        }
    }

    @Test func anAgentLosesTheirMessageInAnErasedCase() async throws {
        try await WriteScene.run { scene in
            let client = scene.client
            let agent = try await Self.settingRole("agent", of: client.user("ada"), client)
            let call = #"{"requester": "ben@example.org", "subject": "A", "text": "B"}"#
            let logged = try await Self.post("/v1/support/calls", call, as: agent, client)
            let path = try "/v1/support/cases/\(logged.response.requiredID())"
            let message = try await Self.post(path + "/messages", #"{"text": "Zebra"}"#, as: agent, client)
            try await expectContains(Self.storedBody(of: message, as: agent, client), "Zebra")
            try await expectComparison(client.send(.delete, path).status, <, 300)
            try await expectNotContains(Self.storedBody(of: message, as: agent, client), "Zebra")
        }
    }

    @Test func anAdminKeepsTheResponseOfCancellingAnotherTeamsMeeting() async throws {
        try await WriteScene.run(mode: .test) { scene in
            let client = scene.client
            let admin = try await Self.settingRole("admin", of: client.user("ada"), client)
            let host = try await client.user("ben")
            let meeting = #"{"name": "Board", "start": "2030-01-01T10:00", "timeZone": "UTC"}"#
            let created = try await Self.post("/v1/meetings", meeting, as: host, client)
            let path = try "/v1/meetings/\(created.response.requiredID())"
            let cancelled = try await Self.post(path + "/cancel", "{}", as: admin, client)
            try await expectEqual(Self.storedBody(of: cancelled, as: admin, client), cancelled.response.text)
        }
    }

    // MARK: A manager's requests

    /// Creates a service, which an admin then hides.
    private static func hiddenService(
        of organization: String,
        as manager: TestUser,
        _ client: TestServer.Client
    ) async throws -> SentRequest {
        let zone = #"{"name": "Center", "latitude": 47, "longitude": 8, "radiusMeters": 3000}"#
        let body = #"{"name": "Zebra", "currency": "USD", "baseFee": 1000, "zones": [\#(zone)]}"#
        let sent = try await post("/v1/organizations/\(organization)/services", body, as: manager, client)
        try await expectEqual(client.send(.post, "/v1/services/\(sent.response.requiredID())/hide").status, 200)
        return sent
    }

    /// Transfers the manager's own tickets and tickets that the organization keeps, each to a user and to an address.
    private static func transfers(
        in organization: String,
        as manager: TestUser,
        _ client: TestServer.Client
    ) async throws -> (own: [SentRequest], kept: [SentRequest]) {
        func transfer(_ sale: SentRequest) async throws -> [SentRequest] {
            var sent: [SentRequest] = []
            for (index, receiver) in [#"{"username": "olga"}"#, #"{"email": "ada@example.org"}"#].enumerated() {
                let ticket = try require(sale.response.json["tickets"].array?[index]["id"].string)
                sent.append(try await post("/v1/tickets/\(ticket)/transfer", receiver, as: manager, client))
            }
            return sent
        }
        let dinner = #"{"organizationId": "\#(organization)", "name": "Dinner", "currency": "USD"}"#
        let event = try await post("/v1/events", dinner, as: manager, client).response.requiredID()
        let seat = #"{"name": "Seat", "price": 0}"#
        let type = try await post("/v1/events/\(event)/ticket-types", seat, as: manager, client).response.requiredID()
        let seats = #""ticketTypeId": "\#(type)", "quantity": 2"#
        let reservation = #"{"eventId": "\#(event)", "items": [{\#(seats)}]}"#
        let own = try await post("/v1/reservations", reservation, as: manager, client)
        let order = #"{\#(seats), "name": "Ada", "payment": "free"}"#
        let kept = try await post("/v1/events/\(event)/staff-orders", order, as: manager, client)
        return try await (own: transfer(own), kept: transfer(kept))
    }

    // MARK: The scripts

    private static func walk(
        _ step: WriteStep,
        _ parent: WriteScene,
        _ parentKind: WriteScene.OwnerKind,
        _ stranger: TestUser
    ) async throws {
        for kind in step.ownerKinds(below: parentKind) {
            var scene = parent
            let start = try await scene.database.snapshot().timestamp
            defer { scene.backend.revert(to: start) }
            do {
                try await scene.perform(step, for: kind)
            } catch let refusal as WriteScene.Refusal {
                if kind == .organization, !step.isOptional {
                    Issue.record("\(step.origin) was refused: \(refusal.text)")
                }
                continue
            }
            if let sent = scene.sent, let operation = scene.writes.operation(of: step), operation.storesResponses {
                let name = step.caller ?? "owner"
                let isAdmin = operation.access == .admins || scene.variables[name + "Token"] == nil
                let caller = isAdmin ? scene.site.server.admin.id : scene.variables[name]
                try await check(sent, operation, by: caller.flatMap { UserID($0) }, stranger, scene, step.origin)
            }
            if step.verb != "GET" { try await scene.site.advance(seconds: 0) }
            for child in step.children { try await walk(child, scene, kind, stranger) }
        }
    }

    private static func check(
        _ sent: SentRequest,
        _ operation: APIRequestHandling.Operation,
        by caller: UserID?,
        _ stranger: TestUser,
        _ scene: WriteScene,
        _ origin: String
    ) async throws {
        let client = scene.client
        let snapshot = try await scene.database.snapshot()
        guard let caller, let stored = try await snapshot.record(RequestRecord.self, at: sent.key(of: caller).place)
        else {
            // The record belongs to a guest user.
            expect(operation.guestAccess != nil, "\(origin)")
            try await expectEqual(sent.repeated(by: client).text, sent.response.text, "\(origin)")
            return
        }
        try await expectEqual(storedBody(of: sent, caller, client), sent.response.text, "\(origin)")

        let schema = try require(operation.responses.first?.schema)
        let copy = try sent.key(of: require(UserID(stranger.id))).place
        _ = try await scene.database.transact { $0.put(stored.record, at: copy) }
        var body = try require(ReadJSON(Array(await storedBody(of: sent, as: stranger, client).utf8)).object)
        if unrestricted.contains(schema.name) { return }
        let placeholder = ReadJSON(Array(schema.placeholder.text.readableBytesView))
        for name in ["id", "status"] where body[name] != nil {
            expectEqual(body[name], sent.response.json[name], "\(origin)")
            body[name] = placeholder[name]
        }
        expectEqual(ReadJSON.object(body), placeholder, "\(origin)")
    }

    // MARK: Requests

    private static func storedBody(
        of sent: SentRequest,
        as user: TestUser,
        _ client: TestServer.Client
    ) async throws -> String {
        var sent = sent
        sent.headers[.authorization] = user.authorization
        return try await storedBody(of: sent, require(UserID(user.id)), client)
    }

    /// Returns the body of a replay, after checking that the outcome has the same one, and that both have the original
    /// status and `Location`. The client checks the replay against its schema.
    private static func storedBody(
        of sent: SentRequest,
        _ caller: UserID,
        _ client: TestServer.Client
    ) async throws -> String {
        let replay = try await sent.repeated(by: client)
        expectEqual(replay.status, sent.response.status, "\(sent.uri): \(replay.text)")
        expectEqual(replay.headers[.location], sent.response.headers[.location], "\(sent.uri)")
        expectEqual(replay.headers[.idempotentReplayed], "true", "\(sent.uri)")
        var headers = HTTPFields()
        headers[.authorization] = sent.headers[.authorization]
        let outcome = try await client.send(.get, OutcomeURL.path(sent.key(of: caller)), headers)
        expectEqual(outcome.json["response"]["status"].int, sent.response.status, "\(sent.uri): \(outcome.text)")
        expectEqual(outcome.json["response"]["location"].string, sent.response.headers[.location], "\(sent.uri)")
        expectContains(outcome.text, replay.text, "\(sent.uri)")
        return replay.text
    }

    private static func post(
        _ uri: String,
        _ body: String,
        as user: TestUser,
        _ client: TestServer.Client
    ) async throws -> SentRequest {
        let headers: HTTPFields = [.authorization: user.authorization, .idempotencyKey: "key-\(body.utf8.count)"]
        let response = try await client.send(.post, uri, headers, body: body)
        expectComparison(response.status, <, 300, "\(uri): \(response.text)")
        return SentRequest(method: .post, uri: uri, headers: headers, body: Array(body.utf8), response: response)
    }

    /// Returns the user with a new token, because a change of roles revokes the old one.
    private static func settingRole(
        _ role: String,
        of user: TestUser,
        _ client: TestServer.Client
    ) async throws -> TestUser {
        var headers = HTTPFields()
        headers[.ifMatch] = try await client.send(.get, "/v1/users/\(user.id)").headers[.eTag]
        let changed = try await client.send(
            .put,
            "/v1/users/\(user.id)/roles",
            headers,
            body: #"{"roles": ["\#(role)"]}"#
        )
        expectEqual(changed.status, 200, "\(changed.text)")
        return try await client.again(user.username, id: user.id)
    }
}
