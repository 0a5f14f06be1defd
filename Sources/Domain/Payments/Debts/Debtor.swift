package import DomainCore
import KVStore

/// The owner of accounts that can go below zero.
package enum Debtor: Hashable, Sendable {
    /// A wallet. Each currency has its own debt.
    case user(UserID)
    /// An event. Its debt is the combined deficit of its two funds, so a surplus in one offsets the other.
    case event(EventID)
    /// An associate's earnings, from which the commission and tax of cash orders are taken.
    case associate(UserID)

    package var user: UserID? {
        switch self {
        case .user(let user), .associate(let user): user
        case .event: nil
        }
    }

    package var isAssociate: Bool { if case .associate = self { true } else { false } }
    package var event: EventID? { if case .event(let event) = self { event } else { nil } }
}

/// An amount that a user or an event owes the platform.
package struct Debt: Hashable, Sendable {
    package let debtor: Debtor
    /// A positive amount.
    package let money: Money
}

/// A debt with the name by which administrators know the debtor.
package struct NamedDebt: Hashable, Sendable {
    package let debt: Debt
    /// The user name or the event's name. Nil for an operator, who has no user record.
    package let name: String?
}

/// A debtor's accounts in one currency. Stored as a record, it says that they may have been overdrawn at some time.
///
/// Income repays a debt without a read, so it cannot remove the record. Readers must check the balance.
/// ``RefundLiabilities`` stores the same record in its own table, for accounts to which the platform owes money.
struct DebtAccount: Record, Hashable {
    let debtor: Debtor
    let currency: Currency
    var unknownFields = UnknownFields()

    init(_ debtor: Debtor, _ currency: Currency) {
        self.debtor = debtor
        self.currency = currency
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        let user: UserID? = try reader.id(ifPresent: 1)
        let owner: Debtor = if let user { .user(user) } else { .event(try reader.id(2)) }
        guard let currency = Currency(try reader.text(3)) else { throw RecordError("field 3 is not a currency") }
        self.currency = currency
        if let user, try reader.flag(ifPresent: 4) == true { debtor = .associate(user) } else { debtor = owner }
    }

    func write(to writer: inout RecordWriter) {
        switch debtor {
        case .user(let user), .associate(let user): writer.id(1, user)
        case .event(let event): writer.id(2, event)
        }
        writer.text(3, currency.code)
        writer.flag(4, debtor.isAssociate ? true : nil)
    }
}

/// The keys of the tables of debts. Debts are rare, so one bucket holds all rows.
enum DebtKeys {
    private static let bucket = Bucket(of: "debts")

    static let debtors = DomainKey(.debtors, in: bucket)
    static let walletDebtors = debtors.appending(byte: 1)
    static let eventDebtors = debtors.appending(byte: 2)
    static let settlements = DomainKey(.debtSettlements, in: bucket)

    static func debtor(_ account: DebtAccount) -> DomainKey { key(debtors, account) }

    static func settlement(_ id: TransferID) -> DomainKey { settlements.appendingNewestFirst(id) }

    static func writeOffs(of account: DebtAccount) -> DomainKey { key(DomainKey(.writeOffs, in: bucket), account) }

    private static func key(_ prefix: DomainKey, _ account: DebtAccount) -> DomainKey {
        switch account.debtor {
        case .user(let user): prefix.appending(byte: 1).appending(user).appending(account.currency.code)
        case .event(let event): prefix.appending(byte: 2).appending(event).appending(account.currency.code)
        case .associate(let user): prefix.appending(byte: 3).appending(user).appending(account.currency.code)
        }
    }
}
