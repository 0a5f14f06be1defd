@testable import APITestSupport

/// A requester, an associate or a manager.
final class ModelPerson {
    struct Notice {
        let kind: String
        /// The amount that its text must state.
        let amount: Int?
    }

    let user: TestUser
    var isErased = false
    var wallet = 0
    /// What the site owes them as an associate, without the amounts that open payouts hold.
    var balance = 0
    /// What remains of each write-off, oldest first.
    var writeOffs: [Int] = []
    /// Oldest first.
    var openPayouts: [(id: String, amount: Int, isApproved: Bool)] = []
    var paidOut = 0
    /// The notices that are due since the last comparison.
    var notices: [Notice] = []

    init(_ user: TestUser) { self.user = user }

    var name: String { user.username }
    var writtenOff: Int { writeOffs.reduce(0, +) }
    var held: Int { openPayouts.reduce(0) { $0 + $1.amount } }
}

/// An organization with one service.
final class ModelSeller {
    let id: String
    let service: String
    let prices: ModelPrices
    let owner: ModelPerson
    /// Includes the owner.
    var managers: [ModelPerson]
    var associates: [ModelPerson] = []
    /// Invoices and credit notes, in the order of their numbers.
    var documents: [(kind: String, order: String, bill: ModelBill)] = []
    /// The tax collected less the tax returned, by month.
    var tax: [String: Int] = [:]

    init(id: String, service: String, prices: ModelPrices, owner: ModelPerson) {
        self.id = id
        self.service = service
        self.prices = prices
        self.owner = owner
        managers = [owner]
    }

    var path: String { "/v1/organizations/\(id)" }

    func engages(_ person: ModelPerson) -> Bool { associates.contains { $0 === person } }
}

/// A request, and the associate who is going to serve it.
struct ModelRequest {
    let id: String
    let seller: ModelSeller
    /// Nil for a caller, who has no account.
    let requester: ModelPerson?
    let associate: ModelPerson
    let hasPromo: Bool
    let isBooking: Bool

    var path: String { "/v1/dispatch/requests/\(id)" }
    var assignmentPath: String { "/v1/associates/me/assignments/\(id)" }
}

final class ModelOrder {
    enum Status: String { case accepted, unpaid, closed, cancelled }
    enum Source: String {
        case wallet, card, cash
        case free = "none"
        case waived
    }

    struct Dispute {
        let id: String
        var isOpen = true
    }

    let id: String
    let request: ModelRequest
    var status = Status.accepted
    var source: Source?
    /// Nil until the work has ended, and if nothing is to be paid.
    var bill: ModelBill?
    var isFee = false
    var isOverdue = false
    var isReminded = false
    var creditNotes: [ModelBill] = []
    var chargeback = ModelBill()
    var dispute: Dispute?
    /// How many write-offs the debtor had before this order took money from them, for cash or by a chargeback.
    var earlierWriteOffs = 0
    /// The gateway's id of a card payment.
    var charge = ""
    var refundsFail = false

    init(id: String, _ request: ModelRequest) {
        self.id = id
        self.request = request
    }

    var path: String { "/v1/orders/\(id)" }
    var seller: ModelSeller { request.seller }
    var requester: ModelPerson? { request.requester }
    var associate: ModelPerson { request.associate }
    var isOpen: Bool { status == .accepted || status == .unpaid }

    /// What remains of the invoice, if there is one.
    var net: ModelBill? {
        guard status == .closed, let bill else { return nil }
        return creditNotes.reduce(bill, -) - chargeback
    }

    var refundable: Int { net?.total ?? 0 }

    var settlement: String? {
        guard let net else { return nil }
        if chargeback.total > 0 { return "charged-back" }
        if creditNotes.isEmpty { return "paid" }
        return net.total == 0 ? "refunded" : "partly-refunded"
    }

    /// Returns by how much a part of the bill raises a person's balance. Cash changes hands outside the site.
    func share(of person: ModelPerson, in part: ModelBill) -> Int {
        guard person === associate else { return 0 }
        return source == .cash ? part.discount - part.tax - part.commission : part.earnings
    }
}
