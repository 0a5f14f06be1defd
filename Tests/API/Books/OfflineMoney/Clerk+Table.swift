import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import APIBooks
@testable import APISiteServices
@testable import APITestSupport
@testable import DomainDonors
@testable import DomainImports

/// Fills in the table of the page Bank. The service only tells the clerk which line and records a row stands for.
extension Clerk {
    private var imports: GiftImports { world.server.platform.giftImports }
    private var organization: OrganizationID { get throws { try require(OrganizationID(world.organization)) } }
    private var user: UserID { get throws { try require(UserID(world.owner.id)) } }

    /// One decision can make another possible, such as the bounce of a cheque in a new deposit.
    func decideRows(of table: inout BankTable, postponing: Bool) async throws {
        try await reopenOutdatedLines(of: &table)
        let lines = try await openLines()
        let expected = charity.statement.indices.filter { statements.contains($0) && !statements.decided.contains($0) }
        guard table.rows.map({ lines[$0.id] ?? -1 }).sorted() == expected else {
            throw Failure("the table has the lines \(lines.values.sorted()) in place of \(expected)")
        }
        while !table.rows.isEmpty {
            let offered = try await imports.bankOverview(of: organization, PageRequest(limit: 50), for: user)
                .openLines.items
            var decided = [Int]()
            var booked = [Int]()
            var taken = Set<String>()
            for (row, offer) in zip(table.rows, offered) {
                table.set("decision", of: row, to: "")
                guard let line = lines[row.id], !postponing || !dice.oneIn(8),
                    let decision = try decision(about: line, among: offer.options.filter { !taken.contains($0.id) })
                else { continue }
                if !dice.oneIn(4), !charity.statement[line].isException { table.set("remember", of: row, to: "yes") }
                try await enter(decision, in: row, of: &table)
                log.append("\(today) line \(line): \(decision)")
                decided.append(line)
                if decision.books { booked.append(line) }
                if case .match(let option) = decision { taken.insert(option) }
            }
            if decided.isEmpty { return }
            try await table.confirm()
            guard table.page.status == 200 else { throw Failure("a line is refused: \(table.page.text.prefix(1_200))") }
            statements.decided.formUnion(decided)
            try await noteBookings(of: booked)
        }
    }

    /// Returns what the page that closes a month lists, if no earlier month is closed.
    func remainders(through last: CalendarDate) async throws -> BankRemainders {
        try await imports.remainders(of: organization, days: CalendarDate(daysSince1970: 0)...last, for: user)
    }

    /// Returns the model's lines by the ids of their rows.
    func openLines() async throws -> [String: Int] {
        try await imports.remainders(of: organization, for: user).lines.reduce(into: [:]) {
            $0[$1.id.description] = try line(of: $1)
        }
    }

    /// A match is outdated once its record was replaced, as when a gift turns out to pay an order.
    func reopenOutdatedLines(of table: inout BankTable) async throws {
        if table.outdated.isEmpty { return }
        for decision in try await imports.remainders(of: organization, for: user).outdated {
            let line = try line(of: decision)
            let seen = try require(decision.appearances.last)
            if statements.booked.contains(line) {
                // The clerk will correct that payment, after which the line must no longer be listed.
                if hasLostRefund(line) { continue }
                throw Failure("line \(line) has lost what it has booked")
            }
            _ = try await imports.decide(
                line: seen.line,
                of: seen.upload,
                .init(.open, target: nil, donor: nil),
                by: user
            )
            log.append("\(today) line \(line) is reopened")
            statements.decided.remove(line)
        }
        try await table.reload()
    }

    func line(of decision: LineDecision) throws -> Int {
        guard let seen = decision.appearances.last,
            let upload = statements.uploads.first(where: { $0.id == seen.upload.description })
        else { throw Failure("a line of \(decision.date) belongs to no statement") }
        return upload.lines.lowerBound + seen.line - 1 - upload.layout.header.count
    }

    private func enter(_ decision: Decision, in row: BankTable.Row, of table: inout BankTable) async throws {
        switch decision {
        case .ignore: table.set("decision", of: row, to: "ignored")
        case .match(let option), .record(let option): table.set("decision", of: row, to: option)
        case .overpay(let option):
            table.set("decision", of: row, to: option)
            table.set("rest", of: row, to: "overpayment")
        case .deposit(let options): table.split(row, into: options)
        case .gift(let payer, let cause):
            table.set("decision", of: row, to: "gift")
            table.set("cause", of: row, to: id(of: cause))
            if donors[payer].id == nil, payer != Self.namesake {
                table.set("donor", of: row, to: donors[payer].name)
            } else {
                table.pick(donor: try await donorID(payer), named: donors[payer].name, for: row)
            }
        }
    }

    /// Notes what some lines have booked, in their order. There must be no other new payment.
    private func noteBookings(of lines: [Int]) async throws {
        statements.booked.formUnion(lines)
        let known = Set(entries.values.map(\.id) + duplicates.map(\.id))
        var found = try await listedPayments().filter { !known.contains($0["id"].plain) }
        found.sort { UInt64($0["id"].plain) ?? 0 < UInt64($1["id"].plain) ?? 0 }
        for line in lines.map({ charity.statement[$0] }) {
            switch line.subject {
            case .transfer(let index): try noteTransfer(index, among: &found)
            case .deposit(let number): enteredDeposits.insert(number)
            case .bounce(let index): entries[index]?.payment.bouncedOn = line.day
            case .refund(let index, let position):
                entries[index]?.payment.refunds.append(charity.payments[index].refunds[position])
            case .giftAid, .other: break
            }
        }
        if let extra = found.first { throw Failure("the table has also booked \(extra.cells("date", "amount"))") }
    }

    private func noteTransfer(_ index: Int, among found: inout [ReadJSON]) throws {
        var payment = charity.payments[index]
        payment.refunds = []
        if case .gift(let cause) = payment.purpose { payment.purpose = .gift(offeredCause(for: cause)) }
        let expected = [String(payment.amount), "\(payment.day)", payment.order == nil ? id(of: payment.cause) : ""]
        guard let position = found.firstIndex(where: { $0.cells("amount", "date", "eventId") == expected }) else {
            throw Failure("the transfer of \(payment.amount) is not booked for \(payment.purpose)")
        }
        let booked = found.remove(at: position)
        entries[index] = Entry(id: booked["id"].plain, payment: payment, isOnlyImported: true)
        if donors[payment.payer].id == nil { donors[payment.payer].id = booked["donor"]["id"].string }
    }
}
