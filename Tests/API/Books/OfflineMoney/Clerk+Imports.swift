import Domain
import HTTPTypes

@testable import APITestSupport

/// The imports of the model's bank statement.
struct ImportRecords {
    struct Import {
        let id: String
        /// Indexes of the model's statement.
        let lines: Range<Int>
        /// Money that went out is asked about only beside an earlier line of its recipient.
        var answered: Set<Int> = []

        /// Returns the number that a line has in the file, below its header.
        func row(of line: Int) -> Int { line - lines.lowerBound + 2 }
    }

    /// Those that are not undone.
    var imports: [Import] = []
    /// The transfers that the clerk has left out by mistake.
    var overlooked: Set<Int> = []

    func firstImport(of line: Int) -> Import? { imports.first { $0.lines.contains(line) } }
}

/// Imports overlapping statements through the API, and undoes them. The clerk answers only what Gala asks.
extension Clerk {
    func runWithImports() async throws {
        try await begin()
        try await perform(Action.allCases.filter { $0 != .statement && $0 != .undo })
        try await reviseDecisions()
        try await catchUp()
        if dice.oneIn(3) { charity.overpayInvoice(dice) }
        try await importStatement(charity.statement.indices)
        try await reviseDecisions()
        try await catchUp()
        try await runYearEnd()
        try await compareFigures()
        try await compareDocuments()
    }

    /// Undoes all imports after staff have worked with their money, and donors have received their statements.
    func runUndoingAfterYearEnd() async throws {
        try await begin()
        for payer in ModelCharity.otherDonors {
            charity.receive(dice.number(in: 2_000...30_000), from: payer, for: .gift(.roof), by: .transfer)
        }
        try await importStatement(charity.statement.indices)
        try await perform(Action.allCases.filter { ![.statement, .undo, .apiUndo].contains($0) })
        try await reviseDecisions()
        try await catchUp()
        try await runYearEnd()
        let stated = giftsOnStatements
        if stated.isEmpty { throw Failure("no statement relies on a gift") }
        while !imported.imports.isEmpty { try await undoImport() }
        try requireKept(stated, because: "its donor holds a statement that lists it")
        try await importStatement(charity.statement.indices)
        try await reviseDecisions()
        try await catchUp()
        try await runYearEnd()
        try await compareFigures()
        try await compareDocuments()
    }

    func importSomeLines() async throws {
        guard let line = dice.pick(charity.statement.indices) else { return }
        try await importStatement((dice.oneIn(2) ? 0 : line)..<charity.statement.count)
    }

    func importStatement(_ lines: Range<Int>) async throws {
        if lines.isEmpty { return }
        let new = lines.filter { imported.firstImport(of: $0) == nil }
        try await prepareEntries(for: new)
        var preview = try await request(.post, "/imports?eventId=\(id(of: .roof))", importFile(of: lines)).json
        var upload = ImportRecords.Import(id: preview["id"].plain, lines: lines)
        let path = "/v1/imports/\(upload.id)"
        let unticked = new.filter(isLeftOut).map { ["line": upload.row(of: $0), "include": false] as [String: Any] }
        preview = try await send(.patch, path, ["bank": true, "certifiedElsewhere": false, "lines": unticked])
        try await answerQuestions(of: &upload, preview)
        if preview["duplicateOf"] != .null {
            if !new.isEmpty { throw Failure("a file with new lines counts as imported") }
            return
        }
        try await send(.post, path + "/confirm")
        try await runJobsAndReadMail()
        imported.imports.append(upload)
        try await findEntries(of: new.filter { !imported.overlooked.contains($0) })
    }

    func undoImport() async throws {
        guard let position = dice.pick(imported.imports.indices) else { return }
        let undone = imported.imports.remove(at: position)
        let confirmed = paymentsOfPaidOrders
        let beforeWriteOffs = paymentsOfWrittenOffPromises
        try await send(.post, "/v1/imports/\(undone.id)/undo")
        try await runJobsAndReadMail()
        imported.overlooked = imported.overlooked.filter { imported.firstImport(of: $0) != nil }
        let remaining = Set(try await listedPayments().map { $0["id"].plain })
        for line in undone.lines {
            guard let index = payment(of: line), let entry = entries[index], !remaining.contains(entry.id) else {
                continue
            }
            guard entry.isOnlyImported, imported.firstImport(of: line) == nil else {
                throw Failure("the undo has removed \(entry.id), on which staff or another import rely")
            }
            entries[index] = nil
        }
        try requireKept(confirmed, because: "its buyer was told that the order is paid")
        try requireKept(beforeWriteOffs, because: "the rest of its promise is written off")
        try await forgetUndoneDonors()
    }

    /// Books the overlooked transfers from their lines, unless they have been entered by hand.
    func reviseDecisions() async throws {
        for line in imported.overlooked.sorted() {
            guard let index = payment(of: line), entries[index] == nil, let upload = imported.firstImport(of: line)
            else { continue }
            try await settlePayments(before: index)
            var body: [String: Any] = ["decision": "payment", "promise": charity.payments[index].order == nil]
            body["targetId"] = debt(paidBy: index)
            if body["targetId"] == nil {
                body = ["decision": "gift", "donorId": try await donorID(charity.payments[index].payer)]
            }
            try await send(.put, "/v1/imports/\(upload.id)/decisions/\(upload.row(of: line))", body)
            try await findEntries(of: [line])
        }
        imported.overlooked = []
    }

    // MARK: The file

    private func importFile(of lines: Range<Int>) -> String {
        var balance = 1_000_000 + charity.statement[..<lines.lowerBound].map(\.amount).total
        let separator = dice.oneIn(3) ? ";" : ","
        var rows = [["Date", "Name", "Reference", "Paid in", "Paid out", "Balance"]]
        for index in lines {
            let line = charity.statement[index]
            balance += line.amount
            let amounts = line.amount > 0 ? [line.amount.dollars, ""] : ["", (-line.amount).dollars]
            // The API books a line under the name that it states.
            let name = ModelCharity.accountHolders.firstIndex(of: line.name).map { ModelCharity.names[$0] } ?? line.name
            rows.append([line.day.description, name, reference(of: index)] + amounts + [balance.dollars])
        }
        return rows.map { $0.joined(separator: separator) }.joined(separator: "\n")
    }

    private func reference(of line: Int) -> String {
        switch payment(of: line).map({ charity.payments[$0].purpose }) {
        case .order(let index): dinner.orders[index].invoice
        case .promise(let index): "Paddle \(101 + index)"
        case .gift, nil: ""
        }
    }

    private func payment(of line: Int) -> Int? {
        if case .transfer(let index) = charity.statement[line].subject { index } else { nil }
    }

    /// Returns the id of the order or the promiser.
    private func debt(paidBy index: Int) -> String? {
        switch charity.payments[index].purpose {
        case .order(let order): dinner.orders[order].id
        case .promise(let promise): dinner.promises[promise].promiser
        case .gift: nil
        }
    }

    // MARK: Answers

    /// The statement shows the clerk which transfers are mistyped.
    private func prepareEntries(for lines: [Int]) async throws {
        try await reopenPromises()
        try await removeDuplicates()
        for index in lines.compactMap(payment(of:)) {
            let truth = charity.payments[index]
            if let entry = entries[index]?.payment {
                let isRight = (entry.amount, entry.day, entry.payer) == (truth.amount, truth.day, truth.payer)
                if !isRight { try await settle([index]) }
            } else if charity.payments(for: truth.purpose).contains(where: { $0 < index && isTakenBack($0) }) {
                try await settlePayments(before: index)
            }
        }
    }

    private func isTakenBack(_ index: Int) -> Bool { charity.payments[index].kept < charity.payments[index].amount }

    /// Whether the clerk unticks a new line. Gala itself must recognize a deposit that is entered correctly.
    private func isLeftOut(_ line: Int) -> Bool {
        switch charity.statement[line].subject {
        case .other, .giftAid, .bounce, .refund: return charity.statement[line].amount > 0
        case .deposit(let number):
            return !enteredDeposits.contains(number)
                || charity.deposits[number].payments.contains { entries[$0]?.payment != charity.payments[$0] }
        case .transfer(let index):
            // A changed decision would make a gift of the excess.
            if isOverpaid(charity.payments[index].purpose) { return false }
            return entries[index] == nil && dice.oneIn(8) && imported.overlooked.insert(line).inserted
        }
    }

    private func answerQuestions(of upload: inout ImportRecords.Import, _ preview: ReadJSON) async throws {
        let path = "/v1/imports/\(upload.id)"
        // Refunds are entered by hand.
        let values = preview["values"].elements.filter { $0["needsAnswer"] == .bool(true) }.map {
            ["id": $0["id"].plain, "include": $0["refund"] != .bool(true)] as [String: Any]
        }
        if !values.isEmpty { try await send(.patch, path, ["values": values]) }
        // An answer can free a match for another row.
        for _ in 0...upload.lines.count + 1 {
            let rows = try await items(path + "/rows?select=open&limit=100")
            if rows.isEmpty { return }
            var answers: [[String: Any]] = []
            for row in rows {
                let number = row["line"].int ?? 0
                let line = upload.lines.lowerBound + number - 2
                upload.answered.insert(line)
                answers.append(["line": number, "answer": try answer(row, about: line)])
            }
            try await send(.patch, path, ["answers": answers])
        }
        throw Failure("the questions do not end")
    }

    private func answer(_ row: ReadJSON, about line: Int) throws -> String {
        let isCredit = charity.statement[line].amount > 0
        let isKnown = imported.imports.contains { isCredit ? $0.lines.contains(line) : $0.answered.contains(line) }
        if isKnown { throw Failure("line \(row["line"].plain) is asked about again: \(row["question"].plain)") }
        if row["question"].string == "secondPayment" { return "separate" }
        guard let index = payment(of: line) else { return "skip" }
        if let entry = entries[index] {
            // Of two equal payments, Gala may offer the other.
            return row["match"]["id"].string == entry.id ? "skip" : "ignore"
        }
        guard let debt = debt(paidBy: index) else {
            let donor = donors[charity.payments[index].payer].id
            return row["choices"].elements.contains(.string("assign")) && row["donor"]["id"].string == donor
                ? "assign" : "book"
        }
        let kind = charity.payments[index].order == nil ? "promise" : "invoice"
        if row["due"].cells("kind", "id") == [kind, debt] {
            let isExcess =
                isOverpaid(charity.payments[index].purpose) && row["choices"].elements.contains(.string("overpay"))
            return isExcess ? "overpay" : "pay"
        }
        if !reference(of: line).isEmpty { throw Failure("line \(row["line"].plain) is not offered its \(kind)") }
        imported.overlooked.insert(line)
        return "ignore"
    }

    // MARK: Results

    /// Notes the payments that some lines have booked. There must be no others.
    private func findEntries(of lines: [Int]) async throws {
        let known = Set(entries.values.map(\.id) + duplicates.map(\.id))
        var found = try await listedPayments().filter { !known.contains($0["id"].plain) }
        for index in lines.compactMap(payment(of:)) where entries[index] == nil {
            var payment = charity.payments[index]
            payment.refunds = []
            if case .gift = payment.purpose { payment.purpose = .gift(.roof) }
            let expected = [
                String(payment.amount), "\(payment.day)", payment.order == nil ? id(of: payment.cause) : "",
            ]
            guard let position = found.lastIndex(where: { $0.cells("amount", "date", "eventId") == expected }) else {
                throw Failure("the transfer of \(payment.amount) is not booked for \(payment.purpose)")
            }
            let booked = found.remove(at: position)
            entries[index] = Entry(id: booked["id"].plain, payment: payment, isOnlyImported: true)
            if payment.order == nil { try await adopt(booked["donor"]["id"].plain, as: payment.payer) }
        }
        if let extra = found.first { throw Failure("the import has also booked \(extra.cells("date", "amount"))") }
    }

    /// A line makes a new record for a new donor, and may for one who has been renamed.
    private func adopt(_ id: String, as person: Int) async throws {
        let own = donors[person].id ?? id
        donors[person].id = own
        guard own != id, donors[person].name != ModelCharity.names[person] else { return }
        let records = try await get("/donors/\(own)/profile").json["records"].elements
        if records.contains(where: { $0["id"].string == id }) { return }
        try await send(.post, "/donors/\(own)/merge", ["donorId": id])
    }
}
