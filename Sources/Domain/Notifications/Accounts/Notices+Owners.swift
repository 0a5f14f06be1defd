/// Warnings to an organization's owners about roles and webhooks, and the notification to a member whose role has
/// ended.
extension Notices {
    static let forOwners = [managerAdded, ownerAdded, webhookAdded, webhookPaused, ownerRemoved, roleEnded]

    static let managerAdded = Notice(
        105,
        "manager-added",
        .events,
        [
            .english: .init(
                "{organization} has a new manager",
                "{actor} made {user} a manager of {organization}. Managers see donors and can request payouts. If"
                    + " you did not expect this, remove the member."
            ),
            .german: .init(
                "{organization} hat einen neuen Manager",
                "{actor} hat {user} zum Manager von {organization} gemacht. Manager sehen, wer spendet, und "
                    + "können Auszahlungen anfordern. Wenn das nicht gewollt ist, entfernen Sie das Mitglied."
            ),
            .spanish: .init(
                "{organization} tiene un nuevo gestor",
                "{actor} ha dado a {user} la función de gestor de {organization}. Los gestores ven a los donantes"
                    + " y pueden solicitar pagos. Si no es lo previsto, elimine a este miembro."
            ),
            .french: .init(
                "{organization} a un nouveau gestionnaire",
                "{actor} a nommé {user} gestionnaire de {organization}. Les gestionnaires voient les donateurs et"
                    + " peuvent demander des versements. Si ce n'est pas voulu, retirez ce membre."
            ),
        ]
    )
    .exempt(.recipient).naming("actor", .actor).naming("user", .member).prompt()

    static let ownerAdded = Notice(
        106,
        "owner-added",
        .events,
        [
            .english: .init(
                "{organization} has a new owner",
                "{actor} made {user} an owner of {organization}. Owners manage members, see donors and can "
                    + "request payouts. If you did not expect this, remove the member."
            ),
            .german: .init(
                "{organization} hat einen neuen Eigentümer",
                "{actor} hat {user} zum Eigentümer von {organization} gemacht. Eigentümer verwalten Mitglieder, "
                    + "sehen, wer spendet, und können Auszahlungen anfordern. Wenn das nicht gewollt ist, entfernen Sie"
                    + " das Mitglied."
            ),
            .spanish: .init(
                "{organization} tiene un nuevo propietario",
                "{actor} ha dado a {user} la función de propietario de {organization}. Los propietarios gestionan"
                    + " a los miembros, ven a los donantes y pueden solicitar pagos. Si no es lo previsto, elimine a "
                    + "este miembro."
            ),
            .french: .init(
                "{organization} a un nouveau propriétaire",
                "{actor} a nommé {user} propriétaire de {organization}. Les propriétaires gèrent les membres, "
                    + "voient les donateurs et peuvent demander des versements. Si ce n'est pas voulu, retirez ce "
                    + "membre."
            ),
        ]
    )
    .exempt(.recipient).naming("actor", .actor).naming("user", .member).prompt()

    static let webhookAdded = Notice(
        107,
        "webhook-added",
        .events,
        [
            .english: .init(
                "A webhook was set up",
                "{user} set up the webhook {url} to receive data about your events. If you did not expect this, "
                    + "delete it."
            ),
            .german: .init(
                "Ein Webhook wurde eingerichtet",
                "{user} hat den Webhook {url} eingerichtet, der Daten zu Ihren Veranstaltungen erhält. Wenn das "
                    + "nicht gewollt ist, löschen Sie ihn."
            ),
            .spanish: .init(
                "Se ha configurado un webhook",
                "{user} ha configurado el webhook {url} para recibir datos de sus eventos. Si no es lo previsto, "
                    + "elimínelo."
            ),
            .french: .init(
                "Un webhook a été configuré",
                "{user} a configuré le webhook {url} pour recevoir des données sur vos événements. Si ce n'est "
                    + "pas voulu, supprimez-le."
            ),
        ]
    )
    .exempt(.recipient).naming("user", .actor).prompt()

    static let webhookPaused = Notice(
        108,
        "webhook-paused",
        .events,
        [
            .english: .init(
                "A webhook was paused",
                "{user} set up the webhook {url}, and is no longer a manager or has had their account recovered. If "
                    + "you still need it, check its URL, replace its secret and enable it again."
            ),
            .german: .init(
                "Ein Webhook wurde angehalten",
                "{user} hat den Webhook {url} eingerichtet und ist kein Manager mehr, oder das Konto wurde "
                    + "wiederhergestellt. Wenn Sie den Webhook noch brauchen, prüfen Sie seine URL, ersetzen Sie "
                    + "seinen Schlüssel und schalten Sie ihn wieder ein."
            ),
            .spanish: .init(
                "Se ha pausado un webhook",
                "{user} configuró el webhook {url} y ya no tiene la función de gestor, o se ha recuperado su "
                    + "cuenta. Si aún necesita el webhook, revise su URL, cambie su clave y actívelo de nuevo."
            ),
            .french: .init(
                "Un webhook a été suspendu",
                "{user} a configuré le webhook {url} et n'est plus gestionnaire, ou son compte a été récupéré. Si "
                    + "vous avez encore besoin du webhook, vérifiez son URL, remplacez sa clé et réactivez-le."
            ),
        ]
    )
    .exempt(.recipient).naming("user", .actor)

    static let ownerRemoved = Notice(
        112,
        "owner-removed",
        .account,
        [
            .english: .init(
                "An owner of {organization} was removed",
                "{actor} removed {user} as an owner of {organization}. If you did not expect this, contact the "
                    + "site's administrators."
            ),
            .german: .init(
                "Ein Eigentümer von {organization} wurde entfernt",
                "{actor} hat {user} als Eigentümer von {organization} entfernt. Wenn das nicht gewollt ist, "
                    + "wenden Sie sich an die Betreiber dieser Website."
            ),
            .spanish: .init(
                "Se ha retirado a un propietario de {organization}",
                "{actor} ha retirado a {user} la función de propietario de {organization}. Si no es lo previsto, "
                    + "contacte con los responsables de este sitio."
            ),
            .french: .init(
                "Un propriétaire de {organization} a été retiré",
                "{actor} a retiré {user} des propriétaires de {organization}. Si ce n'est pas voulu, contactez "
                    + "les responsables de ce site."
            ),
        ]
    )
    .exempt(.recipient).naming("actor", .actor).naming("user", .member)

    static let roleEnded = Notice(
        113,
        "role-ended",
        .account,
        [
            .english: .init(
                "Your role in {organization} has ended",
                "{actor} has removed you from {organization}, or lowered your role."
            ),
            .german: .init(
                "Ihre Rolle bei {organization} ist beendet",
                "{actor} hat Sie aus {organization} entfernt oder Ihre Rolle herabgestuft."
            ),
            .spanish: .init(
                "Su función en {organization} ha terminado",
                "{actor} le ha retirado de {organization} o ha reducido su función."
            ),
            .french: .init(
                "Votre rôle dans {organization} a pris fin",
                "{actor} vous a retiré de {organization} ou a réduit votre rôle."
            ),
        ]
    )
    .exempt(.recipient).naming("actor", .actor)
}
