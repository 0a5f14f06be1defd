/// The localized strings of a receipt.
struct ReceiptStrings {
    let title: String
    let thanks: String
    let returnedAll: String
    let number: String
    let date: String
    let from: String
    let paidWith: String
    let wallet: String
    let card: String
    let cause: String
    let transaction: String
    let amount: String
    let total: String
    let returned: String
    let left: String
    let nothingInReturn: String

    static func `in`(_ language: DocumentLanguage) -> ReceiptStrings {
        switch language {
        case .english: english
        case .german: german
        case .spanish: spanish
        case .french: french
        }
    }

    private static let english = ReceiptStrings(
        title: "Receipt for your gift",
        thanks: "Thank you. Your gift has arrived.",
        returnedAll: "This gift was returned to you in full.",
        number: "Number",
        date: "Date",
        from: "From",
        paidWith: "Paid with",
        wallet: "Wallet",
        card: "Card",
        cause: "Cause",
        transaction: "Transaction",
        amount: "Amount",
        total: "Total",
        returned: "Returned to you",
        left: "Your gift",
        nothingInReturn: "You received no goods or services for this gift."
    )

    private static let german = ReceiptStrings(
        title: "Beleg für Ihre Spende",
        thanks: "Vielen Dank. Ihre Spende ist angekommen.",
        returnedAll: "Diese Spende haben Sie vollständig zurückerhalten.",
        number: "Nummer",
        date: "Datum",
        from: "Von",
        paidWith: "Bezahlt mit",
        wallet: "Guthaben",
        card: "Karte",
        cause: "Zweck",
        transaction: "Transaktion",
        amount: "Betrag",
        total: "Summe",
        returned: "An Sie zurückgezahlt",
        left: "Ihre Spende",
        nothingInReturn: "Sie haben für diese Spende keine Waren oder Dienstleistungen erhalten."
    )

    private static let spanish = ReceiptStrings(
        title: "Recibo de su donación",
        thanks: "Gracias. Su donación ha llegado.",
        returnedAll: "Esta donación se le ha devuelto por completo.",
        number: "Número",
        date: "Fecha",
        from: "De",
        paidWith: "Pagado con",
        wallet: "Monedero",
        card: "Tarjeta",
        cause: "Causa",
        transaction: "Transacción",
        amount: "Importe",
        total: "Total",
        returned: "Devuelto a usted",
        left: "Su donación",
        nothingInReturn: "No ha recibido bienes ni servicios a cambio de esta donación."
    )

    private static let french = ReceiptStrings(
        title: "Reçu pour votre don",
        thanks: "Merci. Votre don est bien arrivé.",
        returnedAll: "Ce don vous a été entièrement remboursé.",
        number: "Numéro",
        date: "Date",
        from: "De la part de",
        paidWith: "Payé par",
        wallet: "Portefeuille",
        card: "Carte",
        cause: "Cause",
        transaction: "Transaction",
        amount: "Montant",
        total: "Total",
        returned: "Remboursé",
        left: "Votre don",
        nothingInReturn: "Vous n'avez reçu ni bien ni service en échange de ce don."
    )
}
