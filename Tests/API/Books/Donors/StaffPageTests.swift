import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport

@Suite struct StaffPageTests {
    @Test func aTypedNameCreatesNoSecondDonorUnasked() async throws {
        try await TreasurerScene.run { scene in
            let grace = try await scene.create(scene.uri + "/contacts", CharityScene.grace)
            let browser = try await scene.browser()
            let home = "/organizations/\(scene.organization)"
            func record(_ fields: [String: String]) async throws -> Browser.Window {
                let usual = ["amount": "4", "event": scene.event, "method": "cash"]
                return try await browser.send(
                    browser.open(home + "/offline-gifts/new").form(),
                    fields.merging(usual) { $1 }
                )
            }
            let label = "Grace Hopper (grace@example.org)"
            try await browser.open(home + "/donor-suggestions?q=hop").html.expect(
                has: label,
                grace,
                #""email":"grace@example.org""#
            )
            _ = try await record(["name": label, "name-id": "\(grace) \(label)"])
            let asked = try await record(["name": "grace hopper"])
            asked.text.expect(has: "Is it one of these donors?", label)
            _ = try await browser.send(asked.form(), ["sameAs": grace])
            _ = try await record(["name": "G Hopper", "sameAs": "new"])
            // Neither an earlier suggestion nor an earlier answer outlives the name.
            _ = try await record(["name": "Ben Birch", "name-id": "\(grace) \(label)", "sameAs": grace])
            _ = try await record(["name": "Ben Birch"])
            let donors = try await scene.items("/donors").sorted {
                $0["donor"]["name"].plain < $1["donor"]["name"].plain
            }
            expectEqual(donors.map { $0["donor"]["name"].string }, ["Ben Birch", "G Hopper", "Grace Hopper"])
            expectEqual(donors.map { $0["gifts"].int }, [2, 1, 2])
        }
    }

    @Test func aKnownDonorPaysAPromise() async throws {
        try await TreasurerScene.run { scene in
            let grace = try await scene.create(scene.uri + "/contacts", CharityScene.grace)
            let order = try await order(scene)
            let event = "/v1/events/\(scene.event)"
            _ = try await scene.client.send(
                .put,
                event + "/parties/\(order)/paddle",
                as: scene.tess,
                body: #"{"paddle": 7}"#
            )
            let promiser = try await scene.post(event + "/commitments", #"{"paddle": 7, "amount": 500}"#).json[
                "promiserId"
            ]
            let browser = try await scene.browser()
            let page = try await browser.open("/organize/\(scene.event)/commitments/\(promiser.plain)")
            var form = try page.form()
            let promise = form.fields.removeValue(forKey: "writeOff") ?? ""
            form.fields.merge([
                "commitment-\(promise)": "yes", "name": "Grace Hopper", "method": "cash", "date": "2031-03-10",
            ]) { $1 }
            try await browser.send(form).text.expect(has: "Is it one of these donors?")
            _ = try await browser.send(form, ["sameAs": grace])
            try await expectEqual(scene.items("/gifts").map { $0["donor"]["id"].plain }, [grace])
        }
    }

    @Test func aPaymentForAPromiseThatWasUndoneMeanwhileIsRefused() async throws {
        try await TreasurerScene.run { scene in
            let event = "/v1/events/\(scene.event)"
            let paddle = event + "/parties/\(try await order(scene))/paddle"
            _ = try await scene.client.send(.put, paddle, as: scene.tess, body: #"{"paddle": 7}"#)
            let kept = try await scene.post(event + "/commitments", #"{"paddle": 7, "amount": 500}"#).json
            let undone = try await scene.create(event + "/commitments", #"{"paddle": 7, "amount": 300}"#)
            let unticked = try await scene.create(event + "/commitments", #"{"paddle": 7, "amount": 1000}"#)
            let browser = try await scene.browser()
            var form = try await browser.open("/organize/\(scene.event)/commitments/\(kept["promiserId"].plain)").form()
            form.fields["writeOff"] = nil
            form.fields.merge([
                "commitment-\(kept["id"].plain)": "yes", "commitment-\(undone)": "yes", "name": "Grace Hopper",
                "method": "cash", "date": "2031-03-10",
            ]) { $1 }
            form.fields["commitment-\(unticked)"] = nil
            try await scene.create(event + "/commitments/\(undone)/undo")
            let refused = try await browser.send(form)
            refused.text.expect(has: "has been undone meanwhile")
            refused.html.expect(
                has: #"name="commitment-\#(kept["id"].plain)" value="yes" checked"#,
                #"name="commitment-\#(unticked)" value="yes">"#
            )

            for id in [kept["id"].plain, unticked] { try await scene.create(event + "/commitments/\(id)/undo") }
            try await browser.send(form).text.expect(has: "Nothing was recorded", lacks: "check the ticks")
            try await expectEqual(scene.items("/gifts").count, 0)
        }
    }

    @Test func theDefaultCauseIsARunningOne() async throws {
        try await TreasurerScene.run { scene in
            try await scene.create("/v1/events/\(scene.cause("Dinner"))/close")
            try await scene.browser().open("/organizations/\(scene.organization)/offline-gifts/new").text.expect(
                has: "Roofs (USD) Dinner (USD)"
            )
        }
    }

    @Test func theOverviewShowsTheYearAndTheWorkThatWaits() async throws {
        try await TreasurerScene.run { scene in
            try await scene.cheque(700, on: "2030-02-01", method: "transfer")
            let cheque = try await scene.cheque(20_000, on: "2031-02-01")
            let gift = try await scene.give(5_000)
            try await scene.advance(to: "2031-04-02T15:00:00Z")
            try await scene.refund(1_000, of: gift)
            try await scene.give(3_000)
            let browser = try await scene.browser()
            let path = "/dashboards/\(scene.organization)"
            try await browser.open(path).text.expect(
                has: "February $200 $7 March $50 $0 April $20 $0 May $0",
                "Total $270 $7",
                "$200 is in no deposit",
                "Close February 2030"
            )
            _ = try await scene.deposit([cheque])
            try await scene.close("2031-03")
            try await browser.open(path).text.expect(has: "Total $270 $7", lacks: "Waiting for you")
        }
    }

    @Test func theOverviewShowsLettersAndUnpaidClaims() async throws {
        try await GiftAidScene.run { scene, world in
            let otto = #"{"name": "Otto Lee-Roy", "address": "9 Lane"}"#
            try await scene.declare(scene.cheque(40_000, on: "2025-09-01", from: otto).donor, "Otto")
            try await scene.claim()
            try await scene.post("/year-end", #"{"year": 2025, "task": "issue"}"#)
            for _ in 0..<3 { try await world.runJobs(after: .seconds(2)) }
            try await world.browser(world.owner).open("/dashboards/\(world.organization)").text.expect(
                has: "£100 of Gift Aid is due",
                "Post the statements for 2025"
            )
        }
    }

    @Test func listsFindAmountsAndNamesAndLinkToRankings() async throws {
        try await TreasurerScene.run { scene in
            for amount in [1_250, 9_900] { try await scene.cheque(amount) }
            try await scene.give(500)
            let browser = try await scene.browser()
            let home = "/organizations/\(scene.organization)"
            try await browser.open(home + "/gifts?amount=12.50").text.expect(has: "No. 1250", lacks: "No. 9900")
            try await browser.open(home + "/receipts?number=margaret+oka").text.expect(
                has: "$12.50",
                "$99.00",
                lacks: "$5.00"
            )
            let links = try await browser.open(home + "/donors").html + browser.open(home + "/gifts").html
            for name in ["top-donors", "lapsed-donors", "donors-by-name", "largest-gifts"] {
                let link = "/reports/of/\(scene.organization)/queries/new?ranking=\(name)"
                expectContains(links, link)
                try await browser.open(link).text.expect(
                    has: "Margaret Okafor",
                    name == "largest-gifts" ? "99.00" : "111.50"
                )
            }
        }
    }

    @Test func anInvoiceSaysWhatIsDue() async throws {
        try await TreasurerScene.run { scene in
            let order = try await order(scene)
            let browser = try await scene.browser()
            for state in ["$40.00 due", "Paid"] {
                try await scene.create(
                    "/v1/reservations/\(order)/offline-payment",
                    #"{"amount": 4000, "method": "cash", "date": "2031-03-10"}"#
                )
                try await browser.open("/organizations/\(scene.organization)/ticket-invoices").text.expect(has: state)
            }
        }
    }

    @Test func theGuestListCountsLikeTheSeatingPlan() async throws {
        try await TreasurerScene.run { scene in
            _ = try await order(scene)
            try await scene.create("/v1/reservations/\(order(scene))/refunds")
            for page in ["guests", "seating"] {
                try await scene.browser().open("/organize/\(scene.event)/\(page)").text.expect(
                    has: "2 guests",
                    lacks: "4 guests"
                )
            }
        }
    }

    /// Orders two seats of $40 on invoice.
    private func order(_ scene: TreasurerScene) async throws -> String {
        let event = "/v1/events/\(scene.event)"
        let type = try await scene.create(event + "/ticket-types", #"{"name": "Seat", "price": 4000}"#)
        let body =
            #"{"ticketTypeId": "\#(type)", "quantity": 2, "name": "Bea", "payment": "invoice", "address": "Quay"}"#
        return try await scene.create(event + "/staff-orders", body)
    }
}
