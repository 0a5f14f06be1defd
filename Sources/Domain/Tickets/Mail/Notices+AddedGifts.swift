import DomainCore
import DomainNotifications

extension Notices {
    /// Sent to a buyer whose added gift was to be charged separately from their tickets, and could not be made.
    static let addedGiftFailed = Notice(
        154,
        "added-gift-failed",
        .receipts,
        [
            .english: .init(
                "Your gift of {amount} was not made",
                "The gift that you added to your tickets for {event} could not be made. You were not charged for "
                    + "it. Your tickets are not affected."
            ),
            .german: .init(
                "Ihre Spende von {amount} wurde nicht ausgeführt",
                "Die Spende zu Ihren Tickets für {event} konnte nicht ausgeführt werden. Dafür wurde kein Geld abgebucht. "
                    + "Ihre Tickets sind nicht betroffen."
            ),
            .spanish: .init(
                "Su donación de {amount} no se ha realizado",
                "No se ha podido realizar la donación que añadió a sus entradas para {event}. No se ha cobrado nada por "
                    + "ella. Sus entradas no se ven afectadas."
            ),
            .french: .init(
                "Votre don de {amount} n'a pas été effectué",
                "Le don ajouté à vos billets pour {event} n'a pas pu être effectué. Rien n'a été débité pour ce don. Vos "
                    + "billets ne sont pas concernés."
            ),
        ]
    )
    .exempt(.recipient)
}
