import DomainCore
import DomainDonors
import KVStore

/// The time from which gifts get serial numbers. The receipt of an earlier gift may have been printed with the gift's
/// id.
///
/// The time is that of the commit that completed the migration `donor-records`, so all nodes agree on it. Rewriting
/// that migration's state would change the numbers of receipts that are issued on demand.
struct SeriesStart {
    static let key = Backfill.donorRecords.stateKey

    private let time: Instant?

    init(_ snapshot: Snapshot) async throws {
        let entry = try await snapshot.get(Self.key.bytes)
        time = try Backfill.donorRecords.state(from: entry) == .readable ? entry?.version.instant : nil
    }

    /// Returns whether the series started after a gift was made, or has not started yet.
    func follows(_ gift: Instant) -> Bool { time.map { gift < $0 } ?? true }
}
