import DomainCore

/// The headers that an import with ``ImportRules`` also knows. New ones go here.
extension ImportColumn {
    /// The headers, folded and without spaces, in order of preference.
    private var furtherHeaders: String {
        switch self {
        case .name:
            """
            billingname cardname cardholdername displayname payer counterparty counterpartyname payee auftraggeber \
            zahlungspflichtiger naam nominativo nome namn navn
            """
        case .firstName: "billingfirstname payerfirstname supporterfirstname contactfirstname voornaam fornamn"
        case .lastName: "billinglastname payerlastname supporterlastname contactlastname achternaam cognome efternamn"
        case .email: "payeremail billingemail primaryemail absenderemailadresse emailadres epost"
        case .amount:
            """
            totalpaid amountpaid paymentamount transactionamount contributionamount brutto brut bruto montanttotal \
            umsatz importo bedrag valor belopp kwota creditamount credit paidin moneyin haben deposits gutschrift haber
            """
        case .date:
            """
            contributiondate orderdate chargedate datepaid paidat postingdate postdate bookingdate zahlungsdatum \
            datedepaiement datedupaiement dateoperation fechaoperacion data dato completeddate datecompleted
            """
        case .currency: "valuta moeda waluta"
        case .method: "paymentmethods paymentinstrument zahlungsmethode zahlungsweise betaalmethode"
        case .reference, .note, .status, .fund, .valueReceived, .benefit, .noTaxReceipt, .language: ""
        case .address:
            """
            streetaddress addressline1 address1 street street1 strasse strasseundhausnummer rue calle indirizzo adres \
            straat adresszeile1
            """
        case .anonymous: "hidename donateanonymously"
        case .allowsContact:
            """
            furthercontact contactconsent consent marketingconsent emailoptin optin oktocontact joinmailinglist \
            newsletter einwilligung
            """
        case .transactionId:
            """
            giftid transactionid donationid donationref contributionid paymentid chargeid txnid transactionnumber \
            transaktionscode transaktionsid numerodetransaction iddetransaccion referencepaiement receiptid id
            """
        case .relatedTransactionId:
            """
            referencetxnid originaltransactionid relatedtransactionid parenttransactionid zugehorigertransaktionscode \
            numerodelatransactiondereference
            """
        case .chequeNumber: "chequenumber checknumber chequeno checkno"
        case .refunded:
            """
            amountrefunded refundedamount refundamount totalrefunded refunded refund refunds erstattet erstattung \
            erstatteterbetrag ruckerstattung montantrembourse rembourse remboursement importereembolsado reembolso
            """
        case .refundDate: "refunddate refundeddate daterefunded refundedat refundedon"
        case .disputed: "disputedamount disputeamount amountdisputed chargedback chargebackamount"
        case .giftPart: "extradonation additionaldonation donsupplementaire"
        case .debit: "debitamount debit paidout moneyout soll withdrawals withdrawal belastung debe"
        case .time: "time paymenttime donationtime transactiontime uhrzeit heure hora"
        case .timeZone: "timezone zeitzone fuseauhoraire zonahoraria"
        case .company:
            """
            donatingcompany companyname organizationname organisationname raisonsociale company organization \
            organisation firma entreprise empresa
            """
        case .donorType: "donortype contacttype"
        case .houseNumber: "housenumber housenameornumber hausnummer hausnr huisnummer"
        case .addressLine2: "addressline2 address2 street2 supplementaladdress1 adresszusatz"
        case .town: "city town towncity ort stadt wohnort ville ciudad localidad citta plaats woonplaats"
        case .region: "stateprovince provincestate state province county bundesland provincia"
        case .postalCode:
            """
            postalcode postcode zip zipcode zippostalcode postalzipcode plz postleitzahl codepostal codigopostal cap
            """
        case .country: "country land pays pais paese"
        }
    }

    private static let further: [String: (column: ImportColumn, rank: Int)] = Dictionary(
        uniqueKeysWithValues: allCases.flatMap { column in
            column.furtherHeaders.split(separator: " ").enumerated().map { (String($1), (column, $0)) }
        }
    )

    /// Words that say whose detail a column holds, as in `Billing Zip`.
    private static let owners = ImportVocabulary.set(
        "donor donors supporter payer customer billing card mailing home primary payeur donateur"
    )
    private static let details: Set<ImportColumn> = [
        .firstName, .lastName, .name, .email, .allowsContact, .company, .address, .houseNumber, .addressLine2, .town,
        .region, .postalCode, .country,
    ]

    /// Recognizes a further or a basic header. A lower rank is a better match.
    private static func recognizingFurther(_ header: String) -> (column: ImportColumn, rank: Int)? {
        guard header.utf8.count <= 100 else { return nil }
        // Unlike `recognizing`, this also ends at a full-width bracket.
        let title = String(header.searchable.prefix { $0 != "(" && $0 != "[" })
        let words = title.searchWords
        if let found = further[words.joined()] ?? further[withoutUnits(words).joined()] ?? recognizing(title) {
            return found
        }
        let rest = words.filter { !owners.contains($0) }
        let part = rest.first == "address" ? further[rest.dropFirst().joined()] : nil
        // Banks name both parties, as in `Beguenstigter/Zahlungspflichtiger`.
        let party = title.split(separator: "/").compactMap { further[String($0).searchWords.joined()] }.first {
            $0.column == .name
        }
        guard let found = further[rest.joined()] ?? part ?? party ?? recognizing(rest.joined()) ?? synonyms(title),
            details.contains(found.column)
        else { return nil }
        return (found.column, found.rank + 100)
    }

    /// Recognizes a header that lists names for one column, such as `County/State`.
    private static func synonyms(_ title: String) -> (column: ImportColumn, rank: Int)? {
        let found = title.split(separator: "/").map { further[String($0).searchWords.joined()] }
        return Set(found.map { $0?.column }).count == 1 ? found[0] : nil
    }

    package static func recognizingAny(_ header: String) -> ImportColumn? { recognizingFurther(header)?.column }

    /// Returns the columns that ``detect(in:)`` finds, and those that further headers add.
    static func detectAll(in headers: [String]) -> [ImportColumn: Int] {
        var columns = detect(in: headers)
        let found = headers.map(recognizingFurther)
        for column in allCases where columns[column] == nil {
            let free = headers.indices.filter { index in
                found[index]?.column == column && !columns.contains { $0.value == index && $0.key.excludes(column) }
            }
            guard let best = free.compactMap({ found[$0]?.rank }).min() else { continue }
            var candidates = free.filter { found[$0]?.rank == best }
            if column == .amount, candidates.count > 1 {
                // Choose `Amount (total)` rather than `Amount (fee)`.
                candidates = candidates.filter { ["total", "gross"].contains(headers[$0].searchWords.last) }
            }
            if candidates.count == 1 || column != .amount && column != .date { columns[column] = candidates.first }
        }
        splitName(&columns) { index in
            ["name", "nom", "nombre", "nome", "naam"].contains(
                headers[index].searchWords.filter { !owners.contains($0) }.joined()
            )
        }
        if let index = headers.firstIndex(where: { $0.searchWords == ["contact"] }), columns[.name] != index {
            columns[.allowsContact] = columns[.allowsContact] ?? index
        }
        return columns
    }

    /// These headers are separate from the others, which also determine the header row and the questions about columns.
    private static let plannedHeaders: KeyValuePairs<ImportColumn, String> = [
        .fund: """
        fund fundname designation cause campaign campaigntitle campaignname appeal project eventname fonds projekt \
        spendenzweck kampagne campagne projet affectation fondo campana proyecto
        """,
        .valueReceived: "valuereceived fairmarketvalue nondeductibleamount advantage advantageamount gegenleistung",
        .benefit: "benefit goodsorservices advantagedescription contrepartie",
        .noTaxReceipt: "notaxreceipt notdeductible nondeductible keinezuwendungsbestatigung sansrecufiscal",
        .language: "language preferredlanguage donorlanguage locale sprache langue idioma",
    ]

    /// Adds the columns that only a planned import reads.
    static func detectPlanned(in headers: [String], _ columns: inout [ImportColumn: Int]) {
        let titles = headers.map { withoutUnits($0.searchWords).joined() }
        for (column, known) in plannedHeaders {
            let indexes = known.split(separator: " ").compactMap { titles.firstIndex(of: String($0)) }
            columns[column] = indexes.first { !columns.values.contains($0) }
        }
    }

    /// Returns whether one column of a file cannot serve both purposes.
    func excludes(_ other: ImportColumn) -> Bool {
        ![self, other].allSatisfy([Self.reference, .transactionId, .chequeNumber].contains)
    }
}
