import Domain
import HTTPTypes
import Testing

@testable import APISiteServices
@testable import APITestSupport

/// The uploads of the model's bank statement. A line is an index of that statement.
struct StatementRecords {
    /// Those that are not undone.
    var uploads: [(id: String, lines: Range<Int>, layout: BankLayout)] = []
    var decided: Set<Int> = []
    /// The decided lines that have recorded their money themselves.
    var booked: Set<Int> = []

    func contains(_ line: Int) -> Bool { uploads.contains { $0.lines.contains(line) } }
}

/// Uploads overlapping statements, whatever the state of the books, and undoes them.
extension Clerk {
    func reconcileSomeLines() async throws {
        guard let day = dice.pick(charity.statement)?.day else { return }
        let first = dice.oneIn(2) ? 0 : charity.statement.count { $0.day < day }
        try await reconcile(first..<charity.statement.count)
    }

    func reconcile(_ lines: Range<Int>) async throws {
        var table = try await upload(lines)
        try await decideRows(of: &table, postponing: true)
    }

    /// With correct books, nothing remains on either side.
    func finishReconciling() async throws {
        var table = try await openTable()
        try await decideRows(of: &table, postponing: false)
        let left = table.rows.map { "\($0.day) \($0.text) \($0.amount) \($0.options.map(\.text))" }
        let listed = (table.unexplained + table.outdated).map { "\($0)" }
        compare("remainders", (left + listed).map { [$0] }, [])
    }

    /// - Parameter other: Replaces the bank's usual layout.
    func upload(_ lines: Range<Int>, in other: BankLayout? = nil) async throws -> BankTable {
        var table = try await openTable()
        let layout = other ?? layout
        let text = file(of: lines, in: layout)
        log.append("\(today) upload of lines \(lines)\n\(text)")
        try await table.upload(text, to: id(of: .roof), layout: ["dateOrder": layout.dateOrder])
        let id = String(table.page.address.split(separator: "uploaded=")[1].prefix(while: \.isNumber))
        if !statements.uploads.contains(where: { $0.id == id }) { statements.uploads.append((id, lines, layout)) }
        return table
    }

    private func openTable() async throws -> BankTable {
        try await BankTable(world.browser(world.owner), organization: world.organization)
    }

    // MARK: The file

    private func file(of lines: Range<Int>, in layout: BankLayout) -> String {
        var balance = 1_000_000 + charity.statement[..<lines.lowerBound].map(\.amount).total
        var rows = layout.header
        for line in charity.statement[lines] {
            balance += line.amount
            rows.append(layout.row(line, reference: reference(of: line), balance: balance))
        }
        return rows.joined(separator: "\n")
    }

    private func reference(of line: ModelCharity.BankLine) -> String {
        guard case .transfer(let payment) = line.subject else { return line.isException ? "Gift" : "" }
        return switch charity.payments[payment].purpose {
        case .order(let index): dinner.orders[index].invoice
        case .promise(let index): "Paddle \(101 + index)"
        case .gift: "Gift"
        }
    }

    // MARK: Undoing

    func undoStatement() async throws {
        guard let position = dice.pick(statements.uploads.indices) else { return }
        let undone = statements.uploads.remove(at: position)
        let confirmed = paymentsOfPaidOrders
        let beforeWriteOffs = paymentsOfWrittenOffPromises
        try await send(.post, "/v1/imports/\(undone.id)/undo")
        try await runJobsAndReadMail()
        // Nothing else may change, which the final comparison checks.
        for line in undone.lines.reversed() where !statements.contains(line) {
            statements.decided.remove(line)
            if statements.booked.remove(line) != nil { try await noteUndo(of: line) }
        }
        try requireKept(confirmed, because: "its buyer was told that the order is paid")
        try requireKept(beforeWriteOffs, because: "the rest of its promise is written off")
        try await forgetUndoneDonors()
    }

    func forgetUndoneDonors() async throws {
        for (person, card) in donors.enumerated() where !card.isComplete {
            guard let id = card.id, try await world.get(world.uri + "/contacts/\(id)").status == 404 else { continue }
            donors[person].id = nil
        }
    }

    /// What a line has booked stays if staff have built on it since. A payment then keeps its line decided.
    func noteUndo(of number: Int) async throws {
        let line = charity.statement[number]
        switch line.subject {
        case .transfer(let index):
            guard let entry = entries[index] else { return }
            if try await listedPayments().contains(where: { $0["id"].plain == entry.id }) {
                statements.decided.insert(number)
                statements.booked.insert(number)
                return
            }
            guard entry.isOnlyImported else { throw Failure("the undo has removed \(entry.id), on which staff rely") }
            entries[index] = nil
        case .deposit(let deposit):
            let held = try await items("/deposits").filter { $0["cancelled"] != .bool(true) }.flatMap {
                $0["gifts"].elements
            }
            let first = entries[charity.deposits[deposit].payments[0]]?.id
            if !held.contains(where: { $0["id"].plain == first }) { enteredDeposits.remove(deposit) }
        case .bounce(let index): entries[index]?.payment.bouncedOn = nil
        case .refund(let index, _):
            let position = entries[index]?.payment.refunds.lastIndex { $0.day == line.day && $0.amount == -line.amount }
            if let position { entries[index]?.payment.refunds.remove(at: position) }
        case .giftAid, .other: break
        }
    }

    func listedPayments() async throws -> [ReadJSON] {
        let all = try await items("/gifts?limit=100") + items(dinner.path + "/offline-sales?limit=100")
        return all.filter { $0["void"] != .bool(true) }
    }
}
