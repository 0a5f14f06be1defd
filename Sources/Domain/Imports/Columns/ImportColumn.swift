import DomainCore

/// What a column of an imported file holds. The raw values are persisted.
///
/// Some names need an explanation. `relatedTransactionId` is the payment that a refund belongs to. `refunded` and
/// `disputed` are amounts to deduct. `giftPart` is a gift that was added to a purchase, and replaces the row's amount.
/// `debit` is outgoing money in a column of its own. `fund` selects the cause. `benefit` and `valueReceived` describe
/// what the donor got in return.
package enum ImportColumn: UInt64, Hashable, Sendable, CaseIterable {
    case name = 1
    case firstName, lastName, email, amount, date, currency, method, reference, note, address, anonymous, allowsContact
    case status
    case transactionId, relatedTransactionId, chequeNumber, refunded, refundDate, disputed, giftPart, debit, time,
        timeZone
    case company, donorType, houseNumber, addressLine2, town, region, postalCode, country
    case fund, valueReceived, benefit, noTaxReceipt, language

    package static let basic = allCases.filter { !$0.isExtra }
    /// Only an import with ``ImportRules`` has these.
    package static let extra = allCases.filter(\.isExtra)

    var isExtra: Bool { rawValue > Self.status.rawValue }

    /// Whether only a planned import can have this column: see ``ImportRules/isPlanned``.
    package var needsPlan: Bool { rawValue > Self.country.rawValue }

    /// The name used in the API.
    package var name: String { self == .allowsContact ? "allowContact" : "\(self)" }

    /// The headers that spreadsheets and other platforms use, folded and without spaces. Earlier ones are preferred.
    ///
    /// Do not change them: the stored digests of rows that were booked without rules depend on them.
    private var headers: String {
        switch self {
        case .name:
            """
            donorname name fullname donor supportername supporter contactname payername customername spendername spender \
            spenderin nombrecompleto nombreyapellidos donante nomcomplet nomdudonateur donateur nombre nom from contact
            """
        case .firstName: "donorfirstname firstname givenname forename first vorname prenom"
        case .lastName:
            "donorlastname lastname surname familyname last nachname familienname apellidos apellido nomdefamille"
        case .email:
            """
            donoremail donoremailaddress email emailaddress mail mailaddress supporteremail fromemailaddress customeremail \
            contactemail emailadresse mailadresse correoelectronico correo courriel adresseemail adressemail
            """
        case .amount:
            """
            donationamount giftamount amount amountgiven grossamount gross donationtotal totalamount betrag spendenbetrag \
            importe monto cantidad montant montantdudon donation gift spende donacion don total sum summe value
            """
        case .date:
            """
            donationdate giftdate date datedonated dateofgift dateofdonation donatedat donatedon datereceived receiveddate \
            paymentdate transactiondate datum spendendatum buchungstag buchungsdatum fecha fechadedonacion datedudon \
            received receivedon datetime createddate createdat created timestamp day when
            """
        case .currency: "currency currencycode donationcurrency wahrung waehrung moneda divisa devise"
        case .method:
            "paymentmethod method paymenttype paidby zahlungsart metododepago formadepago modedepaiement moyendepaiement"
        case .reference:
            "reference ref donationid transactionid receiptid receiptnumber chequenumber checknumber referenz referencia"
        case .note:
            """
            note notes donorcomment comment comments message memo notiz bemerkung kommentar verwendungszweck nota notas \
            comentario commentaire
            """
        case .address: "postaladdress mailingaddress address anschrift adresse direccion"
        case .anonymous: "anonymous anonymousdonation isanonymous makedonationanonymous anonym anonimo anonyme"
        case .allowsContact: "agreedtobecontacted allowcontact maycontact"
        case .status: "status donationstatus paymentstatus estado statut"
        default: ""
        }
    }

    private static let known: [String: (column: ImportColumn, rank: Int)] = Dictionary(
        uniqueKeysWithValues: allCases.flatMap { column in
            column.headers.split(separator: " ").enumerated().map { (String($1), (column, $0)) }
        }
    )

    /// Recognizes a header such as `E-Mail`, `donor_name` or `Amount (USD)`. A lower rank is a better match.
    static func recognizing(_ header: String) -> (column: ImportColumn, rank: Int)? {
        guard header.utf8.count <= 100 else { return nil }
        let words = String(header.prefix { $0 != "(" && $0 != "[" }).searchWords
        return known[words.joined()] ?? known[withoutUnits(words).joined()]
    }

    static func withoutUnits(_ words: [String]) -> [String] {
        words.filter { !["in", "en", "utc", "euro", "euros"].contains($0) && Currency($0.uppercased()) == nil }
    }

    /// Returns the columns of a header row. If two headers name the amount or the date equally well, that column is
    /// omitted, so that staff are asked.
    static func detect(in headers: [String]) -> [ImportColumn: Int] {
        let found = headers.map(recognizing)
        var columns: [ImportColumn: Int] = [:]
        for column in allCases {
            let ranks = found.map { $0?.column == column ? $0?.rank : nil }
            guard let best = ranks.compactMap(\.self).min() else { continue }
            if ranks.count(where: { $0 == best }) > 1, column == .amount || column == .date { continue }
            columns[column] = ranks.firstIndex(of: best)
        }
        splitName(&columns) { ["name", "nom", "nombre"].contains(headers[$0].searchable) }
        return columns
    }

    /// Treats a plain name as the missing half, as in `Vorname; Name`, `Prénom; Nom` and `Nombre; Apellidos`.
    static func splitName(_ columns: inout [ImportColumn: Int], isPlain: (Int) -> Bool) {
        guard let name = columns[.name], (columns[.firstName] == nil) != (columns[.lastName] == nil), isPlain(name)
        else { return }
        columns[columns[.firstName] == nil ? .firstName : .lastName] = name
        columns[.name] = nil
    }
}
