import Domain
import HTTPTypes
import Raft
import TestAssertions
import Testing

@testable import APITestSupport

/// Performs random actions through the API, and records each in a ``YearModel``.
final class CharityYear {
    enum Action: CaseIterable {
        case card, wallet, guest, anonymous, split, ticket, ticketWithGift
        case refund, dashboardRefund, dispute, winDispute, loseDispute
        case cheque, collection, deposit, void, importFile, updateImport, undoImport
        case merge, separate, move, renameDonor, renameCause
    }

    struct Person {
        /// What they type as a guest.
        let ownName: String
        /// What the charity calls them.
        var name: String
        let account: TestUser?
        let address: String?
        var id: String?

        init(_ name: String, account: TestUser? = nil, address: String? = nil) {
            ownName = name
            self.name = name
            self.account = account
            self.address = address
        }
    }

    /// Indexes of ``people``. The guests share a mailbox, and the contacts a name. Each import adds a person.
    static let accounts = 0..<2
    static let guests = 2..<4
    static let contacts = 4..<6
    static let regulars = 0..<6
    static let payout = 1_000
    static let ticketValue = 500

    let scene: TreasurerScene
    let dispatch: DispatchScene
    var model = YearModel()
    var people: [Person]
    var causes: [(id: String, name: String)]
    /// The id of each of the model's items.
    var ids: [String] = []
    var charges: [(intent: String, parts: [Int])] = []
    var disputes: [(id: String, parts: [Int])] = []
    /// The id of the latest dispute of an order.
    var orderDispute = ""
    /// Orders draw their own numbers, so that they do not change the other actions of a seed.
    var orderRandom: SeededGenerator
    var series: [(amount: Int, donor: Int)] = []
    var deposited: Set<Int> = []
    var imports: [(id: String, rows: [(item: Int, cells: String)])] = []
    /// The first content of everything that must not change.
    var frozen: [String: String] = [:]
    private(set) var performed: Set<Action> = []
    private(set) var day: CalendarDate

    private let firstMonth: CalendarDate
    private var random: SeededGenerator
    private var amounts: Set<Int> = []
    private var pending: [Action] = []

    var today: String { day.description }

    init(_ scene: TreasurerScene, seed: UInt64) async throws {
        self.scene = scene
        dispatch = try await DispatchScene(scene.server, scene.client, owner: scene.owner) { scene.organization }
        random = SeededGenerator(seed: seed)
        orderRandom = SeededGenerator(seed: ~seed)
        firstMonth = try require(CalendarDate("2031-03-01"))
        day = firstMonth.adding(days: 9)
        causes = [(scene.event, "Roofs"), (try await scene.cause("Wells"), "Wells")]
        people = [
            Person("Name of dora", account: scene.dora),
            Person("Name of emil", account: try await scene.client.user("emil")),
            Person("Ann Lee"), Person("Bob Lee"),
            Person("John Smith", address: "2 Hill Bath"), Person("John Smith", address: "9 Wall York"),
        ]
        try await scene.put("/receipt-settings", #"{"country": "US"}"#)
        for donor in [0, 2] { try await beginSeries(of: donor) }
        for donor in [1, 3] { try await give(as: donor) }
        for donor in Self.contacts { try await recordCheque(from: donor) }
        try await scene.payOut(Self.payout, reference: "TR-1")
        model.book(Self.payout, as: "payout", debit: "bank", credit: "online", on: today)
    }

    /// Acts on the 12th, and on the last evening, when the next month has begun in UTC.
    func run(month number: Int) async throws {
        let month = firstMonth.adding(number, .month)
        day = month.adding(days: 11)
        try await scene.advance(to: today + "T15:00:00Z")
        if number > 0 { try await recordRecurringGifts() }
        try await act(times: 4)
        // A month is closed late, early, or together with the next.
        if let offset = pick([-1, -1, 0, nil]) ?? nil { try await close(month.adding(offset, .month)) }
        day = month.adding(days: month.daysInMonth - 1)
        try await scene.advance(to: "\(day.adding(days: 1))T02:00:00Z")
        try await act(times: 3)
        try await advanceOrder(inMonth: number)
    }

    /// Lets the recurring gifts of March be charged, and stops before those of April.
    func advanceToNextTaxYear() async throws {
        day = firstMonth.adding(12, .month).adding(days: 11)
        try await scene.advance(to: today + "T15:00:00Z")
        try await recordRecurringGifts()
        try await scene.advance(to: "2032-04-07T15:00:00Z")
    }

    private func close(_ month: CalendarDate) async throws {
        try await scene.close(String(month.description.prefix(7)), early: true)
        model.firstOpenMonth = max(model.firstOpenMonth, String(month.adding(1, .month).description.prefix(7)))
        try await expectUnchanged(month: String(month.description.prefix(7)))
    }

    /// Draws from shuffled decks, so that every year has every action. One that lacks a subject waits.
    private func act(times: Int) async throws {
        for _ in 0..<times {
            for index in 0... {
                if index == pending.count {
                    pending += (Action.allCases + [.dispute, .importFile, .merge]).shuffled(using: &random)
                }
                guard try await perform(pending[index]) else { continue }
                performed.insert(pending.remove(at: index))
                break
            }
        }
    }

    private func perform(_ action: Action) async throws -> Bool {
        switch action {
        case .card: try await give(as: number(in: Self.accounts))
        case .wallet: try await give(as: number(in: Self.accounts), by: "wallet")
        case .guest: try await give(as: number(in: Self.guests))
        case .anonymous: try await give(as: number(in: 0..<Self.guests.upperBound), isAnonymous: true)
        case .split: try await give(as: number(in: Self.accounts), to: [0, 1])
        case .ticket: try await buyTicket(adding: nil)
        case .ticketWithGift: try await buyTicket(adding: newAmount())
        case .refund: return try await refund()
        case .dashboardRefund: return try await refundInDashboard()
        case .dispute: return try await dispute()
        case .winDispute, .loseDispute: return try await closeDispute(isWon: action == .winDispute)
        case .cheque: try await recordCheque(from: number(in: Self.regulars))
        case .collection: try await recordCheque(from: nil)
        case .deposit: return try await deposit()
        case .void: return try await void()
        case .importFile: try await importFile()
        case .updateImport: return try await updateImport()
        case .undoImport: return try await undoImport()
        case .merge: return try await merge()
        case .separate: return try await separate()
        case .move: return try await move()
        case .renameDonor: try await renameDonor()
        case .renameCause: try await renameCause()
        }
        return true
    }

    // MARK: Choices

    func number(in range: Range<Int>) -> Int { .random(in: range, using: &random) }

    func pick<Choices: Collection>(_ choices: Choices) -> Choices.Element? { choices.randomElement(using: &random) }

    func pickItem(where isEligible: (YearModel.Item) -> Bool) -> Int? {
        pick(model.items.indices.filter { !model.items[$0].isVoid && isEligible(model.items[$0]) })
    }

    func newAmount() -> Int {
        let amount = number(in: 2_000..<40_000)
        return amounts.insert(amount).inserted ? amount : newAmount()
    }

    // MARK: Recording

    /// Adds an item to the model, and returns its index. Only ids are taken from the server.
    @discardableResult func record(_ item: YearModel.Item, id: String? = nil) async throws -> Int {
        if let id {
            ids.append(id)
        } else {
            let listed = try await scene.items("/gifts?from=\(item.date)&to=\(item.date)")
            let gift = try require(listed.first { $0["amount"].int == item.gross }, "\(item) is not listed")
            ids.append(gift["id"].plain)
            if let donor = item.donor, people[donor].id == nil { people[donor].id = gift["donor"]["id"].string }
        }
        model.add(item)
        return ids.count - 1
    }

    func donorID(_ person: Int) -> String { people[person].id ?? "" }

    /// Sends a request that must succeed, by default as the treasurer.
    @discardableResult func send(
        _ method: HTTPRequest.Method,
        _ path: String,
        _ body: String? = nil,
        as user: TestUser? = nil,
        ifMatch tag: String? = nil
    ) async throws -> APIResponse {
        let response = try await scene.client.send(method, path, as: user ?? scene.tess, ifMatch: tag, body: body)
        try requireComparison(response.status, <, 300, "\(path): \(response.text)")
        return response
    }
}
