internal import APIFrame
internal import APIKit
internal import APIPlatform
internal import DomainMeetings
internal import KVStore

/// Creates, edits, cancels and archives meetings.
struct MeetingEditorPages: MeetingPageGroup {
    let platform: Platform

    var routes: [PageRoute] {
        [
            PageRoute("/meetings/new", for: .users, keeping: ["owner"], show: showNew, send: create)
                .acceptingFiles(platform.attachments),
            PageRoute("/meetings/{meeting}/edit", for: .users, show: showDetails, send: changeDetails),
            PageRoute("/meetings/{meeting}/notes", for: .users, show: showNotes, send: changeNotes)
                .acceptingFiles(platform.attachments),
            PageRoute(
                "/meetings/{meeting}/dates/{occurrence}/following",
                for: .users,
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
        let version: String?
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
            version: nil,
            owners: try await owners(of: call.actor(), chosen: form.text("owner")),
            picker: RecurrencePicker(form),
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
        (filter.status, filter.listings) = (.open, Set(Listing.allCases))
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

    @Sendable private func showDetails(_ call: PageCall) async throws -> PageReply {
        let visit = try await organizersVisit(call)
        var form = call.form
        if call.request.isRead { MeetingForm.suggest(visit.meeting.details, in: &form) }
        let view = Editor(
            head: MeetingHead(visit, call),
            version: visit.version,
            owners: [],
            picker: RecurrencePicker(form),
            reminders: MeetingForm.reminders(in: form),
            hasBegun: visit.timetable.hasBegun(at: visit.view.now)
        )
        return .page("meeting-editor", view, title: "Edit " + visit.meeting.name, form: form)
    }

    @Sendable private func changeDetails(_ call: PageCall) async throws -> PageReply {
        let visit = try await organizersVisit(call)
        let entered = try call.read(MeetingForm.read)
        return try await save(visit, call) { $0 = MeetingForm.merge(entered, into: $0, for: call.visitor) }
    }

    @Sendable private func showFollowing(_ call: PageCall) async throws -> PageReply {
        let visit = try await organizersVisit(call)
        guard let first = try visit.timetable.occurrence(at: call.meetingOccurrence()) else { throw Problem.notFound() }
        var form = call.form
        if call.request.isRead { MeetingForm.suggest(visit.meeting.details(from: first.occurrence), in: &form) }
        let view = Editor(
            head: MeetingHead(visit, call),
            version: visit.version,
            owners: [],
            picker: RecurrencePicker(form),
            reminders: MeetingForm.reminders(in: form),
            hasBegun: false,
            following: first.occurrence.date.inWords
        )
        return .page("meeting-editor", view, title: "Change the upcoming dates of " + visit.meeting.name, form: form)
    }

    @Sendable private func changeFollowing(_ call: PageCall) async throws -> PageReply {
        let (id, local) = (try await organizersVisit(call).meeting.id, try call.meetingOccurrence())
        let (version, user) = (try call.meetingVersion(), try call.user())
        do {
            if call.form.text("step") == "cancel" {
                _ = try await meetings.cancel(from: local, of: id, seen: version, by: user)
                return .redirect("/meetings/\(id)?done=saved")
            }
            let entered = try call.read(MeetingForm.read)
            let later = try await meetings.change(from: local, of: id, seen: version, by: user) {
                $0 = MeetingForm.merge(entered, into: $0, for: call.visitor)
            }
            return .redirect("/meetings/\(later.meeting.id)?done=saved")
        } catch let error as DomainError where error.kind == .stale {
            // After a double click, the date has already left this series.
            let current = try await visit(call)
            guard current.timetable.occurrence(at: local) == nil else { throw call.meetingChangedMeanwhile }
            return .redirect("/meetings/\(current.meeting.next ?? id)")
        }
    }

    private struct Notes: Sendable {
        let head: MeetingHead
        let version: String
        let isSeries: Bool
    }

    @Sendable private func showNotes(_ call: PageCall) async throws -> PageReply {
        let visit = try await organizersVisit(call)
        var form = call.form
        form.suggest(visit.meeting.agenda, for: "agenda")
        form.suggest(visit.meeting.minutes, for: "minutes")
        if call.request.isRead { form.keep(try await platform.attachments.files(visit.meeting.attachments)) }
        let view = Notes(
            head: MeetingHead(visit, call),
            version: visit.version,
            isSeries: visit.meeting.recurrence != nil
        )
        return .page("meeting-notes", view, title: "Notes and files: " + visit.meeting.name, form: form)
    }

    @Sendable private func changeNotes(_ call: PageCall) async throws -> PageReply {
        let visit = try await organizersVisit(call)
        let (agenda, minutes) = try call.read {
            ($0.meetingNotes("agenda", "Agenda"), $0.meetingNotes("minutes", "Minutes"))
        }
        return try await save(visit, call) { details in
            (details.agenda, details.minutes, details.attachments) = (agenda, minutes, call.form.attachmentIDs)
        }
    }

    private func save(
        _ visit: MeetingVisit,
        _ call: PageCall,
        _ edit: (inout MeetingDetails) -> Void
    ) async throws -> PageReply {
        do {
            _ = try await meetings.change(visit.meeting.id, seen: call.meetingVersion(), by: call.user(), edit)
        } catch let error as DomainError where error.kind == .stale {
            // After a double click, the meeting already is as the form wants it.
            let current = try await self.visit(call).meeting.details
            var wanted = current
            edit(&wanted)
            guard wanted == current else { throw call.meetingChangedMeanwhile }
        }
        return .redirect(visit.base + "?done=saved")
    }

    // MARK: Cancelling and archiving

    private struct Confirmation: Sendable {
        let name: String
        let base: String
        let isCancelling: Bool
        let isSeries: Bool
    }

    private func step(_ step: Meeting.Step, _ name: String, _ endpoint: Endpoint) -> PageRoute {
        PageRoute("/meetings/{meeting}/" + name, for: .users) { call in
            let visit = try await organizersVisit(call)
            let view = Confirmation(
                name: visit.meeting.name,
                base: visit.base,
                isCancelling: step == .cancel,
                isSeries: visit.meeting.recurrence != nil
            )
            return .page("meeting-end", view, title: "\(CountText.capital(name)) \(visit.meeting.name)")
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
