package import DomainCore

/// Identifies a donor record within an organization.
///
/// A contact's id is minted. The other ids follow from the gifts, so they are known before the record is stored. An
/// account's record has the user's id. The first name that is given with a guest's email address has the guest user's
/// id, and each further name subtracts one from that id's upper 16 bits, which are the same for all guest users.
package struct DonorID: Identifier {
    /// Further names with the same email address share the last record. Minted ids reach this range after 65 years.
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
