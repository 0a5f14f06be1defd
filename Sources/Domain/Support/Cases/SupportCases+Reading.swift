package import DomainAccounts
import DomainAttachments
package import DomainCore
import DomainNotifications
package import KVStore

/// A case as one caller may read it, at one snapshot. An organization's case has all its managers and owners as
/// requesters. An agent reads their own case only as a requester, without the internal messages.
package struct SupportCaseReader: Sendable {
    package let stored: Stored<SupportCase>
    package let role: SupportRole
    package let snapshot: Snapshot

    package var record: SupportCase { stored.record }

    /// Returns the messages of the case and of those merged into it, oldest first.
    package func messages(_ page: PageRequest) async throws -> Page<SupportMessage> {
        let lists = ([record.id] + record.sources).flatMap(messageLists(of:))
        let found = try await snapshot.entries(under: lists, page)
        let messages = try found.items.map { try Stored<SupportMessage>($0.entry, at: $0.key).record.visible(to: role) }
        return Page(items: messages, places: found.places, next: found.next)
    }

    /// Adds ``SupportMessage/mailFate`` for an agent.
    package func addingFates(to messages: [SupportMessage]) async throws -> [SupportMessage] {
        guard role == .agent else { return messages }
        return zip(messages, try await snapshot.mailStatuses(messages.map(\.tracking))).map { message, status in
            var message = message
            if !message.isInternal { message.mailFate = status?.fate }
            return message
        }
    }

    /// Returns the changes, oldest first.
    ///
    /// - Throws: `not-found` for a requester.
    package func history(_ page: PageRequest) async throws -> Page<SupportHistoryEntry> {
        guard role == .agent else { throw DomainError.notFound }
        let found: Page<Stored<SupportHistoryEntry>> = try await snapshot.records(
            under: SupportKeys.history(of: record.id),
            page
        )
        return Page(items: found.items.map(\.record), places: found.places, next: found.next)
    }

    func messageLists(of id: SupportCaseID) -> [DomainKey] {
        (role == .agent ? [false, true] : [false]).map { SupportKeys.messages(of: id, internal: $0) }
    }
}

extension SupportCases {
    /// - Throws: `not-found`, also if the caller may not read the case.
    package func read(_ id: SupportCaseID, for actor: Actor) async throws -> SupportCaseReader {
        let snapshot = try await services.database.snapshot()
        let (stored, role) = try await find(id, for: actor, snapshot)
        return SupportCaseReader(stored: stored, role: role, snapshot: snapshot)
    }

    /// Reads the case that gets the messages addressed to `id`.
    package func read(following id: SupportCaseID, for actor: Actor) async throws -> SupportCaseReader {
        let reader = try await read(id, for: actor)
        guard let next = reader.record.mergedInto, let last = try await reader.snapshot.supportCase(following: next)
        else { return reader }
        let (stored, role) = try await find(last.id, for: actor, reader.snapshot)
        return SupportCaseReader(stored: stored, role: role, snapshot: reader.snapshot)
    }

    func find(
        _ id: SupportCaseID,
        for actor: Actor,
        _ view: some RecordView
    ) async throws -> (Stored<SupportCase>, SupportRole) {
        guard let found = try await view.supportCase(id) else { throw DomainError.notFound }
        return (found, try await role(of: actor, in: found.record, view))
    }

    func mayReadAttachments(of owner: AttachmentOwner, _ actor: Actor, in snapshot: Snapshot) async throws -> Bool {
        if owner.part == HeldMail.ownerPart { return actor.roles.handlesCases }
        guard let found = try await snapshot.supportCase(SupportCaseID(owner.id))?.record,
            let message = try await snapshot.record(SupportMessageLocator.self, at: SupportKeys.fileOwner(owner))?
                .record
        else { return false }
        let role = try await roleIfAny(of: actor, in: found, snapshot)
        guard role == .requester else { return role == .agent }
        if message.isInternal { return false }
        if owner.part == message.id.rawValue { return true }
        // The original email has its sender's reply address, with which a reader could write in their name.
        guard let stored = try await snapshot.record(SupportMessage.self, at: message.key)?.record else { return false }
        return try await SupportPerson(actor.user, snapshot).wrote(stored)
    }

    /// Whether a bounce has stopped emails to a case's requester.
    package func isMailBlocked(in found: SupportCase, _ view: some RecordView) async throws -> Bool {
        if let address = found.requester.mailAddress { return try await bounces.isBlocked(address, in: view) }
        guard let id = found.requester.user, let user = try await view.user(id) else { return false }
        return try await bounces.isBlocked(user.profile.email, of: id, in: view)
    }
}
