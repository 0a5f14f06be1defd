import DomainAccounts

/// An email address. Surrounding whitespace is removed.
package struct EmailRule: Rule {
    /// The size limit that is checked before the domain's rules. No valid address is longer.
    private static let bytes = 0...4_096

    /// Returns whether an address may be the user's current one, which is exempt from the syntax of new addresses.
    let mayBeStored: @Sendable (String) -> Bool

    package var schema: Schema { .string(length: 3...254, format: "email") }
    package var example: JSONInput { .string("ada@example.org") }

    package func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> String? {
        guard let text = input.plainText(&errors, bytes: Self.bytes)?.trimmed else { return nil }
        guard let rule = Profile.violatedRule(ofNewAddress: text) else { return text }
        if Profile.isAddress(text), mayBeStored(text) { return text }
        errors.add(rule, code: "no-address")
        return nil
    }
}

extension Rule where Self == EmailRule {
    /// A new address.
    package static var email: Self { EmailRule { _ in false } }

    /// A new address, or the unchanged `stored` one.
    package static func email(replacing stored: String) -> Self { EmailRule { $0 == stored } }

    /// An address that is read before the stored one is known. The profile update checks it if it is new.
    package static var possiblyStoredEmail: Self { EmailRule { _ in true } }
}
