import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

/// What a calendar's reply cannot change reaches the organizers as a message.
@Suite struct CalendarReplyTests {
    private static let weekly = #", "recurrence": "FREQ=WEEKLY""#
    private static let declined = "ATTENDEE;PARTSTAT=DECLINED:mailto:gus@example.org"

    @Test func aCounterProposalIsAMessageWithItsTime() async throws {
        try await InvitationScene.run { scene in
            let event = [Self.declined, "DTSTART:20900103T130000Z", "COMMENT:Tuesday?"]
            let expected = "[Proposes a time for the meeting: 2090-01-03 14:00 (Europe/Berlin).]\n\nTuesday?"
            try await expectEqual(scene.messages(after: event, method: "COUNTER"), [expected])
            try await expectEqual(scene.guestRecord()["answer"].string, "invited")
        }
    }

    @Test func aNoteInTheMailsTextIsKeptOnce() async throws {
        try await InvitationScene.run { scene in
            expect(try await scene.messages(after: [Self.declined], text: "Gus has declined your invitation.").isEmpty)
            try await expectEqual(scene.messages(after: [Self.declined], text: "I am ill."), ["I am ill."])
            let generated = "Gus has declined. https://calendar.google.com/calendar/"
            try await expectEqual(scene.messages(after: [Self.declined], text: generated).count, 1)
            let both = try await scene.messages(after: [Self.declined, #"COMMENT:Sorry\n"#], text: "Sorry")
            expectEqual(both, ["Sorry", "I am ill."])
        }
    }

    @Test func anotherPersonsAnswerIsOnlyAMessage() async throws {
        try await InvitationScene.run { scene in
            let messages = try await scene.messages(after: ["ATTENDEE;PARTSTAT=DECLINED:mailto:aide@example.org"])
            try requireComparison(messages.count, ==, 1)
            expectContains(messages[0], "from aide@example.org, which is not the invited")
            try await expectEqual(scene.guestRecord()["answer"].string, "invited")
            let onBehalf = #"ATTENDEE;SENT-BY="mailto:aide@example.org";PARTSTAT=ACCEPTED:MAILTO:Gus@example.org"#
            try await expectEqual(scene.messages(after: [onBehalf]), messages)
            try await expectEqual(scene.guestRecord()["answer"].string, "accepted")
        }
    }

    @Test func whatIsNotRecordedIsExplained() async throws {
        try await InvitationScene.run(Self.weekly) { scene in
            let delegated = #"ATTENDEE;PARTSTAT=DELEGATED;DELEGATED-TO="mailto:jo@example.org":mailto:gus@example.org"#
            try await scene.changeDate("2090-01-16T10:00", #"{"start": "2090-01-17T10:00"}"#)
            let cases = [
                ([Self.declined, "RECURRENCE-ID;RANGE=THISANDFUTURE:20900109T090000Z"], "and all following dates"),
                ([Self.declined, "RECURRENCE-ID:20900111T090000Z"], "does not identify a date"),
                ([Self.declined, "RECURRENCE-ID:20900116T090000Z"], "The time has changed"),
                ([Self.declined, "RECURRENCE-ID:soon"], "without a readable answer"),
                ([delegated], "delegated the meeting to jo@example.org"),
            ]
            for (event, words) in cases {
                let newest = try await scene.messages(after: event).first
                expectEqual(newest?.contains(words), true, "\(words)")
            }
            try await expectEqual(scene.notices("answered", of: scene.olga), ["Gus has declined: Board (2090-01-09)"])
        }
    }
}

extension InvitationScene {
    /// Delivers an automatic reply of Gus's calendar twice, and returns the meeting's messages.
    fileprivate func messages(
        after event: [String],
        method: String = "REPLY",
        text: String = ""
    ) async throws -> [String] {
        let invitation = try await newest("invited").calendar
        let organizer = try require(invitation.line("ORGANIZER")?.split(separator: "mailto:").last)
        let head: [String] = [
            "From: gus@example.org", "To: \(organizer)", "Subject: Board", "Auto-Submitted: auto-generated",
            "Content-Type: multipart/alternative; boundary=b", "", "--b", "Content-Type: text/plain", "", text, "--b",
            "Content-Type: text/calendar", "", "BEGIN:VCALENDAR", "PRODID:-//Google Inc//Google Calendar//EN",
            "METHOD:\(method)", "BEGIN:VEVENT", invitation.line("UID") ?? "", "SEQUENCE:0",
        ]
        let mail = (head + event + ["END:VEVENT", "END:VCALENDAR", "--b--", ""]).joined(separator: "\r\n")
        for _ in 1...2 { try await client.deliverReply(mail) }
        return try await items("messages").compactMap { $0["text"].string }
    }
}
