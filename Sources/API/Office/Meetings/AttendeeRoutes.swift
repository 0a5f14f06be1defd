package import APIRequestHandling
import APISiteServices
import DomainMeetings
import HTTPTypes
import Hummingbird

/// The routes for a meeting's invitations, answers, messages and feedback. A meeting's organizers are the managers and
/// owners of its organization.
struct AttendeeRoutes: SimpleRouteGroup {
    static let title = "Meeting attendees"
    static let about = """
        Organizers invite users, and guests who have no account. Users answer with their access token, and guests with \
        the token from the link in their invitation. Answers do not change the meeting's ETag.
        """
    static let problems = [full, meetingChanged, tooManyAttendees]

    private static let full = ProblemKind("full", 409, "No place is left.")
    private static let meetingChanged = ProblemKind("meeting-changed", 409, "The meeting has a new time.")
    private static let tooManyAttendees = ProblemKind("too-many-attendees", 409, "The meeting has too many attendees.")
    private static let closed = [ProblemKind.illegalTransition, MeetingRoutes.archived]

    private static let path = "/v1/meetings/{meeting}"
    private static let token: [String: Schema] = ["token": .string(length: 1...100)]
    private static let occurrence = QueryParameter("occurrence", MeetingTimeRule(), "Only for this occurrence.")

    let platform: Platform
    private var meetings: Meetings { platform.meetings }

    var routes: [Route] { ofOrganizers + ofReplies + ofUsers + ofGuests }

    private var ofReplies: [Route] {
        [
            Route(
                .put(Self.path + "/attendees/{attendee}/rsvp"),
                "Enters an attendee's answer, and notifies them. For the meeting's organizers.",
                for: .users(foreign: 404),
                query: [MeetingRoutes.allParts],
                body: AttendeeBodies.reply,
                reply: .value(MeetingSchemas.attendee),
                problems: Self.closed + [Self.full, Self.meetingChanged]
            ) { call in
                let view = try await meetings.enter(
                    call.body,
                    for: call.id("attendee"),
                    of: call.id("meeting"),
                    by: call.user(),
                    scope: call.meetingScope()
                )
                return try Self.answered(view, call.body.occurrence)
            },
            Route(
                .get(Self.path + "/messages"),
                "Lists attendees' notes and mailed replies, newest first. For the meeting's organizers.",
                details: """
                    A calendar's reply counts as an answer if its `ATTENDEE` is the invited address, with or without a \
                    `+tag`, whoever sends it. Its note becomes a message. A reply for "this and following" dates is \
                    recorded for the first, with a message that says so. A reply under another address, a delegation, \
                    a proposal of another time (`COUNTER`), and a reply to a time that has changed or a date that is \
                    cancelled, over or unknown become messages, and leave the answer unchanged. An attendee who \
                    accepts a full meeting is notified that it is full. A reply that arrives after a newer one changes \
                    nothing.

                    Gala omits the text that Google Calendar generates, and the bare sentence "… has accepted your \
                    invitation". It cannot tell other generated text from a note. Messages beyond an attendee's 100, \
                    out-of-office replies and mail from a removed attendee are treated as inbound mail for support.
                    """,
                for: .users(foreign: 404),
                reply: .page(MeetingSchemas.message)
            ) { call in
                try await meetings.messages(of: call.id("meeting"), for: call.user(), call.page)
            },
        ]
    }

    private var ofOrganizers: [Route] {
        [
            Route(
                .get(Self.path + "/attendees"),
                "Lists a meeting's attendees and their answers. For its organizers.",
                for: .users(foreign: 404),
                query: [Self.occurrence],
                reply: .page(MeetingSchemas.attendee)
            ) { call in
                let occurrence = try call.parameter(Self.occurrence)
                let (meeting, page) = try await meetings.attendees(
                    of: call.id("meeting"),
                    for: call.user(),
                    matching: AttendeeFilter(occurrence: occurrence),
                    call.page
                )
                try Self.validate(occurrence, of: meeting)
                let items = zip(page.items, try await meetings.mailStatuses(of: page.items)).map {
                    MeetingSchemas.Answered(attendee: $0, meeting: meeting, occurrence: occurrence, mail: $1)
                }
                return Page(items: items, places: page.places, next: page.next)
            },
            Route(
                .inviteAttendees,
                "Invites users and guests.",
                details: """
                    Inviting a current attendee again changes nothing. A user can invite `meetings.guestsPerDay` \
                    guests a day, and then gets 429.

                    An invitation to a confirmed address also appears in that account. Somebody who is invited by \
                    address and by username is listed twice until they answer `accepted` or `maybe`. A request with \
                    more than 100 invitations, or with invitations to several parts, takes several commits. After a \
                    504, repeat it to invite the rest.
                    """,
                for: .users(foreign: 404),
                key: .optional,
                query: [MeetingRoutes.laterParts],
                bodyBytesLimit: 1 << 20,
                body: AttendeeBodies.invitees,
                reply: .recorded(MeetingSchemas.attendees, statuses: [200]),
                problems: Self.closed + [Self.tooManyAttendees, .upgradeNotFinished]
            ) { call in
                try await meetings.invite(
                    call.body,
                    to: call.id("meeting"),
                    by: call.user(),
                    scope: call.meetingScope(),
                    once: call.keyWithMeetingScope(),
                    answer: MeetingSchemas.invited
                )
            },
            Route(
                .delete(Self.path + "/attendees/{attendee}"),
                "Removes an attendee, and frees their place. A guest is erased eight days later. Idempotent.",
                for: .users(foreign: 404),
                query: [MeetingRoutes.allParts],
                reply: .nothing,
                problems: [MeetingRoutes.archived]
            ) { call in
                try await meetings.remove(
                    call.id("attendee"),
                    from: call.id("meeting"),
                    by: call.user(),
                    scope: call.meetingScope()
                )
            },
            Route(
                .get(Self.path + "/feedback"),
                "Returns the feedback on a meeting, without names. For its organizers.",
                for: .users(foreign: 404),
                query: [Self.occurrence],
                reply: Self.feedbackReply
            ) { call in
                let occurrence = try call.parameter(Self.occurrence)
                return try await meetings.feedback(on: occurrence, of: call.id("meeting"), for: call.user(), call.page)
            },
        ]
    }

    private static var feedbackReply: Reply<MeetingFeedbackSummary> {
        let summary = MeetingSchemas.feedbackSummary
        let found = ResponseDescription(
            status: 200,
            about: "The totals, and a page of the list.",
            schema: summary.schema
        )
        return Reply([found], isPage: true) { result, context in
            let cursor = result.page.next.map { Lists.cursor(to: $0, of: context.request) }
            return try .json(summary.text((result, cursor)), headers: Caching.never.headers, in: context.budget)
        }
    }

    private var ofUsers: [Route] {
        let access = Access.users(foreign: 404)
        return [
            Route(
                .get(Self.path + "/rsvp"),
                "Returns the caller's answer.",
                for: access,
                query: [Self.occurrence],
                reply: .value(MeetingSchemas.attendee)
            ) { call in
                try await Self.answered(meetings.view(as: call.meetingCaller()), call.parameter(Self.occurrence))
            },
            answering(Self.path + "/rsvp", "Answers the caller's invitation.", for: access) { try $0.meetingCaller() },
            rating(Self.path + "/feedback", "Gives or replaces the caller's feedback.", for: access) {
                try $0.meetingCaller()
            },
        ]
    }

    private var ofGuests: [Route] {
        let path = "/v1/rsvps/{token}"
        return [
            Route(
                .get(path),
                "Returns the answer and the meeting of an invitation's link.",
                for: .nobody,
                query: [Self.occurrence],
                texts: Self.token,
                reply: .value(MeetingSchemas.invitation)
            ) { call in
                let view = try await meetings.view(as: call.tokenCaller)
                return (try Self.answered(view, call.parameter(Self.occurrence)), view)
            },
            answering(path, "Answers by an invitation's link.", for: .nobody) { $0.tokenCaller },
            rating(path + "/feedback", "Gives or replaces feedback by an invitation's link.", for: .nobody) {
                $0.tokenCaller
            },
        ]
    }

    private func answering(
        _ path: String,
        _ summary: String,
        for access: Access,
        _ caller: @escaping @Sendable (Call<MeetingReply>) throws -> MeetingCaller
    ) -> Route {
        Route(
            .put(path),
            summary,
            details:
                "Only `accepted` takes a place. An answer for one occurrence overrides that for the whole meeting.",
            for: access,
            query: [MeetingRoutes.allParts],
            texts: access == .nobody ? Self.token : [:],
            bodyBytesLimit: 32 << 10,
            body: AttendeeBodies.ownReply,
            reply: .value(MeetingSchemas.attendee),
            problems: Self.closed + [Self.full, Self.meetingChanged]
        ) { call in
            let view = try await meetings.answer(call.body, as: caller(call), scope: call.meetingScope())
            return try Self.answered(view, call.body.occurrence)
        }
    }

    private func rating(
        _ path: String,
        _ summary: String,
        for access: Access,
        _ caller: @escaping @Sendable (Call<AttendeeBodies.Feedback>) throws -> MeetingCaller
    ) -> Route {
        Route(
            .put(path),
            summary,
            details: "For attendees who accepted, from the start until `meetings.feedbackDays` after the end.",
            for: access,
            texts: access == .nobody ? Self.token : [:],
            bodyBytesLimit: 32 << 10,
            body: AttendeeBodies.feedback,
            reply: .value(MeetingSchemas.feedback),
            problems: Self.closed + [.forbidden]
        ) { call in
            try await meetings.giveFeedback(
                rating: call.body.rating,
                comment: call.body.comment,
                on: call.body.occurrence,
                as: caller(call)
            )
        }
    }

    private static func answered(_ view: MeetingView, _ occurrence: LocalDateTime?) throws -> MeetingSchemas.Answered {
        guard let attendee = view.attendee else { throw Problem.notFound() }
        try validate(occurrence, of: view.meeting)
        return MeetingSchemas.Answered(attendee: attendee, meeting: view.meeting, occurrence: occurrence)
    }

    private static func validate(_ occurrence: LocalDateTime?, of meeting: Meeting) throws {
        if let occurrence, MeetingTimetable(meeting).occurrence(at: occurrence) == nil {
            throw Problem.invalid(parameter: "occurrence", "must be an occurrence of the meeting")
        }
    }
}

extension Call {
    fileprivate var tokenCaller: MeetingCaller { .token(context.parameters.get("token") ?? "") }
}

extension Endpoint {
    package static let inviteAttendees = Endpoint.post("/v1/meetings/{meeting}/attendees")
}

extension GuestLimitReached: ProblemConvertible {
    package var problem: Problem {
        var problem = Problem.rateLimited(retryAfterSeconds: max(1, Int(wait.components.seconds)))
        problem.detail = "This would exceed the number of guests that one user can invite in a day. Nobody was invited."
        return problem
    }
}
