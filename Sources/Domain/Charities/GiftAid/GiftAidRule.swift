import DomainCore
import KVStore

/// Replays each organization's claims: none is missing, each adds up, nothing is claimed or repaid twice, and every
/// line has its declaration.
struct GiftAidRule: VerificationRule {
    private static let name = "gift-aid"

    private var previous: GiftAidClaim?
    private var balances: [UInt64: Int64] = [:]

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        guard item.table == .giftAidSchedules else { return nil }
        let schedule = try item.record(GiftAidSchedule.self)
        let claim = schedule.claim
        let label = "claim \(claim.id) of \(claim.organization)"
        if previous?.organization != claim.organization {
            previous = nil
            balances = [:]
        }
        if claim.id.rawValue &- 1 != previous?.id.rawValue ?? 0 { report.breach(Self.name, "\(label) follows a gap") }
        previous = claim
        if claim.amount != schedule.gifts.total || claim.adjusted != schedule.adjustments.total {
            report.breach(Self.name, "\(label) is not the sum of its lines")
        }
        for line in schedule.effectiveLines {
            let before = balances.updateValue(line.balance, forKey: line.gift) ?? 0
            if line.balance < 0 || line.balance &- before != (line.reason == nil ? line.amount : 0 &- line.amount) {
                report.breach(Self.name, "\(label) disagrees with the earlier claims of gift \(line.gift)")
            }
        }
        return Set(schedule.gifts.map(\.declaration)).sorted().map { id in
            Expectation(Self.name, GiftAidKeys.declaration(id, of: claim.organization), "declaration \(id) of \(label)")
            {
                (_: GiftAidDeclaration) in true
            }
        }
    }
}
