import DomainAccounts
package import DomainCore
package import KVStore

extension EventsCapability: PersonalDataProvider {
    package static let personalData: [PersonalDataPart] = [
        .export("events") { context in
            let (events, next) = try await context.snapshot.events(createdBy: context.user, after: context.page.after)
            let managed = try await context.snapshot.managedOrganizations(of: context.user, for: .personalExport)
            let rows = events.map { stored -> ExportValue in
                let event = stored.record
                let details = stored.record.details
                // Others may have changed everything else since the user left.
                guard event.organizationID == .personal(context.user) || managed.contains(event.organizationID) else {
                    return [
                        "id": .init(event.id), "organizationId": .init(event.namedOrganization),
                        "createdAt": .init(event.made ?? stored.version.instant),
                    ]
                }
                return [
                    "id": .init(event.id), "organizationId": .init(event.namedOrganization),
                    "name": .text(details.name), "description": .init(details.description),
                    "story": .init(details.story), "thankYou": .init(details.thankYou), "slug": .init(details.slug),
                    "pictureUrl": .init(event.picture.map { _ in "/v1/events/\(event.id)/picture" }),
                    "location": .init(details.location), "status": .text(event.status.name),
                    "currency": .text(event.currency.code), "goal": .init(details.goal),
                    "startsAt": .init(details.starts), "endsAt": .init(details.ends),
                    "createdAt": .init(event.made ?? stored.version.instant),
                ]
            }
            return (rows, next)
        },
        // This step precedes closing, because closing copies the event into a job.
        .step("event-descriptions") { context in
            let (events, next) = try await context.snapshot.personalEvents(of: context.user, after: context.cursor)
            for stored in events {
                var event = stored.record
                event.details.description = nil
                event.details.story = nil
                event.details.thankYou = nil
                event.picture = nil
                event.details.slug = nil
                event.slugs = []
                if event == stored.record { continue }
                event.made = event.made ?? stored.version.instant
                try await context.registry[Events.self].replace(stored, with: event)
            }
            return next
        },
        .step("open-events", closePersonalEvents),
        .export("organizerApproval", at: approval(of:)) { (approval: OrganizerApproval) in
            ["since": .init(approval.since)]
        },
        .delete(under: approval(of:)),
    ]

    @Sendable private static func approval(of user: UserID) -> DomainKey { OrganizerApproval.key(.personal(user)) }

    /// Closes the events that are left without an organizer. Each takes its own commit, which observers join.
    @Sendable private static func closePersonalEvents(_ context: inout ErasureContext) async throws -> [UInt8]? {
        let (events, next) = try await context.snapshot.personalEvents(of: context.user, after: context.cursor)
        let service = context.registry[Events.self]
        for event in events.map(\.record) where event.status == .open {
            do {
                _ = try await service.bring(event.id, to: .closed, by: context.user, once: nil) { _ in
                    RecordedResponse(status: 200, content: [])
                }
            } catch let error as DomainError where error.kind == .conflict {
                // It was closed or cancelled meanwhile.
            }
        }
        return next
    }
}

extension Events {
    /// Saves the erased event in a commit of its own, because the search entries of one description can fill a
    /// transaction.
    fileprivate func replace(_ stored: Stored<Event>, with event: Event) async throws {
        _ = try await services.database.transact { txn in
            txn.check(EventKeys.event(event.id).bytes, .hasVersion(stored.version))
            try await txn.save(event, replacing: stored.record)
            for slug in stored.record.slugs where event.slugs.isEmpty { EventSlug.retire(slug, in: txn) }
            for size in EventPicture.Size.allCases where stored.record.picture != nil {
                txn.delete(EventPicture.key(size, of: event.id))
                try await txn.releaseStorage(at: EventPicture.key(size, of: event.id))
            }
        }
    }
}

extension Event {
    /// Whether the event belongs to the user who created it, and not to an organization.
    package var isPersonal: Bool { namedOrganization == nil }
}

extension Snapshot {
    /// Searches one page of the list of all events, because events have no index by user.
    package func events(
        createdBy user: UserID,
        after cursor: [UInt8]?
    ) async throws -> (events: [Stored<Event>], next: [UInt8]?) {
        let page = try await allEvents(PageRequest(after: cursor))
        return (page.items.filter { $0.record.owner == user }, page.next)
    }

    fileprivate func personalEvents(
        of user: UserID,
        after cursor: [UInt8]?
    ) async throws -> (events: [Stored<Event>], next: [UInt8]?) {
        let page = try await events(of: [.personal(user)], PageRequest(after: cursor))
        return (page.items.filter(\.record.isPersonal), page.next)
    }

    /// Returns all events that belong to a user, newest first.
    package func personalEvents(of user: UserID) async throws -> [Event] {
        try await events(of: .personal(user)).reversed().map(\.record).filter(\.isPersonal)
    }
}
