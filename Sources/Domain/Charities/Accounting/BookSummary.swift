package import DomainCore

/// The trial balance of a period. Debits are positive.
package struct BookSummary: Sendable {
    package struct Account: Hashable, Sendable {
        package let account: BookAccount
        package let currency: Currency
        package let code: String?
        /// The opening balance, which is zero unless the account is carried forward. Not all assets are: see
        /// ``BookAccount/isCarried``.
        package var opening: Int64 = 0
        package var debits: Int64 = 0
        package var credits: Int64 = 0
        /// The change by each kind of line.
        package var movements: [BookLine.Kind: Int64] = [:]
        /// The part of ``movements`` that reverses gifts, tickets or deposits: bounces, and corrections of closed
        /// months.
        package var reversals: [BookLine.Kind: Int64] = [:]
        /// The change by each cause. The key is nil for lines without one, such as the gateway's account fees.
        package var byCause: [EventID?: Int64] = [:]
        /// The part of the closing balance of ``BookAccount/refunds`` that is for tickets.
        package var ticketRefunds: Int64 = 0

        package var closing: Int64 { opening + debits - credits }
    }

    package let period: BookPeriod
    /// The accounts, sorted by currency and then by account. Accounts without a balance or a line are omitted.
    package private(set) var accounts: [Account] = []
    /// The number of entries. It is at least the number of lines, because several entries can form one line.
    package private(set) var entryCount = 0
    package private(set) var events: Set<EventID> = []
    /// The sum of all absolute amounts. While it fits into an Int64, no other sum overflows.
    private var turnover: Int128 = 0

    /// - Throws: `balance-limit`, or a store error.
    package init(of period: BookPeriod) async throws {
        self.period = period
        for balance in period.base?.balances ?? [] {
            change(balance.account, balance.money.currency, by: Int128(balance.money.amount)) { $0.opening += $1 }
        }
        let (earlier, own) = try await period.totals()
        for (key, sum) in earlier.sums {
            for (account, amount) in [(key.asset, sum.amount), (key.kind.account, -sum.amount)] where account.isCarried
            {
                change(account, key.currency, by: amount) { $0.opening += $1 }
            }
        }
        for (key, sum) in own.sums { add(sum, at: key) }
        guard turnover <= Int64.max else {
            throw DomainError(.conflict, "balance-limit", "The sums of this period are too large.")
        }
        accounts.removeAll { $0.opening == 0 && $0.movements.isEmpty }
        accounts.sort { ($0.currency, $0.account.rawValue) < ($1.currency, $1.account.rawValue) }
    }

    package var carried: [Account] { accounts.filter(\.account.isCarried) }

    private mutating func add(_ sum: BookTotals.Sum, at key: BookTotals.Key) {
        let isReversal = key.isReversal && period.separatesReversals
        entryCount += Int(sum.count)
        if let event = key.event { events.insert(event) }
        for (account, amount) in [(key.asset, sum.amount), (key.kind.account, -sum.amount)] {
            change(account, key.currency, by: amount) { account, amount in
                if amount > 0 { account.debits += amount } else { account.credits -= amount }
                account.movements[key.kind, default: 0] += amount
                if isReversal { account.reversals[key.kind, default: 0] += amount }
                account.byCause[key.event, default: 0] += amount
                if key.isTicketRefund, account.account == .refunds { account.ticketRefunds += amount }
            }
        }
    }

    private mutating func change(
        _ account: BookAccount,
        _ currency: Currency,
        by amount: Int128,
        _ body: (inout Account, Int64) -> Void
    ) {
        turnover += abs(amount)
        guard turnover <= Int64.max else { return }
        let index = accounts.firstIndex { $0.account == account && $0.currency == currency } ?? accounts.count
        if index == accounts.count {
            let code = period.code(of: account, on: period.days.upperBound)
            accounts.append(Account(account: account, currency: currency, code: code))
        }
        body(&accounts[index], Int64(amount))
    }
}
