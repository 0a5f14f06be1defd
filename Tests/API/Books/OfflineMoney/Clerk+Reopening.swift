import Domain
import HTTPTypes

@testable import APITestSupport

/// Reopens decided lines, whatever has been built on them, and checks what is due after every step.
extension Clerk {
    /// A reopening either removes all that its line has booked, or is refused and changes nothing.
    func reopenSomeLine() async throws {
        guard let line = dice.pick(statements.decided.sorted().filter(statements.contains)),
            let upload = statements.uploads.last(where: { $0.lines.contains(line) })
        else { return }
        let row = line - upload.lines.lowerBound + 1 + upload.layout.header.count
        let path = "/v1/imports/\(upload.id)/decisions/\(row)"
        let response = try await world.client.send(.put, path, as: world.owner, body: #"{"decision": "open"}"#)
        log.append("\(today) line \(line) is reopened -> \(response.status)")
        let isBooked = statements.booked.contains(line)
        guard response.status == 204 else {
            if isBooked, response.code == "import-changed-since", mayHaveChanged(line) { return }
            throw Failure("line \(line) cannot be reopened: \(response.text)")
        }
        statements.decided.remove(line)
        guard isBooked else { return }
        if hasDependents(line) { throw Failure("line \(line) is reopened, although something relies on it") }
        statements.booked.remove(line)
        let subject = charity.statement[line].subject
        // Unlike an undo, a reopening also removes a gift that staff have corrected.
        if case .transfer(let index) = subject { entries[index]?.isOnlyImported = true }
        try await noteUndo(of: line)
        var isLeft = statements.booked.contains(line)
        if case .deposit(let number) = subject { isLeft = enteredDeposits.contains(number) }
        if isLeft { throw Failure("line \(line) is reopened, but its money is still in the books") }
        try await forgetUndoneDonors()
    }

    private func hasDependents(_ line: Int) -> Bool {
        switch charity.statement[line].subject {
        case .transfer(let index):
            entries[index].map { !$0.payment.refunds.isEmpty || paymentsOfWrittenOffPromises.contains($0.id) } ?? false
        case .deposit(let number): charity.deposits[number].payments.contains { entries[$0]?.payment.bouncedOn != nil }
        case .bounce, .refund, .giftAid, .other: false
        }
    }

    private func mayHaveChanged(_ line: Int) -> Bool {
        switch charity.statement[line].subject {
        case .transfer(let index): hasDependents(line) || entries[index]?.isOnlyImported == false
        case .deposit: hasDependents(line)
        case .refund: hasLostRefund(line)
        case .bounce, .giftAid, .other: false
        }
    }

    /// Returns whether the entries lack a line's refund. The clerk overwrites it if an earlier refund is missing.
    func hasLostRefund(_ number: Int) -> Bool {
        let line = charity.statement[number]
        guard case .refund(let index, _) = line.subject, let entry = entries[index] else { return false }
        return !entry.payment.refunds.contains { $0.day == line.day && $0.amount == -line.amount }
    }

    // MARK: What is due

    private func entered(for purpose: ModelCharity.Purpose) -> [Entry] {
        entries.values.filter { $0.payment.purpose == purpose }
    }

    /// The ids of the payments that together have paid an order in full, if its buyer has been emailed that.
    var paymentsOfPaidOrders: Set<String> {
        let paid = charity.orders.indices.filter { index in
            guard Self.email(charity.orders[index].buyer) != nil else { return false }
            let payments = entered(for: .order(index)).map(\.payment)
            return payments.allSatisfy { $0.kept == $0.amount }
                && payments.map(\.amount).total == charity.orders[index].price
        }
        return Set(paid.flatMap { entered(for: .order($0)) }.map(\.id))
    }

    var paymentsOfWrittenOffPromises: Set<String> {
        let closed = charity.promises.indices.filter { charity.promises[$0].isWrittenOff } + dinner.wrongWriteOffs
        return Set(closed.flatMap { entered(for: .promise($0)) }.map(\.id))
    }

    func requireKept(_ payments: Set<String>, because reason: String) throws {
        guard let lost = payments.subtracting(entries.values.map(\.id)).first else { return }
        throw Failure("the undo has removed \(lost), although \(reason)")
    }

    /// Checks that what is due is the price less what has been entered, however late or wrong those entries are.
    func checkDues() async throws {
        var due: [String: String] = [:]
        for sale in try await items(dinner.path + "/sales") { due[sale["id"].plain] = sale.cells("due")[0] }
        for promise in try await items(dinner.path + "/commitments") {
            due[promise["id"].plain] = promise["balance"].cells("due")[0]
        }
        func require(_ amount: Int, dueFor id: String) throws {
            if due[id] != "\(max(0, amount))" {
                throw Failure("\(due[id] ?? "nothing") is due for \(id), not \(amount)")
            }
        }
        for (index, order) in charity.orders.enumerated() where !dinner.isCancelling {
            // A refund can lower the price, which Gala learns only when the payments are entered as they happened.
            let truths = charity.payments(for: .order(index))
            let isPriceKnown =
                truths.allSatisfy { charity.payments[$0].refunds.isEmpty }
                || truths.allSatisfy { entries[$0]?.payment == charity.payments[$0] }
            guard isPriceKnown else { continue }
            let arrived = entered(for: .order(index)).map(\.payment.kept).total
            try require(order.price == 0 ? 0 : order.price - arrived, dueFor: dinner.orders[index].id)
        }
        for (index, promise) in charity.promises.enumerated()
        where !promise.isWrittenOff && !dinner.wrongWriteOffs.contains(index) {
            let arrived = entered(for: .promise(index)).map(\.payment).filter { $0.bouncedOn == nil }.map(\.amount)
                .total
            try require(promise.amount - arrived, dueFor: dinner.promises[index].id)
        }
    }
}
