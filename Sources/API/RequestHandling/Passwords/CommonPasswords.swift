import DomainAccounts
import DomainCore
import KVStore

/// The passwords that attackers try first (NIST SP 800-63B, section 5.1.1.2).
package enum CommonPasswords {
    static let rule = "must not be a commonly used password; four unrelated words are a good choice"
    static let code = "common-password"

    /// The file has its credit, an empty line, and one password per line.
    static let all: Set<String> = {
        guard let file = EmbeddedFiles.all.first(where: { $0.path.hasSuffix("/common-passwords.txt") }) else {
            preconditionFailure("the list of common passwords is not embedded")
        }
        let lines = file.text.utf8.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        return Set(lines.drop { !$0.isEmpty }.filter { !$0.isEmpty }.map { String(decoding: $0, as: UTF8.self) })
    }()

    /// Returns whether a password is on the list or repeats one character. Case and surrounding spaces are ignored.
    package static func contains(_ password: String) -> Bool {
        let folded = password.trimmed.lowercased()
        return all.contains(folded) || folded.allSatisfy { $0 == folded.first }
    }
}

extension Sessions {
    /// Refuses a new password that an API route has received, if it is common or the name of the site.
    package func checkNewPassword(_ password: String, at pointer: String) async throws {
        if CommonPasswords.contains(password) {
            throw DomainError.invalid(pointer, CommonPasswords.code, CommonPasswords.rule)
        }
        try await refuseSiteName(asPassword: password, at: pointer)
    }

    /// Refuses the name of the site or of Gala, whatever its case and with any digits and punctuation.
    package func refuseSiteName(asPassword password: String, at pointer: String) async throws {
        guard let site = try await users?.accounts.services.database.snapshot().site() else { return }
        let letters = { (text: String) in text.searchable.filter(\.isLetter) }
        let typed = letters(password)
        guard !typed.isEmpty, [site, .unnamed].contains(where: { letters($0.name) == typed }) else { return }
        throw DomainError.invalid(pointer, CommonPasswords.code, "must not be the name of this site")
    }
}
