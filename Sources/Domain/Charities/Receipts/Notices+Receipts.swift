import DomainNotifications

/// The emails of ``ReceiptMail`` and ``InvoiceMail``. The variant `corrected` is used if a replacement is attached, and
/// `several` if one email covers several cancelled documents.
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
    .adding(
        variant: "corrected",
        [
            .english: .init(
                "Invoice {number} from {organization} is corrected",
                "The attached invoice replaces invoice {number}."
            ),
            .german: .init(
                "Rechnung {number} von {organization} wurde berichtigt",
                "Die beiliegende Rechnung ersetzt die Rechnung {number}."
            ),
            .spanish: .init(
                "La factura {number} de {organization} se ha corregido",
                "La factura adjunta sustituye a la factura {number}."
            ),
            .french: .init(
                "La facture {number} de {organization} est corrigée",
                "La facture jointe remplace la facture {number}."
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
    .adding(
        variant: "corrected",
        [
            .english: .init(
                "Receipt {number} from {organization} is corrected",
                "Please use the attached document {replacement} in place of {number}."
            ),
            .german: .init(
                "Beleg {number} von {organization} wurde berichtigt",
                "Bitte verwenden Sie den beiliegenden Beleg {replacement} anstelle von {number}."
            ),
            .spanish: .init(
                "El recibo {number} de {organization} se ha corregido",
                "Utilice el documento adjunto {replacement} en lugar del {number}."
            ),
            .french: .init(
                "Le reçu {number} de {organization} est corrigé",
                "Merci d'utiliser le document {replacement}, ci-joint, à la place du document {number}."
            ),
        ]
    )
    .adding(
        variant: "several",
        [
            .english: .init(
                "Correction of receipts {others} and {number} from {organization}",
                "Documents {others} and {number} are no longer valid. Any replacements are attached."
            ),
            .german: .init(
                "Berichtigung der Belege {others} und {number} von {organization}",
                "Die Belege {others} und {number} gelten nicht mehr. Falls Sie Ersatz erhalten, liegt er bei."
            ),
            .spanish: .init(
                "Corrección de los recibos {others} y {number} de {organization}",
                "Los documentos {others} y {number} ya no son válidos. Si hay otros nuevos, van adjuntos."
            ),
            .french: .init(
                "Correction des reçus {others} et {number} de {organization}",
                "Les documents {others} et {number} ne sont plus valables. Ceux qui les remplacent sont joints."
            ),
        ]
    )
}
