package import DomainAccounts
package import DomainAttachments
package import DomainConfiguration
package import DomainCore
package import DomainNotifications
package import KVStore

/// Support cases and the teams that handle them.
///
/// - A ``SupportCase`` is a request for help. Its *requester* is a ``SupportParty``: a user, an email address or a chat
///   handle. An *agent* is a user with the site role `agent` or `admin`, and a ``SupportTeam`` is a group of agents.
///   An organization's case belongs to its current managers and owners, whoever raised it.
/// - A ``SupportMessage`` is from a requester, from an agent to the requester, or *internal*, for agents only.
/// - ``SupportCases`` has the operations of users. ``SupportInbound`` adds emails and chat messages from outside.
/// - A ``HeldMail`` is an email that Gala cannot apply without a guess. An agent releases or discards it.
/// - ``SupportTargets`` are the times within which a case should be answered and closed. They count ``SupportHours``.
///
/// Each step of a case goes through ``SupportCaseEditor``, which writes the case, its message and its history in one
/// transaction. If somebody must learn of the step, the same commit schedules a ``SupportFact``, whose job notifies the
/// requesters or the agents. The ``SupportTimer`` records missed targets, and closes and archives cases.
///
/// An inbound message is added exactly once, because it is committed with its ``InboundReceipt``. Anybody can forge a
/// sender, so an email is added in an account's name only if it has a token from an earlier email about the case: see
/// ``InboundMatcher``.
package enum SupportCapability: NotificationProvider, SettingsProvider {
    package static func register(in registry: inout ServiceRegistry) {
        let settings = registry[ClusterSettings.self]
        let cases = SupportCases(
            registry.services,
            settings: settings,
            bounces: registry[Notifications.self].bounces,
            policy: registry[SecurityPolicy.self]
        )
        let notifier = SupportNotifier(cases: cases, notifier: Notifier(settings: registry[NotificationSettings.self]))
        let database = registry.services.database
        let handlers = [
            SupportTimer.handler(settings), notifier.handler, SupportMergeIndexing.handler(database),
            SupportRenameIndexing.handler(database), SupportRequesterIndexing.handler(database),
            SupportCaseErasure.handler(cases), SupportMailFailure.handler(settings),
        ]
        registry.add(cases, jobHandlers: handlers)
        registry.add(SupportFileLinks(registry))
        registry.add(SupportTeams(services: registry.services))
        registry.add(SupportInbound(registry))
    }

    package static func verificationRules() -> [any VerificationRule] { [SupportChecks(), SupportSearchRule()] }

    package static let requestSubjects = [RequestSubject.Kind.supportCase, .changedSupportCase].map { kind in
        RequestSubjectRule(kind, named: "support case", record: SupportCase.self) { id, _ in SupportKeys.supportCase(id)
        }
    }

    package static let settings: [any AnySetting] = [
        Setting.supportTargets, Setting.supportHours, Setting.supportPendingDays, Setting.supportArchiveDays,
        Setting.supportMailsPerSender, Setting.supportAcknowledgements,
        Setting.supportVisitorCases, Setting.supportInboundMiB,
    ]

    package static let templates = SupportNotices.all

    package static func mailContent(for mail: MailContext) async throws -> MailContent? {
        try await SupportMail(mail)?.content()
    }

    package static func mailFailed(_ status: MailStatus, reason: String?, in txn: Transaction) async throws {
        let home = Home(of: SupportCaseID(status.tracking.owner))
        try await txn.scheduleUnconditionally(SupportMailFailure(status), at: home, due: txn.now())
    }
}

extension SupportCapability: AttachmentOwnerProvider {
    package static var attachmentOwnerKind: AttachmentOwner.Kind { .supportMessage }

    package static func mayReadAttachments(
        of owner: AttachmentOwner,
        _ actor: Actor,
        in snapshot: Snapshot,
        _ registry: ServiceRegistry
    ) async throws -> Bool {
        try await registry[SupportCases.self].mayReadAttachments(of: owner, actor, in: snapshot)
    }
}
