import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport

/// A table costs 2,400.00 and is worth 600.00. No end of its sale may certify more than the difference.
@Suite struct CancelledSaleTests {
    private static let table = PaymentPath.Payment(claim: .valueReceived, amount: 2_400_00)
    private static let byCheque = #""payment": "cheque", "date": "2026-06-01", "email": "vera@example.org""#

    @Test(arguments: [("US", false), ("US", true), ("CA", true)])
    func aChequeThatIsDueBackHasNoValidReceipt(country: String, cancelsEvent: Bool) async throws {
        try await PaymentScene.run(in: country) { scene in
            let order = try await scene.order(Self.table, Self.byCheque)
            try await expectEqual(scene.deductions(), [Deduction(status: "valid", eligible: 180_000)])
            try await scene.post(cancelsEvent ? scene.event + "/cancel" : order + "/refunds", cancelsEvent ? "" : "{}")
            try await expectEqual(scene.deductions(), [Deduction(status: "cancelled", eligible: 180_000)])
            let mails = try await scene.world.mails("receipt-cancelled", to: "vera")
            expectEqual(mails.map(\.attachedFiles.count), [1])
            try await scene.world.get(order + "/receipt").pdfText.lowercased().expect(has: "cancelled")
        }
    }

    @Test func anInvoiceThatIsReturnedInPartsCertifiesNoRemainder() async throws {
        try await PaymentScene.run(in: "US") { scene in
            let order = try await scene.order(Self.table, #""payment": "invoice""#)
            for amount in [100_00, 2_300_00] {
                try await scene.post(order + "/offline-payment", #"{\#(PaymentScene.cheque), "amount": \#(amount)}"#)
            }
            try await scene.world.runJobs()
            try await scene.post(order + "/refunds", "{}")
            let payments = try await scene.world.get(order + "/sale").json["offlinePayments"]
            for (index, expected) in [
                [Deduction(status: "cancelled", eligible: 180_000)],
                [Deduction(status: "replaced", eligible: 180_000), Deduction(status: "valid", eligible: 0)],
            ].enumerated() {
                let id = try require(payments[index]["id"].string)
                try await scene.post(scene.event + "/offline-sales/\(id)/return", #"{"date": "2026-06-02"}"#)
                try await expectEqual(scene.deductions(), expected)
            }
        }
    }

    @Test func anOrderThatIsCancelledBeforeItsReceiptGetsNone() async throws {
        try await PaymentScene.run(in: "US") { scene in
            let order = try await scene.order(Self.table, Self.byCheque)
            try await scene.post(order + "/refunds", "{}")
            let text = try await scene.world.get(order + "/receipt").pdfText.lowercased()
            text.expect(has: "cancelled", "not a tax receipt", lacks: "deductible part")
            try await expectEqual(scene.deductions(), [])
        }
    }

    @Test func aRefundCountsEvenIfItIsPendingOrFails() async throws {
        try await PaymentScene.run(in: "US") { scene in
            try await scene.post(
                "/v1/wallet/top-ups",
                #"{"amount": 240000, "currency": "USD", "source": "tok_ok"}"#,
                as: scene.user
            )
            try await scene.buy(Self.table, PaymentScene.wallet, as: scene.user)
            for card in ["tok_refund_late", "tok_refund_fails"] {
                try await scene.buy(Self.table, #"{"type": "card", "token": "\#(card)"}"#, as: scene.guest)
            }
            try await scene.world.runJobs()
            try await scene.post(scene.event + "/cancel", "")
            for seconds in [0, 3_600] {
                try await scene.world.runJobs(after: .seconds(seconds))
                try await expectEqual(
                    Set(scene.deductions()),
                    [Deduction(status: "replaced", eligible: 180_000), Deduction(status: "valid", eligible: 0)]
                )
            }
        }
    }

    @Test func endingTicketsWithoutARefundDoesNotRaiseTheDeduction() async throws {
        try await PaymentScene.run(in: "US") { scene in
            try await scene.buy(Self.table, PaymentScene.card, as: scene.user)
            try await expectEqual(scene.deductions(), [Deduction(status: "valid", eligible: 180_000)])
            let id = try require(try await scene.world.get(scene.event + "/sales").json["items"][0]["id"].string)
            let tickets = try await scene.world.get("/v1/reservations/\(id)").json["tickets"].array ?? []
            let ids = tickets.compactMap { $0["id"].string }
            try await scene.post("/v1/reservations/\(id)/refunds", #"{"ticketIds": \#(ids), "amount": 0}"#)
            try await expectEqual(scene.deductions(), [Deduction(status: "valid", eligible: 180_000)])
        }
    }

    @Test(arguments: [false, true]) func aPartialChargebackNeverRaisesTheDeduction(cancelsEvent: Bool) async throws {
        try await PaymentScene.run(in: "US") { scene in
            let disputes = scene.world.server.platform.disputes
            try await scene.buy(Self.table, PaymentScene.card, as: scene.user)
            try await scene.world.runJobs()
            let charge = try require(scene.sandbox.charges().last)
            let dispute = try require(scene.sandbox.dispute(charge.id, amount: 100_00))
            try await disputes.heard(ofDispute: dispute)
            try await expectEqual(
                scene.deductions(),
                [Deduction(status: "replaced", eligible: 180_000), Deduction(status: "valid", eligible: 170_000)]
            )
            if cancelsEvent {
                try await scene.post(scene.event + "/cancel", "")
                try await expectEqual(scene.deductions().last, Deduction(status: "cancelled", eligible: 170_000))
            }
            scene.sandbox.lose(dispute: dispute)
            try await disputes.heard(ofDispute: dispute)
            let later =
                cancelsEvent
                ? [Deduction(status: "replaced", eligible: 170_000), Deduction(status: "valid", eligible: 0)]
                : [Deduction(status: "valid", eligible: 170_000)]
            try await expectEqual(scene.deductions(), [Deduction(status: "replaced", eligible: 180_000)] + later)
        }
    }
}

private struct Deduction: Hashable {
    let status: String?
    let eligible: Int?
}

extension PaymentScene {
    /// Runs the jobs, and returns the status and the deductible part of each receipt for a table, oldest first.
    fileprivate func deductions() async throws -> [Deduction] {
        var found: [Deduction] = []
        for entry in try await world.register("tickets") {
            let receipt = try await world.get(world.uri + "/receipts/" + entry.number).json
            let line = receipt["gifts"][0]
            guard line["amount"]["amount"].int == 2_400_00 else { continue }
            found.append(Deduction(status: receipt["status"].string, eligible: line["eligible"].int))
        }
        return found
    }
}
