public import DomainCore

/// A ledger account. It has a separate balance for each currency. A balance is the account's credits minus its debits,
/// so that of an asset or an expense is normally negative.
///
/// Users and events have their own accounts. A platform account would be a hot spot, so each is sharded into 64
/// accounts, one per ``Home``, and its balance is their sum. A split home adds a shard for each slice in use. The
/// caller that creates a transfer chooses the shard.
public enum LedgerAccount: Hashable, Sendable {
    /// A user's spendable funds. A liability, below zero only if the user has a debt.
    case wallet(UserID)
    /// Donations to an event. A liability.
    case cause(EventID)
    /// An event's sales revenue. A liability.
    case eventSales(EventID)
    /// An associate's earnings, or their debt for cash they collected. A liability.
    case associate(UserID)
    /// One shard of a platform account.
    case platform(Platform, Home)

    /// The platform's own accounts.
    public enum Platform: UInt8, Hashable, Sendable, CaseIterable {
        /// Taxes owed. A liability.
        case tax = 0x40
        /// Funds whose owner is not yet known. A liability.
        case suspense = 0x41
        /// Funds that gateways have collected but not yet paid out. An asset.
        case gatewayClearing = 0x42
        /// Money at the platform's bank. An asset.
        case bank = 0x43
        /// The platform's earnings. Income.
        case commission = 0x44
        /// Gateway fees. An expense.
        case gatewayFees = 0x45
        /// The cost of discounts. An expense.
        case promo = 0x46
        /// The cost of lost disputes and of debts that are written off. An expense.
        case disputeLoss = 0x47

        /// The name used in the journal, such as `gateway-clearing`.
        public var name: String {
            switch self {
            case .tax: "tax"
            case .suspense: "suspense"
            case .gatewayClearing: "gateway-clearing"
            case .bank: "bank"
            case .commission: "commission"
            case .gatewayFees: "gateway-fees"
            case .promo: "promo"
            case .disputeLoss: "dispute-loss"
            }
        }
    }

    /// The event that owns the account, if any.
    public var event: EventID? {
        switch self {
        case .cause(let event), .eventSales(let event): event
        case .wallet, .associate, .platform: nil
        }
    }

    /// The minimum balance after a transfer that may not overdraw: zero for wallets and event accounts. The other
    /// accounts may go negative, as long as the value can be negated.
    var floor: Int64 {
        switch self {
        case .wallet, .cause, .eventSales: 0
        case .associate, .platform: -Int64.max
        }
    }

    /// The minimum balance after a transfer that may overdraw. A sum of an event's counters still fits in an Int64.
    static let overdraftFloor = -(Int64.max / Int64(2 * Home.count))

    /// The bucket that holds the account's records.
    package var bucket: Bucket {
        switch self {
        case .wallet(let user), .associate(let user): Bucket(of: user)
        case .cause(let event), .eventSales(let event): Bucket(of: event)
        case .platform(_, let home): home.firstBucket
        }
    }

    /// The maximum balance of a cause in one home, or nil for other accounts. The sum of 64 homes fits in an Int64.
    /// Slices of a split home can add more, so readers clamp the sum.
    var ceiling: Int64? {
        if case .cause = self { Int64.max / Int64(Home.count) } else { nil }
    }

    /// Returns the bucket of the account's rows in a home. Only causes have rows in several homes; see ``CauseHomes``.
    package func bucket(in home: Home?) -> Bucket {
        if case .cause = self, let home { bucket.moved(to: home) } else { bucket }
    }

    /// The stored form: the kind, and the owner's id or the home.
    package var parts: (kind: UInt8, owner: UInt64) {
        switch self {
        case .wallet(let user): (1, user.rawValue)
        case .cause(let event): (2, event.rawValue)
        case .eventSales(let event): (3, event.rawValue)
        case .associate(let user): (4, user.rawValue)
        case .platform(let account, let home): (account.rawValue, home.code)
        }
    }

    /// Decodes an account from its stored form. Returns nil if it is invalid.
    init?(kind: UInt8, owner: UInt64) {
        switch kind {
        case 1: if let id = UserID(checking: owner) { self = .wallet(id) } else { return nil }
        case 2: if let id = EventID(checking: owner) { self = .cause(id) } else { return nil }
        case 3: if let id = EventID(checking: owner) { self = .eventSales(id) } else { return nil }
        case 4: if let id = UserID(checking: owner) { self = .associate(id) } else { return nil }
        default:
            guard let account = Platform(rawValue: kind), let home = Home(code: owner) else { return nil }
            self = .platform(account, home)
        }
    }
}

extension LedgerAccount: CustomStringConvertible {
    /// `wallet:17`, `gateway-clearing/5`.
    public var description: String {
        switch self {
        case .wallet(let user): "wallet:\(user)"
        case .cause(let event): "cause:\(event)"
        case .eventSales(let event): "event-sales:\(event)"
        case .associate(let user): "associate:\(user)"
        case .platform(let account, let home): "\(account.name)/\(home.code)"
        }
    }
}
