package import DomainCore
package import KVStore

/// Queries for gateway payouts. They check no permission, and omit payouts that are not itemized yet. An organization
/// gets the automatic payouts in which it has a share. It also gets every manual payout, whose content is unknown, with
/// an empty share.
extension Snapshot {
    package typealias SharedPayout = (payout: GatewayPayout, share: GatewayPayoutShare)

    /// Returns a page of payouts, newest first.
    package func gatewayPayouts(of organization: OrganizationID, _ page: PageRequest) async throws -> Page<SharedPayout>
    {
        let lists = [GatewayPayoutKeys.shares(of: organization), GatewayPayoutKeys.payouts(.manual)]
        let shares = try await entries(under: lists, page).map {
            try Stored<GatewayPayoutShare>($0.entry, at: $0.key).record
        }
        let payouts: [Stored<GatewayPayout>] = try await records(
            at: shares.items.map { GatewayPayoutKeys.payout($0.payout) }
        )
        let kept = payouts.indices.filter { payouts[$0].record.state != .pending }
        return Page(
            items: kept.map { (payouts[$0].record, shares.items[$0]) },
            places: kept.map { shares.places[$0] },
            next: shares.next
        )
    }

    package func gatewayPayout(_ id: String, of organization: OrganizationID) async throws -> SharedPayout? {
        guard id.utf8.count <= 255, !id.utf8.contains(0),
            let payout = try await record(GatewayPayout.self, at: GatewayPayoutKeys.payout(id))?.record,
            payout.state != .pending
        else { return nil }
        if payout.state == .manual { return (payout, GatewayPayoutShare(of: id)) }
        let key = GatewayPayoutKeys.entry(payout, in: GatewayPayoutKeys.shares(of: organization))
        return try await record(GatewayPayoutShare.self, at: key).map { (payout, $0.record) }
    }

    /// Returns a page of an organization's lines, oldest first.
    package func lines(
        in payout: GatewayPayout,
        of organization: OrganizationID,
        _ page: PageRequest
    ) async throws -> Page<GatewayPayoutLine> {
        try await records(GatewayPayoutLine.self, under: GatewayPayoutKeys.lines(in: payout.id, of: organization), page)
            .map(\.record)
    }

    /// Returns the previous payout in the same currency that the bank has not returned.
    package func gatewayPayout(before payout: GatewayPayout) async throws -> GatewayPayout? {
        let lists = [GatewayPayoutKeys.payouts(.manual), GatewayPayoutKeys.payouts(.itemized)]
        let cursor = lists[0].place(of: GatewayPayoutKeys.entry(payout, in: lists[0]).bytes)
        return try await ListCursor(pageSize: 10, after: cursor) {
            try await page(GatewayPayout.byState, under: lists, $0)
        }
        .first { $0.record.money.currency == payout.money.currency && !$0.record.isReturned }?.record
    }

    /// Returns the gateway's id of the payout that a settlement transfer books.
    package func gatewayPayoutID(bookedBy transfer: TransferID) async throws -> String? {
        try await record(GatewayPayoutShare.self, at: GatewayPayoutKeys.transfer(transfer.rawValue))?.record.payout
    }
}
