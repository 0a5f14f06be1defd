package import DomainCore

/// The settings that earlier releases had and this one has not.
///
/// A node refuses to start with an unknown setting, because that is usually a typing error. It ignores these, with a
/// line in its log, so that saved files, environments, options and backups keep working.
package enum DeletedSettings {
    package struct Entry: Hashable, Sendable {
        package let name: String
        /// What applies instead, as a sentence.
        package let rule: String
    }

    package static let all = [
        Entry(name: "http.metrics", rule: "/metrics always requires a token."),
        Entry(name: "security.commonPasswords", rule: "Common passwords are always refused."),
        Entry(name: "security.operatorLogin", rule: "An operator's password never works through a proxy."),
        Entry(name: "security.secondFactor", rule: "Admins need a second factor whenever the ledger is live."),
        Entry(name: "security.staffLogins", rule: "Sensitive actions always need a recent login."),
        Entry(name: "support.inbound", rule: "Email becomes support cases whenever inbound.secrets is set."),
    ]

    package static func entry(named name: String) -> Entry? { all.first { $0.name == name } }

    /// Returns the error for an attempt to read or change such a setting at run time; nil for any other name.
    package static func refusal(for name: String) -> DomainError? {
        entry(named: name).map {
            DomainError(.absent, DomainError.notFound.code, "\(name) no longer exists. \($0.rule)")
        }
    }
}
