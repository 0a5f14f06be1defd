import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport

/// A request that has succeeded under an idempotency key.
private struct Sent {
    let api: DispatchScene
    let path: String
    let user: TestUser
    let body: String?
    let key: RequestKey
    let response: String

    /// Checks that an immediate replay is identical, and that no personal data is stored.
    init(_ api: DispatchScene, _ path: String, as user: TestUser, _ body: String? = nil) async throws {
        let first = try await api.post(path, as: user, body, key: "once")
        try requireComparison(first.status, <, 300, "\(first.text)")
        self.api = api
        self.path = path
        self.user = user
        self.body = body
        response = first.text
        key = RequestKey(caller: try require(UserID(user.id)), route: "POST " + path, key: "once", fingerprint: [])
        for text in try await replays() { expectContains(text, first.text, "\(path)") }
        let outcome = try await api.server.platform.requests.outcome(caller: key.caller, route: key.route, key: "once")
        guard case .concluded(.answered(let stored)) = outcome else { throw DomainError.notFound }
        let text = String(decoding: stored.content, as: UTF8.self)
        expect(!isPersonal(text), "\(path)")
    }

    /// Replaces the stored response with one that has no placeholders, as levels below 7 stored it.
    func storeWholeResponse() async throws {
        let place = RequestKey.place(caller: key.caller, route: key.route, key: "once")
        _ = try await api.server.platform.services.database.transact { txn in
            var record = try require(try await txn.record(RequestRecord.self, at: place)).record
            guard case .concluded(.answered(let stored)) = record.progress else { throw DomainError.notFound }
            let whole = RecordedResponse(
                status: stored.status,
                content: Array(response.utf8),
                location: stored.location
            )
            record.progress = .concluded(.answered(whole))
            txn.put(record, at: place)
        }
    }

    func replays() async throws -> [String] {
        let replay = try await api.post(path, as: user, body, key: "once")
        let outcome = try await api.get(OutcomeURL.path(key), as: user)
        expectComparison(replay.status, <, 300, "\(path)")
        expectEqual(outcome.status, 200, "\(path)")
        return [replay.text, outcome.text]
    }
}

private func hasDetails(_ text: String) -> Bool { ["Zebra", "+4179", "latitude"].contains { text.contains($0) } }
private func isPersonal(_ text: String) -> Bool { hasDetails(text) || text.contains("of rita") }

@Suite struct StoredResponseTests {
    private static let details =
        #", "address": "Zebra Street", "recipient": "Mrs Zebra", "note": "Zebra", "contactPhone": "+41791234567""#

    @Test func aReplayShowsAnAssociateOnlyWhatTheyMayStillRead() async throws {
        try await DispatchScene.run { api in
            try await api.request(api.service(), Self.details)
            var sent = [try await Sent(api, api.offer(to: api.alan) + "/accept", as: api.alan)]
            let order = "/v1/orders/" + (try require(try await api.me(api.alan)["order"]["id"].string))
            let code = try await api.code(of: order)
            for (step, body) in [("arrive", code), ("start", code), ("stop", "{}"), ("cash", #"{"received": false}"#)] {
                sent.append(try await Sent(api, "\(order)/\(step)", as: api.alan, body))
            }
            expectAll(sent) { hasDetails($0.response) }
            try await api.giveSiteToSeller()
            _ = try await Sent(api, order + "/cash", as: api.mia, #"{"received": true}"#)
            _ = try await Sent(api, order + "/refunds", as: api.mia, #"{"amount": 100}"#)
            _ = try await Sent(api, order + "/feedback", as: api.alan, #"{"rating": 4, "comment": "Zebra"}"#)
            for request in sent { expect(try await !request.replays().contains(where: hasDetails), "\(request.path)") }
            _ = try await api.client.send(.delete, "\(api.organization)/associates/\(api.alan.id)", as: api.mia)
            for request in sent { expect(try await !request.replays().contains(where: isPersonal), "\(request.path)") }
        }
    }

    @Test func aResponseThatWasStoredWholeIsFilteredInItsReplay() async throws {
        try await DispatchScene.run { api in
            let request = try await api.request(api.service(), #", "note": "Zebra""#)
            let sent = try await Sent(api, api.offer(to: api.alan) + "/accept", as: api.alan)
            try await sent.storeWholeResponse()
            expect(try await sent.replays().allSatisfy(hasDetails))
            try await api.post(request + "/cancel", as: api.rita)
            expect(try await !sent.replays().contains(where: hasDetails))
        }
    }

    @Test func aReplayShowsAFormerManagerNothingOfTheClient() async throws {
        try await DispatchScene.run { api in
            let max = try await api.client.user("max")
            let service = try await api.service()
            let member = "\(api.organization)/members/\(max.id)"
            _ = try await api.client.send(.put, member, as: api.mia, body: #"{"role": "manager"}"#)
            let (request, order) = try await api.order(service, Self.details)
            let call = #"{"serviceId": "\#(service)", "place": \#(DispatchScene.place), "callerName": "Mr Zebra"}"#
            let sent = [
                try await Sent(api, order + "/reassign", as: max), try await Sent(api, request + "/cancel", as: max),
                try await Sent(api, "/v1/dispatch/requests", as: max, call),
            ]
            expectAll(sent) { hasDetails($0.response) }
            _ = try await api.client.send(.delete, member, as: api.mia)
            for request in sent { expect(try await !request.replays().contains(where: isPersonal), "\(request.path)") }
        }
    }
}
