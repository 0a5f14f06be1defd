import DomainNotifications

extension Notices {
    static let recurringGiftFailed = Notice(
        39,
        "recurring-gift-failed",
        .receipts,
        [
            .english: .init(
                "Your recurring gift of {amount} could not be paid",
                "The payment did not go through, and you were not charged. We will try again on "
                    + "{time}.\n\n{causes}"
            ),
            .german: .init(
                "Ihre regelmäßige Spende von {amount} konnte nicht bezahlt werden",
                "Die Zahlung ist fehlgeschlagen. Es wurde kein Geld abgebucht. Der nächste "
                    + "Versuch ist am {time}.\n\n{causes}"
            ),
            .spanish: .init(
                "No se ha podido pagar su donación periódica de {amount}",
                "No se ha podido realizar el pago. No se ha cobrado nada. Lo "
                    + "intentaremos de nuevo el {time}.\n\n{causes}"
            ),
            .french: .init(
                "Votre don régulier de {amount} n'a pas pu être payé",
                "Le paiement n'a pas abouti. Rien n'a été débité. Nous "
                    + "réessaierons le {time}.\n\n{causes}"
            ),
        ]
    )
    .exempt(.recipient)

    static let recurringGiftPaused = Notice(
        41,
        "recurring-gift-paused",
        .receipts,
        [
            .english: .init(
                "Your recurring gift of {amount} is paused",
                "The payment has failed several times in a row. You will not be charged again until you resume "
                    + "it.\n\n{causes}"
            ),
            .german: .init(
                "Ihre regelmäßige Spende von {amount} ruht",
                "Sie konnte mehrmals nacheinander nicht bezahlt werden. Es wird nichts mehr abgebucht, bis Sie sie "
                    + "fortsetzen.\n\n{causes}"
            ),
            .spanish: .init(
                "Su donación periódica de {amount} está en pausa",
                "No se ha podido pagar varias veces seguidas. No se cobrará nada más hasta que la reanude.\n\n{causes}"
            ),
            .french: .init(
                "Votre don régulier de {amount} est suspendu",
                "Il n'a pas pu être payé plusieurs fois de suite. Plus rien ne sera débité tant que vous ne le reprenez "
                    + "pas.\n\n{causes}"
            ),
        ]
    )
    .exempt(.recipient)

    static let recurringGiftRestored = Notice(
        28,
        "recurring-gift-restored",
        .receipts,
        [
            .english: .init(
                "Please check your recurring gift of {amount}",
                "After a failure, we had to restore our records as they were on {time}. If you changed, paused or ended "
                    + "your gift after that, please do so again before {next}. Otherwise it continues on that "
                    + "date.\n\n{causes}"
            ),
            .german: .init(
                "Bitte prüfen Sie Ihre regelmäßige Spende von {amount}",
                "Nach einem Ausfall mussten wir unsere Daten auf den Stand vom {time} zurücksetzen. Falls Sie Ihre Spende "
                    + "danach geändert, unterbrochen oder beendet haben, wiederholen Sie das bitte vor dem {next}. Sonst "
                    + "wird sie dann fortgesetzt.\n\n{causes}"
            ),
            .spanish: .init(
                "Revise su donación periódica de {amount}",
                "Tras una avería, hemos tenido que restaurar nuestros datos tal como estaban el {time}. Si después cambió, "
                    + "pausó o terminó su donación, vuelva a hacerlo antes del {next}. De lo contrario, continuará en esa "
                    + "fecha.\n\n{causes}"
            ),
            .french: .init(
                "Veuillez vérifier votre don régulier de {amount}",
                "Après une panne, nous avons dû rétablir nos données dans leur état du {time}. Si vous avez ensuite "
                    + "modifié, suspendu ou arrêté votre don, veuillez le refaire avant le {next}. Sinon, il se poursuivra "
                    + "à cette date.\n\n{causes}"
            ),
        ]
    )
    .exempt(.recipient)

    static let recurringGiftUpcoming = Notice(
        45,
        "recurring-gift-upcoming",
        .receipts,
        [
            .english: .init(
                "Your yearly gift of {amount} is due on {time}",
                "You do not need to do anything. If you prefer not to give this time, pause or end the gift "
                    + "before then.\n\n{causes}"
            ),
            .german: .init(
                "Ihre jährliche Spende von {amount} ist am {time} fällig",
                "Sie müssen nichts tun. Wenn Sie diesmal nicht spenden möchten, unterbrechen oder beenden Sie die Spende "
                    + "vorher.\n\n{causes}"
            ),
            .spanish: .init(
                "Su donación anual de {amount} se hará el {time}",
                "No tiene que hacer nada. Si esta vez no quiere donar, ponga la donación en pausa o termínela antes.\n\n{causes}"
            ),
            .french: .init(
                "Votre don annuel de {amount} aura lieu le {time}",
                "Vous n'avez rien à faire. Si vous ne voulez pas donner cette fois, suspendez ou arrêtez le don "
                    + "avant.\n\n{causes}"
            ),
        ]
    )
    .exempt(.recipient).bulk()
}
