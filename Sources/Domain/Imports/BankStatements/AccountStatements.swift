import DomainCalendar
import DomainCore
import KVStore

/// The statements of one bank account. Most files do not name their account, so the account is inferred from the lines.
///
/// Files that share lines, or whose balances join, belong to one account. Two such series that run side by side belong
/// to two accounts, and so do two series that name different accounts. Any other series continues an account after a
/// gap.
///
///     current account   September ── October ── November
///     savings account   September ┄┄┄┄ gap ┄┄┄┄ November
struct AccountStatements {
    /// In the order of their first days.
    private let files: [StatementFile]
    let days: ClosedRange<CalendarDate>

    var statements: [GiftImport] { files.map(\.statement) }
    var lines: [LineDecision] { files.flatMap(\.lines) }
    /// Whether the account's last day ends with a balance of zero.
    var isEmptied: Bool { files.contains { $0.days.upperBound == days.upperBound && $0.endsWithZero } }

    /// The hashes of the account's numbers, as far as its files name them.
    private var numbers: Set<UInt64> { Set(files.compactMap(\.statement.preview.forecast?.account)) }

    /// - Parameter files: At least one.
    private init(_ files: [StatementFile]) {
        let sorted = files.sorted { $0.days.lowerBound < $1.days.lowerBound }
        let lastDay = sorted.map(\.days.upperBound).reduce(sorted[0].days.upperBound, max)
        self.files = sorted
        days = sorted[0].days.lowerBound...lastDay
    }

    /// Divides the statements of one currency among their accounts. The accounts are ordered by their first days.
    ///
    /// - Parameter maxLines: If the files have more lines in all, only the beginning and the end of each is read.
    static func accounts(
        of statements: [GiftImport],
        maxLines: Int,
        _ snapshot: Snapshot
    ) async throws -> [AccountStatements] {
        let lines = try await snapshot.lines(in: statements, limit: maxLines)
        var series: [AccountStatements] = []
        for file in zip(statements, lines).compactMap({ StatementFile($0, lines: $1) }) {
            let firstLinked = series.partition { $0.files.contains(where: file.isLinked) }
            series[firstLinked...] = [AccountStatements(series[firstLinked...].flatMap(\.files) + [file])]
        }
        var accounts: [AccountStatements] = []
        for next in series.sorted(by: { $0.days.lowerBound < $1.days.lowerBound }) {
            let named = accounts.firstIndex { !$0.numbers.isDisjoint(with: next.numbers) }
            let inferred = accounts.firstIndex { ($0.numbers.isEmpty || next.numbers.isEmpty) && !$0.runsBeside(next) }
            if let index = named ?? inferred {
                accounts[index] = AccountStatements(accounts[index].files + next.files)
            } else {
                accounts.append(next)
            }
        }
        return accounts
    }

    /// Returns whether two series overlap for so long that they must be two accounts. Consecutive files of one account
    /// may overlap by a few days if one of them uses value dates.
    private func runsBeside(_ other: AccountStatements) -> Bool {
        [self, other].allSatisfy { $0.files.contains { !$0.lines.isEmpty } }
            && days.lowerBound.adding(days: MoneyMatcher.maxDays) < other.days.upperBound
            && other.days.lowerBound.adding(days: MoneyMatcher.maxDays) < days.upperBound
    }
}

private struct StatementFile {
    let statement: GiftImport
    let days: ClosedRange<CalendarDate>
    let lines: [LineDecision]
    private let closingBalances: Set<Int64>
    private let openingBalances: Set<Int64>

    init?(_ statement: GiftImport, lines: [LineDecision]) {
        guard let days = statement.statementDays else { return nil }
        self.statement = statement
        self.days = days
        self.lines = lines
        closingBalances = lines.balances(after: days.upperBound)
        openingBalances = lines.balances(before: days.lowerBound)
    }

    /// Whether more lines of the last day lead to a balance of zero than start from it.
    var endsWithZero: Bool {
        let last = lines.filter { $0.date == days.upperBound }
        return last.count { $0.balances.contains(0) } > last.count { $0.balances.contains($0.money.amount) }
    }

    func isLinked(to other: StatementFile) -> Bool {
        precedes(other) || other.precedes(self) || sharesLines(with: other)
    }

    private func precedes(_ other: StatementFile) -> Bool {
        days.upperBound <= other.days.lowerBound && !closingBalances.isDisjoint(with: other.openingBalances)
    }

    private func sharesLines(with other: StatementFile) -> Bool {
        guard days.overlaps(other.days) else { return false }
        let own = lines.filter { other.days.contains($0.date) }
        let others = other.lines.filter { days.contains($0.date) }
        if !Set(own.flatMap(\.balances)).isDisjoint(with: others.flatMap(\.balances)) { return true }
        return other.hasMost(of: own) || hasMost(of: others)
    }

    /// Returns whether the file has most of some lines. One equal line among several is not enough, because two
    /// accounts may pay the same charge on the same day.
    private func hasMost(of wanted: [LineDecision]) -> Bool {
        let byMoney = Dictionary(grouping: lines, by: \.money)
        let found = wanted.count { line in
            // The line may be in a part of this file that has not been read.
            if line.appearances.contains(where: { $0.upload == statement.id }) { return true }
            return byMoney[line.money, default: []].contains { own in
                (own.balances.isEmpty || line.balances.isEmpty)
                    && abs(own.date.daysSince1970 - line.date.daysSince1970) <= MoneyMatcher.maxDays
            }
        }
        return 2 * found > wanted.count
    }
}

/// The possible balances at the ends of a day. Banks list a day's lines in either order, so any line may be the first
/// or the last.
extension [LineDecision] {
    func balances(after day: CalendarDate) -> Set<Int64> { Set(filter { $0.date == day }.flatMap(\.balances)) }

    func balances(before day: CalendarDate) -> Set<Int64> {
        Set(filter { $0.date == day }.flatMap { line in line.balances.map { $0 &- line.money.amount } })
    }
}
