import DomainCore
import DomainDonors
import KVStore

/// The donor of a payer's latest line. The donor is read from that line's gift, and so reflects merges, undos and
/// erasures.
struct KnownPayer {
    /// The number of latest lines that are compared. If they belong to several donors, the payer counts as unknown,
    /// unless staff have moved the latest gift.
    fileprivate static let linesCompared = 3

    let donor: DonorID
    /// False if staff have since moved the gift to this donor, which may have been an exception.
    let isConfirmed: Bool
}

extension Snapshot {
    /// - Parameter payers: Values of ``LineDecision/payer``.
    func knownPayers(_ payers: [UInt64], of organization: OrganizationID) async throws -> [UInt64: KnownPayer] {
        if payers.isEmpty { return [:] }
        let lists = Set(payers).sorted().map { DecisionKeys.lines(from: $0, of: organization) }
        let recent = try await latestDecisions(KnownPayer.linesCompared, under: lists, of: organization)
        let latest = Array(recent.joined())
        let contacts = try await offlineGifts(withIDs: latest.compactMap(\.offlineGift), of: organization).map {
            $0?.contact
        }
        let reader = DonorReader(of: organization, in: self)
        try await reader.load(contacts.compactMap(\.self))
        var known: [UInt64: KnownPayer] = [:]
        var shared: Set<UInt64> = []
        for case (let decision, let donor?) in zip(latest, contacts) {
            guard let payer = decision.payer else { continue }
            guard let newest = known[payer] else {
                known[payer] = KnownPayer(donor: donor, isConfirmed: donor == decision.donor)
                continue
            }
            if newest.isConfirmed, reader.donor(newest.donor)?.id != reader.donor(donor)?.id { shared.insert(payer) }
        }
        return known.filter { !shared.contains($0) && reader.donor($1.donor)?.name != nil }
    }
}
