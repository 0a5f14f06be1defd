import APIRequestHandling

/// A phone number that a person dials. Unlike one for text messages, it needs no country code.
struct ContactNumber: ReadFromText {
    /// Digits, after an optional `+`.
    let number: String

    init?(_ text: String) {
        let typed = String(String.UnicodeScalarView(text.unicodeScalars.filter { !Self.isSeparator($0) }))
        // In "+44 (0)20", the 0 is dialled only without the country code.
        let isInternational = typed.contains("+") || typed.hasPrefix("00")
        let number = (isInternational ? typed.replacing("(0)", with: "") : typed).filter { $0 != "(" && $0 != ")" }
        let digits = number.dropFirst(number.hasPrefix("+") ? 1 : 0)
        guard (5...17).contains(digits.count), digits.allSatisfy({ $0.isASCII && $0.isNumber }) else { return nil }
        self.number = number
    }

    /// Includes the invisible direction marks that address books copy with a number.
    private static func isSeparator(_ scalar: Unicode.Scalar) -> Bool {
        let properties = scalar.properties
        return properties.isWhitespace || properties.isDash || properties.isBidiControl || scalar == "."
            || scalar == "/"
    }

    static let formDescription = "a phone number, such as +49 30 901820"
    static let formSchema = Schema.string(length: 5...60)
    static let formExample = "+49 30 901820"
    static let formBytes = 1...60
}

extension Rule where Self == FormRule<ContactNumber> { static var contactNumber: Self { Self() } }
