import DomainAccounts
import DomainCore
import DomainNotifications
import KVStore

/// Passes a former or blocked organizer's schedules to an owner of the organization, or else to a manager, and pauses
/// them. Resuming a schedule confirms its recipients.
struct ScheduleHandover: Sendable {
    static let subjectType = "report-schedules"

    let access: ReportAccess

    var sweep: RightsSweep {
        .handover("report-schedules") { role, _, _ in
            guard let organization = role.organization else { return nil }
            return ({ try await run(from: role.user, of: organization, in: $0) }, nil)
        }
    }

    /// Does nothing while the user is an organizer. One commit holds all of an organization's schedules.
    func run(from user: UserID, of organization: OrganizationID, in txn: Transaction) async throws {
        if try await access.organizers.upholdsGrants(of: user, for: organization, in: txn) { return }
        let successor = try await txn.successor(in: organization)
        var hasStopped = false
        for entry in try await txn.allRecords(ReportIndexEntry.self, under: ReportKeys.schedules(of: organization)) {
            let key = ReportKeys.schedule(ReportScheduleID(entry.record.id))
            guard let old = try await txn.record(ReportSchedule.self, at: key)?.record, old.owner == user else {
                continue
            }
            var schedule = old
            schedule.owner = successor ?? user
            if old.nextAt != nil || old.pauseReason != nil { schedule.pause(.ownerLeft) }
            hasStopped = hasStopped || old.nextAt != nil
            try await txn.save(schedule, replacing: old)
        }
        guard hasStopped, let name = try await txn.organization(organization)?.name else { return }
        try await txn.notifyOwners(
            of: organization,
            Notices.schedulesPaused,
            about: NoticeSubject(Self.subjectType, organization.rawValue),
            facts: [NoticeArgument("organization", .text(name))],
            at: txn.now()
        )
    }

    /// - Throws: `forbidden` for a manager, if the organization has an owner who can confirm the recipients.
    static func requireOwner(_ user: UserID, toResume schedule: ReportSchedule, in txn: Transaction) async throws {
        let owners = try await txn.staff(of: schedule.organization, atLeast: .owner)
        guard try await txn.effectiveRole(of: user, in: schedule.organization) == .manager, !owners.isEmpty else {
            return
        }
        throw DomainError(
            .forbidden,
            "forbidden",
            "The author of this schedule has left. Ask an owner to confirm its recipients."
        )
    }

    static func mailContent(for mail: MailContext) -> MailContent {
        var content = MailContent()
        content.organization = OrganizationID(mail.subject.id)
        content.paragraphs = ["\(mail.settings.siteURL)/reports/of/\(mail.subject.id)/schedules"]
        return content
    }
}

extension Notices {
    static let schedulesPaused = Notice(
        182,
        "report-schedules-paused",
        .reports,
        [
            .english: .init(
                "Scheduled reports are paused",
                "Their author no longer manages {organization}. Confirm their recipients to resume them."
            ),
            .german: .init(
                "Geplante Berichte sind angehalten",
                "Wer sie geplant hat, verwaltet {organization} nicht mehr. Bestätigen Sie die Empfänger, um sie "
                    + "fortzusetzen."
            ),
            .spanish: .init(
                "Hay informes programados en pausa",
                "Quien los programó ya no gestiona {organization}. Confirme sus destinatarios para reanudarlos."
            ),
            .french: .init(
                "Des rapports planifiés sont suspendus",
                "Leur auteur ne gère plus {organization}. Confirmez leurs destinataires pour les reprendre."
            ),
        ]
    )
    .adding(
        variant: "recovered",
        [
            .english: .init(
                "A scheduled report is paused",
                "Its author's account was recovered, for example by a password reset. Check its recipients, and resume it."
            ),
            .german: .init(
                "Ein geplanter Bericht ist angehalten",
                "Das Konto, mit dem er geplant wurde, wurde wiederhergestellt, etwa durch ein neues Passwort. Prüfen Sie "
                    + "die Empfänger, und setzen Sie ihn fort."
            ),
            .spanish: .init(
                "Hay un informe programado en pausa",
                "La cuenta de quien lo programó se ha recuperado, por ejemplo al restablecer la contraseña. Revise sus "
                    + "destinatarios y reanúdelo."
            ),
            .french: .init(
                "Un rapport planifié est suspendu",
                "Le compte de son auteur a été récupéré, par exemple par une réinitialisation du mot de passe. Vérifiez "
                    + "ses destinataires, puis reprenez-le."
            ),
        ]
    )
    .action(en: "See the schedules", de: "Zeitpläne ansehen", es: "Ver la programación", fr: "Voir la planification")
    .exempt(.recipient)
}
