import DomainNotifications

/// The messages that confirm a change by the donor or by an organization.
extension Notices {
    static let recurringGiftChanged = Notice(
        261,
        "recurring-gift-changed",
        .receipts,
        [
            .english: .init(
                "Your recurring gift is now {amount}",
                "You have changed the amount. It applies from your next gift.\n\n{causes}"
            ),
            .german: .init(
                "Ihre regelmäßige Spende beträgt jetzt {amount}",
                "Sie haben den Betrag geändert. Er gilt ab Ihrer nächsten Spende.\n\n{causes}"
            ),
            .spanish: .init(
                "Su donación periódica es ahora de {amount}",
                "Ha cambiado el importe. Se aplica a partir de su próxima donación.\n\n{causes}"
            ),
            .french: .init(
                "Votre don régulier est désormais de {amount}",
                "Vous avez modifié le montant. Il s'applique dès votre prochain don.\n\n{causes}"
            ),
        ]
    )
    .adding(
        variant: "lowered",
        [
            .english: .init(
                "{sender} has lowered your recurring gift",
                "From your next gift, you give {amount}.\n\n{causes}"
            ),
            .german: .init(
                "{sender} hat Ihre regelmäßige Spende verringert",
                "Ab Ihrer nächsten Spende geben Sie {amount}.\n\n{causes}"
            ),
            .spanish: .init(
                "{sender} ha reducido su donación periódica",
                "A partir de su próxima donación, dona {amount}.\n\n{causes}"
            ),
            .french: .init(
                "{sender} a réduit votre don régulier",
                "Dès votre prochain don, vous donnez {amount}.\n\n{causes}"
            ),
        ]
    )
    .adding(
        variant: "paused",
        [
            .english: .init(
                "{sender} has paused your recurring gift",
                "You will not be charged for {sender} until you or they resume it."
            ),
            .german: .init(
                "{sender} hat Ihre regelmäßige Spende unterbrochen",
                "Für {sender} wird nichts abgebucht, bis Sie oder die Organisation die Spende fortsetzen."
            ),
            .spanish: .init(
                "{sender} ha puesto en pausa su donación periódica",
                "No se cobrará nada para {sender} hasta que usted o la organización la reanuden."
            ),
            .french: .init(
                "{sender} a suspendu votre don régulier",
                "Rien ne sera débité pour {sender} tant que vous ou l'organisation ne l'aurez pas repris."
            ),
        ]
    )
    .adding(
        variant: "resumed",
        [
            .english: .init(
                "{sender} has resumed your recurring gift",
                "From its next date, you give {amount} again. You can pause or end it at any "
                    + "time.\n\n{causes}"
            ),
            .german: .init(
                "{sender} hat Ihre regelmäßige Spende fortgesetzt",
                "Ab dem nächsten Termin geben Sie wieder {amount}. Sie können die Spende jederzeit "
                    + "unterbrechen oder beenden.\n\n{causes}"
            ),
            .spanish: .init(
                "{sender} ha reanudado su donación periódica",
                "Desde la próxima fecha, vuelve a donar {amount}. Puede ponerla en pausa o cancelarla en "
                    + "cualquier momento.\n\n{causes}"
            ),
            .french: .init(
                "{sender} a repris votre don régulier",
                "Dès la prochaine date, vous donnez de nouveau {amount}. Vous pouvez le suspendre ou "
                    + "l'arrêter à tout moment.\n\n{causes}"
            ),
        ]
    )
    .exempt(.recipient, .visitor)

    static let recurringGiftEnded = Notice(
        187,
        "recurring-gift-ended",
        .receipts,
        [
            .english: .init("{sender} has ended your recurring gift", "You will not be charged again for {sender}."),
            .german: .init("{sender} hat Ihre regelmäßige Spende beendet", "Für {sender} wird nichts mehr abgebucht."),
            .spanish: .init("{sender} ha cancelado su donación periódica", "No se cobrará nada más para {sender}."),
            .french: .init("{sender} a arrêté votre don régulier", "Plus rien ne sera débité pour {sender}."),
        ]
    )
    .adding(
        variant: "donor",
        [
            .english: .init(
                "You have ended your recurring gift of {amount}",
                "You will not be charged again. Thank you for your support.\n\n{causes}"
            ),
            .german: .init(
                "Sie haben Ihre regelmäßige Spende von {amount} beendet",
                "Es wird nichts mehr abgebucht. Vielen Dank für Ihre Unterstützung.\n\n{causes}"
            ),
            .spanish: .init(
                "Ha cancelado su donación periódica de {amount}",
                "No se cobrará nada más. Gracias por su apoyo.\n\n{causes}"
            ),
            .french: .init(
                "Vous avez arrêté votre don régulier de {amount}",
                "Plus rien ne sera débité. Merci de votre soutien.\n\n{causes}"
            ),
        ]
    )
    .exempt(.recipient)
}
