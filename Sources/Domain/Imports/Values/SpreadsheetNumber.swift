import DomainCore

/// Rewrites the numbers that a spreadsheet saves for cells that are not formatted as amounts or dates.
enum SpreadsheetNumber {
    /// The serial number of 1 January 1970, in the 1900 date system.
    private static let epoch = 25_569

    /// Returns `12.5` for `1.250E+01`, and nil for `1.23E+05`, whose last digits may have been rounded away.
    static func withoutExponent(_ text: String) -> String? {
        guard let end = text.firstIndex(where: "eE".contains), let exponent = Int(text[end...].dropFirst()),
            case let sign = text.prefix(text.first == "-" ? 1 : 0),
            let (whole, mark, fraction) = parts(of: text[..<end].dropFirst(sign.count)),
            whole.count == 1, (-9...fraction.count).contains(exponent)
        else { return nil }
        let digits = String(repeating: "0", count: max(0, -exponent)) + whole + fraction
        let point = 1 + max(0, exponent)
        var decimals = digits.dropFirst(point)
        while decimals.last == "0" { decimals.removeLast() }
        return "\(sign)\(digits.prefix(point))" + (decimals.isEmpty ? "" : "\(mark)\(decimals)")
    }

    /// Returns `2025-11-13 15:00` for the serial number `45974.625`. Returns nil unless the number has five whole
    /// digits and its day is not before 1970.
    static func date(_ text: String) -> String? {
        guard let (whole, _, fraction) = parts(of: text[...]), whole.count == 5, let day = Int(whole), day >= epoch,
            let billionths = Int((fraction + "000000000").prefix(9))
        else { return nil }
        let date = CalendarDate(daysSince1970: day - epoch)
        if billionths == 0 { return date.description }
        let minute = min(86_399, (billionths * .secondsPerDay + 500_000_000) / 1_000_000_000) / 60
        return "\(date) \(Digits.text(minute / 60, 2)):\(Digits.text(minute % 60, 2))"
    }

    private static func parts(of text: Substring) -> (whole: String, mark: Character, fraction: String)? {
        let isDigit = { (character: Character) in character.isASCII && character.isNumber }
        let rest = text.drop(while: isDigit)
        let mark = rest.first ?? "."
        guard ".,".contains(mark), rest.dropFirst().allSatisfy(isDigit) else { return nil }
        return (String(text[..<rest.startIndex]), mark, String(rest.dropFirst()))
    }
}
