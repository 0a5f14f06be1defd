import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

/// The model's clock starts on Sunday, 15 June 2025.
@Suite struct SeriesMailTests {
    private static let weekly = #", "recurrence": "FREQ=WEEKLY;COUNT=4""#

    @Test func aMovedDateIsLinkedAndAskedAgain() async throws {
        try await InvitationSite.test(Self.weekly) { world in
            try await world.reply("ACCEPTED", to: world.newest("invited"))
            for start in ["2090-01-11T10:00", "2090-01-09T10:00"] {
                try await world.changeDate("2090-01-09T10:00", #"{"start": "\#(start)"}"#)
                let mail = try await world.newest("changed")
                expectContains(mail.text, mail.token(after: "/rsvps/") + "/dates/2090-01-09T10:00")
                let statuses = try SchedulingMessage(mail: mail.text)?.instances().map(\.status)
                expectEqual(statuses, ["ACCEPTED", "NEEDS-ACTION", "ACCEPTED", "ACCEPTED"])
            }
        }
    }

    @Test func aReminderLinksToItsDate() async throws {
        try await InvitationSite.test { first in
            let world = try await first.another(start: "2025-06-18T10:00", Self.weekly)
            try await world.invite(#"{"email": "jo@example.org"}"#)
            try await world.site.advance(seconds: 2 * 86_400)
            expect(try await world.newest("reminder", to: "jo@example.org").text.contains("/dates/2025-06-18T10:00"))
        }
    }

    @Test func endingASeriesIsACancellationThatKeepsEarlierDates() async throws {
        try await InvitationSite.test(Self.weekly) { world in
            try await world.change(#"{"recurrence": "FREQ=WEEKLY;COUNT=1"}"#)
            let mail = try await world.newest("cancelled")
            expectContains(mail.text, "this date and the following ones are cancelled")
            expectContains(mail.text, "2090-01-09 10:00")
            expectNotContains(mail.text, "2090-01-02 10:00")
            try expectEqual(SchedulingMessage(mail: mail.text)?.instances().count, 1)
        }
    }

    /// After eight days, the removed guest is erased.
    @Test(arguments: [0, 9]) func aRemovalAndANewInvitationEachHaveANewSequence(days: Int64) async throws {
        try await InvitationSite.test { world in
            _ = try await world.newest("invited")
            let id = try await world.guestRecord()["id"].string ?? ""
            _ = try await world.client.send(.delete, world.path + "/attendees/" + id, as: world.olga)
            let removal = try await world.newest("cancelled").calendar
            expectEqual(removal.line("SEQUENCE"), "SEQUENCE:1")
            expectNil(removal.line("STATUS"))

            try await world.site.advance(seconds: days * 86_400)
            let olga = try await world.client.again("olga", id: world.olga.id)
            let body = #"{"attendees": [{"email": "\#(InvitationSite.guest)"}]}"#
            _ = try await world.client.send(.post, world.path + "/attendees", as: olga, body: body)
            try await expectEqual(world.newest("invited").calendar.line("SEQUENCE"), "SEQUENCE:2")
        }
    }

    @Test func erasureReachesTheInboxOfASuccessor() async throws {
        try await InvitationSite.test { world in
            let club = try await world.client.post("/v1/organizations", strings: ["name": "Club"], as: world.ada)
            let id = try require(club.json["id"].string)
            let member = "/v1/organizations/\(id)/members/\(world.olga.id)"
            _ = try await world.client.send(.put, member, as: world.ada, body: #"{"role": "manager"}"#)
            let kim = try await world.client.signedUp("kim", email: "kim@example.org")
            let outing = try await world.another(#", "organizationId": "\#(id)""#)
            try await outing.invite(#"{"username": "kim"}"#)
            _ = try await world.client.send(.delete, member, as: world.ada)
            try await outing.answer("maybe", as: kim)
            try await expectEqual(world.notices("answered", of: world.ada), ["Buy now may attend: Outing"])
            _ = try await world.client.send(.delete, "/v1/users/me", as: kim, body: #"{"password": "password of kim"}"#)
            try await expectEqual(world.notices("answered", of: world.ada), ["[deleted] may attend: Outing"])
        }
    }
}
