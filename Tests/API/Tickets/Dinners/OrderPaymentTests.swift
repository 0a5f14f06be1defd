import Domain
import DomainHarness
import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct OrderPaymentTests {
    private static let byInvoice = #""payment": "invoice""#
    private static let year = "?from=2020-01-01&to=2020-12-31"

    @Test func aRefundedPartOfAnUnpaidOrderIsDueAgain() async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.add("Vera", scene.seat, Self.byInvoice)
            try await scene.receive(5_000, for: party)
            try await scene.change(party.id, "refunds", #"{"amount": 5000, "date": "2020-01-02"}"#)
            expect(try await scene.priceAndDue(party) == [12_000, 12_000])
            try await scene.receive(7_000, for: party)
            expect(try await scene.send(.get, party.path + "/receipt").code == "not-paid")
            try await scene.change(party.id, "correct", #"{"refunds": []}"#)
            expect(try await scene.priceAndDue(party) == [12_000, 0])
        }
    }

    @Test func anAgreedPriceSurvivesABounceAndEndsWithARemoval() async throws {
        try await DinnerScene.run { scene in
            let paid = try await scene.add("Hugh", scene.seat, DinnerScene.cheque + #", "amount": 900"#)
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
                    expect(try await scene.priceAndDue(party) == step.figures, "\(step.body)")
                }
            }
        }
    }

    @Test func oneOfTwoSeatsIsCancelledAndRefunded() async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.add("Hugh", scene.seat, DinnerScene.cheque + #", "quantity": 2"#)
            try await scene.must(.post, party.path + "/refunds", #"{"ticketIds": ["\#(party.tickets[1])"]}"#)
            expect(try await scene.dueBack() == [12_000])
            let (browser, page) = (try await scene.browser(), scene.organization.dropFirst(3) + "/offline-payments/")
            let effect = try await browser.send(
                browser.open(page + party.id + "/refund").form(),
                ["date": "2020-01-03"]
            )
            #expect(effect.text.contains("They cost $120.00, of which $0.00 is due"), "\(effect.text)")
            expect(try await browser.send(effect.form(), ["step": "confirm"]).text.contains("Refunded 3 January"))
            expect(try await scene.dueBack() == [0])

            try await scene.change(party.id, "bounce", #"{"date": "2020-01-01"}"#)
            expect(try await scene.priceAndDue(party) == [24_000, 24_000], "one seat, and the refund")
            expect(try await scene.balance("bank", in: Self.year) == -12_000)
        }
    }

    @Test func aSecondPaymentOfAPaidOrderIsDueBack() async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.add("Hugh", scene.seat, DinnerScene.cheque)
            let again = #"{"method": "transfer", "date": "2020-01-02", "amount": 12000, "allowExcess": true}"#
            try await scene.must(.post, party.path + "/offline-payment", again)
            expect(try await scene.dueBack().sorted() == [0, 12_000])
            try await scene.change(party.id, "bounce", #"{"date": "2020-01-05"}"#)
            expect(try await scene.dueBack() + scene.priceAndDue(party) == [0, 0, 12_000, 0])
        }
    }

    @Test func moneyThatArrivesForACancelledEventIsRecorded() async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.add("Vera", scene.seat, Self.byInvoice)
            try await scene.raisePaddle(of: party)
            try await scene.must(.post, scene.event + "/cancel", "{}")
            try await scene.base.runJobs()
            try await scene.receive(12_000, for: party)
            expect(try await scene.dueBack() == [12_000])
            try await scene.payPromise(5_000, of: party, keepingRestDue: true)
            expect(try await scene.balance("undeposited") == 17_000)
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
            expect(try await scene.balance("gifts", in: Self.year) == -12_000)
            try await scene.change(gift, "correct", #"{"reservationId": "\#(right.id)"}"#)
            expect(try await scene.priceAndDue(wrong) + scene.priceAndDue(right) == [12_000, 12_000, 12_000, 0])
            expect(try await scene.balance("gifts", in: Self.year) == 0)
            expect(try await scene.balance("bank", in: Self.year) == 12_000)

            let query = "select sum(paid) from tickets where at < '2021-01-01' group by currency"
            let organization = try await scene.get(scene.organization)["id"].string ?? ""
            let body = #"{"query": "\#(query)", "organizationId": "\#(organization)"}"#
            expect(try await scene.must(.post, "/v1/queries", body).json["rows"] == .array([.array([.int(12_000)])]))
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
                expect(try await scene.promised() == step.due, "\(step.path)")
            }
            let browser = try await scene.browser()
            let page = try await browser.open("/organize/\(scene.id)/commitments/\(party.id)")
            #expect(page.text.contains("Undo the write-off"))
            _ = try await browser.send(page.form(), ["step": "reopen"])
            expect(try await scene.promised() == 4_000)
        }
    }
}

extension DinnerScene {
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
