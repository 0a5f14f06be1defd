import APISiteServices

/// What a cell's number format says about its number (ECMA-376, part 1, 18.8.30).
enum CellFormat: Equatable {
    case number, date, time
    /// With leading zeros, as for a postal code.
    case padded(digits: Int)

    init(builtIn id: Int) {
        switch id {
        case 14...17, 22, 27...31, 34...36, 50...58: self = .date
        case 18...21, 32, 33, 45...47: self = .time
        default: self = .number
        }
    }

    init(code: String) {
        var rest = code.lowercased()[...]
        var symbols = ""
        while let character = rest.popFirst() {
            switch character {
            case "\"": rest = rest.drop { $0 != "\"" }.dropFirst()
            case "[": rest = rest.drop { $0 != "]" }.dropFirst()
            case "\\", "_", "*": rest = rest.dropFirst()
            default: symbols.append(character)
            }
        }
        if (2...15).contains(symbols.count), symbols.allSatisfy({ $0 == "0" }) {
            self = .padded(digits: symbols.count)
        } else if symbols.contains("#") || symbols.first == "0" {
            self = .number
        } else {
            self = symbols.contains(where: "dy".contains) ? .date : symbols.contains(":") ? .time : .number
        }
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
