import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

/// Lists, totals, queries and books, each through its route, its export and its page.
extension CharityYear {
    private var pages: String { "/organizations/\(scene.organization)" }

    func donorName(_ item: YearModel.Item) -> String { item.donor.map { people[model.root($0)].name } ?? "" }

    /// The donors who have gifts.
    var donors: [(person: Person, gifts: [YearModel.Item])] {
        people.indices.map { person in (people[person], model.gifts.filter { $0.donor.map(model.root) == person }) }
            .filter { !$0.1.isEmpty }
    }

    func compareGifts() async throws {
        // A void gift stays listed, unlike those of an undone import.
        let gifts = model.items.filter { !$0.isTicket && !($0.isVoid && $0.isImported) }
        let listed = try await scene.items("/gifts?limit=1000")
        expect(
            "gifts",
            listed.map {
                $0.cells("date", "method", "amount", "refunded", "chargedBack", "fee", "net")
                    + $0["donor"].cells("name")
            },
            gifts.map { [$0.date, $0.method, $0.gross, $0.refunded, $0.chargedBack, $0.fee, $0.net, donorName($0)] }
        )
        for gift in listed where gift["anonymous"] == .bool(true) {
            expectEqual(gift.cells("receiptNumber", "gatewayId", "donationId", "paymentId").joined(), "")
        }
        expect(
            "gifts.csv",
            try await scene.get("/gifts.csv").columns("Date", "Cause", "Name", "Amount", "Gateway fee", "Net"),
            gifts.map {
                [$0.date, causes[$0.cause].name, donorName($0), $0.gross.dollars, $0.fee.dollars, $0.net.dollars]
            }
        )
        let period = "2031-04-30"..."2031-09-30"
        let page = try await scene.browser().open(pages + "/gifts?from=\(period.lowerBound)&to=\(period.upperBound)")
        expect(page, shows: [(":", gifts.filter { period.contains($0.date) }.sum(\.net))])
    }

    func compareDonors() async throws {
        let listed = try await scene.items("/donors?limit=1000").filter { $0["gifts"].int != 0 }
        expect(
            "donors",
            listed.map {
                $0["donor"].cells("id", "name") + [$0["gifts"].plain, $0["given"].array?.first?.plain ?? "0"]
            },
            donors.map { [$0.id ?? "", $0.name, $1.count, $1.sum(\.net)] }
        )
        expect(
            "donors.csv",
            try await scene.get("/donors.csv").columns("Given", "Name", "Last gift").filter { $0[0] != "0" },
            donors.filter { $1.sum(\.net) > 0 }.map { [$1.sum(\.net).dollars, $0.name, $1.map(\.date).max() ?? ""] }
        )
        let browser = try await scene.browser()
        let list = try await browser.open(pages + "/donors")
        for (person, gifts) in donors where gifts.sum(\.net) > 0 {
            expect(list, shows: [("", gifts.sum(\.net))])
            expect(
                try await browser.open(pages + "/donors/\(person.id ?? "")"),
                shows: [(gifts.count == 1 ? "gift" : "gifts", gifts.sum(\.net))]
            )
        }
    }

    func compareTotals() async throws {
        let browser = try await scene.browser()
        let dashboard = try await scene.get("/dashboard").json["events"].array ?? []
        for (cause, (id, _)) in causes.enumerated() {
            let gifts = model.gifts.filter { $0.cause == cause }
            let online = gifts.filter(\.isOnline).sum(\.net)
            let total = gifts.sum(\.net)
            let views = [
                ("totals", [try await send(.get, "/v1/events/\(id)/totals").json]),
                ("dashboard", dashboard.filter { $0["id"].string == id }),
                ("analytics", try await send(.get, "/v1/events/\(id)/analytics").json["days"].array ?? []),
            ]
            for (view, rows) in views {
                let sums = ["raised", "offline", "total", "totalGifts"].map { name in
                    rows.compactMap { Int($0[name].plain) }.reduce(0, +)
                }
                expect(view, [sums], [[online, total - online, total, gifts.count]])
            }
            for path in ["/organize/\(id)", "/organize/\(id)/analytics"] {
                expect(try await browser.open(path), shows: [("Raised", total)])
            }
            for path in ["/organize", "/causes/\(id)", "/causes/\(id)/screen"] {
                expect(try await browser.open(path), shows: [("", total)])
            }
            try await compareFunds(of: cause, browser)
        }
        expect(try await browser.open("/dashboards/\(scene.organization)"), shows: [("Raised", model.gifts.sum(\.net))])
    }

    private func compareFunds(of cause: Int, _ browser: Browser) async throws {
        let balance = try await send(.get, "/v1/events/\(causes[cause].id)/balance").json
        let page = try await browser.open("/organize/\(causes[cause].id)/money")
        for fund in ["gifts", "sales"] {
            let items = model.items.filter { $0.isOnline && $0.cause == cause && $0.isTicket == (fund == "sales") }
            let net = items.sum { $0.net - $0.fee }
            let left = net - (cause == 0 && fund == "gifts" ? Self.payout : 0)
            expect(
                "balance of \(fund)",
                [balance[fund].cells("received", "refunded", "disputed", "fees", "available", "overdrawn")],
                [
                    [
                        items.sum(\.gross), items.sum(\.refunded), items.sum(\.chargedBack), items.sum(\.fee),
                        max(0, left), max(0, -left),
                    ]
                ]
            )
            if items.sum(\.fee) > 0 { expect(page, shows: [("Received online", items.sum(\.gross)), ("Net", net)]) }
        }
    }

    // MARK: Queries

    func compareGiftTables() async throws {
        let gifts = model.gifts
        expect(
            "all_gifts",
            try await query("select date, day(at), amount, fee, net, donorId from all_gifts"),
            gifts.map { [$0.date, $0.date, $0.gross, $0.fee, $0.net, $0.donor.map { donorID(model.root($0)) } ?? ""] }
        )
        expect(
            "table gifts",
            try await query("select amount, returned, donor from gifts"),
            gifts.filter(\.isOnline).map { [$0.gross, $0.gross - $0.net, donorName($0)] }
        )
        let bounces = model.items.filter(\.hasBounced).flatMap { item -> [[any CustomStringConvertible]] in
            [item.gross, -item.gross].map { [$0, 0, donorName(item), item.method] }
        }
        expect(
            "all_donations",
            try await query("select amount, returned, donor, source from all_donations"),
            gifts.map { [$0.gross, $0.gross - $0.net, donorName($0), $0.method] } + bounces
        )
    }

    private func query(_ text: String) async throws -> [[String]] {
        let body = #"{"organizationId": "\#(scene.organization)", "query": "\#(text)", "timeZone": "America/New_York"}"#
        return try await (send(.post, "/v1/queries", body).json["rows"].array ?? []).map {
            ($0.array ?? []).map(\.plain)
        }
    }

    func cents(_ decimal: String) throws -> Int { try require(Int(decimal.filter { $0 != "." })) }

    // MARK: Books

    func compareBooks() async throws {
        var journal = ""
        var balances = [String: Int]()
        for (month, changes) in model.months.sorted(by: { $0.key < $1.key }) {
            balances.merge(changes, uniquingKeysWith: +)
            let closing = changes.merging(balances.filter { ["online", "undeposited"].contains($0.key) }) { $1 }
            let accounts = try await scene.get("/books?from=\(month)-01").json["accounts"].array ?? []
            expect(
                "books of \(month)",
                accounts.map { $0.cells("account", "closing") }.filter { $0[1] != "0" },
                rows(closing)
            )
            var exported: [String: Int] = [:]
            for row in try await scene.get("/books.csv?from=\(month)-01").columns("Debit", "Credit", "Amount")
            where !row.contains("") {
                exported[row[0], default: 0] += try cents(row[2])
                exported[row[1], default: 0] -= try cents(row[2])
            }
            expect("books.csv of \(month)", rows(exported), rows(changes))
            journal += try await scene.journal("from=\(month)-01")
            if month < model.firstOpenMonth { try await expectUnchanged(month: month) }
        }
        let ticketRefunds = model.items.filter { $0.isTicket && !$0.isVoid }.sum(\.refunded)
        balances["refunds"] = (balances["refunds"] ?? 0) - ticketRefunds
        balances["refunds:tickets"] = ticketRefunds
        expect(
            "hledger",
            (try Hledger.balances(journal) ?? [:]).map { [$0.key.drop { $0 != ":" }.dropFirst(), $0.value] },
            balances.filter { $0.value != 0 }.map { [$0.key, $0.value.dollars + " USD"] }
        )
        expect(
            try await scene.browser().open(pages + "/books?from=2031-01-01&to=2032-12-31"),
            shows: [("Net income", model.items.sum { $0.net - $0.fee }), ("Closing balance", balances["online"] ?? 0)]
        )
        expect(
            "undeposited gifts",
            try await scene.items("/undeposited-gifts").map { $0.cells("amount") },
            undeposited.map { [model.items[$0].gross] }
        )
        try await compareGatewayPayouts()
    }

    func expectUnchanged(month: String) async throws {
        expectUnchanged(month, try await scene.everything("from=\(month)-01").joined())
    }

    private func compareGatewayPayouts() async throws {
        // Money that is not the charity's. It also keeps the gateway's balance positive.
        try await topUp(200_000, as: scene.owner)
        _ = try scene.runPayoutSchedule()
        try await scene.reconcile()
        let paid = try await scene.items("/gateway-payouts").compactMap { $0["net"].int }.reduce(0, +)
        expect("gateway payouts", [[paid]], [[model.items.filter { $0.method == "card" }.sum { $0.net - $0.fee }]])
    }

    private func rows(_ accounts: [String: Int]) -> [Row] {
        accounts.filter { $0.value != 0 }.map { [$0.key, $0.value] }
    }
}
