/// The namespace of notification templates. Each capability adds its own in an extension.
package enum Notices {}

// MARK: Accounts

extension Notices {
    /// `{confirmation}` is the email text of ``confirmEmail``, or empty.
    static let welcome = Notice(
        1,
        "welcome",
        .account,
        [
            .english: .init(
                "Welcome, {name}",
                "Your account {username} is ready.",
                mail: "Your account {username} is ready.{confirmation}"
            ),
            .german: .init(
                "Willkommen, {name}",
                "Ihr Konto {username} ist eingerichtet.",
                mail: "Ihr Konto {username} ist eingerichtet.{confirmation}"
            ),
            .spanish: .init(
                "Bienvenida y bienvenido, {name}",
                "La cuenta {username} está lista.",
                mail: "La cuenta {username} está lista.{confirmation}"
            ),
            .french: .init(
                "Bienvenue, {name}",
                "Le compte {username} est prêt.",
                mail: "Le compte {username} est prêt.{confirmation}"
            ),
        ]
    )
    .action(
        en: "Confirm the address",
        de: "Adresse bestätigen",
        es: "Confirmar la dirección",
        fr: "Confirmer l'adresse"
    )
    .exempt(.recipient)

    static let passwordReset = Notice(
        2,
        "password-reset",
        .account,
        [
            .english: .init(
                "Reset your password",
                "We received a request to reset the password of your account {username}.",
                mail: """
                    We received a request to reset the password of your account {username}. To choose a new one, \
                    open this link within 30 minutes:

                    {link}

                    If it was not you, you can ignore this email. Your password has not changed.
                    """
            ),
            .german: .init(
                "Passwort zurücksetzen",
                "Für Ihr Konto {username} wurde ein neues Passwort angefordert.",
                mail: """
                    Für Ihr Konto {username} wurde ein neues Passwort angefordert. Öffnen Sie innerhalb von 30 Minuten \
                    diesen Link, um eines zu wählen:

                    {link}

                    Wenn Sie das nicht waren, tun Sie nichts: Ihr Passwort bleibt, wie es ist.
                    """
            ),
            .spanish: .init(
                "Restablecer la contraseña",
                "Se ha pedido una contraseña nueva para la cuenta {username}.",
                mail: """
                    Se ha pedido una contraseña nueva para la cuenta {username}. Para elegirla, abra este enlace antes de \
                    30 minutos:

                    {link}

                    Si no lo ha pedido usted, no haga nada: la contraseña no cambia.
                    """
            ),
            .french: .init(
                "Réinitialiser le mot de passe",
                "Un nouveau mot de passe a été demandé pour le compte {username}.",
                mail: """
                    Un nouveau mot de passe a été demandé pour le compte {username}. Pour le choisir, ouvrez ce lien dans \
                    les 30 minutes :

                    {link}

                    Si vous n'avez rien demandé, ne faites rien : le mot de passe reste le même.
                    """
            ),
        ]
    )
    .action(
        en: "Choose a new password",
        de: "Neues Passwort wählen",
        es: "Elegir una contraseña",
        fr: "Choisir un mot de passe"
    )
    .exempt(.visitor)
    .ignoringBounces()

    static let passwordChanged = Notice(
        3,
        "password-changed",
        .account,
        [
            .english: .init(
                "Your password was changed",
                "The password of your account {username} was changed on {time}. If it was not you, reset it now."
            ),
            .german: .init(
                "Ihr Passwort wurde geändert",
                "Das Passwort Ihres Kontos {username} wurde am {time} geändert. Wenn Sie das nicht waren, setzen Sie es "
                    + "jetzt zurück."
            ),
            .spanish: .init(
                "Se ha cambiado la contraseña",
                "La contraseña de la cuenta {username} se cambió el {time}. Si no fue usted, restablézcala ahora."
            ),
            .french: .init(
                "Le mot de passe a été modifié",
                "Le mot de passe du compte {username} a été modifié le {time}. Si ce n'était pas vous, réinitialisez-le "
                    + "maintenant."
            ),
        ]
    )
    .exempt(.recipient)
}

// MARK: Webhooks

extension Notices {
    static let webhookDisabled = Notice(
        24,
        "webhook-disabled",
        .events,
        [
            .english: .init(
                "A webhook was disabled",
                "The webhook {url} has not accepted a message despite three days of retries, or responded with 410 "
                    + "Gone. It will get no more messages until it is enabled again."
            ),
            .german: .init(
                "Ein Webhook wurde abgeschaltet",
                "Der Webhook {url} hat eine Nachricht drei Tage lang nicht angenommen oder gemeldet, dass es ihn nicht "
                    + "mehr gibt. Er bekommt keine Nachrichten, bis er wieder eingeschaltet wird."
            ),
            .spanish: .init(
                "Se ha desactivado un webhook",
                "El webhook {url} lleva tres días sin aceptar un mensaje, o ha indicado que ya no existe. No "
                    + "recibirá mensajes hasta que se active de nuevo."
            ),
            .french: .init(
                "Un webhook a été désactivé",
                "Le webhook {url} a refusé un message pendant trois jours, ou a indiqué qu'il n'existe plus. Il ne "
                    + "recevra plus de messages avant d'être réactivé."
            ),
        ]
    )
    .exempt(.recipient)
}
