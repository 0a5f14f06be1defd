import DomainCore
import DomainLedger
import KVStore

/// Checks that each seller's tax is the sum of its movements, and that the movements of each part add up to the ledger's
/// transfers.
struct OrderMovementRule: GlobalVerificationRule {
    private static let rule = "order-movements"

    /// For each part and currency, the sum of the transfers minus the sum of the movements.
    private var differences: [String: Int128] = [:]
    /// For each seller, month and currency, the sum of the movements minus the counter.
    private var tax: [String: Int128] = [:]

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        switch item.table {
        case .transfers:
            if let movement = OrderMovement(try item.record(), at: item.version.instant) { add(movement, sign: 1) }
        case .orderMovements:
            let movement: OrderMovement = try item.record()
            if movement.part != .fee { add(movement, sign: -1) }
            if let collected = CollectedTax(movement) { add(collected, sign: 1) }
        case .collectedTax: add(try CollectedTax(item), sign: -1)
        default: return nil
        }
        return []
    }

    private mutating func add(_ movement: OrderMovement, sign: Int128) {
        differences["\(movement.part) in \(movement.money.currency)", default: 0] +=
            sign * Int128(movement.money.amount)
    }

    private mutating func add(_ collected: CollectedTax, sign: Int128) {
        let name = "seller \(collected.seller) from \(collected.month) in \(collected.money.currency)"
        tax[name, default: 0] += sign * Int128(collected.money.amount)
    }

    mutating func merge(_ later: Self, _ report: inout VerificationReport) {
        differences.merge(later.differences, uniquingKeysWith: +)
        tax.merge(later.tax, uniquingKeysWith: +)
    }

    func conclude(_ report: inout VerificationReport) {
        for name in tax.filter({ $0.value != 0 }).keys.sorted() {
            report.breach(Self.rule, "the tax of \(name) is not the sum of its movements")
        }
        for name in differences.filter({ $0.value != 0 }).keys.sorted() {
            report.breach(Self.rule, "the movements of \(name) differ from the transfers")
        }
    }
}
