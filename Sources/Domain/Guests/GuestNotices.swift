import DomainAccounts
import DomainNotifications

extension Notices {
    static let guestSignIn = Notice(
        97,
        "guest-sign-in",
        .account,
        [
            .english: .init(
                "Your gifts and tickets",
                "A sign-in link was sent to your address.",
                mail: """
                    This link opens all gifts and tickets for this email address. You can use it once, within an \
                    hour:

                    {link}

                    If you did not ask for it, you can ignore this email.
                    """
            ),
            .german: .init(
                "Ihre Spenden und Tickets",
                "Ein Anmeldelink wurde an Ihre Adresse geschickt.",
                mail: """
                    Dieser Link öffnet alles, was mit dieser Adresse gespendet oder gebucht wurde. Er gilt einmal, eine \
                    Stunde lang:

                    {link}

                    Wenn Sie ihn nicht angefordert haben, tun Sie nichts.
                    """
            ),
            .spanish: .init(
                "Sus donaciones y entradas",
                "Se ha enviado un enlace de acceso a su dirección.",
                mail: """
                    Este enlace abre todo lo donado o reservado con esta dirección. Sirve una vez, durante una hora:

                    {link}

                    Si no lo ha pedido usted, no haga nada.
                    """
            ),
            .french: .init(
                "Vos dons et vos billets",
                "Un lien de connexion a été envoyé à votre adresse.",
                mail: """
                    Ce lien ouvre tout ce qui a été donné ou réservé avec cette adresse. Il est valable une fois, \
                    pendant une heure :

                    {link}

                    Si vous n'avez rien demandé, ne faites rien.
                    """
            ),
        ]
    )
    .action(
        en: "See your gifts and tickets",
        de: "Spenden und Tickets ansehen",
        es: "Ver sus donaciones y entradas",
        fr: "Voir vos dons et billets"
    )
    .exempt(.recipient)
    .ignoringBounces()

    /// The lines before the link to an email's subject, and before the address of the sign-in page.
    static func guestLinkIntroductions(to kind: GuestObject.Kind?, in language: Language) -> (one: String, all: String)
    {
        let action = action(for: kind, in: language)
        return switch language {
        case .english: ("Keep this link to yourself.\n\(action):", "All your gifts and tickets:")
        case .german: ("Geben Sie diesen Link nicht weiter.\n\(action):", "Alle Ihre Spenden und Tickets:")
        case .spanish: ("No comparta este enlace.\n\(action):", "Todas sus donaciones y entradas:")
        case .french: ("Gardez ce lien pour vous.\n\(action) :", "Tous vos dons et vos billets :")
        }
    }

    private static func action(for kind: GuestObject.Kind?, in language: Language) -> String {
        switch kind {
        case .donation:
            language.choose(en: "See your gift", de: "Spende ansehen", es: "Ver su donación", fr: "Voir votre don")
        case .recurringGift:
            language.choose(
                en: "Manage your recurring gift",
                de: "Regelmäßige Spende verwalten",
                es: "Gestionar su donación periódica",
                fr: "Gérer votre don régulier"
            )
        case .reservation, .ticket:
            language.choose(
                en: "See your tickets",
                de: "Tickets ansehen",
                es: "Ver sus entradas",
                fr: "Voir vos billets"
            )
        case .promiser:
            language.choose(
                en: "See your promises",
                de: "Zusagen ansehen",
                es: "Ver sus promesas",
                fr: "Voir vos promesses"
            )
        case .payment, .refund, .transaction, nil:
            language.choose(
                en: "See your payments",
                de: "Zahlungen ansehen",
                es: "Ver sus pagos",
                fr: "Voir vos paiements"
            )
        }
    }
}
