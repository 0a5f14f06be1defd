import DomainCore
import DomainDonors

/// Adds up the rows before a statement's period that a run has read and not selected.
struct EarlierRows: Sendable {
    /// `movements` has only the asset `online`.
    private(set) var sums: [BookEntry.Asset: DonorSums] = [:]

    private let start: Instant
    private let time: Int
    private let amount: Int
    private let asset: Int?

    /// Fails unless the period has a start, and the query reads times and amounts.
    init?(of plan: QueryPlan, before start: Instant?) {
        guard let start, let time = plan.fields.firstIndex(of: .at),
            let amount = plan.fields.firstIndex(of: plan.table == .books ? .net : .amount)
        else { return nil }
        self.start = start
        self.time = time
        self.amount = amount
        asset = plan.fields.firstIndex(of: .asset)
    }

    mutating func add(_ row: [QueryValue]) {
        guard case .time(let at) = row[time], at < start, case .money(let money) = row[amount],
            let asset = asset.map({ BookEntry.Asset(row[$0]) }) ?? .online
        else { return }
        sums[asset, default: DonorSums()].add(money)
    }
}

extension BookEntry.Asset {
    init?(_ value: QueryValue) {
        guard case .text(let name) = value else { return nil }
        self.init(rawValue: name)
    }
}
