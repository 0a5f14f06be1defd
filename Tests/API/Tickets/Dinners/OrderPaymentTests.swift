import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct OrderPaymentTests {
    private static let byInvoice = #""payment": "invoice""#
    private static let byLink = #""payment": "link", "email": "\#(GuestScene.address)""#
    private static let year = "?from=2020-01-01&to=2020-12-31"

    @Test func aRefundedPartOfAnUnpaidOrderIsDueAgain() async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.add("Vera", scene.seat, Self.byInvoice)
            try await scene.receive(5_000, for: party)
            try await scene.change(party.id, "refunds", #"{"amount": 5000, "date": "2020-01-02"}"#)
            try await expectEqual(scene.priceAndDue(party), [12_000, 12_000])
            try await scene.receive(7_000, for: party)
            try await expectEqual(scene.send(.get, party.path + "/receipt").code, "not-paid")
            try await scene.change(party.id, "correct", #"{"refunds": []}"#)
            try await expectEqual(scene.priceAndDue(party), [12_000, 0])
        }
    }

    @Test func anAgreedPriceSurvivesABounceAndEndsWithARemoval() async throws {
        try await DinnerScene.run { scene in
            let paid = try await scene.add("Hugh", scene.seat, DinnerScene.cheque + #", "amount": 900, "final": true"#)
            let invoiced = try await scene.add("Vera", scene.seat, Self.byInvoice)
            try await scene.receive(900, for: invoiced, isFinal: true)
            let steps: [(verb: String, body: String, figures: [Int])] = [
                ("correct", #"{"amount": 9000}"#, [9_000, 0]), ("bounce", #"{"date": "2020-01-05"}"#, [9_000, 9_000]),
                ("correct", #"{"status": "removed"}"#, [12_000, 12_000]),
                ("correct", #"{"status": "received"}"#, [9_000, 0]),
                ("correct", #"{"final": false}"#, [12_000, 3_000]),
                ("correct", #"{"final": true}"#, [9_000, 0]),
            ]
            for party in [paid, invoiced] {
                for step in steps {
                    try await scene.change(party.id, step.verb, step.body)
                    try await expectEqual(scene.priceAndDue(party), step.figures, "\(step.body)")
                }
            }
        }
    }

    @Test func oneOfTwoSeatsIsCancelledAndRefunded() async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.add("Hugh", scene.seat, DinnerScene.cheque + #", "quantity": 2"#)
            try await scene.must(.post, party.path + "/refunds", #"{"ticketIds": ["\#(party.tickets[1])"]}"#)
            try await expectEqual(scene.dueBack(), [12_000])
            let browser = try await scene.browser()
            let page = scene.organization.dropFirst(3) + "/offline-payments/"
            let effect = try await browser.send(
                browser.open(page + party.id + "/refund").form(),
                ["date": "2020-01-03"]
            )
            expectContains(effect.text, "They cost $120.00, of which $0.00 is due")
            expect(try await browser.send(effect.form(), ["step": "confirm"]).text.contains("Refunded 3 January"))
            try await expectEqual(scene.dueBack(), [0])

            try await scene.change(party.id, "bounce", #"{"date": "2020-01-01"}"#)
            try await expectEqual(scene.priceAndDue(party), [24_000, 24_000], "one seat, and the refund")
            try await expectEqual(scene.balance("bank", in: Self.year), -12_000)
        }
    }

    @Test func aSecondPaymentOfAPaidOrderIsDueBack() async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.add("Hugh", scene.seat, DinnerScene.cheque)
            let again = #"{"method": "transfer", "date": "2020-01-02", "amount": 12000, "allowExcess": true}"#
            try await scene.must(.post, party.path + "/offline-payment", again)
            try await expectEqual(scene.dueBack().sorted(), [0, 12_000])
            try await scene.change(party.id, "bounce", #"{"date": "2020-01-05"}"#)
            try await expectEqual(scene.dueBack() + scene.priceAndDue(party), [0, 0, 12_000, 0])
        }
    }

    @Test func moneyThatArrivesForACancelledEventIsRecorded() async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.add("Vera", scene.seat, Self.byInvoice)
            try await scene.raisePaddle(of: party)
            try await scene.must(.post, scene.event + "/cancel", "{}")
            try await scene.base.runJobs()
            try await scene.receive(12_000, for: party)
            try await expectEqual(scene.dueBack(), [12_000])
            try await scene.payPromise(5_000, of: party, keepingRestDue: true)
            try await expectEqual(scene.balance("undeposited"), 17_000)
        }
    }

    @Test func aDepositedPaymentMovesBetweenOrdersAndGifts() async throws {
        try await DinnerScene.run { scene in
            let wrong = try await scene.add("Hugh", scene.seat, DinnerScene.cheque + #", "email": "hugh@example.org""#)
            let right = try await scene.add("Vera", scene.seat, Self.byInvoice)
            try await scene.make(
                scene.organization + "/deposits",
                #"{"date": "2020-01-02", "giftIds": ["\#(wrong.id)"]}"#
            )
            let gift = try await scene.change(wrong.id, "correct", #"{"eventId": "\#(scene.id)"}"#)
            try await expectEqual(scene.balance("gifts", in: Self.year), -12_000)
            try await scene.change(gift, "correct", #"{"reservationId": "\#(right.id)"}"#)
            try await expectEqual(scene.priceAndDue(wrong) + scene.priceAndDue(right), [12_000, 12_000, 12_000, 0])
            try await expectEqual(scene.balance("gifts", in: Self.year), 0)
            try await expectEqual(scene.balance("bank", in: Self.year), 12_000)

            let query = "select sum(paid) from tickets where at < '2021-01-01' group by currency"
            let organization = try await scene.get(scene.organization)["id"].string ?? ""
            let body = #"{"query": "\#(query)", "organizationId": "\#(organization)"}"#
            try await expectEqual(scene.must(.post, "/v1/queries", body).json["rows"], .array([.array([.int(12_000)])]))
        }
    }

    @Test func aPromiseFollowsItsPaymentAndAWriteOffCanBeUndone() async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.add("Vera", scene.seat)
            let promise = try await scene.event + "/commitments/" + scene.raisePaddle(of: party)
            let gift = try await scene.payPromise(100, of: party, keepingRestDue: false)
            let payment = scene.organization + "/offline-payments/" + gift
            let steps: [(path: String, body: String?, due: Int)] = [
                (promise + "/reopen", nil, 4_900), (payment + "/correct", #"{"amount": 1000}"#, 4_000),
                (payment + "/bounce", #"{"date": "2020-01-05"}"#, 5_000),
                (payment + "/correct", #"{"status": "received"}"#, 4_000), (promise + "/write-off", nil, 0),
            ]
            for step in steps {
                try await scene.must(.post, step.path, step.body)
                try await expectEqual(scene.promised(), step.due, "\(step.path)")
            }
            let browser = try await scene.browser()
            let page = try await browser.open("/organize/\(scene.id)/commitments/\(party.id)")
            expectContains(page.text, "Undo the write-off")
            _ = try await browser.send(page.form(), ["step": "reopen"])
            try await expectEqual(scene.promised(), 4_000)
        }
    }

    @Test func anImportedGiftPaysAPromiseUntilItBounces() async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.add("Vera", scene.seat)
            try await scene.raisePaddle(of: party)
            let file = "name,amount,date,method\nOkafor Trust,30,2020-01-02,cheque\n"
            let upload = try await scene.make(scene.organization + "/imports?eventId=\(scene.id)", file)
            try await scene.must(.post, "/v1/imports/\(upload)/confirm", "{}")
            try await scene.base.runJobs()
            let gift = try require(try await scene.items(scene.organization + "/gifts").first?["id"].string)
            try await scene.must(
                .post,
                scene.event + "/promisers/\(party.id)/attached-gifts",
                #"{"giftId": "\#(gift)"}"#
            )
            try await expectEqual(scene.promised(), 2_000)
            try await scene.change(gift, "bounce", #"{"date": "2020-01-05"}"#)
            try await expectEqual(scene.promised(), 5_000)
        }
    }

    @Test func aGiftIsFoundByItsDonorsNameAndAttached() async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.add("Vera", scene.seat)
            try await scene.raisePaddle(of: party)
            for name in ["Okafor Trust", "Bell Fund"] {
                let gift =
                    #"{"eventId": "\#(scene.id)", "amount": 3000, "date": "2020-01-02", "method": "cheque", "donor": {"name": "\#(name)"}}"#
                _ = try await scene.make(scene.organization + "/offline-gifts", gift)
            }
            try await scene.base.runJobs()
            let browser = try await scene.browser()
            let path = "/organize/\(scene.id)/commitments/\(party.id)"
            expect(try await !browser.open(path).text.contains("Okafor Trust"))
            let found = try await browser.open(path + "?q=okafor")
            expectContains(found.text, "Okafor Trust")
            expectNotContains(found.text, "Bell Fund")
            let id = try require(found.html.firstMatch(of: #/name="giftId" value="([0-9]+)"/#)?.1)
            _ = try await browser.send(found.form(), ["step": "attach", "giftId": String(id)])
            try await expectEqual(scene.promised(), 2_000)
            expect(try await browser.open(path + "?q=okafor").text.contains("No gift of that donor can be attached."))
        }
    }

    @Test func theReportsDateEachMovementAsTheBooksDo() async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.add("Vera", scene.seat, Self.byInvoice + #", "quantity": 2"#)
            try await scene.receive(20_001, for: party)
            try await scene.must(
                .post,
                party.path + "/offline-payment",
                #"{"method": "transfer", "date": "2021-01-04"}"#
            )
            try await scene.change(party.id, "refunds", #"{"amount": 501, "date": "2021-02-01"}"#)
            try await scene.change(party.id, "bounce", #"{"date": "2022-01-05"}"#)
            try await scene.raisePaddle(of: party)
            let gift = try await scene.payPromise(5_000, of: party, keepingRestDue: true)
            try await scene.change(gift, "refunds", #"{"amount": 70, "date": "2022-03-01"}"#)

            let sales = try await scene.years(of: .sales)
            let refunds = try await scene.years(of: .refunds)
            expectEqual(sales, [2020: 20_001, 2021: 3_999, 2022: -20_001])
            expectEqual(refunds, [2021: 501, 2022: 70])
            for year in 2020...2022 {
                let period = "?from=\(year)-01-01&to=\(year)-12-31"
                try await expectEqual(scene.balance("tickets", in: period), -sales[year, default: 0])
                try await expectEqual(scene.balance("refunds", in: period), refunds[year, default: 0])
            }
            for (column, total) in [("price", 24_000), ("due", 20_001)] {
                try await expectEqual(scene.years(of: .sales, column), [2020: total, 2021: 0, 2022: 0])
            }
            try await expectEqual(scene.years(of: .sales, "returned"), [2020: 0, 2021: 501, 2022: 0])
        }
    }

    @Test(arguments: [false, true])
    func aLinkOrderOfACancelledEventTakesMoneyToReturn(hasHoldEnded: Bool) async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.add("Vera", scene.seat, Self.byLink)
            try await scene.must(.post, scene.event + "/cancel", "{}")
            if hasHoldEnded { try await scene.base.runJobs() }
            try await scene.receive(12_000, for: party)
            try await scene.base.runJobs()
            try await expectEqual(scene.get(party.path)["status"].string, "cancelled")
            try await expectEqual(scene.send(.get, party.path + "/receipt").code, "not-paid")
            try await expectEqual(scene.dueBack() + [scene.balance("undeposited")], [12_000, 12_000])
            try await expectEqual(scene.years(of: .sales), [2020: 12_000])
            try await scene.change(party.id, "refunds", #"{"amount": 12000, "date": "2020-01-02", "from": "hand"}"#)
            try await expectEqual(scene.dueBack() + [scene.balance("undeposited")], [0, 0])
        }
    }

    @Test func aReleasedLinkOrderTakesMoneyOnlyAsAnExcess() async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.add("Vera", scene.seat, Self.byLink)
            let browser = try await scene.browser()
            try await scene.must(.delete, party.path)
            let plain = #"{"method": "cheque", "date": "2020-01-01"}"#
            try await expectEqual(scene.send(.post, party.path + "/offline-payment", plain).code, "hold-expired")
            let page = "/organize/\(scene.id)/sales/\(party.id)"
            try await browser.expectLinks(along: [page, page + "/payment"])
            let saved = try await browser.send(browser.open(page + "/payment").form(), ["method": "cheque"])
            try await expectEqual(scene.dueBack(), [12_000], "\(saved.text)")
            try await expectEqual(scene.available(), 24)
        }
    }

    @Test func oneRefundReturnsAnExcessAndACancelledSeat() async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.add("Vera", scene.seat, Self.byInvoice + #", "quantity": 2"#)
            let tooMuch = #"{"method": "transfer", "date": "2020-01-01", "amount": 30000, "allowExcess": true}"#
            try await scene.must(.post, party.path + "/offline-payment", tooMuch)
            try await scene.must(.post, party.path + "/refunds", #"{"ticketIds": ["\#(party.tickets[1])"]}"#)
            try await expectEqual(scene.dueBack(), [18_000])
            try await scene.change(party.id, "refunds", #"{"amount": 18000, "date": "2020-01-02"}"#)
            expect(try await scene.pageText(of: party).contains("Total $120.00"))
        }
    }

    @Test func aLaterExcessKeepsADiscount() async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.add("Hugh", scene.seat, DinnerScene.cheque)
            try await scene.change(party.id, "refunds", #"{"amount": 2000, "date": "2020-01-02"}"#)
            let again = #"{"method": "transfer", "date": "2020-01-03", "amount": 12000, "allowExcess": true}"#
            try await scene.must(.post, party.path + "/offline-payment", again)
            try await expectEqual(scene.dueBack().sorted(), [0, 12_000])
            expect(try await scene.pageText(of: party).contains("Total $100.00"))
        }
    }

    @Test func aRefundStaysDueAgainWhenItsDayIsCorrected() async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.add("Vera", scene.seat, Self.byInvoice)
            try await scene.receive(5_000, for: party)
            try await scene.change(party.id, "refunds", #"{"amount": 5000, "date": "2020-01-02"}"#)
            try await scene.receive(12_000, for: party)
            try await scene.change(party.id, "correct", #"{"refunds": [{"amount": 5000, "date": "2020-01-03"}]}"#)
            let payment = try await scene.get(scene.organization + "/offline-payments/" + party.id)
            expectEqual(payment["refunds"].array?.map { $0["dueAgain"] }, [.bool(true)])
        }
    }

    @Test func aFinalPaymentForTheRemainingSeatsStaysFinalWhenCorrected() async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.add("Vera", scene.seat, Self.byInvoice + #", "quantity": 3"#)
            try await scene.must(.post, party.path + "/refunds", #"{"ticketIds": ["\#(party.tickets[1])"]}"#)
            try await scene.receive(2_001, for: party, isFinal: true)
            for amount in [20_000, 19_001] {
                try await scene.change(party.id, "correct", #"{"amount": \#(amount)}"#)
                try await expectEqual(scene.dueBack() + [scene.priceAndDue(party)[1]], [0, 0])
            }
        }
    }

    @Test(arguments: [(true, "Total $120.00", 10_000), (false, "Total $70.00", 5_000)])
    func aReturnOfAnEarlierLevelChangesNoPriceUntilStaffChoose(isDueAgain: Bool, total: String, due: Int) async throws {
        try await DinnerScene.run { scene in
            try await scene.base.server.migrate("returned-cheque")
            let orders = try await scene.items(scene.event + "/offline-sales").compactMap { $0["reservationId"].string }
            let party = try DinnerScene.Party(await scene.must(.get, "/v1/reservations/\(try require(orders.first))"))
            for sale in try await scene.items(scene.event + "/offline-sales") {
                try await scene.change(sale["id"].string ?? "", "correct", #"{"reference": "17"}"#)
            }
            expect(try await scene.pageText(of: party).contains("Total $120.00"))
            let choice = #"{"refunds": [{"amount": 5000, "date": "2020-01-02", "dueAgain": \#(isDueAgain)}]}"#
            try await scene.change(party.id, "correct", choice)
            expect(try await scene.pageText(of: party).contains(total))
            try await expectEqual(scene.priceAndDue(party)[1], due)
        }
    }

    @Test func theMigrationAddsUpTheOfflineSalesOfAnEarlierLevel() async throws {
        try await DinnerScene.run { scene in
            try await scene.base.server.migrate("returned-cheque")
            let snapshot = try await scene.base.server.platform.services.database.snapshot()
            let event = try await snapshot.requiredEvent(require(EventID(scene.id)))
            try await expectEqual(snapshot.ticketIncome(of: [event]).map(\.offline.amount), [2_000])
            let days = try await snapshot.offlineTicketMoneyByDay(of: event).sorted { $0.key < $1.key }
            expectEqual(days.map { "\($0.key): \($0.value)" }, ["2020-01-01: 7000", "2020-01-02: -5000"])
        }
    }

    /// The two zones are 25 hours apart, so they never have the same day.
    @Test func theFormsOfAnEventWithoutAZoneProposeTheOrganizationsDay() async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.add("Vera", scene.seat, Self.byInvoice)
            let browser = try await scene.browser()
            var days: [String] = []
            for zone in ["Pacific/Pago_Pago", "Pacific/Kiritimati"] {
                try await scene.must(.put, scene.organization + "/profile", #"{"timeZone": "\#(zone)"}"#)
                let form = try await browser.open("/organize/\(scene.id)/sales/\(party.id)/payment").form()
                days.append(try require(form.fields["date"]))
            }
            expectComparison(days[0], <, days[1])
        }
    }
}

extension DinnerScene {
    /// Adds up a column of a default report by year.
    fileprivate func years(of report: DefaultReport, _ column: String = "amount") async throws -> [Int: Int] {
        let id = try await get(organization)["id"].string ?? ""
        let query = report.query.replacing("\n", with: " ")
        let result = try await must(.post, "/v1/queries", #"{"query": "\#(query)", "organizationId": "\#(id)"}"#).json
        let index = try require(report.plan.columns.firstIndex { $0.name == column })
        var sums: [Int: Int] = [:]
        for row in (result["rows"].array ?? []).compactMap(\.array) {
            let year = try require(row[1].string.flatMap { Int($0.prefix(4)) })
            sums[year, default: 0] += row[index].int ?? 0
        }
        return sums
    }

    fileprivate func pageText(of party: Party) async throws -> String {
        try await browser().open("/organize/\(id)/sales/\(party.id)").text
    }

    @discardableResult fileprivate func change(_ id: String, _ verb: String, _ body: String) async throws -> String {
        try await make(organization + "/offline-payments/\(id)/\(verb)", body)
    }

    fileprivate func receive(_ amount: Int, for party: Party, isFinal: Bool = false) async throws {
        let body = #"{"method": "cheque", "date": "2020-01-01", "amount": \#(amount), "final": \#(isFinal)}"#
        try await must(.post, party.path + "/offline-payment", body)
    }

    fileprivate func priceAndDue(_ party: Party) async throws -> [Int] {
        let sale = try await get(party.path + "/sale")
        return ["price", "due"].compactMap { sale[$0]["amount"].int }
    }

    fileprivate func dueBack() async throws -> [Int] {
        try await items(event + "/offline-sales").compactMap { $0["amountDueBack"].int }
    }

    /// Promises 50 USD, and returns the commitment's id.
    @discardableResult fileprivate func raisePaddle(of party: Party) async throws -> String {
        try await must(.put, event + "/parties/\(party.id)/paddle", #"{"paddle": 1}"#)
        return try await make(event + "/commitments", #"{"paddle": 1, "amount": 5000}"#)
    }

    @discardableResult
    fileprivate func payPromise(_ amount: Int, of party: Party, keepingRestDue: Bool) async throws -> String {
        let body = """
            {"promiserId": "\(party.id)", "method": "cheque", "date": "2020-01-01", "amount": \(amount), \
            "keepRestDue": \(keepingRestDue)}
            """
        return try await make(event + "/commitment-payments", body)
    }

    fileprivate func promised() async throws -> Int? { try await get(event + "/paddle-raise")["promised"].int }
}
