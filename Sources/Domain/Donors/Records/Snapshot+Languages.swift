import DomainAccounts
package import DomainCore
package import DomainNotifications
package import KVStore

extension Snapshot {
    package func language(ofUser user: UserID) async throws -> Language {
        try await noticePreferences(of: user)?.language ?? .english
    }

    /// Returns the language that staff have recorded for the donor. Without one, a donor with an account or a guest
    /// user gets that user's language, which defaults to English. Other donors get the organization's language, or else
    /// that of its longest-serving owner.
    package func language(of donor: Donor?, in organization: OrganizationID) async throws -> Language {
        if let recorded = donor?.details.language { return recorded }
        if let user = donor?.recipient ?? donor?.records.compactMap(\.user).first {
            return try await language(ofUser: user)
        }
        if let own = try await profile(of: organization)?.language.flatMap(Language.init(rawValue:)) { return own }
        let owner = try await members(of: organization).filter { $0.role == .owner }.min { $0.since < $1.since }
        // A personal organization has no members, and the id of its user.
        return try await language(ofUser: owner?.user ?? UserID(organization.rawValue))
    }
}
