import DomainCore
import DomainNotifications

extension Notices {
    static let teamInvitation = Notice(
        137,
        "team-invitation",
        .account,
        [
            .english: .init(
                "Join the team of {organization}",
                "You are invited to the team of {organization}, as {role}.",
                mail:
                    "{inviter} invites you to the team of {organization}, as {role}. To accept, open this link within "
                    + "14 days:\n\n{link}\n\nIf you do not know this organization, you can ignore this email."
            ),
            .german: .init(
                "Einladung ins Team von {organization}",
                "Sie sind ins Team von {organization} eingeladen, als {role}.",
                mail:
                    "{inviter} lädt Sie ins Team von {organization} ein, als {role}. Öffnen Sie innerhalb von 14 Tagen "
                    + "diesen Link, um anzunehmen:\n\n{link}\n\nWenn Sie diese Organisation nicht kennen, tun Sie nichts."
            ),
            .spanish: .init(
                "Únase al equipo de {organization}",
                "Tiene una invitación al equipo de {organization}, como {role}.",
                mail:
                    "{inviter} le invita al equipo de {organization}, como {role}. Para aceptar, abra este enlace antes "
                    + "de 14 días:\n\n{link}\n\nSi no conoce esta organización, no haga nada."
            ),
            .french: .init(
                "Rejoignez l'équipe de {organization}",
                "Vous avez une invitation dans l'équipe de {organization}, comme {role}.",
                mail:
                    "{inviter} vous invite dans l'équipe de {organization}, comme {role}. Pour accepter, ouvrez ce lien "
                    + "dans les 14 jours :\n\n{link}\n\nSi vous ne connaissez pas cette organisation, ne faites rien."
            ),
        ]
    )
    .action(
        en: "Accept the invitation",
        de: "Einladung annehmen",
        es: "Aceptar la invitación",
        fr: "Accepter l'invitation"
    ).translating(
        "role",
        [
            "owner": [.english: "an owner", .german: "Eigentümer", .spanish: "propietario", .french: "propriétaire"],
            "manager": [.english: "a manager", .german: "Manager", .spanish: "gestor", .french: "gestionnaire"],
            "member": [
                .english: "door staff", .german: "Einlasspersonal", .spanish: "personal de acceso",
                .french: "personnel d'accueil",
            ],
        ]
    )

    /// This notification and ``newSales`` go to an organization's managers. See ``OrganizerDigest``.
    static let newGifts = Notice(
        138,
        "new-gifts",
        .events,
        [
            .english: .init("New gifts: {count}", "Given since the last notification:\n\n{events}"),
            .german: .init("Neue Spenden: {count}", "Seit der letzten Benachrichtigung gespendet:\n\n{events}"),
            .spanish: .init("Nuevas donaciones: {count}", "Donado desde el último aviso:\n\n{events}"),
            .french: .init("Nouveaux dons : {count}", "Reçu depuis la dernière notification :\n\n{events}"),
        ]
    )
    .action(en: "See the overview", de: "Übersicht ansehen", es: "Ver el resumen", fr: "Voir l'aperçu")
    .exempt(.recipient)

    static let newSales = Notice(
        139,
        "new-ticket-orders",
        .events,
        [
            .english: .init("New ticket orders: {count}", "Ordered since the last notification:\n\n{events}"),
            .german: .init(
                "Neue Ticketbestellungen: {count}",
                "Seit der letzten Benachrichtigung bestellt:\n\n{events}"
            ),
            .spanish: .init("Nuevos pedidos de entradas: {count}", "Pedido desde el último aviso:\n\n{events}"),
            .french: .init(
                "Nouvelles commandes de billets : {count}",
                "Commandé depuis la dernière notification :\n\n{events}"
            ),
        ]
    )
    .action(en: "See the overview", de: "Übersicht ansehen", es: "Ver el resumen", fr: "Voir l'aperçu")
    .exempt(.recipient)

    static let yearlyStatement = Notice(
        140,
        "yearly-statement",
        .receipts,
        [
            .english: .init(
                "Your gifts to {organization} in {label}",
                "Thank you for your gifts in {label}. Your annual statement is ready. Total:\n\n{total}"
            ),
            .german: .init(
                "Ihre Spenden {label} an {organization}",
                "Vielen Dank für Ihre Spenden im Jahr {label}. Ihre Jahresübersicht liegt vor. Summe:\n\n{total}"
            ),
            .spanish: .init(
                "Sus donaciones de {label} a {organization}",
                "Gracias por sus donaciones de {label}. Su resumen anual está listo. Total:\n\n{total}"
            ),
            .french: .init(
                "Vos dons à {organization} en {label}",
                "Merci pour vos dons en {label}. Votre relevé annuel est prêt. Total :\n\n{total}"
            ),
        ]
    )
    .action(en: "See your statements", de: "Bescheinigungen ansehen", es: "Ver sus resúmenes", fr: "Voir vos relevés")
    .exempt(.recipient).bulk()

    /// Goes to the organization's owners, unless they are blocked. `account` is the new account's last four characters.
    static let bankAccountChanged = Notice(
        141,
        "bank-account-changed",
        .account,
        [
            .english: .init(
                "{organization} has a new bank account",
                "Payout requests now default to the account ending in {account}. If you do not know this account,"
                    + " change it. The activity log shows who saved it."
            ),
            .german: .init(
                "{organization} hat ein neues Bankkonto",
                "Für Auszahlungen wird jetzt das Konto mit der Endung {account} vorgeschlagen. Wenn Sie es nicht kennen, "
                    + "ändern Sie es. Das Protokoll zeigt, wer es gespeichert hat."
            ),
            .spanish: .init(
                "{organization} tiene una nueva cuenta bancaria",
                "Las solicitudes de pago proponen ahora la cuenta terminada en {account}. Si no la conoce, cámbiela. El "
                    + "registro de actividad indica quién la guardó."
            ),
            .french: .init(
                "{organization} a un nouveau compte bancaire",
                "Les demandes de versement proposent désormais le compte se terminant par {account}. Si vous ne le "
                    + "connaissez pas, modifiez-le. Le journal d'activité indique qui l'a enregistré."
            ),
        ]
    )
    .action(
        en: "See the activity log",
        de: "Protokoll ansehen",
        es: "Ver el registro de actividad",
        fr: "Voir le journal d'activité"
    )
    .exempt(.recipient)
}
