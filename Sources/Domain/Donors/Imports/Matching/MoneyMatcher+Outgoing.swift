internal import DomainCore
internal import KVStore

extension MoneyMatcher {
    private static let maxGiftsOfDonor = 60

    /// Returns, for each line of outgoing money, the payee's gifts and sales that have such a refund or bounce.
    func recordedReturns(like lines: [LineFacts], _ snapshot: Snapshot) async throws -> [[MoneyReference]] {
        guard let firstDay = lines.map(\.day).min() else { return [] }
        let catalog = try await catalog(from: firstDay, snapshot)
        let organization = catalog.query.organization
        let donors = try await DonorFinder(of: organization, in: snapshot).donors(of: lines)
        let records = Set(donors.joined().flatMap(\.records).map(\.id)).sorted()
        let valid = records.map { DonorKeys.gifts(from: $0, of: organization) }
        let void = records.map { DonorKeys.rows(.voidGifts, of: organization).appending($0) }
        var ids = try await snapshot.firstKeys(under: valid, limit: Self.maxGiftsOfDonor).joined().map {
            try DonorKeys.listed($0).gift
        }
        for key in try await snapshot.firstKeys(under: void, limit: Self.maxGiftsOfDonor).joined() {
            ids.append(OfflineGiftID(key.suffix(8).reduce(0) { $0 << 8 | UInt64($1) }))
        }
        let found = try await snapshot.offlineGifts(withIDs: ids, of: organization).compactMap(\.self)
        let gifts = Dictionary(grouping: found, by: \.contact)
        return zip(lines, donors).map { line, donors in
            let own = donors.flatMap(\.records).flatMap { gifts[$0.id] ?? [] }
            return own.filter { line.isReturn(among: $0.payment.movements) }.map { MoneyReference($0.id) }
                + catalog.sales(returning: line, to: donors)
        }
    }
}

extension LineFacts {
    func isReturn(among movements: [OfflinePayment.Movement]) -> Bool {
        movements.contains { $0.amount == -entry.amount && abs($0.date.daysSince1970 - day) <= MoneyMatcher.maxDays }
    }
}
