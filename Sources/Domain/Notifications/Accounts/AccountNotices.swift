/// Templates about a user's addresses and second factor.
///
/// A confirmation email can reach a stranger and is exempt from the daily limit of messages to an unconfirmed address,
/// so it quotes nothing but the username. `exempt` means something else: that no sender's quota is charged.
extension Notices {
    static let ofAccountSecurity = [
        confirmEmail, emailChanged, confirmPhone, secondFactorAdded, secondFactorRemoved, siteSecurity,
        organizationSecurity, addressTaken,
    ]

    static let addressTaken = Notice(
        100,
        "address-taken",
        .account,
        [
            .english: .init(
                "Another account has confirmed your email address",
                "The address is no longer confirmed for your account {username}. So this account no longer shows the "
                    + "gifts and tickets of guests with that address, and has lower limits. In your settings, you can "
                    + "confirm it again, or enter an address of your own."
            ),
            .german: .init(
                "Ein anderes Konto hat Ihre E-Mail-Adresse bestätigt",
                "Die Adresse ist für Ihr Konto {username} nicht mehr bestätigt. Dieses Konto zeigt deshalb nicht mehr, "
                    + "was mit der Adresse ohne Konto gespendet oder gebucht wurde, und hat niedrigere Grenzen. In den "
                    + "Einstellungen können Sie sie erneut bestätigen oder eine eigene Adresse eintragen."
            ),
            .spanish: .init(
                "Otra cuenta ha confirmado su dirección de correo",
                "La dirección ya no está confirmada para la cuenta {username}. Por eso, esta cuenta ya no muestra lo "
                    + "donado o reservado sin cuenta con esa dirección, y tiene límites más bajos. En sus ajustes puede "
                    + "confirmarla de nuevo o indicar una dirección propia."
            ),
            .french: .init(
                "Un autre compte a confirmé votre adresse e-mail",
                "L'adresse n'est plus confirmée pour votre compte {username}. Ce compte n'affiche donc plus ce qui a été "
                    + "donné ou réservé sans compte avec cette adresse, et ses limites sont plus basses. Dans vos "
                    + "paramètres, vous pouvez la confirmer de nouveau ou saisir une adresse personnelle."
            ),
        ]
    )
    .exempt(.recipient)

    static let confirmEmail = Notice(
        90,
        "confirm-email",
        .account,
        [
            .english: .init(
                "Confirm your email address",
                "We have sent a link to confirm the email address of your account {username}.",
                mail: """
                    To confirm that this address belongs to the account {username}, open this link within 7 days:

                    {link}

                    If this is not your account, you can ignore this email.
                    """
            ),
            .german: .init(
                "Bestätigen Sie Ihre E-Mail-Adresse",
                "Wir haben einen Link geschickt, mit dem Sie die E-Mail-Adresse Ihres Kontos {username} bestätigen.",
                mail: """
                    Um zu bestätigen, dass diese Adresse zum Konto {username} gehört, öffnen Sie innerhalb von 7 Tagen \
                    diesen Link:

                    {link}

                    Wenn das nicht Ihr Konto ist, tun Sie nichts.
                    """
            ),
            .spanish: .init(
                "Confirme su dirección de correo",
                "Hemos enviado un enlace para confirmar la dirección de correo de la cuenta {username}.",
                mail: """
                    Para confirmar que esta dirección pertenece a la cuenta {username}, abra este enlace antes de 7 días:

                    {link}

                    Si la cuenta no es suya, no haga nada.
                    """
            ),
            .french: .init(
                "Confirmez votre adresse e-mail",
                "Nous avons envoyé un lien pour confirmer l'adresse e-mail du compte {username}.",
                mail: """
                    Pour confirmer que cette adresse appartient au compte {username}, ouvrez ce lien dans les 7 jours :

                    {link}

                    Si ce compte n'est pas le vôtre, ne faites rien.
                    """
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

    /// Goes to the former address.
    static let emailChanged = Notice(
        91,
        "email-changed",
        .account,
        [
            .english: .init(
                "Your email address was changed",
                "The email address of your account {username} was changed on {time}.",
                mail: """
                    The email address of your account {username} was changed on {time}. If it was not you, open this \
                    link within 7 days to restore this address and sign out everywhere:

                    {link}

                    If it was you, you can ignore this email.
                    """
            ),
            .german: .init(
                "Ihre E-Mail-Adresse wurde geändert",
                "Die E-Mail-Adresse Ihres Kontos {username} wurde am {time} geändert.",
                mail: """
                    Die E-Mail-Adresse Ihres Kontos {username} wurde am {time} geändert. Wenn Sie das nicht waren, öffnen \
                    Sie innerhalb von 7 Tagen diesen Link, um diese Adresse wiederherzustellen und sich überall abzumelden:

                    {link}

                    Wenn Sie es waren, tun Sie nichts.
                    """
            ),
            .spanish: .init(
                "Se ha cambiado su dirección de correo",
                "La dirección de correo de la cuenta {username} se cambió el {time}.",
                mail: """
                    La dirección de correo de la cuenta {username} se cambió el {time}. Si no fue usted, abra este enlace \
                    antes de 7 días para restaurar esta dirección y cerrar todas las sesiones:

                    {link}

                    Si fue usted, no haga nada.
                    """
            ),
            .french: .init(
                "Votre adresse e-mail a été modifiée",
                "L'adresse e-mail du compte {username} a été modifiée le {time}.",
                mail: """
                    L'adresse e-mail du compte {username} a été modifiée le {time}. Si ce n'était pas vous, ouvrez ce lien \
                    dans les 7 jours pour rétablir cette adresse et fermer toutes les sessions :

                    {link}

                    Si c'était vous, ne faites rien.
                    """
            ),
        ]
    )
    .action(
        en: "Restore this address",
        de: "Adresse wiederherstellen",
        es: "Restablecer esta dirección",
        fr: "Rétablir cette adresse"
    )
    .exempt(.recipient)

    /// Sent by text message only, which carries the title.
    static let confirmPhone = Notice(
        92,
        "confirm-phone",
        .account,
        [
            .english: .init("{code} is your code to confirm this phone number", "It is valid for 30 minutes."),
            .german: .init("{code} ist Ihr Code, um diese Telefonnummer zu bestätigen", "Er gilt 30 Minuten."),
            .spanish: .init("{code} es su código para confirmar este número", "Es válido durante 30 minutos."),
            .french: .init("{code} est votre code pour confirmer ce numéro", "Il est valable 30 minutes."),
        ]
    )
    .exempt(.recipient)

    static let secondFactorAdded = Notice(
        93,
        "second-factor-added",
        .account,
        [
            .english: .init(
                "A second factor was added",
                "Since {time}, signing in to your account {username} needs a code from an authenticator app. If it was "
                    + "not you, contact us now."
            ),
            .german: .init(
                "Ein zweiter Faktor wurde eingerichtet",
                "Seit {time} braucht die Anmeldung bei Ihrem Konto {username} einen Code aus einer Authenticator-App. "
                    + "Wenn Sie das nicht waren, melden Sie sich jetzt bei uns."
            ),
            .spanish: .init(
                "Se ha añadido un segundo factor",
                "Desde el {time}, para entrar en la cuenta {username} hace falta un código de una aplicación de "
                    + "autenticación. Si no fue usted, contacte con nosotros ahora."
            ),
            .french: .init(
                "Un second facteur a été ajouté",
                "Depuis le {time}, la connexion au compte {username} demande un code d'une application "
                    + "d'authentification. Si ce n'était pas vous, contactez-nous maintenant."
            ),
        ]
    )
    .exempt(.recipient)

    static let secondFactorRemoved = Notice(
        94,
        "second-factor-removed",
        .account,
        [
            .english: .init(
                "Your second factor was removed",
                "Since {time}, signing in to your account {username} needs only the password. If you did not ask for "
                    + "this, reset your password now."
            ),
            .german: .init(
                "Ihr zweiter Faktor wurde entfernt",
                "Seit {time} braucht die Anmeldung bei Ihrem Konto {username} nur das Passwort. Wenn Sie das nicht "
                    + "veranlasst haben, setzen Sie es jetzt zurück."
            ),
            .spanish: .init(
                "Se ha quitado el segundo factor",
                "Desde el {time}, para entrar en la cuenta {username} basta la contraseña. Si no lo ha pedido usted, "
                    + "restablézcala ahora."
            ),
            .french: .init(
                "Le second facteur a été retiré",
                "Depuis le {time}, le mot de passe suffit pour se connecter au compte {username}. Si vous ne l'avez pas "
                    + "demandé, réinitialisez-le maintenant."
            ),
        ]
    )
    .exempt(.recipient)
}
