import DomainCore

/// The columns that only a bank statement has. Stored digests depend on the description and the account.
struct StatementColumns {
    private static let balances = ImportVocabulary.set("balance saldo solde kontostand")
    private static let accounts = ImportVocabulary.set(
        "accountnumber account auftragskonto ibanauftragskonto rekening numerodecompte"
    )
    private static let parties = ImportVocabulary.set("namezahlungsbeteiligter partnername naamtegenpartij")
    /// The headers of a description, in order of preference.
    private static let descriptions = """
        transactiondescription description narrative transactiondetails details memo verwendungszweck \
        vorgangverwendungszweck libelle concepto omschrijving
        """.split(separator: " ").map { String($0) }
    private static let otherBankHeaders = ImportVocabulary.set(
        """
        sortcode paidin moneyin postingdate valuedate subcategory buchungstag wertstellung valutadatum tegenrekening \
        dateoperation datedevaleur fechavalor
        """
    )

    /// Whether the headers suggest a bank's file, whatever staff have said.
    private(set) var hasBankHeaders = false
    /// Whether staff have said that the file is their bank's or, until they answer, whether its headers suggest it.
    private(set) var isStatement = false
    private(set) var descriptionIndex: Int?
    /// The column of the other party's name, if ``ImportColumn`` does not know its header. This column is not part of a
    /// line's identity.
    private(set) var partyIndex: Int?
    private var balanceIndex: Int?
    private var accountIndex: Int?

    init(_ layout: ImportLayout) {
        guard let rules = layout.rules, rules.keepsDecisions else { return }
        let words = layout.headers.map { ImportColumn.withoutUnits($0.searchWords) }
        let titles = layout.headers.map { $0.searchWords.joined() }
        let balance = words.firstIndex { $0.contains(where: Self.balances.contains) }
        let isSuggested =
            balance != nil || layout.columns[.debit] != nil || titles.contains(where: Self.otherBankHeaders.contains)
        // Payment services show a balance too, but no bank knows the payer's email address.
        hasBankHeaders = isSuggested && layout.columns[.email] == nil
        isStatement = rules.isBank ?? hasBankHeaders
        guard isStatement || hasBankHeaders else { return }
        balanceIndex = balance ?? titles.firstIndex(of: "runningbal")
        if [ImportColumn.name, .firstName, .lastName].allSatisfy({ layout.columns[$0] == nil }) {
            partyIndex = Self.otherParty(in: layout)
        }
        accountIndex = titles.firstIndex(where: Self.accounts.contains)
        descriptionIndex = Self.descriptions.compactMap { titles.firstIndex(of: $0) }.first
        if descriptionIndex == layout.columns[.name] { descriptionIndex = nil }
    }

    /// Returns the column whose header says that it names the other party rather than the account holder.
    static func otherParty(in layout: ImportLayout) -> Int? {
        layout.headers.firstIndex { parties.contains($0.searchWords.joined()) }
    }

    func description(in cells: [String]) -> String { cell(descriptionIndex, cells) }

    func party(in cells: [String]) -> String { cell(partyIndex, cells) }

    func balance(in cells: [String]) -> String { cell(balanceIndex, cells) }

    func account(in cells: [String]) -> String { cell(accountIndex, cells) }

    /// Returns a hash of the account's number, however a spreadsheet has written it, or nil if the row has none. It is
    /// persisted.
    func accountID(in cells: [String]) -> UInt64? {
        let number = account(in: cells).searchWords.joined().drop { $0 == "0" }
        return number.isEmpty ? nil : importHash(String(number))
    }

    private func cell(_ index: Int?, _ cells: [String]) -> String {
        index.flatMap { $0 < cells.count ? cells[$0] : nil } ?? ""
    }
}
