import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

/// The pages of a weekly series, whose dates are the Mondays of January 2090.
@Suite struct DatePageTests {
    private static let weekly = #", "recurrence": "FREQ=WEEKLY;COUNT=5", "location": "Hall""#

    @Test func anAnswerOnADatesPageIsCountedAndListedForThatDateOnly() async throws {
        try await InvitationScene.run(Self.weekly) { scene async throws in
            let olga = try await scene.browser()
            let gus = Browser(scene.client.client)
            let link = try await scene.guestPage()
            try await gus.submit(link, ["answer": "accepted"]).text.expect(has: "saved for all dates")
            try await gus.submit(link, ["answer": "rejected"]).text.expect(has: "Gus : Not coming")
            try await gus.submit(link + date(16), ["answer": "maybe"]).text.expect(has: "Gus : Maybe")
            try await olga.open(scene.page).text.expect(has: "0 coming, 0 maybe, 1 not coming")
            try await olga.open(scene.page + date(9)).text.expect(has: "1 coming, 0 maybe, 0 not coming")

            for (query, isListed) in [
                ("answer=rejected", true), ("answer=accepted", false), ("answer=accepted&date=2090-01-09T10:00", true),
                ("q=GUS", true), ("q=ada", false),
            ] {
                let text = try await olga.open(scene.page + "/attendees?" + query).text
                expectEqual(text.contains("Gus " + InvitationScene.guest), isListed, "\(query)")
            }

            try await gus.submit(link, ["answer": "accepted", "dates": "all"]).text.expect(has: "Gus : Coming")
            try await olga.submit(scene.page + date(9) + "/edit", ["start": "2090-01-11T10:00"])
            try await gus.open(link + date(9)).text.expect(has: "Please answer again")
        }
    }

    @Test func aGuestGetsMailInTheLanguageAndZoneOfTheirAnswer() async throws {
        try await InvitationScene.run(Self.weekly) { scene async throws in
            let gus = Browser(scene.client.client)
            let link = try await scene.guestPage()
            try await gus.submit(link, ["answer": "accepted", "timeZone": "Mars"])
            try await gus.submit(link + "?lang=de", ["answer": "accepted", "dates": "all", "timeZone": "Asia/Tokyo"])
            try await scene.changeDate("2090-01-09T10:00", #"{"start": "2090-01-09T11:00"}"#)
            try await scene.newest("changed").text.expect(has: "Ihrer Ortszeit: 2090-01-09 19:00 (Asia/Tokyo)")
            try await scene.browser().submit(scene.page + date(16) + "/following", ["start": "2090-01-16T12:00"])
            try await scene.newest("invited").text.expect(has: "Ihrer Ortszeit: 2090-01-16 20:00 (Asia/Tokyo)")
        }
    }

    @Test func theEditorWarnsOfRulesThatOutlookRejectsAndItsExampleWorks() async throws {
        try await InvitationScene.run { scene async throws in
            let olga = try await scene.browser()
            let rule = "FREQ=MONTHLY; BYDAY=MO,TU,WE,TH,FR; BYSETPOS=-1"
            try await olga.open(scene.page + "/edit").text.expect(has: "Outlook may reject", rule, lacks: "1TU,3TU")
            try await olga.submit(
                scene.page + "/edit",
                ["start": "2090-01-31T10:00", "repeat": "monthly", "rule": rule]
            )
            try await olga.open(scene.page + "/dates").text.expect(has: "28 April")
        }
    }

    @Test func aSplitSeriesIsOneMeetingToThoseInvitedToAllOfIt() async throws {
        try await InvitationScene.run(Self.weekly) { scene async throws in
            let olga = try await scene.browser()
            let guest = Browser(scene.client.client)
            let link = try await scene.guestPage()
            try await olga.submit(scene.page + date(2) + "/edit", ["agenda": "Salaries"])
            try await olga.submit(scene.page + date(16) + "/following", ["start": "2090-01-16T11:00"])
            for list in ["/meetings", "/meetings?q=board"] {
                try await expectEqual(olga.open(list).html.ranges(of: "<bdi>Board</bdi>").count, 1)
            }
            try await guest.open(scene.guestPage()).text.expect(has: "16 January 2090, 11 am")

            // A link that was mailed before the split follows its date.
            try await guest.submit(link + date(23), ["answer": "maybe", "note": "Late train"]).text.expect(
                has: "11 am to noon"
            )
            try await guest.submit(link + date(9), ["answer": "maybe", "note": "Early bus"])
            let messages = try await olga.open(scene.page + "/messages").text
            expectContains(messages, "Late train")
            expectContains(messages, "Early bus")

            try await olga.submit(scene.page + "/attendees", ["people": "all@example.org"])
            let whole = try await guest.open(scene.guestPage(of: "all@example.org") + "/dates").text
            expectEqual(whole.ranges(of: "January 2090").count, 5, "\(whole)")

            let later = try await scene.client.send(.get, scene.path, as: scene.olga).json["nextId"].string ?? ""
            let body = #"{"attendees": [{"email": "late@example.org", "name": "Late"}]}"#
            _ = try await scene.client.send(.post, "/v1/meetings/\(later)/attendees", as: scene.olga, body: body)
            let partial = try await guest.open(scene.guestPage(of: "late@example.org") + date(2)).text
            expectEqual(partial.ranges(of: "January 2090").count, 3, "\(partial)")
            expectNotContains(partial, "Salaries")

            try await olga.submit(scene.page + "/cancel", [:])
            try await guest.open(link + date(30)).text.expect(has: "This date is cancelled")
        }
    }

    @Test func anAgendaMovesWithItsDateToAnotherWeekdayDespiteADoubleClick() async throws {
        try await InvitationScene.run(Self.weekly) { scene async throws in
            let olga = try await scene.browser()
            try await olga.submit(scene.page + date(16) + "/edit", ["agenda": "The roof"])
            let form = try await olga.open(scene.page + date(16) + "/following").form()
            for _ in 1...2 {
                let text = try await olga.send(form, ["start": "2090-01-17T10:00", "name": "Council"]).text
                text.expect(has: "Council Change this date", "Tuesday 17 January", "The roof")
            }
            try await olga.open(scene.page + date(16)).text.expect(has: "no longer in the series")
        }
    }

    @Test func aMonthlyBoardMovesToAnotherWeekWithItsCancelledAndMovedDates() async throws {
        try await InvitationScene.run { first async throws in
            let rule = #", "recurrence": "FREQ=MONTHLY;BYDAY=2TU;COUNT=3""#
            let scene = try await first.another(start: "2090-04-11T19:00", rule)
            let saturday = #"{"start": "2090-05-13T10:00", "durationMinutes": 180, "location": "Town hall"}"#
            try await scene.changeDate("2090-05-09T19:00", saturday)
            try await scene.changeDate("2090-06-13T19:00", #"{"cancelled": true}"#)
            let olga = try await scene.browser()
            let refused = try await olga.send(olga.open(scene.page + "/edit").form(), ["start": "2090-07-18T19:00"])
            expectEqual(refused.status, 409)
            refused.text.expect(has: "9 May 2090 has its own time")

            try await olga.submit(scene.page + "/edit", ["start": "2090-04-18T19:00"])
            let may = try await olga.open(scene.page + "/dates/2090-05-16T19:00").text
            may.expect(has: "Saturday 13 May 2090, 10 am to 1 pm", "Town hall")
            try await olga.open(scene.page + "/dates/2090-06-20T19:00").text.expect(has: "This date is cancelled")
        }
    }

    @Test func minutesKeepAColleaguesAgendaAndSurviveCancellingTheDate() async throws {
        try await InvitationScene.run(Self.weekly) { scene async throws in
            let olga = try await scene.browser()
            let editor = scene.page + date(2) + "/edit"
            let form = try await olga.open(editor).form()
            try await olga.submit(editor, ["agenda": "The roof"])
            let conflict = try await olga.send(form, ["agenda": "The cellar"])
            expectEqual(conflict.status, 409)
            expectContains(conflict.html, "The roof")
            expectContains(conflict.html, "The cellar")
            let text = try await olga.send(form, ["minutes": "No quorum", "step": "cancel"]).text
            text.expect(has: "This date is cancelled", "The roof", "No quorum")
        }
    }

    @Test func anInvitationIsInTheGuestsLanguage() async throws {
        try await InvitationScene.run(Self.weekly) { scene async throws in
            let gus = Browser(scene.client.client)
            let link = try await scene.guestPage()
            let text = try await gus.open(link + "?lang=de").text
            expectAll(["Montag, 2. Januar", "Jede Woche", "Nehmen Sie teil?"], "\(text)") { text.contains($0) }
            try await gus.submit(link, ["answer": "accepted"]).text.expect(has: "für alle Termine gespeichert")
        }
    }

    private func date(_ day: Int) -> String { "/dates/2090-01-\(day < 10 ? "0" : "")\(day)T10:00" }
}

extension InvitationScene {
    fileprivate func guestPage(of address: String = guest) async throws -> String {
        String(try await link(of: address).dropFirst("/v1".count))
    }
}

extension Browser {
    @discardableResult fileprivate func submit(_ address: String, _ typed: [String: String]) async throws -> Window {
        let page = try await send(open(address).form(), typed)
        expectEqual(page.status, 200, "\(address): \(page.text)")
        return page
    }
}
