import APIPageFramework
package import APIRequestHandling
import APISiteServices
import DomainMeetings
import HTTPTypes
import Hummingbird
import KVStore

/// `/v1/meetings`: meetings and their occurrences.
struct MeetingRoutes: SimpleRouteGroup {
    static let title = "Meetings"
    static let about = """
        A meeting happens once or repeats by a rule, at the same local time. The managers and owners of its \
        organization change it. The organization's members and its attendees can read it, and others get 404. A member \
        who is neither a manager nor invited does not see its minutes and files. A meeting ends with its last \
        occurrence, and is archived `meetings.archiveDays` after it ended or was cancelled.
        """
    static let problems = [archived, alreadyBegun, unsupportedRecurrence, capacityBelowAccepted, tooManyChanges]

    static let archived = ProblemKind("archived", 409, "The resource is archived and cannot be changed.")
    private static let alreadyBegun = ProblemKind("already-begun", 409, "The meeting has begun.")
    static let unsupportedRecurrence = ProblemKind(
        "unsupported-recurrence",
        422,
        "The recurrence rule is not supported."
    )
    private static let capacityBelowAccepted = ProblemKind(
        "capacity-below-accepted",
        409,
        "More attendees than that have accepted."
    )
    private static let tooManyChanges = ProblemKind(
        "too-many-changes",
        409,
        "Too many occurrences differ from the rule."
    )

    /// Fits the longest agenda and minutes, with every character escaped as a surrogate pair.
    private static let bodyBytesLimit = 1_280 << 10

    private static let organization = QueryParameter(
        "organizationId",
        .id(OrganizationID.self),
        "Only meetings of this organization."
    )
    private static let event = QueryParameter("eventId", .id(EventID.self), "Only meetings of this event.")
    private static let status = QueryParameter(
        "status",
        .choice(Meeting.Status.self),
        "Only meetings with this status."
    )
    private static let from = QueryParameter("from", .time, "Only occurrences that end after this time.")
    private static let to = QueryParameter("to", .time, "Only occurrences that start before this time.")
    private static let words = QueryParameter(
        "q",
        .text(1...200),
        "Only meetings with all these words in their name, agendas or minutes. Ignores case and accents."
    )
    private static let occurrence: [String: Schema] = ["occurrence": MeetingTimeRule().schema]

    let platform: Platform
    private var meetings: Meetings { platform.meetings }

    var routes: [Route] { ofAll + ofOne + steps + ofOccurrences + ofFollowing }

    private var ofAll: [Route] {
        [
            Route(
                .get("/v1/meetings"),
                "Lists the meetings that the caller can read, newest first.",
                details: """
                    `from` and `to` select meetings with an occurrence in that period. With a filter, a page may be \
                    short or empty and still have a `nextCursor`.
                    """,
                for: .users,
                query: [Self.organization, Self.event, Self.status, Self.from, Self.to, Self.words],
                reply: .page(MeetingSchemas.meeting)
            ) { call in
                var filter = MeetingFilter()
                filter.organization = try call.parameter(Self.organization)
                filter.event = try call.parameter(Self.event)
                filter.statuses = try call.parameter(Self.status).map { [$0] }
                (filter.from, filter.to) = try Self.period(of: call)
                filter.words = try call.parameter(Self.words)
                return try await meetings.list(filter, for: call.user(), call.page)
            },
            Route(
                .createMeeting,
                "Creates a meeting.",
                details: """
                    `recurrence` is a daily, weekly, monthly or yearly RRULE (RFC 5545) with at most one occurrence a day.
                    """,
                for: .users,
                key: .optional,
                bodyBytesLimit: Self.bodyBytesLimit,
                body: NewMeetingBody.read,
                reply: .recorded(MeetingSchemas.meeting, hasVersion: true),
                problems: [Self.unsupportedRecurrence]
            ) { call in
                try await meetings.create(
                    call.body.details(),
                    for: call.body.owner(for: call.user()),
                    by: call.user(),
                    once: call.key,
                    answer: MeetingSchemas.created
                )
            },
        ]
    }

    private var ofOne: [Route] {
        let reply = Reply<MeetingView>.tagged(MeetingSchemas.meeting) { $0.version }
        return [
            Route(.get("/v1/meetings/{meeting}"), "Returns a meeting.", for: .users(foreign: 404), reply: reply) {
                call in
                try await meetings.view(as: call.meetingCaller())
            },
            Route(
                .patch("/v1/meetings/{meeting}"),
                "Changes a whole meeting.",
                details: """
                    A new time keeps the answers and marks them as `outdated`. Occurrences that have ended keep their \
                    agenda, location, link and duration. No occurrence loses its notes or files. Once the meeting has \
                    begun, start, time zone and rule are fixed except for `COUNT` and `UNTIL`. After it has ended or \
                    was cancelled, only `agenda`, `minutes` and `attachmentIds` change. Unless it was cancelled, a \
                    change can still add a coming occurrence or correct a mistyped start.

                    A start counts as mistyped if there is no feedback, and either the meeting was already over when \
                    it was entered, or no occurrence has begun since then and the start moves by at least 300 days. \
                    Attendees are notified of every change except that of `reminderMinutes`.

                    With another start or rule, an occurrence whose day is still in the series keeps its changes. If \
                    its day is gone, the notes, files, location and link of the n-th occurrence go to the new n-th \
                    occurrence. Its cancellation and its own start and duration go along too, if the series did not \
                    meet on the new day before, and that day is less than a week from the old one or, in a monthly \
                    series, in the same month. Otherwise the request gets `illegal-transition`, which names the date. \
                    However, an earlier end of the series drops such an occurrence, and a rule that adds no day drops \
                    a cancelled one. Notes or files for which no occurrence is left stay in the list as a cancelled \
                    occurrence; if that occurrence has begun, or the meeting would no longer repeat, the request gets \
                    409.
                    """,
                for: .users(foreign: 404),
                hasVersion: true,
                query: [Self.laterParts],
                bodyBytesLimit: Self.bodyBytesLimit,
                body: MeetingInput.fields.readChanges,
                reply: reply,
                problems: [.illegalTransition] + Self.problems
            ) { call in
                try await meetings.change(
                    call.id("meeting"),
                    seen: call.version,
                    by: call.user(),
                    scope: call.meetingScope(),
                    call.body.edit()
                )
            },
        ]
    }

    private var steps: [Route] {
        let reply = Reply.recorded(MeetingSchemas.meeting, statuses: [200])
        return [
            Route(
                .cancelMeeting,
                "Cancels a meeting, and notifies its attendees.",
                details: "Repeating it changes nothing. Admins can cancel any meeting.",
                for: .users(foreign: 404),
                key: .optional,
                query: [Self.allParts],
                isBodyOptional: true,
                body: Self.reason,
                reply: reply,
                problems: [.illegalTransition, Self.archived]
            ) { call in
                try await meetings.take(
                    .cancel,
                    of: call.id("meeting"),
                    reason: call.body,
                    by: call.user(),
                    scope: call.meetingScope(),
                    isAdmin: call.context.hasAdminRole,
                    once: call.keyWithMeetingScope(),
                    answer: MeetingSchemas.changed
                )
            },
            Route(
                .archiveMeeting,
                "Archives a meeting that has ended or was cancelled.",
                details: "Repeating it changes nothing.",
                for: .users(foreign: 404),
                key: .optional,
                query: [Self.allParts],
                reply: reply,
                problems: [.illegalTransition, Self.archived]
            ) { call in
                try await meetings.take(
                    .archive,
                    of: call.id("meeting"),
                    by: call.user(),
                    scope: call.meetingScope(),
                    once: call.keyWithMeetingScope(),
                    answer: MeetingSchemas.changed
                )
            },
            moderation(
                "hide",
                "Hides all parts of a meeting from their attendees, and stops their mail except cancellations. Idempotent."
            ),
            moderation("show", "Shows a hidden meeting to its attendees again. Idempotent."),
        ]
    }

    @Sendable private static func reason(_ body: inout Body) -> String? {
        body.optional("reason", .text(MeetingLimits.reasonCharacters), "Shown to the attendees.")
    }

    /// The organization's members can still read a hidden meeting. Showing it again does not send the dropped emails.
    private func moderation(_ step: String, _ summary: String) -> Route {
        Route(
            .post("/v1/meetings/{meeting}/" + step),
            summary,
            for: .admins,
            reply: .nothing
        ) { call in
            try await meetings.setHidden(step == "hide", call.id("meeting"), call.actor())
        }
    }

    /// The routes that change or cancel one occurrence together with all later ones.
    private var ofFollowing: [Route] {
        let path = "/v1/meetings/{meeting}/occurrences/{occurrence}/following"
        let reply = Reply<MeetingView>.tagged(MeetingSchemas.meeting) { $0.version }
        return [
            Route(
                .patch(path),
                "Changes a coming occurrence and all that follow it.",
                details: """
                    Unless this occurrence is the first, the series ends before it, and a new meeting with the same \
                    attendees continues it. Returns the meeting that has these occurrences afterwards.

                    The two meetings are parts of a split series, and the earlier one names the later in `nextId`. \
                    Occurrences take their notes and files along. The meeting's own minutes, files, messages and \
                    feedback stay with the earlier part, which is not archived automatically while a later part is \
                    scheduled. Attendees read only the parts to which they were invited.

                    Unless a request has `scope=part`, invitations and changes also reach the later parts with a \
                    coming occurrence, which take only the members that changed, but no minutes or files. An answer \
                    for the whole meeting and a cancellation reach all parts with a coming occurrence. Removing an \
                    attendee, archiving and hiding reach all parts. Parts must not overlap. Without `scope=part`, only \
                    the last part's end can change, and its `UNTIL` follows a new weekday so that the number of dates \
                    stays.
                    """,
                for: .users(foreign: 404),
                hasVersion: true,
                query: [Self.laterParts],
                texts: Self.occurrence,
                bodyBytesLimit: Self.bodyBytesLimit,
                body: MeetingInput.fields.readChanges,
                reply: reply,
                problems: [.illegalTransition] + Self.problems
            ) { call in
                try await meetings.change(
                    from: call.occurrence(),
                    of: call.id("meeting"),
                    seen: call.version,
                    by: call.user(),
                    scope: call.meetingScope(),
                    call.body.edit()
                )
            },
            Route(
                .delete(path),
                "Ends a series before a coming occurrence, or cancels it if that is its first.",
                for: .users(foreign: 404),
                hasVersion: true,
                query: [Self.laterParts],
                texts: Self.occurrence,
                reply: reply,
                problems: [.illegalTransition, Self.archived, Self.alreadyBegun, Self.tooManyChanges]
            ) { call in
                try await meetings.cancel(
                    from: call.occurrence(),
                    of: call.id("meeting"),
                    seen: call.version,
                    by: call.user(),
                    scope: call.meetingScope()
                )
            },
        ]
    }

    private var ofOccurrences: [Route] {
        typealias Found = (meeting: MeetingView, occurrence: OccurrenceView)
        let path = "/v1/meetings/{meeting}/occurrences"
        let reply = Reply<Found>.tagged(MeetingSchemas.occurrence.of { $0.occurrence }) { $0.meeting.version }
        return [
            Route(
                .get(path),
                "Lists a meeting's occurrences by start, including cancelled ones.",
                for: .users(foreign: 404),
                query: [Self.from, Self.to],
                reply: .page(MeetingSchemas.occurrence)
            ) { call in
                let (from, to) = try Self.period(of: call)
                return try await meetings.occurrences(as: call.meetingCaller(), from: from, to: to, call.page)
            },
            Route(
                .get(path + "/{occurrence}"),
                "Returns one occurrence, with the meeting's ETag.",
                for: .users(foreign: 404),
                texts: Self.occurrence,
                reply: reply
            ) { call in
                try await meetings.occurrence(call.occurrence(), as: call.meetingCaller())
            },
            Route(
                .patch(path + "/{occurrence}"),
                "Moves, changes, cancels or restores one occurrence.",
                details: """
                    Takes and returns the meeting's ETag. In a series, `null` makes the time, location, link or agenda \
                    follow the series again. For a meeting that does not repeat, the request changes the meeting \
                    itself, and a cancellation is final.
                    """,
                for: .users(foreign: 404),
                hasVersion: true,
                texts: Self.occurrence,
                bodyBytesLimit: Self.bodyBytesLimit,
                body: MeetingInput.occurrenceFields.readChanges,
                reply: reply,
                problems: [.illegalTransition, Self.archived, Self.alreadyBegun, Self.tooManyChanges]
            ) { call in
                try await meetings.change(
                    call.occurrence(),
                    of: call.id("meeting"),
                    seen: call.version,
                    by: call.user(),
                    call.body.apply
                )
            },
        ]
    }

    private static func period(of call: Call<Void>) throws(Problem) -> (Instant?, Instant?) {
        let start = try call.parameter(from)
        let end = try call.parameter(to)
        if let start, let end, end < start { throw .invalid(parameter: "to", "must not be before from") }
        return (start, end)
    }
}

extension Call {
    func meetingCaller() throws(Problem) -> MeetingCaller { .user(try user(), of: try id("meeting")) }

    fileprivate func occurrence() throws(Problem) -> LocalDateTime {
        // Clients may escape the colon.
        let text = (context.parameters.get("occurrence") ?? "").replacing("%3A", with: ":").replacing("%3a", with: ":")
        guard let time = LocalDateTime(text) else { throw .notFound() }
        return time
    }
}

extension Reply {
    /// A value with a version in `ETag`. It never answers 304, because the times of a meeting move on without a new
    /// version.
    fileprivate static func tagged(
        _ responseSchema: ResponseSchema<Result>,
        _ version: @escaping @Sendable (Result) -> Timestamp
    ) -> Reply {
        let found = ResponseDescription(
            status: 200,
            about: "The resource.",
            schema: responseSchema.schema,
            headers: [.eTag]
        )
        return Reply([found]) { result, context in
            var headers = Caching.never.headers
            headers[.eTag] = Versions.tag(version(result))
            guard context.request.isRead else { return .json(responseSchema.text(result), headers: headers) }
            return try .json(responseSchema.text(result), headers: headers, in: context.budget)
        }
    }
}

extension Endpoint {
    package static let createMeeting = Endpoint.post("/v1/meetings")
    package static let cancelMeeting = Endpoint.post("/v1/meetings/{meeting}/cancel")
    package static let archiveMeeting = Endpoint.post("/v1/meetings/{meeting}/archive")
}
