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
