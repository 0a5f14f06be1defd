package import DomainCore

/// A range of ages in an event's analytics.
package enum AgeGroup: String, CaseIterable, Sendable {
    case minors = "0-17"
    case from18 = "18-29"
    case from30 = "30-44"
    case from45 = "45-59"
    case from60 = "60+"
    case unknown
    /// The groups that are too small to show.
    case other

    package init(born: CalendarDate?, on today: CalendarDate) {
        guard let born else {
            self = .unknown
            return
        }
        let age = today.year - born.year - ((today.month, today.day) < (born.month, born.day) ? 1 : 0)
        self =
            switch age {
            case ..<18: .minors
            case ..<30: .from18
            case ..<45: .from30
            case ..<60: .from45
            default: .from60
            }
    }

    /// A number that organizers may see.
    package struct Count: Hashable, Sendable {
        package let group: AgeGroup
        package let people: Int
    }

    private static let rounding = 5

    /// Hides the groups that could identify a person, and rounds the numbers down to a multiple of 5, so that most
    /// newcomers do not change them.
    ///
    /// `other` has at least `minimum` people too, unless it has everybody. Otherwise a small group would only have
    /// another name.
    package static func publish(_ counts: [AgeGroup: Int], minimum: Int) -> [Count] {
        var groups = allCases.map { Count(group: $0, people: counts[$0] ?? 0) }.filter { $0.people > 0 }
        var other = 0
        while let smallest = groups.min(by: { $0.people < $1.people }),
            smallest.people < minimum || (other > 0 && other < minimum)
        {
            other += smallest.people
            groups.removeAll { $0.group == smallest.group }
        }
        return (groups + [Count(group: .other, people: other)])
            .map { Count(group: $0.group, people: $0.people / rounding * rounding) }.filter { $0.people > 0 }
    }
}
