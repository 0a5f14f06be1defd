import Domain
import HTTPTypes
import KVStore
import TestAssertions
import Testing

@testable import APITestSupport
@testable import DomainMeetings

@Suite struct InvitationTests {
    private static let guest = InvitationSite.guest

    @Test func mailsFollowAMeetingUntilItIsCancelled() async throws {
        try await InvitationSite.test { world in
            let invitation = try await world.newest("invited")
            expectContains(invitation.text, "Content-Type: text/calendar; charset=utf-8; method=REQUEST")
            expectEqual(invitation.calendar.line("SEQUENCE"), "SEQUENCE:0")
            expectEqual(invitation.calendar.count("ATTENDEE"), 1)
            let adas = try await world.newest("invited", to: InvitationSite.adasAddress).calendar
            expectComparison(adas.line("ORGANIZER"), !=, invitation.calendar.line("ORGANIZER"))
            expectEqual(adas.line("ATTENDEE")?.hasSuffix(":mailto:ada@example.org"), true)

            let rsvp = "/v1/rsvps/" + invitation.token(after: "/rsvps/")
            try await expectEqual(world.client.send(.put, rsvp, body: #"{"answer": "accepted"}"#).status, 200)
            try await expectEqual(world.notices("answered", of: world.olga), ["Gus has accepted: Board"])
            try await world.change(#"{"location": "Hall"}"#)
            try await expectEqual(world.newest("changed").calendar.line("ATTENDEE")?.contains("=ACCEPTED"), true)
            try await world.change(#"{"start": "2090-01-03T10:00"}"#)
            let moved = try await world.newest("changed").calendar
            expectEqual(moved.line("ATTENDEE")?.contains("=NEEDS-ACTION"), true)
            expectEqual(moved.line("DTSTART"), "DTSTART:20900103T090000Z")

            _ = try await world.client.send(.post, world.path + "/cancel", as: world.olga)
            let cancelled = try await world.newest("cancelled").calendar
            expectEqual(cancelled.line("METHOD"), "METHOD:CANCEL")
            expectEqual(cancelled.line("SEQUENCE"), "SEQUENCE:3")
            expectEqual(cancelled.line("UID"), invitation.calendar.line("UID"))
            try await expectEqual(world.site.mails(to: Self.guest).count, 4)
            try await expectEqual(world.notices("changed", of: world.ada).count, 2)

            // Olga has invited herself, so her own changes must reach her calendar too.
            let own = try await world.site.mails(to: "olga@example.org").compactMap { $0.calendar.line("SEQUENCE") }
            expectEqual(own.count, 4)
            try await expectEqual(
                world.newest("cancelled", to: "olga@example.org").calendar.line("METHOD"),
                "METHOD:CANCEL"
            )
        }
    }

    @Test func attendeesOfEveryPageAreNotifiedOnceUnlessRemoved() async throws {
        try await InvitationSite.test { world in
            try await world.invite((1...101).map { #"{"email": "g\#($0)@a.org", "name": "G"}"# }.joined(separator: ","))
            let id = try await world.guestRecord()["id"].string ?? ""
            _ = try await world.client.send(.delete, world.path + "/attendees/" + id, as: world.olga)
            try await world.change(#"{"name": "Council"}"#)
            try await expectEqual(world.newest("cancelled").calendar.line("METHOD"), "METHOD:CANCEL")
            expect(try await world.site.mails(to: Self.guest, "meeting-changed").isEmpty)
            for number in [1, 97, 98, 101] {
                try await expectEqual(world.site.mails(to: "g\(number)@a.org", "meeting-changed").count, 1)
            }
        }
    }

    @Test func aStrangerGetsTenMailsADayUntilTheyAcceptAndNoneAfterOptingOut() async throws {
        try await InvitationSite.test { world in
            let invitation = try await world.newest("invited")
            for number in 1...10 { try await world.change(#"{"name": "Offer \#(number)"}"#) }
            try await world.invite(#"{"email": "Gus+2@example.org", "name": "Tagged"}"#)
            let tagged = try await world.site.mails(to: "Gus+2@example.org").count
            try await expectEqual(world.site.mails(to: Self.guest).count + tagged, 10)

            try await world.reply("ACCEPTED", to: invitation)
            try await world.change(#"{"name": "Wanted"}"#)
            try await expectEqual(world.site.mails(to: Self.guest).count + tagged, 11)

            let link = "/v1/unsubscribe/" + invitation.token(after: "/v1/unsubscribe/")
            try await expectEqual(world.client.send(.post, link).status, 204)
            try await world.change(#"{"name": "Unwanted"}"#)
            try await expectEqual(world.site.mails(to: Self.guest).count + tagged, 11)
        }
    }

    @Test func mailBeyondALimitIsDelayedAndShownButACancellationGoesOut() async throws {
        try await InvitationSite.test { world in
            var last = world
            for _ in 2...12 {
                _ = try await world.site.mails(to: Self.guest)
                last = try await world.another()
                try await last.invite(#"{"email": "\#(Self.guest)", "name": "Gus"}"#)
            }
            try await expectEqual(world.site.mails(to: Self.guest).count, 10)
            try await expectEqual(world.guestRecord()["mail"].string, "sent")
            try await expectEqual(last.guestRecord()["mail"].string, "delayed")
            expect(try await last.browser().open(last.page + "/attendees").text.contains("mail is delayed"))
            _ = try await world.client.send(.post, world.path + "/cancel", as: world.olga)
            try await expectEqual(world.site.mails(to: Self.guest, "meeting-cancelled").count, 1)
            try await world.site.advance(seconds: 90_000)
            try await expectEqual(world.site.mails(to: Self.guest, "meeting-invited").count, 12)
        }
    }

    @Test func aGuestsUnknownMailboxGetsNoMoreMail() async throws {
        try await InvitationSite.test { world in
            await world.site.rejectMail(to: Self.guest)
            expect(try await world.site.mails(to: Self.guest).isEmpty)
            await world.site.rejectMail(to: "other@example.org")
            try await world.change(#"{"name": "Council"}"#)
            expect(try await world.site.mails(to: Self.guest).isEmpty)
        }
    }

    @Test func aCalendarsReplyIsTheAnswerUnlessItIsForgedRepeatedOrStale() async throws {
        try await InvitationSite.test { world in
            let invitation = try await world.newest("invited")
            expect(try await !world.reply("ACCEPTED", to: invitation) { $0.replacing("+a", with: "+b") })
            try await expectEqual(world.guestRecord()["answer"].string, "invited")
            expect(try await world.reply("TENTATIVE", to: invitation, minute: 20) { $0.uppercased() })
            try await world.reply("DECLINED", to: invitation, minute: 10)
            try await expectEqual(world.guestRecord()["answer"].string, "maybe")

            let rsvp = "/v1/rsvps/" + invitation.token(after: "/rsvps/")
            _ = try await world.client.send(.put, rsvp, body: #"{"answer": "accepted"}"#)
            try await world.reply("TENTATIVE", to: invitation, minute: 20)
            try await world.change(#"{"start": "2090-01-03T10:00"}"#)
            expect(try await world.reply("DECLINED", to: invitation, minute: 30))
            try await expectEqual(world.guestRecord()["answer"].string, "accepted")
        }
    }

    @Test func aReplyForOneOccurrenceBecomesAnException() async throws {
        try await InvitationSite.test(#", "recurrence": "FREQ=WEEKLY""#) { world in
            let invitation = try await world.newest("invited")
            try await world.reply("DECLINED", to: invitation, more: "RECURRENCE-ID:20900109T090000Z")
            try await expectEqual(world.notices("answered", of: world.olga), ["Gus has declined: Board (2090-01-09)"])
            let path = "/v1/rsvps/\(invitation.token(after: "/rsvps/"))/calendar.ics"
            let file = CalendarLines(try await world.client.send(.get, path).text)
            expectEqual(file.line("RECURRENCE-ID"), "RECURRENCE-ID;TZID=Europe/Berlin:20900109T100000")
            expectEqual(file.all.filter { $0.hasPrefix("ATTENDEE") }.map { $0.contains("=DECLINED") }, [false, true])
        }
    }

    @Test func aCalendarThatAcceptsAFullMeetingIsNotifiedOnce() async throws {
        try await InvitationSite.test(#", "capacity": 1"#) { world in
            _ = try await world.client.send(.put, world.path + "/rsvp", as: world.ada, body: #"{"answer": "accepted"}"#)
            let invitation = try await world.newest("invited")
            for _ in 1...2 { try await world.reply("ACCEPTED", to: invitation) }
            try await expectEqual(world.guestRecord()["answer"].string, "invited")
            try await expectEqual(world.site.mails(to: Self.guest, "meeting-full").count, 1)
        }
    }

    @Test func erasureRemovesANameFromAnswersAndEndsTheFeed() async throws {
        try await InvitationSite.test { world in
            let url = try await world.client.send(.post, "/v1/users/me/calendar", as: world.ada).json["url"].string
            _ = try await world.client.send(.put, world.path + "/rsvp", as: world.ada, body: #"{"answer": "maybe"}"#)
            try await expectEqual(world.notices("answered", of: world.olga), ["Buy now may attend: Board"])
            let body = #"{"password": "password of ada"}"#
            _ = try await world.client.send(.delete, "/v1/users/me", as: world.ada, body: body)
            try await expectEqual(world.notices("answered", of: world.olga), ["[deleted] may attend: Board"])
            try await expectEqual(world.client.send(.get, CalendarFeedTests.path(of: url)).status, 404)
        }
    }
}
