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
    /// Makes a request that starts in so many minutes, and returns its path.
    func booking(_ service: String, inMinutes minutes: Int, _ members: String = "") async throws -> String {
        let start = server.platform.services.now.advanced(by: .seconds(minutes * 60))
        return try await request(service, #", "startsAt": "\#(start)"\#(members)"#)
    }

    @discardableResult
    func assign(_ request: String, to user: TestUser) async throws -> APIResponse {
        try await client.send(.put, request + "/assignment", as: mia, body: #"{"associateId": "\#(user.id)"}"#)
    }

    /// Returns the path at which an associate answers the assignment of a request.
    fileprivate func assignment(_ request: String) -> String {
        request.replacing("/dispatch/requests/", with: "/associates/me/assignments/")
    }

    @discardableResult
    func confirm(_ request: String) async throws -> APIResponse {
        try await client.send(.post, assignment(request) + "/accept", as: alan)
    }
}

/// A manager's offers to a chosen associate.
@Suite struct AssignmentTests {
    @Test func aBookingLeavesItsAssociateFreeUntilItIsDue() async throws {
        try await DispatchScene.run { api in
            let service = try await api.service()
            let request = try await api.booking(service, inMinutes: 3 * 1_440, #", "address": "Zebra Street""#)
            try await api.shift(api.alan, online: false)
            for _ in 0..<2 { try await expectEqual(api.assign(request, to: api.alan).status, 200) }
            try await expectEqual(api.notices(of: api.alan), ["order-assignment"])
            expect(try await !api.get("/v1/associates/me", as: api.alan).text.contains("Zebra"))
            try await expectEqual(api.get(request, as: api.rita).json["assignment"], .null)
            try await api.runJobs(after: .seconds(20 * 3_600))
            for _ in 0..<2 { try await expectEqual(api.confirm(request).json["address"].string, "Zebra Street") }

            try await api.shift(api.alan, online: true)
            _ = try await api.closedOrder(service)
            try await api.shift(api.alan, online: false)
            try await api.runJobs(after: .seconds(51 * 3_600))
            try await expectEqual(api.status(of: request), "scheduled")
            try await api.runJobs(after: .seconds(1_800))
            try await expectEqual(api.me(api.alan)["order"]["status"].string, "accepted")
            try await expectEqual(api.notices(of: api.alan).last, "order-due")
            try await expectEqual(api.client.send(.delete, api.assignment(request), as: api.alan).status, 409)
        }
    }

    @Test(arguments: ["expiry", "decline", "withdrawal", "revocation", "leaving", "block"])
    func theSearchTakesOverWhenAnAssignmentEnds(cause: String) async throws {
        try await DispatchScene.run { api in
            let request = try await api.booking(api.service(), inMinutes: 60)
            let bea = try await api.client.user("bea")
            try await api.assign(request, to: api.alan)
            if cause != "expiry", cause != "decline" { try await api.confirm(request) }
            switch cause {
            case "expiry": break
            case "revocation": _ = try await api.client.send(.delete, request + "/assignment", as: api.mia)
            case "leaving":
                _ = try await api.client.send(.delete, "\(api.organization)/associates/\(api.alan.id)", as: api.alan)
            case "block": _ = try await api.client.send(.post, "/v1/users/\(api.alan.id)/block")
            default: _ = try await api.client.send(.delete, api.assignment(request), as: api.alan)
            }
            try await api.runJobs(after: .seconds(1))
            try await expectEqual((api.get(request, as: api.mia).json["assignment"] == .null), cause != "expiry")
            try await api.runJobs(after: .seconds(1_800))
            try await expectEqual(api.confirm(request).status, cause == "block" ? 401 : 404)
            try await expectEqual(api.alerts(of: api.mia).contains("dispatch-declined"), cause != "revocation")
            try await api.engage(bea)
            try await expectEqual(api.post(api.offer(to: bea) + "/accept", as: bea).status, 200)
        }
    }

    @Test(arguments: [true, false]) func aDueAssignmentWaitsForABusyAssociate(finishes: Bool) async throws {
        try await DispatchScene.run { api in
            let service = try await api.service()
            let order = try await api.order(service).order
            try await api.start(order)
            let older = try await api.request(service)
            let request = try await api.request(service)
            try await api.assign(request, to: api.alan)
            try await expectEqual(api.confirm(request).json["orderId"], .null)
            if finishes {
                try await api.post(order + "/stop", as: api.alan)
                try await api.post(order + "/cash", as: api.alan, #"{"received": true}"#)
            }
            try await api.runJobs(after: .seconds(finishes ? 2 : 1_801))
            try await expectEqual(api.status(of: request), finishes ? "matched" : "searching")
            try await expectEqual(api.me(api.alan)["assignments"].array?.count, 0)
            try await expectEqual(api.get(older, as: api.mia).json["offers"].int, 0)
        }
    }

    @Test func anAssociateWhoSetsOutAfterTheBookedStartEarnsNoFee() async throws {
        try await DispatchScene.run { api in
            let request = try await api.booking(api.service(), inMinutes: 1)
            try await api.assign(request, to: api.alan)
            try await api.runJobs(after: .seconds(120))
            let order = try await api.confirm(request).json["orderId"].string ?? ""
            try await api.runJobs(after: .seconds(300))
            try await api.post(request + "/cancel", as: api.rita)
            try await expectEqual(api.status(of: "/v1/orders/" + order), "cancelled")
        }
    }

    @Test func bookingsThatAnOutageHasMissedSendNobody() async throws {
        try await DispatchScene.run { api in
            let service = try await api.service()
            let plain = try await api.booking(service, inMinutes: 60)
            let assigned = try await api.booking(service, inMinutes: 60)
            try await api.assign(assigned, to: api.alan)
            try await api.confirm(assigned)
            try await api.runJobs(after: .seconds(3 * 3_600))
            for request in [plain, assigned] { try await expectEqual(api.status(of: request), "no-associate") }
            try await expectEqual(api.notices(of: api.alan).last, "order-cancelled")
        }
    }

    @Test func anAssignmentReplacesAutomaticOffers() async throws {
        try await DispatchScene.run { api in
            let service = try await api.service()
            let request = try await api.request(service)
            let first = try await api.offer(to: api.alan)
            try await api.assign(request, to: api.alan)
            try await api.request(service)
            let second = try await api.offer(to: api.alan)
            try await expectComparison(api.confirm(request).json["orderId"], !=, .null)
            for offer in [first, second] {
                try await expectEqual(api.post(offer + "/accept", as: api.alan).status, 409)
            }
        }
    }

    @Test func anUnservedRequestCanBeAssignedForADayAndHasNoFee() async throws {
        try await DispatchScene.run { api in
            let service = try await api.service()
            try await api.promoCode("HELLO", #""amountOff": 300, "budget": 3000"#)
            try await api.shift(api.alan, online: false)
            let request = try await api.request(service, #", "promoCode": "HELLO""#)
            let unwanted = try await api.request(service)
            let forgotten = try await api.request(service)
            try await api.runJobs(after: .seconds(601))
            func order(of request: String) async throws -> String {
                try await expectEqual(api.status(of: request), "no-associate")
                try await api.assign(request, to: api.alan)
                return "/v1/orders/" + (try await api.confirm(request).json["orderId"].string ?? "")
            }
            let cancelled = try await order(of: unwanted)
            try await api.runJobs(after: .seconds(300))
            try await api.post(unwanted + "/cancel", as: api.rita)
            try await expectEqual(api.status(of: cancelled), "cancelled")

            let worked = try await order(of: request)
            try api.move(api.alan, to: 100)
            try await api.start(worked)
            try await expectEqual(api.post(worked + "/stop", as: api.alan).json["bill"]["discount"].int, 300)
            try await api.runJobs(after: .seconds(86_400))
            try await expectEqual(api.assign(forgotten, to: api.alan).code, "illegal-transition")
        }
    }

    @Test func onlyAQualifiedAssociateWhoHasConsentedCanBeChosen() async throws {
        try await DispatchScene.run { api in
            let request = try await api.booking(api.service(), inMinutes: 60, #", "skills": ["piano"]"#)
            let bea = try await api.client.user("bea")
            let skills = #"{"skills": ["Piano"]}"#
            _ = try await api.client.send(.put, "\(api.organization)/associates/\(bea.id)", as: api.mia, body: skills)
            try await api.engage(api.rita, skills)
            for user in [api.alan, bea, api.rita, api.mia] {
                try await expectEqual(api.assign(request, to: user).code, "associate-unavailable")
            }
            try await api.engage(api.alan, skills)
            try await expectEqual(api.assign(request, to: api.alan).status, 200)
            try await expectEqual(api.client.send(.delete, request + "/assignment", as: api.rita).status, 404)
            try await api.post(request + "/cancel", as: api.rita)
            try await expectEqual(api.me(api.alan)["assignments"].array?.count, 0)
        }
    }

    @Test func aBookingSearchesUntilItsStart() async throws {
        try await DispatchScene.run { api in
            let request = try await api.booking(api.service(), inMinutes: 60)
            for seconds in [1_801, 1_740] { try await api.runJobs(after: .seconds(seconds)) }
            try await expectEqual(api.status(of: request), "searching")
            try await api.runJobs(after: .seconds(60))
            try await expectEqual(api.status(of: request), "no-associate")
            try await expectNil(api.assign(request, to: api.alan).code)
        }
    }
}
