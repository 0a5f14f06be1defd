import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainMeetings

/// A date of a series has its own answers, texts and files. 2 March 2027 is a Tuesday.
@Suite struct MeetingDateTests {
    private let first = "2027-03-02T18:00"
    private let second = "2027-03-09T18:00"
    private let third = "2027-03-16T18:00"

    @Test func answersAreCountedAndListedByDate() async throws {
        try await MeetingFixture.run { world in
            let id = try await world.create(first, "FREQ=WEEKLY")
            try await world.invite(["berta", "carl"], to: id)
            func names(_ filter: AttendeeFilter) async throws -> [String] {
                try await world.meetings.attendees(of: id, for: world.ada, matching: filter, PageRequest()).page.items
                    .map(\.name)
            }
            // A search must not disclose the name of somebody who has not accepted.
            try await expectEqual(names(AttendeeFilter(words: "name of")), [])
            for user in [world.berta, world.carl] { try await world.answer(.accepted, id, as: user) }
            try await world.answer(.rejected, id, as: world.carl, on: second)
            let tally = try await world.meetings.tally(of: world.view(id), on: MeetingFixture.local(second))
            expectEqual(tally, MeetingTally(invited: 0, accepted: 1, rejected: 1, maybe: 0))
            try await expectEqual(
                names(AttendeeFilter(answer: .rejected, occurrence: MeetingFixture.local(second))),
                ["Name of carl"]
            )
            try await expectEqual(names(AttendeeFilter(words: "BERTA")), ["Name of berta"])
        }
    }

    @Test func aMovedDateAsksAgain() async throws {
        try await MeetingFixture.run { world in
            let id = try await world.create(first, "FREQ=WEEKLY;COUNT=3")
            try await world.invite(["berta"], to: id)
            try await world.answer(.accepted, id, as: world.berta)
            try await world.change(second, of: id) { $0.start = MeetingFixture.local("2027-03-11T18:00") }
            try await world.change(third, of: id) { $0.location = "Hall" }
            try await expectEqual(world.answers(of: world.berta, in: id), [.accepted, .invited, .accepted])
            let late = try await world.refusal {
                try await world.answer(.maybe, id, as: world.berta, on: second, sequence: 0)
            }
            expectEqual(late, "meeting-changed")
            try await world.answer(.maybe, id, as: world.berta, sequence: 0)
            try await expectEqual(world.answers(of: world.berta, in: id), [.maybe, .invited, .maybe])
            try await world.answer(.maybe, id, as: world.berta)
            try await expectEqual(world.answers(of: world.berta, in: id), [.maybe, .maybe, .maybe])
            try await world.change(second, of: id) { $0.start = nil }
            try await expectEqual(world.answers(of: world.berta, in: id), [.maybe, .invited, .maybe])
        }
    }

    @Test func heldDatesKeepTheirAnswers() async throws {
        try await MeetingFixture.run { world in
            let id = try await world.create(first, "FREQ=WEEKLY;COUNT=3")
            try await world.invite(["berta"], to: id)
            try await world.answer(.accepted, id, as: world.berta)
            try await world.answer(.rejected, id, as: world.berta, on: second)
            try await world.advance(to: "2027-03-10T00:00")
            try await world.change(id) { $0.durationMinutes = 90 }
            try await expectEqual(world.answers(of: world.berta, in: id), [.accepted, .rejected, .invited])
            try await world.answer(.maybe, id, as: world.berta)
            try await expectEqual(world.answers(of: world.berta, in: id), [.accepted, .rejected, .maybe])
            try await world.invite(["carl"], to: id)
            try await expectEqual(world.meetings.tally(of: world.view(id), on: MeetingFixture.local(first))?.total, 1)
        }
    }

    @Test func heldDatesKeepTheirTextsAndPlace() async throws {
        try await MeetingFixture.run { world in
            let id = try await world.create(first, "FREQ=WEEKLY;COUNT=3")
            // The second date is under way at the second edit.
            for (now, text) in [("03T00:00", "Draft"), ("09T17:30", "Roof"), ("10T00:00", "Budget")] {
                try await world.advance(to: "2027-03-" + now)
                try await world.change(id) {
                    $0.agenda = text
                    $0.location = text
                }
            }
            try await world.change(second, of: id) { $0.minutes = "Agreed" }
            try await expectEqual(world.dates(of: id).map(\.agenda), [nil, "Roof", "Budget"])
            try await expectEqual(world.dates(of: id).map(\.occurrence.location), [nil, "Roof", "Budget"])
            var filter = MeetingFilter()
            filter.words = "roof"
            try await expectEqual(world.meetings.list(filter, for: world.ada, PageRequest()).items.count, 1)
            try await world.change(first, of: id) { $0.agenda = "Budget" }
            try await expectEqual(world.dates(of: id).map(\.agenda), ["Budget", "Roof", "Budget"])
        }
    }

    @Test func notesAndFilesFollowANewWeekdayAndASplit() async throws {
        try await MeetingFixture.run { world in
            let id = try await world.create(first, "FREQ=WEEKLY;COUNT=3")
            let file = try await world.upload()
            try await world.change(third, of: id) {
                $0.agenda = "Budget"
                $0.attachments = [file]
            }
            try await world.change(id) { $0.start = MeetingFixture.local("2027-03-03T18:00") }
            try await expectEqual(world.dates(of: id).map(\.agenda), [nil, nil, "Budget"])
            let later = try await world.split(id, at: "2027-03-10T18:00") {
                $0.start = MeetingFixture.local("2027-03-08T18:00")
            }
            try await expectEqual(world.dates(of: later).map(\.attachments), [[], [file]])
            try await expectEqual(
                world.registry[Attachments.self].files([file]).map(\.owner),
                [
                    AttachmentOwner(.meeting, later)
                ]
            )
        }
    }

    /// A change of a series in which the third date is cancelled, or the second has moved to Saturday 13 March.
    private struct Move {
        let start: String
        let rule: String?
        /// The starts afterwards, or nil if the change must be refused.
        let ifCancelled: [String]?
        let ifMoved: [String]?
    }

    @Test func aMoveKeepsACancellationAndAnOwnTimeOrNamesTheDate() async throws {
        let moves = [
            Move(
                start: "03-03",
                rule: "FREQ=WEEKLY;COUNT=3",
                ifCancelled: ["03-03T17:00", "03-10T17:00", "03-17T17:00x"],
                ifMoved: ["03-03T17:00", "03-13T09:00", "03-17T17:00"]
            ),
            Move(start: "04-01", rule: "FREQ=WEEKLY;COUNT=3", ifCancelled: nil, ifMoved: nil),
            Move(start: "03-03", rule: "FREQ=WEEKLY;COUNT=1", ifCancelled: nil, ifMoved: nil),
            // These changes add no day, so the cancelled date cannot come back.
            Move(
                start: "03-02",
                rule: "FREQ=WEEKLY;INTERVAL=3;COUNT=2",
                ifCancelled: ["03-02T17:00", "03-23T17:00"],
                ifMoved: nil
            ),
            Move(start: "03-02", rule: "FREQ=WEEKLY;COUNT=1", ifCancelled: ["03-02T17:00"], ifMoved: ["03-02T17:00"]),
            Move(start: "03-02", rule: nil, ifCancelled: ["03-02T17:00"], ifMoved: ["03-02T17:00"]),
        ]
        try await MeetingFixture.run { world in
            for move in moves {
                for (date, expected) in [(third, move.ifCancelled), (second, move.ifMoved)] {
                    let id = try await world.create(first, "FREQ=WEEKLY;COUNT=3")
                    try await world.change(date, of: id) {
                        if date == third {
                            $0.isCancelled = true
                        } else {
                            $0.start = MeetingFixture.local("2027-03-13T10:00")
                        }
                    }
                    let rule = try move.rule.map { try RecurrenceRule(parsing: $0) }
                    do {
                        try await world.change(id) {
                            $0.start = MeetingFixture.local("2027-\(move.start)T18:00")
                            $0.recurrence = rule
                        }
                        try await expectEqual(world.starts(of: id), expected, "\(move)")
                    } catch let error as DomainError {
                        expectNil(expected, "\(move)")
                        expectPrefix(error.detail, MeetingFixture.local(date).date.inWords, "\(error)")
                    }
                }
            }
        }
    }

    @Test func aDroppedDateKeepsItsNotes() async throws {
        try await MeetingFixture.run { world in
            let id = try await world.create(first, "FREQ=WEEKLY;COUNT=3")
            try await world.change(third, of: id) { $0.agenda = "Budget" }
            _ = try await world.meetings.cancel(from: MeetingFixture.local(second), of: id, seen: nil, by: world.ada)
            try await expectEqual(
                world.facts().last,
                .shortened(from: MeetingFixture.local(second), isContinued: false)
            )
            try await expectEqual(world.starts(of: id), ["03-02T17:00", "03-16T17:00x"])
            try await expectEqual(world.breaches(), [])
            let refusals = [
                try await world.refusal { try await world.change(third, of: id) { $0.isCancelled = false } },
                try await world.refusal { try await world.change(id) { $0.recurrence = nil } },
            ]
            expectEqual(refusals, ["illegal-transition", "illegal-transition"])
            try await world.change(id) { $0.recurrence?.end = .count(3) }
            try await expectEqual(world.starts(of: id), ["03-02T17:00", "03-09T17:00", "03-16T17:00"])
            try await expectEqual(world.dates(of: id).map(\.agenda), [nil, nil, "Budget"])
        }
    }

    @Test func erasureDeletesTheFilesAndEarlierTextsOfDates() async throws {
        try await MeetingFixture.run { world in
            let id = try await world.create(first, "FREQ=WEEKLY;COUNT=2") {
                $0.agenda = "Will"
                $0.location = "Home"
            }
            let file = try await world.upload()
            try await world.invite(["berta"], to: id)
            try await world.change(first, of: id) { $0.attachments = [file] }
            try await world.advance(to: "2027-03-03T00:00")
            try await world.change(id) { $0.agenda = "Other" }
            let personalData = world.registry[PersonalData.self]
            _ = try await personalData.beginErasure(of: world.ada, by: world.ada)
            while try await !personalData.continueErasure(of: world.ada) {}
            let held = try await world.meetings.occurrence(MeetingFixture.local(first), as: .user(world.berta, of: id))
                .occurrence
            expectNil(held.agenda)
            expectNil(held.occurrence.location)
            try await expectEqual(world.registry[Attachments.self].files([file]), [])
        }
    }
}
