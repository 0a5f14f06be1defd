import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

/// The model's clock starts on Sunday, 15 June 2025.
@Suite struct SeriesMailTests {
    private static let weekly = #", "recurrence": "FREQ=WEEKLY;COUNT=4""#

    @Test func aMovedDateIsLinkedAndAskedAgain() async throws {
        try await InvitationScene.run(Self.weekly) { scene in
            try await scene.reply("ACCEPTED", to: scene.newest("invited"))
            for start in ["2090-01-11T10:00", "2090-01-09T10:00"] {
                try await scene.changeDate("2090-01-09T10:00", #"{"start": "\#(start)"}"#)
                let mail = try await scene.newest("changed")
                expectContains(mail.text, mail.token(after: "/rsvps/") + "/dates/2090-01-09T10:00")
                let statuses = try SchedulingMessage(mail: mail.text)?.instances().map(\.status)
                expectEqual(statuses, ["ACCEPTED", "NEEDS-ACTION", "ACCEPTED", "ACCEPTED"])
            }
        }
    }

    @Test func aReminderLinksToItsDate() async throws {
        try await InvitationScene.run { first in
            let scene = try await first.another(start: "2025-06-18T10:00", Self.weekly)
            try await scene.invite(#"{"email": "jo@example.org"}"#)
            try await scene.site.advance(seconds: 2 * 86_400)
            expect(try await scene.newest("reminder", to: "jo@example.org").text.contains("/dates/2025-06-18T10:00"))
        }
    }

    @Test func endingASeriesIsACancellationThatKeepsEarlierDates() async throws {
        try await InvitationScene.run(Self.weekly) { scene in
            try await scene.change(#"{"recurrence": "FREQ=WEEKLY;COUNT=1"}"#)
            let mail = try await scene.newest("cancelled")
            expectContains(mail.text, "this date and the following ones are cancelled")
            expectContains(mail.text, "2090-01-09 10:00")
            expectNotContains(mail.text, "2090-01-02 10:00")
            try expectEqual(SchedulingMessage(mail: mail.text)?.instances().count, 1)
        }
    }

    /// After eight days, the removed guest is erased.
    @Test(arguments: [0, 9]) func aRemovalAndANewInvitationEachHaveANewSequence(days: Int64) async throws {
        try await InvitationScene.run { scene in
            _ = try await scene.newest("invited")
            let id = try await scene.guestRecord()["id"].string ?? ""
            _ = try await scene.client.send(.delete, scene.path + "/attendees/" + id, as: scene.olga)
            let removal = try await scene.newest("cancelled").calendar
            expectEqual(removal.line("SEQUENCE"), "SEQUENCE:1")
            expectNil(removal.line("STATUS"))

            try await scene.site.advance(seconds: days * 86_400)
            let olga = try await scene.client.again("olga", id: scene.olga.id)
            let body = #"{"attendees": [{"email": "\#(InvitationScene.guest)"}]}"#
            _ = try await scene.client.send(.post, scene.path + "/attendees", as: olga, body: body)
            try await expectEqual(scene.newest("invited").calendar.line("SEQUENCE"), "SEQUENCE:2")
        }
    }

    @Test func erasureReachesTheInboxOfASuccessor() async throws {
        try await InvitationScene.run { scene in
            let club = try await scene.client.post("/v1/organizations", strings: ["name": "Club"], as: scene.ada)
            let id = try require(club.json["id"].string)
            let member = "/v1/organizations/\(id)/members/\(scene.olga.id)"
            _ = try await scene.client.send(.put, member, as: scene.ada, body: #"{"role": "manager"}"#)
            let kim = try await scene.client.signedUp("kim", email: "kim@example.org")
            let outing = try await scene.another(#", "organizationId": "\#(id)""#)
            try await outing.invite(#"{"username": "kim"}"#)
            _ = try await scene.client.send(.delete, member, as: scene.ada)
            try await outing.answer("maybe", as: kim)
            try await expectEqual(scene.notices("answered", of: scene.ada), ["Buy now may attend: Outing"])
            _ = try await scene.client.send(.delete, "/v1/users/me", as: kim, body: #"{"password": "password of kim"}"#)
            try await expectEqual(scene.notices("answered", of: scene.ada), ["[deleted] may attend: Outing"])
        }
    }
}
