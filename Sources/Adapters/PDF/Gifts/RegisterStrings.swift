/// The localized strings of ``RegisterMarks``, ``ReceiptTerms`` and receipts for tickets.
struct RegisterStrings {
    let issued: String
    let replaces: String
    let cancelled: String
    let replacedBy: String
    let ticketsTitle: String
    let received: String
    let value: String
    let noTaxReceipt: String
    let summary: String
    let charge: String
    let dedication: String
    let giftAid: String
    let installment: String

    init(_ language: DocumentLanguage) {
        switch language {
        case .english:
            issued = "Issued on"
            replaces = "Replaces"
            cancelled = "Cancelled on"
            replacedBy = "Replaced by"
            ticketsTitle = "Receipt for your tickets"
            received = "You received"
            value = "Value received"
            noTaxReceipt = "This is not a tax receipt."
            summary = "This summary does not certify any gift a second time."
            charge = "Part of a payment of"
            dedication = "In honour of"
            installment = "Payment"
            giftAid = "You have made a declaration for this gift"
        case .german:
            issued = "Ausgestellt am"
            replaces = "Ersetzt"
            cancelled = "Storniert am"
            replacedBy = "Ersetzt durch"
            ticketsTitle = "Beleg für Ihre Tickets"
            received = "Gegenleistung"
            value = "Wert der Gegenleistung"
            noTaxReceipt = "Dies ist keine Zuwendungsbestätigung."
            summary = "Diese Übersicht bescheinigt keine Spende ein zweites Mal."
            charge = "Teil einer Zahlung von"
            dedication = "Zu Ehren von"
            installment = "Zahlung"
            giftAid = "Sie haben für diese Spende eine Erklärung abgegeben"
        case .spanish:
            issued = "Emitido el"
            replaces = "Sustituye a"
            cancelled = "Anulado el"
            replacedBy = "Sustituido por"
            ticketsTitle = "Recibo de sus entradas"
            received = "Ha recibido"
            value = "Valor recibido"
            noTaxReceipt = "Este documento no es un certificado fiscal."
            summary = "Este resumen no certifica ninguna donación por segunda vez."
            charge = "Parte de un pago de"
            dedication = "En honor de"
            installment = "Pago"
            giftAid = "Ha hecho una declaración para esta donación"
        case .french:
            issued = "Délivré le"
            replaces = "Remplace"
            cancelled = "Annulé le"
            replacedBy = "Remplacé par"
            ticketsTitle = "Reçu pour vos billets"
            received = "Contrepartie"
            value = "Valeur de la contrepartie"
            noTaxReceipt = "Ce document n’est pas un reçu fiscal."
            summary = "Ce relevé ne certifie aucun don une seconde fois."
            charge = "Partie d’un paiement de"
            dedication = "En l’honneur de"
            installment = "Versement"
            giftAid = "Vous avez fait une déclaration pour ce don"
        }
    }
}
