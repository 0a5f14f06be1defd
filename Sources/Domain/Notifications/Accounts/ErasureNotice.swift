import DomainCore
import KVStore

extension PersonalDataPart {
    /// Notifies the admins of an erasure. A restore undoes an erasure, and these emails are its only record outside the
    /// store.
    static let erasureNotice = PersonalDataPart.begin { user, snapshot in
        let admins = try await IncidentRaised.admins(in: snapshot).filter { $0 != user }
        return { txn in
            let now = try await txn.now()
            try txn.notify(
                admins,
                Notices.userErased,
                about: NoticeSubject("erasure", user.rawValue),
                facts: [NoticeArgument("id", .text(user.description)), NoticeArgument("time", .instant(now))],
                revision: user.rawValue,
                at: now
            )
        }
    }
}

extension Notices {
    static let userErased = Notice(
        29,
        "user-erased",
        .account,
        [
            .english: .init(
                "The data of user {id} were erased",
                "They were erased on {time}. Keep this email: if you ever restore an older backup, erase this user again."
            ),
            .german: .init(
                "Die Daten des Kontos {id} wurden gelöscht",
                "Sie wurden am {time} gelöscht. Bewahren Sie diese E-Mail auf: Falls Sie eine ältere Sicherung "
                    + "wiederherstellen, löschen Sie dieses Konto erneut."
            ),
            .spanish: .init(
                "Se han borrado los datos de la cuenta {id}",
                "Se borraron el {time}. Conserve este correo: si restaura una copia de seguridad anterior, vuelva a borrar "
                    + "esta cuenta."
            ),
            .french: .init(
                "Les données du compte {id} ont été effacées",
                "Elles ont été effacées le {time}. Conservez cet e-mail : si vous restaurez une sauvegarde plus ancienne, "
                    + "effacez de nouveau ce compte."
            ),
        ]
    )
    .exempt(.recipient)
}
