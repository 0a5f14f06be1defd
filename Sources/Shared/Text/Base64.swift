import FoundationEssentials

/// Base64 (RFC 4648): the standard alphabet for values, and the URL-safe alphabet for cursors and tokens.
///
/// Each decoder accepts only the output of its encoder. Foundation also accepts other spellings of the same bytes, such
/// as `AB==` for `AA==`, which would give one token several names.
public enum Base64 {
    private static let urlSafe: Data.Base64EncodingOptions = [.base64URLAlphabet, .omitPaddingCharacter]

    /// Encodes with the standard alphabet and padding.
    public static func encodePadded(_ bytes: [UInt8]) -> String { Data(bytes).base64EncodedString() }

    /// Encodes with the standard alphabet and no padding, the form used in password hashes.
    public static func encodeWithoutPadding(_ bytes: [UInt8]) -> String {
        Data(bytes).base64EncodedString(options: .omitPaddingCharacter)
    }

    /// Encodes with the URL-safe alphabet, without padding.
    public static func encodeForAddresses(_ bytes: [UInt8]) -> String {
        Data(bytes).base64EncodedString(options: urlSafe)
    }

    /// Decodes padded standard Base64 (RFC 4648, section 4). Returns nil for any other text.
    public static func decodePadded(_ text: some StringProtocol) -> [UInt8]? {
        let text = String(text)
        return decode(standard: text, ifEncodedAs: text, options: [])
    }

    /// Decodes unpadded standard Base64. Returns nil for any other text.
    public static func decodeWithoutPadding(_ text: some StringProtocol) -> [UInt8]? {
        let text = String(text)
        return decode(standard: standardForm(of: text), ifEncodedAs: text, options: .omitPaddingCharacter)
    }

    /// Decodes unpadded URL-safe Base64. Returns nil for any other text.
    public static func decodeForAddresses(_ text: some StringProtocol) -> [UInt8]? {
        let text = String(text)
        return decode(standard: standardForm(of: text), ifEncodedAs: text, options: urlSafe)
    }

    private static func decode(
        standard: String,
        ifEncodedAs text: String,
        options: Data.Base64EncodingOptions
    ) -> [UInt8]? {
        guard let data = Data(base64Encoded: standard), data.base64EncodedString(options: options) == text else {
            return nil
        }
        return [UInt8](data)
    }

    /// Returns the text in the standard alphabet and with padding, which is the only form that Foundation decodes.
    private static func standardForm(of text: String) -> String {
        let paddedCount = (text.utf8.count + 3) / 4 * 4
        return String(unsafeUninitializedCapacity: paddedCount) { letters in
            letters.initialize(repeating: UInt8(ascii: "="))
            _ = letters.update(fromContentsOf: text.utf8)
            for index in letters.indices {
                if letters[index] == UInt8(ascii: "-") { letters[index] = UInt8(ascii: "+") }
                if letters[index] == UInt8(ascii: "_") { letters[index] = UInt8(ascii: "/") }
            }
            return paddedCount
        }
    }
}
