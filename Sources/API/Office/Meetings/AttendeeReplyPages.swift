internal import APIFrame
internal import APIPlatform
internal import DomainMeetings

/// Shows organizers what attendees have written, and lets them enter an answer that they got in another way.
struct AttendeeReplyPages: MeetingPageGroup {
    let platform: Platform

    var routes: [PageRoute] {
        [
            PageRoute("/meetings/{meeting}/messages", for: .users, show: showMessages),
            PageRoute("/meetings/{meeting}/attendees/{attendee}/answer", for: .users, show: showEntry, send: enter),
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
        let visit = try await organizersVisit(call)
        let page = try await meetings.messages(of: visit.meeting.id, for: call.user(), call.page(limit: 25))
        let rows = page.items.map { message, author in
            let when = TimeText.span(message.createdAt, nil, in: visit.meeting.timeZone, now: visit.view.now)
            return Row(name: author.name, when: when, sender: message.sender, text: message.text)
        }
        let view = Messages(head: MeetingHead(visit, call), rows: rows, more: call.next(page))
        return .page("meeting-messages", view, title: "Messages about " + visit.meeting.name)
    }

    private struct Entry: Sendable {
        let head: MeetingHead
        let attendee: String
        let dates: [MeetingForm.Option]
    }

    @Sendable private func showEntry(_ call: PageCall) async throws -> PageReply {
        let visit = try await organizersVisit(call)
        let attendee = try await meetings.attendee(call.id("attendee"), of: visit.view)
        let coming = visit.meeting.recurrence == nil ? [] : visit.timetable.occurrences(from: visit.view.now, limit: 25)
        let dates = coming.filter { !$0.isCancelled }.map {
            let value = $0.occurrence.description
            return MeetingForm.Option(value: value, text: visit.when($0), isChosen: value == call.form.text("date"))
        }
        let view = Entry(head: MeetingHead(visit, call), attendee: attendee.name, dates: dates)
        return .page("meeting-entry", view, title: "Enter an answer: " + visit.meeting.name)
    }

    @Sendable private func enter(_ call: PageCall) async throws -> PageReply {
        let visit = try await organizersVisit(call)
        let reply = try AnswerForm.reply(call, for: call.form.text("date").flatMap { LocalDateTime($0) })
        _ = try await RetryPolicy().run(
            { try await meetings.enter(reply, for: call.id("attendee"), of: visit.meeting.id, by: call.user()) },
            settledBy: \.isAboutState
        )
        return .redirect(visit.base + "/attendees?done=saved")
    }
}
