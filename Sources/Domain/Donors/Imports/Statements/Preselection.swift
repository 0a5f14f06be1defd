internal import DomainCore

/// Preselects a decision only if nothing else is likely. A day never chooses between two options.
struct Preselection {
    /// Outside the statements' days, a more distant movement probably has its line in a statement that is missing.
    private static let maxDaysOutside = 14
    /// A movement that is older than all statements by more than this raises no doubt.
    private static let maxDaysOfDoubt = 31

    /// From the first to the last line of all statements.
    let days: ClosedRange<CalendarDate>?
    /// The days of these rows, if other pages have more. A movement outside them may belong to one of those.
    var pageDays: ClosedRange<CalendarDate>?

    func apply(to rows: inout [StatementRow]) {
        let likely = rows.map(likelyOptions)
        let wanted = Dictionary(likely.joined().flatMap(\.entries).map { ($0.key, 1) }, uniquingKeysWith: +)
        let chosen = zip(rows, likely).map { row, options -> LineOption? in
            guard options.count == 1, options[0].entries.allSatisfy({ wanted[$0.key] == 1 }) else { return nil }
            return options[0].evidence == .name && row.hasNamesakes ? nil : options[0]
        }
        let taken = Set(chosen.flatMap { $0?.entries ?? [] }.map(\.key))
        for (index, row) in rows.enumerated() where row.line.text?.isSubstitute == false && !row.resemblesDecidedLine {
            let doubts = row.options.filter { raisesDoubt($0) && taken.isDisjoint(with: $0.entries.map(\.key)) }
            if let option = chosen[index] {
                let booksMoney = option.entries.contains { $0.action != .match }
                if booksMoney, doubts.contains(where: { $0.action == .match && $0.fits }) { continue }
                rows[index].preselection = LineAnswer(options: [option.id])
                rows[index].reason = option.evidence == .name ? .name : .reference
            } else if let rest = row.remembered, doubts.isEmpty {
                rows[index].preselection = LineAnswer(rest: rest, remembers: true)
                rows[index].reason = .payer
            }
        }
    }

    private func likelyOptions(of row: StatementRow) -> [LineOption] {
        let all = row.options.filter { option in
            guard option.fits, option.evidence <= .name else { return false }
            return option.entries.filter { $0.action == .match }.allSatisfy {
                if let pageDays { return pageDays.contains($0.date) }
                return days?.contains($0.date) == true || $0.distance(to: row.line) <= Self.maxDaysOutside
            }
        }
        let quoted = all.filter { $0.evidence == .reference }
        return quoted.isEmpty ? all : quoted
    }

    private func raisesDoubt(_ option: LineOption) -> Bool {
        switch option.action {
        case .match:
            let isOld =
                days.map { option.entries[0].date < $0.lowerBound } == true && option.distance > Self.maxDaysOfDoubt
            return !isOld && (option.fits || option.evidence < .nothing)
        case .pay: return option.evidence < .nothing || option.fits && option.entries[0].item.id.kind == .invoice
        case .deposit, .bounce, .refund: return option.fits && option.evidence < .nothing
        }
    }
}
