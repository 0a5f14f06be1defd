import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport

/// Each ending and each movement of money reaches every party who did not cause it.
@Suite struct DispatchNoticeTests {
    private static let day = 86_400
    private static let card = #"{"source": \#(CheckoutScene.card("tok_ok"))}"#

    // MARK: Money

    @Test(arguments: [false, true]) func theHolderOfRefundedCashIsAskedToReturnIt(isManager: Bool) async throws {
        try await DispatchScene.run { api in
            let holder = isManager ? try await api.secondManager() : api.alan
            let order = try await api.finishedOrder(api.service())
            if isManager {
                try await api.closeWithGuarantor(order, holder)
            } else {
                try await api.post(order + "/cash", as: holder, #"{"received": true}"#)
            }
            try await api.post(order + "/refunds", as: api.mia, #"{"amount": 1000}"#)
            try await api.expectLatest("refund", of: api.rita, has: "will hand it back")
            try await api.expectLatest("order-refunded", of: holder, has: "Return 10.00 USD in cash", "by 1.50 USD")
            if isManager {
                try await api.expectLatest("order-refunded", of: api.alan, has: "confirmed the cash returns it")
            }
            for user in [api.mia, holder] { try await expectEqual(api.alerts(of: user), []) }
        }
    }

    @Test func refundsAndChargebacksOfACardReachTheAssociateAndTheManagers() async throws {
        let sandbox = SandboxWorld()
        try await DispatchScene.run(sandbox: sandbox) { api in
            let max = try await api.secondManager()
            let order = try await api.finishedOrder(api.service())
            try await api.post(order + "/payment", as: api.rita, Self.card)
            try await api.post(order + "/refunds", as: api.mia, #"{"amount": 500}"#)
            try await api.expectLatest("order-refunded", of: api.alan, has: "5.00 USD was refunded", "by -4.25 USD")

            let now = Int64(api.server.backend.estimatedNow.milliseconds)
            let disputes = api.server.platform.registry[Disputes.self]
            let charge = try require(sandbox.charges(at: now).first)
            let dispute = try require(sandbox.dispute(charge.id, amount: 1_000, at: now))
            try await disputes.heard(ofDispute: dispute)
            try await api.expectLatest("order-chargeback", of: api.alan, has: "was charged back", "by -8.50 USD")
            try await expectEqual(api.notifications("order-chargeback", of: api.rita), [])

            sandbox.win(dispute: dispute, at: now)
            try await disputes.heard(ofDispute: dispute)
            try await api.expectLatest("order-chargeback", of: api.alan, has: "was reversed", "by 8.50 USD")
            try await api.expectLatest("order-chargeback", of: api.rita, has: "10.00 USD was reversed")
            let chargebacks = ["dispatch-chargeback", "dispatch-chargeback"]
            try await expectEqual(api.alerts(of: api.mia), chargebacks)
            try await expectEqual(api.alerts(of: max), ["dispatch-refunded"] + chargebacks)
        }
    }

    @Test func aFreeVisitSendsNoBill() async throws {
        try await DispatchScene.run { api in
            _ = try await api.finishedOrder(api.service(#", "baseFee": 0, "minuteFee": 0"#))
            for user in [api.rita, api.alan] {
                try await expectEqual(api.notifications("order-bill", of: user), [])
                try await api.expectLatest("order-closed", of: user, has: "nothing to pay")
            }
        }
    }

    @Test func anUnconfirmedAddressGetsTheBillsOfFourOrdersInADay() async throws {
        let outside = SimulatedOutbound(seed: 1)
        try await DispatchScene.run(sandbox: SandboxWorld(), outside: outside) { api in
            let service = try await api.service()
            for _ in 0..<4 { try await api.post(api.finishedOrder(service) + "/payment", as: api.rita, Self.card) }
            try await api.runJobs()
            let mails = outside.mails.filter { $0.recipient.hasPrefix("rita") }
                .map { String(decoding: $0.message, as: UTF8.self) }.filter { $0.contains("Cheer") }
            expectEqual(mails.count, 12)
            expectEqual(mails.count { $0.contains("The bill is") }, 4)
        }
    }

    // MARK: Debts

    @Test func aDebtGetsOneReminderAndIsArchivedOnlyAfterItsPayment() async throws {
        try await DispatchScene.run { api in
            let service = try await api.service()
            _ = try await api.closedOrder(service)
            let order = try await api.finishedOrder(service)
            for (seconds, reminders) in [(Self.day, 0), (301, 1), (100 * Self.day, 1)] {
                try await api.runJobs(after: .seconds(seconds))
                try await expectEqual(api.notifications("order-reminder", of: api.rita).count, reminders)
            }
            try await expectEqual(api.list("status", "/v1/orders", as: api.rita), ["unpaid"])
            try await api.post(order + "/cash", as: api.alan, #"{"received": true}"#)
            try await api.runJobs(after: .seconds(89 * Self.day))
            try await expectEqual(api.list("status", "/v1/orders", as: api.rita), ["closed"])
            try await api.runJobs(after: .seconds(2 * Self.day))
            try await expectEqual(api.list("status", "/v1/orders", as: api.rita), [])
        }
    }

    @Test func aMigrationBringsBackAnArchivedDebtWithoutMail() async throws {
        try await DispatchScene.run { api in
            try await api.server.migrate("archived-debt-of-level-6")
            try await expectEqual(api.notifications("order-reminder", of: api.rita), [])
            try await expectEqual(api.list("status", "/v1/orders", as: api.rita), ["unpaid"])
        }
    }

    // MARK: Endings

    @Test func anAssociateLearnsThatTheyAreOfflineOrRemoved() async throws {
        try await DispatchScene.run { api in
            try await api.request(api.service(DispatchScene.prices + #", "offerSeconds": 5"#))
            for _ in 0..<6 { try await api.runJobs(after: .seconds(6)) }
            try await expectEqual(api.notifications("associate-offline", of: api.alan).count, 1)
            _ = try await api.client.send(.delete, "\(api.organization)/associates/\(api.alan.id)", as: api.mia)
            try await expectEqual(api.notifications("associate-removed", of: api.alan).count, 1)
            try await expectEqual(api.alerts(of: api.mia), [])
        }
    }

    @Test func managersLearnThatAnAssociateHasLeft() async throws {
        try await DispatchScene.run { api in
            _ = try await api.client.send(.delete, "\(api.organization)/associates/\(api.alan.id)", as: api.alan)
            try await expectEqual(api.alerts(of: api.mia), ["dispatch-associate-left"])
            try await expectEqual(api.notifications("associate-removed", of: api.alan), [])
        }
    }

    @Test(arguments: [false, true]) func anAssignedBookingsCancellationReachesTheOthers(byManager: Bool) async throws {
        try await DispatchScene.run { api in
            let request = try await api.assignedBooking()
            try await api.post(request + "/cancel", as: byManager ? api.mia : api.rita)
            try await expectEqual(api.notices(of: api.alan), ["order-assignment", "order-cancelled"])
            try await expectEqual(
                api.notices(of: api.rita),
                ["order-booked", "order-confirmed"] + (byManager ? ["order-withdrawn"] : [])
            )
            let alerts = ["dispatch-booked", "dispatch-confirmed"] + (byManager ? [] : ["dispatch-cancelled"])
            try await expectEqual(api.alerts(of: api.mia), alerts)
        }
    }

    @Test(arguments: [false, true]) func bothPartiesLearnHowAnAcceptedAssignmentEnds(isRevoked: Bool) async throws {
        try await DispatchScene.run { api in
            let request = try await api.assignedBooking()
            if isRevoked { _ = try await api.client.send(.delete, request + "/assignment", as: api.mia) }
            try await api.runJobs(after: .seconds(7 * Self.day - 1_500))
            try await expectEqual(api.notices(of: api.alan).last, isRevoked ? "order-cancelled" : "order-due")
            try await expectEqual(api.notices(of: api.rita).last, isRevoked ? "order-searching" : "order-accepted")
        }
    }

    // MARK: Ratings

    @Test func aComplaintGoesOnlyToTheManagersAndPartsThePair() async throws {
        try await DispatchScene.run { api in
            let service = try await api.service()
            let feedback = try await api.closedOrder(service) + "/feedback"
            try await api.post(feedback, as: api.rita, #"{"rating": 1, "comment": "Zebra"}"#)
            try await api.post(feedback, as: api.alan, #"{"rating": 5}"#)
            try await expectEqual(api.alerts(of: api.mia), ["dispatch-complaint"])
            for user in [api.mia, api.rita] {
                try await expectEqual(api.list("comment", feedback, as: user), ["Zebra"])
            }
            try await expectEqual(api.list("source", feedback, as: api.alan), ["associate"])
            let export = try await api.get("/v1/users/me/export", as: api.alan)
            expectEqual(export.status, 200)
            expectNotContains(export.text, "Zebra")

            try await api.request(service)
            try await expectEqual(api.me(api.alan)["offer"], .null)
            try await api.request(service, by: api.mia)
            try await expectComparison(api.me(api.alan)["offer"], !=, .null)
        }
    }

    @Test(arguments: [false, true]) func aRatingIsHiddenWhileItCanBeAnswered(isAnswered: Bool) async throws {
        try await DispatchScene.run { api in
            let feedback = try await api.closedOrder(api.service()) + "/feedback"
            try await api.post(feedback, as: api.rita, #"{"rating": 3, "comment": "Slow"}"#)
            try await expectEqual(api.list("comment", feedback, as: api.alan), [])
            if isAnswered {
                try await api.post(feedback, as: api.alan, #"{"rating": 5}"#)
            } else {
                try await api.runJobs(after: .seconds(31 * Self.day))
            }
            try await expectEqual(api.list("comment", feedback, as: api.alan), ["Slow"])
            try await expectEqual(api.alerts(of: api.mia), [])
        }
    }

    // MARK: Earlier levels

    @Test func theJobsOfLevelSixRunOnce() async throws {
        try await DispatchScene.run { api in
            let max = try await api.secondManager()
            try await api.server.migrate("dispatch-jobs-of-level-6")
            try api.move(max, to: 200)
            let jobs = try await api.client.send(.get, "/v1/jobs?limit=1000").json["items"].array ?? []
            let kinds = Set(jobs.compactMap { $0["kind"].string })
            expect(
                kinds.isSuperset(of: ["dispatch-manager-alert", "matching-notification", "engagement-notification"]),
                "\(kinds)"
            )
            expectNotContains(kinds, "dispatch-event")

            for kind in ["associate-engaged", "order-offer"] {
                try await expectEqual(api.notifications(kind, of: max).count, 1)
            }
            try await api.runJobs(after: .seconds(601))
            for kind in ["order-searching", "order-unserved"] {
                try await expectEqual(api.notifications(kind, of: api.rita).count, 1)
            }
            for manager in [api.mia, max] { try await expectEqual(api.alerts(of: manager), ["dispatch-unserved"]) }
            try await expectEqual(api.notifications("order-refunded", of: api.alan), [])
        }
    }

    @Test func aMigrationPutsTheRequestsOfLevelSixOnTheBoard() async throws {
        try await DispatchScene.run { api in
            try await api.server.migrate("dispatch-jobs-of-level-6")
            try await api.browser("mia").open(api.scene + "/board").shows("No helper yet")
        }
    }
}

private struct ShownNotification: Equatable {
    let title: String
    let text: String
}

extension DispatchScene {
    /// Runs the jobs, and returns a user's notifications of one kind, newest first.
    fileprivate func notifications(_ kind: String, of user: TestUser) async throws -> [ShownNotification] {
        try await runJobs()
        let items = try require(try await get("/v1/notifications", as: user).json["items"].array)
        return items.filter { $0["kind"].string == kind }.map {
            ShownNotification(title: $0["title"].string ?? "", text: $0["text"].string ?? "")
        }
    }

    fileprivate func expectLatest(_ kind: String, of user: TestUser, has parts: String...) async throws {
        let latest = try require(try await notifications(kind, of: user).first, "no \(kind)")
        for part in parts {
            expect(latest.title.contains(part) || latest.text.contains(part), "\(latest) lacks \(part)")
        }
    }

    fileprivate func secondManager() async throws -> TestUser {
        let max = try await client.user("max")
        _ = try await client.send(.put, "\(organization)/members/\(max.id)", as: mia, body: #"{"role": "manager"}"#)
        try await accept("membership", as: max)
        return max
    }

    /// Returns the path of a request for next week, which Mia has offered to Alan and he has accepted.
    fileprivate func assignedBooking() async throws -> String {
        let nextWeek = server.platform.services.now.advanced(by: .seconds(7 * 86_400))
        let id = try require(try await ask(service(), #", "startsAt": "\#(nextWeek)""#).json["id"].string)
        let path = "/v1/dispatch/requests/" + id
        _ = try await client.send(.put, path + "/assignment", as: mia, body: #"{"associateId": "\#(alan.id)"}"#)
        try await runJobs()
        try await post("/v1/associates/me/assignments/\(id)/accept", as: alan)
        try await runJobs()
        return path
    }
}
