import APIRequestHandling
import APISiteServices

/// The stored values that a form was showing, as one digest for each field that was not empty.
///
/// It travels in a hidden field, as a query string that `drafts.js` reads too. It is not signed: by forging it, users can
/// only overwrite fields that they may change anyway.
struct FormBaseline: Equatable, Sendable {
    static let field = "baseline"
    private static let digestBytes = 9
    /// The longest baseline that is parsed, which bounds the work for a forged form. A page of the guest list needs
    /// less than half.
    private static let maxCharacters = 128 << 10

    var digests: [String: String] = [:]

    init(of stored: Form) {
        for field in stored.hidden { digests[field.name] = Self.digest(field.value) }
    }

    init(encoded: String) { digests = URLText.fields(encoded.prefix(Self.maxCharacters)).filter { !$0.value.isEmpty } }

    /// The value of the hidden field. It is never empty, because a sign-in does not preserve empty fields.
    var encoded: String {
        let pairs = digests.map { "\(URLText.encoded($0.key))=\($0.value)" }
        return pairs.isEmpty ? "empty" : pairs.sorted().joined(separator: "&")
    }

    func matches(_ text: String?, in name: String) -> Bool { digests[name] == text.map(Self.digest) }

    private static func digest(_ text: String) -> String {
        Base64.encodeForAddresses(Array(BodyDigest.of(.string(text)).prefix(digestBytes)))
    }
}
