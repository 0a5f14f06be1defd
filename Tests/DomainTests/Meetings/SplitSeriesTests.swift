import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainMeetings

/// Requests that treat the parts of a split series as one.
@Suite struct SplitSeriesTests {
    /// Returns three parts of two Tuesdays each, from 6 April. The middle part is split off last.
    private func parts(in world: MeetingFixture) async throws -> [MeetingID] {
        let first = try await world.create("2027-04-06T18:00", "FREQ=WEEKLY;COUNT=6")
        try await world.invite(["berta"], to: first)
        let last = try await world.split(first, at: "2027-05-04T18:00") { $0.location = "Annex" }
        return [first, try await world.split(first, at: "2027-04-20T18:00") { $0.location = "Hall" }, last]
    }

    private func meetings(_ id: MeetingID, in world: MeetingFixture) async throws -> [Meeting] {
        try await world.meetings.series(as: .user(world.ada, of: id)).parts.map(\.meeting)
    }

    @Test func aCancellationReachesOtherPartsOnlyWithTheWiderScope() async throws {
        try await MeetingFixture.run { world in
            let ids = try await parts(in: world)
            try await world.advance(to: "2027-04-01T00:00")
            try await world.take(.cancel, of: ids[1])
            try await expectEqual(meetings(ids[2], in: world).map(\.status), [.scheduled, .cancelled, .scheduled])
            try await world.advance(to: "2027-04-14T00:00")
            for _ in 0..<2 {
                _ = try await world.meetings.take(
                    .cancel,
                    of: ids[0],
                    by: world.ada,
                    scope: .series,
                    once: nil,
                    answer: MeetingFixture.respond
                )
            }
            try await expectEqual(meetings(ids[0], in: world).map(\.status), [.ended, .cancelled, .cancelled])
        }
    }

    @Test func cancellingTheFollowingDatesIncludesLaterParts() async throws {
        try await MeetingFixture.run { world in
            let ids = try await parts(in: world)
            let date = MeetingFixture.local("2027-04-27T18:00")
            _ = try await world.meetings.cancel(from: date, of: ids[1], seen: nil, by: world.ada, scope: .series)
            let dates = try await meetings(ids[0], in: world).flatMap { MeetingTimetable($0).occurrences(limit: 10) }
            expectEqual(dates.map(\.isCancelled), [false, false, false, true, true])
        }
    }

    @Test func aGuestReadsOnlyThePartsOfTheirInvitation() async throws {
        try await MeetingFixture.run { world in
            let ids = try await parts(in: world)
            world.registry[ClusterSettings.self].set(.meetingGuestsPerDay, to: 1)
            let gus = try await world.invite(["gus@example.org"], to: ids[1], scope: .series)[0]
            let caller = MeetingCaller.attendee(gus, of: ids[1])
            try await world.meetings.answer(MeetingReply(answer: .maybe), as: caller, scope: .series)
            let seen = try await world.meetings.series(as: caller).parts
            expectEqual(seen.map(\.meeting.id), [ids[1], ids[2]])
            expectAll(seen) { $0.attendee?.answer == .maybe }
            try await world.invite(["carl"], to: ids[0])
            try await expectEqual(world.meetings.series(as: .user(world.carl, of: ids[0])).parts.count, 1)

            for attendee in try await world.attendees(of: ids[2]) {
                try await world.meetings.remove(attendee.id, from: ids[2], by: world.ada, scope: .series)
            }
            try await expectEqual(world.attendees(of: ids[0]).map(\.user), [world.carl])
            try await expectEqual(world.attendees(of: ids[1]), [])
        }
    }

    @Test(arguments: [-1, 4])
    func laterPartsTakeOnlyTheChangedMembers(days: Int) async throws {
        try await MeetingFixture.run { world in
            let ids = try await parts(in: world)
            try await world.change("2027-05-04T18:00", of: ids[2]) { $0.agenda = "Budget" }
            let start = MeetingFixture.local("2027-04-06T19:00").adding(days: days)
            _ = try await world.meetings.change(ids[0], seen: nil, by: world.ada, scope: .series) {
                $0.name = "Council"
                $0.start = start
            }
            let series = try await world.meetings.series(as: .user(world.ada, of: ids[0]))
            let dates = series.parts.flatMap { MeetingTimetable($0.meeting).occurrences(limit: 10) }
            expectEqual(dates.map(\.start), (0..<6).map { start.adding(days: 7 * $0) })
            expectEqual(dates.map(\.location), [nil, nil, "Hall", "Hall", "Annex", "Annex"])
            expectAll(series.parts) { $0.meeting.name == "Council" }
            try await expectEqual(world.dates(of: ids[2]).map(\.agenda), ["Budget", nil])
            let overlap = try await world.refusal {
                try await world.meetings.change(ids[0], seen: nil, by: world.ada, scope: .series) {
                    $0.recurrence?.end = .never
                }
            }
            let early = try await world.refusal {
                try await world.meetings.change(ids[2], seen: nil, by: world.ada, scope: .series) {
                    $0.start = dates[3].start
                }
            }
            expectEqual(overlap, "invalid")
            expectEqual(early, "invalid")
        }
    }

    @Test(arguments: [("20270419", "05", 2), ("20270413", "07", 2), ("20270427", "21", 1)])
    func theEndFollowsANewWeekdayButNoPostponement(until: String, day: String, dates: Int) async throws {
        try await MeetingFixture.run { world in
            let id = try await world.create("2027-04-06T18:00", "FREQ=WEEKLY;UNTIL=" + until)
            _ = try await world.meetings.change(id, seen: nil, by: world.ada, scope: .series) {
                $0.start = MeetingFixture.local("2027-04-\(day)T18:00")
            }
            try await expectEqual(world.starts(of: id).count, dates)
        }
    }

    @Test func aPartThatHasEndedStaysInItsSeries() async throws {
        try await MeetingFixture.run { world in
            world.registry[ClusterSettings.self].set(.meetingArchiveDays, to: 1)
            let ids = try await parts(in: world)
            for day in [14, 16] { try await world.advance(to: "2027-04-\(day)T00:00") }
            try await world.change("2027-04-13T18:00", of: ids[0]) { $0.minutes = "Agreed" }
            try await world.meetings.answer(
                MeetingReply(answer: .accepted),
                as: .user(world.berta, of: ids[0]),
                scope: .series
            )
            try await expectEqual(world.answers(of: world.berta, in: ids[2]), [.accepted, .accepted])
            var filter = MeetingFilter()
            filter.joinsParts = true
            try await expectEqual(
                world.meetings.list(filter, for: world.berta, PageRequest()).items.map(\.meeting.id),
                [
                    ids[1]
                ]
            )
            for day in [12, 14] { try await world.advance(to: "2027-05-\(day)T00:00") }
            expect(try await meetings(ids[0], in: world).allSatisfy { $0.status == .archived })
        }
    }
}
