import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport

/// Staff orders that are paid in parts, offline and by card. A seat costs $120.
@Suite struct OrderCardTests {
    private static let seatPrice = 12_000

    /// The ways in which a first cheque reaches an order.
    enum Entry: CaseIterable { case withOrder, forInvoice, forLink }

    @Test(arguments: Entry.allCases) func aPartPaymentLeavesTheRestDue(entry: Entry) async throws {
        try await DinnerScene.run { scene in
            let cases: [(members: String, totalAndDue: [Int?]?)] = [
                (#""amount": 5000"#, [12_000, 7_000]), (#""amount": 5000, "final": true"#, [5_000, nil]),
                (#""amount": 12000"#, [12_000, nil]), (#""amount": 13000"#, nil),
                (#""amount": 13000, "allowExcess": true"#, [12_000, nil]),
            ]
            for (members, expected) in cases {
                let order = try await scene.firstCheque(members, entry)
                guard let expected else {
                    expectEqual(order.status, 422, "\(members)")
                    continue
                }
                expectEqual(["total", "due"].map { order.json[$0]["amount"].int }, expected, "\(order.text)")
                expectEqual(order.json["tickets"][0]["price"]["amount"].int, expected[0])
                expectEqual(order.json["items"][0]["discount"].int, 0)
                expectEqual(order.json["complimentary"], .null)
                let ticket = try await scene.get("/v1/tickets/" + require(order.json["tickets"][0]["id"].string))
                expectEqual(ticket["price"]["amount"].int, expected[0])
            }
            try await expectContains(scene.base.mails().joined(), "To pay: $70")
        }
    }

    /// Cheques arrive and bounce, cards pay the rest, and seats are cancelled, in any order.
    @Test(arguments: 1...4 as ClosedRange<UInt64>) func theAmountDueIsThePriceLessWhatHasArrived(
        seed: UInt64
    ) async throws {
        try await DinnerScene.run { scene in
            let dice = Dice(seed: seed)
            let order = try await SponsorsOrder(seats: 4, scene)
            var seats = order.party.tickets
            var cheques: [(id: String, amount: Int)] = []
            var due: Int { max(0, seats.count * Self.seatPrice - cheques.reduce(order.keptOnCards) { $0 + $1.amount }) }
            for _ in 0..<14 {
                let before = due
                switch dice.number(in: 1...7) {
                case 1...3 where due > 200:
                    let amount = 100 * dice.number(in: 1...(due / 100 - 1))
                    cheques.append((try await order.cheque(amount), amount))
                case 4...5 where due > 0:
                    try await order.payByCard()
                    expectEqual(due, 0, "the card has paid \(before)")
                case 6 where seats.count > 1:
                    try await order.cancel(seats.removeLast())
                    expectEqual(due, max(0, before - Self.seatPrice), "a refund has made an amount due")
                default:
                    if let cheque = cheques.popLast() { try await order.bounce(cheque.id) }
                }
                let shown = try await scene.get(order.party.path)
                expectEqual(shown["due"]["amount"].int ?? 0, due)
                expectEqual(shown["total"]["amount"].int, 4 * Self.seatPrice)
                expectEqual(shown["paidOffline"]["amount"].int ?? 0, cheques.reduce(0) { $0 + $1.amount })
            }
            try await scene.must(.post, scene.event + "/cancel", "{}")
            for _ in 0..<3 { try await order.deliverCallbacks() }
            expectEqual(order.keptOnCards, 0)
        }
    }

    @Test func aSecondCardPaysForAChequeThatHasBounced() async throws {
        try await DinnerScene.run { scene in
            let order = try await SponsorsOrder(seats: 1, scene)
            let cheque = try await order.cheque(5_000)
            let browser = Browser(scene.base.client.client)
            let page = try await browser.open("/guest/open?token=" + scene.base.link(to: order.party.id))
            expectContains(page.text, "Pay $70 by card")
            try await order.payByCard()
            try await expectContains(order.receipt(), "50.00 USD, Cheque")
            try await order.bounce(cheque)
            try await order.payByCard()
            let replacement = try await order.receipt()
            expectContains(replacement, "Total 120.00 USD")
            expectNotContains(replacement, "Cheque")
            expectEqual(order.charges.map(\.amount), [7_000, 5_000])
            try await expectEqual(order.sum("amount"), Self.seatPrice)
            try await expectEqual(order.sum("paid"), Self.seatPrice)
            let sale = try await scene.browser().open("/organize/\(scene.id)/sales/\(order.party.id)")
            expectContains(sale.text, "$70.00, card")
        }
    }

    @Test func oneRefundReachesAllCardsOfAnOrder() async throws {
        try await DinnerScene.run { scene in
            let cases: [(body: String, refunded: [Int64])] = [
                ("{}", [7_000, 5_000]), (#"{"amount": 6000}"#, [1_000, 5_000]), (#"{"amount": 5000}"#, [0, 5_000]),
            ]
            for (body, refunded) in cases {
                let order = try await SponsorsOrder(paidByTwoCardsAt: scene)
                let path = order.party.path + "/refunds"
                try await expectEqual(scene.send(.post, path, #"{"amount": 12001}"#).code, "refund-too-large")
                let refund = try await scene.must(.post, path, body)
                expectEqual(refund.status, 201)
                expectEqual(refund.json["amount"].int, Int(refunded[0] + refunded[1]))
                expectEqual(refund.json["furtherRefundIds"].array?.count, refunded[0] > 0 ? 1 : nil)
                expectEqual(order.charges.suffix(2).map(\.refunded), refunded)
                try await expectEqual(scene.get(order.party.path)["due"], .null)
            }
            let mails = try await scene.base.mails().joined()
            expectContains(mails, "Refund of $120")
            expectNotContains(mails, "Refund of $70")
        }
    }

    /// The later card has lost $10 in a dispute, and therefore takes no refund.
    @Test func theRestOfACardWithAChargebackIsOwedInTheSameRefund() async throws {
        try await DinnerScene.run { scene in
            let order = try await SponsorsOrder(paidByTwoCardsAt: scene)
            let world = scene.base.world
            let dispute = try require(world.dispute(order.charges[1].id, amount: 1_000, at: scene.base.now))
            world.lose(dispute: dispute, at: scene.base.now)
            try await order.deliverCallbacks()
            try await expectEqual(scene.must(.post, order.party.path + "/refunds", "{}").json["amount"].int, 11_000)
            expectEqual(order.charges.map(\.refunded), [7_000, 0])
            let owed = try await RefundLiabilities(scene.base.server.platform.services).all(PageRequest())
            expectEqual(owed.items.map(\.money.amount), [4_000])
            let mails = try await scene.base.mails().joined()
            expectContains(mails, "Refund of $70")
            expectContains(mails, "We still owe you $40")
        }
    }

    @Test func aDashboardRefundOfTheLastMoneyEndsTheTicketsAfterAnotherCardsChargeback() async throws {
        try await DinnerScene.run { scene in
            let order = try await SponsorsOrder(paidByTwoCardsAt: scene)
            let world = scene.base.world
            let dispute = try require(world.dispute(order.charges[0].id, amount: nil, at: scene.base.now))
            world.lose(dispute: dispute, at: scene.base.now)
            try await order.deliverCallbacks()
            try await expectEqual(order.ticketStatus(), "valid")
            world.refundInDashboard(order.charges[1].id, amount: 5_000, at: scene.base.now)
            try await order.deliverCallbacks()
            try await expectEqual(order.ticketStatus(), "refunded")
        }
    }

    /// While the first card's part is disputed, the other part bounces and is paid again.
    @Test(arguments: [true, false], [true, false])
    func aSuspensionFollowsTheOtherPartsOfAnOrder(isPaidByCard: Bool, isWon: Bool) async throws {
        try await DinnerScene.run { scene in
            let order = try await SponsorsOrder(seats: 1, scene)
            let cheque = try await order.cheque(5_000)
            try await order.payByCard()
            let world = scene.base.world
            let dispute = try require(world.dispute(order.charges[0].id, amount: nil, at: scene.base.now))
            try await order.deliverCallbacks()
            try await expectEqual(order.ticketStatus(), "valid")
            try await order.bounce(cheque)
            try await expectEqual(order.ticketStatus(), "suspended")
            if isPaidByCard { try await order.payByCard() } else { _ = try await order.cheque(5_000) }
            try await expectEqual(order.ticketStatus(), "valid")
            if isWon {
                world.win(dispute: dispute, at: scene.base.now)
            } else {
                world.lose(dispute: dispute, at: scene.base.now)
            }
            try await order.deliverCallbacks()
            try await expectEqual(order.ticketStatus(), "valid")
        }
    }

    @Test func theReturnedExcessOfAChequeIsNoPartialRefund() async throws {
        try await DinnerScene.run { scene in
            let id = try await require(
                scene.firstCheque(#""amount": 13000, "allowExcess": true"#, .forInvoice).json["id"].string
            )
            let refund = #"{"amount": 1000, "date": "2020-01-05"}"#
            try await scene.must(.post, scene.organization + "/offline-payments/\(id)/refunds", refund)
            for path in ["sales/\(id)", "offline-sales"] {
                let page = try await scene.browser().open("/organize/\(scene.id)/" + path)
                expectContains(page.text, "Overpayment returned")
                expectNotContains(page.text, "Partly refunded")
            }
        }
    }

    @Test func theRefundOfAnOverpaymentDoesNotLowerThePrice() async throws {
        try await DinnerScene.run { scene in
            let order = try await SponsorsOrder(seats: 1, scene)
            let cheque = try await order.cheque(Self.seatPrice)
            try await order.bounce(cheque)
            try await order.payByCard()
            try await scene.must(.post, order.path(of: cheque) + "/correct", #"{"status": "received"}"#)
            try await scene.must(.post, order.party.path + "/refunds", #"{"amount": 12000}"#)
            let sales = try await scene.browser().open("/organize/\(scene.id)/sales")
            expectContains(sales.text, "Paid")
            expectNotContains(sales.text, "Partly refunded")
            try await order.bounce(cheque)
            try await expectEqual(scene.get(order.party.path)["due"]["amount"].int, Self.seatPrice)
        }
    }

    /// The tickets end only if no money is left at all.
    @Test(arguments: [true, false], [true, false])
    func theGatewayTakesBackACardsPart(isDispute: Bool, keepsCheque: Bool) async throws {
        try await DinnerScene.run { scene in
            let order = try await SponsorsOrder(seats: 1, scene)
            let cheque = try await order.cheque(5_000)
            if !keepsCheque { try await order.bounce(cheque) }
            try await order.payByCard()
            let world = scene.base.world
            let charge = try require(order.charges.last)
            if isDispute {
                let dispute = try require(world.dispute(charge.id, amount: nil, at: scene.base.now))
                world.lose(dispute: dispute, at: scene.base.now)
            } else {
                world.refundInDashboard(charge.id, amount: charge.amount, at: scene.base.now)
            }
            try await order.deliverCallbacks()
            try await expectEqual(scene.get(order.party.path)["status"].string, keepsCheque ? "paid" : "refunded")
            let mails = try await scene.base.mails(to: "olga@example.org").joined()
            expectEqual(mails.contains("are still valid"), keepsCheque)
        }
    }

    @Test func aCardPaysNoPartUntilTheUpgradeIsFinished() async throws {
        try await DinnerScene.run { scene in
            let whole = try await SponsorsOrder(seats: 1, scene)
            let part = try await SponsorsOrder(seats: 1, scene)
            _ = try await part.cheque(5_000)
            scene.base.server.backend.level = 8
            try await whole.payByCard()
            try await expectEqual(part.sendCard().code, "upgrade-not-finished")
            scene.base.server.backend.level = .newest
            try await part.payByCard()
        }
    }

    @Test func webhooksAndTheDigestReportThePriceWheneverNothingIsDue() async throws {
        try await DinnerScene.run { scene in
            try await scene.must(.put, scene.organization + "/profile", #"{"timeZone": "UTC"}"#)
            try await scene.must(.post, scene.organization + "/webhooks", #"{"url": "https://example.org/hook"}"#)
            func reportedTotals() async throws -> [Int?] {
                try await scene.wait(hours: 1)
                let bodies = scene.base.outside.posts.withLockedValue { $0.map { ReadJSON($0.body) } }
                return bodies.filter { $0["type"].string == "reservation.paid" }.map {
                    $0["data"]["total"]["amount"].int
                }
            }
            func digests() async throws -> [String] {
                try await scene.base.mails(to: "olga@example.org").filter { $0.contains("Dinner") }
            }
            try await scene.add("Acme", scene.table, DinnerScene.cheque)
            try await expectEqual(reportedTotals(), [100_001])
            try await expectContains(digests().joined(), "$1,000.01")

            let order = try await SponsorsOrder(seats: 2, scene)
            let cheque = try await order.cheque(Self.seatPrice)
            try await expectEqual(reportedTotals().count, 1)
            try await order.cancel(order.party.tickets[1])
            try await expectEqual(reportedTotals(), [100_001, 24_000])
            let counted = try await digests()
            expectContains(counted.last ?? "", "$120")

            try await order.bounce(cheque)
            try await order.payByCard()
            try await expectEqual(reportedTotals().count, 3)
            try await expectEqual(digests().count, counted.count)
        }
    }

    @Test func aHiddenEventTakesNoNewPayment() async throws {
        try await DinnerScene.run { scene in
            let order = try await SponsorsOrder(seats: 1, scene)
            let visit = try await scene.base.visit("Bea", "bea@example.org")
            let hold = try DinnerScene.Party(await scene.reserve(scene.seat, as: visit))
            func payHold() async throws -> APIResponse {
                try await scene.send(.post, hold.path + "/payment", #"{"source": \#(GuestScene.card)}"#, as: visit)
            }
            try await expectEqual(scene.base.client.send(.post, scene.event + "/hide").status, 200)
            try await expectEqual([order.sendCard().code, payHold().code], ["event-closed", "event-closed"])
            expectEqual(order.charges.count, 0)
            try await expectEqual(scene.base.client.send(.post, scene.event + "/show").status, 200)
            try await expectEqual([order.sendCard().status, payHold().status], [200, 200])
        }
    }
}

/// An order on invoice whose guest has an email address.
private struct SponsorsOrder: Sendable {
    let scene: DinnerScene
    let party: DinnerScene.Party
    private let token: String

    init(seats: Int, _ scene: DinnerScene) async throws {
        self.scene = scene
        let members = #""payment": "invoice", "quantity": \#(seats), "email": "\#(GuestScene.address)""#
        party = try await scene.add("Vera Verity", scene.seat, members)
        token = try await scene.base.token(of: scene.base.link(to: party.id))
    }

    /// Creates an order of one seat, for which a card has paid $70 and, after a bounce, another one $50.
    init(paidByTwoCardsAt scene: DinnerScene) async throws {
        try await self.init(seats: 1, scene)
        let first = try await cheque(5_000)
        try await payByCard()
        try await bounce(first)
        try await payByCard()
    }

    var charges: [SandboxIntent] { scene.base.world.charges(at: scene.base.now) }

    /// What the gateway has charged and not refunded.
    var keptOnCards: Int { charges.reduce(0) { $0 + Int($1.amount - $1.refunded) } }

    func path(of payment: String) -> String { scene.organization + "/offline-payments/" + payment }

    /// Records a cheque, and returns its id.
    func cheque(_ amount: Int) async throws -> String {
        let body = #"{"method": "cheque", "date": "2020-01-01", "amount": \#(amount)}"#
        try await scene.must(.post, party.path + "/offline-payment", body)
        return try require(try await scene.get(party.path + "/sale")["offlinePayments"].array?.last?["id"].string)
    }

    func bounce(_ cheque: String) async throws {
        try await scene.must(.post, path(of: cheque) + "/bounce", #"{"date": "2020-01-05"}"#)
    }

    func sendCard() async throws -> APIResponse {
        try await scene.send(.post, party.path + "/payment", #"{"source": \#(GuestScene.card)}"#, as: token)
    }

    func payByCard() async throws {
        let paid = try await sendCard()
        expectEqual(paid.status, 200, "\(paid.text)")
    }

    func cancel(_ ticket: String) async throws {
        try await scene.must(.post, party.path + "/refunds", #"{"ticketIds": ["\#(ticket)"]}"#)
    }

    func ticketStatus() async throws -> String? { try await scene.get(party.path)["tickets"][0]["status"].string }

    func receipt() async throws -> String { try await scene.must(.get, party.path + "/receipt").pdfText }

    /// Adds up a column of the query table `tickets`.
    func sum(_ column: String) async throws -> Int? {
        let id = try await scene.get(scene.organization)["id"].string ?? ""
        let query = #"{"query": "select sum(\#(column)) from tickets group by currency", "organizationId": "\#(id)"}"#
        return try await scene.must(.post, "/v1/queries", query).json["rows"][0][0].int
    }

    /// Lets the gateway decide its refunds and disputes, and runs the jobs that follow.
    func deliverCallbacks() async throws {
        let base = scene.base
        base.server.backend.advance(by: .seconds(3))
        let platform = base.server.platform
        for event in base.world.with({ $0.dueEvents(at: base.now) }) {
            if case .refund(let refund) = event.object { try await platform.refunds.heard(ofRefund: refund.id) }
            if case .dispute(let dispute) = event.object { try await platform.disputes.heard(ofDispute: dispute.id) }
        }
        try await base.runJobs()
    }
}

extension DinnerScene {
    /// Records the first cheque for a new order of one seat.
    fileprivate func firstCheque(_ members: String, _ entry: OrderCardTests.Entry) async throws -> APIResponse {
        let email = #""email": "\#(GuestScene.address)""#
        guard entry != .withOrder else {
            let body = #"{"ticketTypeId": "\#(seat)", "name": "Vera", \#(email), \#(Self.cheque), \#(members)}"#
            return try await send(.post, event + "/staff-orders", body)
        }
        let party = try await add("Vera", seat, email + #", "payment": "\#(entry == .forLink ? "link" : "invoice")""#)
        let body = #"{"method": "cheque", "date": "2020-01-01", \#(members)}"#
        let paid = try await send(.post, party.path + "/offline-payment", body)
        try await base.runJobs()
        return paid.status == 200 ? try await send(.get, party.path) : paid
    }
}
