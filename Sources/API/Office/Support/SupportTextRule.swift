package import APIRequestHandling
import DomainSupport

/// A message's text. People paste tables and logs, so tabs become spaces.
package struct SupportTextRule: Rule {
    private let rule = TextRule.text(1...SupportLimits.textCharacters, lines: true)

    package var schema: Schema { rule.schema }
    package var example: JSONInput { rule.example }

    package func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> String? {
        guard case .string(let typed) = input, typed.contains("\t") else { return rule.read(input, &errors) }
        var text = typed.drop(while: \.isWhitespace)
        while text.last?.isWhitespace == true { text.removeLast() }
        return rule.read(.string(String(text).replacing("\t", with: "    ")), &errors)
    }
}
