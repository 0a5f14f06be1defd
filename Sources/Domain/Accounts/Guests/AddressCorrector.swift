package import DomainCore
package import KVStore

/// A capability in which a charity's staff can correct the address of a guest.
///
/// The replaced address may be a stranger's. Its holder therefore loses the gifts to that charity, and keeps the guest
/// user's other records. The same holds for an account that confirms the address after the correction.
package protocol AddressCorrector: Capability {
    /// Returns the addresses that replace a guest user's own, each with the organization that has entered it.
    static func corrections(
        ofGuest guest: UserID,
        _ snapshot: Snapshot
    ) async throws -> [(organization: OrganizationID, address: String)]

    /// - Parameter reader: The guest user, or an account that has confirmed their address.
    static func withheldData(of guest: UserID, from reader: UserID, _ snapshot: Snapshot) async throws -> WithheldData
}

/// The gifts of a guest user to a charity that had corrected their address when an account confirmed it.
package struct WithheldGifts: Record, Hashable {
    let guest: UserID
    let organization: OrganizationID
    package var unknownFields = UnknownFields()

    package init(of guest: UserID, to organization: OrganizationID) {
        self.guest = guest
        self.organization = organization
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        guest = try reader.id(1)
        organization = try reader.id(2)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, guest)
        writer.id(2, organization)
    }
}

extension User {
    /// Returns the charities whose gifts from a guest user the account has not gained.
    package func organizationsWithholding(giftsOf guest: UserID) -> Set<OrganizationID> {
        Set(withheldGifts.filter { $0.guest == guest }.map(\.organization))
    }
}

extension Accounts {
    /// Decides which gifts are withheld from an account that is confirming its address. An account that has confirmed
    /// both the replaced address and the one that staff have entered gains the gifts.
    func withholdCorrectedGifts(from user: inout User, _ txn: Transaction) async throws {
        let current = try await txn.record(GuestEntry.self, at: GuestEntry.key(of: user.address))?.record.user
        let guests = Set([current].compactMap(\.self) + user.withheldGifts.map(\.guest))
        guard let addressCorrector, !guests.isEmpty else { return }
        let snapshot = try await services.database.snapshot()
        var withheld: [WithheldGifts] = []
        for guest in guests.sorted() {
            for correction in try await addressCorrector.corrections(ofGuest: guest, snapshot)
            where FoldedAddress(correction.address) != user.address {
                let gifts = WithheldGifts(of: guest, to: correction.organization)
                // A correction takes nothing from an account that had gained the guest user before it.
                guard guest == current || user.withheldGifts.contains(gifts), !withheld.contains(gifts) else {
                    continue
                }
                withheld.append(gifts)
            }
        }
        user.withheldGifts = withheld
    }

    /// Begins a partial erasure: removes a guest user's address, which ends their links and the emails to that address.
    /// The user record stays, because the withheld gifts need it.
    ///
    /// - Returns: The erasure of their other data.
    package static func removeAddress(
        of id: UserID,
        keeping withheld: WithheldData,
        by requester: UserID,
        _ txn: Transaction
    ) async throws -> Erasure {
        guard txn.level >= .partialErasures else { throw DomainError.upgradeNotFinished }
        let old = try await user(id, txn)
        var guest = old
        guest.profile.email = ""
        guest.claimedBy = nil
        try await txn.save(guest, replacing: old)
        var erasure = Erasure(id, name: old.profile.name, username: nil, by: requester, at: try await txn.now())
        erasure.withheld = withheld
        return erasure
    }
}

extension FeatureLevel {
    /// The level from which a guest user can stay after an erasure. A node of an earlier level would not run such an
    /// erasure, and would accept the guest's links.
    fileprivate static let partialErasures: FeatureLevel = 9
}
