package import DomainCore

/// Identifies a donor record within an organization.
///
/// A contact's id is minted. The other ids follow from the gifts, so they are known before the record is stored. An
/// account's record has the user's id. A guest has one record for each name that was typed with their email address.
/// The earliest record has the guest user's id, and each further record subtracts one from that id's upper 16 bits,
/// which are the same for all guest users.
package struct DonorID: Identifier {
    /// The maximum number of records of one guest user. Further names share the last record. Minted ids would reach the
    /// range of these records' ids only after 65 years.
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
