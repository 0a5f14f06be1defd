import DomainAccounts
import DomainCore
import KVStore

extension SecurityChange {
    /// Notifies the organization's owners or, for a change to the site, the admins. An actor who is among them is not
    /// left out, because somebody else may have used their password.
    static func handler() -> JobHandler {
        JobHandler.commit(SecurityChange.self) { job, run in
            guard let id = job.entry.organization else { return try await job.notifyAdmins(run) }
            // A personal organization has no record, and its user's name must not be stored in a notification.
            let name = try await run.snapshot.organization(id)?.name
            let facts = job.facts + (name.map { [.variant("named"), NoticeArgument("organization", .text($0))] } ?? [])
            let subject = NoticeSubject("activity", id.rawValue)
            return { txn in
                try await txn.notifyOwners(
                    of: id,
                    Notices.organizationSecurity,
                    about: subject,
                    facts: facts,
                    at: run.now
                )
            }
        }
    }

    private var facts: [NoticeArgument] {
        let facts = [
            NoticeArgument("change", .text(announcement)), NoticeArgument("time", .instant(entry.at)),
            NoticeArgument("actor", .text(entry.actor?.description ?? "")),
        ]
        guard let user = entry.affectedUser else { return facts }
        return facts + [.variant("user"), NoticeArgument("user", .text(user.description))]
    }

    private func notifyAdmins(_ run: JobRun) async throws -> JobChanges {
        let admins = try await IncidentRaised.admins(in: run.snapshot).filter { $0 != entry.affectedUser }
        // Otherwise an admin could remove the only other one, or block them for a while, without a witness.
        let kind = SensitiveAction.Announcement(rawValue: announcement)
        let witness = kind == .adminRemoved || kind == .adminUnblocked ? entry.affectedUser : nil
        let id = try await run.mint(1)[0]
        let log = NoticeSubject("security-log", id)
        return { txn in
            try txn.notify(admins, Notices.siteSecurity, about: log, facts: facts, revision: id, at: run.now)
            guard let witness else { return }
            // A former admin cannot open the log.
            let subject = kind == .adminRemoved ? NoticeSubject("user", witness.rawValue) : log
            try txn.notify([witness], Notices.siteSecurity, about: subject, facts: facts, revision: id, at: run.now)
        }
    }
}
