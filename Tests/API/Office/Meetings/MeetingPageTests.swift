import Domain
import TestAssertions
import Testing

@testable import API
@testable import APIOffice
@testable import APIPageFramework
@testable import APITestSupport

/// Meetings in a browser without scripts. The model's clock starts on Sunday, 15 June 2025.
@Suite struct MeetingPageTests {
    private static let weekly = [
        "name": "Board <b>", "start": "2025-06-10T10:00", "timeZone": "europe/berlin", "repeat": "weekly", "times": "4",
        "link": "meet.example.org/board", "agenda": "1. Budget",
    ]

    @Test func anOrganizerAndAGuestGoThroughASeries() async throws {
        let site = try await MailScene()
        try await site.test { client in
            let ada = Browser(client.client)
            let gus = Browser(client.client)
            try await ada.signUp("ada")
            let form = try await ada.open("/meetings/new").form()
            let attendees = try await ada.send(form, Self.weekly)
            expectContains(attendees.text, "The meeting is created")
            try await expectEqual(ada.send(form, Self.weekly).address, attendees.address)
            let base = String(attendees.address.prefix { $0 != "?" }.dropLast("/attendees".count))

            let unknown = try await ada.send(attendees.form(), ["people": "Gus Grey <gus@example.org>, @nobody"])
            expectEqual(unknown.status, 422)
            expectContains(unknown.text, "No account has the username “nobody”")
            let invited = try await ada.send(unknown.form(), ["people": "Gus Grey <gus@example.org>"])
            expectContains(invited.text, "Gus Grey gus@example.org No answer")

            let link = "/rsvps/" + (try await site.invitationToken(of: "gus@example.org"))
            let invitation = try await gus.open(link)
            expectContains(invitation.text, "Board <b>")
            expectContains(invitation.text, "Tuesday 17 June, 10 am to 11 am")
            expectContains(invitation.html, "href=\"https://meet.example.org/board\"")
            expectNotContains(invitation.html, "href=\"\(base)")
            expect(try await gus.send(invitation.form(), ["answer": "accepted"]).text.contains("Gus Grey : Coming"))
            let date = try await gus.open(link + "/dates/2025-06-24T10:00")
            expect(try await gus.send(date.form(), ["answer": "rejected"]).text.contains("Not coming"))
            expect(try await ada.open(base + "/attendees").text.contains("24 June: not coming"))

            let editor = try await ada.open(base + "/dates/2025-06-17T10:00/edit").form()
            for _ in 0..<2 {
                let moved = try await ada.send(editor, ["start": "2025-06-18 14:00"])
                expectContains(moved.text, "Moved from Tuesday 17 June, 10 am")
            }
            try await expectEqual(ada.send(editor, ["start": "2025-06-19T14:00"]).status, 409)
            let last = try await ada.open(base + "/dates/2025-07-01T10:00/edit").form()
            expect(try await ada.send(last, ["step": "cancel"]).text.contains("This date is cancelled"))
            let dates = try await gus.open(link + "/dates").text
            expectContains(dates, "Wednesday 18 June, 2 pm to 3 pm")
            expectContains(dates, "11 am Cancelled")

            let rating = try await gus.open(link + "/rate")
            try await expectEqual(gus.send(rating.form()).status, 422)
            expect(try await gus.send(rating.form(), ["rating": "4", "comment": "Brisk"]).text.contains("Thank you"))
            let feedback = try await ada.open(base + "/feedback").text
            expectContains(feedback, "Average 4 of 5 Ratings 1 Brisk 10 June 2025")
            expectNotContains(feedback, "Gus")

            // The series has begun, so this is refused unless the picker reproduces the rule.
            let renamed = try await ada.send(ada.open(base + "/edit").form(), ["name": "Council"])
            expectContains(renamed.text, "Saved")
            expectContains(renamed.text, "1. Budget")
            expect(
                try await ada.send(ada.open(base + "/dates/2025-06-10T10:00/edit").form(), ["minutes": "A new roof"])
                    .text.contains(
                        "A new roof"
                    )
            )
            expect(try await ada.open("/meetings?q=roof").text.contains("Council"))
            _ = try await ada.send(ada.open(base + "/cancel").form())
            try await expectEqual(gus.send(invitation.form(), ["answer": "maybe"]).status, 409)
            _ = try await ada.send(ada.open(base + "/archive").form())
            expect(try await ada.open("/meetings").text.contains("No meetings here"))
            expect(try await ada.open("/meetings?show=archive").text.contains("Cancelled, archived"))
        }
    }

    @Test func thePickerBuildsRulesAndReportsInvalidChoices() async throws {
        let start = try require(LocalDateTime("2027-03-30T10:00"))
        let zone = try require(NamedTimeZone("Europe/Berlin"))
        let rules: [(fields: [String: String], rule: String)] = [
            (["repeat": "daily", "every": "2", "on-FR": "yes"], "FREQ=DAILY;INTERVAL=2"),
            (["repeat": "weekly", "on-FR": "yes", "on-TU": "yes", "times": "9"], "FREQ=WEEKLY;BYDAY=TU,FR;COUNT=9"),
            (["repeat": "monthly", "monthly": "lastWeekday"], "FREQ=MONTHLY;BYDAY=-1TU"),
            (["repeat": "monthly", "monthly": "weekday"], "FREQ=MONTHLY;BYDAY=5TU"),
            (["repeat": "weekly", "rule": "freq=monthly; byday=1tu,5tu"], "FREQ=MONTHLY;BYDAY=1TU,5TU"),
            (["repeat": "yearly", "until": "2030-03-30"], "FREQ=YEARLY;UNTIL=20300330T225959Z"),
        ]
        for (fields, text) in rules {
            var form = Form(for: .nobody, fields)
            var again = Form(for: .nobody)
            let rule = RecurrencePicker.read(&form, start: start, zone: zone)
            expectEqual(rule, (try RecurrenceRule(parsing: text)))
            RecurrencePicker.suggest(rule, start: start, zone: zone, in: &again)
            expectEqual(RecurrencePicker.read(&again, start: start, zone: zone), rule)
        }
        let errors: [(fields: [String: String], name: String)] = [
            (["repeat": "hourly"], "repeat"), (["repeat": "weekly", "on-FR": "yes"], "weekdays"),
            (["repeat": "monthly", "monthly": "lastDay"], "monthly"), (["repeat": "daily", "every": "1000"], "every"),
            (["repeat": "daily", "until": "2027-03-29"], "until"), (["repeat": "daily", "rule": "often"], "rule"),
            (["repeat": "daily", "until": "2027-04-29", "times": "2"], "until"),
        ]
        for (fields, name) in errors {
            var form = Form(for: .nobody, fields)
            expectNil(RecurrencePicker.read(&form, start: start, zone: zone))
            expectEqual(form.faults.map(\.name), [name])
        }
    }

    @Test func inviteesAreReadAsPeopleWriteThem() {
        let text =
            "@berta\n\"Doe, Jo\" <jo@example.org>;\r\nGus Grey\tgus@example.org\n\n@carl@home\nmailto:a@b.c d@e.f"
        let expected: [MeetingInvitee] = [
            .user(username: "berta"), .guest(email: "jo@example.org", name: "Doe, Jo"),
            .guest(email: "gus@example.org", name: "Gus Grey"), .user(username: "carl@home"),
            .guest(email: "a@b.c", name: "a@b.c"), .guest(email: "d@e.f", name: "d@e.f"),
        ]
        expectEqual(InviteeList(text).invitees, expected)

        // Whatever precedes it on other lines, an address is found once, and never with its delimiters.
        let pieces = ["\"", ",", ";", "<", ">", "@", " ", "\n", "a", "mailto:", "\u{301}", "„"]
        var state: UInt64 = 1
        for _ in 0..<300 {
            let noise = (0..<12).map { _ in
                state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
                return pieces[Int(state >> 33) % pieces.count]
            }
            let found = InviteeList(noise.joined() + "\nZ <z@example.org>")
            expectEqual(found.invitees.last, .guest(email: "z@example.org", name: "Z"), "\(noise)")
        }
    }
}
