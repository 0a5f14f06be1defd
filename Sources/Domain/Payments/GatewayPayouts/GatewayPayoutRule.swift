import DomainCore

/// Checks that each organization's share of a payout is the sum of its lines, which precede it in the bucket.
struct GatewayPayoutRule: VerificationRule {
    private var sums: [DomainKey: GatewayPayoutShare] = [:]

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        var key = item.key
        switch item.table {
        case .gatewayPayoutLines:
            let organization = OrganizationID(try key.number())
            let payout = try key.text()
            let lines = GatewayPayoutKeys.lines(in: payout, of: organization)
            sums[lines, default: GatewayPayoutShare(of: payout)].add(try item.record())
        case .gatewayPayoutShares:
            let share: GatewayPayoutShare = try item.record()
            let sum =
                sums.removeValue(
                    forKey: GatewayPayoutKeys.lines(in: share.payout, of: OrganizationID(try key.number()))
                ) ?? GatewayPayoutShare(of: share.payout)
            guard (sum.gross, sum.fee, sum.count) == (share.gross, share.fee, share.count) else {
                throw RecordError("a share of payout \(share.payout) is not the sum of its lines")
            }
        default: return nil
        }
        return []
    }
}
