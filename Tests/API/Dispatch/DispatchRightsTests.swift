import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport

extension DispatchScene {
    func accept(_ kind: String, as user: TestUser) async throws {
        let body = #"{"kind": "\#(kind)", "id": "\#(organization.dropFirst("/v1/organizations/".count))"}"#
        try await requireComparison(post("/v1/users/me/invitations/accept", as: user, body).status, ==, 204)
    }

    func moderate(_ path: String) async throws {
        try await requireComparison(client.send(.post, path).status, <, 300)
    }
}

/// Consent to an engagement, and what blocking, hiding and removal end.
@Suite struct DispatchRightsTests {
    private static let nearby = "/v1/services?latitude=47&longitude=8"

    @Test(arguments: [false, true]) func anInvitedAssociateGetsOffersAndStaysUnseen(takesOffer: Bool) async throws {
        try await DispatchScene.run { api in
            let service = try await api.service()
            let bea = try await api.client.user("bea")
            let list = api.organization + "/associates"
            _ = try await api.client.send(.delete, "\(list)/\(api.alan.id)", as: api.mia)
            _ = try await api.client.send(.put, "/v1/organizations/\(bea.id)/associates/\(bea.id)", as: bea, body: "{}")
            try await api.engage(bea)
            func isSeen() async throws -> [Bool] {
                let listed = try await api.get(list, as: api.mia).text
                return [#""online":true"#, #""reachable":true"#, #""consent":"accepted""#].map { listed.contains($0) }
            }
            try await expectEqual(isSeen(), [false, false, false])
            try await expectEqual(api.get(Self.nearby, as: api.mia).json["items"].array?.first?["free"].int, 0)
            try await api.request(service)
            let offer = try await api.offer(to: bea)
            if takesOffer {
                try await api.post(offer + "/accept", as: bea)
            } else {
                try await api.accept("engagement", as: bea)
            }
            try await api.engage(bea, #"{"skills": ["piano"]}"#)
            try await expectEqual(isSeen(), [true, true, true])
        }
    }

    /// Grant `dispatch-offers` ends with: block, removal.
    /// Grant `dispatch-orders` ends with: block, removal.
    @Test(arguments: [false, true], [false, true])
    func aDismissedOrBlockedAssociateLosesTheirOrder(isBlocked: Bool, hasStarted: Bool) async throws {
        try await DispatchScene.run { api in
            let service = try await api.service(DispatchScene.prices + #", "paymentSeconds": 0"#)
            let (request, order) = try await api.order(service, #", "address": "Zebra Street""#)
            if hasStarted { try await api.start(order) }
            if isBlocked {
                try await api.moderate("/v1/users/\(api.alan.id)/block")
            } else {
                _ = try await api.client.send(.delete, "\(api.organization)/associates/\(api.alan.id)", as: api.mia)
                try await expectEqual(api.get(order + "/feed", as: api.alan).code, "order-over")
                expect(try await !api.get(order, as: api.alan).text.contains("Zebra"))
            }
            try await api.runJobs(after: .seconds(1))
            try await expectEqual(api.status(of: order), hasStarted ? "unpaid" : "cancelled")
            try await expectEqual(api.status(of: request), hasStarted ? "matched" : "searching")
            let next = try await api.request(service, by: api.mia)
            try await api.runJobs(after: .seconds(2))
            try await expectEqual(api.get(next, as: api.mia).json["offers"].int, 0)
        }
    }

    /// Grant `dispatch-services` ends with: block, hiding.
    /// Grant `dispatch-requests` ends with: block, hiding.
    /// Grant `dispatch-offers` ends with: hiding.
    /// Grant `dispatch-orders` ends with: hiding.
    /// Grant `engagement-invitations` ends with: block, hiding.
    @Test(arguments: ["owner", "organization", "service"]) func moderationStopsAService(target: String) async throws {
        try await DispatchScene.run { api in
            let service = try await api.service()
            let bea = try await api.client.user("bea")
            let (matched, order) = try await api.order(service)
            try await api.engage(bea)
            let offered = try await api.request(service)
            let offer = try await api.offer(to: bea)
            let waiting = try await api.request(service)
            let soon = api.server.platform.services.now.advanced(by: .seconds(1_830))
            let booked = try await api.request(service, #", "startsAt": "\#(soon)""#)
            switch target {
            case "owner": try await api.moderate("/v1/users/\(api.mia.id)/block")
            case "organization": try await api.moderate(api.organization + "/hide")
            default: try await api.moderate("/v1/services/\(service)/hide")
            }
            try await expectEqual(api.post(offer + "/accept", as: bea).code, "illegal-transition")
            try await expectEqual(api.ask(service).code, "unknown-service")
            try await expectEqual(api.get("\(api.organization)/services/\(service)", as: api.rita).status, 404)
            for path in [Self.nearby, api.organization + "/services"] {
                try await expectEqual(api.list("id", path, as: api.rita), [])
            }
            for seconds in [1, 46, 2] { try await api.runJobs(after: .seconds(seconds)) }
            try await expectEqual(api.status(of: order), "cancelled")
            for request in [matched, offered, waiting] {
                try await expectEqual(api.status(of: request), "no-associate")
            }
            try await expectEqual(api.status(of: booked), "cancelled")
            let kinds = try await api.list("kind", "/v1/notifications", as: bea)
            expectEqual(kinds.contains("associate-engaged"), target == "service")
            guard target == "service" else { return }
            try await expectEqual(api.alerts(of: api.mia), ["dispatch-service-hidden"])
            try await api.moderate("/v1/services/\(service)/show")
            try await expectEqual(api.ask(service).status, 201)
        }
    }

    @Test func nobodyIsSentToABlockedRequester() async throws {
        try await DispatchScene.run { api in
            let (request, order) = try await api.order(api.service())
            try await api.moderate("/v1/users/\(api.rita.id)/block")
            try await api.runJobs()
            try await expectEqual(api.get(order, as: api.mia).json["status"].string, "cancelled")
            try await expectEqual(api.get(request, as: api.mia).json["status"].string, "no-associate")
        }
    }

    /// Grant `dispatch-alerts` ends with: block, removal.
    @Test func onlyPresentManagersAreAlerted() async throws {
        try await DispatchScene.run { api in
            var users: [TestUser] = []
            for name in ["present", "invited", "removed", "blocked"] {
                let user = try await api.client.user(name)
                let path = "\(api.organization)/members/\(user.id)"
                let body = #"{"role": "manager"}"#
                try await requireComparison(api.client.send(.put, path, as: api.mia, body: body).status, <, 300)
                if name != "invited" {
                    try await api.accept("membership", as: user)
                }
                users.append(user)
            }
            _ = try await api.order(api.service())
            _ = try await api.client.send(.delete, "\(api.organization)/members/\(users[2].id)", as: api.mia)
            try await api.moderate("/v1/users/\(users[3].id)/block")
            try await api.runJobs(after: .seconds(1_801))
            try await api.moderate("/v1/users/\(users[3].id)/unblock")
            users[3] = try await api.client.again("blocked", id: users[3].id)
            for (user, count) in zip([api.mia] + users, [1, 1, 0, 0, 0]) {
                try await expectEqual(api.alerts(of: user).count, count)
            }
        }
    }
}
