/// An amount of money as a person typed it or a spreadsheet saved it: `12.50`, `1.250,00 €`, `25,-`, `２５`.
///
/// The parser never guesses. Text with two plausible readings is ``ambiguous(asDecimal:asGrouped:)``, and the caller
/// asks.
package enum TypedAmount: Hashable, Sendable {
    /// Minor units, from 0 to ``Money/greatestAmount``.
    case amount(Int64)
    /// A single mark before three digits, as in `12.345`. `asDecimal` is nil if that reading is more precise than the
    /// currency.
    case ambiguous(asDecimal: Int64?, asGrouped: Int64)
    case invalid(Fault)

    package enum Mark: Character, Hashable, Sendable {
        case point = "."
        case comma = ","
    }

    /// What is known about the writer's decimal mark. It matters only for a single mark before three digits.
    package enum Notation: Hashable, Sendable {
        case unknown
        /// Suggested by the writer's language. The other mark separates thousands; this one is still asked about.
        /// In a currency with three decimals, this mark is the decimal one, and the other is asked about.
        case presumed(Mark)
        /// Stated by the writer.
        case known(Mark)
    }

    package enum Fault: Hashable, Sendable {
        case malformed
        case negative
        case otherCurrency
        case tooPrecise
        case tooLarge

        /// The violated rule, as a predicate.
        package var rule: String {
            switch self {
            case .malformed: "must be an amount, such as 25 or 12.50"
            case .negative: "must not be negative"
            case .otherCurrency: "must not name another currency"
            case .tooPrecise: "must not have more decimals than the currency"
            case .tooLarge: "must be a smaller amount"
            }
        }
    }

    private static let maxBytes = 100

    /// The minor units, or nil if the text is ambiguous or invalid.
    package var value: Int64? { if case .amount(let value) = self { value } else { nil } }

    package static func parse(_ text: String, in currency: Currency, notation: Notation = .unknown) -> TypedAmount {
        guard text.utf8.count <= maxBytes else { return .invalid(.malformed) }
        if let amount = plain(text, in: currency) { return .amount(amount) }
        let all = text.unicodeScalars.compactMap(normalized)
        guard var start = all.firstIndex(where: isDigit), let last = all.lastIndex(where: isDigit) else {
            return .invalid(.malformed)
        }
        // `.50` starts with its decimal mark, but the point of `Fr.50` ends an abbreviation.
        if start > 0, Mark(rawValue: all[start - 1]) != nil, start == 1 || !all[start - 2].isLetter { start -= 1 }
        var suffix = all[(last + 1)...]
        // `25,-`, `25.--` and `25.` are whole amounts.
        let endsInMark = suffix.first.flatMap(Mark.init) != nil
        if endsInMark { suffix = suffix.dropFirst().drop { $0 == "-" } }
        for affix in [all[..<start], suffix] {
            if let fault = fault(inAffix: String(affix.filter { $0 != " " }), currency) { return .invalid(fault) }
        }
        let digits = Array(all[start...(endsInMark ? last + 1 : last)])
        return number(digits, exponent: currency.exponent, notation)
    }

    /// Reads `25` and `12.50`, as most rows of an import have them, where they have one meaning.
    private static func plain(_ text: String, in currency: Currency) -> Int64? {
        guard (1...12).contains(text.utf8.count), text.utf8.first != UInt8(ascii: "0"), currency.exponent == 2 else {
            return nil
        }
        var value = Int64(0)
        var hasPoint = false
        for (index, byte) in text.utf8.enumerated() {
            if byte &- UInt8(ascii: "0") < 10 {
                value = 10 * value + Int64(byte - UInt8(ascii: "0"))
            } else if byte == UInt8(ascii: "."), index > 0, index == text.utf8.count - 3 {
                hasPoint = true
            } else {
                return nil
            }
        }
        return hasPoint ? value : 100 * value
    }

    // MARK: Characters

    private static func isDigit(_ character: Character) -> Bool { character.isASCII && character.isNumber }

    /// Maps the digits and punctuation of other scripts to ASCII, and drops invisible direction marks.
    private static func normalized(_ scalar: Unicode.Scalar) -> Character? {
        if scalar.isASCII { return scalar.properties.isWhitespace ? " " : Character(scalar) }
        if scalar.properties.generalCategory == .decimalNumber, let digit = scalar.properties.numericValue {
            return Character(String(Int(digit)))
        }
        if scalar.properties.generalCategory == .format { return nil }
        if scalar.properties.isWhitespace { return " " }
        switch scalar.value {
        case 0xFF01...0xFF5E: return Character(Unicode.Scalar(UInt8(scalar.value - 0xFEE0)))
        case 0x2010...0x2015, 0x2212: return "-"
        case 0x2018, 0x2019, 0x02BC, 0x066C: return "'"
        case 0x066B, 0x3002: return "."
        case 0xFFE1: return "£"
        case 0xFFE5: return "¥"
        default: return Character(scalar)
        }
    }

    // MARK: Currency signs

    /// The signs and words for a currency besides its code, in upper case and without points.
    private static let signs: [String: [String]] = [
        "ARS": ["$"], "AUD": ["$", "A$", "AU$", "$AU"], "BRL": ["R$"], "CAD": ["$", "C$", "CA$", "$CA"],
        "CHF": ["FR", "SFR"], "CLP": ["$"], "CNY": ["¥", "CN¥", "元"], "COP": ["$"], "CZK": ["KČ"], "DKK": ["KR"],
        "EUR": ["€", "EURO", "EUROS"], "GBP": ["£", "POUND", "POUNDS"], "HKD": ["$", "HK$"], "HUF": ["FT"],
        "ILS": ["₪"], "INR": ["₹", "RS"], "ISK": ["KR"], "JPY": ["¥", "JP¥", "円", "YEN"], "KRW": ["₩", "원"],
        "MXN": ["$", "MX$"], "NOK": ["KR"], "NZD": ["$", "NZ$"], "PHP": ["₱"], "PLN": ["ZŁ"], "SEK": ["KR"],
        "SGD": ["$", "S$"], "THB": ["฿"], "TRY": ["₺", "TL"], "TWD": ["$", "NT$"], "UAH": ["₴"],
        "USD": ["$", "US$", "$US", "DOLLAR", "DOLLARS"], "VND": ["₫"], "ZAR": ["R"],
        "AMD": ["֏"], "AZN": ["₼"], "BBD": ["$"], "BDT": ["৳"], "BMD": ["$"], "BND": ["$"], "BSD": ["$"],
        "BZD": ["$", "BZ$"], "CRC": ["₡"], "DOP": ["$", "RD$"], "EGP": ["£", "E£"], "FJD": ["$"], "FKP": ["£"],
        "GEL": ["₾"], "GHS": ["₵", "GH₵"], "GIP": ["£"], "GYD": ["$"], "JMD": ["$", "J$"], "KHR": ["៛"], "KYD": ["$"],
        "KZT": ["₸"], "LAK": ["₭"], "LKR": ["RS"], "LRD": ["$"], "MNT": ["₮"], "MUR": ["RS"], "NAD": ["$", "N$"],
        "NGN": ["₦"], "NIO": ["C$"], "NPR": ["RS"], "PKR": ["RS"], "PYG": ["₲"], "RUB": ["₽"], "SBD": ["$"],
        "SRD": ["$"], "TTD": ["$", "TT$"], "UYU": ["$", "$U"], "XCD": ["$", "EC$"],
    ]

    /// Checks the text before or after the number.
    private static func fault(inAffix affix: String, _ currency: Currency) -> Fault? {
        if affix.isEmpty { return nil }
        if affix.contains("-") || affix.contains("(") { return .negative }
        var word = affix.uppercased()
        if word.hasSuffix("."), word.dropLast().last?.isLetter == true { word.removeLast() }
        if word == currency.code || signs[currency.code]?.contains(word) == true { return nil }
        let isCurrency =
            word.contains(where: \.isCurrencySymbol) || Currency(word) != nil
            || signs.values.contains { $0.contains(word) }
        return isCurrency ? .otherCurrency : .malformed
    }

    // MARK: Numbers

    private static func number(_ text: [Character], exponent: Int, _ notation: Notation) -> TypedAmount {
        let separators = text.indices.filter { !isDigit(text[$0]) }
        guard separators.allSatisfy({ ".,' ".contains(text[$0]) }) else { return .invalid(.malformed) }
        guard let index = separators.last, let mark = Mark(rawValue: text[index]),
            !separators.dropLast().contains(where: { text[$0] == mark.rawValue })
        else { return reading(whole: text[...], fraction: [], exponent) }
        let asDecimal = reading(whole: text[..<index], fraction: text[(index + 1)...], exponent)
        guard separators.count == 1, let asGrouped = reading(whole: text[...], fraction: [], exponent).value else {
            return asDecimal
        }
        switch notation {
        case .known(let decimal): return decimal == mark ? asDecimal : .amount(asGrouped)
        case .presumed(mark) where exponent >= 3: return asDecimal
        case .presumed(let decimal) where decimal != mark && exponent < 3: return .amount(asGrouped)
        case .presumed, .unknown: return .ambiguous(asDecimal: asDecimal.value, asGrouped: asGrouped)
        }
    }

    private static func reading(
        whole: ArraySlice<Character>,
        fraction: ArraySlice<Character>,
        _ exponent: Int
    ) -> TypedAmount {
        guard isGroupedProperly(whole) else { return .invalid(.malformed) }
        guard fraction.dropFirst(exponent).allSatisfy({ $0 == "0" }) else { return .invalid(.tooPrecise) }
        let minor = String(fraction.prefix(exponent)) + String(repeating: "0", count: max(0, exponent - fraction.count))
        guard let value = Int64("0" + String(whole.filter(isDigit)) + minor), value <= Money.greatestAmount else {
            return .invalid(.tooLarge)
        }
        return .amount(value)
    }

    /// Accepts no separator, or one kind of separator between thousands or, as in India, lakhs: `1,25,000`.
    private static func isGroupedProperly(_ whole: ArraySlice<Character>) -> Bool {
        guard let separator = whole.first(where: { !isDigit($0) }) else { return true }
        let groups = whole.split(separator: separator, omittingEmptySubsequences: false)
        guard groups.allSatisfy({ $0.allSatisfy(isDigit) }), whole.first != "0", groups.last?.count == 3 else {
            return false
        }
        let inner = groups.dropFirst().dropLast()
        return (separator == "," ? [3, 2] : [3]).contains { size in
            (1...size).contains(groups[0].count) && inner.allSatisfy { $0.count == size }
        }
    }
}
