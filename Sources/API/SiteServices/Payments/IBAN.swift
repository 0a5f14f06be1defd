/// Checks international bank account numbers (ISO 13616) as people type them.
package enum IBAN {
    package enum Reading: Hashable {
        /// A valid IBAN, in capitals and groups of four.
        case valid(String)
        /// The text is meant as an IBAN but is not valid. The sentence describes the error.
        case invalid(String)
        /// Some other description of an account. Many countries do not use IBANs.
        case other
    }

    /// The lengths in the SEPA countries. Elsewhere the check digits and the standard's limits apply.
    private static let lengths = [
        "AD": 24, "AT": 20, "BE": 16, "BG": 22, "CH": 21, "CY": 28, "CZ": 24, "DE": 22, "DK": 18, "EE": 20, "ES": 24,
        "FI": 18, "FR": 27, "GB": 22, "GI": 23, "GR": 27, "HR": 21, "HU": 28, "IE": 22, "IS": 26, "IT": 27, "LI": 21,
        "LT": 20, "LU": 20, "LV": 21, "MC": 27, "MT": 31, "NL": 18, "NO": 15, "PL": 28, "PT": 25, "RO": 24, "SE": 24,
        "SI": 19, "SK": 24, "SM": 27, "VA": 22,
    ]

    package static func read(_ typed: String) -> Reading {
        var text = typed.uppercased().filter { !$0.isWhitespace && !"-.:".contains($0) }
        if text.hasPrefix("IBAN") { text.removeFirst(4) }
        let bytes = Array(text.utf8)
        guard bytes.count >= 4, bytes[..<2].allSatisfy(isLetter) else { return .other }
        let country = String(text.prefix(2))
        let length = lengths[country]
        // One of the check digits may be mistyped as a letter.
        let isMeantAsIBAN =
            length == nil
            ? bytes.count >= 15 && bytes[2..<4].allSatisfy(isDigit) : bytes[2..<4].contains(where: isDigit)
        guard isMeantAsIBAN else { return .other }
        guard bytes.allSatisfy({ isLetter($0) || isDigit($0) }), bytes.count <= 34 else {
            return .invalid("Please enter only the IBAN. It has at most 34 letters and digits.")
        }
        if let length, bytes.count != length {
            return .invalid("An IBAN that starts with \(country) has \(length) letters and digits, not \(bytes.count).")
        }
        guard bytes[2..<4].allSatisfy(isDigit), remainder(of: bytes[4...] + bytes[..<4]) == 1 else {
            return .invalid("This IBAN has a typing error. Please compare it with your bank statement.")
        }
        let groups = stride(from: 0, to: bytes.count, by: 4).map { text.dropFirst($0).prefix(4) }
        return .valid(groups.joined(separator: " "))
    }

    /// Reads letters as the numbers 10 to 35, and divides the resulting digits by 97 (ISO 7064).
    private static func remainder(of bytes: ArraySlice<UInt8>) -> Int {
        bytes.reduce(0) { sum, byte in
            isDigit(byte)
                ? (sum * 10 + Int(byte - UInt8(ascii: "0"))) % 97
                : (sum * 100 + Int(byte - UInt8(ascii: "A")) + 10) % 97
        }
    }

    private static func isLetter(_ byte: UInt8) -> Bool { (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains(byte) }

    private static func isDigit(_ byte: UInt8) -> Bool { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte) }
}
