import APISiteServices

/// What a cell's number format says about its number (ECMA-376, part 1, 18.8.30).
enum CellFormat: Equatable {
    case number, date, time
    /// With leading zeros, as for a postal code.
    case padded(digits: Int)
    /// With a currency's sign or code, which the stored number lacks.
    case money(sign: String)

    init(builtIn id: Int) {
        switch id {
        case 14...17, 22, 27...31, 34...36, 50...58: self = .date
        case 18...21, 32, 33, 45...47: self = .time
        default: self = .number
        }
    }

    init(code: String) {
        var rest = code[...]
        var symbols = ""
        // The text that the format prints as it is.
        var literal = ""
        while let character = rest.popFirst() {
            switch character {
            case "\"":
                literal += rest.prefix { $0 != "\"" }
                rest = rest.drop { $0 != "\"" }.dropFirst()
            case "[":
                // `[$€-407]` is a sign and a locale. Other brackets hold colours and conditions.
                if rest.first == "$" { literal += rest.dropFirst().prefix { $0 != "-" && $0 != "]" } }
                rest = rest.drop { $0 != "]" }.dropFirst()
            case "\\":
                literal += rest.prefix(1)
                rest = rest.dropFirst()
            // The next character only gives the width of a gap, or fills the cell.
            case "_", "*": rest = rest.dropFirst()
            case _ where character.isCurrencySymbol: literal.append(character)
            default:
                symbols += character.lowercased()
                literal.append(" ")
            }
        }
        if (2...15).contains(symbols.count), symbols.allSatisfy({ $0 == "0" }) {
            self = .padded(digits: symbols.count)
        } else if symbols.contains("#") || symbols.first == "0" {
            self = Self.currencySign(in: literal).map { .money(sign: $0) } ?? .number
        } else {
            self = symbols.contains(where: "dy".contains) ? .date : symbols.contains(":") ? .time : .number
        }
    }

    private static func currencySign(in literal: String) -> String? {
        // The parser reports the sign of any other currency as such, so it does not matter which one it is given.
        guard let currency = Currency("EUR") else { return nil }
        return literal.split { !$0.isLetter && !$0.isCurrencySymbol }.map { String($0) }
            .first { TypedAmount.parse("1 \($0)", in: currency) != .invalid(.malformed) }
    }

    /// Returns a stored number in a form that has one reading in every language.
    ///
    /// - Parameter epoch: The serial number of 1 January 1970.
    func text(of stored: String, epoch: Int) -> String {
        guard let value = Double(stored), abs(value) < 1e12 else { return stored }
        switch self {
        case .date where value >= 0 && value < 1e6, .time where value >= 0 && value < 1e6:
            let (day, second) = Int((value * 86_400).rounded()).quotientAndRemainder(dividingBy: 86_400)
            let time = "\(Digits.text(second / 3_600, 2)):\(Digits.text(second / 60 % 60, 2))"
            if self == .time || day == 0 { return time }
            guard day >= epoch else { return stored }
            return "\(CalendarDate(daysSince1970: day - epoch))" + (second == 0 ? "" : " " + time)
        case .padded(let digits) where value >= 0 && value == value.rounded(): return Digits.text(Int(value), digits)
        case .money(let sign) where value != 0: return Self.number.text(of: stored, epoch: epoch) + " " + sign
        default:
            // Six decimals drop the noise of binary fractions. Three could be taken for thousands.
            let (whole, fraction) = Int((abs(value) * 1e6).rounded()).quotientAndRemainder(dividingBy: 1_000_000)
            var decimals = Digits.text(fraction, 6)
            while decimals.last == "0" { decimals.removeLast() }
            if decimals.count == 3 { decimals += "0" }
            return (value < 0 ? "-" : "") + "\(whole)" + (decimals.isEmpty ? "" : "." + decimals)
        }
    }
}
