import Domain
import DomainHarness
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainMeetings

/// Invitations, answers, feedback, and what becomes of them when a user is erased.
@Suite struct MeetingAttendeeTests {
    @Test func invitingAgainChangesNothing() async throws {
        try await MeetingFixture.run { world in
            let id = try await world.create()
            let ids = try await world.invite(["berta", "Gus@Example.org", "BERTA"], to: id)
            try await world.answer(.accepted, id, as: world.berta)
            try await expectEqual(world.facts(), [.invited(ids), .answered(ids[0], .accepted, occurrence: nil)])
            let before = world.model.contents
            try await expectEqual(world.invite(["berta", "gus@example.org"], to: id), ids)
            let error = await expectThrows(DomainError.self) {
                try await world.invite(["carl", "nobody", "a@@b"], to: id)
            }
            expectEqual(error?.faults.map(\.pointer), ["/attendees/1/username", "/attendees/2/email"])
            expectEqual(world.model.contents, before)
        }
    }

    @Test func aLongListTakesSeveralCommitsAndCountsAgainstTheDailyLimit() async throws {
        try await MeetingFixture.run { world in
            world.registry[ClusterSettings.self].set(.meetingGuestsPerDay, to: 102)
            let id = try await world.create()
            let guests = (1...103).map { "guest\($0)@example.org" }
            await expectThrows(GuestLimitReached.self) { try await world.invite(guests, to: id) }
            try await expectEqual(world.attendees(of: id), [])
            let ids = try await world.invite(Array(guests.prefix(102)), to: id)
            try await expectEqual(world.facts(), [.invited(Array(ids.prefix(100))), .invited(Array(ids.suffix(2)))])
            await expectThrows(GuestLimitReached.self) { try await world.invite(guests, to: id) }
            try await world.meetings.remove(ids[0], from: id, by: world.ada)
            await expectThrows(GuestLimitReached.self) { try await world.invite([guests[0]], to: id) }
            try await world.advance(to: "2027-03-02T00:01")
            try await expectEqual(world.invite(guests, to: id).count, 103)
        }
    }

    @Test func onlyAcceptedAnswersTakePlaces() async throws {
        try await MeetingFixture.run { world in
            let id = try await world.create { $0.capacity = 2 }
            let guests = try await world.invite((1...6).map { "guest\($0)@example.org" }, to: id)
            let version = try await world.view(id).version
            let refusals = try await withThrowingTaskGroup(of: String?.self) { group in
                for guest in guests {
                    group.addTask {
                        try await world.refusal {
                            try await world.meetings.answer(
                                MeetingReply(answer: .accepted),
                                as: .attendee(guest, of: id)
                            )
                        }
                    }
                }
                return try await group.reduce(into: [String?]()) { $0.append($1) }
            }
            expectEqual(refusals.compactMap(\.self), Array(repeating: "full", count: 4))
            try await expectEqual(world.view(id).version, version)
            try await expectEqual(
                world.refusal { try await world.change(id) { $0.capacity = 1 } },
                "capacity-below-accepted"
            )

            let berta = try await world.invite(["berta"], to: id)[0]
            try await world.answer(.maybe, id, as: world.berta)
            let seated = try require(try await world.attendees(of: id).first { $0.answer == .accepted }).id
            for _ in 0..<2 { try await world.meetings.remove(seated, from: id, by: world.ada) }
            try await expectEqual(
                world.refusal { try await world.meetings.view(as: .attendee(seated, of: id)) },
                "not-found"
            )
            for _ in 0..<2 { try await world.answer(.accepted, id, as: world.berta) }
            let last: [MeetingFact.Change] = [.removed(seated), .answered(berta, .accepted, occurrence: nil)]
            try await expectEqual(world.facts().suffix(2), last)
            try await expectEqual(
                world.meetings.tally(of: world.view(id)),
                MeetingTally(invited: 4, accepted: 2, rejected: 0, maybe: 0)
            )
        }
    }

    @Test func aNewTimeKeepsAnswersAndMarksThemAsOutdated() async throws {
        try await MeetingFixture.run { world in
            let id = try await world.create { $0.capacity = 1 }
            try await world.invite(["berta", "carl"], to: id)
            try await world.change(id) { $0.name = "Council" }
            try await world.answer(.accepted, id, as: world.berta, sequence: 0)
            let moved = try await world.change(id) { $0.start = MeetingFixture.local("2027-03-10T10:00") }
            try await expectEqual(world.attendees(of: id).map { $0.isOutdated(in: moved) }, [true, false])
            try await expectEqual(world.refusal { try await world.answer(.accepted, id, as: world.carl) }, "full")
            try await expectEqual(
                world.refusal { try await world.answer(.maybe, id, as: world.berta, sequence: 1) },
                "meeting-changed"
            )
            let again = try await world.answer(.accepted, id, as: world.berta, sequence: 2)
            expectEqual(again.attendee?.isOutdated(in: moved), false)
            try await expectEqual(world.refusal { try await world.answer(.accepted, id, as: world.ada) }, "not-found")
        }
    }

    @Test func feedbackRequiresAnAcceptedOccurrenceThatHasBegun() async throws {
        try await MeetingFixture.run { world in
            let first = "2027-03-09T10:00"
            let second = "2027-03-16T10:00"
            let id = try await world.create(first, "FREQ=WEEKLY")
            try await world.invite(["berta", "carl"], to: id)
            try await world.answer(.accepted, id, as: world.berta)
            try await world.answer(.accepted, id, as: world.carl, on: second)
            try await world.answer(.rejected, id, as: world.carl)
            try await expectEqual(
                world.refusal { try await world.answer(.maybe, id, as: world.carl, on: "2027-03-10T10:00") },
                "invalid"
            )
            try await expectEqual(
                world.refusal { try await world.rate(5, id, as: world.berta, on: first) },
                "illegal-transition"
            )

            try await world.advance(to: "2027-03-23T09:59")
            try await expectEqual(world.refusal { try await world.rate(5, id, as: world.berta) }, "invalid")
            try await expectEqual(world.refusal { try await world.rate(5, id, as: world.carl, on: first) }, "forbidden")
            for rating in [1, 5] { try await world.rate(rating, id, as: world.berta, on: first) }
            try await world.rate(4, id, as: world.berta, on: second)
            try await world.rate(2, id, as: world.carl, on: second)
            let all = try await world.meetings.feedback(on: nil, of: id, for: world.ada, PageRequest())
            expectEqual(all.count, 3)
            expectEqual(all.averageHundredths, 367)
            expectEqual(all.page.items.map(\.rating), [5, 4, 2])
            let one = try await world.meetings.feedback(
                on: MeetingFixture.local(second),
                of: id,
                for: world.ada,
                PageRequest()
            )
            expectEqual(one.count, 2)
            expectEqual(one.averageHundredths, 300)

            try await world.advance(to: "2027-03-23T10:01")
            try await expectEqual(
                world.refusal { try await world.rate(3, id, as: world.berta, on: first) },
                "illegal-transition"
            )
            let peek = try await world.refusal {
                try await world.meetings.feedback(on: nil, of: id, for: world.berta, PageRequest())
            }
            expectEqual(peek, "not-found")
        }
    }

    @Test func theEndOfARoleHandsOverItsMeetings() async throws {
        try await MeetingFixture.run { world in
            let organizations = world.registry[Organizations.self]
            let owner = Actor(user: world.berta, roles: .donor)
            var club = OrganizationID(1)
            _ = try await organizations.create(name: "Club", owner, once: nil) {
                club = $0.id
                return RecordedResponse(status: 201, content: [])
            }
            _ = try await organizations.setRole(.manager, of: world.ada, in: club, owner)
            for _ in 0..<4 { _ = try await world.create(for: .organization(club)) }
            _ = try await organizations.setRole(.member, of: world.ada, in: club, owner)
            try await expectEqual(world.facts(), [])
            var filter = MeetingFilter()
            filter.isOwn = true
            let hosted = try await world.meetings.list(filter, for: world.berta, PageRequest()).items.map(\.meeting)
            expectEqual(hosted.count, 4)
            expectAll(hosted) { $0.hosts == [world.ada, world.berta] }
        }
    }

    @Test func erasureRejectsComingMeetingsAndRemovesTexts() async throws {
        try await MeetingFixture.run { world in
            let past = try await world.create("2027-03-02T10:00")
            let coming = try await world.create("2027-04-06T10:00") {
                $0.capacity = 1
                $0.agenda = "Private agenda"
            }
            let series = try await world.create("2027-04-06T10:00", "FREQ=DAILY")
            try await world.change("2027-04-07T10:00", of: series) {
                $0.minutes = "Private minutes"
                $0.location = "Private room"
            }
            for id in [past, coming] {
                try await world.invite(["berta", "carl"], to: id)
                try await world.answer(.accepted, id, as: world.berta)
            }
            try await world.advance(to: "2027-03-03T00:00")
            try await world.rate(4, past, as: world.berta)

            let personalData = world.registry[PersonalData.self]
            func erase(_ user: UserID, expectingNo texts: [String]) async throws {
                func stored() -> [String] {
                    texts.filter { text in
                        world.model.contents.contains { item in
                            guard case .bytes(let bytes) = item.entry.content else { return false }
                            return bytes.firstRange(of: Array(text.utf8)) != nil
                        }
                    }
                }
                expectEqual(stored(), texts)
                _ = try await personalData.beginErasure(of: user, by: user)
                while try await !personalData.continueErasure(of: user) {}
                expectEqual(stored(), [])
            }
            try await erase(world.berta, expectingNo: ["Name of berta", "Comment 4"])
            try await expectEqual(world.attendees(of: past).map(\.answer), [.accepted, .invited])
            try await expectEqual(world.attendees(of: coming).map(\.answer), [.rejected, .invited])
            try await expectEqual(
                world.meetings.feedback(on: nil, of: past, for: world.ada, PageRequest()).ratingSum,
                4
            )
            try await world.answer(.accepted, coming, as: world.carl)

            try await erase(world.ada, expectingNo: ["Private agenda", "Private minutes", "Private room"])
            try await expectEqual(world.meetings.view(as: .user(world.carl, of: coming)).meeting.status, .cancelled)
        }
    }

    @Test func aLocaleIsStoredAndErased() async throws {
        try await MeetingFixture.run { world in
            let id = try await world.create("2027-03-09T10:00")
            try await world.invite(["berta"], to: id)
            var reply = MeetingReply(answer: .accepted)
            reply.locale = AttendeeLocale(language: .german, timeZone: "Asia/Tokyo")
            _ = try await world.meetings.answer(reply, as: .user(world.berta, of: id))
            try await expectEqual(world.attendees(of: id).map(\.locale), [reply.locale])

            let personalData = world.registry[PersonalData.self]
            _ = try await personalData.beginErasure(of: world.berta, by: world.berta)
            while try await !personalData.continueErasure(of: world.berta) {}
            try await expectEqual(world.attendees(of: id).map(\.locale), [nil])
        }
    }

    @Test func guestsAreErasedOnceNoOrganizerCanSeeThem() async throws {
        try await MeetingFixture.run { world in
            let addresses = ["earlier", "removed", "returning", "archived", "staying"].map { $0 + "@example.org" }
            func stored() -> [String] {
                addresses.filter { address in
                    world.model.contents.contains { item in
                        guard case .bytes(let bytes) = item.entry.content else { return false }
                        return (item.key + bytes).firstRange(of: Array(address.utf8)) != nil
                    }
                }
            }
            try await FrozenRows("removed-guest").migrate(in: world.model, world.services)
            try await world.verify()
            let id = try require(await world.database.snapshot().meetings(of: .personal(world.ada)).first?.meeting)
            let attendees = try await world.database.snapshot()
                .allRecords(MeetingAttendee.self, under: MeetingKeys.attendees(of: id))
            let guests = attendees.map(\.record.id)
            expectEqual(attendees.map(\.record.email), addresses)
            for guest in guests[1...2] { try await world.meetings.remove(guest, from: id, by: world.ada) }
            try await world.invite([addresses[2]], to: id)
            try await world.advance(to: "2027-03-08T00:00")
            expectEqual(stored(), addresses)
            try await world.advance(to: "2027-03-10T00:00")
            expectEqual(stored(), Array(addresses[2...]))

            try await world.advance(to: "2027-05-01T00:00")
            try await expectEqual(world.view(id).meeting.status, .archived)
            try await world.meetings.remove(guests[3], from: id, by: world.ada)
            try await world.advance(to: "2027-05-10T00:00")
            expectEqual(stored(), [addresses[2], addresses[4]])

            let personalData = world.registry[PersonalData.self]
            _ = try await personalData.beginErasure(of: world.ada, by: world.ada)
            while try await !personalData.continueErasure(of: world.ada) {}
            try await world.advance(to: "2027-05-20T00:00")
            expectEqual(stored(), [])
        }
    }

    @Test func verificationFindsDamage() async throws {
        let world = try await MeetingFixture()
        let id = try await world.create { $0.capacity = 1 }
        try await world.invite(["berta", "carl"], to: id)
        try await world.answer(.accepted, id, as: world.berta)
        var carl = try await world.attendees(of: id)[1]
        carl.answer = .accepted
        world.model.damage(MeetingKeys.attendee(carl.id, of: id).bytes, .bytes(carl.encoded))
        world.model.damage(MeetingKeys.timer(of: id).bytes, nil)
        let expected = [
            "meeting \(id) has 2 accepted answers for 1 places", "the counts of meeting \(id) differ from its answers",
            "the timer of meeting \(id) is missing",
        ]
        try await expectEqual(world.breaches().sorted(), expected)
    }
}
