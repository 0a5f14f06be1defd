import DomainCore
import DomainLedger
import KVStore

/// Follows wallet money that no card money backs to the events and associates that it has paid (the *payees*).
///
///     event with a shortfall ──overdraft──▶ wallet ──payment──▶ payee ──later refund──▶ wallet ──▶ …
///     card payment that was taken back ─────▲
///
/// The trace assumes that a wallet spends flagged money first, so real money backs whatever the wallet spends
/// afterwards. A flagged payee passes the flag to all its later refunds to wallets, regardless of their payer. It also
/// passes the flag to its earlier overdrafts, which the money may have repaid. Flags are only added, so cycles end.
///
/// An *overdraft* is a refund that took its event below zero. The trace starts from the shortfalls in its snapshot, so
/// repaying a debt ends its flags, and writing it off does not. ``PayoutAssessor`` turns the flags into risks, and
/// ``Snapshot/flaggedMoney(of:)`` limits refunds to cards. The trace only reads: payments do no extra work, and no job
/// has to run before a payout is safe.
struct RefundTrace: Sendable {
    enum Payee: Hashable, Comparable, Sendable {
        case event(EventID)
        case associate(UserID)
    }

    enum Origin: Hashable, Comparable, Sendable {
        /// This event could not cover a refund.
        case refund(EventID)
        /// A chargeback, or a refund in the gateway's dashboard, took a wallet's money at this time.
        case reversal(Timestamp)
    }

    private struct Flag {
        let origin: Origin
        /// When the money arrived.
        let since: Timestamp
    }

    /// The maximum number of pages that one trace reads, which limits the work of a review.
    static let maxPages = 5_000
    private static let pageSize = 200

    private let snapshot: Snapshot
    private var pagesLeft: Int
    /// False if the limit of pages was reached. Any payee may then hold flagged money.
    private(set) var isComplete = true
    private var flaggedRefunds: [UserID: [RefundID: Flag]] = [:]
    /// For each payee, the flag of the earliest flagged payment.
    private var firstPayments: [Payee: Flag] = [:]
    /// For each payee and origin, the time of the newest flagged payment.
    private var newestPayments: [Payee: [Origin: Timestamp]] = [:]
    /// For each wallet, the card money that it has received and that was later taken back.
    private var reversedCredits: [UserID: [(flag: Flag, money: Money)]] = [:]
    /// For each payee, the flagged amount that each wallet has paid to it.
    private var received: [Payee: [UserID: Int128]] = [:]
    /// The flagged refunds that events have paid from their balances.
    private var passedOn: [EventID: [RefundID: Int64]] = [:]
    /// The wallets with new flags, whose payments are still to be traced.
    private var pendingWallets: Set<UserID> = []

    init(from origins: [EventID], in snapshot: Snapshot, maxPages: Int) async throws(TransactionError) {
        self.snapshot = snapshot
        pagesLeft = maxPages
        for origin in origins { try await flagRefunds(of: origin, origin: .refund(origin), since: nil) }
        for wallet in try await snapshot.walletShortfalls() { try await flagCredits(of: wallet) }
        while !pendingWallets.isEmpty, isComplete {
            let known = firstPayments
            for user in pendingWallets.sorted() { try await flagPayments(of: user) }
            pendingWallets = []
            for (payee, flag) in firstPayments.sorted(by: { $0.key < $1.key }) where flag.since != known[payee]?.since {
                switch payee {
                case .event(let event): try await flagRefunds(of: event, origin: flag.origin, since: flag.since)
                case .associate(let user): try await flagRefunds(ofAssociate: user, flag)
                }
            }
        }
    }

    /// Returns the origins whose money has reached a payee, each with the time of the newest such payment.
    func origins(of payee: Payee) -> [(Origin, Timestamp)] {
        newestPayments[payee, default: [:]].map { ($0.key, $0.value) }.sorted { $0.0 < $1.0 }
    }

    /// Returns the flagged money that an event has received and not refunded to wallets.
    func amount(keptBy event: EventID) -> Int64 {
        let total = received[.event(event), default: [:]].values.reduce(0, +)
        return Int64(clamping: max(0, passedOn[event, default: [:]].values.reduce(total) { $0 - Int128($1) }))
    }

    // MARK: From cards to wallets

    private mutating func flagCredits(of wallet: WalletShortfall) async throws(TransactionError) {
        var cursor: [UInt8]?
        repeat {
            guard let request = nextPage(after: cursor) else { return }
            let page = try await snapshot.records(Payment.self, under: PaymentKeys.history(of: wallet.user), request)
            for payment in page.items.map(\.record) where payment.money.currency == wallet.money.currency {
                let taken = payment.purpose.kind == .topUp ? payment.disputed + payment.refunded : payment.reclaimed
                guard taken > 0, let since = try await TopUpReversed.firstCredit(from: payment, in: snapshot) else {
                    continue
                }
                let flag = Flag(origin: .reversal(wallet.takenAt), since: since)
                let money = Money(min(taken, wallet.money.amount), wallet.money.currency)
                reversedCredits[wallet.user, default: []].append((flag, money))
                pendingWallets.insert(wallet.user)
            }
            cursor = page.next
        } while cursor != nil
    }

    // MARK: From payees to wallets

    /// Flags an event's refunds to wallets that overdrew the event, or were made since a time.
    ///
    /// - Parameter since: That time, or nil to flag only overdrafts.
    private mutating func flagRefunds(
        of event: EventID,
        origin: Origin,
        since: Timestamp?
    ) async throws(TransactionError) {
        var cursor: [UInt8]?
        repeat {
            guard let request = nextPage(after: cursor) else { return }
            let page = try await snapshot.page(Refund.byEvent, under: RefundKeys.refunds(of: event), request)
            // This includes refunds that a card could not take. All transfers of a share are in one commit.
            let credits = page.items.map(\.record).filter { $0.target == .wallet }.compactMap { refund in
                refund.shares.first { $0.event == event }?.transfers.first.map { (refund: refund, transfer: $0) }
            }
            let transfers = try await snapshot.transfers(credits.map(\.transfer))
            for (credit, transfer) in zip(credits, transfers)
            where transfer.record.mayOverdraw || since.map({ $0 <= transfer.version }) == true {
                add(Flag(origin: origin, since: transfer.version), to: credit.refund.id, of: credit.refund.payer)
                guard !transfer.record.mayOverdraw else { continue }
                passedOn[event, default: [:]][credit.refund.id] =
                    credit.refund.shares.first { $0.event == event }?.amount
            }
            cursor = page.next
        } while cursor != nil
    }

    private mutating func flagRefunds(ofAssociate user: UserID, _ flag: Flag) async throws(TransactionError) {
        for posting in try await history(of: .associate(user), since: flag.since) where posting.entry.kind == .refund {
            let payer = if case .wallet(let payer) = posting.entry.counterpart { payer } else { posting.entry.giver }
            guard let payer else { continue }
            add(Flag(origin: flag.origin, since: posting.at), to: RefundID(posting.entry.reference), of: payer)
        }
    }

    private mutating func add(_ flag: Flag, to refund: RefundID, of payer: UserID) {
        guard flaggedRefunds[payer]?[refund] == nil else { return }
        flaggedRefunds[payer, default: [:]][refund] = flag
        pendingWallets.insert(payer)
    }

    // MARK: From wallets to payees

    private mutating func flagPayments(of user: UserID) async throws(TransactionError) {
        let refunds = flaggedRefunds[user] ?? [:]
        var credits = reversedCredits[user, default: []].sorted { $0.flag.since < $1.flag.since }[...]
        guard let start = (refunds.values.map(\.since) + credits.map(\.flag.since)).min() else { return }
        var paid: [Payee: Int128] = [:]
        // Money from several origins is attributed to the latest origin.
        var unspent: [Currency: (origin: Origin, amount: Int128)] = [:]
        for posting in try await history(of: .wallet(user), since: start) {
            while let (flag, money) = credits.first, flag.since <= posting.at {
                unspent[money.currency] = (flag.origin, Int128(money.amount) + (unspent[money.currency]?.amount ?? 0))
                credits.removeFirst()
            }
            let entry = posting.entry
            let currency = posting.entry.money.currency
            let amount = Int128(entry.money.amount)
            if amount > 0 {
                guard entry.kind == .refund, let flag = refunds[RefundID(entry.reference)] else { continue }
                unspent[currency] = (flag.origin, amount + (unspent[currency]?.amount ?? 0))
            } else if let (origin, left) = unspent[currency], let payee = Self.payee(of: entry.counterpart) {
                unspent[currency] = left + amount > 0 ? (origin, left + amount) : nil
                add(Flag(origin: origin, since: posting.at), to: payee)
                paid[payee, default: 0] += min(left, -amount)
                received[payee, default: [:]][user] = paid[payee]
            }
        }
    }

    private mutating func add(_ flag: Flag, to payee: Payee) {
        if firstPayments[payee].map({ flag.since < $0.since }) ?? true { firstPayments[payee] = flag }
        let newest = max(flag.since, newestPayments[payee]?[flag.origin] ?? flag.since)
        newestPayments[payee, default: [:]][flag.origin] = newest
    }

    private static func payee(of account: LedgerAccount) -> Payee? {
        if case .associate(let user) = account { .associate(user) } else { account.event.map { .event($0) } }
    }

    // MARK: Reading

    /// Returns an account's entries in the order of their commits, with the credits of a commit before its debits.
    private mutating func history(
        of account: LedgerAccount,
        since start: Timestamp
    ) async throws(TransactionError) -> [Posting] {
        var postings: [Posting] = []
        var cursor: [UInt8]?
        while let request = nextPage(after: cursor) {
            let page = try await snapshot.entries(of: account, request)
            let later = page.items.filter { $0.at >= start }
            postings += later
            cursor = page.next
            // Histories are ordered by id, which only approximates the order of commits.
            if cursor == nil || later.isEmpty && !page.items.isEmpty { break }
        }
        return postings.sorted { ($0.at, $1.entry.money.amount) < ($1.at, $0.entry.money.amount) }
    }

    private mutating func nextPage(after cursor: [UInt8]?) -> PageRequest? {
        pagesLeft -= 1
        isComplete = pagesLeft >= 0
        return isComplete ? PageRequest(limit: Self.pageSize, after: cursor) : nil
    }
}
