import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct TableSaleTests {
    @Test func tablesAndSeatsShareTheCapacity() async throws {
        try await DinnerScene.run { scene in
            let vera = try await scene.base.visit()
            let walt = try await scene.base.visit("Walt", "walt@example.org")
            let party = try await scene.buy(scene.table, as: vera)
            let tickets = try require(try await scene.get(party.path, as: vera)["tickets"].array)
            expectEqual(tickets.map { $0["groupId"].string }, Array(repeating: party.tickets.first, count: 10))
            try await scene.buy(scene.seat, 5, as: walt)
            try await expectEqual(scene.available(), 9)
            try await expectEqual(scene.reserve(scene.table, as: walt).code, "sold-out")
            let prices = try await scene.must(.get, scene.event + "/guests/export").text
            expectEqual(prices.ranges(of: ",100.00,").count, 9, "\(prices)")
            expectEqual(prices.ranges(of: ",100.01,").count, 1, "\(prices)")
        }
    }

    @Test func aTableIsRefundedWholeAndGoesToTheWaitlist() async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.buy(scene.table, as: scene.base.visit())
            try await scene.add("Acme", scene.table)
            let cleo = scene.clerk.accessToken
            try await scene.make(
                scene.event + "/waitlist",
                #"{"ticketTypeId": "\#(scene.table)", "quantity": 1}"#,
                as: cleo
            )
            let browser = try await scene.browser(scene.clerk)
            let waiting = try await browser.open("/events/\(scene.id)/waitlist?type=\(scene.table)")
            expectContains(waiting.text, "For one table: Table")
            let event = try await browser.open("/events/\(scene.id)")
            expectContains(event.text, "You are on the waitlist for one table")
            let part = try await scene.send(.post, party.path + "/refunds", #"{"ticketIds": ["\#(party.tickets[3])"]}"#)
            expectEqual(part.status, 422)
            expectContains(part.text, "incomplete")
            try await scene.must(.post, party.path + "/refunds", "{}")
            try await scene.base.runJobs()
            let offer = try require(try await scene.get("/v1/users/me/reservations", as: cleo)["items"].array?.first)
            expectEqual(offer["items"].array?.first?["admits"].int, 10)
            try await expectEqual(scene.available(), 4)
        }
    }

    @Test func aGuestNamesTheirTableLaterAndMailsATicket() async throws {
        try await DinnerScene.run { scene in
            try await scene.must(.put, scene.event + "/ticket-questions", #"{"requiresNames": true, "questions": []}"#)
            let party = try await scene.buy(scene.table, as: scene.base.visit())
            let browser = Browser(scene.base.client.client)
            let bought = try await browser.open("/guest/open?token=" + scene.base.link(to: party.id))
            expectContains(bought.text, "Name your guests")
            let typed = ["guest2-first": "Pat <Partner>", "guest2-email": " Pat@Example.org", "guest3-last": "Quinn"]
            let saved = try await browser.send(browser.open("/reservations/\(party.id)/guests").form(), typed)
            expectContains(saved.text, "1 guest has their ticket")
            try await expectEqual(scene.base.mails(to: "pat@example.org").count, 1)
            let names = try await scene.items(scene.event + "/guests").map { $0["name"].string }
            expectEqual(names.compactMap(\.self), ["Vera Verity", "Pat <Partner>", "Quinn"])
            expectEqual(names.count, 10)
        }
    }

    @Test func aHostIsToldThatARefundedTableCannotBeChangedOrSent() async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.buy(scene.table, as: scene.base.visit())
            let browser = Browser(scene.base.client.client)
            _ = try await browser.open("/guest/open?token=" + scene.base.link(to: party.id))
            let page = "/reservations/\(party.id)/guests"
            let pat = ["guest2-first": "Pat", "guest2-email": "pat@example.org"]
            let saved = try await browser.send(browser.open(page).form(), pat)
            expectContains(saved.text, "Your guests are saved.")
            let form = try await browser.open(page).form()
            try await scene.must(.post, party.path + "/refunds", "{}")
            let named = try await browser.send(form, ["guest3-last": "Quinn"])
            expectEqual(named.status, 409)
            expectContains(named.text, "a ticket that you changed is no longer valid")
            named.text.expect(has: "This order has no valid tickets left.", lacks: "Fill in what you know")
            let sent = try await browser.send(form, ["resend": party.tickets[1]])
            expectEqual(sent.status, 409)
            expectContains(sent.text, "you can no longer send this ticket")
        }
    }

    @Test func theSizeOfATableCannotChange() async throws {
        try await DinnerScene.run { scene in
            let path = scene.event + "/ticket-types/\(scene.table)"
            let olga = scene.base.organizer
            try await scene.base.patch(path, #"{"name": "Round table"}"#, olga.accessToken)
            let read = try await scene.must(.get, path)
            let changed = try await scene.base.client.send(
                .patch,
                path,
                as: olga,
                ifMatch: read.headers[.eTag],
                body: #"{"admits": 8}"#
            )
            expectEqual(read.json["admits"].int, 10)
            expectEqual(changed.status, 422)
            expectContains(changed.text, "/admits")
        }
    }

    @Test func aCopyHasTheTypesAndTablesWithMovedDatesAndNoGuests() async throws {
        try await DinnerScene.run { scene in
            let questions = #"{"questions": [{"label": "Meal", "ticketTypeId": "\#(scene.seat)"}]}"#
            try await scene.must(.put, scene.event + "/ticket-questions", questions)
            try await scene.must(.post, scene.event + "/tables", #"{"tables": [{"number": 1, "size": 10}]}"#)
            try await scene.add("Acme", scene.table)
            let made = try await scene.must(.post, scene.event + "/copies", #"{"startsAt": "2091-05-05T18:00:00Z"}"#)
                .json
            expectEqual(made["endsAt"].string?.hasPrefix("2091-05-05T23:00"), true)
            expectEqual(made["draft"], .bool(true))
            let copy = "/v1/events/\(made["id"].string ?? "")"
            let types = try await scene.items(copy + "/ticket-types")
            expectEqual(types.map { $0["admits"].int }, [10, nil])
            let question = try await scene.get(copy + "/ticket-questions")["questions"].array?.first
            expectEqual(question?["ticketTypeId"].string, types.last?["id"].string)
            let seating = try await scene.get(copy + "/seating")
            expectEqual(seating["tables"].array?.count, 1)
            expectEqual(seating["parties"].array, [])
            try await expectEqual(scene.get(copy + "/availability")["capacity"]["available"].int, 24)
        }
    }
}
