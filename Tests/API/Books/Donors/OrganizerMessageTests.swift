import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport
@testable import DomainConfiguration

@Suite struct OrganizerMessageTests {
    private static let thanks = #"{"audience": "donors", "subject": "Thanks", "text": "We built <b>{sender}</b>."}"#

    private static func approve(_ scene: DonorScene) async throws {
        try await expectComparison(scene.client.send(.post, scene.root + "/approve").status, <, 300)
    }

    private static func contact(_ name: String, agrees: Bool = true) -> String {
        #", "donor": {"name": "\#(name)", "email": "\#(name)@example.net", "allowContact": \#(agrees)}"#
    }

    @Test func onlyNamedDonorsWhoAgreedGetItOnceUntilTheyUnsubscribe() async throws {
        try await DonorScene.run { scene in
            let ada = try await scene.client.user("amelie")
            let bo = try await scene.client.user("berta")
            for amount in [100, 200] { try await scene.give(amount, by: ada, #", "allowContact": true"#) }
            try await scene.give(100, by: bo)
            try await scene.give(200, by: bo, #", "anonymous": true"#)
            try await scene.record(1, Self.contact("cy"))
            try await scene.record(1, Self.contact("di", agrees: false))
            try await expectEqual(scene.post(scene.root + "/messages", Self.thanks).code, "organization-not-approved")
            try await Self.approve(scene)
            for _ in 0..<2 {
                try await expectEqual(scene.post(scene.root + "/messages", Self.thanks, key: "k").status, 201)
            }
            try await scene.runJobs()
            let mails = scene.mails("message-to-donors")
            expectEqual(mails.map(\.to).sorted(), ["amelie@example.org", "cy@example.net"])
            expectAll(mails) { $0.text.contains("We built &lt;b&gt;{sender}&lt;/b&gt;.") }

            let mail = try require(mails.first { $0.to == "cy@example.net" })
            let link = try require(mail.text.firstMatch(of: #/\/v1/unsubscribe/[a-z0-9]+/#))
            try await expectEqual(scene.client.send(.post, String(link.0), [.authorization: ""]).status, 204)
            try await expectEqual(scene.items("/donors?q=cy").map { $0["donor"]["allowContact"] }, [.bool(false)])
            try await scene.post(scene.root + "/messages", Self.thanks)
            try await scene.runJobs()
            expectEqual(scene.mails("message-to-donors").dropFirst(2).map(\.to), ["amelie@example.org"])
        }
    }

    @Test func mailsBeyondTheDailyLimitWaitForTheNextDay() async throws {
        try await DonorScene.run { scene in
            try await Self.approve(scene)
            scene.server.platform.registry[ClusterSettings.self].set(.organizerMailsPerDay, to: 2)
            for name in ["a", "b", "c"] { try await scene.record(1, Self.contact(name)) }
            let path = try require(try await scene.post(scene.root + "/messages", Self.thanks).headers[.location])
            try await scene.runJobs()
            try await expectEqual(scene.get(path).json["status"].string, "waiting")
            expectEqual(scene.mails("message-to-donors").count, 2)
            try await expectEqual(scene.post(scene.root + "/messages", Self.thanks).code, "daily-limit-reached")
            try await scene.runJobs(after: .seconds(86_401))
            try await expectEqual(scene.get(path).json["status"].string, "sent")
            expectEqual(
                scene.mails("message-to-donors").map(\.to).sorted(),
                ["a", "b", "c"].map { $0 + "@example.net" }
            )
        }
    }

    @Test func stoppingDropsMailsThatAreAllQueued() async throws {
        try await DonorScene.run { scene in
            try await Self.approve(scene)
            try await scene.record(1, Self.contact("cy"))
            let path = try require(try await scene.post(scene.root + "/messages", Self.thanks).headers[.location])
            try await scene.server.runJobs(with: scene.server.workers { _, isCall in !isCall })
            try await expectEqual(scene.get(path).json["status"].string, "sent")
            let page = try await scene.browser(scene.tess).open("/organizations/\(scene.organization)/messages")
            page.text.expect(has: "Stop sending")
            try await expectEqual(scene.client.send(.delete, path, as: scene.tess).status, 204)
            try await scene.runJobs(after: .seconds(61))
            try await expectEqual(scene.get(path).json["status"].string, "stopped")
            expectEqual(scene.mails("message-to-donors").count, 0)
        }
    }

    @Test(arguments: [false, true]) func aNewConsentLiftsAnOptOutIfTheAddressIsConfirmed(isConfirmed: Bool) async throws
    {
        try await DonorScene.run { scene in
            try await Self.approve(scene)
            let ada = try await scene.client.user("amelie")
            if isConfirmed {
                try await scene.server.users.accounts.confirm(
                    FoldedAddress("amelie@example.org"),
                    of: require(UserID(ada.id))
                )
            }
            for amount in [100, 200] {
                try await scene.give(amount, by: ada, #", "allowContact": true"#)
                try await scene.runJobs()
                try await scene.post(scene.root + "/messages", Self.thanks)
                try await scene.runJobs()
                let mail = try require(scene.mails("message-to-donors").first)
                let link = try require(mail.text.firstMatch(of: #/\/v1/unsubscribe/[a-z0-9]+/#))
                try await expectEqual(scene.client.send(.post, String(link.0), [.authorization: ""]).status, 204)
                try await scene.runJobs(after: .seconds(1))
            }
            expectEqual(scene.mails("message-to-donors").count, isConfirmed ? 2 : 1)
        }
    }

    @Test func aWaitingMessageFollowsACorrectedAddress() async throws {
        try await DonorScene.run { scene in
            try await Self.approve(scene)
            try await scene.record(1, Self.contact("cy"))
            try await scene.post(scene.root + "/messages", Self.thanks)
            try await scene.server.runJobs(with: scene.server.workers { _, isCall in !isCall })
            let donor = try require(try await scene.items("/donors").first?["donor"]["id"].string)
            try await scene.client.patchCurrent(
                scene.root + "/donors/" + donor,
                #"{"email": "cy@example.com"}"#,
                as: scene.tess
            )
            try await scene.runJobs(after: .seconds(61))
            expectEqual(scene.mails("message-to-donors").map(\.to), ["cy@example.com"])
        }
    }

    @Test func aTicketHolderGetsItOnce() async throws {
        try await DonorScene.run { scene in
            try await Self.approve(scene)
            let type = try await scene.post("/v1/events/\(scene.event)/ticket-types", #"{"name": "A", "price": 0}"#)
                .json["id"]
            let places =
                #"{"eventId": "\#(scene.event)", "items": [{"ticketTypeId": "\#(type.string ?? "")", "quantity": 2}]}"#
            try await expectEqual(
                scene.post("/v1/reservations", places, key: "r", as: scene.client.user("amelie")).status,
                201
            )
            let message = Self.thanks.replacing("donors", with: "ticket-holders")
            try await expectEqual(scene.post(scene.root + "/messages", message).status, 422)
            try await scene.post(scene.root + "/messages", message.dropLast() + #", "eventId": "\#(scene.event)"}"#)
            try await scene.runJobs()
            expectEqual(scene.mails("message-to-ticket-holders").map(\.to), ["amelie@example.org"])
        }
    }
}
