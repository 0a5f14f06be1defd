import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainMeetings

/// Shows organizers what attendees have written, and lets them enter an answer that they got in another way. The
/// attendee is notified of such an answer.
struct AttendeeReplyPages: MeetingPageGroup {
    let platform: Platform

    var routes: [PageRoute] {
        [
            PageRoute("/meetings/{meeting}/messages", for: .users, show: showMessages),
            PageRoute(
                "/meetings/{meeting}/attendees/{attendee}/answer",
                for: .users,
                performing: [.put("/v1/meetings/{meeting}/attendees/{attendee}/rsvp")],
                show: showEntry,
                send: enter
            ),
        ]
    }

    private struct Row: Sendable {
        let name: String
        let when: String
        let sender: String?
        let text: String
    }

    private struct Messages: Sendable {
        let head: MeetingHead
        let rows: [Row]
        let more: String?
    }

    @Sendable private func showMessages(_ call: PageCall) async throws -> PageReply {
        let series = try await organizersVisit(call)
        let page = try await series.page(call.page(limit: 25)) { part, request in
            try await meetings.messages(of: part.meeting.id, for: call.user(), request).map { message, author in
                let when = TimeText.span(message.createdAt, nil, in: part.meeting.timeZone, now: series.now)
                return Row(name: author.name, when: when, sender: message.sender, text: message.text)
            }
        }
        let view = Messages(head: MeetingHead(series, call), rows: page.items, more: call.next(page))
        return .page("meeting-messages", view, title: "Messages about " + series.name)
    }

    private struct Entry: Sendable {
        let head: MeetingHead
        let attendee: String
        let dates: [MeetingForm.Option]
    }

    @Sendable private func showEntry(_ call: PageCall) async throws -> PageReply {
        let series = try await organizersVisit(call)
        let part = series.part(of: call)
        let attendee = try await meetings.attendee(call.id("attendee"), of: part.view)
        let chosen = (call.form.text("date") ?? call.query["date"]).flatMap { LocalDateTime($0) }
        // The attendee's id is valid only in this part. The list of attendees leads to the others.
        var coming = part.timetable.occurrences(from: series.now, limit: 25)
        if let found = chosen.flatMap(part.timetable.occurrence(at:)), !coming.contains(found) { coming.append(found) }
        let dates = coming.filter { !$0.isCancelled }.map {
            MeetingDate(part: part, occurrence: $0).option(chosen: chosen)
        }
        let view = Entry(head: MeetingHead(series, call), attendee: attendee.name, dates: series.repeats ? dates : [])
        return .page("meeting-entry", view, title: "Enter an answer: " + series.name)
    }

    @Sendable private func enter(_ call: PageCall) async throws -> PageReply {
        let part = try await organizersVisit(call).part(of: call)
        let reply = try AnswerForm.reply(call, for: call.form.text("date").flatMap { LocalDateTime($0) })
        let attendee: AttendeeID = try call.id("attendee")
        let user: UserID = try call.user()
        _ = try await RetryPolicy().run(
            { try await meetings.enter(reply, for: attendee, of: part.meeting.id, by: user) },
            settledBy: \.isAboutState
        )
        return .redirect(part.base + "/attendees?done=saved" + (reply.occurrence.map { "&date=\($0)" } ?? ""))
    }
}
