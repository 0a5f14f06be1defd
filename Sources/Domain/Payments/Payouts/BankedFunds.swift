import DomainAccounts
package import DomainCore
package import DomainEvents
package import KVStore

extension Table {
    static let bankedFunds = Table.extended(206)
}

/// The part of an event's balance that reached its charity's bank without a payout, and is therefore never payable.
///
/// On the site of one charity, the gateway pays that charity directly. The balances stay in the ledger, so that refunds
/// can draw on them. They are recorded here when the site stops belonging to that charity.
///
/// Booking those balances as payouts would add transfers that no bank statement shows.
struct BankedFunds: Record, Hashable {
    private(set) var amounts: [Fund: Int64] = [:]
    var unknownFields = UnknownFields()

    static let table = TableDeclaration(
        .bankedFunds,
        "banked-funds",
        key: "event",
        value: .record(BankedFunds.self),
        personalData: .none,
        references: { row in
            var key = row.key
            return EventKeys.event(EventID(try key.number()))
        }
    )

    static func key(_ event: EventID) -> DomainKey { Table.bankedFunds.rows(ownedBy: event) }

    /// Takes each fund's surplus, not its balance. The gateway has already deducted one fund's deficit, such as the
    /// fees of refunded tickets, from the other fund.
    init(_ balance: EventBalance) {
        for fund in Fund.allCases where balance.surplus(of: fund) > 0 { amounts[fund] = balance.surplus(of: fund) }
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        amounts[.gifts] = try reader.signed(ifPresent: 1)
        amounts[.sales] = try reader.signed(ifPresent: 2)
        guard amounts.values.allSatisfy({ $0 > 0 }) else { throw RecordError("a banked amount is not positive") }
    }

    func write(to writer: inout RecordWriter) {
        writer.signed(1, amounts[.gifts])
        writer.signed(2, amounts[.sales])
    }
}

extension Snapshot {
    func bankedFunds(of event: EventID) async throws(TransactionError) -> [Fund: Int64] {
        try await record(BankedFunds.self, at: BankedFunds.key(event))?.record.amounts ?? [:]
    }

    /// Returns whether the site holds money for an event, apart from its open payouts.
    package func holdsMoney(for event: Event) async throws(TransactionError) -> Bool {
        var balance = try await EventBalance(event.id, event.currency, in: self)
        balance.banked = try await bankedFunds(of: event.id)
        return Fund.allCases.contains { balance.surplus(of: $0) > 0 }
    }
}

extension Services {
    /// Records all the money of the site's charity as banked, just before the site stops belonging to that charity.
    /// Money that arrives later is still at the gateway.
    ///
    /// - Throws: `payouts-open`, because paying or cancelling an open payout would release banked money.
    package func bankFunds(of charity: OrganizationID) async throws {
        let snapshot = try await database.snapshot()
        var changes: [(event: EventID, funds: BankedFunds)] = []
        for event in try await snapshot.events(of: charity).map(\.record) {
            let payouts = try await snapshot.allRecords(Payout.self, under: PayoutKeys.payouts(of: event.id))
            guard !payouts.contains(where: \.record.status.isOpen) else {
                let detail = "“\(event.details.name)” has an open payout. Mark it as paid or reject it first."
                throw DomainError(.conflict, "payouts-open", detail)
            }
            let funds = BankedFunds(try await EventBalance(event.id, event.currency, in: snapshot))
            if try await funds.amounts != snapshot.bankedFunds(of: event.id) { changes.append((event.id, funds)) }
        }
        let batchSize = 50
        for start in stride(from: 0, to: changes.count, by: batchSize) {
            let batch = changes[start...].prefix(batchSize)
            _ = try await database.transact { txn in
                guard try await txn.siteCharity() == charity else { throw DomainError.stale }
                for change in batch { txn.put(change.funds, at: BankedFunds.key(change.event)) }
            }
        }
    }
}
