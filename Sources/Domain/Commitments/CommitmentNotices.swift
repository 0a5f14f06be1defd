import DomainNotifications

extension Notices {
    static let commitmentsDue = Notice(
        5,
        "commitments-due",
        .receipts,
        [
            .english: .init(
                "Thank you for your promise at {event}",
                "Thank you for raising your paddle at {event}. You promised {total}, which you can now pay by card. If "
                    + "this is a mistake, please tell the organizer."
            ),
            .german: .init(
                "Danke für Ihre Zusage bei {event}",
                "Danke, dass Sie bei {event} Ihre Nummer gehoben haben. Sie haben {total} zugesagt und können jetzt mit "
                    + "Karte zahlen. Falls das ein Irrtum ist, sagen Sie es bitte dem Organisator."
            ),
            .spanish: .init(
                "Gracias por su promesa en {event}",
                "Gracias por levantar su paleta en {event}. Prometió {total}, que ya puede pagar con tarjeta. Si se trata "
                    + "de un error, avise al organizador."
            ),
            .french: .init(
                "Merci pour votre promesse lors de {event}",
                "Merci d'avoir levé votre numéro lors de {event}. Vous avez promis {total}, que vous pouvez maintenant "
                    + "payer par carte. S'il s'agit d'une erreur, prévenez l'organisateur."
            ),
        ]
    )
    .bulk().action(en: "Pay {total}", de: "{total} bezahlen", es: "Pagar {total}", fr: "Payer {total}")

    static let commitmentsReminder = Notice(
        6,
        "commitments-reminder",
        .receipts,
        [
            .english: .init(
                "A reminder of your promise at {event}",
                "Of what you promised at {event}, {total} is still unpaid. You can pay by card. If you have already sent "
                    + "a cheque or a transfer, thank you: you can ignore this."
            ),
            .german: .init(
                "Erinnerung an Ihre Zusage bei {event}",
                "Von Ihrer Zusage bei {event} sind noch {total} offen. Sie können mit Karte zahlen. Wenn Sie schon per "
                    + "Scheck oder Überweisung gezahlt haben, vielen Dank: Dann müssen Sie nichts tun."
            ),
            .spanish: .init(
                "Un recordatorio de su promesa en {event}",
                "De lo que prometió en {event} quedan {total} por pagar. Puede pagar con tarjeta. Si ya ha enviado un "
                    + "cheque o una transferencia, gracias: no tiene que hacer nada."
            ),
            .french: .init(
                "Un rappel de votre promesse lors de {event}",
                "Sur votre promesse lors de {event}, il reste {total} à payer. Vous pouvez payer par carte. Si vous avez "
                    + "déjà envoyé un chèque ou un virement, merci : vous n'avez rien à faire."
            ),
        ]
    )
    .bulk().action(en: "Pay {total}", de: "{total} bezahlen", es: "Pagar {total}", fr: "Payer {total}")
}
