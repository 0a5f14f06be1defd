import Domain
import Raft
import TestAssertions
import Testing

@Suite struct SupportHoursTests {
    private static func due(_ hours: SettingValue, from start: String, minutes: UInt64) throws -> String {
        let hours = try require(SupportHours(hours))
        let start = try require(Instant(rfc3339: start))
        let due = hours.instant(after: minutes * 60_000, from: start)
        expectEqual(hours.workingTime(from: start, to: due), minutes * 60_000)
        return String(due.description.prefix(16))
    }

    @Test func timeOutsideTheHoursDoesNotCount() throws {
        // From Friday afternoon.
        try expectEqual(Self.due([:], from: "2027-03-26T16:30:00Z", minutes: 30), "2027-03-26T17:00")
        try expectEqual(Self.due([:], from: "2027-03-26T16:30:00Z", minutes: 60), "2027-03-29T09:30")
        try expectEqual(Self.due(["days": "su-th"], from: "2027-03-26T16:30:00Z", minutes: 60), "2027-03-28T10:00")
        try expectEqual(Self.due(["days": "TU, TH"], from: "2027-03-26T16:30:00Z", minutes: 540), "2027-04-01T10:00")
    }

    @Test func hoursAreLocalAcrossAChangeOfTheClocks() throws {
        let berlin: SettingValue = ["timeZone": "Europe/Berlin"]
        try expectEqual(Self.due(berlin, from: "2027-03-26T15:30:00Z", minutes: 60), "2027-03-29T07:30")
        // 28 March has 23 hours there.
        let always: SettingValue = ["timeZone": "Europe/Berlin", "days": "MO-SU", "from": "0:00", "to": "24:00"]
        try expectEqual(Self.due(always, from: "2027-03-27T12:00:00Z", minutes: 2_880), "2027-03-29T12:00")
    }

    @Test func invalidSettingsAreRefused() {
        let hours: [SettingValue] = [
            "9-5", ["zone": "UTC"], ["timeZone": "Mars"], ["days": ""], ["days": "MO-"], ["days": "MO-WE-FR"],
            ["from": "17:00"], ["to": "24:01"], ["from": "-1:00"], ["to": 17],
        ]
        for value in hours { expectNil(SupportHours(value), "\(value)") }
        let targets: [SettingValue] = [5, ["soon": [1, 2]], ["low": [1]], ["low": [0, 1]], ["low": [1, "2"]]]
        for value in targets { expectNil(SupportTargets(value), "\(value)") }
        expectEqual(SupportTargets(["low": [1, 2]])?[.urgent], SupportTargets.standard[.urgent])
    }

    @Test func anyAcceptedHoursSurviveEncoding() {
        var random = SeededGenerator(seed: 1)
        let pieces = ["MO", "su", "FR", "-", ",", " ", ":", "0", "09", "24", "30", "٣", "+"]
        var accepted = 0
        for round in 0..<3_000 {
            let text = (0...random.next() % 4).map { _ in pieces[Int(random.next() % UInt64(pieces.count))] }.joined()
            guard let hours = SupportHours(.object([.init(["days", "from", "to"][round % 3], .text(text))])) else {
                continue
            }
            accepted += 1
            expectEqual(SupportHours(hours.encoded), hours)
        }
        expectComparison(accepted, >, 20)
    }
}
