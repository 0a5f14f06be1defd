import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport
@testable import DomainCharities
@testable import DomainCore

/// Documents that an earlier release issued, and that have become wrong.
extension DocumentCorrectionTests {
    @Test(arguments: ["2025-12-15", "2026-01-02"]) func aReceiptThatHidesAnotherYearsPaymentIsListed(
        day: String
    ) async throws {
        try await PaymentScene.run(in: "US") { scene in
            let world = scene.world
            try await world.upgrade(from: day < "2026" ? "installments-in-two-years" : "installments-in-one-year")
            guard day < "2026" else {
                try await expectEqual(world.corrections(), [])
                let issued = try await world.register()
                let order = try require(try await world.get(scene.event + "/sales").json["items"][0]["id"].string)
                let text = try await world.get("/v1/reservations/\(order)/receipt").pdfText
                text.expect(has: "R-000001", "20 January 2026")
                expect(!text.contains("2,000.00"), "\(text)")
                try await expectEqual(world.register(), issued)
                return
            }
            try await world.sendCorrections()
            try await world.attachedTexts("receipt-cancelled", to: "vera").joined().expect(
                has: "2025",
                "2,000.00",
                "Replaces"
            )
            try await expectEqual(world.corrections(), [])
        }
    }

    @Test func aReceiptShowsEachInstallmentWithItsDay() async throws {
        try await PaymentScene.run(in: "US") { scene in
            let order = try await scene.order(Self.table, Self.byInvoice)
            for (date, amount) in [("2025-12-15", 2_000_00), ("2026-01-20", 400_00)] {
                let body = #"{"method": "cheque", "date": "\#(date)", "amount": \#(amount)}"#
                try await scene.post(order + "/offline-payment", body)
            }
            try await scene.world.get(order + "/receipt").pdfText.expect(
                has: "15 December 2025, 2,000.00",
                "20 January 2026, 400.00"
            )
        }
    }

    @Test func aValidReceiptForMoneyThatIsDueBackIsListed() async throws {
        try await PaymentScene.run(in: "US") { scene in
            let world = scene.world
            let order = try await scene.order(
                Self.table,
                #""payment": "cheque", "date": "2026-06-01", "email": "vera@example.org""#
            )
            try await world.runJobs()
            try await scene.post(order + "/refunds", "{}")
            try await world.rewriteRegister { receipt in
                if !receipt.isValid {
                    receipt.cancelledAt = nil
                    receipt.isRecalled = false
                    receipt.lines[0].valueReceived = 0
                }
            }
            try await world.upgrade()
            try await expectEqual(
                world.corrections(),
                [
                    CorrectionRow(name: "Berta Benz", status: "outdated"),
                    CorrectionRow(name: "Berta Benz", status: "outdated"),
                ]
            )
            try await expectEqual(world.post(world.uri + "/document-corrections/INV-1/done", "{}").status, 204)
            let number = try require(try await world.listedNumbers().first)
            try await expectEqual(world.post(world.uri + "/document-corrections/\(number)/done", "{}").status, 409)
            let browser = try await world.browser(world.owner)
            _ = try await browser.send(
                browser.open("/organizations/\(world.organization)/document-corrections").form(),
                [:]
            )
            expectContains(try await world.register(), RegisterRow(number: number, status: "cancelled", total: 240_000))
            try await expectEqual(world.mails("receipt-cancelled", to: "vera").count, 2)
            try await expectEqual(world.corrections(), [])
        }
    }

    @Test func aReceiptInASeparatedDonorsNameAndASilentCancellationAreListed() async throws {
        try await CharityScene.runWithRegister { world in
            try await world.upgrade(from: "wrong-receipts-of-level-5")
            try await expectEqual(
                world.corrections(),
                [
                    CorrectionRow(name: "Grace Hopper", status: "outdated"),
                    CorrectionRow(name: "Otto Post", status: "outdated"),
                ]
            )
            try await world.sendCorrections()
            try await expectEqual(
                world.corrections(),
                [
                    CorrectionRow(name: "Grace Hopper", status: "to-post"),
                    CorrectionRow(name: "Otto Post", status: "to-post"),
                ]
            )
            try await expectEqual(world.get(world.uri + "/receipts/R-3").json["name"].string, "Ben Birch")
            expectEmpty(try await world.mails("receipt-cancelled", to: "ben"))
        }
    }
}
