import DomainCore

/// What the header of a column without another use suggests.
enum HeaderHint: Equatable {
    /// The column's values may show that a row is not a gift.
    case filter(ImportFilter.Kind)
    /// Labels or prose, which matter only if they have known words.
    case text
    /// The column describes the donor, the card or something similar.
    case irrelevant
    /// The header suggests nothing, so ``ColumnSurvey`` judges the column by its values.
    case unknown

    /// Words for payments that can be cancelled, refunded or pending without any effect on the gift.
    private static let otherPayments = ImportVocabulary.set(
        "recurring recurrence subscription plan payout verse versement fee fees gebuhr frais"
    )
    private static let otherSubjects = ImportVocabulary.set(
        """
        contact donor supporter customer payer attendee card address email phone marital aid receipt tribute \
        dedication honoree employer occupation account shipping billing cvc avs consent newsletter thanked \
        acknowledgment acknowledged device iban bic country city town county gender salutation anrede civilite url id \
        currency net balance saldo solde quantity netto
        """
    )
    private static let labels = ImportVocabulary.set(
        """
        campaign cause fund appeal event project designation purpose source channel team group page form title name \
        description details item note notes comment comments message memo reference method frequency interval by to \
        language region branch table tags kampagne projekt zweck beschreibung campagne libelle concepto descripcion \
        mededeling mededelingen omschrijving descrizione causale particulars narrative remarks
        """
    )
    private static let directions = ImportVocabulary.set(
        """
        direction creditdebit debitcredit creditdebitindicator creditordebit debitorcredit crdr drcr dc cd inout \
        balanceimpact sollhaben sollhabenkennzeichen sh afbij sens auswirkungaufguthaben impactsurlesolde
        """
    )
    private static let statuses = ImportVocabulary.set(
        """
        status state stage phase result outcome statut etat estado situacion stato esito situacao stan stav tila durum \
        статус
        """
    )
    private static let types = ImportVocabulary.set(
        """
        type kind category typ art kategorie umsatzart buchungsart buchungstext vorgang tipo categorie categoria \
        soort тип
        """
    )
    private static let cancellations = [
        "refund", "cancel", "void", "revers", "returned", "returns", "bounced", "failed", "erstatt", "storn",
        "rembours", "annul",
        "reembols", "rimbors", "terugbet",
    ]
    private static let disputes = ["disput", "chargeback", "chargedback", "litige", "ruckbuchung"]
    private static let benefits = ["nondeductible", "fairmarketvalue", "advantage", "valuereceived"]

    init(_ header: String) {
        let words = header.searchWords
        let joined = words.joined()
        let has = { (set: Set<String>) in words.contains(where: set.contains) }
        let mentions = { (stems: [String]) in stems.contains { joined.contains($0) } }
        let isStatus = has(Self.statuses) || joined.hasSuffix("status")
        let isPaymentStatus = isStatus && has(["payment", "transaction"])
        if Self.directions.contains(joined) {
            self = .filter(.direction)
        } else if has(Self.otherPayments), !isPaymentStatus {
            self = .irrelevant
        } else if mentions(Self.disputes) {
            self = has(["date", "reason", "evidence"]) ? .irrelevant : .filter(.dispute)
        } else if mentions(Self.cancellations) || has(["test"]) {
            self = .filter(.cancellation)
        } else if has(Self.otherSubjects), !isPaymentStatus {
            self = isStatus ? .filter(.text) : .irrelevant
        } else if mentions(Self.benefits) {
            self = .filter(.amounts)
        } else if isStatus {
            self = .filter(.status)
        } else if has(Self.types) || joined.hasSuffix("type") || joined.hasSuffix("typ") || joined == "mode" {
            self = .filter(.type)
        } else if ImportVocabulary.paid.contains(words.filter { $0 != "is" }.joined()) || joined == "livemode" {
            self = .filter(.confirmation)
        } else {
            self = has(Self.labels) || ImportColumn.recognizingAny(header) != nil ? .text : .unknown
        }
    }
}
