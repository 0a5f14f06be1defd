import DomainCalendar
package import DomainCore
import DomainDonors
import KVStore

/// The differences between the statements and the books. Lines and movements are listed oldest first, and gaps and
/// unreadable statements by currency and account.
package struct BankRemainders: Sendable {
    /// The undecided lines.
    package fileprivate(set) var lines: [LineDecision] = []
    /// The movements on covered days that no line explains.
    package fileprivate(set) var movements: [BankEntry] = []
    /// The decided lines whose money has since been removed from the books, or reduced.
    package fileprivate(set) var outdated: [LineDecision] = []
    /// The outgoing lines that were left out, although they may refund a payment that was made under another name.
    /// Empty unless a period is compared.
    package fileprivate(set) var possibleRefunds: [LineDecision] = []
    package fileprivate(set) var gaps: [StatementGap] = []
    /// The statements with unreadable rows, unless another statement without errors covers all of their days.
    package fileprivate(set) var unreadable: [GiftImport] = []
}

extension GiftImports {
    /// If the statements have more lines, only the ends of each file are read to infer its account.
    private static let maxLinesForAccounts = 20_000
    /// Without a period, the remainders go back this far from the latest line.
    private static let maxRemainingDays = 731
    /// An account that has had no statement for this long is no longer expected to have one, if another account
    /// in its currency has a more recent statement.
    private static let maxDaysWithoutStatement = 366

    /// Compares the statements with the books. Requires a manager.
    ///
    /// - Parameters:
    ///   - period: The days to compare, or nil for the days from the first statement to the last, but at most the last
    ///     two years. If the period begins in 1970, no statement is expected before the first statement, except in the
    ///     period's last month.
    ///   - lastClosing: The time at which the days before the period were closed. The possible refunds go back to the
    ///     earliest line that has been decided since, and to the earliest payment that has been recorded since, because
    ///     that closing could not list them.
    package func remainders(
        of organization: OrganizationID,
        days period: ClosedRange<CalendarDate>? = nil,
        lastClosing: Instant? = nil,
        for user: UserID
    ) async throws -> BankRemainders {
        let snapshot = try await context.snapshot(for: user, of: organization)
        let statements = try await snapshot.statements(of: organization)
        let reader = BankReader(of: organization, in: snapshot, context)
        return try await remainders(of: statements, days: period, lastClosing: lastClosing, reader)
    }

    func remainders(
        of statements: [GiftImport],
        days period: ClosedRange<CalendarDate>?,
        lastClosing: Instant?,
        _ reader: BankReader
    ) async throws -> BankRemainders {
        let organization = reader.organization
        let snapshot = reader.snapshot
        var result = BankRemainders()
        if statements.isEmpty { return result }
        let undecided = try await snapshot.all(LineDecision.openByDay, under: DecisionKeys.open(of: organization))
            .collect().map(\.record)
        result.lines = undecided.filter { period?.contains($0.date) ?? true }
        guard let all = statements.days, period?.lowerBound.daysSince1970 ?? 0 >= 0 else { return result }
        let days = Self.comparedDays(of: period, statementDays: all)
        var firstDay = days.lowerBound
        if let lastClosing {
            let closed = CalendarDate(daysSince1970: 0)...firstDay
            let decided = try await snapshot.firstDay(in: closed, decidedSince: lastClosing, of: organization)
            let recorded = try await context.bankKeeper?.firstDayOfLatePayments(
                bookedOn: firstDay,
                of: organization,
                in: snapshot
            )
            firstDay = min(decided ?? firstDay, recorded ?? firstDay)
        }
        let readDays = firstDay...days.upperBound
        let decided = try await snapshot.lines(on: readDays, of: organization).reversed()
            .filter { !$0.parts.isEmpty && !$0.appearances.isEmpty }
        let book = try await BankBook(near: [firstDay, days.upperBound], amounts: decided.map(\.money.amount), reader)
        result.outdated = decided.filter { line in
            book.covered[line.id, default: 0] + line.parts.filter { $0.action == .ignore }.amount != line.money.amount
        }
        if period != nil {
            result.possibleRefunds = RefundableMoney(book, undecided: undecided).possibleRefunds(among: decided)
        }
        let read = statements.filter { $0.status == .done && $0.statementDays != nil }
        for (_, group) in Dictionary(grouping: read, by: \.currency.code).sorted(by: { $0.key < $1.key }) {
            let near = Self.statements(group, near: days)
            let accounts = try await AccountStatements.accounts(of: near, maxLines: Self.maxLinesForAccounts, snapshot)
            result.add(accounts, on: days, isWholePeriod: period != nil, book)
        }
        result.movements.sort { $0.date < $1.date }
        return result
    }

    /// Returns the statements that are near enough to some days to reveal an account or a gap, or all if none is near.
    private static func statements(_ all: [GiftImport], near days: ClosedRange<CalendarDate>) -> [GiftImport] {
        let near = all.filter { statement in
            guard let span = statement.statementDays else { return false }
            return days.lowerBound.daysSince1970 - span.upperBound.daysSince1970 <= maxDaysWithoutStatement
                && span.lowerBound.daysSince1970 - days.upperBound.daysSince1970 <= maxDaysWithoutStatement
        }
        return near.isEmpty ? all : near
    }

    private static func comparedDays(
        of period: ClosedRange<CalendarDate>?,
        statementDays all: ClosedRange<CalendarDate>
    ) -> ClosedRange<CalendarDate> {
        guard let period else {
            return max(all.lowerBound, all.upperBound.adding(days: -maxRemainingDays))...all.upperBound
        }
        guard period.lowerBound.daysSince1970 == 0 else { return period }
        return min(all.lowerBound, period.upperBound.start(of: .month))...period.upperBound
    }
}

extension BankRemainders {
    /// Adds the unexplained movements, the gaps and the unreadable statements of the accounts in one currency.
    ///
    /// - Parameter isWholePeriod: Whether statements are also expected before the first one and after the last.
    fileprivate mutating func add(
        _ accounts: [AccountStatements],
        on days: ClosedRange<CalendarDate>,
        isWholePeriod: Bool,
        _ book: BankBook
    ) {
        let currency = accounts[0].statements[0].currency
        let unexplained = book.unexplained.filter { $0.money.currency == currency && days.contains($0.date) }
        let coverages = accounts.map(StatementCoverage.init)
        movements += unexplained.filter { movement in coverages.contains { $0.contains(movement.date) } }
        for (index, account) in accounts.enumerated() {
            // A further account may have been opened with its first line, and an emptied one may have been closed.
            let endsEarly = accounts.contains { $0.days.upperBound > account.days.upperBound }
            let isClosed = endsEarly && account.isEmptied
            let first = isWholePeriod && index == 0 ? days.lowerBound : max(days.lowerBound, account.days.lowerBound)
            let last = isWholePeriod && !isClosed ? days.upperBound : min(days.upperBound, account.days.upperBound)
            guard first <= last else { continue }
            for var gap in coverages[index].gaps(in: first...last) {
                gap.movementCount = unexplained.count { gap.days.contains($0.date) }
                gap.accountCount = accounts.count
                if endsEarly, gap.days.lowerBound > account.days.upperBound { gap.quietSince = account.days.upperBound }
                gaps.append(gap)
            }
            addUnreadable(of: account.statements, on: days)
        }
    }

    private mutating func addUnreadable(of statements: [GiftImport], on days: ClosedRange<CalendarDate>) {
        let complete = statements.filter { $0.preview.errorCount == 0 }.compactMap(\.statementDays)
        unreadable += statements.filter { statement in
            guard statement.preview.errorCount > 0, let span = statement.statementDays else { return false }
            return span.overlaps(days) && !complete.contains { span.clamped(to: $0) == span }
        }
    }
}
