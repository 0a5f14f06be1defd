public import DomainCore
public import KVStore

/// Read-only accounting views of the ledger. They check no permission.
public struct LedgerBooks: Sendable {
    private static let pageEntries = 1_000
    /// The maximum number of store entries scanned for one page.
    private static let maxScannedEntries = 50_000

    private let database: Database

    public init(_ services: Services) { database = services.database }

    /// The balance of a platform account, summed over all homes.
    public struct Balance: Hashable, Sendable {
        public let account: LedgerAccount.Platform
        /// The available balance. Negative for assets and expenses.
        public var money: Money
        /// The amount reserved by pending transfers.
        public var held: Int64
    }

    /// Returns the balances of the platform accounts, sorted by account and currency.
    ///
    /// - Parameter timestamp: The time to read at, or nil for now.
    public func balances(at timestamp: Timestamp? = nil) async throws -> (at: Timestamp, balances: [Balance]) {
        let snapshot = try await database.snapshot(at: timestamp)
        var found: [LedgerAccount.Platform: [Currency: Balance]] = [:]
        func change(_ account: LedgerAccount, _ currency: Currency, _ body: (inout Balance) -> Void) {
            guard case .platform(let kind, _) = account else { return }
            body(&found[kind, default: [:]][currency, default: Balance(account: kind, money: .zero(currency), held: 0)])
        }
        let homes = try await snapshot.homesInUse()
        for item in try await entries(.balances, at: homes, snapshot) {
            var reader = try KeyReader(item.key)
            let account = try LedgerKeys.account(&reader)
            guard case .counter(let value) = item.entry.content, let currency = Currency(try reader.text()) else {
                throw TransactionError.unreadable("a balance has an invalid value or currency")
            }
            change(account, currency) { $0.money = Money($0.money.amount + value, currency) }
        }
        for item in try await entries(.holds, at: homes, snapshot) {
            var reader = try KeyReader(item.key)
            let account = try LedgerKeys.account(&reader)
            let hold = try Stored<LedgerEntry>(item.entry, at: item.key).record
            if hold.money.amount < 0 { change(account, hold.money.currency) { $0.held -= hold.money.amount } }
        }
        let balances = found.sorted { $0.key.rawValue < $1.key.rawValue }.flatMap { _, currencies in
            currencies.sorted { $0.key < $1.key }.map(\.value)
        }
        return (snapshot.timestamp, balances)
    }

    /// Returns the rows of a table that belong to the platform accounts of the homes.
    private func entries(_ table: Table, at homes: [Home], _ snapshot: Snapshot) async throws -> [EntryPage.Entry] {
        let first = LedgerAccount.Platform.allCases.map(\.rawValue).min() ?? 0
        var ranges = homes.map { DomainKey(table, in: $0.firstBucket).range(after: [first]) }
        var found: [EntryPage.Entry] = []
        while !ranges.isEmpty {
            let pages = try await snapshot.scan(ranges, limit: Self.pageEntries)
            found += pages.flatMap(\.entries)
            ranges = zip(ranges, pages).compactMap { range, page in page.next.map { KeyRange($0, range.upper) } }
        }
        return found
    }

    /// Lists all transfers in no particular order. A page may be short or empty and still have a next page.
    ///
    /// - Parameter timestamp: The time to read at. Pass the same value for all pages.
    public func transfers(
        _ page: PageRequest,
        at timestamp: Timestamp? = nil
    ) async throws(TransactionError) -> Page<Stored<Transfer>> {
        let snapshot = try await database.snapshot(at: timestamp)
        let everything = DomainKey.everything
        // A cursor is a key without its first byte, so an untrusted cursor cannot escape the domain's key space.
        var range = KeyRange([DomainKey.space] + (page.after ?? []), everything.upper)
        var items: [Stored<Transfer>] = []
        var places: [[UInt8]] = []
        var scanned = 0
        while scanned < Self.maxScannedEntries {
            let found = try await snapshot.scan(range, limit: Self.pageEntries)
            scanned += Self.pageEntries
            for item in found.entries where item.key.count > 3 && item.key[3] == Table.transfers.rawValue {
                items.append(try Stored(item.entry, at: item.key))
                places.append(Array(item.key.dropFirst()) + [0])
                if items.count == page.limit { return Page(items: items, places: places, next: places.last) }
            }
            // One organization's bucket can have millions of rows of other tables.
            guard let next = found.next.flatMap(Table.transfers.firstPossibleKey) else {
                return Page(items: items, places: places, next: nil)
            }
            range = KeyRange(next, range.upper)
        }
        return Page(items: items, places: places, next: Array(range.lower.dropFirst()))
    }
}
