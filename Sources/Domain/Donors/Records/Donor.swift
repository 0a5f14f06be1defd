package import DomainCore
package import DomainNotifications

/// A donor as their organization sees them: a root ``DonorRecord``, completed by the records that were merged into it.
package struct Donor: Sendable {
    /// The root comes first.
    package let records: [DonorRecord]
    /// The combined details of the records. Their `email` is the address for deliveries.
    package private(set) var details: ContactDetails
    /// When the consent was given or withdrawn, if that is known.
    package let consentAt: Instant?
    /// The user who has the delivery address: the root's user, or the account that has claimed that guest. Nil for a
    /// contact, and for an address that staff have corrected.
    package let recipient: UserID?

    package var id: DonorID { records[0].id }
    package var kind: ListedDonor.Kind { records[0].kind }
    /// Nil if the user is erased, or is an operator account.
    package var name: String? { records[0].isNameless ? nil : details.name }
    package var isEmailCorrected: Bool { records[0].isEmailCorrected }
    /// Tracks the organization's emails to this donor.
    package var mailTracking: MailTracking { MailTracking(id, part: records[0].organization.rawValue) }

    /// - Parameter owner: The user whom the root record belongs to.
    init(_ records: [DonorRecord], owner: UserID?) {
        self.records = records
        recipient = records[0].isEmailCorrected ? nil : owner
        details = records[0].details
        // Anybody can type a known donor's name and email address, which must not let them speak for that donor. So a
        // merged record's unconfirmed postal address or consent counts only if that record is the oldest.
        let oldest = records.min { $0.createdAt < $1.createdAt }?.id
        for record in records.dropFirst() {
            let other = record.details
            details.email = details.email ?? other.email
            details.language = details.language ?? other.language
            if record.isAddressUnconfirmed, record.id != oldest { continue }
            details.address = details.address ?? other.address
            if details.firstName == nil, details.lastName == nil, other.name.foldedWords == details.name.foldedWords {
                details.firstName = other.firstName
                details.lastName = other.lastName
            }
        }
        let latest = records.filter { $0.details.consent != nil && (!$0.isConsentUnconfirmed || $0.id == oldest) }
            .max { $0.consentAt?.milliseconds ?? 0 < $1.consentAt?.milliseconds ?? 0 }
        details.consent = latest?.details.consent
        consentAt = latest?.consentAt
    }

    func matches(_ search: TextSearch) -> Bool { search.isEmpty || records.contains { search.matches($0.searchTexts) } }
}
