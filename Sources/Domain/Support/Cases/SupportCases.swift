package import DomainAccounts
package import DomainAttachments
import DomainConfiguration
package import DomainCore
import DomainNotifications
package import KVStore

/// How a caller relates to a case. A requester who is also an agent is only a requester of that case. The requesters of
/// an organization's case are its current managers and owners, whoever raised it. Admins count as agents.
package enum SupportRole: Hashable, Sendable {
    case requester
    case agent
}

/// Opens support cases and adds messages to them. Extensions have the other steps and the queries.
///
/// **Internal messages never touch the case.** A requester must not learn that agents have written internal messages.
/// Filtering the responses would not suffice, because a version, a cursor, a short page or a wakened feed would give
/// them away, and every reader would have to filter correctly. An internal message therefore writes nothing that a
/// requester's read touches:
///
/// - Internal messages have their own table, and the counters that they change are in a second record beside the case.
///   Every change reads and writes that record, which puts the changes of a case in one order.
/// - Messages are ordered by the timestamps of their transactions, and feed ids are commit timestamps, so neither has
///   gaps that show a hidden message.
/// - Only agents' searches use the word index, which includes internal messages.
///
/// Two cases merge only if they have the same organization, or its organizers would gain or lose messages. A stored
/// notification holds only the case's number, and the subject and text are read when an email is sent, so erasing a
/// requester need not search the agents' inboxes. The lists of all cases and the word index share one bucket, which is
/// never split.
package final class SupportCases: Sendable {
    let services: Services
    let settings: ClusterSettings
    let requests: Requests
    let bounces: Bounces
    let policy: SecurityPolicy

    init(_ services: Services, settings: ClusterSettings, bounces: Bounces, policy: SecurityPolicy) {
        self.policy = policy
        self.bounces = bounces
        self.services = services
        self.settings = settings
        requests = Requests(services)
    }

    // MARK: Opening

    /// A case that a user raises.
    package struct Draft: Sendable {
        package var subject: String
        package var text: String
        package var category: String?
        /// If set, the case belongs to this organization, and all its managers and owners can read it.
        package var organization: OrganizationID?
        package var attachments: [AttachmentID]

        package init(
            subject: String,
            text: String,
            category: String? = nil,
            organization: OrganizationID? = nil,
            attachments: [AttachmentID] = []
        ) {
            self.subject = subject
            self.text = text
            self.category = category
            self.organization = organization
            self.attachments = attachments
        }
    }

    /// - Throws: ``DomainError`` (`invalid`, `too-many-cases`), or a store error.
    package func raise(
        _ draft: Draft,
        by user: UserID,
        once key: RequestKey?,
        answer: (SupportCase) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let ids = try await services.ids.mint(2)
        let id = SupportCaseID(ids[0])
        var first = SupportMessageDraft(SupportMessageID(ids[1]), text: draft.text, author: .user(user))
        first.attachments = draft.attachments
        let number = SupportCaseNumber()
        return try await requests.run(key, .init(.supportCase, id)) { txn in
            // If this request was made before, throwing here replays its recorded result without using up a number.
            if let key, try await txn.get(key.place.bytes) != nil { throw DomainError.notFound }
            if let organization = draft.organization, try await !txn.organizes(user, organization) {
                throw DomainError.invalid("/organizationId", "unknown", "must be an organization that you organize for")
            }
            let allowance = Allowance.messages(to: "support \(user)", perDay: SupportLimits.casesPerDay)
            guard try await allowance.take(at: txn.now(), txn) else { throw DomainError.tooManyCases }
            let category = draft.category
            let organization = draft.organization
            return answer(
                try await open(
                    id,
                    number: number,
                    subject: draft.subject,
                    category: category,
                    organization: organization,
                    first,
                    in: txn
                )
            )
        }
    }

    /// Opens a case whose requester is the author of its first message.
    package func open(
        _ id: SupportCaseID,
        number: SupportCaseNumber = SupportCaseNumber(),
        subject: String,
        category: String? = nil,
        organization: OrganizationID? = nil,
        _ first: SupportMessageDraft,
        in txn: Transaction
    ) async throws -> SupportCase {
        let subject = subject.withoutOuterWhitespace
        var errors = ValidationErrorCollector()
        errors.check("/subject", subject, characters: 1...SupportLimits.subjectCharacters)
        first.check(&errors)
        if let category { errors.check("/category", category, characters: 1...SupportLimits.categoryCharacters) }
        try errors.finish()

        let number = try await number.take(from: services.database)
        let now = try await txn.now()
        var new = SupportCase(id, number: number, subject: subject, organization: organization, from: first, at: now)
        new.category = category
        let agent = first.envelope?.loggedBy
        if agent != nil { new.requesterRevision = 1 }
        new.team = try await txn.supportTeam(for: category)
        var editor = SupportCaseEditor(new: new, settings, in: txn)
        let message = try await editor.store(first, as: .request)
        try editor.record(.created, by: agent ?? first.author.user, about: .init("team", new.team))
        let isAcknowledged = first.sendsMail && !first.isAutomatic
        try editor.announce(
            .created,
            by: agent ?? first.author.user,
            to: isAcknowledged ? .everybody : .agents,
            message: message
        )
        try await editor.save()
        return editor.current
    }

    // MARK: Messages

    /// A message that a user writes.
    package struct Post: Sendable {
        package var text: String
        package var isInternal: Bool
        package var attachments: [AttachmentID]
        /// A step to take in the same commit, so that the requester gets one notification.
        package var then: Step?
        /// It guards only an agent's answer, and neither a note nor a requester's message.
        package var seen = SeenSupportCase()

        package init(text: String, isInternal: Bool = false, attachments: [AttachmentID] = [], then: Step? = nil) {
            self.text = text
            self.isInternal = isInternal
            self.attachments = attachments
            self.then = then
        }
    }

    /// Adds a user's message to a case, or to the case that it was merged into.
    ///
    /// - Throws: ``DomainError`` (`not-found`, `forbidden`, `invalid`, `illegal-transition`, `case-full`,
    ///   `requester-changed`, `already-claimed`), or a store error.
    package func post(
        _ post: Post,
        to id: SupportCaseID,
        by actor: Actor,
        once key: RequestKey?,
        answer: (SupportMessage) -> RecordedResponse
    ) async throws -> IdempotentResult {
        var draft = SupportMessageDraft(try await services.ids.mint(), text: post.text, author: .user(actor.user))
        draft.attachments = post.attachments
        return try await requests.run(key, .init(.changedSupportCase, id)) { txn in
            guard let found = try await txn.supportCase(following: id) else { throw DomainError.notFound }
            let role = try await role(of: actor, in: found, txn)
            if post.isInternal, role != .agent { throw DomainError.forbidden }
            var editor = try await SupportCaseEditor(found, settings, in: txn)
            let kind: SupportMessage.Kind = role == .requester ? .request : post.isInternal ? .note : .answer
            if kind == .answer { try post.seen.requireNoObjection(in: found) }
            // Only an open case can wait.
            if post.then == .wait, role == .agent, found.status == .closed || found.status == .new && kind == .note {
                _ = try editor.take(found.status == .new ? .claim : .reopen, by: actor.user, as: role)
            }
            var message = try await add(draft, as: kind, &editor)
            if kind == .answer, try await isMailBlocked(in: found, txn) { message.mailFate = .blocked }
            if let step = post.then, try editor.take(step, by: actor.user, as: role), kind == .note {
                try editor.announce(step.news, by: actor.user, to: .requesters)
            }
            try await editor.save()
            return answer(message)
        }
    }

    /// Adds a message whose author the caller has found to be the requester.
    ///
    /// - Returns: The case that got the message, which is another one after a merge.
    /// - Throws: ``DomainError`` `illegal-transition` if that case is archived, or `case-full`, before any write.
    package func add(
        _ draft: SupportMessageDraft,
        fromRequesterTo id: SupportCaseID,
        in txn: Transaction
    ) async throws -> SupportCase {
        guard let found = try await txn.supportCase(following: id) else { throw DomainError.notFound }
        var editor = try await SupportCaseEditor(found, settings, in: txn)
        _ = try await add(draft, as: .request, &editor)
        try await editor.save()
        return editor.current
    }

    func add(
        _ draft: SupportMessageDraft,
        as kind: SupportMessage.Kind,
        _ editor: inout SupportCaseEditor
    ) async throws -> SupportMessage {
        var errors = ValidationErrorCollector()
        draft.check(&errors)
        try errors.finish()
        let message = try await editor.store(draft, as: kind)
        let author = draft.author.user
        let subject = SupportHistoryEntry.Change("messageId", message.id.description)
        switch kind {
        case .note:
            try editor.record(.noted, by: author, about: subject)
            try editor.announce(.note, by: author, to: .agents, message: message)
        case .answer:
            editor.current.answeredAt = editor.current.answeredAt ?? editor.now
            if editor.current.status.isActive { editor.current.assignee = editor.current.assignee ?? author }
            try editor.record(.answered, by: author, about: subject)
            try editor.announce(.message, by: author, to: .everybody, message: message)
        case .request:
            try editor.record(.replied, by: author, about: subject, keepsStatus: draft.isAutomatic)
            // Notifying nobody of automatic email ends a loop between two machines.
            if draft.isAutomatic { break }
            let audience: SupportFact.Audience = author == nil || draft.isRedirected ? .agents : .everybody
            try editor.announce(.message, by: author, to: audience, message: message)
        }
        return message
    }

    // MARK: Authorization

    /// - Throws: `not-found` if the caller may not read the case.
    func role(of actor: Actor, in found: SupportCase, _ view: some RecordView) async throws -> SupportRole {
        guard let role = try await roleIfAny(of: actor, in: found, view) else { throw DomainError.notFound }
        return role
    }

    func roleIfAny(of actor: Actor, in found: SupportCase, _ view: some RecordView) async throws -> SupportRole? {
        if try await view.isRequester(actor.user, of: found) { return .requester }
        guard actor.roles.handlesCases else { return nil }
        if found.organization != nil, try await view.isParty(actor.user, to: found) { return nil }
        return .agent
    }
}

extension User {
    var confirmedSupportAddress: String? { isEmailConfirmed ? address.text : nil }

    /// The address whose cases are this user's. Agents have none: they forward customers' emails, and must be able to
    /// handle the resulting cases.
    var requesterAddress: String? { roles.handlesCases ? nil : confirmedSupportAddress }
}

extension RequestSubject.Kind {
    static let supportCase = RequestSubject.Kind(150)
    static let changedSupportCase = RequestSubject.Kind(151, isPreexisting: true)
}
