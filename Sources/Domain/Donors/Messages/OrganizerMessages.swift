import DomainAccounts
package import DomainConfiguration
package import DomainCore
import DomainEvents
import DomainNotifications
import KVStore

/// Sends and stops an organization's bulk emails, for its managers and owners. An organization can send only once an
/// admin has approved it. Nobody reviews the messages themselves.
package struct OrganizerMessages: Sendable {
    /// Messages are limited because each one scans a whole list, however few recipients it finds.
    package static let messagesPerDay = 20

    let context: DonorContext

    /// Whether and how much an organization may send now.
    package struct Quota: Sendable {
        package let isApproved: Bool
        /// Whether the site has a mail server.
        package let hasMail: Bool
        /// The number of emails that the organization may send in a day. A day is the 24 hours from the first email,
        /// not a calendar day.
        package let limit: Int
        package let remaining: Int
    }

    package func quota(of organization: OrganizationID, for user: UserID) async throws -> Quota {
        let snapshot = try await context.snapshot(for: user, of: organization)
        let limit = context.settings[.organizerMailsPerDay]
        let allowance = Allowance.mails(of: organization, perDay: limit)
        return Quota(
            isApproved: try await snapshot.isApproved(organization),
            hasMail: context.notifications.hasMail,
            limit: limit,
            remaining: try await allowance.remaining(at: snapshot.timestamp.instant, snapshot).amount
        )
    }

    /// Starts sending. Recipients beyond the daily limit get the message on the following days, but a new message is
    /// refused while that limit is used up.
    ///
    /// - Throws: ``DomainError`` `invalid`, `organization-not-approved`, `no-mail-server` or `daily-limit-reached`.
    package func send(
        _ draft: OrganizerMessage.Draft,
        from organization: OrganizationID,
        by user: UserID,
        once key: RequestKey?,
        answer: (OrganizerMessage) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let id: OrganizerMessageID = try await context.services.ids.mint()
        return try await Requests(context.services).run(key, RequestSubject(.organizerMessage, id)) { txn in
            try await context.authorize(user, for: organization, in: txn)
            try draft.validate()
            try await txn.requireNotHidden(organization)
            if let event = draft.event, try await context.event(event, of: organization, in: txn).isHiddenByAdmin {
                throw DomainError.hiddenEvent
            }
            guard try await txn.isApproved(organization) else { throw DomainError.organizationNotApproved }
            try context.requireMail()
            let now = try await txn.timeOfGrant()
            try await requireQuota(of: organization, at: now, txn)
            let message = OrganizerMessage(id, draft, of: organization, by: user, at: now)
            txn.put(message, at: message.key)
            try txn.schedule(
                OrganizerMessageJob(message, step: 0),
                at: Home(of: organization),
                due: context.services.now
            )
            try await context.services.recordActivity(
                .messageSent,
                by: user,
                for: organization,
                event: draft.event,
                subject: id.rawValue,
                in: txn
            )
            return answer(message)
        }
    }

    private func requireQuota(of organization: OrganizationID, at now: Instant, _ txn: Transaction) async throws {
        let limit = context.settings[.organizerMailsPerDay]
        let isUsedUp = try await Allowance.mails(of: organization, perDay: limit).isUsedUp(at: now, txn)
        let messages = Allowance(key: DonorKeys.messageCount(of: organization), limit: Self.messagesPerDay)
        let hasRoom = try await messages.take(at: now, txn)
        guard isUsedUp || !hasRoom else { return }
        let what = isUsedUp ? "\(limit) mails" : "\(Self.messagesPerDay) messages"
        throw DomainError.dailyLimitReached("The organization has used its \(what) for today. Try again tomorrow.")
    }

    /// Stops a message, and drops its emails that the mail server has not accepted yet. Idempotent.
    package func stop(_ id: OrganizerMessageID, of organization: OrganizationID, by user: UserID) async throws {
        _ = try await context.database.transact { txn in
            txn.allowDiskReserve()
            try await context.authorize(user, for: organization, in: txn)
            var message = try await txn.organizerMessage(id, of: organization)
            guard message.status != .stopped else { return }
            message.status = .stopped
            message.resumesAt = nil
            txn.put(message, at: message.key)
        }
    }

    package func message(
        _ id: OrganizerMessageID,
        of organization: OrganizationID,
        for user: UserID
    ) async throws -> OrganizerMessage {
        try await context.snapshot(for: user, of: organization).organizerMessage(id, of: organization)
    }

    /// Returns a page of messages, newest first.
    package func list(
        of organization: OrganizationID,
        _ page: PageRequest,
        for user: UserID
    ) async throws -> Page<Stored<OrganizerMessage>> {
        try await context.snapshot(for: user, of: organization).records(
            under: DonorKeys.messages(of: organization),
            page
        )
    }
}

extension RecordView {
    /// Returns whether a message's author could still send it. Otherwise the sending job stops the message for good.
    func maySend(_ message: OrganizerMessage) async throws -> Bool {
        if let id = message.draft.event, try await event(id)?.isHiddenByAdmin == true { return false }
        guard try await isApproved(message.organization) else { return false }
        if try await hasEnded(.organizerMessage, of: message.author, grantedAt: message.createdAt) { return false }
        return try await mayPublish(message.author, for: message.organization)
    }

    fileprivate func organizerMessage(
        _ id: OrganizerMessageID,
        of organization: OrganizationID
    ) async throws -> OrganizerMessage {
        guard let found = try await record(OrganizerMessage.self, at: DonorKeys.message(id, of: organization)) else {
            throw DomainError.notFound
        }
        return found.record
    }
}

extension DonorContext {
    @inline(never) func requireMail() throws {
        guard notifications.hasMail else {
            throw DomainError(.conflict, "no-mail-server", "This site cannot send mail: it has no mail server.")
        }
    }
}

extension Setting where Value == Int {
    package static let organizerMailsPerDay = Setting(
        "messages.mailsPerDay",
        default: 2_000,
        in: 1...1_000_000,
        summary: "The mails that one organization may send in a day as messages to donors and ticket holders."
    )
}
