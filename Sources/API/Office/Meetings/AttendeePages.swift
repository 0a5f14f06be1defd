internal import APIFrame
internal import APIKit
internal import APIPlatform
internal import DomainMeetings

/// Invites, lists and removes a meeting's attendees.
struct AttendeePages: MeetingPageGroup {
    let platform: Platform

    var routes: [PageRoute] {
        [
            PageRoute("/meetings/{meeting}/attendees", for: .users, show: show, send: invite),
            PageRoute(sendingTo: "/meetings/{meeting}/attendees/{attendee}/remove", remove),
        ]
    }

    private struct Row: Sendable {
        let name: String
        let email: String?
        let label: MeetingLabel
        let exceptions: String?
        let remark: String?
        let entry: String?
        let removal: String?
    }

    private struct View: Sendable {
        let head: MeetingHead
        let tally: String
        let canInvite: Bool
        let lacksMail: Bool
        let rows: [Row]
        let more: String?
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let visit = try await organizersVisit(call)
        let (meeting, page) = try await meetings.attendees(
            of: visit.meeting.id,
            for: call.user(),
            call.page(limit: 100)
        )
        let rows = zip(page.items, try await meetings.mailStatuses(of: page.items)).map { attendee, mail in
            Row(
                name: attendee.isErased ? "A former user" : attendee.name,
                email: attendee.email == attendee.name ? nil : attendee.email,
                label: MeetingLabel(attendee, in: meeting),
                exceptions: Self.exceptions(of: attendee, visit),
                remark: Self.remark(on: attendee, mail),
                entry: meeting.status == .scheduled && !attendee.isErased
                    ? "\(visit.base)/attendees/\(attendee.id)/answer" : nil,
                removal: meeting.status == .archived && attendee.user != nil
                    ? nil : "\(visit.base)/attendees/\(attendee.id)/remove"
            )
        }
        let view = View(
            head: MeetingHead(visit, call),
            tally: try await meetings.tally(of: visit.view).words,
            canInvite: meeting.status == .scheduled,
            lacksMail: !platform.notifications.hasMail,
            rows: rows,
            more: call.next(page)
        )
        return .page("meeting-attendees", view, title: "Attendees of " + meeting.name)
    }

    private static func remark(on attendee: MeetingAttendee, _ mail: MailStatus?) -> String? {
        let fate: String? =
            switch mail?.fate {
            case .delayed: "The last email is delayed by a daily limit."
            case .bounced, .blocked, .failed: "The last email could not be delivered."
            case .optedOut: "They have turned off email about meetings."
            case .queued, .sent, .withdrawn, nil: nil
            }
        let remarks = [attendee.isEntered ? "Entered by an organizer." : nil, fate].compactMap(\.self)
        return remarks.isEmpty ? nil : remarks.joined(separator: " ")
    }

    /// Describes the next few answers for single dates that differ from the answer for the series.
    private static func exceptions(of attendee: MeetingAttendee, _ visit: MeetingVisit) -> String? {
        let today = TimeText.parts(visit.view.now, in: visit.meeting.timeZone)
        var texts: [String] = []
        for own in attendee.occurrenceAnswers where own.answer != attendee.answer && texts.count < 5 {
            guard let found = visit.timetable.occurrence(at: visit.meeting.slot(onDateOf: own.occurrence)),
                found.endsAt > visit.view.now
            else {
                continue
            }
            let day = TimeText.parts(found.startsAt, in: visit.meeting.timeZone).day(now: today)
            texts.append("\(day): \(MeetingLabel(attendee, for: own.occurrence, in: visit.meeting).text.lowercased())")
        }
        return texts.isEmpty ? nil : texts.joined(separator: "; ")
    }

    @Sendable private func invite(_ call: PageCall) async throws -> PageReply {
        let id: MeetingID = try call.id("meeting")
        let text = call.form.text("people") ?? ""
        let list = InviteeList(text)
        if let entry = list.ambiguous.first {
            let advice = "Put @ before a username, or write a guest as Jo Doe <jo@example.org>."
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
                try await meetings.invite(invitees, to: id, by: call.user(), once: key, answer: MeetingSchemas.invited)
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
        case .user(let username): return "“\(username.prefix(80))” is neither a username nor an email address."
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
        try await call.repeating { try await meetings.remove(call.id("attendee"), from: id, by: call.user()) }
        return .redirect("/meetings/\(id)/attendees?done=removed")
    }
}
