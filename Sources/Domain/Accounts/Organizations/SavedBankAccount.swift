package import DomainCore

/// The account that an organization's payouts usually go to. An owner or an admin saves it. A manager can request a
/// payout to another account, which needs an override.
package struct SavedBankAccount: Record, Hashable {
    package let account: String
    package let savedAt: Instant
    package var unknownFields = UnknownFields()

    package init(_ account: String, savedAt: Instant) {
        self.account = account
        self.savedAt = savedAt
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        account = try reader.text(1)
        savedAt = try reader.instant(2)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, account)
        writer.instant(2, savedAt)
    }

    /// Compares account numbers, ignoring whitespace and case.
    package func matches(_ other: String) -> Bool {
        account.filter { !$0.isWhitespace }.lowercased() == other.filter { !$0.isWhitespace }.lowercased()
    }

    package static func key(_ organization: OrganizationID) -> DomainKey {
        OrganizationProfile.key(organization, part: 3)
    }
}
