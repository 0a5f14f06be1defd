import DomainCore
import KVStore

/// Lists a seller's orders by the times at which their chargebacks have changed.
///
/// The list is not a ``TableIndex``, because only an order's history has these times, and only the order has the seller.
enum OrderChargebacks {
    static let backfill = Backfill("order-chargebacks", since: 9)

    static let declaration = TableDeclaration(
        .orderChargebacks,
        "order-chargebacks",
        key: "organization │ time │ order",
        value: .bytes("1"),
        personalData: .none,
        references: { OrderKeys.order(try order(listedIn: $0)) }
    )

    /// History entries never change, so the scan need not check their versions.
    static let scan = BackfillScan(backfill, over: OrderHistoryEntry.declaration) { rows, snapshot, database in
        for row in try rows.map({ try ScannedEntry($0) }) {
            let change = try row.record(OrderHistoryEntry.self)
            guard change.event == .disputeChanged, let order = try await snapshot.order(OrderID(row.number(at: 0)))
            else { continue }
            _ = try await database.transact { try await $0.listChargeback(of: order.record, at: change.at) }
        }
    }

    static func list(at time: Instant, of seller: OrganizationID) -> DomainKey {
        Table.orderChargebacks.rows(ownedBy: seller).appending(time.milliseconds)
    }

    static func order(listedIn row: ScannedEntry) throws -> OrderID { OrderID(try row.number(at: 16)) }
}

extension Transaction {
    /// Call this in the transaction that adds `disputeChanged` to the order's history.
    func listChargeback(of order: Order, at time: Instant) async throws(TransactionError) {
        guard try await maintains(OrderChargebacks.backfill) else { return }
        put([1], at: OrderChargebacks.list(at: time, of: order.organization).appending(order.id).bytes)
    }
}

/// Checks that ``OrderChargebacks`` lists only what the orders' histories show, and all of it once it is built.
struct OrderChargebackRule: GlobalVerificationRule {
    private struct Change: Hashable {
        let order: OrderID
        let milliseconds: UInt64
    }

    private static let rule = "order-chargeback"

    private var recorded: Set<Change> = []
    private var listed: Set<Change> = []
    private var isBuilt = false

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        switch item.table {
        case .orderHistory:
            let entry = try item.record(OrderHistoryEntry.self)
            guard entry.event == .disputeChanged else { break }
            recorded.insert(Change(order: OrderID(try item.number(at: 0)), milliseconds: entry.at.milliseconds))
        case .orderChargebacks:
            listed.insert(try Change(order: OrderChargebacks.order(listedIn: item), milliseconds: item.number(at: 8)))
        case .backfillStates:
            guard item.keyBytes == OrderChargebacks.backfill.stateKey.bytes else { break }
            isBuilt = try OrderChargebacks.backfill.state(from: item.entry) == .readable
        default: return nil
        }
        return []
    }

    mutating func merge(_ later: Self, _ report: inout VerificationReport) {
        recorded.formUnion(later.recorded)
        listed.formUnion(later.listed)
        isBuilt = isBuilt || later.isBuilt
    }

    func conclude(_ report: inout VerificationReport) {
        for order in listed.subtracting(recorded).map(\.order).sorted() {
            report.breach(Self.rule, "a chargeback of order \(order) is listed that its history does not have")
        }
        for order in recorded.subtracting(listed).map(\.order).sorted() where isBuilt {
            report.breach(Self.rule, "a chargeback of order \(order) is not listed")
        }
    }
}
