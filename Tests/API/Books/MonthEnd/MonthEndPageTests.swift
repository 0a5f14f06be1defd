import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct MonthEndPageTests {
    @Test func aTreasurerExplainsAPayoutClosesTheMonthAndExportsIt() async throws {
        try await TreasurerScene.run { scene in
            try await scene.refund(1_000, of: scene.give(10_033))
            try await scene.give(5_000, anonymous: true)
            let hidden = scene.lastIntent
            try await scene.give(2_000)
            scene.sandbox.lose(dispute: try require(scene.sandbox.dispute(scene.lastIntent, at: scene.now)))
            try await scene.create(
                scene.reserve(price: 4_500) + "/payment",
                #"{"source": {"type": "card", "token": "tok_ok"}}"#,
                as: scene.dora
            )
            scene.sandbox.perform(.chargeFee(currency: "USD", amount: 7))
            let payout = try scene.runPayoutSchedule()
            try await scene.reconcile()
            let cheque = try await scene.cheque(25_000)
            try await scene.cheque(864, method: "cash")
            try await scene.advance(to: "2031-04-02T15:00:00Z")

            let tess = try await scene.browser()
            let root = "/organizations/\(scene.organization)/books"
            try await expectEqual(tess.open("/console/reconciliation").status, 403)
            expect(try await tess.open(root + "/payouts").html.contains("\(root)/payouts/\(payout.id)"))
            let explained = try await tess.open(root + "/payouts/\(payout.id)").text
            expectEqual(payout.amount, 16_811)
            for text in [
                "chargebacks $185.33 Card fees −$17.15 Your lines $168.18 Stripe’s account fees −$0.07 Sent to the bank $168.11",
                "$100.33 −$1.00 $99.33 Refund", "−$10.00 $0.00 −$10.00", "−$20.00 −$15.00 −$35.00 Tickets",
                scene.lastIntent,
            ] {
                expectContains(explained, text)
            }
            expectNotContains(explained, hidden)

            let form = try await tess.open(root + "/deposits").form()
            expect(try await tess.send(form).text.contains("Tick at least one"))
            expect(
                try await tess.send(form, ["gift-\(cheque)": "yes", "date": "2031-03-11"]).text.contains(
                    "Paid in $250.00 Margaret Okafor"
                )
            )
            let codes = try await tess.open(root + "/codes").form()
            try await expectEqual(tess.send(codes, ["gifts": "4,0"]).status, 422)
            expect(try await tess.send(codes, ["gifts": "4000"]).text.contains("The codes are saved"))

            expect(try await tess.open(root + "?from=2031-03-01").html.contains("/close?month=2031-03"))
            let closed = try await tess.send(tess.open(root + "/close?month=2031-03").form()).text
            for text in ["March 2031 Closed", "Net income $426.82", "Closing balance $168.18", "Closing balance $8.64"]
            {
                expectContains(closed, text)
            }

            let journal = try await tess.open(root + "/export?from=2031-03-01&format=hledger&donors=yes").html
            let expected = [
                "assets:bank": "250.00 USD", "assets:online": "168.18 USD", "assets:undeposited": "8.64 USD",
                "expenses:fees": "17.15 USD", "income:chargebacks": "20.00 USD", "income:gifts": "-428.97 USD",
                "income:refunds": "10.00 USD", "income:tickets": "-45.00 USD",
            ]
            try expectEqual(Hledger.balances(journal), expected, "\(journal)")
            try expectEqual(Hledger.balances(journal, "tag:account-code=4000"), ["income:gifts": "-428.97 USD"])
            try expectEqual(Hledger.balances(journal, "gifts", "not:tag:donor"), ["income:gifts": "-50.00 USD"])
            try expectNil(Hledger.balances(journal.replacing("100.33", with: "100.34")))
            expectNotContains(journal, hidden)
        }
    }

    @Test func theBooksShowEachCausesPartOfTheNetIncome() async throws {
        try await TreasurerScene.run { scene in
            let wells = try await scene.cause("Wells")
            let euros = try await scene.cause("Alps", currency: "EUR")
            _ = try await scene.cause("Unused")
            try await scene.refund(1_000, of: scene.give(10_000))
            try await scene.create(
                scene.reserve(price: 4_500) + "/payment",
                #"{"source": {"type": "card", "token": "tok_ok"}}"#,
                as: scene.dora
            )
            try await expectEqual(scene.deposit([scene.cheque(25_000, to: wells)]).status, 201)
            try await scene.cheque(700, on: "2031-02-20", to: wells)
            try await scene.cheque(900, to: euros)
            try await scene.payOut(4_000, reference: "TR-1")

            let tess = try await scene.browser()
            let root = "/organizations/\(scene.organization)/books"
            let causes = [
                "Net income by cause", "Alps Gifts €9.00 €9.00",
                "Roofs Gifts $100.00 · Tickets $45.00 · Refunds −$10.00 · Card fees −$1.45 $133.55",
                "Wells Gifts $250.00 $250.00", "Income",
            ].joined(separator: " ")
            try await tess.open(root).text.expect(has: causes, "Net income $383.55", lacks: "Unused")
            try await tess.open(root + "?from=2031-02-01&to=2031-03-31").text.expect(has: "Wells Gifts $257.00")

            try await scene.close("2031-03", early: true)
            try await scene.cheque(5_000, to: wells)
            try await tess.open(root).text.expect(has: causes)
            try await tess.open(root + "?" + TreasurerScene.april).text.expect(has: "cause Wells Gifts $50.00 $50.00")
        }
    }

    @Test func aMonthCanBeClosedFromItsEndInTheOrganizationsZone() async throws {
        try await TreasurerScene.run { scene in
            let root = "/organizations/\(scene.organization)/books"
            for (time, hasEnded) in [("2031-04-01T03:50:00Z", false), ("2031-04-01T04:00:00Z", true)] {
                try await scene.advance(to: time)
                let tess = try await scene.browser()
                try await expectEqual(
                    tess.open(root + "?" + TreasurerScene.march).text.contains("Close March"),
                    hasEnded
                )
                try await expectEqual(
                    tess.open(root + "/close?month=2031-03").text.contains("Close the month"),
                    hasEnded
                )
                try await tess.open(root + "?" + TreasurerScene.april).html.expect(lacks: "/close?")
            }
        }
    }

    @Test func aPayoutShowsItsBankReferenceAndItsMovements() async throws {
        try await TreasurerScene.run { scene in
            try await scene.give(10_000)
            try await scene.payOut(4_000, reference: "TR-1")
            try await scene.give(2_000)
            let id = try await scene.payOut(5_000, reference: "TR-2")
            try await scene.give(700)

            let tess = try await scene.browser()
            let root = "/organizations/\(scene.organization)/books"
            expect(try await tess.open("/organize/\(scene.event)/money").text.contains("Bank reference: TR-2"))
            expect(try await tess.open(root + "/payouts").html.contains("?payout=\(id)"))
            let page = try await tess.open(root + "?payout=\(id)").text
            expectContains(
                page,
                "Opening balance $59.00 Gifts $20.00 Card fees −$0.20 Payouts −$50.00 Closing balance $28.80"
            )
            let expected = [
                JournalRow(kind: "opening balance", amount: "59.00"), JournalRow(kind: "gift", amount: "20.00"),
                JournalRow(kind: "fee", amount: "0.20"), JournalRow(kind: "payout", amount: "50.00", reference: "TR-2"),
                JournalRow(kind: "closing balance", amount: "28.80"),
            ]
            try await expectEqual(scene.rows("payout=\(id)", "Kind", "Amount", "Reference"), expected)
            try await expectEqual(
                scene.client.send(
                    .get,
                    "/v1/organizations/\(scene.dora.id)/books?payout=\(id)",
                    as: scene.dora
                ).status,
                404
            )
        }
    }

    @Test func badPeriodsAreExplained() async throws {
        try await TreasurerScene.run { scene in
            let tess = try await scene.browser()
            let root = "/organizations/\(scene.organization)/books"
            for query in ["from=2031-03-02&to=2031-03-01", "from=soon", "to=0001-01-01"] {
                expect(try await tess.open("\(root)/export?\(query)").text.contains("One thing to change"))
                try await expectEqual(
                    scene.client.send(.get, "\(scene.uri)/books?\(query)", as: scene.tess).code,
                    "invalid"
                )
            }
            expect(
                try await tess.open(root + "?from=1970-01-01&to=9999-12-31").text.contains("There are no transactions")
            )
            try await expectEqual(tess.open(root + "?payout=%00").status, 404)
            try await expectEqual(scene.client.send(.get, scene.uri + "/books").status, 403, "an admin")
        }
    }
}
