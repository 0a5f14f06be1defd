package import DomainCore

/// Identifies a donor record within an organization.
///
/// A contact's id is minted. The others follow from the gifts, so they are known before the record is stored: an
/// account has the user's id, the first name given with a guest's address has the guest user's, and each further name
/// counts that id's fixed upper 16 bits down.
package struct DonorID: Identifier {
    /// Further names with one address share the last record. Minted ids reach this range after 65 years.
    static let maxGuestNames = 1_000

    package let rawValue: UInt64

    package init(_ rawValue: UInt64) { self.rawValue = rawValue }

    init(user: UserID, name position: Int = 0) { rawValue = user.rawValue - UInt64(position) << 48 }

    /// The user whose record has this id, unless it is a contact's.
    package var user: UserID {
        let guest = UserID.guest(rawValue)
        return (guest.rawValue &- rawValue) >> 48 < Self.maxGuestNames ? guest : UserID(rawValue)
    }
}
