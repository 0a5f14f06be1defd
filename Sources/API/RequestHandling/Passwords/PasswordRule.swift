/// A password: 8 to 1,024 bytes without NUL.
///
/// Logins also accept shorter ones, because operator accounts may have them, and because an impossible password must be
/// indistinguishable from a wrong one.
package struct PasswordRule: Rule {
    package static let newBytes = 8...PasswordHash.passwordBytesLimit
    package static let anyBytes = 1...PasswordHash.passwordBytesLimit

    package let bytes: ClosedRange<Int>
    var refusesCommon = false

    package var schema: Schema { .string(length: bytes, format: "password") }
    package var example: JSONInput { .string("correct horse battery") }

    package func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> String? {
        guard case .string(let password) = input else {
            errors.add("must be a string, not \(input.kind)")
            return nil
        }
        guard bytes.contains(password.utf8.count) else {
            errors.add("must be \(bytes.lowerBound) to \(bytes.upperBound) bytes")
            return nil
        }
        // HMAC, which scrypt is built on, ignores trailing NULs in a password.
        guard !password.utf8.contains(0) else {
            errors.add("must not contain NUL")
            return nil
        }
        guard !refusesCommon || !CommonPasswords.contains(password) else {
            errors.add(CommonPasswords.rule, code: CommonPasswords.code)
            return nil
        }
        return password
    }
}

extension Rule where Self == PasswordRule {
    package static func password(_ bytes: ClosedRange<Int>) -> Self { Self(bytes: bytes) }

    /// A new password that is not among the ``CommonPasswords``. Pages use this rule. The API's routes call
    /// ``Sessions/checkNewPassword(_:at:)`` instead.
    package static var uncommonPassword: Self { Self(bytes: PasswordRule.newBytes, refusesCommon: true) }
}
