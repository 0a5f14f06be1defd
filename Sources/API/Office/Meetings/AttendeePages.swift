import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainMeetings

/// Invites and removes a meeting's attendees, and lists them with their answers for one date.
struct AttendeePages: MeetingPageGroup {
    let platform: Platform

    var routes: [PageRoute] {
        [
            PageRoute(
                "/meetings/{meeting}/attendees",
                for: .users,
                performing: [.inviteAttendees],
                show: show,
                send: invite
            ),
            PageRoute(
                sendingTo: "/meetings/{meeting}/attendees/{attendee}/remove",
                performing: [.delete("/v1/meetings/{meeting}/attendees/{attendee}")],
                remove
            ),
        ]
    }

    private struct Row: Sendable {
        let name: String
        let email: String?
        let label: MeetingLabel
        let exceptions: String?
        let remark: String?
        /// The page on which an organizer enters this attendee's answer.
        let entry: String?
        let removal: String?
    }

    private struct View: Sendable {
        let head: MeetingHead
        let tally: String
        let canInvite: Bool
        /// For a series, the day of the first date that an invitation discloses.
        let readableFrom: String?
        let lacksMail: Bool
        let hasAttendees: Bool
        let dates: [MeetingForm.Option]
        let words: String
        let answer: String?
        let filters: [MenuLink]
        let rows: [Row]
        let more: String?
    }

    private static let answerFilters: [(answer: MeetingAnswer?, text: String)] = [
        (nil, "All"), (.invited, "No answer"), (.accepted, "Coming"), (.maybe, "Maybe"), (.rejected, "Not coming"),
    ]

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let series = try await organizersVisit(call)
        let date = call.query["date"].flatMap { LocalDateTime($0) }.flatMap { series.date($0, call) } ?? series.next
        let words = String((call.query["q"] ?? "").trimmed.prefix(200))
        var filter = AttendeeFilter()
        filter.occurrence = date.slot
        filter.words = words.isEmpty ? nil : words
        filter.answer = MeetingAnswer.allCases.first { $0.name == call.query["answer"] }
        func query(_ answer: MeetingAnswer?) -> String {
            "date=\(date.slot)" + (answer.map { "&answer=" + $0.name } ?? "")
                + (words.isEmpty ? "" : "&q=" + URLText.encoded(words))
        }
        let page = try await meetings.attendees(
            of: date.part.meeting.id,
            for: call.user(),
            matching: filter,
            call.page(limit: 100)
        ).page
        let view = View(
            head: MeetingHead(series, call),
            tally: try await answers(on: date),
            canInvite: series.current.meeting.status == .scheduled,
            readableFrom: series.repeats ? series.current.meeting.start.date.inWords : nil,
            lacksMail: !platform.notifications.hasMail,
            hasAttendees: !page.items.isEmpty || filter.words != nil || call.query["date"] != nil
                || filter.answer != nil || series.parts.count > 1,
            dates: series.repeats ? Self.dates(around: date, in: series) : [],
            words: words,
            answer: filter.answer?.name,
            filters: Self.answerFilters.map { answer, text in
                MenuLink(
                    address: "\(date.part.base)/attendees?\(query(answer))",
                    text: text,
                    isCurrent: answer == filter.answer
                )
            },
            rows: zip(page.items, try await meetings.mailStatuses(of: page.items)).map { Self.row($0, $1, on: date) },
            more: call.next(page).map { $0 + "&" + query(filter.answer) }
        )
        return .page("meeting-attendees", view, title: "Attendees of " + series.name)
    }

    private static func dates(around date: MeetingDate, in series: SeriesVisit) -> [MeetingForm.Option] {
        let start = date.occurrence.startsAt
        let later = series.dates(from: start, limit: 13).filter {
            $0.occurrence > date.occurrence && !$0.occurrence.isCancelled
        }
        return (series.dates(before: start, limit: 12) + [date] + later).map { $0.option(chosen: date.slot) }
    }

    private static func row(_ attendee: MeetingAttendee, _ mail: MailStatus?, on date: MeetingDate) -> Row {
        let meeting = date.part.meeting
        let path = "\(date.part.base)/attendees/\(attendee.id)"
        return Row(
            name: attendee.isErased ? "A former user" : attendee.name,
            email: attendee.email == attendee.name ? nil : attendee.email,
            label: MeetingLabel(attendee, for: date.slot, in: meeting),
            exceptions: exceptions(of: attendee, besides: date),
            remark: remark(on: attendee, mail, for: date),
            entry: date.takesAnswers && !attendee.isErased ? "\(path)/answer?date=\(date.slot)" : nil,
            removal: meeting.status == .archived && attendee.user != nil ? nil : path + "/remove"
        )
    }

    private static func remark(on attendee: MeetingAttendee, _ mail: MailStatus?, for date: MeetingDate) -> String? {
        let fate: String? =
            switch mail?.fate {
            case .delayed: "The last email is delayed by a daily limit."
            case .bounced, .blocked, .failed: "The last email could not be delivered."
            case .optedOut: "They have turned off email about meetings."
            case .queued, .sent, .withdrawn, nil: nil
            }
        let remarks = [attendee.isEntered(for: date.slot) ? "Entered by an organizer." : nil, fate].compactMap(\.self)
        return remarks.isEmpty ? nil : remarks.joined(separator: " ")
    }

    /// Describes the next few answers for single dates that differ from the answer for the series.
    private static func exceptions(of attendee: MeetingAttendee, besides shown: MeetingDate) -> String? {
        let texts = shown.part.exceptions(of: attendee).filter { $0.slot != shown.slot }.prefix(5).map { date in
            "\(date.day): \(MeetingLabel(attendee, for: date.slot, in: date.part.meeting).text.lowercased())"
        }
        return texts.isEmpty ? nil : texts.joined(separator: "; ")
    }

    @Sendable private func invite(_ call: PageCall) async throws -> PageReply {
        let id = try await organizersVisit(call).current.meeting.id
        let text = call.form.text("people") ?? ""
        let list = InviteeList(text)
        if let entry = list.ambiguous.first {
            let advice =
                "Write a name and its address on one line, as in Jo Doe <jo@example.org>. "
                + "Only if this is their username on this site, put @ before it."
            throw Self.rejection(["“\(entry.prefix(80))” has no email address. \(advice)"], call)
        }
        let invitees = list.invitees
        guard MeetingLimits.inviteesPerRequest.contains(invitees.count) else {
            let limit = MeetingLimits.inviteesPerRequest.upperBound
            throw Self.rejection(
                [invitees.isEmpty ? "Please fill this in." : "Please invite at most \(limit) at a time."],
                call
            )
        }
        let key = try call.key(for: .inviteAttendees.with(id), choosing: .string(text))
        do {
            _ = try await call.runIdempotent {
                try await meetings.invite(
                    invitees,
                    to: id,
                    by: call.user(),
                    once: key,
                    answer: MeetingSchemas.invited
                )
            }
        } catch let error as DomainError where !error.faults.isEmpty {
            throw Self.rejection(error.faults.prefix(5).map { Self.sentence($0, invitees) }, call)
        } catch let error as GuestLimitReached {
            throw Self.rejection([error.problem.detail ?? error.problem.title], call)
        }
        return .redirect("/meetings/\(id)/attendees?done=invited")
    }

    private static func sentence(_ fault: DomainError.Fault, _ invitees: [MeetingInvitee]) -> String {
        let position = fault.pointer.split(separator: "/").dropFirst().first.flatMap { Int($0) }
        switch position.map({ invitees[$0] }) {
        case .user(let username): return "No account has the username “\(username.prefix(80))”."
        case .guest(let email, let name):
            return "“\((fault.pointer.hasSuffix("/name") ? name : email).prefix(80))” \(fault.detail)."
        case nil: return "The list \(fault.detail)."
        }
    }

    private static func rejection(_ sentences: [String], _ call: PageCall) -> FormRejection {
        var form = call.form.renewed()
        for sentence in sentences { form.refuse("people", "People", sentence) }
        return FormRejection(form: form)
    }

    @Sendable private func remove(_ call: PageCall) async throws -> PageReply {
        let id: MeetingID = try call.id("meeting")
        try await call.repeating {
            try await meetings.remove(call.id("attendee"), from: id, by: call.user())
        }
        return .redirect("/meetings/\(id)/attendees?done=removed")
    }
}
