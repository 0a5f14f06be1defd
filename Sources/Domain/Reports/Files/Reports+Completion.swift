import DomainAccounts
import DomainConfiguration
import DomainCore
import DomainNotifications
import KVStore

/// The result of a report's work.
enum ReportOutcome: Sendable {
    case ready(ReportProgress)
    case failed(ReportFailure)
}

extension Reports {
    /// Changes a running report within a transaction. The caller writes the record.
    typealias Completion = @Sendable (inout Report, Transaction) async throws -> Void

    /// Prepares the commit that finishes a report. The notifications are part of it, so each is written exactly once.
    func prepareCompletion(of report: Report, _ outcome: ReportOutcome, _ group: JobGroup) async throws -> Completion {
        let (notified, notifications) = try await prepareNotifications(of: report, outcome, group)
        return { report, txn in
            let now = try await txn.now()
            switch outcome {
            case .ready(let progress):
                report.status = .ready
                report.progress = progress
                report.progress.percent = 100
                report.progress.cursor = nil
            case .failed(let failure):
                report.status = .failed
                report.reason = failure.rawValue
                report.progress = ReportProgress()
                try await report.deleteFile(at: now, in: txn)
            }
            report.finishedAt = now
            report.notified = notified
            report.timer = now.advanced(by: .days(self.settings[.reportsKeepDays]))
            try await self.dequeue(report, in: txn)
            try await txn.countForSchedule(report)
            try await notifications(txn)
        }
    }

    private func prepareNotifications(
        of report: Report,
        _ outcome: ReportOutcome,
        _ group: JobGroup
    ) async throws -> ([UserID], JobChanges) {
        let snapshot = try await services.database.snapshot()
        var facts = [
            NoticeArgument("name", .text(report.titleWithPeriod)),
            NoticeArgument("link", .text("\(notifier.settings.siteURL)/reports/\(report.id)")),
        ]
        var notice = Notices.reportReady
        var includesCreator = report.schedule == nil || report.recipients.contains(report.creator)
        if case .failed(let failure) = outcome {
            facts.append(NoticeArgument("reason", .text(failure.rawValue)))
            // The owner of a schedule learns of a failure even if they are not a recipient, so that they can repair it.
            notice = Notices.reportFailed
            includesCreator = true
        }
        var users: [UserID] = []
        for user in report.recipients.filter(report.isShared)
        where try await access.organizers.isMember(user, of: report.organization, in: snapshot) {
            users.append(user)
        }
        if includesCreator,
            try await access.organizers.mayOrganize(report.creator, for: report.organization, in: snapshot)
        {
            users.append(report.creator)
        }
        let keys = Notifier.keys(of: users)
        let found = try await snapshot.entries(at: keys)
        let recipients = try await notifier.recipients(users, keys[...], found[...], of: .reports, snapshot)
        users.removeAll { recipients[$0] == nil }
        let subject = NoticeSubject("report", report.id.rawValue)
        let messages = users.map {
            Notifier.Message(
                user: $0,
                notice: notice,
                subject: subject,
                facts: facts,
                cause: .account(report.creator, for: report.organization)
            )
        }
        return (users, try await notifier.notify(messages, recipients, group))
    }
}

extension Notices {
    static let reportReady = Notice(
        180,
        "report-ready",
        .reports,
        [
            .english: .init(
                "Report ready: {name}",
                "The report can be downloaded.",
                mail: "The report “{name}” is ready. Sign in to download it:\n\n{link}"
            ),
            .german: .init(
                "Bericht fertig: {name}",
                "Der Bericht kann heruntergeladen werden.",
                mail: "Der Bericht „{name}“ ist fertig. Melden Sie sich an, um ihn herunterzuladen:\n\n{link}"
            ),
            .spanish: .init(
                "Informe listo: {name}",
                "El informe ya se puede descargar.",
                mail: "El informe «{name}» está listo. Inicie sesión para descargarlo:\n\n{link}"
            ),
            .french: .init(
                "Rapport prêt : {name}",
                "Le rapport peut être téléchargé.",
                mail: "Le rapport « {name} » est prêt. Connectez-vous pour le télécharger :\n\n{link}"
            ),
        ]
    )
    .action(
        en: "Download the report",
        de: "Bericht herunterladen",
        es: "Descargar el informe",
        fr: "Télécharger le rapport"
    )

    static let reportFailed = Notice(
        181,
        "report-failed",
        .reports,
        [
            .english: .init(
                "Report failed: {name}",
                "The report could not be created.",
                mail: "The report “{name}” could not be created. Its page says what to do:\n\n{link}"
            ),
            .german: .init(
                "Bericht fehlgeschlagen: {name}",
                "Der Bericht konnte nicht erstellt werden.",
                mail:
                    "Der Bericht „{name}“ konnte nicht erstellt werden. Auf seiner Seite steht, was zu tun "
                    + "ist:\n\n{link}"
            ),
            .spanish: .init(
                "Informe fallido: {name}",
                "No se ha podido crear el informe.",
                mail: "No se ha podido crear el informe «{name}». Su página indica qué hacer:\n\n{link}"
            ),
            .french: .init(
                "Échec du rapport : {name}",
                "Le rapport n'a pas pu être créé.",
                mail: "Le rapport « {name} » n'a pas pu être créé. Sa page indique quoi faire :\n\n{link}"
            ),
        ]
    )
    .action(en: "See the report", de: "Bericht ansehen", es: "Ver el informe", fr: "Voir le rapport")
}
