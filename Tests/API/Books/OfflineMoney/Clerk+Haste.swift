import Domain

@testable import APITestSupport

/// A clerk who accepts every preselection unread, and corrects nothing afterwards.
extension Clerk {
    func runHastily() async throws {
        try await begin()
        try await addNamesake()
        // A careful colleague has had some payers remembered.
        try await perform([.gift, .otherMoney])
        try await reconcile(charity.statement.indices)
        try await perform([
            .gift, .orderPayment, .promisePayment, .deposit, .bounce, .refund, .otherMoney, .entry, .secondEntry,
            .closing,
        ])
        charity.payBankCharge(on: today)
        var table = try await upload(charity.statement.indices)
        try await acceptPreselections(of: &table)
        try await compareRemainders(of: table)
        // The clerk does not know which of these the table has booked.
        for (index, payment) in charity.payments.enumerated() where entries[index] == nil {
            if case .gift = payment.purpose, dice.oneIn(2) { _ = try await record(payment) }
        }
        try await table.reload()
        try await acceptPreselections(of: &table)
        try await compareRemainders(of: table)
    }

    func acceptPreselections(of table: inout BankTable) async throws {
        try await reopenOutdatedLines(of: &table)
        while table.rows.contains(where: { !$0.decision.isEmpty }) {
            log += table.rows.map { "\($0.day) \($0.text) \($0.amount): \($0.decisionText)" }
            try await table.confirm()
            guard table.page.status == 200 else {
                throw Failure("a preselection is refused: \(table.page.text.prefix(1_200))")
            }
        }
    }

    /// The books differ from the true bank by exactly what the page shows, and the refunds that the month end lists.
    private func compareRemainders(of table: BankTable) async throws {
        let lines = try await openLines()
        let undecided = table.rows.filter { row in lines[row.id].map { charity.statement[$0].subject } != .other }.map(
            \.amount
        )
        let unexplained = table.unexplained.map(\.amount).map { (amount: String) -> Int in
            (Int(amount.filter(\.isNumber)) ?? 0) * (amount.contains { "-−".contains($0) } ? -1 : 1)
        }
        let accounts = try await get("/books?from=\(firstDay)&to=\(today)").json["accounts"].elements
        let booked = accounts.first { $0["account"].string == "bank" }?["closing"].int ?? 0
        let truth = charity.journal.values.map { $0["bank"] ?? 0 }.total
        let listed = try await remainders(through: today).possibleRefunds.map { charity.statement[try line(of: $0)] }
        let refunds = listed.filter { if case .refund = $0.subject { true } else { false } }.map(\.amount)
        let explained = booked + undecided.total + refunds.total - unexplained.total
        compare("bank with its remainders", [[explained]], [[truth]])
        // Only a transfer to a name can be taken for a refund.
        let needless = listed.filter { $0.amount > 0 || $0.name == "Account charge" }
        compare("needless warnings of refunds", needless.map { ["\($0.day)", $0.name] }, [])
    }
}
