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

extension DispatchScene {
    /// Returns the path of a booking for an hour, which Alan has accepted.
    @discardableResult
    fileprivate func confirmedBooking(_ service: String, inMinutes minutes: Int) async throws -> String {
        let request = try await booking(service, inMinutes: minutes, #", "minutes": 60"#)
        try await assign(request, to: alan)
        try await requireComparison(confirm(request).status, ==, 200)
        return request
    }
}

/// A booking counts wherever an order does.
@Suite struct BookingTests {
    /// The journey to the booking begins in 45 minutes, and the request's own journey takes 30 of them.
    @Test(arguments: [10, 20]) func theSearchSkipsAnAssociateWhoseBookingWouldOverlap(minutes: Int) async throws {
        try await DispatchScene.run { api in
            let service = try await api.service()
            let bea = try await api.client.user("bea")
            try await api.confirmedBooking(service, inMinutes: 75)
            try await api.engage(bea, at: 3_000)
            let fits = minutes == 10
            let nearby = try await api.get("/v1/services?latitude=47&longitude=8&minutes=\(minutes)", as: api.rita)
            expectEqual(nearby.json["items"][0]["free"].int, fits ? 2 : 1)
            try await api.request(service, #", "minutes": \#(minutes)"#)
            try await expectComparison(api.me(fits ? api.alan : bea)["offer"], !=, .null)
        }
    }

    @Test func aBookingExcludesAnOpenOfferAndAReassignmentButNoAssignment() async throws {
        try await DispatchScene.run { api in
            let service = try await api.service()
            let bea = try await api.client.user("bea")
            let request = try await api.request(service, #", "minutes": 180"#)
            let offer = try await api.offer(to: api.alan)
            try await api.confirmedBooking(service, inMinutes: 45)
            try await expectEqual(api.post(offer + "/accept", as: api.alan).code, "illegal-transition")

            try await api.engage(bea)
            let order = try await api.post(api.offer(to: bea) + "/accept", as: bea).json["id"].string ?? ""
            let choice = #"{"associateId": "\#(api.alan.id)"}"#
            try await expectEqual(
                api.post("/v1/orders/\(order)/reassign", as: api.mia, choice).code,
                "associate-unavailable"
            )
            try await api.browser("mia").take("reassign", on: "/orders/" + order).shows("Also booked for")
            try await api.assign(request, to: api.alan)
            try await expectComparison(api.confirm(request).json["orderId"], !=, .null)
            try await api.runJobs(after: .seconds(901))
            try await expectEqual(api.alerts(of: api.mia).last, "dispatch-late")
        }
    }

    @Test func theClientGetsAConfirmationAndTheBoardLeadsWithTheStart() async throws {
        try await DispatchScene.run { api in
            let request = try await api.confirmedBooking(api.service(), inMinutes: 60)
            try await expectEqual(api.notices(of: api.rita), ["order-booked", "order-confirmed"])
            try await api.runJobs(after: .seconds(1_801))
            let page = request.replacing("/v1/dispatch", with: "/helpers")
            try await api.browser("rita").open(page).shows("Name of alan is expected")
            let start = try await api.get(request, as: api.rita).json["startsAt"].string ?? ""
            let board = try await api.browser("mia").open(api.scene).html
            let row = try require(
                board.firstMatch(of: #/class="open"[^>]*><time datetime="([^"]*)".*?</time>: <bdi>(.*?)</#)
            )
            expectEqual(row.1.prefix(16), start.prefix(16))
            expectEqual(String(row.2), "Name of rita, with Name of alan")
        }
    }

    /// There are more bookings than one page of a sweep holds.
    @Test(arguments: ["service", "organization", "client"]) func moderationCancelsBookings(target: String) async throws
    {
        try await DispatchScene.run { api in
            let service = try await api.service()
            for day in 1...7 { try await api.confirmedBooking(service, inMinutes: day * 1_440) }
            let paths = [
                "service": "/v1/services/\(service)/hide", "organization": api.organization + "/hide",
                "client": "/v1/users/\(api.rita.id)/block",
            ]
            _ = try await api.client.send(.post, paths[target] ?? "")
            try await expectEqual(api.notices(of: api.alan).count { $0 == "order-cancelled" }, 7)
            try await expectEqual(api.me(api.alan)["assignments"].array?.count, 0)
            if target == "client" { return }
            try await expectEqual(api.notices(of: api.rita).count { $0 == "order-withdrawn" }, 7)
        }
    }

    @Test func theErasureOfASellerCancelsTheirBookings() async throws {
        try await DispatchScene.run { api in
            let bea = try await api.client.user("bea")
            let body = #"{"name": "Cheer", "currency": "USD", "zones": \#(DispatchScene.zones)}"#
            let service = try await api.post("/v1/organizations/\(bea.id)/services", as: bea, body).json["id"].string
            let request = try await api.booking(service ?? "", inMinutes: 1_440)
            try await requireComparison(api.client.send(.delete, "/v1/users/\(bea.id)").status, <, 300)
            try await api.runJobs(after: .seconds(700))
            try await expectEqual(api.notices(of: api.rita).last, "order-withdrawn")
            try await expectEqual(api.status(of: request), "cancelled")
        }
    }

    @Test func onlyTheSitesCharityLearnsOfAnAssociatesDebt() async throws {
        try await DispatchScene.run { api in
            let service = try await api.service()
            try await api.client.configure("dispatch.debtLimit", "100")
            _ = try await api.closedOrder(service)
            let page = try await api.booking(service, inMinutes: 60).replacing("/v1/dispatch", with: "/helpers")
            let mia = try await api.browser("mia")
            try await mia.open(page).shows("Cannot take this work")
            let charity = api.organization.dropFirst("/v1/organizations/".count)
            try await api.client.configure("site.organization", "\"\(charity)\"")
            try await mia.open(page).shows("Owes $1.57")
        }
    }
}
