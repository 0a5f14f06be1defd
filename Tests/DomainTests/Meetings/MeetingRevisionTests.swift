import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainMeetings

/// Moving, splitting and correcting meetings.
@Suite struct MeetingRevisionTests {
    private static func split(
        _ id: MeetingID,
        at time: String,
        _ world: MeetingFixture,
        _ edit: (inout MeetingDetails) -> Void
    ) async throws -> MeetingView {
        try await world.meetings.change(
            from: MeetingFixture.local(time),
            of: id,
            seen: world.view(id).version,
            by: world.ada,
            edit
        )
    }

    private static func agenda(on time: String, of id: MeetingID, _ world: MeetingFixture) async throws -> String? {
        try await world.meetings.occurrence(MeetingFixture.local(time), as: .user(world.ada, of: id)).occurrence.agenda
    }

    @Test func datesKeepTheirChangesWhenASeriesMoves() async throws {
        try await MeetingFixture.run { world in
            let id = try await world.create("2027-03-02T18:00", "FREQ=WEEKLY;COUNT=3")
            try await world.invite(["berta"], to: id)
            try await world.change("2027-03-09T18:00", of: id) { $0.isCancelled = true }
            try await world.change("2027-03-16T18:00", of: id) { $0.agenda = "Budget" }
            try await world.answer(.rejected, id, as: world.berta, on: "2027-03-16T18:00")
            try await world.change(id) { $0.start = MeetingFixture.local("2027-03-02T18:30") }
            try await expectEqual(world.starts(of: id), ["03-02T17:30", "03-09T17:30x", "03-16T17:30"])
            try await expectEqual(Self.agenda(on: "2027-03-16T18:30", of: id, world), "Budget")
            try await expectEqual(
                world.attendees(of: id)[0].answer(for: MeetingFixture.local("2027-03-16T18:30")),
                .rejected
            )
            try await world.change(id) { $0.start = MeetingFixture.local("2027-03-03T18:30") }
            try await expectEqual(world.starts(of: id), ["03-03T17:30", "03-10T17:30x", "03-17T17:30"])
            try await expectEqual(Self.agenda(on: "2027-03-17T18:30", of: id, world), "Budget")
        }
    }

    @Test(arguments: ["COUNT=4", "UNTIL=20270324"])
    func aRunningSeriesMovesFromOneDateOn(end: String) async throws {
        try await MeetingFixture.run { world in
            let id = try await world.create("2027-03-02T18:00", "FREQ=WEEKLY;" + end)
            let ids = try await world.invite(["berta", "gus@example.org", "carl"], to: id)
            try await world.meetings.remove(ids[2], from: id, by: world.ada)
            try await world.answer(.accepted, id, as: world.berta)
            try await world.change("2027-03-16T18:00", of: id) { $0.isCancelled = true }
            try await world.change("2027-03-23T18:00", of: id) { $0.agenda = "Budget" }
            try await world.advance(to: "2027-03-03T00:00")
            _ = try await world.facts()
            let past = try await world.refusal {
                try await Self.split(id, at: "2027-03-02T18:00", world) { $0.name = "Late" }
            }
            expectEqual(past, "already-begun")
            let unchanged = try await Self.split(id, at: "2027-03-09T18:00", world) { _ in }
            expectEqual(unchanged.meeting.id, id)

            let view = try await Self.split(id, at: "2027-03-09T18:00", world) {
                $0.start = MeetingFixture.local("2027-03-09T18:30")
            }
            let later = view.meeting
            try await expectEqual(world.view(later.id).version, view.version)
            try await expectEqual(world.starts(of: id), ["03-02T17:00"])
            try await expectEqual(world.starts(of: later.id), ["03-09T17:30", "03-16T17:30x", "03-23T17:30"])
            try await expectEqual(Self.agenda(on: "2027-03-23T18:30", of: later.id, world), "Budget")
            let attendees = try await world.attendees(of: later.id)
            try requireComparison(attendees.map(\.answer), ==, [.accepted, .invited])
            expect(attendees[0].isOutdated(in: later))
            let shortened = MeetingFact.Change.shortened(
                from: MeetingFixture.local("2027-03-09T18:00"),
                isContinued: true
            )
            try await expectEqual(world.facts(), [.invited([ids[0], ids[1]]), shortened])
            try await expectEqual(world.view(id).meeting.next, later.id)
            expectEqual(later.previous, id)
        }
    }

    @Test func aJobBringsTheAttendeesOfALargeSeries() async throws {
        try await MeetingFixture.run { world in
            let id = try await world.create("2027-03-02T18:00", "FREQ=WEEKLY")
            let ids = try await world.invite((1...90).map { "g\($0)@example.org" } + ["berta"], to: id)
            try await world.answer(.accepted, id, as: world.berta)
            let later = try await Self.split(id, at: "2027-03-09T18:00", world) { $0.location = "Hall" }.meeting
            func splitAgain() async throws -> String? {
                try await world.refusal {
                    try await Self.split(later.id, at: "2027-03-16T18:00", world) { $0.location = "Annex" }
                }
            }
            try await expectEqual(splitAgain(), "illegal-transition")
            _ = try await world.facts()
            let attendees = try await world.attendees(of: later.id)
            expectEqual(attendees.map(\.id), ids)
            expect(!attendees.contains { $0.isOutdated(in: later) }, "\(attendees)")
            try await expectNil(splitAgain())
        }
    }

    @Test func restoringTheLastDateReopensASeries() async throws {
        try await MeetingFixture.run { world in
            let id = try await world.create("2027-03-02T18:00", "FREQ=MONTHLY;COUNT=2")
            try await world.advance(to: "2027-03-03T00:00")
            try await world.change("2027-04-02T18:00", of: id) { $0.isCancelled = true }
            try await world.advance(to: "2027-03-03T00:01")
            try await expectEqual(world.view(id).meeting.status, .ended)
            try await expectEqual(
                world.change("2027-04-02T18:00", of: id) { $0.isCancelled = false }.status,
                .scheduled
            )
            for time in ["2027-04-03T00:00", "2027-04-04T00:00"] { try await world.advance(to: time) }
            try await expectEqual(world.view(id).meeting.status, .ended)
        }
    }

    @Test(arguments: [nil, "FREQ=WEEKLY"])
    func aMistypedYearCanBeCorrected(rule: String?) async throws {
        try await MeetingFixture.run { world in
            let id = try await world.create("2026-03-12T10:00", rule)
            for (year, now) in [(2027, "2027-03-01T00:05"), (2025, "2027-03-08T00:00"), (2027, "2027-03-08T00:05")] {
                try await world.advance(to: now)
                try await expectEqual(
                    world.change(id) { $0.start = MeetingFixture.local("\(year)-03-12T10:00") }.status,
                    .scheduled
                )
            }
            try await world.advance(to: "2027-03-13T00:00")
            let held = try await world.refusal {
                try await world.change(id) { $0.start = MeetingFixture.local("2028-03-12T10:00") }
            }
            expectEqual(held, rule == nil ? "illegal-transition" : "already-begun")
        }
    }

    @Test func eachOccurrenceThatWasHeldAsksForFeedbackOnce() async throws {
        try await MeetingFixture.run { world in
            let id = try await world.create("2027-02-28T10:00", "FREQ=DAILY") { $0.reminderMinutes = nil }
            try await world.change("2027-03-02T10:00", of: id) { $0.isCancelled = true }
            _ = try await world.facts()
            for time in ["01T09:59", "01T10:00", "01T11:00", "02T11:00", "03T11:00"] {
                try await world.advance(to: "2027-03-" + time)
            }
            try await expectEqual(
                world.facts(),
                ["01", "03"].map { .feedbackDue(occurrence: MeetingFixture.local("2027-03-\($0)T10:00")) }
            )
        }
    }

    /// Rewriting the stored zone has the effect of new rules: the same local time is an hour earlier or later.
    @Test func newZoneRulesNeitherSkipNorRepeatAReminder() async throws {
        try await MeetingFixture.run { world in
            let id = try await world.create("2027-03-09T10:00") { $0.reminderMinutes = 15 }
            func useRules(of zone: String) async throws {
                var meeting = try await world.view(id).meeting
                meeting.timeZone = zone
                world.model.damage(MeetingKeys.meeting(id).bytes, .bytes(meeting.encoded))
            }
            try await useRules(of: "Europe/Athens")
            for time in ["06:45", "07:45"] { try await world.advance(to: "2027-03-09T" + time) }
            try await expectEqual(world.facts(), [.reminder(occurrence: MeetingFixture.local("2027-03-09T10:00"))])
            try await useRules(of: "Europe/Berlin")
            try await world.change(id) { $0.reminderMinutes = 20 }
            try await world.advance(to: "2027-03-09T08:50")
            try await expectEqual(world.facts(), [])
        }
    }

    @Test func aMeetingThatNewZoneRulesMakeEarlierEndsOnTime() async throws {
        try await MeetingFixture.run { world in
            let id = try await world.create("2027-03-09T10:00") {
                $0.reminderMinutes = nil
                $0.durationMinutes = 60
            }
            var meeting = try await world.view(id).meeting
            meeting.timeZone = "Europe/Athens"
            world.model.damage(MeetingKeys.meeting(id).bytes, .bytes(meeting.encoded))
            for time in ["08:00", "09:00"] { try await world.advance(to: "2027-03-09T" + time) }
            try await expectEqual(world.facts(), [.feedbackDue(occurrence: MeetingFixture.local("2027-03-09T10:00"))])
        }
    }
}
