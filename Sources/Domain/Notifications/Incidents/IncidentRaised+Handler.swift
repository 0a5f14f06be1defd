import DomainAccounts
import DomainCore
import KVStore

extension IncidentRaised {
    private static let maxDeletions = 20

    private var facts: [NoticeArgument] {
        let texts = [("title", incident.title), ("detail", incident.detail), ("remedy", incident.remedy)]
        let facts = texts.map { NoticeArgument($0, .text($1)) }
        guard let deadline = incident.deadline else { return facts }
        return facts + [.variant("deadline"), NoticeArgument("time", .instant(deadline))]
    }

    /// Notifies the admins of the incident, and deletes some obsolete incidents.
    static func handler() -> JobHandler {
        JobHandler.commit(IncidentRaised.self) { job, run in
            let admins = try await admins(in: run.snapshot)
            let obsolete = try await run.snapshot.allRecords(Incident.self, under: Incident.keys).map(\.record)
                .filter { $0.isObsolete(at: run.now) }.prefix(maxDeletions)
            let id = try await run.mint(1)[0]
            return { txn in
                let subject = NoticeSubject("incident", id)
                try txn.notify(admins, Notices.incident, about: subject, facts: job.facts, revision: id, at: run.now)
                for old in obsolete where try await txn.record(at: old.key)?.record == old { txn.delete(old.key) }
            }
        }
    }

    static func admins(in snapshot: Snapshot) async throws -> [UserID] {
        var admins: [UserID] = []
        for id in try await ListCursor({ try await snapshot.agents($0) }).collect() {
            if try await snapshot.effectiveSiteRoles(of: id, for: .warning).contains(.admin) { admins.append(id) }
        }
        return admins
    }
}

extension Notices {
    /// The arguments are in English, like the console.
    static let incident = Notice(
        77,
        "incident",
        .account,
        [
            .english: .init("Action needed: {title}", "{detail}\n\nWhat to do: {remedy}"),
            .german: .init("Handlungsbedarf: {title}", "{detail}\n\nWas zu tun ist: {remedy}"),
            .spanish: .init("Acción necesaria: {title}", "{detail}\n\nQué hacer: {remedy}"),
            .french: .init("Action requise : {title}", "{detail}\n\nQue faire : {remedy}"),
        ]
    )
    .exempt(.recipient)
    .adding(
        variant: "deadline",
        [
            .english: .init("Action needed: {title}", "{detail}\n\nWhat to do: {remedy}\n\nDeadline: {time}"),
            .german: .init("Handlungsbedarf: {title}", "{detail}\n\nWas zu tun ist: {remedy}\n\nFrist: {time}"),
            .spanish: .init("Acción necesaria: {title}", "{detail}\n\nQué hacer: {remedy}\n\nPlazo: {time}"),
            .french: .init("Action requise : {title}", "{detail}\n\nQue faire : {remedy}\n\nDate limite : {time}"),
        ]
    )
}
