import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// The organizer's pages for telling an event's story, publishing it and sharing it. `lookup.event` refuses anybody but
/// the event's organizers.
struct StoryPages: OrganizerPageGroup {
    let lookup: OrganizerLookup

    var routes: [PageRoute] {
        [
            PageRoute(
                "/organize/{event}/story",
                for: .users,
                performing: [
                    .patch("/v1/events/{event}"), .put("/v1/events/{event}/picture"),
                    .delete("/v1/events/{event}/picture"),
                ],
                show: showEditor,
                send: change
            )
            .acceptingUpload(bytesLimit: PictureConverter.bytesLimit),
            PageRoute(sendingTo: "/organize/{event}/publish", performing: [.publishEvent], publish),
            PageRoute("/organize/{event}/share", for: .users, show: showSharing),
        ]
    }

    // MARK: Story

    private struct Editor: Sendable {
        struct Amount: Sendable {
            let label: String
            let field: FormField
        }

        let cover: EventCover
        let limits: String
        let amounts: [Amount]
        let sign: String
        let linkPrefix: String
        let isDraft: Bool
    }

    @Sendable private func showEditor(_ call: PageCall) async throws -> PageReply {
        let stored = try await lookup.event(call)
        let event = stored.record
        let form = call.form.editing(version: stored.version) { StoryForm.suggest(event, in: &$0) }
        let view = Editor(
            cover: EventCover(event),
            limits: "\(FileLink.size(PictureConverter.bytesLimit)) and \(PictureConverter.pixelsLimit / 1_000_000)",
            amounts: StoryForm.amountNames.enumerated().map { index, name in
                let error = form.faults.first { $0.name == name }?.detail
                return .init(
                    label: "Amount \(index + 1)",
                    field: .init(name: name, value: form.text(name) ?? "", error: error)
                )
            },
            sign: MoneyText.sign(event.currency),
            linkPrefix: platform.site + "/c/",
            isDraft: event.isDraft
        )
        return .page("story-editor", view, title: "Story: " + event.details.name, form: form)
    }

    /// Saves the story form. The picture is converted before anything is written, so a rejected form changes nothing.
    /// The picture is then stored in a second transaction, after the details.
    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let user = try call.user()
        var picture: NewEventPicture?
        do {
            try await call.savingChanges {
                let stored = try await lookup.event(call)
                let fill = { (form: inout Form) in StoryForm.suggest(stored.record, in: &form) }
                let details = try call.read(over: stored.record.details, merging: fill) {
                    StoryForm.read(&$0, stored.record)
                }
                var form = call.form
                if picture == nil, let upload = call.uploads.first {
                    try await platform.events.requireMaySetPicture(of: event.id, by: user)
                    picture = try await Self.convert(upload, &form)
                }
                try form.finish()
                try await save(details, over: stored, call)
            }
        } catch let rejection as FormRejection where !call.uploads.isEmpty {
            // A browser cannot refill a file input.
            var form = rejection.form
            if !form.faults.contains(where: { $0.name == "picture" }) { form.put("yes", for: "pictureLost") }
            throw FormRejection(form: form, status: rejection.status)
        }
        if picture != nil || call.form.isTicked("removePicture") {
            try await call.repeating { _ = try await platform.events.setPicture(picture, of: event.id, by: user) }
        }
        return .redirect(event.pagePath)
    }

    static func convert(_ upload: FileUpload, _ form: inout Form) async throws -> NewEventPicture? {
        do {
            return try await PictureConverter.shared.cover(upload.content)
        } catch let refusal as PictureRefusal {
            form.refuse("picture", "Picture", refusal.sentence)
        } catch is Problem {
            form.refuse("picture", "Picture", "The server is busy with other pictures. Please try again in a minute.")
        }
        return nil
    }

    private func save(_ details: EventDetails, over stored: Stored<Event>, _ call: PageCall) async throws {
        do {
            try await lookup.save(details, over: stored, call)
        } catch let error as DomainError where error.faults.contains(where: { $0.pointer == "/slug" }) {
            var form = call.form
            let isTaken = error.faults.contains { $0.code == "taken" }
            let limit = "An event can have \(EventSlug.limit) links. Please use one of its earlier ones."
            form.refuse("slug", "Short link", isTaken ? "Another event has this link. Please choose another." : limit)
            throw FormRejection(form: form)
        }
    }

    // MARK: Publishing and sharing

    @Sendable private func publish(_ call: PageCall) async throws -> PageReply {
        let id = try await lookup.event(call).record.id
        let key = try call.key(for: .publishEvent.with(id), choosing: .null)
        do {
            _ = try await call.runIdempotent {
                try await platform.events.publish(id, by: call.user(), once: key) { event in
                    EventSchemas.event.recorded(RecordResponse(event), status: 200)
                }
            }
        } catch TransactionError.unknown {
            let lead = "Check again in a moment. Nothing will be lost."
            return ConfirmingView("We are publishing your event", lead, call).reply
        }
        return .redirect("/organize/\(id)/share")
    }

    private struct Sharing: Sendable {
        let preview: String
        let canPublish: Bool
        let unlisted: ListingNote?
        let share: ShareLinks?
        let hasPicture: Bool
        let snippet: String
    }

    @Sendable private func showSharing(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let title = event.details.name.htmlEscaped
        let view = Sharing(
            preview: event.pagePath,
            canPublish: event.isDraft && event.status == .open,
            unlisted: ListingNote(try await platform.events.listings(of: [event], under: platform.policy)[0]),
            share: ShareLinks(event, site: platform.site),
            hasPicture: event.picture != nil,
            snippet: "<iframe src=\"\(platform.site)/embed/causes/\(event.id)\" title=\"\(title)\" width=\"360\" "
                + "height=\"580\" style=\"border:0;max-width:100%\" loading=\"lazy\"></iframe>"
        )
        return .page("event-sharing", view, title: "Share " + event.details.name)
    }
}

extension OrganizerLookup {
    /// Saves an edit form's details. Writes nothing if they are unchanged, so a repeated submission succeeds.
    func save(_ details: EventDetails, over stored: Stored<Event>, _ call: PageCall) async throws {
        guard details != stored.record.details else { return }
        _ = try await platform.events.change(stored.record.id, seen: stored.version, by: call.user()) { _ in details }
    }
}
