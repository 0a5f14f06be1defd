import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// The page on which an organizer moves a cause or event to another organization. `lookup.event` refuses anybody but
/// the event's organizers. The move itself needs an owner of the present organization, who also manages the new one.
struct MovePages: OrganizerPageGroup {
    let lookup: OrganizerLookup

    var routes: [PageRoute] {
        [
            PageRoute(
                "/organize/{event}/move",
                for: .users,
                performing: [.put("/v1/events/{event}/organization")],
                show: show,
                send: move
            )
        ]
    }

    private struct View: Sendable {
        let owner: String?
        /// The records that prevent a move, like "gifts".
        let binding: String?
        let organizations: [SelectOption]
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let others = try await platform.recipients(for: call.user()).filter { $0.id != event.organizationID }
        let view = View(
            owner: try await platform.services.database.snapshot().identity(of: event.organizationID)?.name,
            binding: try await platform.events.binding(of: event),
            organizations: SelectOption.organizations(others, chosen: call.form.text("organization"))
        )
        return .page("event-move", view, title: "Move " + event.details.name)
    }

    @Sendable private func move(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let organization: OrganizationID = try call.read { $0.required("organization", "Move it to", .id()) }
        try await call.repeating { _ = try await platform.events.move(event.id, to: organization, by: call.user()) }
        return .redirect("/organize/\(event.id)")
    }
}

extension Platform {
    /// Returns the organizations for which a user may raise money on this site, without their personal one.
    func recipients(for user: UserID) async throws -> [Organization] {
        let snapshot = try await services.database.snapshot()
        let charity = try await snapshot.siteCharity()
        let managed = try await snapshot.managedOrganizations(of: user).filter { charity == nil || $0 == charity }
        return try await snapshot.organizations(managed).compactMap(\.self)
    }
}
