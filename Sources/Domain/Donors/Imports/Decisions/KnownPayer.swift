internal import DomainCore
internal import KVStore

/// The donor of a payer's latest line. It is read from that line's gift, so it follows merges, undos and erasures.
struct KnownPayer {
    let donor: DonorID
    /// False if staff have since moved the gift to this donor, which may have been an exception.
    let isConfirmed: Bool
}

extension Snapshot {
    /// - Parameter payers: Values of ``LineDecision/payer``.
    func knownPayers(_ payers: [UInt64], of organization: OrganizationID) async throws -> [UInt64: KnownPayer] {
        if payers.isEmpty { return [:] }
        let lists = Set(payers).sorted().map { DecisionKeys.lines(from: $0, of: organization) }
        let latest = try await decisions(under: lists, limit: 1, of: organization).compactMap(\.first)
        let contacts = try await offlineGifts(withIDs: latest.compactMap(\.offlineGift), of: organization).map {
            $0?.contact
        }
        let reader = DonorReader(of: organization, in: self)
        try await reader.load(contacts.compactMap(\.self))
        var known: [UInt64: KnownPayer] = [:]
        for case (let decision, let donor?) in zip(latest, contacts) where reader.donor(donor)?.name != nil {
            if let payer = decision.payer {
                known[payer] = KnownPayer(donor: donor, isConfirmed: donor == decision.donor)
            }
        }
        return known
    }
}
