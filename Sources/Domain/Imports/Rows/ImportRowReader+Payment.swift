import DomainCalendar
import DomainCore
import DomainDonors
import DomainNotifications

/// What a row says about a payment, whether or not that is a gift.
struct ImportedPayment {
    /// The entry's amount is always positive, and refunds have not been deducted from it.
    var entry: OfflineGiftEntry
    var isNegative = false
    /// Whether a debit column or a bank says that the money went out. Any other minus sign may be a typing mistake.
    var isDebit = false
    /// The day before any conversion between zones.
    let writtenDate: CalendarDate
    var transactionID: String?
    var relatedID: String?
    /// The amounts in the columns for refunds and disputes.
    var refunded: Int64 = 0
    var disputed: Int64 = 0
    var refundDate: CalendarDate?
    /// Whether the amount is the gift that was added to a purchase.
    var isGiftPart = false
    /// A bank's text about the payer and the purpose. A gift never stores it, but a line may: see ``BankText``.
    var description: String?
    /// The account's running balance.
    var balance: Int64?

    /// Whether the money came from HMRC, the UK tax authority. A Gift Aid payment is booked on its claim, not as a
    /// gift.
    var isFromHMRC: Bool {
        !isNegative && (entry.donor?.name ?? description)?.utf8.starts(with: "hmrc".utf8) { $0 | 0x20 == $1 } == true
    }

    init(_ entry: OfflineGiftEntry, writtenDate: CalendarDate) {
        self.entry = entry
        self.writtenDate = writtenDate
    }
}

/// Reads the cells of a file that has ``ImportRules``.
extension ImportRowReader {
    /// Reads a row. It throws ``Invalid`` for a bad cell, and another error if a date or an amount is ambiguous.
    func payment(_ cells: [String]) throws -> ImportedPayment {
        try checkWidth(cells)
        try checkCurrency(cells)
        let debit = try optionalAmount(.debit, cells)
        let isDebit = debit > 0 && roughAmount(cell(.amount, cells)) ?? 0 == 0
        let (digits, isNegative) = Self.unsigned(cell(.amount, cells))
        let total = isDebit ? debit : try amount(digits)
        let part = try optionalAmount(.giftPart, cells)
        let written = try date(dateCell(.date, cells))
        let reference = [.reference, .chequeNumber, .transactionId].lazy.map { cell($0, cells) }.first { !$0.isEmpty }
        let isBank = layout.rules?.isBank == true
        var entry = OfflineGiftEntry(
            amount: part > 0 ? part : total,
            date: localDay(written, cells),
            method: isBank ? .transfer : Self.method(cell(.method, cells)),
            donor: try details(cells),
            reference: try text(.reference, reference ?? "", limit: OfflineGift.referenceCharacters),
            note: try text(.note, cell(.note, cells), limit: OfflineGift.noteCharacters)
        )
        if part == 0 { entry.terms = try terms(cells) }
        var payment = ImportedPayment(entry, writtenDate: written)
        payment.isNegative = isNegative || isDebit
        payment.isGiftPart = part > 0
        payment.isDebit = isDebit || isNegative && isBank
        let description = statement.description(in: cells)
        let balance = statement.balance(in: cells)
        if !description.isEmpty { payment.description = String(description.unicodeScalars.prefix(500)) }
        if !balance.isEmpty { payment.balance = roughAmount(balance) }
        payment.transactionID = Self.identifier(cell(.transactionId, cells))
        payment.relatedID = Self.identifier(cell(.relatedTransactionId, cells))
        payment.refunded = try optionalAmount(.refunded, cells)
        payment.disputed = try optionalAmount(.disputed, cells)
        if layout.columns[.refundDate] != nil { payment.refundDate = try? date(dateCell(.refundDate, cells)) }
        return payment
    }

    private func terms(_ cells: [String]) throws -> TaxTerms {
        let value = try optionalAmount(.valueReceived, cells)
        let benefit = filled(.benefit, cells).map { String($0.prefix(TaxTerms.benefitCharacters)) }
        return TaxTerms(
            benefit: value > 0 ? benefit ?? TaxTerms.unnamedBenefit : nil,
            valueReceived: value,
            isDeductible: filled(.noTaxReceipt, cells).map { !ImportVocabulary.yes.contains($0.searchable) } ?? true
        )
    }

    // MARK: Amounts

    /// Splits off the sign of `-5`, `$-5`, `5.00-`, `(5)` and `5 DR`. `5,-` is a whole amount.
    static func unsigned(_ text: String) -> (digits: String, isNegative: Bool) {
        if text.utf8.allSatisfy({ (48...57).contains($0) || $0 == 46 || $0 == 44 }) { return (text, false) }
        if let plain = SpreadsheetNumber.withoutExponent(text) { return unsigned(plain) }
        if text.first == "(", text.last == ")" { return (String(text.dropFirst().dropLast()), true) }
        if text.hasSuffix(" DR") || text.hasSuffix(" CR") { return (String(text.dropLast(3)), text.hasSuffix("DR")) }
        if text.last == "-", text.dropLast().last?.isNumber == true { return (String(text.dropLast()), true) }
        guard let sign = text.prefix(while: { !$0.isNumber }).firstIndex(where: "+-−–".contains) else {
            return (text, false)
        }
        return (String(text[..<sign] + text[sign...].dropFirst()), text[sign] != "+")
    }

    /// Reads a signed amount before the file's notation is known. An ambiguous amount gets one of its readings, so the
    /// result must not be booked.
    func roughAmount(_ text: String) -> Int64? {
        let (digits, isNegative) = Self.unsigned(text)
        switch TypedAmount.parse(digits, in: currency) {
        case .amount(let value), .ambiguous(_, let value): return isNegative ? -value : value
        // A row in another currency is left out, but its cell still holds an amount.
        case .invalid(.otherCurrency): return 0
        case .invalid: return nil
        }
    }

    private func optionalAmount(_ column: ImportColumn, _ cells: [String]) throws -> Int64 {
        let text = cell(column, cells)
        if text.isEmpty || Self.blanks.contains(text.lowercased()) { return 0 }
        let digits = Self.unsigned(text).digits
        return TypedAmount.parse(digits, in: currency) == .amount(0) ? 0 : try amount(digits, in: column)
    }

    /// Words such as `cash` identify nothing, and neither does a number that a spreadsheet has rounded to `1.2E+17`.
    private static func identifier(_ text: String) -> String? {
        let hasDigit = text.utf8.contains { (49...57).contains($0) }
        guard hasDigit || text.utf8.count >= 14, !text.utf8.contains(where: " +".utf8.contains) else { return nil }
        return text
    }

    // MARK: Days

    private func dateCell(_ column: ImportColumn, _ cells: [String]) -> String {
        let text = cell(column, cells)
        return layout.rules?.hasSerialDates == true ? SpreadsheetNumber.date(text) ?? text : text
    }

    /// Converts the day to the organization's time zone. It stays as written unless the file gives a time and its zone.
    private func localDay(_ written: CalendarDate, _ cells: [String]) -> CalendarDate {
        guard let zone, let time = ImportTime(in: dateCell(.date, cells)) ?? ImportTime(in: cell(.time, cells)),
            let source = time.zone ?? ImportTime.Zone(in: cell(.timeZone, cells)) ?? headerZone
        else { return written }
        return time.day(on: written, in: source, convertedTo: zone)
    }

    // MARK: Donors

    private static let companyTypes = ImportVocabulary.set("organization organisation company business corporate firma")

    private static let languages: [String: Language] = [
        "en": .english, "english": .english, "englisch": .english, "anglais": .english, "ingles": .english,
        "de": .german, "german": .german, "deutsch": .german, "allemand": .german, "aleman": .german,
        "es": .spanish, "spanish": .spanish, "spanisch": .spanish, "espagnol": .spanish, "espanol": .spanish,
        "fr": .french, "french": .french, "franzosisch": .french, "francais": .french, "frances": .french,
    ]

    private func filled(_ column: ImportColumn, _ cells: [String]) -> String? {
        let text = cell(column, cells)
        return text.isEmpty || Self.blanks.contains(text.lowercased()) ? nil : text
    }

    /// Reads the donor. The anonymous flag is ignored, because it only hides a name from the public, and the public
    /// never sees imported names. Returns nil if the row names nobody, or has a name such as `Anonymous`.
    private func details(_ cells: [String]) throws -> ContactDetails? {
        let first = cell(.firstName, cells)
        let last = cell(.lastName, cells)
        let parts = [first, last].filter { !$0.isEmpty }.joined(separator: " ")
        var name = prefersNameParts && !parts.isEmpty ? parts : filled(.name, cells) ?? parts
        if name.isEmpty { name = statement.party(in: cells) }
        var isCompany = Self.companyTypes.contains(cell(.donorType, cells).searchable)
        if let company = filled(.company, cells), name.isEmpty || isCompany || prefersCompany {
            name = company
            isCompany = true
        }
        let folded = name.searchable
        if Self.anonymousNames.contains(folded)
            || first == last && Self.anonymousNames.contains(first.searchable) && !isCompany
        {
            return nil
        }
        let email = try email(cell(.email, cells), isOnlyDetail: Self.blanks.contains(folded))
        if Self.blanks.contains(folded) { name = email ?? "" }
        guard let name = try text(.name, name, limit: ContactDetails.nameCharacters) else { return nil }
        let address = try text(.address, postalAddress(cells), limit: ContactDetails.addressCharacters)
        var details = ContactDetails(name: name, email: email, address: address)
        details.isCompany = isCompany
        if !isCompany {
            details.firstName = try text(.firstName, first, limit: ContactDetails.nameCharacters)
            details.lastName = try text(.lastName, last, limit: ContactDetails.nameCharacters)
        }
        details.consent = filled(.allowsContact, cells).map { ImportVocabulary.yes.contains($0.searchable) }
        details.language = filled(.language, cells)?.searchWords.first.flatMap { Self.languages[$0] }
        return details
    }

    /// Returns an empty text if the row has no street, town or postal code: a country alone must not replace an
    /// address.
    private func postalAddress(_ cells: [String]) -> String {
        guard [.address, .town, .postalCode].contains(where: { filled($0, cells) != nil }) else { return "" }
        let address = PostalAddress(
            street: filled(.address, cells),
            houseNumber: filled(.houseNumber, cells),
            secondLine: filled(.addressLine2, cells),
            town: filled(.town, cells),
            postalCode: filled(.postalCode, cells),
            region: filled(.region, cells),
            country: filled(.country, cells)
        )
        return address.text(home: hasContinentalAddresses ? "DE" : "US")
    }
}
