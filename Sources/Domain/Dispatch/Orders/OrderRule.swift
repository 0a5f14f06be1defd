import DomainCore
import KVStore

/// Verifies the invariants of orders:
///
/// - An order's history has no gaps, each status in it follows from the one before, and the last is the order's.
/// - An order that has ended has an outcome. A closed or cancelled one is released, and a closed one is invoiced or
///   waived.
/// - No associate has two orders that are not released. An order is *released* once its associate may take other work.
struct OrderRule: GlobalVerificationRule {
    private static let rule = "order"

    private var unreleased: [UserID: OrderID] = [:]
    private var previous: (id: OrderID, entry: OrderHistoryEntry)?
    private var count = 0

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        var key = item.key
        switch key.table {
        case .orders:
            let order: Order = try item.record()
            count += 1
            for fault in faults(of: order) { report.breach(Self.rule, "order \(order.id) \(fault)") }
            return expectations(of: order)
        case .orderHistory:
            let id = OrderID(try key.number())
            let entry = try item.record(OrderHistoryEntry.self)
            try item.require(OrderKeys.history(of: id).appending(entry.sequence))
            check(entry, of: id, &report)
        default: return nil
        }
        return []
    }

    func finish(_ report: inout VerificationReport) { report.counts.additional["orders"] = count }

    mutating func merge(_ later: Self, _ report: inout VerificationReport) {
        for (associate, order) in later.unreleased.sorted(by: { $0.key < $1.key }) {
            guard let other = unreleased[associate] else { continue }
            report.breach(Self.rule, "order \(order) and order \(other) both hold associate \(associate)")
        }
        unreleased.merge(later.unreleased) { _, last in last }
    }

    func conclude(_ report: inout VerificationReport) {}

    private mutating func faults(of order: Order) -> [String] {
        var faults: [String] = []
        let hasEnded = !order.needsCode && order.status != .started
        if hasEnded != (order.endedAt != nil) || hasEnded != (order.outcome != nil) {
            faults.append("has an end or an outcome that does not fit the status \(order.status.name)")
        }
        if order.releasedAt == nil {
            if order.status.isFinal || order.isFeeDue { faults.append("is over and not released") }
            if let other = unreleased.updateValue(order.id, forKey: order.associate) {
                faults.append("and order \(other) both hold associate \(order.associate)")
            }
        } else if !hasEnded {
            faults.append("is released and has not ended")
        }
        if order.status == .closed, (order.billing.invoice == nil) != (order.billing.payment?.status == .waived) {
            faults.append("is closed, and not either invoiced or waived")
        }
        return faults
    }

    private func expectations(of order: Order) -> [Expectation] {
        let history = OrderKeys.history(of: order.id)
        let label = "the last history entry of order \(order.id)"
        let last = Expectation(Self.rule, history.appending(order.revision), label) { (entry: OrderHistoryEntry) in
            entry.status == order.status
        }
        let next = Expectation(Self.rule, nothingAt: history.appending(order.revision + 1), "an entry after \(label)")
        return [last, next]
    }

    private mutating func check(_ entry: OrderHistoryEntry, of id: OrderID, _ report: inout VerificationReport) {
        defer { previous = (id, entry) }
        let isValid =
            if let before = previous?.entry, previous?.id == id {
                entry.sequence == before.sequence + 1
                    && entry.status == Order.status(after: entry.event, from: before.status)
            } else {
                entry.sequence == 1 && entry.event == .accepted && entry.status == .accepted
            }
        guard !isValid else { return }
        report.breach(Self.rule, "history entry \(entry.sequence) of order \(id) does not follow from the last")
    }
}
