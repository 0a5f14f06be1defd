import DomainAccounts
import DomainAttachments
import DomainCalendar
import DomainConfiguration
package import DomainCore
import DomainEvents
import DomainNotifications
package import KVStore

/// Creates, changes, cancels and archives meetings. The other use cases are in the `Meetings+…` files.
package final class Meetings: Sendable {
    let services: Services
    let organizers: any Organizers
    let organizations: Organizations
    let settings: ClusterSettings
    let tokens: MailTokens
    let requests: Requests

    init(_ registry: ServiceRegistry) {
        services = registry.services
        organizers = registry[(any Organizers).self]
        organizations = registry[Organizations.self]
        settings = registry[ClusterSettings.self]
        tokens = MailTokens(registry[NotificationSettings.self], secrets: registry[(any SecretMaker).self])
        requests = Requests(registry.services)
    }

    /// What a new meeting belongs to.
    package enum Owner: Hashable, Sendable {
        case organization(OrganizationID)
        /// An event, and thereby its organization.
        case event(EventID)
    }

    // MARK: Creating

    /// Creates a meeting. One that is already over is accepted, so that it can be recorded afterwards.
    ///
    /// - Throws: `invalid`, `unsupported-recurrence`, `forbidden`.
    package func create(
        _ details: MeetingDetails,
        for owner: Owner,
        by user: UserID,
        once key: RequestKey?,
        answer: (MeetingView) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let details = try details.validated()
        let id: MeetingID = try await services.ids.mint()
        return try await requests.run(key, .init(.meeting, id)) { txn in
            let (organization, event) = try await resolve(owner, in: txn)
            guard try await organizers.mayOrganize(user, for: organization, in: txn) else {
                throw DomainError.forbidden
            }
            let now = try await txn.now()
            var meeting = Meeting(
                id: id,
                organization: organization,
                event: event,
                creator: user,
                name: details.name,
                start: details.start,
                timeZone: details.timeZone,
                createdAt: now
            )
            meeting.details = details
            try await txn.bindAttachments(details.attachments, to: AttachmentOwner(.meeting, id), by: user)
            try await txn.insert(meeting)
            try await updateTimer(of: meeting, replacing: nil, at: now, in: txn)
            return answer(MeetingView(meeting: meeting, version: .zero, role: .organizer, attendee: nil, now: now))
        }
    }

    private func resolve(_ owner: Owner, in txn: Transaction) async throws -> (OrganizationID, EventID?) {
        switch owner {
        case .organization(let id): return (id, nil)
        case .event(let id):
            guard let event = try await txn.event(id) else {
                throw DomainError.invalid("/eventId", "unknown-event", "must be the id of an event")
            }
            return (event.organizationID, id)
        }
    }

    // MARK: Changing

    /// Changes the whole meeting. After it has ended or was cancelled, only its agenda, minutes and files can change.
    /// An ended meeting also accepts a change that corrects a mistyped start, or that reopens it by giving it an
    /// occurrence that is not over. A cancellation is final.
    ///
    /// - Parameter version: The version that the organizer last read, or nil to edit the current one.
    /// - Throws: `not-found`, `forbidden`, `precondition-failed`, `invalid`, `unsupported-recurrence`, `archived`,
    ///   `illegal-transition`, `already-begun`, `capacity-below-accepted`.
    package func change(
        _ id: MeetingID,
        seen version: Timestamp?,
        by user: UserID,
        scope: MeetingScope = .series,
        _ edit: (inout MeetingDetails) throws -> Void
    ) async throws -> MeetingView {
        try await update(id, seen: version, by: user) { meeting, now, txn in
            var details = meeting.details
            try edit(&details)
            if scope == .series {
                let edit = SeriesEdit(old: meeting.details, new: details)
                details = try await apply(edit, after: meeting, by: user, at: now, in: txn)
            }
            return try await apply(details, to: &meeting, by: user, at: now, in: txn)
        }
    }

    /// Runs an organizer's conditional update. `change` returns the change to announce to the attendees, if any.
    func update(
        _ id: MeetingID,
        seen version: Timestamp?,
        by user: UserID,
        _ change: (inout Meeting, Instant, Transaction) async throws -> MeetingFact.Change?
    ) async throws -> MeetingView {
        let number = try await services.ids.mint(1)[0]
        let committed = try await services.database.transact { txn -> (MeetingView, isChanged: Bool) in
            var view = try await organized(id, by: user, in: txn)
            let old = view.meeting
            try old.requireNotArchived()
            guard version == nil || view.version == version else { throw DomainError.stale }
            let fact = try await change(&view.meeting, view.now, txn)
            if view.meeting == old { return (view, false) }
            try await save(&view.meeting, replacing: old, at: view.now, in: txn)
            if let fact { try announce(MeetingFact(fact, of: view.meeting, number: number, by: user), in: txn) }
            return (view, true)
        }
        var view = committed.value.0
        if committed.value.isChanged { view.version = committed.timestamp }
        return view
    }

    // MARK: Life cycle

    /// Cancels or archives a meeting. Repeating a step changes nothing. Admins can cancel any meeting.
    ///
    /// - Throws: `not-found`, `forbidden`, `illegal-transition`, `archived`.
    package func take(
        _ step: Meeting.Step,
        of id: MeetingID,
        reason: String? = nil,
        by user: UserID,
        scope: MeetingScope = .series,
        isAdmin: Bool = false,
        once key: RequestKey?,
        answer: (MeetingView) -> RecordedResponse
    ) async throws -> IdempotentResult {
        precondition(step != .end, "only the timer ends a meeting")
        let number = try await services.ids.mint(1)[0]
        return try await requests.run(key, .init(.existingMeeting, id)) { txn in
            var view =
                try await isAdmin && step == .cancel
                ? moderated(id, by: user, in: txn) : organized(id, by: user, in: txn)
            try Self.validate(reason: reason, at: "/reason")
            let parts = scope == .series ? try await txn.parts(of: view.meeting) : []
            // If no part can be cancelled, the named one gives the error.
            let due = parts.filter { step == .archive || $0.status == .cancelled || $0.isComing(at: view.now) }
            for var part in due.isEmpty ? [view.meeting] : due {
                let own = part.id == id ? number : try await services.ids.mint(1)[0]
                try await take(step, of: &part, reason: reason, by: user, number: own, in: txn)
                if part.id == id { view.meeting = part }
            }
            return answer(view.redacted())
        }
    }

    func take(
        _ step: Meeting.Step,
        of meeting: inout Meeting,
        reason: String?,
        by user: UserID,
        number: UInt64,
        in txn: Transaction
    ) async throws {
        let old = meeting
        let now = try await txn.now()
        if step == .cancel { try old.requireNotArchived() }
        guard try meeting.take(step, at: now) else { return }
        if step == .cancel { meeting.cancelReason = reason }
        try await save(&meeting, replacing: old, at: now, in: txn)
        if step == .cancel {
            try announce(MeetingFact(.cancelled(occurrence: nil), of: meeting, number: number, by: user), in: txn)
        }
    }

    static func validate(reason: String?, at pointer: String) throws(DomainError) {
        guard let reason else { return }
        var errors = ValidationErrorCollector()
        errors.check(pointer, reason, characters: MeetingLimits.reasonCharacters)
        try errors.finish()
    }

    /// Writes a changed meeting and adjusts its timer.
    func save(_ meeting: inout Meeting, replacing old: Meeting, at now: Instant, in txn: Transaction) async throws {
        meeting.updatedAt = now
        try await txn.save(meeting, replacing: old)
        try await updateTimer(of: meeting, replacing: old, at: now, in: txn)
    }

    func announce(_ fact: MeetingFact, in txn: Transaction) throws(TransactionError) {
        try txn.schedule(fact, at: Home(of: fact.meeting), due: services.now)
    }
}

extension Meeting {
    /// Takes a step of the life cycle, and returns false if it was taken before.
    @discardableResult mutating func take(_ step: Step, at now: Instant) throws(DomainError) -> Bool {
        guard let next = try Self.lifeCycle.next(from: status, on: step, naming: \.name) else { return false }
        status = next
        if step == .cancel {
            cancelledAt = now
            sequence += 1
        }
        return true
    }
}

extension RequestSubject.Kind {
    static let meeting = RequestSubject.Kind(135)
    static let existingMeeting = RequestSubject.Kind(136, isPreexisting: true)
}
