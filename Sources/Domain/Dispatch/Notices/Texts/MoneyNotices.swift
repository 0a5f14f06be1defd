import DomainCore
import DomainNotifications

/// The notifications about an order's money after its bill. Those named `seller` go to the organization's managers.
enum MoneyNotices {
    static let all = [reminder, refunded, chargeback, sellerRefunded, sellerChargeback]

    /// For the requester. The variant `caller` is for the managers.
    static let reminder = Notice(
        205,
        "order-reminder",
        .orders,
        [
            .english: .linked(
                "{amount} is still unpaid: {service}",
                "Please pay on the order's page. Until then, you cannot ask for a helper again."
            ),
            .german: .linked(
                "{amount} sind noch offen: {service}",
                "Bitte zahlen Sie auf der Seite des Auftrags. Bis dahin können Sie keine neue Hilfe anfragen."
            ),
            .spanish: .linked(
                "Quedan {amount} por pagar: {service}",
                "Pague en la página del pedido. Hasta entonces no podrá pedir otro ayudante."
            ),
            .french: .linked(
                "{amount} restent à payer : {service}",
                "Merci de payer sur la page de la commande. D'ici là, vous ne pouvez pas redemander d'aide."
            ),
        ]
    )
    .exempt(.recipient)
    .adding(
        variant: "caller",
        [
            .english: .linked(
                "{amount} is still unpaid: {service}",
                "The caller gets no reminder. Confirm their cash, or waive the bill."
            ),
            .german: .linked(
                "{amount} sind noch offen: {service}",
                "Wer angerufen hat, erhält keine Erinnerung. Bestätigen Sie die Barzahlung, oder erlassen Sie "
                    + "den Betrag."
            ),
            .spanish: .linked(
                "Quedan {amount} por pagar: {service}",
                "Quien llamó no recibe recordatorios. Confirme su pago en efectivo o condone la cuenta."
            ),
            .french: .linked(
                "{amount} restent à payer : {service}",
                "La personne qui a appelé ne reçoit pas de rappel. Confirmez ses espèces ou renoncez au montant."
            ),
        ]
    )

    /// For the associate. A manager who has guaranteed the cash gets the variant `cash`.
    static let refunded = Notice(
        206,
        "order-refunded",
        .orders,
        [
            .english: .linked(
                "{amount} was refunded: {service}",
                "Your balance changes by {change}. The order's page has the details."
            ),
            .german: .linked(
                "{amount} wurden erstattet: {service}",
                "Ihr Saldo ändert sich um {change}. Einzelheiten stehen auf der Seite des Auftrags."
            ),
            .spanish: .linked(
                "Se han reembolsado {amount}: {service}",
                "Su saldo varía en {change}. Los detalles están en la página del pedido."
            ),
            .french: .linked(
                "{amount} ont été remboursés : {service}",
                "Votre solde varie de {change}. Le détail se trouve sur la page de la commande."
            ),
        ]
    )
    .exempt(.recipient)
    .adding(
        variant: "cash",
        [
            .english: .linked(
                "Return {amount} in cash: {service}",
                "The organization has refunded cash that you hold. Arrange with it how you hand the money back "
                    + "to the client. Your balance changes by {change}."
            ),
            .german: .linked(
                "Geben Sie {amount} in bar zurück: {service}",
                "Die Organisation hat Bargeld erstattet, das bei Ihnen liegt. Klären Sie mit ihr, wie Sie es "
                    + "zurückgeben. Ihr Saldo ändert sich um {change}."
            ),
            .spanish: .linked(
                "Devuelva {amount} en efectivo: {service}",
                "La organización ha reembolsado un efectivo que tiene usted. Acuerde con ella cómo devolverlo al"
                    + " cliente. Su saldo varía en {change}."
            ),
            .french: .linked(
                "Rendez {amount} en espèces : {service}",
                "L'organisation a remboursé des espèces que vous détenez. Convenez avec elle de leur remise au "
                    + "client. Votre solde varie de {change}."
            ),
        ]
    )
    .adding(
        variant: "guaranteed",
        [
            .english: .linked(
                "{amount} was refunded: {service}",
                "The manager who confirmed the cash returns it. If you hold the money, contact them."
            ),
            .german: .linked(
                "{amount} wurden erstattet: {service}",
                "Wer die Barzahlung bestätigt hat, gibt das Geld zurück. Liegt es bei Ihnen, melden Sie sich bei"
                    + " der Organisation."
            ),
            .spanish: .linked(
                "Se han reembolsado {amount}: {service}",
                "Los devuelve el responsable que confirmó el efectivo. Si tiene usted el dinero, avísele."
            ),
            .french: .linked(
                "{amount} ont été remboursés : {service}",
                "Le responsable qui a confirmé les espèces les rend. Si vous les détenez, contactez-le."
            ),
        ]
    )

    /// For the associate. The requester is told only of a reversal, in the variant `payer`.
    static let chargeback = Notice(
        207,
        "order-chargeback",
        .orders,
        [
            .english: .linked(
                "{amount} was charged back: {service}",
                "The client's bank has taken the money back. Your balance changes by {change}."
            ),
            .german: .linked(
                "{amount} wurden zurückgebucht: {service}",
                "Die Bank der zahlenden Person hat das Geld zurückgeholt. Ihr Saldo ändert sich um {change}."
            ),
            .spanish: .linked(
                "Contracargo de {amount}: {service}",
                "El banco del cliente ha retirado el dinero. Su saldo varía en {change}."
            ),
            .french: .linked(
                "Rétrofacturation de {amount} : {service}",
                "La banque du client a repris l'argent. Votre solde varie de {change}."
            ),
        ]
    )
    .exempt(.recipient)
    .adding(
        variant: "undone",
        [
            .english: .linked(
                "A chargeback of {amount} was reversed: {service}",
                "Your balance changes by {change}. The order's page has the details."
            ),
            .german: .linked(
                "Eine Rückbuchung von {amount} wurde aufgehoben: {service}",
                "Ihr Saldo ändert sich um {change}. Einzelheiten stehen auf der Seite des Auftrags."
            ),
            .spanish: .linked(
                "Se ha anulado un contracargo de {amount}: {service}",
                "Su saldo varía en {change}. Los detalles están en la página del pedido."
            ),
            .french: .linked(
                "Une rétrofacturation de {amount} a été annulée : {service}",
                "Votre solde varie de {change}. Le détail se trouve sur la page de la commande."
            ),
        ]
    )
    .adding(
        variant: "payer",
        [
            .english: .linked("A chargeback of {amount} was reversed: {service}", "The order's page has the details."),
            .german: .linked(
                "Eine Rückbuchung von {amount} wurde aufgehoben: {service}",
                "Einzelheiten stehen auf der Seite des Auftrags."
            ),
            .spanish: .linked(
                "Se ha anulado un contracargo de {amount}: {service}",
                "Los detalles están en la página del pedido."
            ),
            .french: .linked(
                "Une rétrofacturation de {amount} a été annulée : {service}",
                "Le détail se trouve sur la page de la commande."
            ),
        ]
    )

    static let sellerRefunded = Notice(
        208,
        "dispatch-refunded",
        .orders,
        [
            .english: .linked("{amount} was refunded: {service}", "The order's page has the details."),
            .german: .linked("{amount} wurden erstattet: {service}", "Einzelheiten stehen auf der Seite des Auftrags."),
            .spanish: .linked("Se han reembolsado {amount}: {service}", "Los detalles están en la página del pedido."),
            .french: .linked(
                "{amount} ont été remboursés : {service}",
                "Le détail se trouve sur la page de la commande."
            ),
        ]
    )
    .exempt(.recipient)

    static let sellerChargeback = Notice(
        209,
        "dispatch-chargeback",
        .orders,
        [
            .english: .linked(
                "{amount} was charged back: {service}",
                "The client's bank has taken the money back. The order's page has the details."
            ),
            .german: .linked(
                "{amount} wurden zurückgebucht: {service}",
                "Die Bank der zahlenden Person hat das Geld zurückgeholt. Einzelheiten stehen auf der Seite des "
                    + "Auftrags."
            ),
            .spanish: .linked(
                "Contracargo de {amount}: {service}",
                "El banco del cliente ha retirado el dinero. Los detalles están en la página del pedido."
            ),
            .french: .linked(
                "Rétrofacturation de {amount} : {service}",
                "La banque du client a repris l'argent. Le détail se trouve sur la page de la commande."
            ),
        ]
    )
    .exempt(.recipient)
    .adding(
        variant: "undone",
        [
            .english: .linked("A chargeback of {amount} was reversed: {service}", "The order's page has the details."),
            .german: .linked(
                "Eine Rückbuchung von {amount} wurde aufgehoben: {service}",
                "Einzelheiten stehen auf der Seite des Auftrags."
            ),
            .spanish: .linked(
                "Se ha anulado un contracargo de {amount}: {service}",
                "Los detalles están en la página del pedido."
            ),
            .french: .linked(
                "Une rétrofacturation de {amount} a été annulée : {service}",
                "Le détail se trouve sur la page de la commande."
            ),
        ]
    )
}
