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

    private static func approve(_ world: DonorWorld) async throws {
        try await expectComparison(world.client.send(.post, world.root + "/approve").status, <, 300)
    }

    private static func contact(_ name: String, agrees: Bool = true) -> String {
        #", "donor": {"name": "\#(name)", "email": "\#(name)@example.net", "allowContact": \#(agrees)}"#
    }

    @Test func onlyNamedDonorsWhoAgreedGetItOnceUntilTheyUnsubscribe() async throws {
        try await DonorWorld.run { world in
            let ada = try await world.client.user("amelie")
            let bo = try await world.client.user("berta")
            for amount in [100, 200] { try await world.give(amount, by: ada, #", "allowContact": true"#) }
            try await world.give(100, by: bo)
            try await world.give(200, by: bo, #", "anonymous": true"#)
            try await world.record(1, Self.contact("cy"))
            try await world.record(1, Self.contact("di", agrees: false))
            try await expectEqual(world.post(world.root + "/messages", Self.thanks).code, "organization-not-approved")
            try await Self.approve(world)
            for _ in 0..<2 {
                try await expectEqual(world.post(world.root + "/messages", Self.thanks, key: "k").status, 201)
            }
            try await world.runJobs()
            let mails = world.mails("message-to-donors")
            expectEqual(mails.map(\.to).sorted(), ["amelie@example.org", "cy@example.net"])
            expectAll(mails) { $0.text.contains("We built &lt;b&gt;{sender}&lt;/b&gt;.") }

            let mail = try require(mails.first { $0.to == "cy@example.net" })
            let link = try require(mail.text.firstMatch(of: #/\/v1/unsubscribe/[a-z0-9]+/#))
            try await expectEqual(world.client.send(.post, String(link.0), [.authorization: ""]).status, 204)
            try await expectEqual(world.items("/donors?q=cy").map { $0["donor"]["allowContact"] }, [.bool(false)])
            try await world.post(world.root + "/messages", Self.thanks)
            try await world.runJobs()
            expectEqual(world.mails("message-to-donors").dropFirst(2).map(\.to), ["amelie@example.org"])
        }
    }

    @Test func mailsBeyondTheDailyLimitWaitForTheNextDay() async throws {
        try await DonorWorld.run { world in
            try await Self.approve(world)
            world.server.platform.registry[ClusterSettings.self].set(.organizerMailsPerDay, to: 2)
            for name in ["a", "b", "c"] { try await world.record(1, Self.contact(name)) }
            let path = try require(try await world.post(world.root + "/messages", Self.thanks).headers[.location])
            try await world.runJobs()
            try await expectEqual(world.get(path).json["status"].string, "waiting")
            expectEqual(world.mails("message-to-donors").count, 2)
            try await expectEqual(world.post(world.root + "/messages", Self.thanks).code, "daily-limit-reached")
            try await world.runJobs(after: .seconds(86_401))
            try await expectEqual(world.get(path).json["status"].string, "sent")
            expectEqual(
                world.mails("message-to-donors").map(\.to).sorted(),
                ["a", "b", "c"].map { $0 + "@example.net" }
            )
        }
    }

    @Test func aTicketHolderGetsItOnce() async throws {
        try await DonorWorld.run { world in
            try await Self.approve(world)
            let type = try await world.post("/v1/events/\(world.event)/ticket-types", #"{"name": "A", "price": 0}"#)
                .json["id"]
            let places =
                #"{"eventId": "\#(world.event)", "items": [{"ticketTypeId": "\#(type.string ?? "")", "quantity": 2}]}"#
            try await expectEqual(
                world.post("/v1/reservations", places, key: "r", as: world.client.user("amelie")).status,
                201
            )
            let message = Self.thanks.replacing("donors", with: "ticket-holders")
            try await expectEqual(world.post(world.root + "/messages", message).status, 422)
            try await world.post(world.root + "/messages", message.dropLast() + #", "eventId": "\#(world.event)"}"#)
            try await world.runJobs()
            expectEqual(world.mails("message-to-ticket-holders").map(\.to), ["amelie@example.org"])
        }
    }
}
