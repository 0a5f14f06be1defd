import DomainNotifications

/// The messages about events that accept no recurring gifts.
extension Notices {
    static let recurringGiftStopped = Notice(
        43,
        "recurring-gift-stopped",
        .receipts,
        [
            .english: .init(
                "Your recurring gift of {amount} has stopped",
                "A cause that it supports no longer accepts gifts. You will not be charged again.\n\n{causes}"
            ),
            .german: .init(
                "Ihre regelmäßige Spende von {amount} ist beendet",
                "Eine Veranstaltung, für die sie bestimmt ist, nimmt keine Spenden mehr an. Es wird nichts mehr "
                    + "abgebucht.\n\n{causes}"
            ),
            .spanish: .init(
                "Su donación periódica de {amount} ha terminado",
                "Un evento al que está destinada ya no acepta donaciones. No se cobrará nada más.\n\n{causes}"
            ),
            .french: .init(
                "Votre don régulier de {amount} s'est arrêté",
                "Un événement auquel il est destiné n'accepte plus de dons. Plus rien ne sera débité.\n\n{causes}"
            ),
        ]
    )
    .adding(
        variant: "too-small",
        [
            .english: .init(
                "Your recurring gift of {amount} is paused",
                "One of its shares has ended, and the rest is too small for a card payment. You will not be "
                    + "charged again, unless you raise the amount and resume the gift.\n\n{causes}"
            ),
            .german: .init(
                "Ihre regelmäßige Spende von {amount} ruht",
                "Einer ihrer Anteile ist beendet, und der Rest ist für eine Kartenzahlung zu klein. Es wird "
                    + "nichts mehr abgebucht, es sei denn, Sie erhöhen den Betrag und setzen die Spende "
                    + "fort.\n\n{causes}"
            ),
            .spanish: .init(
                "Su donación periódica de {amount} está en pausa",
                "Una de sus partes ha terminado, y el resto es demasiado poco para un pago con tarjeta. No se "
                    + "cobrará nada más, salvo que aumente el importe y reanude la donación.\n\n{causes}"
            ),
            .french: .init(
                "Votre don régulier de {amount} est suspendu",
                "L'une de ses parts a pris fin, et le reste est trop faible pour un paiement par carte. Plus "
                    + "rien ne sera débité, sauf si vous augmentez le montant et reprenez le don.\n\n{causes}"
            ),
        ]
    )
    .exempt(.recipient)

    static let recurringGiftReduced = Notice(
        260,
        "recurring-gift-reduced",
        .receipts,
        [
            .english: .init(
                "Your recurring gift is now {amount}",
                "A cause that it supports does not accept gifts now. Its share is not charged, unless the "
                    + "cause accepts gifts again. These shares continue:\n\n{causes}"
            ),
            .german: .init(
                "Ihre regelmäßige Spende beträgt jetzt {amount}",
                "Eine ihrer Veranstaltungen nimmt zurzeit keine Spenden an. Deren Anteil wird nur wieder "
                    + "abgebucht, wenn sich das ändert. Diese Anteile laufen weiter:\n\n{causes}"
            ),
            .spanish: .init(
                "Su donación periódica es ahora de {amount}",
                "Uno de sus eventos no acepta donaciones ahora. Su parte no se cobra, salvo que vuelva a "
                    + "aceptarlas. Estas partes continúan:\n\n{causes}"
            ),
            .french: .init(
                "Votre don régulier est désormais de {amount}",
                "L'un de ses événements n'accepte pas de dons actuellement. Sa part n'est pas débitée, sauf "
                    + "s'il en accepte de nouveau. Ces parts continuent :\n\n{causes}"
            ),
        ]
    )
    .adding(
        variant: "waiting",
        [
            .english: .init(
                "Your recurring gift of {amount} is on hold",
                "Its cause does not accept gifts now, so you are not charged. The gift continues if the cause "
                    + "accepts gifts again, unless you end it.\n\n{causes}"
            ),
            .german: .init(
                "Ihre regelmäßige Spende von {amount} ist ausgesetzt",
                "Ihre Veranstaltung nimmt zurzeit keine Spenden an, daher wird nichts abgebucht. Wenn sich "
                    + "das ändert, läuft die Spende weiter, sofern Sie sie nicht beenden.\n\n{causes}"
            ),
            .spanish: .init(
                "Su donación periódica de {amount} está en espera",
                "Su evento no acepta donaciones ahora, así que no se cobra nada. Si vuelve a aceptarlas, la "
                    + "donación continuará, salvo que usted la cancele.\n\n{causes}"
            ),
            .french: .init(
                "Votre don régulier de {amount} est en attente",
                "Son événement n'accepte pas de dons actuellement, donc rien n'est débité. S'il en accepte de "
                    + "nouveau, le don continuera, sauf si vous l'arrêtez.\n\n{causes}"
            ),
        ]
    )
    .adding(
        variant: "too-small",
        [
            .english: .init(
                "Your recurring gift of {amount} is on hold",
                "One of its shares is not charged now, and the rest is too small for a card payment. The gift "
                    + "continues if that share returns, or if you raise the amount.\n\n{causes}"
            ),
            .german: .init(
                "Ihre regelmäßige Spende von {amount} ist ausgesetzt",
                "Einer ihrer Anteile wird zurzeit nicht abgebucht, und der Rest ist für eine Kartenzahlung zu "
                    + "klein. Die Spende läuft weiter, wenn der Anteil wieder hinzukommt oder Sie den Betrag "
                    + "erhöhen.\n\n{causes}"
            ),
            .spanish: .init(
                "Su donación periódica de {amount} está en espera",
                "Una de sus partes no se cobra ahora, y el resto es demasiado poco para un pago con tarjeta. "
                    + "La donación continuará si esa parte vuelve o si aumenta el importe.\n\n{causes}"
            ),
            .french: .init(
                "Votre don régulier de {amount} est en attente",
                "L'une de ses parts n'est pas débitée actuellement, et le reste est trop faible pour un "
                    + "paiement par carte. Le don continuera si cette part revient ou si vous augmentez le "
                    + "montant.\n\n{causes}"
            ),
        ]
    )
    .exempt(.recipient)
}
