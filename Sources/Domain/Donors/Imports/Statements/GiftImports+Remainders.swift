internal import DomainCalendar
package import DomainCore
internal import KVStore

/// The differences between the statements and the books, each list oldest first.
package struct BankRemainders: Sendable {
    package fileprivate(set) var lines: [LineDecision] = []
    /// The movements on covered days that no line explains.
    package fileprivate(set) var movements: [BankEntry] = []
    /// The decided lines whose money has since been removed from the books, or reduced.
    package fileprivate(set) var outdated: [LineDecision] = []
    package fileprivate(set) var gaps: [StatementGap] = []
    /// The statements with unreadable rows, unless another one has brought all of their days without an error.
    package fileprivate(set) var unreadable: [GiftImport] = []
}

extension GiftImports {
    /// The most lines of one kind, decided or undecided, that a page reads.
    static let maxComparedLines = 20_000
    /// Without a period, the remainders go back this far from the latest line.
    private static let maxRemainingDays = 731

    /// Compares the statements with the books.
    ///
    /// - Parameter period: Nil for the days from the first statement to the last. If it begins in 1970, no statement
    ///   is expected before the first one, except in the period's last month.
    package func remainders(
        of organization: OrganizationID,
        days period: ClosedRange<CalendarDate>? = nil,
        for user: UserID
    ) async throws -> BankRemainders {
        let snapshot = try await context.snapshot(for: user, of: organization)
        let statements = try await snapshot.statements(of: organization)
        var result = BankRemainders()
        if statements.isEmpty { return result }
        result.lines = try await snapshot.all(LineDecision.openByDay, under: DecisionKeys.open(of: organization))
            .collect(limit: Self.maxComparedLines) { period?.contains($0.record.date) ?? true }.items.map(\.record)
        guard let all = statements.days, period?.lowerBound.daysSince1970 ?? 0 >= 0 else { return result }
        let days = Self.comparedDays(of: period, statementDays: all)
        let decided = try await snapshot.lines(on: [days], limit: Self.maxComparedLines, of: organization).reversed()
            .filter { !$0.parts.isEmpty && !$0.appearances.isEmpty }
        let book = try await BankBook(
            of: organization,
            near: [days.lowerBound, days.upperBound],
            amounts: decided.map(\.money.amount),
            snapshot,
            context
        )
        result.outdated = decided.filter { line in
            book.covered[line.id, default: 0] + line.parts.filter { $0.action == .ignore }.amount != line.money.amount
        }
        let read = statements.filter { $0.status == .done && $0.statementDays != nil }
        for (_, group) in Dictionary(grouping: read, by: \.currency.code).sorted(by: { $0.key < $1.key }) {
            // Without a period, nothing is expected before a currency's first statement or after its last.
            guard let expected = period == nil ? group.days : days, expected.overlaps(days) else { continue }
            result.add(group, on: expected.clamped(to: days), try await StatementCoverage(group, snapshot), book)
        }
        result.movements.sort { $0.date < $1.date }
        return result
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
    /// Adds what the statements of one currency leave open on some days.
    fileprivate mutating func add(
        _ statements: [GiftImport],
        on days: ClosedRange<CalendarDate>,
        _ coverage: StatementCoverage,
        _ book: BankBook
    ) {
        let unexplained = book.unexplained.filter { $0.money.currency == coverage.currency && days.contains($0.date) }
        movements += unexplained.filter { coverage.contains($0.date) }
        for var gap in coverage.gaps(in: days) {
            gap.movementCount = unexplained.count { gap.days.contains($0.date) }
            gaps.append(gap)
        }
        let complete = statements.filter { $0.preview.errorCount == 0 }.compactMap(\.statementDays)
        unreadable += statements.reversed().filter { statement in
            guard statement.preview.errorCount > 0, let span = statement.statementDays else { return false }
            return span.overlaps(days) && !complete.contains { span.clamped(to: $0) == span }
        }
    }
}
