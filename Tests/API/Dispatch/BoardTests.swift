import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIDispatch
@testable import APISiteServices
@testable import APITestSupport

/// The managers' board, requests for callers, and who may offer a service.
@Suite struct BoardTests {
    private static let caller = #", "callerName": "Edna Zebra", "contactPhone": "+49 30 901820""#

    @Test func theBoardPutsWhatNeedsAttentionFirst() async throws {
        try await DispatchScene.run { api in
            let service = try await api.service()
            _ = try await api.booking(service, inMinutes: 1_440)
            _ = try await api.order(service)
            try await api.request(service)
            try await api.runJobs(after: .seconds(1_801))
            try await api.request(service)
            let mia = try await api.browser("mia")
            for path in ["", "/board", "/orders", "/requests"] {
                let text = try await mia.open(api.scene + path).text
                let states = text.matches(of: #/Helper is late|No helper \w+|Not assigned/#).map { String($0.output) }
                expectEqual(states, ["Helper is late", "No helper yet", "No helper found", "Not assigned"])
            }
            try await mia.open(api.scene + "/orders?list=cancelled").shows("This list is empty")
        }
    }

    @Test func aManagerEntersABookingAndOffersItFromTheBoard() async throws {
        try await DispatchScene.run { api in
            let service = try await api.service()
            let mia = try await api.browser("mia")
            let alan = try await api.browser("alan")
            let form = try await mia.open(api.scene + "/requests/new").form()
            let start = api.server.platform.services.now.advanced(by: .seconds(86_400)).description.prefix(16)
            var typed = ["serviceId": service, "callerName": "Edna", "when": "later", "startsAt": String(start)]
            try await expectEqual(mia.send(form, typed).status, 422)
            typed["place"] = "47, 8"
            let page = try await mia.send(form, typed).address
            try await mia.take("assign", on: page, ["associateId": api.alan.id]).shows(
                "Edna, Name of alan has not answered yet",
                "Offered"
            )
            try await alan.take("confirm", on: "/associate").shows("Booked", "End my work and leave")
            try await mia.open(page).shows("has accepted")
            _ = try await alan.take("drop", on: "/associate")
            try await mia.open(api.scene).shows("Needs attention", "will not come")
            try await mia.take("erase", on: page + "/erase").shows("A caller", "Cancelled")
        }
    }

    @Test func aCallerIsTheBuyerAndBlocksNobody() async throws {
        try await DispatchScene.run { api in
            let service = try await api.service()
            try await expectEqual(api.ask(service, Self.caller).status, 403)
            try await expectEqual(api.ask(service, by: api.mia, Self.caller + #", "promoCode": "A""#).status, 422)
            let request = try await api.request(service, by: api.mia, Self.caller)
            let accepted = try await api.post(api.offer(to: api.alan) + "/accept", as: api.alan)
            let order = "/v1/orders/" + (accepted.json["id"].string ?? "")
            let code = try await api.get(order, as: api.mia).json["code"].string ?? ""
            for step in ["arrive", "start"] {
                try await expectEqual(api.post("\(order)/\(step)", as: api.mia, #"{"code": "\#(code)"}"#).status, 200)
            }
            try await api.post(order + "/stop", as: api.alan)
            try await api.runJobs(after: .seconds(301))
            for members in ["", Self.caller] {
                try await expectEqual(api.ask(service, by: api.mia, members).status, 201)
            }
            try await expectEqual(api.client.send(.delete, request + "/caller", as: api.mia).code, "open-orders")

            let paid = try await api.post(order + "/cash", as: api.alan, #"{"received": true}"#)
            let refund = #"{"amount": 100, "reason": "Mrs Zebra was ill"}"#
            try await expectComparison(api.post(order + "/refunds", as: api.mia, refund).status, <, 300)
            let caller = try require(UserID(paid.json["requester"]["userId"].string ?? ""))
            for _ in 0..<2 {
                try await expectEqual(api.client.send(.delete, request + "/caller", as: api.mia).status, 204)
            }
            for path in [request, order] { expect(try await !api.get(path, as: api.mia).text.contains("Zebra")) }
            let invoice = "/v1/invoices/" + (paid.json["invoiceId"].string ?? "")
            expect(try await api.get(invoice, as: api.mia).text.contains("Edna Zebra"))
            try await api.runJobs()
            try await api.post(order + "/refunds", as: api.mia, refund)
            let snapshot = try await api.server.platform.services.database.snapshot()
            let refunds = try await snapshot.refunds(to: caller).collect()
            expectEqual(refunds.map(\.record.reason), [nil, nil])
        }
    }

    @Test func aRequestShowsItsContactNumberOnlyToItsRequester() async throws {
        try await DispatchScene.run { api in
            let request = try await api.request(api.service(), #", "contactPhone": "+49 30 901820""#)
            try await expectEqual(api.get(request, as: api.rita).json["contactPhone"].string, "+4930901820")
            for path in [request, "/v1/dispatch/requests"] {
                expect(try await !api.get(path, as: api.mia).text.contains("+4930"))
            }
        }
    }

    @Test func aContactNumberIsReadAsPeopleWriteIt() {
        expectEqual(ContactNumber("(415) 555-0123")?.number, "4155550123")
        expectEqual(ContactNumber("+44 (0)20 7946 0958")?.number, "+442079460958")
        expectEqual(ContactNumber("\u{202A}+1\u{202F}415\u{2011}555\u{2011}0123\u{202C}")?.number, "+14155550123")
        for text in ["112", "ring twice", "*21*030901820#", "030+901820"] {
            expectNil(ContactNumber(text)?.number)
        }
    }

    @Test func aManagerIsWarnedOfAnEarlierComplaint() async throws {
        try await DispatchScene.run { api in
            let service = try await api.service()
            try await api.post(api.closedOrder(service) + "/feedback", as: api.rita, #"{"rating": 1}"#)
            let page = try await api.booking(service, inMinutes: 60).replacing("/v1/dispatch", with: "/helpers")
            try await api.browser("mia").open(page).shows("led to a complaint")
        }
    }

    @Test func aPausedServiceTakesNoRequestsAndFinishesItsWork() async throws {
        try await DispatchScene.run { api in
            let service = try await api.service()
            let mia = try await api.browser("mia")
            try await api.request(service)
            try await mia.take("pause", on: api.scene + "/board").shows("Paused")
            try await mia.send(mia.open("\(api.scene)/services/\(service)").form(), ["name": "Joy"]).shows(
                "Joy",
                "Paused"
            )
            try await expectEqual(api.ask(service).code, "service-paused")
            try await expectEqual(api.list("id", "/v1/services?latitude=47&longitude=8", as: api.rita), [])
            try await expectEqual(api.post(api.offer(to: api.alan) + "/accept", as: api.alan).status, 200)
            _ = try await mia.take("resume", on: api.scene + "/board")
            try await expectEqual(api.ask(service).status, 201)
        }
    }

    @Test func onlyTheCharityCreatesServicesOnItsSite() async throws {
        try await DispatchScene.run { api in
            let path = "/v1/organizations/\(api.rita.id)/services"
            let body = #"{"name": "Cheer", "currency": "USD", "zones": \#(DispatchScene.zones)}"#
            let earlier = try await api.post(path, as: api.rita, body).json["id"].string ?? ""
            let charity = api.organization.dropFirst("/v1/organizations/".count)
            try await api.client.configure("site.organization", "\"\(charity)\"")
            try await expectEqual(api.post(path, as: api.rita, body).status, 403)
            try await expectEqual(api.browser("rita").open("/dispatch/\(api.rita.id)/services/new").status, 403)
            let alan = try await api.browser("alan")
            for list in ["board", "services"] {
                let page = try await alan.open("/dispatch/\(api.alan.id)/\(list)")
                expectEqual(page.status, 200)
                expectNotContains(page.html, "/services/new")
            }
            try await expectEqual(api.ask(earlier, by: api.alan).status, 201)
            _ = try await api.service()
        }
    }

    @Test func aRemovedAssociateIsNotToldToWait() async throws {
        try await DispatchScene.run { api in
            _ = try await api.client.send(.delete, "\(api.organization)/associates/\(api.alan.id)", as: api.mia)
            try await api.browser("alan").open("/associate").shows("You no longer work for any organization")
        }
    }
}
