package import DomainCore
import KVStore

extension Table {
    static let gatewayPayouts = Table.extended(155)
    static let gatewayPayoutStates = Table.extended(156)
    static let gatewayPayoutTransfers = Table.extended(157)
    static let gatewayPayoutLines = Table.extended(158)
    static let gatewayPayoutShares = Table.extended(159)
}

/// The keys of the gateway's payouts to the platform's bank, which are unrelated to ``Payout``. There is about one a
/// day, so all share a bucket. Lines and shares are stored with their organization.
enum GatewayPayoutKeys {
    static func payout(_ id: String) -> DomainKey { DomainKey(.gatewayPayouts, in: Bucket(0)).appending(id) }

    static func payouts(_ state: GatewayPayout.State) -> DomainKey {
        DomainKey(.gatewayPayoutStates, in: Bucket(0)).appending(state.rawValue)
    }

    static func transfer(_ id: UInt64) -> DomainKey { DomainKey(.gatewayPayoutTransfers, in: Bucket(0)).appending(id) }

    static func shares(of organization: OrganizationID) -> DomainKey {
        Table.gatewayPayoutShares.rows(ownedBy: organization)
    }

    static func entry(_ payout: GatewayPayout, in list: DomainKey) -> DomainKey {
        list.appendingNewestFirst(payout.created.milliseconds).appending(payout.id)
    }

    static func lines(in payout: String, of organization: OrganizationID) -> DomainKey {
        Table.gatewayPayoutLines.rows(ownedBy: organization).appending(payout)
    }

    @Sendable static func payout(namedBy row: ScannedEntry) throws -> DomainKey {
        payout(try row.record(GatewayPayoutShare.self).payout)
    }
}

extension GatewayPayout: TableRecord {
    /// Each index entry is an empty share, so that the list of manual payouts can be merged with an organization's
    /// shares.
    static let byState = TableIndex<Self>(
        .gatewayPayoutStates,
        "gateway-payout-states",
        key: "state │ newest first │ gateway's id",
        value: .record(GatewayPayoutShare.self),
        entries: { payout in
            let key = GatewayPayoutKeys.entry(payout, in: GatewayPayoutKeys.payouts(payout.state))
            return [IndexEntry(key, GatewayPayoutShare(of: payout.id))]
        },
        record: GatewayPayoutKeys.payout(namedBy:)
    )

    private static let byTransfer = TableIndex<Self>(
        .gatewayPayoutTransfers,
        "gateway-payout-transfers",
        key: "transfer",
        value: .record(GatewayPayoutShare.self),
        entries: { payout in
            payout.transfers.map { IndexEntry(GatewayPayoutKeys.transfer($0), GatewayPayoutShare(of: payout.id)) }
        },
        record: GatewayPayoutKeys.payout(namedBy:)
    )

    package static let table = RecordTable<Self>(
        TableDeclaration(
            .gatewayPayouts,
            "gateway-payouts",
            key: "gateway's id",
            value: .record(Self.self),
            personalData: .none
        ),
        indexes: [byState, byTransfer],
        key: { GatewayPayoutKeys.payout($0.id) }
    )

    static let lines = TableDeclaration(
        .gatewayPayoutLines,
        "gateway-payout-lines",
        key: "organization │ gateway's id │ oldest first",
        value: .record(GatewayPayoutLine.self),
        personalData: .none
    )

    static let shares = TableDeclaration(
        .gatewayPayoutShares,
        "gateway-payout-shares",
        key: "organization │ newest first │ gateway's id",
        value: .record(GatewayPayoutShare.self),
        personalData: .none,
        references: GatewayPayoutKeys.payout(namedBy:)
    )

    /// Records the payout or the return that an entry books. Idempotent.
    static func note(_ entry: BalanceEntry, in txn: Transaction) async throws {
        guard entry.kind == .payout, let id = entry.source, let settled = entry.settled,
            let transfer = entry.transfers.first?.rawValue
        else { return }
        let old = try await txn.record(Self.self, at: GatewayPayoutKeys.payout(id))?.record
        let money = Money(-settled.amount, settled.currency)
        var payout = old ?? GatewayPayout(id, money, created: entry.created)
        if payout.transfers.contains(transfer) { return }
        payout.transfers.append(transfer)
        // The migration can reach a return before it reaches the payout.
        if (entry.created, settled.amount) < (payout.created, 0) {
            payout.money = money
            payout.created = entry.created
        }
        try await txn.save(payout, replacing: old)
    }
}
