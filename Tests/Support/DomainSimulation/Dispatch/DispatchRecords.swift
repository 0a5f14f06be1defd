import Domain
import DomainHarness
import KVStore

/// The stored state of dispatch in one snapshot. It comes from a scan, so no list or index can hide a record.
struct DispatchRecords: Sendable {
    var now: Instant
    var services: [Stored<DispatchService>] = []
    var associates: [Associate] = []
    var requests: [DispatchRequest] = []
    /// An offer's version is the commit that ended it, unless it is open.
    var offers: [Stored<DispatchOffer>] = []
    var orders: [Order] = []
    var feedback: [OrderFeedback] = []
    var promos: [DispatchPromo] = []
    var invoices: [Invoice] = []
    var transfers: [Transfer] = []
    var payments: [Payment] = []
    var refunds: [Refund] = []
    var deadJobs = 0
    private var histories: [UInt64: [OrderHistoryEntry]] = [:]

    @Sendable static func read(_ node: PaymentNode) async throws -> Self {
        let snapshot = try await node.database.snapshot()
        var records = Self(now: snapshot.timestamp.instant)
        var range = DomainKey.everything
        while true {
            let page = try await snapshot.scan(range, limit: 1_000)
            for item in page.entries { try records.add(item) }
            guard let next = page.next else { return records }
            range = KeyRange(next, range.upper)
        }
    }

    private init(now: Instant) { self.now = now }

    /// The numbers of tables are part of the stored format, so they never change.
    private mutating func add(_ item: EntryPage.Entry) throws {
        func stored<R: Record>() throws -> Stored<R> { try Stored(item.entry, at: item.key) }
        func record<R: Record>() throws -> R { try stored().record }
        var key = try KeyReader(item.key)
        switch key.table {
        case Table(0xD4): services.append(try stored())
        case Table(0xD7): associates.append(try record())
        case Table(0xD9): requests.append(try record())
        case Table(0xDA): offers.append(try stored())
        case .orders: orders.append(try record())
        case Table(0xDD): histories[try key.number(), default: []].append(try record())
        case Table(0xE0): feedback.append(try record())
        case Table(0xE5): promos.append(try record())
        case Table(0xE7): invoices.append(try record())
        case .transfers: transfers.append(try record())
        case .payments: payments.append(try record())
        case .refunds: refunds.append(try record())
        case .deadJobs: deadJobs += 1
        default: break
        }
    }

    func request(_ id: DispatchRequestID) -> DispatchRequest? { requests.first { $0.id == id } }
    func offer(_ id: DispatchOfferID) -> DispatchOffer? { offers.first { $0.record.id == id }?.record }
    func order(_ id: OrderID) -> Order? { orders.first { $0.id == id } }
    func history(of id: OrderID) -> [OrderHistoryEntry] { histories[id.rawValue] ?? [] }

    /// Whether an order comes from a manager's assignment.
    func isByHand(_ order: Order) -> Bool { !offers.contains { $0.record.order == order.id } }

    /// An associate's offers, or a request's, in the order in which they ended.
    func offers(where isWanted: (DispatchOffer) -> Bool) -> [DispatchOffer] {
        offers.filter { isWanted($0.record) }.sorted { $0.version < $1.version }.map(\.record)
    }

    /// The ratings that requesters have given to an associate.
    func ratings(of associate: UserID) -> [Int] {
        feedback.filter { $0.role == .requester && order($0.order)?.associate == associate }.compactMap(\.rating)
    }
}

extension Sequence<Transfer> {
    /// The amount by which the posted transfers have credited the selected accounts.
    func net(_ isSelected: (LedgerAccount) -> Bool) -> Int64 {
        filter { $0.state == .posted }.reduce(0) { sum, transfer in
            let sign: Int64 = (isSelected(transfer.credit) ? 1 : 0) - (isSelected(transfer.debit) ? 1 : 0)
            return sum + sign * transfer.money.amount
        }
    }

    func net(_ platform: LedgerAccount.Platform) -> Int64 {
        net { if case .platform(platform, _) = $0 { true } else { false } }
    }
}
