import DomainAccounts
import DomainCalendar
import DomainCore
import DomainDonors

/// Turns the cells of a row into a payment, according to the file's ``ImportLayout``. ``RowClassifier`` decides whether
/// the payment is a gift.
///
/// This file has the *basic* reading, for an import without ``ImportRules``, and the parsers of single cells. An import
/// with rules uses ``payment(_:)`` instead of the basic reading.
struct ImportRowReader {
    struct Invalid: Error {
        let column: ImportColumn?
        let detail: String
    }

    /// The date or an amount depends on an answer.
    private struct Undecided: Error {}

    let layout: ImportLayout
    let currency: Currency
    let statement: StatementColumns
    /// The time of the upload.
    let now: Instant
    private let thisYear: Int
    /// The index of each column, by the raw value of its ``ImportColumn``.
    private let indexes: [Int?]
    /// A currency other than the event's that the amounts' header names.
    private let foreignCurrency: String?
    /// The organization's time zone, and the zone that the header of the date or the time names.
    let zone: NamedTimeZone?
    let headerZone: ImportTime.Zone?
    /// Whether the first and last name take precedence, because the name column holds a card's name or a display name.
    let prefersNameParts: Bool
    /// Whether the company is the donor. `Donating Company` says so, but a bare `Company` may be the employer.
    let prefersCompany: Bool
    /// Whether the postal code goes before the town, judging by the language of the town's header.
    let hasContinentalAddresses: Bool

    init(_ layout: ImportLayout, in currency: Currency, at now: Instant) {
        self.layout = layout
        self.currency = currency
        self.now = now
        statement = StatementColumns(layout)
        thisYear = now.utcDay.year
        indexes = [nil] + ImportColumn.allCases.map { layout.columns[$0] }
        let title = { (column: ImportColumn) in layout.columns[column].map { layout.headers[$0] } ?? "" }
        zone = layout.rules?.timeZone.map { NamedTimeZone(storedOrUTC: $0) }
        headerZone = ImportTime.Zone(in: title(.date)) ?? ImportTime.Zone(in: title(.time))
        prefersNameParts = title(.name).searchWords.contains(where: ["card", "cardholder", "display"].contains)
        prefersCompany = title(.company).searchWords.count > 1
        hasContinentalAddresses =
            !title(.town).isEmpty && !["city", "town"].contains { title(.town).searchable.contains($0) }
        let header = title(.amount)
        // Only a word in capitals counts as a currency code, because `all` and `top` are ordinary words too.
        let codes = header.split { !$0.isLetter }.map { String($0) }.filter { $0.count == 3 && $0 == $0.uppercased() }
        let names = codes + header.filter(\.isCurrencySymbol).map { String($0) }
        foreignCurrency = names.first { TypedAmount.parse("1 \($0)", in: currency) == .invalid(.otherCurrency) }
    }

    /// Returns an empty text if the file or the row lacks the column.
    func cell(_ column: ImportColumn, _ cells: [String]) -> String {
        guard let index = indexes[Int(column.rawValue)], index < cells.count else { return "" }
        return cells[index]
    }

    func date(_ parsed: ImportDate, in order: ImportDate.Order) -> CalendarDate? {
        parsed.date(in: order, thisYear: thisYear)
    }

    func checkWidth(_ cells: [String]) throws {
        // An amount such as 1,250.00 without quotes would otherwise be read as 1.
        guard cells.dropFirst(layout.headers.count).allSatisfy(\.isEmpty) else {
            throw Invalid(
                column: nil,
                detail: "The row has more cells than the header. A text or an amount may lack its quotes."
            )
        }
    }

    /// Reads a row of a file without ``ImportRules``, in which every row is a gift unless its status has a known word.
    func basicPayment(_ cells: [String]) throws -> ImportedPayment {
        try checkWidth(cells)
        let status = cell(.status, cells)
        if !status.isEmpty, status.searchWords.contains(where: Self.unpaidWords.contains) {
            throw invalid(.status, status, "says that the gift was not received in full")
        }
        try checkCurrency(cells)
        let entry = try basicEntry(cells)
        return ImportedPayment(entry, writtenDate: entry.date)
    }

    /// The stored digests of rows that were booked without rules depend on this reading.
    func basicEntry(_ cells: [String]) throws -> OfflineGiftEntry {
        OfflineGiftEntry(
            amount: try amount(cell(.amount, cells)),
            date: try date(cell(.date, cells)),
            method: Self.method(cell(.method, cells)),
            donor: try donor(cells),
            reference: try text(.reference, cell(.reference, cells), limit: OfflineGift.referenceCharacters),
            note: try text(.note, cell(.note, cells), limit: OfflineGift.noteCharacters)
        )
    }

    private func invalid(_ column: ImportColumn, _ value: String, _ rule: String) -> Invalid {
        let name = column == .email ? "e-mail address" : column.name
        guard !value.isEmpty else { return Invalid(column: column, detail: "The \(name) is missing.") }
        return Invalid(column: column, detail: "The \(name) “\(String(value.unicodeScalars.prefix(60)))” \(rule).")
    }

    private static let unpaidWords: Set<String> = [
        "refunded", "failed", "declined", "denied", "cancelled", "canceled", "void", "voided", "pending", "disputed",
        "reversed", "chargeback", "charged", "abandoned", "unpaid", "incomplete", "storniert", "erstattet",
        "fehlgeschlagen", "reembolsado", "cancelado", "fallido", "rembourse", "annule", "echoue",
    ]

    func checkCurrency(_ cells: [String]) throws {
        let named = cell(.currency, cells).isEmpty ? foreignCurrency ?? "" : cell(.currency, cells)
        if named.isEmpty || named == currency.code { return }
        // Compare a numeric code separately, because the parser would read its digits as part of the amount.
        let isOwn =
            named.contains(where: \.isNumber)
            ? Int(named).map { $0 == currency.number } == true
            : TypedAmount.parse("1 \(named)", in: currency).value != nil
        guard isOwn else { throw invalid(.currency, named, "must be the cause's, \(currency.code)") }
    }

    func amount(_ text: String, in column: ImportColumn = .amount) throws -> Int64 {
        let notation = layout.decimalMark.map { TypedAmount.Notation.known($0 == .point ? .point : .comma) } ?? .unknown
        switch TypedAmount.parse(text, in: currency, notation: notation) {
        case .amount(0): throw invalid(column, text, "must be more than zero")
        case .amount(let amount) where amount <= OfflineGift.maxAmount: return amount
        case .amount: throw invalid(column, text, TypedAmount.Fault.tooLarge.rule)
        case .invalid(let fault): throw invalid(column, text, fault.rule)
        case .ambiguous: throw Undecided()
        }
    }

    func date(_ text: String) throws -> CalendarDate {
        guard let parsed = ImportDate(text) else {
            throw invalid(.date, text, "must be a date with day, month and year, such as 2026-12-31")
        }
        let readings = Set(
            (layout.dateOrder.map { [$0] } ?? ImportDate.Order.allCases).compactMap { date(parsed, in: $0) }
        )
        if readings.count > 1 { throw Undecided() }
        guard let date = readings.first else {
            let order = layout.dateOrder.flatMap { parsed.needsOrder ? " in the order \($0.name)" : nil } ?? ""
            throw invalid(.date, text, "must be a day that exists" + order)
        }
        guard OfflineGiftEntry.isPlausible(date, at: now) else { throw invalid(.date, text, OfflineGiftEntry.dateRule) }
        return date
    }

    func text(_ column: ImportColumn, _ value: String, limit: Int) throws -> String? {
        guard value.utf8.count <= limit || value.count <= limit && value.utf8.count <= 4 * limit else {
            // Staff cannot shorten a bank's text, so a long text is truncated instead of refused.
            if layout.rules?.reconciles == true { return String(value.unicodeScalars.prefix(limit)) }
            throw invalid(column, value, "must have at most \(limit) characters")
        }
        return value.isEmpty ? nil : value
    }

    /// The texts that stand for an empty cell.
    static let blanks: Set<String> = ["", "-", "--", "—", "–", "n/a", "#n/a", "null", "none"]
    static let anonymousNames: Set<String> = [
        "anonymous", "anonymous donor", "anon", "anonym", "anonimo", "anonyme",
    ]
    private static let yes: Set<String> = [
        "yes", "y", "true", "1", "x", "ja", "wahr", "si", "verdadero", "oui", "vrai",
    ]

    private func donor(_ cells: [String]) throws -> ContactDetails? {
        var name = cell(.name, cells)
        if name.isEmpty {
            name = [cell(.firstName, cells), cell(.lastName, cells)].filter { !$0.isEmpty }.joined(separator: " ")
        }
        let folded = name.searchable
        if Self.yes.contains(cell(.anonymous, cells).searchable) || Self.anonymousNames.contains(folded) { return nil }
        let email = try email(cell(.email, cells))
        if Self.blanks.contains(folded) { name = email ?? "" }
        guard let name = try text(.name, name, limit: ContactDetails.nameCharacters) else { return nil }
        return ContactDetails(
            name: name,
            email: email,
            address: try text(.address, cell(.address, cells), limit: ContactDetails.addressCharacters),
            allowsContact: Self.yes.contains(cell(.allowsContact, cells).searchable)
        )
    }

    /// Returns nil for a blank cell. An invalid address is ignored, unless it is all that a row says about its donor.
    func email(_ text: String, isOnlyDetail: Bool = false) throws -> String? {
        guard let address = SpreadsheetText.address(in: text) else { return nil }
        guard Profile.violatedRule(ofNewAddress: address) != nil else { return address }
        if layout.rules?.reconciles == true { return nil }
        if layout.rules?.isFromLevel9 == true, !(isOnlyDetail && text.contains("@")) { return nil }
        throw invalid(.email, text, "is not valid")
    }

    private static let methods: [String: OfflineGift.Method] = [
        "cash": .cash, "bar": .cash, "bargeld": .cash, "efectivo": .cash, "especes": .cash, "cheque": .cheque,
        "check": .cheque, "scheck": .cheque, "transfer": .transfer, "bank": .transfer, "wire": .transfer,
        "ach": .transfer,
        "bacs": .transfer, "sepa": .transfer, "uberweisung": .transfer, "transferencia": .transfer,
        "virement": .transfer,
    ]

    static func method(_ text: String) -> OfflineGift.Method {
        text.isEmpty ? .other : text.searchWords.lazy.compactMap { methods[$0] }.first ?? .other
    }
}
