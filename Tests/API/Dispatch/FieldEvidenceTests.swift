import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import APIPositions
@testable import APISiteServices
@testable import APITestSupport

extension DispatchScene {
    /// Signs a user in, and opens the page of an order.
    fileprivate func visit(_ order: String, as name: String) async throws -> (browser: Browser, page: Browser.Window) {
        let browser = try await self.browser(name)
        return (browser, try await browser.open(String(order.dropFirst("/v1".count))))
    }

    /// Returns the body of a stop at a time relative to now.
    fileprivate func stop(inSeconds seconds: Int) -> String {
        #"{"at": "\#(server.platform.services.now.advanced(by: .seconds(seconds)))"}"#
    }
}

@Suite struct FieldEvidenceTests {
    @Test func aTypedPositionProvesNoArrivalAndEarnsNoFee() async throws {
        try await DispatchScene.run { api in
            let order = try await api.order(api.service()).order
            let (alan, page) = try await api.visit(order, as: "alan")
            try await api.runJobs(after: .seconds(2))
            let typed = try await alan.take("position", on: page.address, ["place": "47, 8"])
            expectContains(typed.text, "typed, not measured")
            expectNotContains(typed.text, "You are at the location")
            try await expectEqual(api.post(order + "/arrive", as: api.alan).json["code"].string, "too-far")
            try await api.post(order + "/arrive", as: api.alan, api.code(of: order))
            try await api.runJobs(after: .seconds(301))
            _ = try await alan.take("position", on: page.address, ["place": "47, 8"])
            for _ in 0..<2 {
                let reported = try await api.post(order + "/no-show", as: api.alan).json
                expectEqual(reported["status"].string, "cancelled")
            }
            try await expectEqual(api.alerts(of: api.mia).last, "dispatch-no-show")
        }
    }

    @Test func anInaccuratePositionIsShownAsUncertain() async throws {
        try await DispatchScene.run { api in
            let order = try await api.order(api.service()).order
            let positions = api.server.platform.positions
            let place = try require(GeoPoint(latitude: 47, longitude: 8))
            try positions.report(place, accuracyMeters: 5_000, at: positions.now, of: require(UserID(api.alan.id)))
            for name in ["rita", "alan"] {
                let html = try await api.visit(order, as: name).page.html
                expectContains(html, "only accurate to 5")
                expectContains(html, "We do not know where")
                expectNotContains(html, ": at the location")
            }
        }
    }

    @Test(arguments: ["no-show", "cancellation", "cancellation an hour later"])
    func aLateArrivalForfeitsTheFee(ending: String) async throws {
        try await DispatchScene.run { api in
            let (request, order) = try await api.order(api.service())
            try await api.runJobs(after: .seconds(1_801))
            try api.move(api.alan, to: 0)
            try await api.post(order + "/arrive", as: api.alan)
            try await api.runJobs(after: .seconds(ending == "cancellation" ? 400 : 3_890))
            try api.move(api.alan, to: 0)
            switch ending {
            case "no-show":
                expect(try await api.visit(order, as: "alan").page.html.contains("no fee is due"))
                for _ in 0..<2 { try await expectEqual(api.post(order + "/no-show", as: api.alan).status, 200) }
            default: try await api.post(request + "/cancel", as: api.rita)
            }
            let ended = try await api.get(order, as: api.rita).json
            // After an hour, work may have been done, so the order waits for a manager.
            expectEqual(ended["status"].string, ending == "cancellation an hour later" ? "unpaid" : "cancelled")
            expectEqual(ended["bill"]["total"].int, 0)
            try await expectEqual(api.status(of: request), "cancelled")
        }
    }

    @Test func aDevicesTimeOnlyLowersAnUnpaidBill() async throws {
        try await DispatchScene.run { api in
            let order = try await api.order(api.service()).order
            try await api.start(order)
            try await api.runJobs(after: .seconds(3_570))
            let first = try await api.post(order + "/stop", as: api.alan, api.stop(inSeconds: 600)).json
            expectEqual(first["minutes"].int, 60)
            for (user, seconds, minutes) in [(api.rita, -1_800, 60), (api.alan, -600, 50), (api.alan, -60, 50)] {
                let stopped = try await api.post(order + "/stop", as: user, api.stop(inSeconds: seconds)).json
                expectEqual(stopped["bill"]["time"].int.map { Int($0) }, minutes * 50)
                expectEqual(stopped["endedAt"], first["endedAt"])
            }
            try await api.post(order + "/cash", as: api.alan, #"{"received": true}"#)
            try await expectEqual(api.post(order + "/stop", as: api.alan, api.stop(inSeconds: -1_800)).status, 409)
        }
    }

    @Test(arguments: [true, false])
    func aLateStopChangesNothingAfterAnnouncedCashOrARemoval(isRemoved: Bool) async throws {
        try await DispatchScene.run { api in
            let order = try await api.finishedOrder(api.service())
            if isRemoved {
                _ = try await api.client.send(.delete, "\(api.organization)/associates/\(api.alan.id)", as: api.mia)
            } else {
                try await api.post(order + "/payment", as: api.rita, #"{"source": {"type": "cash"}}"#)
            }
            try await expectEqual(
                api.post(order + "/stop", as: api.alan, api.stop(inSeconds: -300)).json["minutes"].int,
                10
            )
        }
    }

    @Test func positionsAndStopsCountWhileClusterTimeLags() async throws {
        try await DispatchScene.run { api in
            let order = try await api.finishedOrder(api.service())
            let (alan, page) = try await api.visit(order, as: "alan")
            let ahead = api.server.platform.positions.now.advanced(by: .seconds(3_600))
            api.server.platform.positions.setDeviceClock { ahead }
            try await expectEqual(alan.take("position", on: page.address, ["place": "47, 8"]).status, 200)
            let stopped = try await api.post(order + "/stop", as: api.alan, api.stop(inSeconds: 3_600 - 300))
            expectEqual(stopped.json["minutes"].int, 5)
        }
    }

    @Test func aStopThatWaitedIsBilledUntilTheTapAndKeepsItsKey() async throws {
        try await DispatchScene.run { api in
            let order = try await api.order(api.service()).order
            try await api.start(order)
            let (alan, page) = try await api.visit(order, as: "alan")
            try await api.runJobs(after: .seconds(3_570))
            let form = try page.form(page.address + "?step")
            for waited in ["1800", "3000"] {
                try await alan.send(form, ["step": "stop", "waitedSeconds": waited]).shows("30 min of help")
            }
        }
    }

    @Test func aRequestersPositionIsSharedOnlyAtThePlace() async throws {
        try await DispatchScene.run { api in
            let order = try await api.order(api.service()).order
            let (alan, page) = try await api.visit(order, as: "alan")
            let orders = api.server.platform.registry[Orders.self]
            let id = try require(OrderID(String(order.dropFirst("/v1/orders/".count))))
            let actor = Actor(user: try require(UserID(api.alan.id)), roles: [])
            let tracking = try await orders.tracking(of: id, for: actor)
            for (meters, isShared) in [(-6_000, false), (-150, true)] {
                try api.move(api.rita, to: meters)
                expectEqual(orders.position(in: tracking) != nil, isShared)
                try await expectEqual(alan.open(page.address).html.contains("south of the location"), isShared)
            }
        }
    }

    @Test func theContactNumberIsVisibleOnlyWhileTheOrderRuns() async throws {
        try await DispatchScene.run { api in
            let order = try await api.order(api.service(), #", "contactPhone": "+41791234567""#).order
            try await api.start(order)
            for isRunning in [true, false] {
                for (user, name) in [(api.alan, "alan"), (api.mia, "mia")] {
                    try await expectEqual(api.get(order, as: user).text.contains("+41791234567"), isRunning)
                    try await expectEqual(api.visit(order, as: name).page.html.contains("41791234567"), isRunning)
                }
                expect(try await !api.post(order + "/stop", as: api.alan).text.contains("+41791234567"))
            }
        }
    }

    @Test func aManagerSeesTheCodeOfAndStartsOnlyACallersOrder() async throws {
        try await DispatchScene.run { api in
            let service = try await api.service()
            let own = try await api.order(service)
            try await expectNil(api.get(own.order, as: api.mia).json["code"].string)
            try await expectEqual(api.post(own.order + "/arrive", as: api.mia, api.code(of: own.order)).status, 403)
            try await api.post(own.request + "/cancel", as: api.rita)

            try await api.request(service, by: api.mia, #", "callerName": "Mrs Zebra""#)
            let accepted = try await api.post(api.offer(to: api.alan) + "/accept", as: api.alan).json
            expectNil(accepted["code"].string)
            expectEqual(accepted["requester"]["name"].string, "Mrs Zebra")
            let order = "/v1/orders/" + (try require(accepted["id"].string))
            try await expectEqual(api.post(order + "/arrive", as: api.mia, #"{"code": "x"}"#).status, 422)
            try api.move(api.alan, to: 900)
            let (mia, page) = try await api.visit(order, as: "mia")
            expectContains(page.html, "secret-code")
            try await mia.take("arrive", on: page.address).shows("has arrived")
            try await mia.take("start", on: page.address).shows("is at work")
        }
    }
}
