package import DomainNotifications

/// What one country requires on a receipt. `docs/organizers/receipts.md` names the sources.
///
/// Issued receipts refer to their profile by name, so new wording for a released profile needs a new name.
package struct CountryProfile: Sendable, CaseIterable {
    /// The ISO 3166 code.
    package let name: String
    package let title: String
    /// The settings that the country requires. Every profile also needs the organization's address and registration
    /// number.
    package var requiredFields: [ReceiptSettings.Field] = []
    /// Whether a receipt without the donor's postal address cannot be a tax receipt.
    package var needsDonorAddress = true
    /// Whether a company can get a tax receipt.
    package var coversCompanies = true
    package var needsSignature = false
    /// Whether forms ask for the day on which a gift was posted. A recorded postmark dates the receipt in any country.
    package var countsPostmark = false
    /// Whether an invoice without VAT must give the reason.
    package var needsInvoiceNote = false
    /// The terms that an invoice to a company must state.
    var businessTerms: String?
    /// The percentage of a gift that its donor may receive in return and still get a tax receipt, or nil for no limit.
    /// A receipt certifies the remainder.
    package var maxBenefitPercent: Int64? = 0
    /// The wording of the country's tax receipts. Nil if the country prescribes a form of its own, or has none. Gala
    /// then prints no tax receipts.
    package var form: Form?
    /// The wording for gifts up to `limit`, which is in minor units. See ``Receipt/smallGiftForm``.
    package var smallGifts: (limit: Int64, currency: String, form: Form)?

    /// The wording of a tax receipt.
    package struct Form: Sendable {
        /// The languages of the form. The first one also serves readers of any other language.
        package let languages: [Language]
        package let title: String
        package var labels: [(field: ReceiptSettings.Field, text: String)] = []
        /// Labels and values that are the same for all gifts for which the donor received nothing.
        package var constants: [(label: String, value: String)] = []
        package let eligibleLabel: String
        /// The text that is printed before and after the eligible amount.
        package var amountGuard = ""
        package var note: String?
        /// The note for tickets and other benefits. If it is nil, tickets get no tax receipt.
        package var benefitNote: String?
        /// The note on a letter that prints several receipts as its rows, or nil if the country allows no such letter.
        package var letterNote: String?
    }

    package static let allCases = [unitedStates, canada, france, unitedKingdom, germany]

    package static let unitedStates = CountryProfile(
        name: "US",
        title: "United States",
        needsDonorAddress: false,
        countsPostmark: true,
        maxBenefitPercent: nil,
        form: Form(
            languages: [.english],
            title: "Acknowledgment of your contribution",
            eligibleLabel: "Deductible part",
            note: "Keep this acknowledgment with your tax records.",
            benefitNote: "For federal income tax purposes, you may deduct only the amount by which your payment "
                + "exceeds the value of the goods or services that you received. That value is our good-faith estimate.",
            letterNote: "This letter is your copy of the acknowledgments whose numbers it lists. We provided no goods "
                + "or services in return for those contributions. Keep it with your tax records."
        )
    )

    package static let canada = CountryProfile(
        name: "CA",
        title: "Canada",
        requiredFields: [.signatory, .placeOfIssue],
        needsSignature: true,
        countsPostmark: true,
        maxBenefitPercent: 80,
        form: Form(
            languages: [.english, .french],
            title: "Official receipt for income tax purposes / Reçu officiel aux fins de l’impôt sur le revenu",
            labels: [(.placeOfIssue, "Issued at / Délivré à")],
            constants: [("Advantage / Avantage", "None / Aucun")],
            eligibleLabel: "Eligible amount / Montant admissible",
            note: "Canada Revenue Agency / Agence du revenu du Canada: canada.ca/charities-giving"
        )
    )

    package static let france = CountryProfile(
        name: "FR",
        title: "France",
        requiredFields: [.signatory, .purpose, .category],
        coversCompanies: false,
        needsSignature: true,
        needsInvoiceNote: true,
        businessTerms: "Indemnité forfaitaire pour frais de recouvrement en cas de retard de paiement : 40 €.",
        form: Form(
            languages: [.french],
            title: "Reçu des dons et versements effectués par les particuliers",
            labels: [(.purpose, "Objet de l’organisme"), (.category, "Qualité"), (.placeOfIssue, "Fait à")],
            constants: [("Forme du don", "Déclaration de don manuel"), ("Nature du don", "Numéraire")],
            eligibleLabel: "Somme reçue",
            amountGuard: "***",
            note: "Le bénéficiaire certifie sur l’honneur que les dons et versements qu’il reçoit ouvrent droit à la "
                + "réduction d’impôt prévue à l’article 200 du code général des impôts."
        )
    )

    /// The charity claims Gift Aid, for which it needs the donor's home address.
    package static let unitedKingdom = CountryProfile(name: "GB", title: "United Kingdom", coversCompanies: false)

    package static let germany = CountryProfile(
        name: "DE",
        title: "Germany",
        requiredFields: [.signatory, .placeOfIssue, .purpose, .taxOffice, .exemptionNotice],
        needsInvoiceNote: true,
        smallGifts: (
            300_00, "EUR",
            Form(
                languages: [.german],
                title: "Vereinfachter Spendennachweis (§ 50 Abs. 4 EStDV)",
                labels: [
                    (.purpose, "Begünstigter Zweck"), (.taxOffice, "Finanzamt"),
                    (.exemptionNotice, "Bescheid"), (.exemptionDate, "Datum des Bescheids"),
                ],
                constants: [("Art der Zuwendung", "Spende, kein Mitgliedsbeitrag")],
                eligibleLabel: "Betrag der Spende",
                note: "Wir sind nach dem genannten Bescheid gemäß § 5 Abs. 1 Nr. 9 KStG von der Körperschaftsteuer "
                    + "befreit und verwenden die Spende nur für den genannten Zweck. Bis 300 Euro genügt dieser Beleg "
                    + "zusammen mit der Buchungsbestätigung Ihrer Bank als Nachweis."
            )
        )
    )

    /// Returns the names of the missing settings. The name `country` means that the organization's profile lacks its
    /// address or registration number.
    func missingFields(of issuer: Letterhead, _ settings: ReceiptSettings?) -> [String] {
        (issuer.address == nil || issuer.registrationNumber == nil ? ["country"] : [])
            + requiredFields.filter { settings?.values[$0] == nil }.map(\.name)
    }

    func acceptsBenefit(of line: ReceiptLine) -> Bool {
        maxBenefitPercent.map { Int128(line.valueReceived) * 100 <= Int128(line.net) * Int128($0) } ?? true
    }
}
