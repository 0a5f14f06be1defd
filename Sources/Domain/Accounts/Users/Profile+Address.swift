/// The syntax of an address that is being set: RFC 5321's `Dot-string` local part, with RFC 6531's non-ASCII
/// characters.
///
/// Stored addresses may only satisfy ``Profile/isAddress(_:)``, and stay usable until their users change them.
extension Profile {
    /// The ASCII characters of an atom other than letters and digits (RFC 5322, section 3.2.3).
    private static let atomSymbols = "!#$%&'*+-/=?^_`{|}~"

    /// Returns the rule that a new address violates, or nil if it is valid.
    package static func violatedRule(ofNewAddress text: String) -> String? {
        if isPlainAddress(text) { return nil }
        // Work on scalars: a combining mark would hide the character before it.
        let scalars = Array(text.unicodeScalars)
        guard isAddress(text), let at = scalars.lastIndex(of: "@") else { return "must be an e-mail address" }
        if scalars.contains(where: isInvisible) { return "must be an e-mail address without invisible characters" }
        let atoms = scalars[..<at].split(separator: ".", omittingEmptySubsequences: false)
        guard atoms.joined().allSatisfy(isAtomText) else {
            return "must be an e-mail address with only letters, digits, dots and \(atomSymbols) before the @"
        }
        guard !atoms.contains(where: \.isEmpty) else {
            return "must be an e-mail address without a leading, trailing or repeated dot before the @"
        }
        return nil
    }

    /// Accepts the usual addresses without looking up Unicode properties, which would be a tenth of an import's work.
    private static func isPlainAddress(_ text: String) -> Bool {
        // The limit of a label, so that no part can be too long.
        guard text.utf8.count <= 63 else { return false }
        var isAfterWord = false
        var hasAt = false
        for byte in text.utf8 {
            switch Unicode.Scalar(byte) {
            case "a"..."z", "A"..."Z", "0"..."9": isAfterWord = true
            case "." where isAfterWord, "-" where isAfterWord, "_" where isAfterWord && !hasAt: isAfterWord = false
            case "@" where isAfterWord && !hasAt:
                isAfterWord = false
                hasAt = true
            default: return false
            }
        }
        return hasAt && isAfterWord
    }

    private static func isAtomText(_ scalar: Unicode.Scalar) -> Bool {
        !scalar.isASCII || scalar.properties.isAlphabetic || ("0"..."9").contains(scalar)
            || atomSymbols.unicodeScalars.contains(scalar)
    }

    /// Such characters come from copying and pasting. The two joiners are exempt, because some scripts spell with them.
    private static func isInvisible(_ scalar: Unicode.Scalar) -> Bool {
        let category = scalar.properties.generalCategory
        return (category == .control || category == .format) && scalar != "\u{200C}" && scalar != "\u{200D}"
    }
}
