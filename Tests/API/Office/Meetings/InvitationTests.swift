import Domain
import HTTPTypes
import KVStore
import TestAssertions
import Testing

@testable import APITestSupport
@testable import DomainMeetings

@Suite struct InvitationTests {
    private static let guest = InvitationScene.guest

    @Test func mailsFollowAMeetingUntilItIsCancelled() async throws {
        try await InvitationScene.run { scene in
            let invitation = try await scene.newest("invited")
            expectContains(invitation.text, "Content-Type: text/calendar; charset=utf-8; method=REQUEST")
            expectEqual(invitation.calendar.line("SEQUENCE"), "SEQUENCE:0")
            expectEqual(invitation.calendar.count("ATTENDEE"), 1)
            let adas = try await scene.newest("invited", to: InvitationScene.adasAddress).calendar
            expectComparison(adas.line("ORGANIZER"), !=, invitation.calendar.line("ORGANIZER"))
            expectEqual(adas.line("ATTENDEE")?.hasSuffix(":mailto:ada@example.org"), true)

            let rsvp = "/v1/rsvps/" + invitation.token(after: "/rsvps/")
            try await expectEqual(scene.client.send(.put, rsvp, body: #"{"answer": "accepted"}"#).status, 200)
            try await expectEqual(scene.notices("answered", of: scene.olga), ["Gus has accepted: Board"])
            try await scene.change(#"{"location": "Hall"}"#)
            try await expectEqual(scene.newest("changed").calendar.line("ATTENDEE")?.contains("=ACCEPTED"), true)
            try await scene.change(#"{"start": "2090-01-03T10:00"}"#)
            let moved = try await scene.newest("changed").calendar
            expectEqual(moved.line("ATTENDEE")?.contains("=NEEDS-ACTION"), true)
            expectEqual(moved.line("DTSTART"), "DTSTART:20900103T090000Z")

            _ = try await scene.client.send(.post, scene.path + "/cancel", as: scene.olga)
            let cancelled = try await scene.newest("cancelled").calendar
            expectEqual(cancelled.line("METHOD"), "METHOD:CANCEL")
            expectEqual(cancelled.line("SEQUENCE"), "SEQUENCE:3")
            expectEqual(cancelled.line("UID"), invitation.calendar.line("UID"))
            try await expectEqual(scene.site.mails(to: Self.guest).count, 4)
            try await expectEqual(scene.notices("changed", of: scene.ada).count, 2)

            // Olga has invited herself, so her own changes must reach her calendar too.
            let own = try await scene.site.mails(to: "olga@example.org").compactMap { $0.calendar.line("SEQUENCE") }
            expectEqual(own.count, 4)
            try await expectEqual(
                scene.newest("cancelled", to: "olga@example.org").calendar.line("METHOD"),
                "METHOD:CANCEL"
            )
        }
    }

    @Test func attendeesOfEveryPageAreNotifiedOnceUnlessRemoved() async throws {
        try await InvitationScene.run { scene in
            try await scene.invite((1...101).map { #"{"email": "g\#($0)@a.org", "name": "G"}"# }.joined(separator: ","))
            let id = try await scene.guestRecord()["id"].string ?? ""
            _ = try await scene.client.send(.delete, scene.path + "/attendees/" + id, as: scene.olga)
            try await scene.change(#"{"name": "Council"}"#)
            try await expectEqual(scene.newest("cancelled").calendar.line("METHOD"), "METHOD:CANCEL")
            expect(try await scene.site.mails(to: Self.guest, "meeting-changed").isEmpty)
            for number in [1, 97, 98, 101] {
                try await expectEqual(scene.site.mails(to: "g\(number)@a.org", "meeting-changed").count, 1)
            }
        }
    }

    @Test func aStrangerGetsTenMailsADayUntilTheyAcceptAndNoneAfterOptingOut() async throws {
        try await InvitationScene.run { scene in
            let invitation = try await scene.newest("invited")
            for number in 1...10 { try await scene.change(#"{"name": "Offer \#(number)"}"#) }
            try await scene.invite(#"{"email": "Gus+2@example.org", "name": "Tagged"}"#)
            let tagged = try await scene.site.mails(to: "Gus+2@example.org").count
            try await expectEqual(scene.site.mails(to: Self.guest).count + tagged, 10)

            try await scene.reply("ACCEPTED", to: invitation)
            try await scene.change(#"{"name": "Wanted"}"#)
            try await expectEqual(scene.site.mails(to: Self.guest).count + tagged, 11)

            let link = "/v1/unsubscribe/" + invitation.token(after: "/v1/unsubscribe/")
            try await expectEqual(scene.client.send(.post, link).status, 204)
            try await scene.change(#"{"name": "Unwanted"}"#)
            try await expectEqual(scene.site.mails(to: Self.guest).count + tagged, 11)
        }
    }

    @Test func mailBeyondALimitIsDelayedAndShownButACancellationGoesOut() async throws {
        try await InvitationScene.run { scene in
            var last = scene
            for _ in 2...12 {
                _ = try await scene.site.mails(to: Self.guest)
                last = try await scene.another()
                try await last.invite(#"{"email": "\#(Self.guest)", "name": "Gus"}"#)
            }
            try await expectEqual(scene.site.mails(to: Self.guest).count, 10)
            try await expectEqual(scene.guestRecord()["mail"].string, "sent")
            try await expectEqual(last.guestRecord()["mail"].string, "delayed")
            expect(try await last.browser().open(last.page + "/attendees").text.contains("mail is delayed"))
            _ = try await scene.client.send(.post, scene.path + "/cancel", as: scene.olga)
            try await expectEqual(scene.site.mails(to: Self.guest, "meeting-cancelled").count, 1)
            try await scene.site.advance(seconds: 90_000)
            try await expectEqual(scene.site.mails(to: Self.guest, "meeting-invited").count, 12)
        }
    }

    @Test func aGuestsUnknownMailboxGetsNoMoreMail() async throws {
        try await InvitationScene.run { scene in
            await scene.site.rejectMail(to: Self.guest)
            expect(try await scene.site.mails(to: Self.guest).isEmpty)
            await scene.site.rejectMail(to: "other@example.org")
            try await scene.change(#"{"name": "Council"}"#)
            expect(try await scene.site.mails(to: Self.guest).isEmpty)
        }
    }

    @Test func aCalendarsReplyIsTheAnswerUnlessItIsForgedRepeatedOrStale() async throws {
        try await InvitationScene.run { scene in
            let invitation = try await scene.newest("invited")
            expect(try await !scene.reply("ACCEPTED", to: invitation) { $0.replacing("+a", with: "+b") })
            try await expectEqual(scene.guestRecord()["answer"].string, "invited")
            expect(try await scene.reply("TENTATIVE", to: invitation, minute: 20) { $0.uppercased() })
            try await scene.reply("DECLINED", to: invitation, minute: 10)
            try await expectEqual(scene.guestRecord()["answer"].string, "maybe")

            let rsvp = "/v1/rsvps/" + invitation.token(after: "/rsvps/")
            _ = try await scene.client.send(.put, rsvp, body: #"{"answer": "accepted"}"#)
            try await scene.reply("TENTATIVE", to: invitation, minute: 20)
            try await scene.change(#"{"start": "2090-01-03T10:00"}"#)
            expect(try await scene.reply("DECLINED", to: invitation, minute: 30))
            try await expectEqual(scene.guestRecord()["answer"].string, "accepted")
        }
    }

    @Test func anInvitationAfterARemovalEndsTheOldLinks() async throws {
        try await InvitationScene.run { scene in
            var ended: [String] = []
            for _ in 0..<2 {
                ended.append(try await scene.link())
                let attendee = try require(try await scene.guestRecord()["id"].string)
                _ = try await scene.client.send(.delete, scene.path + "/attendees/" + attendee, as: scene.olga)
                try await scene.invite(#"{"email": "\#(InvitationScene.guest)", "name": "Gus"}"#)
                try await expectEqual(scene.client.send(.get, scene.link()).status, 200)
                for link in ended { try await expectEqual(scene.client.send(.get, link).status, 404) }
            }
        }
    }

    @Test func aReplyForOneOccurrenceBecomesAnException() async throws {
        try await InvitationScene.run(#", "recurrence": "FREQ=WEEKLY""#) { scene in
            let invitation = try await scene.newest("invited")
            try await scene.reply("DECLINED", to: invitation, more: "RECURRENCE-ID:20900109T090000Z")
            try await expectEqual(scene.notices("answered", of: scene.olga), ["Gus has declined: Board (2090-01-09)"])
            let path = "/v1/rsvps/\(invitation.token(after: "/rsvps/"))/calendar.ics"
            let file = CalendarLines(try await scene.client.send(.get, path).text)
            expectEqual(file.line("RECURRENCE-ID"), "RECURRENCE-ID;TZID=Europe/Berlin:20900109T100000")
            expectEqual(file.all.filter { $0.hasPrefix("ATTENDEE") }.map { $0.contains("=DECLINED") }, [false, true])
        }
    }

    @Test func aCalendarThatAcceptsAFullMeetingIsNotifiedOnce() async throws {
        try await InvitationScene.run(#", "capacity": 1"#) { scene in
            _ = try await scene.client.send(.put, scene.path + "/rsvp", as: scene.ada, body: #"{"answer": "accepted"}"#)
            let invitation = try await scene.newest("invited")
            for _ in 1...2 { try await scene.reply("ACCEPTED", to: invitation) }
            try await expectEqual(scene.guestRecord()["answer"].string, "invited")
            try await expectEqual(scene.site.mails(to: Self.guest, "meeting-full").count, 1)
        }
    }

    @Test func erasureRemovesANameFromAnswersAndEndsTheFeed() async throws {
        try await InvitationScene.run { scene in
            let url = try await scene.client.send(.post, "/v1/users/me/calendar", as: scene.ada).json["url"].string
            _ = try await scene.client.send(.put, scene.path + "/rsvp", as: scene.ada, body: #"{"answer": "maybe"}"#)
            try await expectEqual(scene.notices("answered", of: scene.olga), ["Buy now may attend: Board"])
            let body = #"{"password": "password of ada"}"#
            _ = try await scene.client.send(.delete, "/v1/users/me", as: scene.ada, body: body)
            try await expectEqual(scene.notices("answered", of: scene.olga), ["[deleted] may attend: Board"])
            try await expectEqual(scene.client.send(.get, CalendarFeedTests.path(of: url)).status, 404)
        }
    }
}
