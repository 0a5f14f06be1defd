import Domain
import KVStore

/// The posted movements of one of an event's accounts and of the payer's wallet, in cents. They are summed from the
/// ledger's entries, and not read from the counters and records that pages use.
struct BookedMoney {
    private(set) var paid: Int64 = 0
    private(set) var refunded: Int64 = 0
    private(set) var chargedBack: Int64 = 0
    let wallet: [LedgerEntry]

    init(of account: LedgerAccount, in homes: [Home], payer: UserID, _ snapshot: Snapshot) async throws {
        wallet = try await Self.entries(of: .wallet(payer), in: [], snapshot)
        for entry in try await Self.entries(of: account, in: homes, snapshot) {
            switch entry.kind {
            case .refund: refunded -= entry.money.amount
            case .dispute, .disputeWon: chargedBack -= entry.money.amount
            default: paid += entry.money.amount
            }
        }
    }

    private static func entries(
        of account: LedgerAccount,
        in homes: [Home],
        _ snapshot: Snapshot
    ) async throws -> [LedgerEntry] {
        var lists = [LedgerKeys.entries(of: account)]
        if case .cause = account { lists = homes.map { LedgerKeys.entries(of: account, in: $0) } }
        return try await snapshot.entries(under: lists, PageRequest()).items.map { try Posting($0).entry }
    }

    var returned: Int64 { refunded + chargedBack }
    var kept: Int64 { paid - returned }
    var toWallet: Int64 { wallet.filter { $0.kind == .refund }.reduce(0) { $0 + $1.money.amount } }
    var toCard: Int64 { refunded - toWallet }

    /// The refunds that came back from the gateway, because the card could not take them.
    var owed: Int64 {
        wallet.filter { $0.kind == .refund && $0.counterpart.event == nil }.reduce(0) { $0 + $1.money.amount }
    }

    /// Every amount that a statement about the payment may contain.
    var all: [Int64] { [paid, kept, refunded, chargedBack] }

    var walletChanges: [Int64] { wallet.map { $0.money.amount } }
}
