import DomainNotifications

// MARK: Donations

extension Notices {
    static let donationReceipt = Notice(
        16,
        "donation-receipt",
        .receipts,
        [
            .english: .init(
                "Receipt for your gift of {total}",
                "Thank you for your gift.\n\n{causes}\n\nTotal: {total}",
                mail: "Thank you for your gift.{thanks}\n\n{causes}\n\nTotal: {total}\nDate: {time}"
            ),
            .german: .init(
                "Beleg für Ihre Spende von {total}",
                "Vielen Dank für Ihre Spende.\n\n{causes}\n\nSumme: {total}",
                mail: "Vielen Dank für Ihre Spende.{thanks}\n\n{causes}\n\nSumme: {total}\nDatum: {time}"
            ),
            .spanish: .init(
                "Recibo de su donación de {total}",
                "Gracias por su donación.\n\n{causes}\n\nTotal: {total}",
                mail: "Gracias por su donación.{thanks}\n\n{causes}\n\nTotal: {total}\nFecha: {time}"
            ),
            .french: .init(
                "Reçu pour votre don de {total}",
                "Merci pour votre don.\n\n{causes}\n\nTotal : {total}",
                mail: "Merci pour votre don.{thanks}\n\n{causes}\n\nTotal : {total}\nDate : {time}"
            ),
        ]
    )
    .exempt(.cardPayment, .walletPayment)
}
