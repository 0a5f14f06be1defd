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

/// Checks the replays whose access depends on more than a role: a clerk's entries, and transfers of tickets.
@Suite struct DinnerReplayTests {
    /// A request that has succeeded, and can be sent again with the same idempotency key.
    private struct KeyedRequest {
        let path: String
        let body: String?
        let token: String
        let scene: DinnerScene
        let response: APIResponse

        init(_ path: String, _ body: String? = nil, as token: String, _ scene: DinnerScene) async throws {
            self.path = path
            self.body = body
            self.token = token
            self.scene = scene
            response = try await scene.base.send(.post, path, token, body, key: "repeated")
            try requireComparison(response.status, <, 300, "\(path): \(response.text)")
        }

        func expectSameReplay() async throws {
            try await expectEqual(replay().text, response.text, "\(path)")
        }

        func expectWithheldReplay() async throws {
            let replay = try await replay()
            expectEqual(replay.json["id"], response.json["id"], "\(path)")
            try expectNotContains(replay.text, require(response.json["reservationId"].string), "\(path)")
        }

        private func replay() async throws -> APIResponse {
            let replay = try await scene.base.send(.post, path, token, body, key: "repeated")
            expectEqual(replay.status, response.status, "\(path): \(replay.text)")
            return replay
        }
    }

    private static let receiver = #"{"email": "pat@example.org"}"#

    @Test func aClerkLosesTheResponsesWhenTheEntryLeavesTheirList() async throws {
        try await DinnerScene.run { scene in
            try await scene.add("Sam Speaker", scene.seat)
            try await scene.must(.post, scene.event + "/paddles", "{}")
            let path = scene.event + "/commitments"
            let clerk = scene.clerk.accessToken
            let organizer = scene.base.organizer.accessToken
            let entry = try await KeyedRequest(path, #"{"paddle": 101, "amount": 500}"#, as: clerk, scene)
            let mistake = try await scene.make(path, #"{"paddle": 101, "amount": 600}"#, as: clerk)
            let undo = try await KeyedRequest(path + "/\(mistake)/undo", as: clerk, scene)
            let byOrganizer = try await KeyedRequest(path, #"{"paddle": 101, "amount": 700}"#, as: organizer, scene)

            try await scene.wait(hours: 23)
            try await expectEqual(scene.get(path, as: clerk)["items"].array?.count, 2)
            try await entry.expectSameReplay()
            try await undo.expectSameReplay()

            try await scene.wait(hours: 1)
            try await expectEqual(scene.get(path, as: clerk)["items"].array, [])
            try await entry.expectWithheldReplay()
            try await undo.expectWithheldReplay()
            try await expectEqual(scene.send(.post, undo.path, as: clerk).status, 404, "with a new key")
            try await byOrganizer.expectSameReplay()
        }
    }

    @Test func aHolderWhoIsNotTheBuyerKeepsTheResponseToTheirTransfer() async throws {
        try await DinnerScene.run { scene in
            let holder = try await scene.base.client.user("hana")
            let path = Self.transfer(of: try await scene.add("Sam Speaker", scene.seat))
            try await scene.must(.post, path, #"{"username": "hana"}"#)
            try await KeyedRequest(path, Self.receiver, as: holder.accessToken, scene).expectSameReplay()
        }
    }

    @Test func aFormerManagerLosesATransferThatAnEarlierReleaseStored() async throws {
        try await DinnerScene.run { scene in
            let member = scene.organization + "/members/\(scene.clerk.id)"
            let manager = scene.clerk.accessToken
            try await scene.must(.put, member, #"{"role": "manager"}"#)
            let kept = Self.transfer(of: try await scene.add("Sam Speaker", scene.seat))
            let bought = Self.transfer(of: try await scene.buy(scene.seat, as: manager))
            let asManager = try await KeyedRequest(kept, Self.receiver, as: manager, scene)
            let asBuyer = try await KeyedRequest(bought, Self.receiver, as: manager, scene)
            try await expectEqual(Self.removeLocationsOfTransfers(scene), 2)
            try await asManager.expectSameReplay()

            try await scene.must(.delete, member)
            try await asManager.expectWithheldReplay()
            try await asBuyer.expectSameReplay()
        }
    }

    @Test func aGuestKeepsATransferThatAnEarlierReleaseStored() async throws {
        try await DinnerScene.run { scene in
            let path = Self.transfer(of: try await scene.add("Sam Speaker", scene.seat))
            try await scene.must(.post, path, #"{"email": "\#(GuestScene.address)"}"#)
            let guest = try await scene.base.token(of: scene.base.signInLink())
            let passedOn = try await KeyedRequest(path, Self.receiver, as: guest, scene)
            try await passedOn.expectSameReplay()
            try await expectEqual(Self.removeLocationsOfTransfers(scene), 2)
            try await passedOn.expectSameReplay()
        }
    }

    @Test(arguments: [false, true])
    func aGuestCanSendTheTransferFormAgain(hasAccount: Bool) async throws {
        try await DinnerScene.run { scene in
            let ticket = try await Self.ticket(sentTo: GuestScene.address, scene)
            var browser = Browser(scene.base.client.client)
            if hasAccount {
                browser = try await scene.browser(Self.claimingAccount(scene))
            } else {
                _ = try await browser.open("/guest/open?token=" + scene.base.link(to: ticket))
            }
            let form = try await browser.open("/tickets/\(ticket)/pass-on").form()
            let confirmation = "The ticket has been transferred"
            for _ in 0..<2 {
                try await expectContains(browser.send(form, ["username": "pat@example.org"]).text, confirmation)
            }
            try await expectNotContains(browser.send(form, ["username": "kim@example.org"]).text, confirmation)
            let stranger = Browser(scene.base.client.client)
            try await expectNotContains(stranger.send(form, ["username": "pat@example.org"]).text, confirmation)
        }
    }

    @Test func anAccountGetsTheOutcomesOfAnEarlierAddress() async throws {
        try await DinnerScene.run { scene in
            let path = try await "/v1/tickets/\(Self.ticket(sentTo: GuestScene.address, scene))/transfer"
            let vera = try await Self.claimingAccount(scene)
            let user = try require(UserID(vera.id))
            try await scene.base.patch("/v1/users/me", #"{"email": "new@example.org"}"#, vera.accessToken)
            _ = try await Self.ticket(sentTo: "new@example.org", scene)
            try await scene.base.server.users.accounts.confirm(FoldedAddress("new@example.org"), of: user)

            let sent = try await KeyedRequest(path, Self.receiver, as: vera.accessToken, scene)
            for (name, status) in [("repeated", "completed"), ("unsent", "absent")] {
                let key = RequestKey(caller: user, route: "POST \(path) guest:0", key: name, fingerprint: [])
                try await expectEqual(scene.get(OutcomeURL.path(key), as: vera.accessToken)["status"].string, status)
            }
            try await sent.expectSameReplay()
        }
    }

    /// Returns the id of a new ticket that the guest user of an address holds.
    private static func ticket(sentTo address: String, _ scene: DinnerScene) async throws -> String {
        let party = try await scene.add("Sam Speaker", scene.seat)
        try await scene.must(.post, transfer(of: party), #"{"email": "\#(address)"}"#)
        return party.tickets[0]
    }

    /// Returns a new account that has confirmed the guest's address.
    private static func claimingAccount(_ scene: DinnerScene) async throws -> TestUser {
        let user = try await scene.base.client.user("vera")
        let address = FoldedAddress(GuestScene.address)
        try await scene.base.server.users.accounts.confirm(address, of: require(UserID(user.id)))
        return user
    }

    private static func transfer(of party: DinnerScene.Party) -> String { "/v1/tickets/\(party.tickets[0])/transfer" }

    /// Rewrites the stored responses of transfers as releases up to level 7 stored them, and returns their number.
    private static func removeLocationsOfTransfers(_ scene: DinnerScene) async throws -> Int {
        let database = scene.base.server.platform.services.database
        let snapshot = try await database.snapshot()
        let keys = scene.base.server.backend.contents.map(\.key).filter {
            (try? KeyReader($0))?.table == .requests && String(decoding: $0, as: UTF8.self).contains("/transfer")
        }
        for key in keys {
            var record = try Stored<RequestRecord>(require(try await snapshot.get(key)), at: key).record
            guard case .concluded(.answered(let response)) = record.progress else { continue }
            record.progress = .concluded(
                .answered(RecordedResponse(status: response.status, content: response.content))
            )
            let encoded = record.encoded
            _ = try await database.transact { $0.put(encoded, at: key) }
        }
        return keys.count
    }
}
