/// The localized strings of an invoice or a credit note.
struct InvoiceStrings {
    let invoice: String
    let creditNote: String
    let date: String
    let corrects: String
    let seller: String
    let buyer: String
    let service: String
    let servedAt: String
    let order: String
    let item: String
    let amount: String
    let baseFee: String
    let cancelFee: String
    let time: String
    let surcharge: String
    let discount: String
    let net: String
    let tax: String
    let tip: String
    let total: String
    let nothingToPay: String
    let paid: BySource
    let returned: BySource

    struct BySource: Sendable {
        let wallet: String
        let card: String
        let cash: String
        let other: @Sendable (_ brand: String) -> String

        func callAsFunction(_ source: InvoiceDocument.Source) -> String {
            switch source {
            case .wallet: wallet
            case .card: card
            case .cash: cash
            case .other(let brand): other(brand)
            }
        }
    }

    static func `in`(_ language: DocumentLanguage) -> InvoiceStrings {
        switch language {
        case .english: english
        case .german: german
        case .spanish: spanish
        case .french: french
        }
    }

    private static let english = InvoiceStrings(
        invoice: "Invoice",
        creditNote: "Credit note",
        date: "Date",
        corrects: "Corrects invoice",
        seller: "From",
        buyer: "To",
        service: "Service",
        servedAt: "Date of service",
        order: "Order",
        item: "Item",
        amount: "Amount",
        baseFee: "Base fee",
        cancelFee: "Cancellation fee",
        time: "Time",
        surcharge: "Zone surcharge",
        discount: "Discount",
        net: "Before tax",
        tax: "Tax",
        tip: "Tip",
        total: "Total",
        nothingToPay: "There is nothing to pay.",
        paid: BySource(
            wallet: "Paid from your wallet.",
            card: "Paid by card.",
            cash: "Paid in cash.",
            other: { "Paid with \($0)." }
        ),
        returned: BySource(
            wallet: "The amount is returned to your wallet.",
            card: "The amount is returned to your card, or to your wallet if the card cannot take it.",
            cash: "The amount is returned in cash.",
            other: { "The amount is returned through \($0), or to your wallet if that fails." }
        )
    )

    private static let german = InvoiceStrings(
        invoice: "Rechnung",
        creditNote: "Rechnungskorrektur",
        date: "Datum",
        corrects: "Zur Rechnung",
        seller: "Von",
        buyer: "An",
        service: "Leistung",
        servedAt: "Leistungsdatum",
        order: "Auftrag",
        item: "Position",
        amount: "Betrag",
        baseFee: "Grundpreis",
        cancelFee: "Stornogebühr",
        time: "Arbeitszeit",
        surcharge: "Gebietszuschlag",
        discount: "Rabatt",
        net: "Nettobetrag",
        tax: "Steuer",
        tip: "Trinkgeld",
        total: "Summe",
        nothingToPay: "Es ist nichts zu zahlen.",
        paid: BySource(
            wallet: "Mit Ihrem Guthaben bezahlt.",
            card: "Mit Karte bezahlt.",
            cash: "Bar bezahlt.",
            other: { "Mit \($0) bezahlt." }
        ),
        returned: BySource(
            wallet: "Der Betrag wird Ihrem Guthaben gutgeschrieben.",
            card: "Der Betrag geht auf Ihre Karte zurück, oder auf Ihr Guthaben, wenn die Karte ihn nicht annimmt.",
            cash: "Der Betrag wird bar zurückgezahlt.",
            other: { "Der Betrag geht über \($0) zurück, oder auf Ihr Guthaben, wenn das nicht gelingt." }
        )
    )

    private static let spanish = InvoiceStrings(
        invoice: "Factura",
        creditNote: "Factura rectificativa",
        date: "Fecha",
        corrects: "Rectifica la factura",
        seller: "De",
        buyer: "Para",
        service: "Servicio",
        servedAt: "Fecha del servicio",
        order: "Pedido",
        item: "Concepto",
        amount: "Importe",
        baseFee: "Tarifa base",
        cancelFee: "Cargo por cancelación",
        time: "Tiempo",
        surcharge: "Recargo de zona",
        discount: "Descuento",
        net: "Base imponible",
        tax: "Impuesto",
        tip: "Propina",
        total: "Total",
        nothingToPay: "No hay nada que pagar.",
        paid: BySource(
            wallet: "Pagado con su monedero.",
            card: "Pagado con tarjeta.",
            cash: "Pagado en efectivo.",
            other: { "Pagado con \($0)." }
        ),
        returned: BySource(
            wallet: "El importe se devuelve a su monedero.",
            card: "El importe se devuelve a su tarjeta, o a su monedero si la tarjeta no puede recibirlo.",
            cash: "El importe se devuelve en efectivo.",
            other: { "El importe se devuelve mediante \($0), o a su monedero si no es posible." }
        )
    )

    private static let french = InvoiceStrings(
        invoice: "Facture",
        creditNote: "Avoir",
        date: "Date",
        corrects: "Facture d’origine",
        seller: "De",
        buyer: "À",
        service: "Prestation",
        servedAt: "Date de la prestation",
        order: "Commande",
        item: "Désignation",
        amount: "Montant",
        baseFee: "Forfait de base",
        cancelFee: "Frais d’annulation",
        time: "Temps",
        surcharge: "Supplément de zone",
        discount: "Remise",
        net: "Total hors taxe",
        tax: "Taxe",
        tip: "Pourboire",
        total: "Total",
        nothingToPay: "Il n’y a rien à payer.",
        paid: BySource(
            wallet: "Payé avec votre portefeuille.",
            card: "Payé par carte.",
            cash: "Payé en espèces.",
            other: { "Payé avec \($0)." }
        ),
        returned: BySource(
            wallet: "Le montant est reversé dans votre portefeuille.",
            card:
                "Le montant est reversé sur votre carte, ou dans votre portefeuille si la carte ne peut pas le recevoir.",
            cash: "Le montant est rendu en espèces.",
            other: { "Le montant est reversé via \($0), ou dans votre portefeuille en cas d’échec." }
        )
    )
}
