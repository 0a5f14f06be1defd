import DomainCore
import DomainDonors
import KVStore

extension Snapshot {
    /// Returns targets that cancel each statement of these donors that lists a gift which has changed or been removed.
    /// The replacement is issued by the ``ReceiptMail`` that notifies the holders, or else by the next request for the
    /// statement.
    func wrongStatements(of donors: [DonorID], _ id: OrganizationID) async throws -> [RegisterTarget] {
        if donors.isEmpty { return [] }
        var targets: [RegisterTarget] = []
        var seen: Set<DonorID> = []
        for (named, donor) in zip(donors, try await self.donors(donors, of: id)) {
            for record in donor?.records.map(\.id) ?? [named] where seen.insert(record).inserted {
                let prefix = ReceiptKeys.statements(ofDonor: record.rawValue, of: id)
                for try await stored in all(Receipt.latest, under: prefix) where stored.record.isValid {
                    if try await isCorrect(stored.record, for: donor) { continue }
                    targets.append(RegisterTarget(withdrawing: stored.record.latestKeys[0]))
                }
            }
        }
        return targets
    }

    /// Returns the donors whose valid statements list some changed gifts, if a record that had them is deleted.
    ///
    /// A deleted record no longer leads to the donor into which it was merged, so this then reads all statements.
    func formerDonors(of gifts: [OfflineGift], from records: [DonorID], _ id: OrganizationID) async throws -> [DonorID]
    {
        guard !gifts.isEmpty, try await donors(records, of: id).contains(where: { $0 == nil }) else { return [] }
        let changed = Set(gifts.map(\.id.rawValue))
        let statements = try await all(Receipt.latest, under: ReceiptKeys.statements(of: id)).collect {
            $0.record.isValid && $0.record.lines.contains { changed.contains($0.gift) }
        }
        return statements.map { DonorID($0.record.subject) }
    }

    /// - Parameter donor: Nil for a deleted donor, whose statement stays valid as long as its gifts are unchanged.
    private func isCorrect(_ statement: Receipt, for donor: Donor?) async throws -> Bool {
        guard var filter = statement.period?.filter else { return true }
        filter.donor = donor?.id.rawValue
        let reader = try await GiftReader(of: statement.organization, in: self, details: .returns)
        let gifts =
            try await donor == nil ? reader.gifts(withIDs: statement.lines.map(\.gift)) : reader.all(filter).collect()
        let lines = Dictionary(gifts.filter { !$0.isVoid }.map { ($0.id, ReceiptLine($0)) }) { first, _ in first }
        return statement.lines.allSatisfy { lines[$0.gift]?.agrees(with: $0) == true }
    }
}

extension RegisterTarget {
    /// Makes the target of a statement, which also supersedes the statements of the records that were merged into its
    /// donor.
    init(_ statement: Receipt, of donor: Donor, year: Int) {
        self.init(statement)
        keys += donor.records.filter { $0.id != donor.id }.map {
            ReceiptKeys.statements(ofDonor: $0.id.rawValue, of: statement.organization).appending(UInt64(year))
        }
    }
}
