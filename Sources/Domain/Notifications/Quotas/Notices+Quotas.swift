extension Notices {
    static let mailDelayed = Notice(
        228,
        "mail-delayed",
        .events,
        [
            .english: .init(
                "Some of your emails are delayed",
                "You have used your email quota for today. Further tickets, payment links and other emails wait until "
                    + "it has room, for up to a week. To send them sooner, {remedy}."
            ),
            .german: .init(
                "Einige Ihrer E-Mails verzögern sich",
                "Ihr E-Mail-Kontingent für heute ist verbraucht. Weitere Tickets, Zahlungslinks und andere E-Mails "
                    + "warten bis zu einer Woche, bis es wieder reicht. Damit sie früher hinausgehen, {remedy}."
            ),
            .spanish: .init(
                "Algunos de sus correos se retrasan",
                "Ha agotado su cuota de correos de hoy. Las demás entradas, enlaces de pago y correos esperan hasta una "
                    + "semana a que haya cupo. Para enviarlos antes, {remedy}."
            ),
            .french: .init(
                "Certains de vos courriels sont retardés",
                "Votre quota de courriels du jour est épuisé. Les autres billets, liens de paiement et courriels "
                    + "attendent, une semaine au plus. Pour les envoyer plus tôt, {remedy}."
            ),
        ]
    )
    .translating(
        "remedy",
        [
            "unconfirmed": [
                .english: "confirm your email address", .german: "bestätigen Sie Ihre E-Mail-Adresse",
                .spanish: "confirme su dirección de correo", .french: "confirmez votre adresse e-mail",
            ],
            "confirmed": [
                .english: "ask an admin of this site to approve your organization",
                .german: "bitten Sie einen Admin dieser Website, Ihre Organisation freizugeben",
                .spanish: "pida a un administrador de este sitio que apruebe su organización",
                .french: "demandez à un administrateur de ce site d'approuver votre organisation",
            ],
            "approved": [
                .english: "ask an admin of this site to raise the quota",
                .german: "bitten Sie einen Admin dieser Website um ein größeres Kontingent",
                .spanish: "pida a un administrador de este sitio que aumente la cuota",
                .french: "demandez à un administrateur de ce site d'augmenter le quota",
            ],
        ]
    )
    .exempt(.recipient)
}
