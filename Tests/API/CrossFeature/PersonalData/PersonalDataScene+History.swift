import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

extension PersonalDataScene {
    /// The records of Zelda's activity.
    struct History {
        /// Ids for route parameters, by the preceding path segment.
        var ids: [String: [String]] = [:]
        let friend: TestUser
        var named = ""
        var anonymous = ""
        var ownEvent = ""
        var webhook = ""
    }

    /// Takes Zelda through every feature, and leaves nothing that prevents her erasure.
    func useEveryFeature() async throws -> History {
        var history = History(friend: try await client.user("berta"))
        history.ids = ["users": [zelda.id], "events": [event], "organizations": [organization, zelda.id]]
        let hook = #"{"url": "https://example.org/hook"}"#
        history.webhook = try await create("/v1/organizations/\(organization)/webhooks", hook, as: organizer)
        history.ids["webhooks"] = [history.webhook]
        try await useAccount()
        try await donate(&history)
        try await useTickets(&history)
        try await organize(&history)
        try await runJobs()
        return history
    }

    private func useAccount() async throws {
        let home = #"{"postalAddress": {"street": "1 Quixote Lane", "city": "El Toboso"}}"#
        try await requireComparison(
            client.send(.put, "/v1/users/me/private-profile", as: zelda, body: home).status,
            ==,
            200
        )
        let channels = #"["inbox", "email", "sms", "push"]"#
        let settings = #"{"phone": "\#(Self.phone)", "topics": {"receipts": \#(channels), "account": \#(channels)}}"#
        try await patch("/v1/users/me/notification-settings", settings, as: zelda)
        try await create("/v1/users/me/devices", #"{"token": "zelda-phone"}"#, as: zelda)
        try await create(
            SamplePush.path,
            SamplePush.subscription("https://push.example/zelda"),
            as: zelda
        )
        let reset = #"{"username": "\#(Self.username)"}"#
        try await expectEqual(client.send(.post, "/v1/password-resets", [.authorization: ""], body: reset).status, 202)
        let member = "/v1/organizations/\(organization)/members/\(zelda.id)"
        try await expectEqual(client.send(.put, member, as: organizer, body: #"{"role": "owner"}"#).status, 200)
        try await runJobs()
    }

    private func donate(_ history: inout History) async throws {
        try await topUp(1_500)
        history.named = try await give(500, #", "message": "With love, \"Zelda\" \\ Quixote""#)
        history.anonymous = try await give(777, #", "anonymous": true, "message": "Secretly, Zelda""#)
        let byCard = try await give(900, card: "tok_ok", #", "message": "By card, Zelda""#)
        try await create("/v1/donations/\(byCard)/refunds", "{}", as: organizer)
        let monthly = #", "interval": "monthly", "message": "Monthly, Zelda""#
        history.ids["recurring-gifts"] = [
            try await create("/v1/recurring-gifts", gift(223, monthly), as: zelda),
            try await create("/v1/recurring-gifts", gift(600, card: "tok_ok", monthly), as: zelda),
        ]
        history.ids["donations"] = [history.named, history.anonymous, byCard]
        try await runJobs()
        for (segment, uri) in [
            ("transactions", "/v1/events/\(event)/donations"), ("refunds", "/v1/events/\(event)/refunds"),
        ] {
            history.ids[segment] = try await ids(in: uri, as: organizer)
        }
        history.ids["payments"] = try await ids(in: "/v1/users/me/payments", as: zelda)
    }

    private func useTickets(_ history: inout History) async throws {
        let types = "/v1/events/\(event)/ticket-types"
        let refundable = #"{"name": "Seat", "price": 300, "refundableUntil": "2099-01-01T00:00:00Z"}"#
        let seat = try await create(types, refundable, as: organizer)
        let box = try await create(types, #"{"name": "Box", "price": 0, "quantity": 1}"#, as: organizer)
        func reserve(_ type: String, _ count: Int, as user: TestUser) async throws -> String {
            let items = #"[{"ticketTypeId": "\#(type)", "quantity": \#(count)}]"#
            return try await create("/v1/reservations", #"{"eventId": "\#(event)", "items": \#(items)}"#, as: user)
        }

        let bought = try await reserve(seat, 3, as: zelda)
        let card = #"{"source": {"type": "card", "token": "tok_ok"}}"#
        try await create("/v1/reservations/\(bought)/payment", card, as: zelda)
        let tickets = try await ids(in: "/v1/users/me/tickets", as: zelda)
        try await create("/v1/tickets/\(tickets[0])/transfer", #"{"username": "berta"}"#, as: zelda)
        let back = #"{"ticketIds": ["\#(tickets[1])"], "reason": "Zelda is ill"}"#
        try await create("/v1/reservations/\(bought)/refunds", back, as: zelda)
        let code = try await client.send(.get, "/v1/tickets/\(tickets[2])", as: zelda).json["code"].string ?? ""
        try await create("/v1/check-ins", #"{"code": "\#(code)", "gate": "North", "nonce": "1"}"#, as: organizer)

        _ = try await reserve(box, 1, as: history.friend)
        let present = try await ids(in: "/v1/users/me/tickets", as: history.friend).first { $0 != tickets[0] } ?? ""
        try await create("/v1/events/\(event)/waitlist", #"{"ticketTypeId": "\#(box)", "quantity": 1}"#, as: zelda)
        try await create("/v1/tickets/\(present)/transfer", #"{"username": "ZQuixote"}"#, as: history.friend)
        history.ids["reservations"] = [bought, try await reserve(seat, 1, as: zelda)]
        history.ids["tickets"] = tickets + [present]
    }

    private func organize(_ history: inout History) async throws {
        let details = #"{"name": "A well", "currency": "USD", "description": "Call Zelda: \#(Self.phone)"}"#
        let own = try await create("/v1/events", details, as: zelda)
        history.ownEvent = own
        history.ids["events"]?.append(own)
        let hook = #"{"url": "https://lamancha.example/hook"}"#
        let webhook = try await create("/v1/organizations/\(zelda.id)/webhooks", hook, as: zelda)
        history.ids["webhooks"]?.append(webhook)
        try await patch("/v1/events/\(own)", #"{"goal": 900}"#, as: zelda)

        try await create("/v1/donations", gift(400, to: own, card: "tok_ok"), as: history.friend)
        let order = #"{"from": "gifts", "amount": 400, "bankAccount": "Zelda Quixote, account 99887766"}"#
        let payout = try await create("/v1/events/\(own)/payouts", order, as: zelda)
        history.ids["payouts"] = [payout]
        for (step, body) in [("approve", "{}"), ("pay", #"{"bankReference": "B1"}"#)] {
            let answer = try await client.send(.post, "/v1/payouts/\(payout)/\(step)", body: body)
            try requireComparison(answer.status, ==, 200, "\(answer.text)")
        }
    }

    func ids(in uri: String, as user: TestUser) async throws -> [String] {
        try require(try await client.send(.get, uri, as: user).json["items"].array).compactMap { $0["id"].string }
    }
}
