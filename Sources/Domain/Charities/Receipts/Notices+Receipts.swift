internal import DomainNotifications

extension Notices {
    static let receiptCopy = Notice(
        146,
        "receipt-copy",
        .receipts,
        [
            .english: .init("Receipt {number} from {organization}", "Thank you. Document {number} is attached."),
            .german: .init("Beleg {number} von {organization}", "Vielen Dank. Der Beleg {number} liegt bei."),
            .spanish: .init("Recibo {number} de {organization}", "Gracias. Se adjunta el documento {number}."),
            .french: .init("Reçu {number} de {organization}", "Merci. Le document {number} est joint."),
        ]
    )
    .exempt(.reserved)

    static let invoiceCancelled = Notice(
        148,
        "invoice-cancelled",
        .receipts,
        [
            .english: .init(
                "Invoice {number} from {organization} is cancelled",
                "Invoice {number} is no longer valid. If there is a replacement, it is attached."
            ),
            .german: .init(
                "Rechnung {number} von {organization} ist storniert",
                "Die Rechnung {number} gilt nicht mehr. Falls Sie einen Ersatz erhalten, liegt er bei."
            ),
            .spanish: .init(
                "La factura {number} de {organization} está anulada",
                "La factura {number} ya no es válida. Si le corresponde una nueva, va adjunta."
            ),
            .french: .init(
                "La facture {number} de {organization} est annulée",
                "La facture {number} n'est plus valable. Si une autre la remplace, elle est jointe."
            ),
        ]
    )

    static let receiptCancelled = Notice(
        147,
        "receipt-cancelled",
        .receipts,
        [
            .english: .init(
                "Receipt {number} from {organization} is cancelled",
                "Document {number} is no longer valid. If there is a replacement, it is attached."
            ),
            .german: .init(
                "Beleg {number} von {organization} ist storniert",
                "Bitte verwenden Sie den Beleg {number} nicht mehr. Falls Sie einen Ersatz erhalten, liegt er bei."
            ),
            .spanish: .init(
                "El recibo {number} de {organization} está anulado",
                "No utilice más el documento {number}. Si le corresponde uno nuevo, va adjunto."
            ),
            .french: .init(
                "Le reçu {number} de {organization} est annulé",
                "Merci de ne plus utiliser le document {number}. Si un autre le remplace, il est joint."
            ),
        ]
    )
}
