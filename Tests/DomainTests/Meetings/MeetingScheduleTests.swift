import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainMeetings

/// Occurrences, changes, timers and the life cycle.
@Suite struct MeetingScheduleTests {
    @Test func aSeriesKeepsItsLocalTimeAndListsMovedOccurrencesByStart() async throws {
        try await MeetingFixture.run { world in
            let id = try await world.create("2027-03-16T10:00", "FREQ=WEEKLY;COUNT=4")
            try await expectEqual(world.starts(of: id), ["03-16T09:00", "03-23T09:00", "03-30T08:00", "04-06T08:00"])
            try await world.change("2027-03-16T10:00", of: id) { $0.start = MeetingFixture.local("2027-03-30T10:00") }
            let meeting = try await world.change("2027-03-23T10:00", of: id) { $0.isCancelled = true }
            expectComparison((meeting.sequence, meeting.timeSequence), ==, (2, 0))
            let expected = ["03-23T09:00x", "03-30T08:00", "03-30T08:00", "04-06T08:00"]
            try await expectEqual(world.starts(of: id), expected)
            try await expectEqual(world.starts(of: id, pageSize: 1), expected)
            try await expectEqual(world.view(id).current.occurrence, MeetingFixture.local("2027-03-16T10:00"))
            let facts: [MeetingFact.Change] = [
                .changed(occurrence: MeetingFixture.local("2027-03-16T10:00")),
                .cancelled(occurrence: MeetingFixture.local("2027-03-23T10:00")),
            ]
            try await expectEqual(world.facts(), facts)

            try await world.change("2027-03-16T10:00", of: id) { $0.start = nil }
            var movedBack = OccurrenceChange(MeetingFixture.local("2027-03-16T10:00"))
            movedBack.timeSequence = 3
            try await expectEqual(
                world.change("2027-03-23T10:00", of: id) { $0.isCancelled = false }.changes,
                [movedBack]
            )
            try await expectEqual(
                world.refusal { try await world.change("2027-03-17T10:00", of: id) { _ in } },
                "not-found"
            )
        }
    }

    @Test func onlyCalendarFieldsRaiseTheSequence() async throws {
        try await MeetingFixture.run { world in
            let id = try await world.create("2027-03-09T10:00", "FREQ=WEEKLY")
            let first = try await world.view(id).version
            try await world.change(id) { $0.recurrence = $0.recurrence }
            try await expectEqual(world.view(id).version, first)
            try await world.change("2027-03-16T10:00", of: id) { $0.minutes = "One" }
            let second = try await world.view(id).version
            try await world.change("2027-03-16T10:00", of: id) { $0.minutes = "Two" }
            try await expectEqual(
                world.refusal { try await world.meetings.change(id, seen: second, by: world.ada) { _ in } },
                "precondition-failed"
            )
            let sameRule = try RecurrenceRule(parsing: "FREQ=WEEKLY;BYDAY=TU")
            let quiet = try await world.change(id) {
                $0.agenda = "Budget"
                $0.reminderMinutes = 5
                $0.recurrence = sameRule
            }
            expectComparison((quiet.sequence, quiet.changes.count), ==, (0, 1))
            let minutes = MeetingFact.Change.revised(.minutes, occurrence: MeetingFixture.local("2027-03-16T10:00"))
            try await expectEqual(world.facts(), [minutes, minutes, .revised(.agenda, occurrence: nil)])

            let renamed = try await world.change(id) {
                $0.name = "Council"
                $0.location = "Hall"
            }
            expectComparison((renamed.sequence, renamed.timeSequence), ==, (1, 0))
            let moved = try await world.change(id) { $0.start = MeetingFixture.local("2027-03-09T11:00") }
            expectComparison((moved.sequence, moved.timeSequence, moved.changes.count), ==, (2, 2, 1))
            try await expectEqual(world.facts(), [.changed(occurrence: nil), .changed(occurrence: nil)])
        }
    }

    @Test func aSeriesThatHasBegunOnlyChangesItsEnd() async throws {
        try await MeetingFixture.run { world in
            let id = try await world.create("2027-03-02T10:00", "FREQ=DAILY;COUNT=9")
            try await world.change("2027-03-03T10:00", of: id) { $0.minutes = "Held" }
            try await world.change("2027-03-09T10:00", of: id) { $0.agenda = "Planned" }
            try await world.advance(to: "2027-03-03T12:00")
            let edits: [(inout MeetingDetails) -> Void] = [
                { $0.start = MeetingFixture.local("2027-03-02T11:00") }, { $0.timeZone = "UTC" },
                { $0.recurrence = nil },
                { $0.recurrence = RecurrenceRule(frequency: .daily, interval: 2) }, { $0.recurrence?.end = .count(1) },
            ]
            for edit in edits {
                try await expectEqual(world.refusal { try await world.change(id, edit) }, "already-begun")
            }
            let shorter = try await world.change(id) { $0.recurrence?.end = .count(3) }
            expectComparison((shorter.sequence, shorter.timeSequence), ==, (1, 0))
            try await expectEqual(world.starts(of: id), ["03-02T09:00", "03-03T09:00", "03-04T09:00", "03-09T09:00x"])
            try await world.advance(to: "2027-03-04T10:00")
            try await expectEqual(world.view(id).meeting.status, .ended)
        }
    }

    @Test func aMeetingEndsWithItsLastOccurrenceAndIsArchivedLater() async throws {
        try await MeetingFixture.run { world in
            let id = try await world.create("2027-03-02T10:00", "FREQ=DAILY;COUNT=2") { $0.reminderMinutes = nil }
            try await world.change("2027-03-02T10:00", of: id) { $0.start = MeetingFixture.local("2027-03-05T10:00") }
            try await expectEqual(world.refusal { try await world.take(.archive, of: id) }, "illegal-transition")
            try await world.advance(to: "2027-03-05T09:59")
            try await expectEqual(world.view(id).meeting.status, .scheduled)
            try await world.advance(to: "2027-03-05T10:00")
            let ended = try await world.view(id)
            expectEqual(ended.meeting.status, .ended)
            expectEqual(ended.current.startsAt, MeetingFixture.instant("2027-03-05T09:00"))
            try await expectEqual(world.refusal { try await world.take(.cancel, of: id) }, "illegal-transition")
            try await expectEqual(
                world.refusal { try await world.change(id) { $0.name = "Late" } },
                "illegal-transition"
            )
            try await expectEqual(world.refusal { try await world.invite(["berta"], to: id) }, "illegal-transition")

            try await world.advance(to: "2027-04-04T09:59")
            try await expectEqual(world.change(id) { $0.minutes = "Agreed" }.status, .ended)
            try await world.advance(to: "2027-04-04T10:01")
            try await expectEqual(world.view(id).meeting.status, .archived)
            try await expectEqual(world.refusal { try await world.change(id) { $0.minutes = "More" } }, "archived")
            try await expectEqual(world.refusal { try await world.take(.cancel, of: id) }, "archived")
            try await world.take(.archive, of: id)
        }
    }

    @Test func cancellingTwiceNotifiesOnceAndStopsReminders() async throws {
        try await MeetingFixture.run { world in
            let id = try await world.create()
            try await world.take(.cancel, of: id)
            let cancelled = try await world.view(id)
            try await world.take(.cancel, of: id)
            try await expectEqual(world.view(id).version, cancelled.version)
            try await world.advance(to: "2027-03-09T08:00")
            try await expectEqual(world.facts(), [.cancelled(occurrence: nil)])
            try await world.take(.archive, of: id)
            let archived = try await world.view(id).meeting
            expectEqual(archived.status, .archived)
            expect(archived.wasCancelled)
            expectEqual(archived.sequence, 1)
        }
    }

    @Test func eachStartHasOneReminder() async throws {
        try await MeetingFixture.run { world in
            func reminder(_ time: String) -> MeetingFact.Change { .reminder(occurrence: MeetingFixture.local(time)) }
            world.registry[ClusterSettings.self].set(.meetingFeedbackDays, to: 0)
            // The first reminder would be due before the meeting exists.
            let id = try await world.create("2027-03-01T10:00", "FREQ=DAILY")
            try await world.change("2027-03-03T10:00", of: id) { $0.isCancelled = true }
            try await expectEqual(world.facts().count, 1)
            let version = try await world.view(id).version
            try await world.advance(to: "2027-03-01T08:59")
            try await expectEqual(world.facts(), [])
            try await world.advance(to: "2027-03-01T09:00")
            try await expectEqual(world.facts(), [reminder("2027-03-02T10:00")])
            try await expectEqual(world.view(id).version, version)

            try await world.change(id) { $0.reminderMinutes = 60 }
            try await world.advance(to: "2027-03-02T08:30")
            try await world.advance(to: "2027-03-03T08:30")
            try await expectEqual(world.facts(), [])
            try await world.change(id) { $0.reminderMinutes = 3_000 }
            try await expectEqual(world.facts(), [reminder("2027-03-04T10:00"), reminder("2027-03-05T10:00")])

            // After an outage, only starts that are still to come are announced.
            try await world.change(id) { $0.reminderMinutes = 60 }
            try await world.advance(to: "2027-03-20T08:30")
            try await expectEqual(world.facts(), [reminder("2027-03-20T10:00")])
        }
    }

    @Test func invalidDetailsNameTheirMember() async throws {
        try await MeetingFixture.run { world in
            let weekly = RecurrenceRule(frequency: .weekly, weekdays: [.friday])
            let cases: [(pointer: String, edit: (inout MeetingDetails) -> Void)] = [
                ("/timeZone", { $0.timeZone = "Berlin/Europe" }), ("/link", { $0.link = "http://example.org" }),
                ("/link", { $0.link = "https://bank.example@evil.example" }), ("/link", { $0.link = "https:///x" }),
                (
                    "/capacity",
                    {
                        $0.capacity = 5
                        $0.recurrence = RecurrenceRule(frequency: .daily)
                    }
                ),
                ("/recurrence", { $0.recurrence = weekly }),
                ("/attachmentIds/0", { $0.attachments = [AttachmentID(9)] }),
            ]
            let before = world.model.contents
            for (pointer, edit) in cases {
                let error = await expectThrows(DomainError.self) {
                    try await world.create("2027-03-09T10:00", nil, edit)
                }
                expectEqual(error?.faults.map(\.pointer), [pointer])
            }
            expectEqual(world.model.contents, before)
        }
    }

    @Test func theListMergesOrganizationsAndInvitations() async throws {
        try await MeetingFixture.run { world in
            let organizations = world.registry[Organizations.self]
            let owner = Actor(user: world.ada, roles: .donor)
            var club = OrganizationID(1)
            _ = try await organizations.create(name: "Club", owner, once: nil) {
                club = $0.id
                return RecordedResponse(status: 201, content: [])
            }
            _ = try await organizations.setRole(.member, of: world.berta, in: club, owner)
            let hidden = try await world.create()
            let invited = try await world.create("2027-05-04T10:00") { $0.agenda = "Café au lait" }
            let both = try await world.create("2027-03-09T10:00", "FREQ=WEEKLY;COUNT=3", for: .organization(club))
            try await world.invite(["berta"], to: invited)
            try await world.invite(["berta"], to: both)
            try await world.change("2027-03-16T10:00", of: both) { $0.minutes = "The roof leaks" }

            func list(_ edit: (inout MeetingFilter) -> Void = { _ in }) async throws -> [MeetingID] {
                var filter = MeetingFilter()
                edit(&filter)
                var ids: [MeetingID] = []
                var after: [UInt8]? = nil
                repeat {
                    let page = try await world.meetings.list(
                        filter,
                        for: world.berta,
                        PageRequest(limit: 1, after: after)
                    )
                    ids += page.items.map(\.meeting.id)
                    after = page.next
                } while after != nil
                return ids
            }
            try await expectEqual(list(), [both, invited])
            try await expectEqual(list { $0.organization = club }, [both])
            try await expectEqual(list { $0.organization = .personal(world.ada) }, [invited])
            try await expectEqual(list { $0.words = "CAFE board" }, [invited])
            try await expectEqual(list { $0.words = "board roof" }, [both])
            try await expectEqual(list { $0.from = MeetingFixture.instant("2027-03-24T00:00") }, [invited])
            try await expectEqual(list { $0.to = MeetingFixture.instant("2027-03-10T00:00") }, [both])
            try await expectEqual(list { $0.statuses = [.cancelled] }, [])

            try await expectEqual(
                world.refusal { try await world.meetings.view(as: .user(world.berta, of: hidden)) },
                "not-found"
            )
            let staff = try await world.meetings.view(as: .user(world.berta, of: both))
            let refusal = try await world.refusal {
                try await world.meetings.change(both, seen: staff.version, by: world.berta) { $0.name = "Mine" }
            }
            expectEqual(staff.role, .staff)
            expectEqual(refusal, "forbidden")
        }
    }
}
