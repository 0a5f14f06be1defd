import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport
@testable import DomainDispatch

extension DispatchScene {
    /// Returns the path of an order that Mia has entered for a caller, and at which Alan has arrived.
    fileprivate func arrivalAtCaller(_ service: String) async throws -> String {
        try await request(service, by: mia, #", "callerName": "Edna", "contactPhone": "+4930901820""#)
        let order = "/v1/orders/" + (try await post(offer(to: alan) + "/accept", as: alan).json["id"].string ?? "")
        try await post(order + "/arrive", as: alan)
        return order
    }

    /// Returns the path of an order whose start and stop came together, 50 minutes after the arrival.
    fileprivate func visitWithoutSignal(_ service: String, _ members: String = "") async throws -> String {
        let path = try await order(service, members).order
        try await post(path + "/arrive", as: alan)
        try await runJobs(after: .seconds(2_960))
        try await post(path + "/start", as: alan, code(of: path))
        try await runJobs(after: .seconds(10))
        try await requireComparison(post(path + "/stop", as: alan).json["minutes"].int, ==, 1)
        return path
    }

    /// Returns the path of an order with the promo code `FREE`, which ended 50 minutes after the arrival.
    fileprivate func endWithUnknownLength(_ service: String, by ending: String) async throws -> String {
        let members = #", "minutes": 60, "promoCode": "FREE""#
        if ending == "stop" { return try await visitWithoutSignal(service, members) }
        let (request, path) = try await order(service, members)
        try await post(path + "/arrive", as: alan)
        let rita = try await browser("rita")
        let page = request.replacing("/v1/dispatch", with: "/helpers") + "/cancel"
        let earlier = try await rita.open(page).form(page + "?send")
        try await runJobs(after: .seconds(2_970))
        switch ending {
        case "cancel":
            let refused = try await rita.send(earlier, [:])
            refused.shows("The cost of cancelling has changed", "whether any work is to be billed")
            try await rita.send(refused.form(page + "?send"), [:]).shows("The visit has ended")
        case "dismiss": _ = try await client.send(.delete, "\(organization)/associates/\(alan.id)", as: mia)
        default: try await moderate("/v1/services/\(service)/hide")
        }
        try await runJobs(after: .seconds(1))
        return path
    }

    @discardableResult
    fileprivate func bill(_ order: String, minutes: Int) async throws -> APIResponse {
        try await post(order + "/correct", as: mia, #"{"minutes": \#(minutes), "reason": "No signal"}"#)
    }
}

extension String {
    fileprivate var asPage: String { String(dropFirst("/v1".count)) }
}

/// Visits whose steps come late or never, and clients who do not answer the door.
@Suite struct UnfinishedVisitTests {
    // MARK: Raising a bill

    @Test func aManagerRaisesABillAndNobodyPaysItUnseen() async throws {
        try await DispatchScene.run { api in
            let order = try await api.visitWithoutSignal(api.service())
            let rita = try await api.browser("rita")
            let alan = try await api.browser("alan")
            let payment = try await rita.open(order.asPage).form(order.asPage + "?pay-bill")
            let cash = try await alan.open(order.asPage).form(order.asPage + "?cash")
            try await api.post(order + "/payment", as: api.rita, #"{"source": {"type": "cash"}, "tip": 100}"#)
            try await api.runJobs(after: .seconds(3_600))
            try await expectEqual(api.bill(order, minutes: 51).code, "invalid")
            for _ in 0..<2 {
                let raised = try await api.bill(order, minutes: 50).json
                expectEqual(raised["bill"]["total"].int, 3_500)
                expectEqual(raised["payment"], .null)
                expectEqual(raised["correctedById"].string, api.mia.id)
            }
            try await rita.send(payment, ["source": "cash"]).shows(
                "has just changed",
                "Name of mia corrected",
                "$35.00"
            )
            try await alan.send(cash, ["step": "cash-received"]).shows("has just changed")
            try await alan.take("cash-received", on: order.asPage).shows("$35.00 was paid in cash")
        }
    }

    @Test(arguments: [false, true]) func aRaisedBillGetsAsMuchDiscountAsTheBudgetHas(isTaken: Bool) async throws {
        try await DispatchScene.run { api in
            try await api.promoCode("TEN", #""percentOff": 10, "maxDiscount": 500, "budget": 700"#)
            let service = try await api.service()
            let order = try await api.visitWithoutSignal(service, #", "promoCode": "TEN""#)
            if isTaken { try await api.request(service, #", "promoCode": "TEN""#) }
            try await expectEqual(api.bill(order, minutes: 50).json["bill"]["discount"].int, isTaken ? 200 : 350)
            try await expectEqual(api.post(order + "/cash", as: api.alan, #"{"received": true}"#).status, 200)
        }
    }

    /// An erasure can reach a request just after an associate has accepted it.
    @Test func anErasedRequestReturnsItsPromoCodeWhenItsHelperCancels() async throws {
        try await DispatchScene.run { api in
            try await api.promoCode("ONCE", #""amountOff": 500, "budget": 500"#)
            let service = try await api.service()
            let members = #", "promoCode": "ONCE""#
            let (request, order) = try await api.order(service, members)
            let id = try require(DispatchRequestID(String(request.dropFirst("/v1/dispatch/requests/".count))))
            _ = try await api.server.platform.services.database.transact { txn in
                var editor = try await DispatchRequestEditor(id, in: txn)
                editor.erase()
                try await editor.save()
            }
            try await expectEqual(api.ask(service, by: nil, members).code, "promo-exhausted")
            try await api.post(order + "/cancel", as: api.alan)
            try await expectEqual(api.status(of: request), "cancelled")
            try await expectEqual(api.ask(service, by: nil, members).status, 201)
        }
    }

    @Test func aSellerThatDoesNotOwnTheSiteBillsNoTimeBeforeTheArrival() async throws {
        try await DispatchScene.run { api in
            let order = try await api.order(api.service(), #", "minutes": 120"#).order
            try await api.runJobs(after: .seconds(120))
            try await expectEqual(api.bill(order, minutes: 1).code, "invalid")
            try await api.runJobs(after: .seconds(7_200))
            try await api.post(order + "/arrive", as: api.alan, api.code(of: order))
            try await api.runJobs(after: .seconds(590))
            try await expectEqual(api.bill(order, minutes: 11).code, "invalid")
            try await expectEqual(api.bill(order, minutes: 10).status, 200)
        }
    }

    // MARK: Missing steps

    @Test(arguments: ["accepted", "arrived", "started"]) func anOrderWaitsForAManager(status: String) async throws {
        try await DispatchScene.run { api in
            let order = try await api.order(api.service(), #", "minutes": 120"#).order
            if status == "arrived" { try await api.post(order + "/arrive", as: api.alan) }
            if status == "started" { try await api.start(order) }
            try await api.runJobs(after: .seconds(86_400))
            try await expectEqual(api.status(of: order), status)
            try await expectEqual(api.alerts(of: api.mia), [status == "started" ? "dispatch-overrun" : "dispatch-late"])
            let mia = try await api.browser("mia")
            let labels = ["accepted": "Helper is late", "arrived": "Not started", "started": "Running long"]
            try await mia.open(api.scene).shows(labels[status] ?? "")
            // Without the code, a seller that does not own the site can bill only the estimate.
            try await mia.open(order.asPage).shows("At most \(status == "started" ? 480 : 120)")
            try await mia.take("correct", on: order.asPage, ["minutes": "120", "why": "Forgot"]).shows("To pay $70.00")
            try await expectEqual(api.notices(of: api.rita).last, "order-bill")
        }
    }

    /// A promo code covers the first 20 dollars of each bill.
    @Test(arguments: ["stop", "cancel", "dismiss", "hide"], ["bill", "billOneMinute", "waive"])
    func anOrderOfUnknownLengthStaysOpenUntilAManagerDecides(ending: String, decision: String) async throws {
        try await DispatchScene.run { api in
            try await api.promoCode("FREE", #""amountOff": 2000, "budget": 2000"#)
            let service = try await api.service()
            let order = try await api.endWithUnknownLength(service, by: ending)
            try await api.runJobs(after: .seconds(100 * 86_400))
            try await expectEqual(api.status(of: order), "unpaid")
            // The first alert is about the missing start. Mia gets no second one for her own dismissal of the helper.
            let alerts = try await api.alerts(of: api.mia).count { $0 == "dispatch-late" }
            expectEqual(alerts, ending == "dismiss" ? 1 : 2)
            let payment = #"{"source": {"type": "wallet"}, "tip": 100}"#
            try await expectEqual(api.post(order + "/payment", as: api.rita, payment).code, "illegal-transition")
            try await api.browser("rita").open(order.asPage).shows("There is nothing to pay until then")
            if ending != "hide" {
                try await api.request(service)
                try await expectEqual(api.ask(service, by: nil, #", "promoCode": "FREE""#).code, "promo-exhausted")
            }
            let forAdmin = try await api.client.send(.get, "/v1/users/\(api.rita.id)/unpaid-orders")
            expectEqual(forAdmin.json["items"].array?.count, 1)

            let mia = try await api.browser("mia")
            try await mia.open(api.scene).shows("Length unknown")
            try await expectEqual(api.bill(order, minutes: 52).code, "invalid")
            switch decision {
            case "bill":
                try await mia.take("correct", on: order.asPage, ["minutes": "50", "why": "Asked"])
                    .shows("50 min of help", "To pay $15.00")
                expect(try await !mia.open(api.scene).html.contains("Payment overdue"))
                let paid = try await api.post(order + "/cash", as: api.alan, #"{"received": true}"#).json
                expectEqual(paid["outcome"].string, "completed")
            case "billOneMinute": try await expectEqual(api.bill(order, minutes: 1).status, 200)
            default: try await mia.take("waive", on: order.asPage, ["reason": "No work"]).shows("was waived")
            }
            try await expectEqual(api.status(of: order), "closed")
        }
    }

    @Test func aManagerBillsTheCancellationFeeIfNoWorkWasDone() async throws {
        try await DispatchScene.run { api in
            let (request, order) = try await api.order(api.service(), #", "minutes": 60"#)
            try await api.post(order + "/arrive", as: api.alan)
            try await api.runJobs(after: .seconds(2_970))
            try await api.post(request + "/cancel", as: api.rita)
            let mia = try await api.browser("mia")
            let both = ["minutes": "50", "price": "1", "why": "No work"]
            try await mia.take("correct", on: order.asPage, both).shows("either the minutes or the fee")
            try await mia.take("correct", on: order.asPage, ["price": "99", "why": "No work"]).shows("at most")
            try await mia.take("correct", on: order.asPage, ["price": "1", "why": "No work"])
                .shows("Cancelled with a fee", "To pay $1.00")
        }
    }

    @Test func aCharityCanBillAVisitThatWasCancelledWhileItsArrivalWasOverdue() async throws {
        try await DispatchScene.run { api in
            let charity = api.organization.dropFirst("/v1/organizations/".count)
            try await api.client.configure("site.organization", "\"\(charity)\"")
            let (request, order) = try await api.order(api.service())
            try await api.runJobs(after: .seconds(2_970))
            try await api.post(request + "/cancel", as: api.rita)
            try await expectEqual(api.bill(order, minutes: 40).json["outcome"].string, "completed")
        }
    }

    @Test func aTimerOfLevelSevenDoesNotEndAnOrder() async throws {
        try await DispatchScene.run { api in
            try await api.server.migrate("arrived-order-of-level-7")
            try await api.server.verify()
            try await api.runJobs(after: .seconds(4_000))
            try await expectEqual(api.list("status", "/v1/orders", as: api.rita), ["arrived"])
            try await expectEqual(api.alerts(of: api.mia), ["dispatch-late"])
        }
    }

    // MARK: Unanswered doors

    @Test(arguments: ["free", "fee", "late"]) func anUnansweredDoorStaysOnTheBoardUntilItIsSeen(
        visit: String
    ) async throws {
        try await DispatchScene.run { api in
            let service = try await api.service(visit == "free" ? "" : DispatchScene.prices)
            let order = try await api.order(service, #", "contactPhone": "+4930901820""#).order
            if visit == "late" { try await api.runJobs(after: .seconds(1_801)) }
            try await api.post(order + "/arrive", as: api.alan, api.code(of: order))
            try await api.runJobs(after: .seconds(301))
            try api.move(api.alan, to: 0)
            try await expectEqual(api.post(order + "/no-show", as: api.alan).json["contactPhone"], .null)
            try await expectEqual(api.alerts(of: api.mia).last, "dispatch-no-show")
            try await api.runJobs(after: .seconds(7 * 86_400))

            let mia = try await api.browser("mia")
            let form = try await mia.open(order.asPage).form(order.asPage + "?door-seen")
            let id = try require(OrderID(String(order.dropFirst("/v1/orders/".count))))
            let alan = Actor(user: try require(UserID(api.alan.id)), roles: [])
            await expectThrows(DomainError.self) {
                try await api.server.platform.registry[Orders.self].markDoorSeen(of: id, by: alan)
            }
            try await mia.open(order.asPage).shows("Nobody was at the location", "Call +4930901820")
            try await mia.open(api.scene).shows("Nobody answered")
            try await mia.send(form, ["step": "door-seen"]).shows(visit == "fee" ? "Payment overdue" : "Nothing needs")
            try await mia.open(api.scene + "/board?list=cancelled").shows(
                visit == "fee" ? "Unpaid" : "Nobody was there"
            )
        }
    }

    @Test(arguments: ["stop", "cancel"]) func managersLearnOfACallersEndingAndKeepTheNumber(step: String) async throws {
        try await DispatchScene.run { api in
            let order = try await api.arrivalAtCaller(api.service())
            let code = try await api.get(order, as: api.mia).json["code"].string ?? ""
            if step == "stop" { try await api.post(order + "/start", as: api.mia, #"{"code": "\#(code)"}"#) }
            try await expectEqual(api.post("\(order)/\(step)", as: api.alan).json["contactPhone"], .null)
            try await expectEqual(api.alerts(of: api.mia), ["dispatch-caller-order"])
            try await expectEqual(api.get(order, as: api.mia).json["contactPhone"].string, "+4930901820")
        }
    }
}
