import Domain
import DomainHarness
import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

/// The pages of dispatch, in a browser without scripts.
@Suite struct DispatchPageTests {
    @Test func anOrderGoesFromTheSearchToTheRating() async throws {
        try await DispatchScene.run(sandbox: SandboxWorld()) { api in
            _ = try await api.service()
            let rita = try await api.browser("rita")
            let alan = try await api.browser("alan")
            try await expectEqual(rita.open("/helpers?place=Mill+Lane").status, 422)
            try await rita.open("/helpers?place=0,0").shows("No service is offered")
            let found = try await rita.open("/helpers?place=47N+8E&minutes=30")
            found.shows("Helping Hands", "$25.00", "1 min away")
            let form = try await rita.follow("Cheer", on: found).form()
            try await rita.send(form, ["promoCode": "NONE"]).shows("This code is unknown")
            let waiting = try await rita.send(form, ["note": "<b>Twelve</b> tables"])
            try await expectEqual(rita.send(form, ["note": "<b>Twelve</b> tables"]).address, waiting.address)
            waiting.shows("A helper is being asked now")

            let page = try await alan.take("accept", on: "/associate").address
            expect(try await rita.open(waiting.address + "/feed?seen=searching").html.contains("event: go"))
            let tracked = try await rita.open(waiting.address)
            tracked.shows("is expected", "100 m north of the location", "<b>Twelve</b> tables")
            let code = String(try require(tracked.html.firstMatch(of: #/secret-code[^>]*>(\d{4})</#)?.1))
            expectEqual(tracked.address, page)
            expectNotContains(tracked.text, "Commission")
            for other in [alan, try await api.browser("mia")] {
                expect(try await !other.open(page).html.contains("secret-code"))
            }
            expect(try await !api.browser("mia").open(page).html.contains("class=\"map\""))

            try api.move(api.alan, to: 900)
            try await alan.take("arrive", on: page).shows("We do not see you within 200 m")
            _ = try await alan.take("arrive", on: page, ["code": code])
            try await alan.take("no-show", on: page).shows("Please wait a little longer")
            try await alan.take("start", on: page, ["code": "x"]).shows("This code is incorrect")
            try await alan.take("start", on: page, ["code": code]).shows("You are at work")
            try await api.runJobs(after: .seconds(570))
            try await rita.take("stop", on: page).shows("10 min of help", "To pay $15.00")
            try await rita.take("pay", on: page, ["source": "wallet"]).shows("balance is too low")
            try await rita.take("pay", on: page, ["source": "cash", "tip": "2,50"]).shows("Give $17.50 in cash")
            let closed = try await alan.take("cash-received", on: page)
            closed.shows("$17.50 was paid in cash", "You earn $15.25")
            let invoice = try await rita.follow("-000001", on: rita.open(page))
            invoice.shows("Helping Hands", "Tip $2.50")
            try await expectEqual(rita.follow("PDF", on: invoice).headers[.contentType], "application/pdf")
            try await rita.follow("Printable page", on: invoice).shows("-000001")
            try await rita.take("rate", on: page, ["rating": "5", "comment": "Lovely"]).shows("You Lovely 5 of 5")
            try await rita.open("/me/orders?list=completed").shows("Cheer", "$17.50")
            try await alan.take("repay", on: "/associate/money").shows("You owe $2.25", "balance is too low")
            try await api.runJobs()
            expect(try await rita.open("/me/inbox").html.contains("href=\"\(page)\""))

            _ = try await api.client.user("sam")
            let stranger = try await api.browser("sam")
            for path in [
                page, page + "/feed", page + "/history", invoice.address, waiting.address, api.scene + "/services",
            ] {
                try await expectEqual(stranger.open(path).status, 404, "\(path)")
            }
            try await stranger.open("/associate").shows("No organization has added you")
        }
    }

    @Test func aCancellationFeeIsChargedOnlyAfterItWasShown() async throws {
        try await DispatchScene.run { api in
            let rita = try await api.browser("rita")
            let order = try await api.order(api.service()).order
            let free = try await rita.follow("Cancel the request", on: rita.open(String(order.dropFirst(3))))
            free.shows("costs nothing")
            try await api.runJobs(after: .seconds(150))
            let warned = try await rita.send(free.form())
            warned.shows("no longer free", "a fee of $5.00")
            try await expectEqual(api.get(order, as: api.rita).json["status"].string, "accepted")
            try await rita.send(warned.form()).shows("Cancelled with a fee", "To pay $5.00")
        }
    }

    @Test func aLaterRequestWaitsAndAnUnservedOneCanBeRepeated() async throws {
        try await DispatchScene.run { api in
            let rita = try await api.browser("rita")
            let alan = try await api.browser("alan")
            let form = try await rita.open("/helpers/services/\(try await api.service())?place=47,8").form()
            try await rita.send(form, ["when": "later", "startsAt": "1970-01-02T10:00"]).shows("between now and a year")
            let tomorrow = api.server.platform.services.now.advanced(by: .seconds(86_400)).description.prefix(16)
            let booked = try await rita.send(form, ["when": "later", "startsAt": String(tomorrow)])
            try await rita.open("/me/orders").shows("Booked")
            try await rita.send(booked.form(booked.address + "/cancel")).shows("The request is cancelled")

            let waiting = try await rita.send(form, ["address": "9 Mill Lane"])
            try await alan.take("decline", on: "/associate").shows("You are online")
            try await api.runJobs(after: .seconds(601))
            let unserved = try await rita.open(waiting.address)
            unserved.shows("No helper is available", "We asked one helper")
            let again = try await rita.follow("Ask again", on: unserved)
            try expectEqual(again.form().fields["address"], "9 Mill Lane")
            expect(!again.address.contains("Mill"))
            try await expectEqual(api.browser("mia").open(again.address).address, "/helpers")
            try await alan.open("/associate").shows("until you share your position")
            try await alan.take("position", on: "/associate", ["place": "47.001 8"]).shows("Waiting for an offer")
            try await alan.take("offline", on: "/associate").shows("You are offline")
            try await alan.take("leave", on: "/associate").shows("You have left", "Helping Hands")
            expect(try await !alan.take("allow", on: "/associate").text.contains("Helping Hands"))
        }
    }

    @Test func aCardPaysWithItsTipAndTheHelperIsPaidOut() async throws {
        try await DispatchScene.run(sandbox: SandboxWorld()) { api in
            let page = try await api.billPage()
            let rita = try await api.browser("rita")
            let alan = try await api.browser("alan")
            let entry = try await rita.take("pay", on: page, ["source": "card", "tip": "$1"])
            let form = try await rita.open(entry.address + "&card=tok_ok").form()
            for _ in 0..<2 { try await rita.send(form).shows("$16.00 was paid by card") }
            let account = ["accountUSD": "de89370400440532013000"]
            try await alan.take("payout", on: "/associate/money", account).shows(
                "$13.75",
                "DE89 3704",
                "Awaiting approval"
            )
            try await alan.take("cancel", on: "/associate/money").shows("You have $13.75", "Request cancelled")
        }
    }

    @Test func aManagerDecidesOnCashRefundsAndWaives() async throws {
        try await DispatchScene.run { api in
            let page = try await api.billPage()
            let mia = try await api.browser("mia")
            _ = try await api.browser("rita").take("pay", on: page, ["source": "cash"])
            try await api.browser("alan").take("cash-missing", on: page).shows("A manager will decide")
            try await mia.open(api.scene + "/orders").shows("Cash disputed")
            try await mia.open(page).text.expect(has: "Only the helper can confirm", "No cash was paid")
            try await api.browser("alan").take("cash-received", on: page).shows("$15.00 was paid in cash")
            try await mia.take("refund", on: page, ["amount": "16"]).shows("At most $15.00")
            try await mia.take("refund", on: page, ["amount": "5", "reason": "Late"]).shows("Credit note", "−$5.00")
            try await mia.open(page + "/history").shows("The cash was not received", "Money was refunded")
            try await mia.open(api.scene + "/invoices").shows("-000001", "-000002")
            try await mia.open(api.scene + "/invoices?year=9999").shows("There are no invoices")
            try await mia.open(api.scene + "/board?list=requests").shows("Helper found")
            let second = try await api.billPage()
            try await expectEqual(mia.take("waive", on: second).status, 422)
            try await mia.take("waive", on: second, ["reason": "Charity"]).shows("The bill was waived", "Charity")
        }
    }

    @Test func aManagerStopsLowersAndReassigns() async throws {
        try await DispatchScene.run { api in
            let service = try await api.service()
            let mia = try await api.browser("mia")
            try await expectEqual(mia.open(api.scene).address, api.scene + "/board")
            let order = try await api.order(service).order
            let page = String(order.dropFirst(3))
            try await api.start(order)
            try await api.runJobs(after: .seconds(570))
            try await mia.take("stop", on: page).shows("To pay $15.00")
            try await mia.take("correct", on: page, ["price": "16", "why": "Slow"]).shows("at most $15.00")
            try await mia.take("correct", on: page, ["minutes": "11", "why": "Slow"]).shows("from 0 to 10")
            try await mia.take("correct", on: page, ["minutes": "4", "why": "Slow"]).shows("To pay $12.00", "Slow")
            try await mia.take("correct", on: page, ["price": "0", "why": "Slow"]).shows("nothing to pay")

            let second = String(try await api.order(service).order.dropFirst(3))
            let bea = try await api.client.user("bea")
            try await api.engage(bea)
            try await api.shift(bea, online: false)
            let request = try await mia.take("reassign", on: second)
            request.shows("Name of bea", "Offline")
            try await mia.take("assign", on: request.address, ["associateId": bea.id]).shows("has not answered yet")
            try await mia.open(second).shows("is not coming")
        }
    }

    @Test func aPriceThatHasChangedIsShownBeforeItBinds() async throws {
        try await DispatchScene.run { api in
            let service = try await api.service()
            let rita = try await api.browser("rita")
            let form = try await rita.open("/helpers/services/\(service)?place=47,8").form()
            let path = "\(api.organization)/services/\(service)"
            let version = try await api.get(path, as: api.mia).headers[.eTag]
            try await api.runJobs(after: .seconds(1))
            _ = try await api.client.send(.patch, path, as: api.mia, ifMatch: version, body: #"{"baseFee": 90000}"#)
            let warned = try await rita.send(form)
            warned.shows("service has changed", "$930.00")
            try await rita.send(warned.form()).shows("A helper is being asked now")
        }
    }

    @Test func anAdminHidesAServiceWaivesABillAndWritesOffADebt() async throws {
        try await DispatchScene.run { api in
            let admin = try await api.browser("admin", password: "secret")
            _ = try await api.browser("alan").take("cash-received", on: api.billPage())
            let reason = "reason" + (try await api.billPage()).dropFirst("/orders/".count)
            try await admin.take("waive", on: "/console/dispatch/orders?user=rita", [reason: "Abuse"]).shows(
                "no unpaid order"
            )
            try await admin.take("hide", on: "/console/dispatch/services").shows("Helping Hands", "Hidden")
            try await api.browser("mia").open(api.scene + "/services").shows("Hidden by an admin")
            expect(try await !admin.take("show", on: "/console/dispatch/services").text.contains("Hidden"))
            let debt = try await admin.open("/console/debts/associates/\(api.alan.id)/USD")
            try await admin.send(debt.form(), ["reason": "Hardship", "kind": "write-off"]).shows("Written off", "$2.25")
        }
    }

    @Test func theServiceFormSaysWhoGetsTheMoney() async throws {
        try await DispatchScene.run { api in
            try await api.browser("mia").open(api.scene + "/services/new").shows(
                "This site keeps 15",
                "none of the money"
            )
        }
    }

    @Test func aManagerKeepsServicesAndHelpers() async throws {
        try await DispatchScene.run { api in
            let mia = try await api.browser("mia")
            let form = try await mia.open(api.scene + "/services/new").form()
            var typed = [
                "name": "Carry", "currency": "eur", "minuteFee": "0,40", "taxBasisPoints": "8,1 %", "zone1": "City",
            ]
            typed["offerSeconds"] = "61"
            try await mia.send(form, typed).shows("Centre of zone 1", "Radius of zone 1", "from 5 to 60")
            typed.merge(["offerSeconds": "60", "centre1": "47, 8", "radius1": "2,5 km"]) { $1 }
            let editor = try await mia.follow("Carry", on: mia.send(form, typed)).form()
            expectEqual(["taxBasisPoints", "radius1", "minuteFee"].map { editor.fields[$0] }, ["8.1", "2.5", "0.40"])
            let lake = ["zone2": "Lake", "centre2": "46 8", "radius2": "1"]
            for _ in 0..<2 { try await mia.send(editor, lake).shows("€24 an hour, two zones") }
            try await mia.send(editor, ["name": "Lift"]).shows("Lift", "two zones")

            let adding = try await mia.open(api.scene + "/helpers/new").form()
            try await mia.send(adding, ["person": "rita@example.org"]).shows("No account has confirmed")
            try await mia.send(adding, ["person": "Rita"]).shows("or a username with @ in front")
            try await mia.send(adding, ["person": "@rita", "skills": "lift; drive", "zone-Lake": "Lake"]).shows(
                "lift, drive; Lake"
            )
            for path in ["/helpers", "/helpers/\(api.rita.id)"] {
                expect(try await !mia.open(api.scene + path).text.contains("rita"))
            }
            let removed = try await mia.take("remove", on: "\(api.scene)/helpers/\(api.rita.id)")
            expectNotContains(removed.text, "Lake")
            expectContains(removed.text, "Online")
        }
    }

    @Test func anAdminCreatesPromoCodesAndAttachesPosts() async throws {
        try await DispatchScene.run { api in
            let admin = try await api.browser("admin", password: "secret")
            let rita = try await api.browser("rita")
            try await expectEqual(rita.open("/console/dispatch").status, 403)
            let form = try await admin.open("/console/dispatch").form()
            var typed = ["code": "hello", "organizationId": "7", "discount": "10 %", "budget": "100"]
            try await admin.send(form, typed).shows("Each request reserves")
            typed["maxDiscount"] = "3"
            try await admin.send(form, typed).shows("There is no organization with this id")
            typed["organizationId"] = api.sellerID
            try await admin.send(form, typed).shows("HELLO", "at most $3 per order", "Valid", "Helping Hands")

            let page = try await api.billPage()
            _ = try await api.browser("alan").take("cash-received", on: page)
            let post = try require(try await api.socialPost("1", "Great help").json["id"].string)
            let attaching = try await admin.open("/console/dispatch/posts").form()
            try await admin.send(attaching, ["order" + post: "7"]).shows("There is no order")
            try await admin.send(attaching, ["order" + post: "https://example.org" + page]).shows("There are no posts")
            try await rita.open(page).shows("Great help")

            let second = try require(try await api.socialPost("2", "So quick").json["id"].string)
            let naming = try await admin.open("/console/dispatch/posts").form()
            let choosing = try await admin.send(naming, ["order" + second: "Rita"])
            choosing.shows("Choose one of this client’s orders")
            expectContains(choosing.html, #"<option value="\#(page)">"#)
            try await admin.send(choosing.form(), ["order" + second: page]).shows("There are no posts")
            try await rita.open(page).shows("So quick")

            for number in 3...23 { _ = try await api.socialPost("\(number)", "Thank you") }
            let later = try await admin.follow("More", on: admin.open("/console/dispatch/posts"))
            let cursor = try require(later.address.firstMatch(of: /cursor=[^&]+/)).output
            let row = try later.form("/console/dispatch/posts?send&\(cursor)")
            let field = "order" + (try require(row.fields["post"]))
            expect(try await admin.send(row, [field: "rita"]).html.contains(#"<option value="\#(page)">"#))
            // He was this order's helper.
            try await admin.send(row, [field: "alan"]).shows("There is no order")
        }
    }
}
