import DomainCore
import DomainDonations
import DomainDonors
import DomainPayments
import KVStore

/// Recognizes the rows of a Stripe export that are charges of this site. Those are in the books already, so the import
/// leaves them out. Only a planned import makes this check, and a charge without a `pi_` id is recognized only once the
/// gateway's reconciliation has seen it.
///
/// It does not say which gift a charge is. The row has the payer's name, so that would reveal an anonymous donor.
struct OwnCharges {
    private static let prefixes = ["pi_", "ch_", "py_", "txn_"]

    private let organization: OrganizationID
    /// The intents of the organization's card gifts, on the days that have been read.
    private var intents: Set<String> = []
    private var days: Set<Int> = []

    init(of organization: OrganizationID) { self.organization = organization }

    /// Returns the line numbers of the rows that have the id of such a charge in any cell.
    mutating func lines(among rows: [ImportAnalysis.ReadRow], _ snapshot: Snapshot) async throws -> Set<Int> {
        let ids: [(line: Int, day: Int, id: String)] = rows.flatMap { row, reading in
            guard let day = reading.payment?.entry.date.daysSince1970 else { return [(Int, Int, String)]() }
            return (row.cells ?? []).filter(Self.isStripeID).map { (row.line, day, $0) }
        }
        if ids.isEmpty { return [] }
        let reconciled = try await snapshot.reconciledCharges(among: ids.map(\.id))
        var lines = Set(ids.filter { reconciled.contains($0.id) }.map(\.line))
        // Reconciliation sees a charge only hours later, so look up the remaining intents in the gifts.
        let open = ids.filter { !lines.contains($0.line) && $0.id.hasPrefix("pi_") }
        try await read(Set(open.flatMap { $0.day - 1...$0.day + 1 }).subtracting(days).sorted(), snapshot)
        lines.formUnion(open.filter { intents.contains($0.id) }.map(\.line))
        return lines
    }

    private static func isStripeID(_ cell: String) -> Bool {
        cell.utf8.count <= 100 && prefixes.contains { cell.utf8.starts(with: $0.utf8) }
            && cell.utf8.allSatisfy { (0x21...0x7E).contains($0) }
    }

    /// Reads one period rather than each day, because finding its end takes many requests.
    private mutating func read(_ unread: [Int], _ snapshot: Snapshot) async throws {
        guard let first = unread.first, let last = unread.last else { return }
        days.formUnion(first...last)
        var filter = ReceivedGiftFilter()
        filter.from = CalendarDate(daysSince1970: max(0, first))
        filter.to = CalendarDate(daysSince1970: last)
        filter.source = .online
        var pages = try await GiftReader(of: organization, in: snapshot, details: []).all(filter)
        while let page = try await pages.nextPage() {
            let cards = page.items.compactMap(\.online).compactMap { gift in
                gift.payment.map { (id: $0, payer: gift.donor) }
            }
            intents.formUnion(try await snapshot.payments(cards).compactMap(\.record.intent))
        }
    }
}
