import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport
@testable import DomainPayments

@Suite struct GatewayPayoutTests {
    @Test func anOrganizationSeesOnlyItsOwnLines() async throws {
        try await TreasurerScene.run { scene in
            let other = try await scene.create("/v1/events", #"{"name": "B", "currency": "USD"}"#, as: scene.owner)
            try await scene.give(3_350, and: (other, 6_650))
            scene.sandbox.refundInDashboard(scene.lastIntent, amount: 1_000, at: scene.now)
            let payout = try scene.runPayoutSchedule()
            try await scene.reconcile()

            try await expectEqual(
                scene.lines(of: payout),
                [PaidLine(kind: "gift", gross: 3_350, fee: 34), PaidLine(kind: "refund", gross: -335, fee: 0)]
            )
            let own = try await scene.get("/gateway-payouts/\(payout.id)")
            let path = "/gateway-payouts/\(payout.id)"
            let theirs = try await scene.client.send(
                .get,
                "/v1/organizations/\(scene.owner.id)" + path,
                as: scene.owner
            )
            expectEqual(own.json["net"].int, 2_981)
            expectEqual(theirs.json["net"].int, 5_919)
            expectEqual(payout.amount, 8_900)
            expectNotContains(own.text, "whole")
            try await expectEqual(
                scene.rows(TreasurerScene.march, "Amount").last?.amount,
                "29.81",
                "the ledger divides alike"
            )
            try await expectEqual(
                scene.client.send(.get, "/v1/organizations/\(scene.dora.id)" + path, as: scene.dora).status,
                404
            )
        }
    }

    @Test func thePlatformsOwnMoneyIsShownOnlyToAnApprovedOrganization() async throws {
        try await TreasurerScene.run { scene in
            try await scene.give(1_000)
            try await scene.create("/v1/wallet/top-ups", #"{"amount": 5000, "currency": "USD", "source": "tok_ok"}"#)
            let path = "/gateway-payouts/\(try scene.runPayoutSchedule().id)"
            try await scene.reconcile()
            expect(try await !scene.get(path).text.contains("whole"))
            _ = try await scene.client.send(.post, scene.uri + "/approve", body: "{}")
            let whole = try await scene.get(path).json["whole"]
            expectEqual(["amount", "unassigned", "unexplained"].map { whole[$0].int }, [5_940, 4_950, 0])
        }
    }

    @Test func overlappingRunsCountEachLineOnceAfterTheGatewayHasListedThem() async throws {
        try await TreasurerScene.run { scene in
            for amount in 1...16 { try await scene.give(amount * 100) }
            let payout = try scene.runPayoutSchedule(isReconciled: false)
            try await scene.give(9_900)
            try await scene.reconcile()
            expect(try await scene.items("/gateway-payouts").isEmpty)

            scene.sandbox.perform(.reconcilePayout(payout.id))
            let reconciliation = scene.server.platform.reconciliation
            let gateway = try require(scene.server.platform.payments.gateway)
            expect(try await !reconciliation.itemizePayouts(gateway, until: Instant(milliseconds: 0)))
            expect(try await scene.items("/gateway-payouts").isEmpty, "one page is not the payout")
            async let first = reconciliation.itemizePayouts(gateway, until: .latest)
            async let second = reconciliation.itemizePayouts(gateway, until: .latest)
            _ = try await (first, second)
            try await expectEqual(
                scene.lines(of: payout),
                (1...16).map { PaidLine(kind: "gift", gross: $0 * 100, fee: $0) }
            )
        }
    }

    @Test func linesAreInThePayoutsCurrencyAndAWonDisputeComesBack() async throws {
        try await TreasurerScene.run { scene in
            scene.sandbox.perform(.convert(currency: "USD", to: "EUR", rate: 900_000))
            try await scene.give(10_000)
            scene.sandbox.win(dispute: try require(scene.sandbox.dispute(scene.lastIntent, at: scene.now)))
            let payout = try scene.runPayoutSchedule(currency: "EUR")
            try await scene.reconcile()
            try await expectEqual(
                scene.lines(of: payout),
                [
                    PaidLine(kind: "gift", gross: 9_000, fee: 90),
                    PaidLine(kind: "chargeback", gross: -9_000, fee: 1_500),
                    PaidLine(kind: "chargeback", gross: 9_000, fee: -1_500),
                ]
            )
        }
    }

    @Test func ticketsWithAGiftAreTwoLinesOfOneCharge() async throws {
        try await TreasurerScene.run { scene in
            let path = try await scene.reserve(price: 4_550)
            _ = try await scene.client.send(
                .put,
                path + "/gift",
                as: scene.dora,
                body: #"{"amount": 1050, "samePayment": true}"#
            )
            try await scene.create(
                path + "/payment",
                #"{"source": {"type": "card", "token": "tok_ok"}}"#,
                as: scene.dora
            )
            scene.sandbox.refundInDashboard(scene.lastIntent, amount: 560, at: scene.now)
            let payout = try scene.runPayoutSchedule()
            try await scene.reconcile()
            try await expectEqual(
                scene.lines(of: payout),
                [
                    PaidLine(kind: "tickets", gross: 4_550, fee: 46), PaidLine(kind: "gift", gross: 1_050, fee: 10),
                    PaidLine(kind: "refund", gross: -455, fee: 0), PaidLine(kind: "refund", gross: -105, fee: 0),
                ]
            )
            let intent = scene.lastIntent
            let booked = [
                JournalRow(kind: "tickets", amount: "45.50", gatewayID: intent),
                JournalRow(kind: "gift", amount: "10.50", gatewayID: intent),
                JournalRow(kind: "fee", amount: "0.46", gatewayID: intent),
                JournalRow(kind: "fee", amount: "0.10", gatewayID: intent),
                JournalRow(kind: "refund", amount: "4.55", gatewayID: intent),
                JournalRow(kind: "refund", amount: "1.05", gatewayID: intent),
            ]
            let rows = try await scene.rows(TreasurerScene.march, "Kind", "Amount", "Gateway ID").dropFirst().dropLast()
            expectEqual(rows.sorted { $0.amount < $1.amount }, booked.sorted { $0.amount < $1.amount })
        }
    }

    @Test func payoutsFromBeforeTheUpgradeAreItemized() async throws {
        try await TreasurerScene.run { scene in
            // The sandbox gets the history that the stored rows have.
            try await scene.give(1_000)
            scene.sandbox.perform(.failPayout(try scene.runPayoutSchedule().id))
            try await scene.server.migrate("gateway-payout-without-items")
            try await scene.reconcile()
            let found = try require(try await scene.items("/gateway-payouts").first)
            expectEqual(found["whole"]["amount"].int, 990)
            expectEqual(found["returned"], .bool(true))
        }
    }

    @Test func aPayoutHasAChargeThatWasListedLateButNoPendingOne() async throws {
        try await TreasurerScene.run { scene in
            scene.sandbox.perform(.set(.delays(.init(listing: 3_600_000))))
            try await scene.give(1_000)
            scene.sandbox.perform(.set(.delays(.init(pending: 2 * 86_400_000))))
            try await scene.give(2_000)
            try await scene.advance(to: "2031-03-10T15:30:00Z")
            try await scene.reconcile()
            try await scene.advance(to: "2031-03-11T15:00:00Z")
            let payout = try scene.runPayoutSchedule()
            try await scene.reconcile()
            try await expectEqual(scene.lines(of: payout), [PaidLine(kind: "gift", gross: 1_000, fee: 10)])
        }
    }

    @Test func theNextPayoutHasTheGiftsOfFailedOnes() async throws {
        try await TreasurerScene.run { scene in
            for amount in [1_000, 2_000] {
                try await scene.give(amount)
                scene.sandbox.perform(.failPayout(try scene.runPayoutSchedule().id))
            }
            try await scene.give(4_000)
            let payout = try scene.runPayoutSchedule()
            try await scene.reconcile()
            try await expectEqual(
                scene.lines(of: payout),
                [
                    PaidLine(kind: "gift", gross: 1_000, fee: 10), PaidLine(kind: "gift", gross: 2_000, fee: 20),
                    PaidLine(kind: "gift", gross: 4_000, fee: 40),
                ]
            )
            let whole = try await scene.get("/gateway-payouts/" + payout.id).json["whole"]
            expectEqual(["amount", "unassigned", "unexplained"].map { whole[$0].int }, [6_930, 0, 0])
        }
    }

    @Test func aManualPayoutShowsTheMovementsSinceThePreviousOne() async throws {
        try await TreasurerScene.run { scene in
            for amount in [1_000, 2_000, 4_000] {
                try await scene.give(amount)
                scene.sandbox.perform(.payOut(currency: "USD", amount: 100), at: scene.now)
                try await scene.reconcile()
            }
            let id = try require(try await scene.items("/gateway-payouts").dropFirst().first?["id"].string)
            try await expectEqual(
                scene.rows("payout=\(id)", "Kind", "Amount"),
                [
                    JournalRow(kind: "opening balance", amount: "9.90"), JournalRow(kind: "gift", amount: "20.00"),
                    JournalRow(kind: "fee", amount: "0.20"), JournalRow(kind: "closing balance", amount: "29.70"),
                ]
            )
        }
    }

    @Test func theLedgersJournalHasAPeriodWithNamesAndReferences() async throws {
        try await TreasurerScene.run { scene in
            try await scene.give(700)
            try await scene.advance(to: "2031-04-01T02:00:00Z")
            try await scene.give(10_000)
            let intent = scene.lastIntent
            try await scene.create("/v1/wallet/top-ups", #"{"amount": 5000, "currency": "USD", "source": "tok_ok"}"#)
            let topUp = scene.lastIntent
            try await scene.give(5_000, anonymous: true)
            let payout = try scene.runPayoutSchedule()
            try await scene.reconcile()
            try await scene.payOut(4_000, reference: "TR-1")

            let path = "/v1/ledger/journal?from=2031-03-31&to=2031-03-31"
            let journal = try await scene.client.send(.get, path + "&timeZone=America/New_York")
            let entries = (journal.json["items"].array ?? []).filter { $0["transfer"]["kind"].string != "gateway-fee" }
                .map {
                    SiteJournalRow(
                        value: $0["transfer"]["value"].string ?? "",
                        event: $0["eventName"].string,
                        gatewayID: $0["gatewayId"].string,
                        bankReference: $0["bankReference"].string
                    )
                }
            expectEqual(
                entries.sorted { ($0.value, $0.event ?? "") < ($1.value, $1.event ?? "") },
                [
                    SiteJournalRow(value: "100.00", event: "Roofs", gatewayID: intent),
                    SiteJournalRow(value: "204.93", gatewayID: payout.id),
                    SiteJournalRow(value: "40.00", event: "Roofs", bankReference: "TR-1"),
                    SiteJournalRow(value: "50.00", gatewayID: topUp),
                    SiteJournalRow(value: "50.00", event: "Roofs"),
                ]
            )
            expectNotContains(journal.text, scene.lastIntent)
            try await expectEqual(scene.client.send(.get, path).json["items"].array?.isEmpty, true)
            try await expectEqual(scene.client.send(.get, path + "&timeZone=Mars").code, "invalid")
        }
    }
}

private struct SiteJournalRow: Equatable {
    let value: String
    var event: String?
    var gatewayID: String?
    var bankReference: String?
}
