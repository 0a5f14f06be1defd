import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainMeetings
import KVStore

/// Creates, edits, cancels and archives meetings.
struct MeetingEditorPages: MeetingPageGroup {
    let platform: Platform

    var routes: [PageRoute] {
        [
            PageRoute(
                "/meetings/new",
                for: .users,
                keeping: ["owner"],
                performing: [.createMeeting],
                show: showNew,
                send: create
            )
            .acceptingFiles(platform.attachments),
            PageRoute(
                "/meetings/{meeting}/edit",
                for: .users,
                performing: [.patch("/v1/meetings/{meeting}")],
                show: showDetails,
                send: changeDetails
            ),
            PageRoute(
                "/meetings/{meeting}/dates/{occurrence}/following",
                for: .users,
                performing: [
                    .patch("/v1/meetings/{meeting}/occurrences/{occurrence}/following"),
                    .delete("/v1/meetings/{meeting}/occurrences/{occurrence}/following"),
                ],
                show: showFollowing,
                send: changeFollowing
            ),
            step(.cancel, "cancel", .cancelMeeting), step(.archive, "archive", .archiveMeeting),
        ]
    }

    // MARK: Creating

    private struct Editor: Sendable {
        /// Nil for a new meeting.
        let head: MeetingHead?
        let owners: [MeetingForm.Option]
        let picker: RecurrencePicker
        let reminders: [MeetingForm.Option]
        let hasBegun: Bool
        /// The first date that the change applies to, if not to all.
        var following: String?
    }

    @Sendable private func showNew(_ call: PageCall) async throws -> PageReply {
        var chosen = call.form
        if case .organization(let id)? = Self.owner(&chosen) { try await PageScope.enter(id, call, platform) }
        var form = call.form
        form.suggest("60", for: "duration")
        form.suggest("1440", for: "reminder")
        let view = Editor(
            head: nil,
            owners: try await owners(of: call.actor(), chosen: form.text("owner")),
            picker: RecurrencePicker(form, isForCalendars: true),
            reminders: MeetingForm.reminders(in: form),
            hasBegun: false
        )
        return .page("meeting-editor", view, title: "New meeting", form: form)
    }

    /// Returns the organizations that the user manages, and their open events. Empty if there is no choice.
    private func owners(of actor: Actor, chosen: String?) async throws -> [MeetingForm.Option] {
        let organizations = platform.registry[Organizations.self]
        var managed = [(id: OrganizationID.personal(actor.user), name: "Myself")]
        for id in try await platform.services.database.snapshot().managedOrganizations(of: actor.user) {
            let organization = try await organizations.organization(id, actor).record
            managed.append((organization.id, organization.name))
        }
        var filter = Events.Filter()
        filter.status = .open
        filter.listings = Set(Listing.allCases)
        var options: [(value: String, text: String)] = []
        for (id, name) in managed {
            options.append(("o\(id)", name))
            filter.organizations = [id]
            let events = ListCursor { [filter] in try await platform.events.list($0, filter).map(\.record) }
            for try await event in events {
                options.append(("e\(event.id)", "\(name): \(event.details.name)"))
            }
        }
        if options.count == 1 { return [] }
        return options.map { MeetingForm.Option(value: $0.value, text: $0.text, isChosen: $0.value == chosen) }
    }

    @Sendable private func create(_ call: PageCall) async throws -> PageReply {
        let user = try call.user()
        let (details, owner) = try call.read { form in
            var details = MeetingForm.read(&form)
            details.agenda = form.meetingNotes("agenda", "Agenda")
            details.attachments = form.attachmentIDs
            return (details, Self.owner(&form) ?? .organization(.personal(user)))
        }
        let choice = call.form.hidden.map { JSONInput.Member(name: $0.name, value: .string($0.value)) }
        let key = try call.key(for: .createMeeting, choosing: .object(choice))
        do {
            let response = try await call.runIdempotent {
                try await meetings.create(details, for: owner, by: user, once: key, answer: MeetingSchemas.created)
            }
            return .redirect("/meetings/\(try response.made(MeetingID.self))/attendees?done=created")
        } catch TransactionError.unknown {
            let lead = "Check again in a moment. The meeting will not be created twice."
            return ConfirmingView("We are creating the meeting", lead, call).reply
        }
    }

    private static func owner(_ form: inout Form) -> Meetings.Owner? {
        guard let text = form.text("owner") else { return nil }
        if text.hasPrefix("o"), let id = OrganizationID(String(text.dropFirst())) { return .organization(id) }
        if text.hasPrefix("e"), let id = EventID(String(text.dropFirst())) { return .event(id) }
        form.refuse("owner", "For", "Please choose one of the options.")
        return nil
    }

    // MARK: Editing

    /// - Parameter first: The first date that the change applies to, if not to all.
    private func editor(of series: SeriesVisit, from first: MeetingDate?, _ call: PageCall) -> PageReply {
        let stored = first.map { $0.part.meeting.details(from: $0.slot) } ?? series.current.meeting.details
        let version = (first?.part ?? series.current).view.version
        let form = call.form.editing(version: version) { MeetingForm.suggest(stored, in: &$0) }
        let view = Editor(
            head: MeetingHead(series, on: first, call),
            owners: [],
            picker: RecurrencePicker(form, isForCalendars: true),
            reminders: MeetingForm.reminders(in: form),
            hasBegun: first == nil && series.current.timetable.hasBegun(at: series.now),
            following: first?.slot.date.inWords
        )
        let title = first == nil ? "Edit " : "Change the upcoming dates of "
        return .page("meeting-editor", view, title: title + series.name, form: form)
    }

    /// Returns the stored details with the user's changes.
    private func edited(_ stored: MeetingDetails, _ call: PageCall) throws -> MeetingDetails {
        let fill = { (form: inout Form) in MeetingForm.suggest(stored, in: &form) }
        return try call.read(over: stored, merging: fill) { form in
            MeetingForm.merge(MeetingForm.read(&form), into: stored, for: call.visitor)
        }
    }

    @Sendable private func showDetails(_ call: PageCall) async throws -> PageReply {
        editor(of: try await organizersVisit(call), from: nil, call)
    }

    @Sendable private func changeDetails(_ call: PageCall) async throws -> PageReply {
        try await call.savingChanges {
            let part = try await organizersVisit(call).current
            let details = try edited(part.meeting.details, call)
            _ = try await meetings.change(part.meeting.id, seen: part.view.version, by: call.user()) {
                $0 = details
            }
            return .redirect(part.base + "?done=saved")
        }
    }

    @Sendable private func showFollowing(_ call: PageCall) async throws -> PageReply {
        let series = try await organizersVisit(call)
        return editor(of: series, from: try series.date(of: call), call)
    }

    @Sendable private func changeFollowing(_ call: PageCall) async throws -> PageReply {
        if call.form.text("step") == "cancel" { return try await cancelFollowing(call) }
        return try await call.savingChanges {
            let series = try await organizersVisit(call)
            guard let first = series.date(try call.meetingOccurrence(), call), first.isInRule else {
                return try confirmMove(of: series, call)
            }
            let view = first.part.view
            let user = try call.user()
            let details = try edited(view.meeting.details(from: first.slot), call)
            let later = try await meetings.change(
                from: first.slot,
                of: view.meeting.id,
                seen: view.version,
                by: user
            ) {
                $0 = details
            }
            return Self.saved(later.meeting)
        }
    }

    /// Handles a form whose date no longer exists. After a double click, the first request has already moved the date,
    /// so this succeeds if a part of the series matches the form.
    private func confirmMove(of series: SeriesVisit, _ call: PageCall) throws -> PageReply {
        let start = try call.read { $0.meetingStart() }
        guard let later = series.parts.map(\.meeting).first(where: { $0.start == start }),
            try edited(later.details, call) == later.details
        else { throw Problem.notFound() }
        return Self.saved(later)
    }

    private static func saved(_ part: Meeting) -> PageReply {
        .redirect("/meetings/\(part.id)/dates/\(part.start)?done=saved")
    }

    private func cancelFollowing(_ call: PageCall) async throws -> PageReply {
        try await call.savingChanges {
            let series = try await organizersVisit(call)
            let dates = series.current.base + "/dates"
            guard let first = series.date(try call.meetingOccurrence(), call), first.isInRule,
                !first.part.meeting.wasCancelled
            else { return .redirect(dates + "?missing=1") }
            let view = first.part.view
            _ = try await meetings.cancel(
                from: first.slot,
                of: view.meeting.id,
                seen: view.version,
                by: call.user()
            )
            return .redirect(dates + "?done=saved")
        }
    }

    // MARK: Cancelling and archiving

    private struct Confirmation: Sendable {
        let name: String
        let base: String
        let isCancelling: Bool
        let isSeries: Bool
    }

    private func step(_ step: Meeting.Step, _ name: String, _ endpoint: Endpoint) -> PageRoute {
        PageRoute("/meetings/{meeting}/" + name, for: .users, performing: [endpoint]) { call in
            let series = try await organizersVisit(call)
            let view = Confirmation(
                name: series.name,
                base: series.current.base,
                isCancelling: step == .cancel,
                isSeries: series.repeats
            )
            return .page("meeting-end", view, title: "\(CountText.capital(name)) \(series.name)")
        } send: { call in
            let id: MeetingID = try call.id("meeting")
            let reason = try call.read { $0.meetingCancelReason() }
            let key = try call.key(for: endpoint.with(id), nil)
            _ = try await call.runIdempotent {
                try await meetings.take(
                    step,
                    of: id,
                    reason: reason,
                    by: call.user(),
                    once: key,
                    answer: MeetingSchemas.changed
                )
            }
            return .redirect("/meetings/\(id)")
        }
    }
}
