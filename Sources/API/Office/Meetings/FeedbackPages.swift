internal import APIFrame
internal import APIKit
internal import APIPlatform
internal import DomainMeetings

/// Giving feedback on a meeting, and reading it.
struct FeedbackPages: MeetingPageGroup {
    let platform: Platform

    var routes: [PageRoute] {
        shared("/rate", show: showForm, send: give) + [
            PageRoute("/meetings/{meeting}/feedback", for: .users, show: showAll)
        ]
    }

    // MARK: Attendees

    private struct Rating: Sendable {
        let head: MeetingHead
        /// Nil if no occurrence takes the visitor's feedback now.
        let date: String?
        let when: String?
        let ratings: [MeetingForm.Option]
        let others: [MenuLink]
    }

    private static let ratings = ["Poor", "Fair", "Good", "Very good", "Excellent"]

    @Sendable private func showForm(_ call: PageCall) async throws -> PageReply {
        let visit = try await visit(call)
        var form = call.form
        let open = meetings.occurrencesOpenForFeedback(visit.view)
        let wanted = (form.text("date") ?? call.query["date"]).flatMap { LocalDateTime($0) }
        let chosen = open.first { $0.occurrence == wanted } ?? open.first
        if let chosen, let given = try await meetings.ownFeedback(on: chosen.occurrence, visit.view) {
            form.suggest("\(given.rating)", for: "rating")
            form.suggest(given.comment, for: "comment")
        }
        let view = Rating(
            head: MeetingHead(visit, call),
            date: chosen?.occurrence.description,
            when: chosen.map(visit.when),
            ratings: zip(1..., Self.ratings).reversed().map { number, text in
                MeetingForm.Option(
                    value: "\(number)",
                    text: "\(number) – \(text)",
                    isChosen: form.text("rating") == "\(number)"
                )
            },
            others: open.filter { $0 != chosen }.map {
                MenuLink(
                    address: "\(visit.base)/rate?date=\($0.occurrence)",
                    text: visit.when($0),
                    isCurrent: false
                )
            }
        )
        return .page("meeting-rate", view, title: "Feedback on " + visit.meeting.name, form: form)
    }

    @Sendable private func give(_ call: PageCall) async throws -> PageReply {
        let visit = try await visit(call)
        let (rating, comment) = try call.read { form in
            (
                form.requiredNumber("rating", "Your rating", MeetingLimits.rating),
                form.optional("comment", "Comment", PastedTextRule(MeetingLimits.commentCharacters))
            )
        }
        let date = call.form.text("date").flatMap { LocalDateTime($0) }
        try await call.repeating {
            try await meetings.giveFeedback(rating: Int(rating), comment: comment, on: date, as: call.meetingCaller())
        }
        return .redirect(visit.base + "?done=rated")
    }

    // MARK: Organizers

    private struct Row: Sendable {
        let rating: String
        let comment: String?
        let day: String?
    }

    private struct All: Sendable {
        let head: MeetingHead
        let ratingCount: String
        let average: String?
        let rows: [Row]
        let more: String?
    }

    @Sendable private func showAll(_ call: PageCall) async throws -> PageReply {
        let visit = try await organizersVisit(call)
        let summary = try await meetings.feedback(
            on: nil,
            of: visit.meeting.id,
            for: call.user(),
            call.page(limit: 100)
        )
        let rows = summary.page.items.map { feedback in
            let start = visit.timetable.occurrence(at: feedback.occurrence)?.start ?? feedback.occurrence
            return Row(
                rating: "\(feedback.rating) of 5",
                comment: feedback.comment,
                day: visit.meeting.recurrence == nil ? nil : start.date.inWords
            )
        }
        let view = All(
            head: MeetingHead(visit, call),
            ratingCount: "\(summary.count)",
            average: summary.averageHundredths.map(MeetingSchemas.averageText),
            rows: rows,
            more: call.next(summary.page)
        )
        return .page("meeting-feedback", view, title: "Feedback on " + visit.meeting.name)
    }
}
