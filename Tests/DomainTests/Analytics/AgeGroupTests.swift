import Domain
import TestAssertions
import Testing

@Suite struct AgeGroupTests {
    private struct Shown: Equatable {
        let group: String
        let people: Int
    }

    private func published(_ counts: [AgeGroup: Int], minimum: Int = 10) -> [Shown] {
        AgeGroup.publish(counts, minimum: minimum).map { Shown(group: $0.group.rawValue, people: $0.people) }
    }

    @Test func aGroupBeginsOnTheBirthday() throws {
        let today = try require(CalendarDate("2027-02-28"))
        let groups: [(String, AgeGroup)] = [
            ("2009-03-01", .minors), ("2009-02-28", .from18), ("1997-03-01", .from18), ("1997-02-28", .from30),
            ("1982-03-01", .from30), ("1982-02-28", .from45), ("1967-03-01", .from45), ("1967-02-28", .from60),
        ]
        for (born, group) in groups { expectEqual(AgeGroup(born: CalendarDate(born), on: today), group, "\(born)") }
        expectEqual(AgeGroup(born: nil, on: today), .unknown)
    }

    @Test func smallGroupsAreCombinedAndAllNumbersRoundedDown() {
        expectEqual(
            published([.from18: 24, .from30: 10]),
            [Shown(group: "18-29", people: 20), Shown(group: "30-44", people: 10)]
        )
        expectEqual(
            published([.minors: 6, .from18: 24, .unknown: 5]),
            [Shown(group: "18-29", people: 20), Shown(group: "other", people: 10)]
        )
        expectEqual(
            published([.minors: 1, .from18: 24, .from30: 12, .from60: 31]),
            [Shown(group: "18-29", people: 20), Shown(group: "60+", people: 30), Shown(group: "other", people: 10)]
        )
        expectEqual(published([.minors: 1, .from18: 24]), [Shown(group: "other", people: 25)])
        expectEqual(published([.from18: 9]), [Shown(group: "other", people: 5)])
        expectEqual(published([.from18: 4]), [])
        expectEqual(published([:]), [])
        expectEqual(published([.from18: 9], minimum: 5), [Shown(group: "18-29", people: 5)])
    }

    @Test func subtractingTheShownGroupsRevealsNoSmallOne() {
        let sizes = [0, 1, 4, 9, 10, 17]
        for number in 0..<(6 * 6 * 6 * 6) {
            let counts: [AgeGroup: Int] = [
                .minors: sizes[number % 6], .from18: sizes[number / 6 % 6], .from60: sizes[number / 36 % 6],
                .unknown: sizes[number / 216],
            ]
            let shown = AgeGroup.publish(counts, minimum: 10).filter { $0.group != .other }.map {
                counts[$0.group] ?? 0
            }
            let hidden = counts.values.reduce(0, +) - shown.reduce(0, +)
            expectAll(shown, "\(counts)") { $0 >= 10 }
            expect(shown.isEmpty || hidden == 0 || hidden >= 10, "\(counts)")
        }
    }
}
