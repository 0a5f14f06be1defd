import Domain

/// What really happens to a charity and its bank account. It uses none of Gala's rules. Amounts are in cents.
struct ModelCharity {
    enum Cause: CaseIterable { case roof, dinner }

    enum Method: String, CaseIterable { case cheque, cash, transfer }

    enum Purpose: Equatable {
        case gift(Cause)
        /// With an index of ``orders`` or ``promises``.
        case order(Int)
        case promise(Int)
    }

    struct Refund: Equatable {
        var amount: Int
        let day: CalendarDate
        let isFromHand: Bool
        /// Whether the buyer of an order owes it again.
        var isDueAgain = false
    }

    struct Payment: Equatable {
        /// An index of ``names``.
        var payer: Int
        var purpose: Purpose
        var amount: Int
        var day: CalendarDate
        let method: Method
        var bouncedOn: CalendarDate?
        var refunds: [Refund] = []

        var refunded: Int { refunds.map(\.amount).total }
        /// Negative if a cheque has bounced after a refund.
        var kept: Int { (bouncedOn == nil ? amount : 0) - refunded }
        var inHand: Int { method == .transfer ? 0 : amount - refunds.filter(\.isFromHand).map(\.amount).total }
        var order: Int? { if case .order(let index) = purpose { index } else { nil } }
        var cause: Cause { if case .gift(let cause) = purpose { cause } else { .dinner } }
        /// Whether it counts on the screen and for its donor.
        var isValidGift: Bool { order == nil && bouncedOn == nil }
    }

    struct Order {
        let buyer: Int
        var seats: Int
        /// Zero once it is cancelled.
        var price: Int
        let hasInvoice: Bool
        var isOverpaid = false
    }

    struct Promise {
        let guest: Int
        let amount: Int
        var isWrittenOff = false
    }

    struct Deposit {
        let day: CalendarDate
        let payments: [Int]
    }

    struct BankLine {
        enum Subject: Equatable {
            case transfer(payment: Int)
            case deposit(Int)
            case bounce(payment: Int)
            case refund(payment: Int, position: Int)
            case giftAid
            case other
        }

        let day: CalendarDate
        let name: String
        /// Negative if money went out.
        let amount: Int
        var subject = Subject.other

        var isException: Bool { subject == .other && accountHolders.contains(name) }
    }

    /// Everybody gives, and the guests also order seats and make promises.
    static let names = ["Priya Nair", "Hugh Dalton", "Ada Alder", "Ben Birch", "Tom Reed"]
    /// Tom pays from another's account, which some banks print like Ada's.
    static let accountHolders = Array(names.dropLast()) + ["Alan Alder"]
    static let guests = 0...1
    static let otherDonors = 2...4
    static let seatPrice = 40_000
    static let seatValue = 6_000
    static let discount = 5_000

    var today: CalendarDate
    /// The name on each payer's account.
    var holders = accountHolders
    var payments: [Payment] = []
    var orders: [Order] = []
    var promises: [Promise] = []
    var deposits: [Deposit] = []
    var statement: [BankLine] = []
    var isDinnerCancelled = false
    /// The change of each account on each day. Debits are positive.
    var journal: [CalendarDate: [String: Int]] = [:]

    var undeposited: [Int] { payments.indices.filter { payments[$0].inHand > 0 && deposit(of: $0) == nil } }

    func deposit(of payment: Int) -> Int? { deposits.firstIndex { $0.payments.contains(payment) } }

    func payments(for purpose: Purpose) -> [Int] { payments.indices.filter { payments[$0].purpose == purpose } }

    func kept(for purpose: Purpose) -> Int { payments(for: purpose).map { payments[$0].kept }.total }

    /// Negative if the charity must give money back. Nobody is asked to pay for a cancelled order.
    func balance(ofOrder index: Int) -> Int {
        let balance = orders[index].price - kept(for: .order(index))
        return orders[index].price == 0 ? min(0, balance) : balance
    }

    /// Nobody is asked again for a gift that was refunded.
    func due(ofPromise index: Int) -> Int {
        let paid = payments.filter { $0.purpose == .promise(index) && $0.bouncedOn == nil }.map(\.amount).total
        return promises[index].isWrittenOff ? 0 : max(0, promises[index].amount - paid)
    }
}

extension [Int] {
    var total: Int { reduce(0, +) }
}
