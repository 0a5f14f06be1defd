package import DomainAccounts
package import DomainCore
import DomainNotifications
import KVStore

/// Drafts, short URLs and pictures.
extension Events {
    /// Makes a draft public and opens it for donations. A draft that an admin has hidden is published, but stays
    /// hidden. If it never had a slug, Gala tries to derive one from its name. Publishing again changes nothing.
    ///
    /// - Parameter answer: Builds the response to record.
    /// - Throws: ``DomainError`` (`not-found`, `forbidden`, `illegal-transition`), or ``TransactionError``.
    package func publish(
        _ id: EventID,
        by user: UserID,
        once key: RequestKey?,
        answer: (Event) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try await Requests(services).run(key, .init(.event, id)) { txn in
            let stored = try await find(id, for: user, in: txn)
            var event = stored.record
            event.made = event.made ?? stored.version.instant
            guard event.isDraft else { return answer(event) }
            guard event.status == .open else {
                throw DomainError.illegalTransition(from: event.status.name, possible: [])
            }
            event.isDraft = false
            try await EventSlug.derive(for: &event, in: txn)
            try await EventSlug.claim(for: &event, in: txn)
            try await txn.save(event, replacing: stored.record)
            if event.acceptsDonations {
                for home in try await txn.homes(of: id).all {
                    txn.put(EventKeys.open, at: EventKeys.openCause(id, event.currency, in: home).bytes)
                }
            }
            try await notifyObservers(of: event, previousStatus: event.status, in: txn)
            try await notifyWebhooks(.eventUpdated, event, in: txn)
            try await services.recordActivity(.eventPublished, by: user, for: event.organizationID, event: id, in: txn)
            return answer(event)
        }
    }

    /// Lists an organization's drafts, newest first, for its organizers. A page may be short and still have a next
    /// page.
    package func drafts(
        of organization: OrganizationID,
        _ page: PageRequest,
        for user: UserID
    ) async throws -> Page<Stored<Event>> {
        guard try await organizers.mayOrganize(user, for: organization, in: services.database.snapshot()) else {
            throw DomainError.forbidden
        }
        var filter = Filter()
        filter.organizations = [organization]
        filter.listings = [.draft]
        return try await list(page, filter)
    }

    /// Returns the event that has or had a slug, or throws `not-found`.
    package func event(slug: String, visibleTo actor: Actor?) async throws -> Stored<Event> {
        guard EventSlug.isValid(slug),
            let entry = try await services.database.snapshot().record(EventListing.self, at: EventSlug.key(slug))
        else { throw DomainError.notFound }
        return try await event(entry.record.id, visibleTo: actor)
    }

    /// Throws unless the user may change the event's picture. Call it before the costly conversion.
    package func requireMaySetPicture(of id: EventID, by user: UserID) async throws {
        let event = try await event(id).record
        let mayOrganize = try await organizers.mayOrganize(user, event, in: services.database.snapshot())
        if let error = mayOrganize ? pictureRefusal(event) : .forbidden { throw error }
    }

    /// Replaces or removes an event's picture. Repeating it changes nothing.
    ///
    /// - Throws: ``DomainError`` (`not-found`, `forbidden`, `illegal-transition`), or ``TransactionError``.
    package func setPicture(_ new: NewEventPicture?, of id: EventID, by user: UserID) async throws -> Stored<Event> {
        let committed = try await services.database.transact { txn -> (event: Event, unchangedAt: Timestamp?) in
            let stored = try await find(id, for: user, in: txn)
            var event = stored.record
            guard event.picture != new?.picture else { return (event, stored.version) }
            if new != nil, let error = pictureRefusal(event) { throw error }
            let file = EventPicture.key(.large, of: id)
            if let new {
                try await quotas.charge(new.large.count + new.small.count, at: file, to: user, in: txn)
            } else {
                txn.allowDiskReserve()
                try await txn.releaseStorage(at: file)
            }
            event.picture = new?.picture
            event.made = event.made ?? stored.version.instant
            try await txn.save(event, replacing: stored.record)
            for size in EventPicture.Size.allCases {
                let key = EventPicture.key(size, of: id)
                guard let new else {
                    txn.delete(key)
                    continue
                }
                txn.put(
                    PictureContent(digest: new.picture.digest, bytes: size == .large ? new.large : new.small),
                    at: key
                )
            }
            try await services.recordActivity(.pictureChanged, by: user, for: event.organizationID, event: id, in: txn)
            return (event, nil)
        }
        return Stored(committed.value.event, version: committed.value.unchangedAt ?? committed.timestamp)
    }

    private func pictureRefusal(_ event: Event) -> DomainError? {
        event.status == .cancelled ? .illegalTransition(from: event.status.name, possible: []) : nil
    }

    /// Returns a JPEG file of the picture of an event that the caller was allowed to read, or throws `not-found` if it
    /// has been replaced since.
    package func picture(_ size: EventPicture.Size, of event: Event) async throws -> [UInt8] {
        let key = EventPicture.key(size, of: event.id)
        guard let content = try await services.database.snapshot().record(PictureContent.self, at: key)?.record,
            content.digest == event.picture?.digest
        else { throw DomainError.notFound }
        return content.bytes
    }
}

extension ActivityAction {
    fileprivate static let eventPublished = ActivityAction("event-published", "published the event")
    fileprivate static let pictureChanged = ActivityAction("picture-changed", "changed the picture")
}
