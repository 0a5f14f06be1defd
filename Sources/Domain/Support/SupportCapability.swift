package import DomainAccounts
package import DomainAttachments
package import DomainConfiguration
package import DomainCore
package import DomainNotifications
package import KVStore

/// Support cases and the teams that handle them.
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
        Setting.supportInbound, Setting.supportMailsPerSender, Setting.supportAcknowledgements,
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
