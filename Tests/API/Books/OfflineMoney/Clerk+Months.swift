import Domain
import HTTPTypes
import TestAssertions

@testable import APITestSupport

/// Five months of standing orders, one statement each. A careful colleague decides the first two. The clerk then accepts
/// every preselection unread, while statements come late, never, or again in another layout.
extension Clerk {
    private struct StandingOrder {
        let payer: Int
        let amount: Int
        let day: Int
    }

    private struct Month {
        let lines: Range<Int>
        let payments: Range<Int>
    }

    private static let carefulMonths = 2
    private static let hastyMonths = 3

    func runMonthsHastily() async throws {
        try await begin()
        try await addNamesake()
        for person in donors.indices { _ = try await donorID(person) }
        // Tom's account has Ada's very name.
        charity.holders[4] = charity.holders[2]
        let months = liveThroughMonths()
        let layouts = [layout, dice.pick(BankLayout.allCases.filter { $0 != layout }) ?? layout]

        for (month, layout) in zip(months.prefix(Self.carefulMonths), layouts) {
            var table = try await upload(month.lines, in: layout)
            try await decideRows(of: &table, postponing: false)
        }
        var files: [(lines: Range<Int>, layout: BankLayout)] = []
        for month in months.dropFirst(Self.carefulMonths) {
            // A record that awaits its line stops many preselections, so most months have none.
            if dice.oneIn(4) { try await enterSomeGifts(of: month) }
            let copies = dice.oneIn(5) ? 0 : dice.number(in: 1...2)
            files += dice.shuffled(layouts).prefix(copies).map { (month.lines, $0) }
        }
        let order = dice.shuffled(files)
        for (index, file) in order.enumerated() {
            var table = try await upload(file.lines, in: file.layout)
            if index == order.count - 1 || !dice.oneIn(3) { try await acceptPreselections(of: &table) }
        }
        try await compareAtMonthEnd()
    }

    // MARK: What happens

    /// Ends on the first day of the following month.
    private func liveThroughMonths() -> [Month] {
        let orders = [0, 2, 3, 4].map {
            StandingOrder(payer: $0, amount: 5_000 * dice.number(in: 1...3), day: dice.number(in: 1...27))
        }
        pass(days: today.lastOfMonth.day - today.day + 1)
        var months: [Month] = []
        for number in 0..<Self.carefulMonths + Self.hastyMonths {
            let firstPayment = charity.payments.count
            repeat {
                liveThroughDay(orders, isCareful: number < Self.carefulMonths)
                pass(days: 1)
            } while today.day != 1
            let firstLine = months.last?.lines.upperBound ?? 0
            months.append(
                Month(lines: firstLine..<charity.statement.count, payments: firstPayment..<charity.payments.count)
            )
        }
        return months
    }

    /// An unusual payment that nobody reads has an amount of its own: no program could tell it from the usual one.
    private func liveThroughDay(_ orders: [StandingOrder], isCareful: Bool) {
        for order in orders where order.day == today.day {
            charity.receive(order.amount, from: order.payer, for: .gift(.roof), by: .transfer)
        }
        let order = orders[dice.number(in: 0...orders.count - 1)]
        let unusual = order.amount + dice.number(in: 1...4_999)
        switch dice.number(in: 1...30) {
        case 1: charity.receive(unusual, from: order.payer, for: .gift(.roof), by: .transfer)
        case 2, 3: charity.receiveException(isCareful ? order.amount : unusual, from: order.payer)
        case 4: charity.moveOtherMoney(dice)
        case 5 where !isCareful: charity.refund(dice)
        default: break
        }
        if today.day == 28 { charity.payBankCharge(on: today) }
    }

    /// Records some gifts by hand, and imports others from a spreadsheet that has no column for the method.
    private func enterSomeGifts(of month: Month) async throws {
        var rows: [String] = []
        for payment in charity.payments[month.payments] {
            switch dice.number(in: 1...8) {
            case 1, 2: _ = try await record(payment)
            case 3: rows.append("\(payment.day),\(donors[payment.payer].name),\(payment.amount.dollars)")
            default: break
            }
        }
        if rows.isEmpty { return }
        let file = (["Date,Name,Amount"] + rows).joined(separator: "\n")
        let upload = try await request(.post, "/imports?eventId=\(id(of: .roof))", file).json["id"].plain
        try await send(.patch, "/v1/imports/\(upload)", ["otherAnswers": ["probablyKnown": "book", "payment": "book"]])
        try await send(.post, "/v1/imports/\(upload)/confirm")
        try await runJobsAndReadMail()
    }

    // MARK: The month end

    /// Each gift in the books is a true one, with its donor. Each true gift or refund that they lack has a warning.
    private func compareAtMonthEnd() async throws {
        let lastDay = today.adding(days: -1)
        let remainders = try await remainders(through: lastDay)
        let undecided = Set(try remainders.lines.map(line(of:)))
        var booked = try await items("/gifts?limit=100").map { gift in
            gift.cells("date", "amount") + [gift["donor"]["name"].plain]
        }
        var lost: [[String]] = []
        for (index, line) in charity.statement.enumerated() {
            let hasWarning = undecided.contains(index) || remainders.gaps.contains { $0.days.contains(line.day) }
            var description = ["\(line.day)", "\(line.amount)"]
            switch line.subject {
            case .transfer(let payment):
                description.append(donors[charity.payments[payment].payer].name)
                if let position = booked.firstIndex(of: description) {
                    booked.remove(at: position)
                } else if !hasWarning {
                    lost.append(description)
                }
            case .refund: if !hasWarning { lost.append(description) }
            default: break
            }
        }
        compare("gifts and refunds that are lost without a warning", lost, [])
        compare("gifts that are doubled, invented or another donor's", booked, [])
        let split = remainders.gaps.filter { $0.accountCount > 1 }
        compare("gaps in an account that does not exist", split.map { ["\($0.days)"] }, [])
        let refunded = try await items("/gifts?limit=100").filter { $0["refunded"].int ?? 0 > 0 }
        compare("refunds that only a name has selected", refunded.map { $0.cells("date", "amount") }, [])

        let path = "/organizations/\(world.organization)/books/close?month=\(lastDay.description.prefix(7))"
        let page = try await world.browser(world.owner).open(path).text
        let shown = [
            page.ranges(of: "No statement in").count, page.contains("not decided: \(remainders.lines.count)") ? 1 : 0,
        ]
        compare("warnings on the page", [shown], [[remainders.gaps.count, undecided.isEmpty ? 0 : 1]])
    }
}
