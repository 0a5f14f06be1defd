/// Notifications that let an organization's owners notice access that they did not intend. They name users by id, as
/// the member list does.
extension Notices {
    static let forOwners = [managerAdded, ownerAdded, webhookAdded, webhookPaused, ownerRemoved, roleEnded]

    static let managerAdded = Notice(
        105,
        "manager-added",
        .events,
        [
            .english: .init(
                "{organization} has a new manager",
                "User {actor} made user {user} a manager of {organization}. Managers see donors and can request"
                    + " payouts. If this is not intended, remove the member."
            ),
            .german: .init(
                "{organization} hat einen neuen Manager",
                "Konto {actor} hat Konto {user} zum Manager von {organization} gemacht. Manager sehen, wer "
                    + "spendet, und können Auszahlungen anfordern. Wenn das nicht gewollt ist, entfernen Sie das "
                    + "Mitglied."
            ),
            .spanish: .init(
                "{organization} tiene un nuevo gestor",
                "La cuenta {actor} ha nombrado a la cuenta {user} gestora de {organization}. Los gestores ven a"
                    + " los donantes y pueden solicitar pagos. Si no es lo previsto, elimine a este miembro."
            ),
            .french: .init(
                "{organization} a un nouveau gestionnaire",
                "Le compte {actor} a nommé le compte {user} gestionnaire de {organization}. Les gestionnaires "
                    + "voient les donateurs et peuvent demander des versements. Si ce n'est pas voulu, retirez ce "
                    + "membre."
            ),
        ]
    )

    static let ownerAdded = Notice(
        106,
        "owner-added",
        .events,
        [
            .english: .init(
                "{organization} has a new owner",
                "User {actor} made user {user} an owner of {organization}. Owners manage members, see donors "
                    + "and can request payouts. If this is not intended, remove the member."
            ),
            .german: .init(
                "{organization} hat einen neuen Eigentümer",
                "Konto {actor} hat Konto {user} zum Eigentümer von {organization} gemacht. Eigentümer verwalten"
                    + " Mitglieder, sehen, wer spendet, und können Auszahlungen anfordern. Wenn das nicht gewollt "
                    + "ist, entfernen Sie das Mitglied."
            ),
            .spanish: .init(
                "{organization} tiene un nuevo propietario",
                "La cuenta {actor} ha nombrado a la cuenta {user} propietaria de {organization}. Los "
                    + "propietarios gestionan a los miembros, ven a los donantes y pueden solicitar pagos. Si no es "
                    + "lo previsto, elimine a este miembro."
            ),
            .french: .init(
                "{organization} a un nouveau propriétaire",
                "Le compte {actor} a nommé le compte {user} propriétaire de {organization}. Les propriétaires "
                    + "gèrent les membres, voient les donateurs et peuvent demander des versements. Si ce n'est pas "
                    + "voulu, retirez ce membre."
            ),
        ]
    )

    static let webhookAdded = Notice(
        107,
        "webhook-added",
        .events,
        [
            .english: .init(
                "A webhook was set up",
                "User {user} set up the webhook {url} to receive data about your events. If this is not "
                    + "intended, delete it."
            ),
            .german: .init(
                "Ein Webhook wurde eingerichtet",
                "Konto {user} hat den Webhook {url} eingerichtet, der Daten zu Ihren Veranstaltungen erhält. "
                    + "Wenn das nicht gewollt ist, löschen Sie ihn."
            ),
            .spanish: .init(
                "Se ha configurado un webhook",
                "La cuenta {user} ha configurado el webhook {url} para recibir datos de sus eventos. Si no es "
                    + "lo previsto, elimínelo."
            ),
            .french: .init(
                "Un webhook a été configuré",
                "Le compte {user} a configuré le webhook {url} pour recevoir des données sur vos événements. Si"
                    + " ce n'est pas voulu, supprimez-le."
            ),
        ]
    )

    static let webhookPaused = Notice(
        108,
        "webhook-paused",
        .events,
        [
            .english: .init(
                "A webhook was paused",
                "The webhook {url} was set up by user {user}, who is no longer a manager. If you still need it,"
                    + " replace its secret and enable it again."
            ),
            .german: .init(
                "Ein Webhook wurde angehalten",
                "Der Webhook {url} wurde von Konto {user} eingerichtet, das kein Manager mehr ist. Wenn Sie ihn"
                    + " noch brauchen, ersetzen Sie seinen Schlüssel und schalten Sie ihn wieder ein."
            ),
            .spanish: .init(
                "Se ha pausado un webhook",
                "El webhook {url} lo configuró la cuenta {user}, que ya no es gestora. Si aún lo necesita, "
                    + "cambie su clave y actívelo de nuevo."
            ),
            .french: .init(
                "Un webhook a été suspendu",
                "Le webhook {url} a été configuré par le compte {user}, qui n'est plus gestionnaire. Si vous en"
                    + " avez encore besoin, remplacez sa clé et réactivez-le."
            ),
        ]
    )

    static let ownerRemoved = Notice(
        112,
        "owner-removed",
        .account,
        [
            .english: .init(
                "An owner of {organization} was removed",
                "User {user} is no longer an owner of {organization}. User {actor} made this change. If this "
                    + "is not intended, contact the people who run this site."
            ),
            .german: .init(
                "Ein Eigentümer von {organization} wurde entfernt",
                "Konto {user} ist nicht mehr Eigentümer von {organization}. Konto {actor} hat das geändert. "
                    + "Wenn das nicht gewollt ist, wenden Sie sich an die Betreiber dieser Website."
            ),
            .spanish: .init(
                "Se ha retirado a un propietario de {organization}",
                "La cuenta {user} ya no es propietaria de {organization}. La cuenta {actor} ha hecho este "
                    + "cambio. Si no es lo previsto, contacte con los responsables de este sitio."
            ),
            .french: .init(
                "Un propriétaire de {organization} a été retiré",
                "Le compte {user} n'est plus propriétaire de {organization}. Le compte {actor} a fait ce "
                    + "changement. Si ce n'est pas voulu, contactez les responsables de ce site."
            ),
        ]
    )

    static let roleEnded = Notice(
        113,
        "role-ended",
        .account,
        [
            .english: .init(
                "Your role in {organization} has ended",
                "User {actor} has removed you from {organization}, or lowered your role."
            ),
            .german: .init(
                "Ihre Rolle bei {organization} ist beendet",
                "Konto {actor} hat Sie aus {organization} entfernt oder Ihre Rolle herabgestuft."
            ),
            .spanish: .init(
                "Su función en {organization} ha terminado",
                "La cuenta {actor} le ha retirado de {organization} o ha reducido su función."
            ),
            .french: .init(
                "Votre rôle dans {organization} a pris fin",
                "Le compte {actor} vous a retiré de {organization} ou a réduit votre rôle."
            ),
        ]
    )
}
