import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import APITestSupport
@testable import DomainCore
@testable import DomainTickets

@Suite struct OfflineVerificationTests {
    /// Returns the id of an order for 2,500 with a payment of 1,000.
    private func partlyPaidOrder(_ scene: TreasurerScene) async throws -> String {
        let event = "/v1/events/\(scene.event)"
        let type = try await scene.create(event + "/ticket-types", #"{"name": "Seat", "price": 2500}"#)
        let order = #"{"ticketTypeId": "\#(type)", "name": "Hugh", "payment": "invoice"}"#
        let id = try await scene.create(event + "/staff-orders", order)
        let payment = #"{"amount": 1000, "method": "transfer", "date": "2031-03-05"}"#
        return try await scene.create("/v1/reservations/\(id)/offline-payment", payment)
    }

    private func warnings(_ scene: TreasurerScene) async throws -> [String] {
        let report = try await scene.client.send(.post, "/v1/verify").json
        expectEqual(report["holds"], .bool(true))
        return (report["warnings"].array ?? []).compactMap { $0["rule"].string }.sorted()
    }

    @Test func whatAnEarlierLevelLeftWrongIsAWarningUntilStaffCorrectIt() async throws {
        try await TreasurerScene.run { scene in
            let scene = try await scene.migrated("wrong-offline-refunds-of-level-5")
            let order = try await scene.id(ofFirst: "/v1/events/\(scene.event)/sales")
            let gift = try await scene.offlineGiftIDs()[0]
            let day = #""date": "2031-03-06""#
            try await expectEqual(warnings(scene), ["order-balance", "unbooked-refund"])

            let corrections = [
                (order, #"{"refunds": [{"amount": 1000, "dueAgain": true, \#(day)}]}"#),
                (gift, #"{"status": "bounced", "bouncedOn": "2031-03-07"}"#),
            ]
            for (id, body) in corrections {
                try await scene.create(scene.uri + "/offline-payments/\(id)/correct", body)
            }
            try await expectEqual(warnings(scene), [])
        }
    }

    @Test func anOrderThatDisagreesWithItsPaymentsIsABreach() async throws {
        try await TreasurerScene.run { scene in
            let text = try await partlyPaidOrder(scene)
            let id = try require(ReservationID(text))
            for voided: Int64 in [300, 0] {
                _ = try await scene.services.database.transact { txn in
                    guard let old = try await txn.findReservation(id) else { return }
                    var order = old
                    order.staffOrder?.voided = voided
                    try await txn.save(order, replacing: old)
                }
                try await expectEqual(
                    scene.breaches(),
                    voided == 0 ? [] : ["the balance of order \(id) does not match"]
                )
            }
        }
    }
}
