import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainDispatch
import HTTPTypes
import Hummingbird
import KVStore

/// Lists, adds, changes and removes an organization's associates.
struct EngagementPages: PlatformPageGroup {
    private let platform: Platform

    private var database: Database { platform.services.database }

    init?(_ services: PageServices, _ platform: Platform) {
        guard services.users != nil else { return nil }
        self.platform = platform
    }

    var routes: [PageRoute] {
        let path = DispatchDesk.List.helpers.pattern
        return [
            PageRoute(path, for: .users, show: showAll),
            PageRoute(
                path + "/new",
                for: .users,
                performing: [
                    .put("/v1/organizations/{id}/associates/{user}"),
                    .delete("/v1/organizations/{id}/associates/{user}"),
                ],
                show: showEditor,
                send: save
            ),
            PageRoute(
                path + "/{user}",
                for: .users,
                performing: [
                    .put("/v1/organizations/{id}/associates/{user}"),
                    .delete("/v1/organizations/{id}/associates/{user}"),
                ],
                show: showEditor,
                send: save
            ),
        ]
    }

    @Sendable private func showAll(_ call: PageCall) async throws -> PageReply {
        let desk = try await DispatchDesk(.helpers, call, platform)
        let page = try await platform.associates.list(of: desk.organization, for: call.user(), call.page(limit: 50))
        let names = try await database.snapshot().disclose(page.items.map(\.engagement.namedUser))
        let rows = zip(page.items, names).map { item, user in
            let shift = item.isReachable ? "Online" : item.isOnline ? "No position" : "Offline"
            let engagement = item.engagement
            let skills = engagement.skills.isEmpty ? "No skills listed" : engagement.skills.joined(separator: ", ")
            return DispatchRow(
                href: "\(desk.path)/\(engagement.user)",
                name: user.label,
                detail: skills + "; " + (engagement.zones?.joined(separator: ", ") ?? "all zones"),
                state: user.consent == .invited ? "Invited" : shift,
                tone: item.isReachable ? "good" : item.isOnline ? "warn" : ""
            )
        }
        return DispatchListView(
            desk: desk,
            heading: "Helpers",
            rows: rows,
            none: "There are no helpers yet. Helpers sign up like everybody else, and you add them here.",
            more: call.next(page),
            action: .init(desk.path + "/new", "Add a helper")
        ).reply
    }

    private struct Editor: Sendable {
        struct Zone: Sendable {
            let field: String
            let name: String
            let isChosen: Bool
        }

        let heading: String
        /// Nil for an associate who is already engaged.
        let person: LabelledField?
        let skills: LabelledField
        let zones: [Zone]
    }

    @Sendable private func showEditor(_ call: PageCall) async throws -> PageReply {
        let desk = try await DispatchDesk(.helpers, call, platform)
        let services = try await ListCursor { try await platform.dispatchServices.list(of: desk.organization, $0) }
            .collect().map(\.record.details)
        var form = call.form
        var name: String?
        if !call.part("user").isEmpty {
            let id: UserID = try call.id("user")
            let snapshot: Snapshot = try await database.snapshot()
            guard let engagement = try await snapshot.engagement(of: id, in: desk.organization) else {
                throw Problem.notFound()
            }
            name = try await snapshot.disclose(engagement.namedUser).label
            form = form.editing { Self.suggest(engagement, in: &$0) }
        }
        let chosen = Self.zones(in: form)
        let needed = Set(services.flatMap(\.skills)).sorted().joined(separator: ", ")
        let hint = "Separate them with commas." + (needed.isEmpty ? "" : " Your services need: \(needed).")
        let zones = Set(services.flatMap { $0.zones.map(\.name) } + chosen).sorted()
        let view = Editor(
            heading: name ?? "Add a helper",
            person: name != nil
                ? nil
                : LabelledField(
                    "person",
                    "Email address or username",
                    hint: "As used for their account on this site. Put @ before a username.",
                    mode: "email",
                    in: form
                ),
            skills: LabelledField("skills", "Skills", hint: hint, in: form),
            zones: zones.map { Editor.Zone(field: Self.field(of: $0), name: $0, isChosen: chosen.contains($0)) }
        )
        return .page("dispatch-helper", view, title: view.heading, form: form)
    }

    private static func suggest(_ engagement: Engagement, in form: inout Form) {
        form.suggest(engagement.skills.joined(separator: ", "), for: "skills")
        for zone in engagement.zones ?? [] { form.suggest(zone, for: field(of: zone)) }
        // Two people who each untick a zone may leave none, which means all.
        form.couple(["zone-*"])
    }

    private static func field(of zone: String) -> String { "zone-" + zone }

    private static func zones(in form: Form) -> [String] { form.names(like: "zone-*").compactMap(form.text).sorted() }

    @Sendable private func save(_ call: PageCall) async throws -> PageReply {
        let desk = try await DispatchDesk(.helpers, call, platform)
        let manager = try call.user()
        let user: UserID = call.part("user").isEmpty ? try await person(in: call.form) : try call.id("user")
        // Removing an associate also ends their ongoing order for this organization. Work that has started is billed.
        if call.form.text("step") == "remove" {
            try await call.repeating {
                try await platform.associates.dismiss(user, from: desk.organization, by: manager)
            }
            return .redirect(desk.path)
        }
        let organization = desk.organization
        func engage(_ call: PageCall) async throws -> PageReply {
            let skills = try call.read { $0.skills("skills", "Skills") }
            let zones = Self.zones(in: call.form)
            try await call.repeating {
                _ = try await platform.associates.engage(
                    user,
                    in: organization,
                    skills: skills,
                    zones: zones.isEmpty ? nil : zones,
                    by: manager
                )
            }
            return .redirect(desk.path)
        }
        if call.part("user").isEmpty { return try await engage(call) }
        let stored: PageCall.StoredFields = { form in
            guard let engagement = try await database.snapshot().engagement(of: user, in: organization) else {
                throw Problem.notFound()
            }
            Self.suggest(engagement, in: &form)
        }
        return try await call.savingChanges(to: stored, engage)
    }

    /// Finds the user that a manager has named. An address counts only once it is confirmed: anybody can sign up with
    /// another person's address, and associates learn where people live.
    private func person(in form: Form) async throws -> UserID {
        let label = "Email address or username"
        guard let typed = form.text("person") else { throw form.rejecting("person", label, "Please fill this in.") }
        // Email programs copy an address as `Ivo <ivo@example.org>`.
        let text = String(typed.split { $0 == "<" || $0 == ">" }.last ?? "").trimmed.replacing("mailto:", with: "")
        let snapshot = try await database.snapshot()
        if let name = Username(marked: text) {
            if let user = try await snapshot.userID(named: name) { return user }
            throw form.rejecting("person", label, "No account has this username.")
        }
        guard text.contains("@") else {
            throw form.rejecting("person", label, "Please enter an email address, or a username with @ in front.")
        }
        let address = FoldedAddress(text)
        let holder = text.utf8.count <= 254 ? try await snapshot.userID(confirmed: address) : nil
        guard let holder else {
            let advice =
                "No account has confirmed this address. Ask the helper to open the link in our welcome email, "
                + "or enter their username with @ in front."
            throw form.rejecting("person", label, advice)
        }
        return holder
    }
}
