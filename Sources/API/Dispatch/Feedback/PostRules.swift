import APIRequestHandling

/// Text that a stranger wrote, and that the sender cannot ask them to correct. Whitespace at its ends is dropped, and
/// control characters become spaces.
struct PostedTextRule: Rule {
    let rule: TextRule

    var schema: Schema { rule.schema }
    var example: JSONInput { rule.example }

    func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> String? {
        guard case .string(let posted) = input else { return rule.read(input, &errors) }
        let scalars = posted.unicodeScalars.lazy.filter { $0 != "\r" }.map { scalar -> Unicode.Scalar in
            scalar != "\n" && scalar.properties.generalCategory == .control ? " " : scalar
        }
        var text = String(String.UnicodeScalarView(scalars)).drop(while: \.isWhitespace)
        while text.last?.isWhitespace == true { text.removeLast() }
        return rule.read(.string(String(text)), &errors)
    }
}

/// The address of a post. Clients show it as a link, so no other scheme is allowed.
struct PostURL: ReadFromText {
    let text: String

    init?(_ text: String) {
        guard ["https://", "http://"].contains(where: text.lowercased().hasPrefix),
            !text.contains(where: \.isWhitespace)
        else { return nil }
        self.text = text
    }

    static let formDescription = "an https or http URL"
    static let formSchema = Schema.string(length: formBytes)
    static let formExample = "https://social.example/@ada/1138"
    static let formBytes = 8...2_000
}
