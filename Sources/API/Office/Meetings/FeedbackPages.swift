import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainMeetings

/// The pages on which attendees rate a meeting, and organizers read the ratings.
struct FeedbackPages: MeetingPageGroup {
    let platform: Platform

    var routes: [PageRoute] {
        let rating: ([Endpoint], [Endpoint]) = (
            [.put("/v1/meetings/{meeting}/feedback")], [.put("/v1/rsvps/{token}/feedback")]
        )
        return shared("/rate", performing: rating, show: showForm, send: give) + [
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

    private static let ratings = [trKey("Poor"), trKey("Fair"), trKey("Good"), trKey("Very good"), trKey("Excellent")]

    @Sendable private func showForm(_ call: PageCall) async throws -> PageReply {
        let series = try await visit(call)
        var form = call.form
        let open = series.datesOpenForFeedback(meetings)
        let wanted = (form.text("date") ?? call.query["date"]).flatMap { LocalDateTime($0) }
        let chosen = open.first { $0.slot == wanted } ?? open.first
        if let chosen, let given = try await meetings.ownFeedback(on: chosen.slot, chosen.part.view) {
            form.suggest("\(given.rating)", for: "rating")
            form.suggest(given.comment, for: "comment")
        }
        let view = Rating(
            head: MeetingHead(series, call),
            date: chosen?.slot.description,
            when: chosen?.when,
            ratings: zip(1..., Self.ratings).reversed().map { number, text in
                MeetingForm.Option(
                    value: "\(number)",
                    text: "\(number) – \(tr(key: text))",
                    isChosen: form.text("rating") == "\(number)"
                )
            },
            others: open.filter { $0.slot != chosen?.slot }.map {
                MenuLink(
                    address: "\($0.part.base)/rate?date=\($0.slot)",
                    text: $0.when,
                    isCurrent: false
                )
            }
        )
        return .page("meeting-rate", view, title: tr("Feedback on \(series.name)"), form: form)
    }

    @Sendable private func give(_ call: PageCall) async throws -> PageReply {
        let series = try await visit(call)
        let (rating, comment) = try call.read { form in
            (
                form.requiredNumber("rating", tr("Your rating"), MeetingLimits.rating),
                form.optional("comment", tr("Comment"), PastedTextRule(MeetingLimits.commentCharacters))
            )
        }
        let date = call.form.text("date").flatMap { LocalDateTime($0) }
        let part = date.flatMap { series.date($0, call)?.part } ?? series.part(of: call)
        try await call.repeating {
            try await meetings.giveFeedback(rating: Int(rating), comment: comment, on: date, as: part.caller(call))
        }
        return .redirect(part.base + "?done=rated")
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
        let series = try await organizersVisit(call)
        func summary(_ part: MeetingVisit, _ request: PageRequest) async throws -> MeetingFeedbackSummary {
            try await meetings.feedback(on: nil, of: part.meeting.id, for: call.user(), request)
        }
        let page = try await series.page(call.page(limit: 100)) { part, request in
            try await summary(part, request).page.map { feedback in
                let start = part.timetable.occurrence(at: feedback.occurrence)?.start ?? feedback.occurrence
                let day = series.repeats ? start.date.inWords : nil
                return Row(rating: "\(feedback.rating) of 5", comment: feedback.comment, day: day)
            }
        }
        var summaries: [MeetingFeedbackSummary] = []
        for part in series.parts { summaries.append(try await summary(part, PageRequest(limit: 1))) }
        let total = MeetingFeedbackSummary(totalOf: summaries)
        let view = All(
            head: MeetingHead(series, call),
            ratingCount: "\(total.count)",
            average: total.averageHundredths.map(MeetingSchemas.averageText),
            rows: page.items,
            more: call.next(page)
        )
        return .page("meeting-feedback", view, title: "Feedback on " + series.name)
    }
}

extension SeriesVisit {
    /// Returns the dates on which the visitor can give feedback now, latest first.
    func datesOpenForFeedback(_ meetings: Meetings) -> [MeetingDate] {
        parts.reversed().flatMap { part in
            meetings.occurrencesOpenForFeedback(part.view).map { MeetingDate(part: part, occurrence: $0) }
        }
    }
}
