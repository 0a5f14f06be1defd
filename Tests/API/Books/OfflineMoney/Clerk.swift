import Domain
import Foundation
import HTTPTypes
import ModelStore
import TestAssertions
import Testing

@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport

/// Keeps the books of a ``ModelCharity`` through the API and the page Bank: late, wrongly or twice, and in the end
/// correctly.
///
///     ModelCharity ──▶ entries: what the clerk has typed ──▶ Gala ──▶ mail and letters
///          └──────────────────── compared at the end ────────┴────────────┘
final class Clerk {
    typealias Payment = ModelCharity.Payment

    enum Action: CaseIterable {
        case gift, orderPayment, promisePayment, deposit, bounce, refund, otherMoney
        case order, promise, writeOff, cancellation
        case entry, secondEntry, statement, undo, apiImport, apiUndo, closing
        case donorDetails, renaming, merge, erasure, claim, yearEnd

        var weight: Int {
            switch self {
            case .entry: 10
            case .gift: 8
            case .statement, .apiImport: 4
            case .orderPayment, .deposit, .refund: 3
            case .promisePayment, .bounce, .undo, .apiUndo, .donorDetails, .claim, .yearEnd: 2
            default: 1
            }
        }
    }

    /// A payment as Gala has been told about it.
    struct Entry {
        var id: String
        var payment: Payment
        /// Whether an undo may remove it.
        var isOnlyImported = false
        var hasLostDonor = false
    }

    /// Ends a run, because its later steps would rely on this one.
    struct Failure: Error, CustomStringConvertible {
        let description: String

        init(_ description: String) { self.description = description }
    }

    let world: CharityScene
    let dice: Dice
    /// A British charity claims Gift Aid, and an American one issues tax receipts.
    let isBritish: Bool
    let layout: BankLayout
    let firstDay: CalendarDate
    var charity: ModelCharity

    /// By the index of the model's payment.
    var entries: [Int: Entry] = [:]
    /// The gifts that were entered once too often.
    var duplicates: [Entry] = []
    var enteredDeposits: Set<Int> = []
    var donors = ModelCharity.names.map { DonorCard(name: $0) }
    var dinner = DinnerRecords()
    var statements = StatementRecords()
    var imported = ImportRecords()
    var hasNamesake = false
    /// Whether the clerk also reopens decided lines between the other actions.
    var reopensLines = false
    var documents = HeldDocuments()
    var firstOpenDay: CalendarDate
    /// The export of each closed period, by its path.
    var closedBooks: [String: String] = [:]
    var differences: [String] = []
    /// Every write, for the report of a failure.
    var log: [String] = []
    private var roof = ""

    var today: CalendarDate { charity.today }

    init(_ world: CharityScene, seed: UInt64) throws {
        self.world = world
        dice = Dice(seed: seed)
        isBritish = seed.isMultiple(of: 2)
        layout = BankLayout.allCases[Int(seed / 2) % BankLayout.allCases.count]
        firstDay = try require(CalendarDate("2030-11-01"))
        firstOpenDay = firstDay
        charity = ModelCharity(today: firstDay.adding(days: 24))
    }

    /// Runs from the end of November into the next year.
    func run() async throws {
        try await begin()
        try await addNamesake()
        try await perform(Action.allCases.filter { $0 != .apiImport && $0 != .apiUndo })
        if dice.oneIn(2) { try await reconcile(charity.statement.indices) }
        try await catchUp()
        if dice.oneIn(3) { charity.overpayInvoice(dice) }
        charity.payBankCharge(on: today)
        try await reconcile(charity.statement.indices)
        try await catchUp()
        try await finishReconciling()
        try await runYearEnd()
        try await compareFigures()
        try await compareDocuments()
    }

    func begin() async throws {
        try await world.advance(to: "\(today)T15:00:00Z")
        try await world.choose(country: isBritish ? "GB" : "US")
        roof = try await createEvent("Roof")
        try await openDinner()
        charity.payBankCharge(on: firstDay)
    }

    func addNamesake() async throws {
        try await send(
            .post,
            "/contacts",
            ["name": ModelCharity.names[Self.namesake], "email": "namesake@example.org"]
        )
        hasNamesake = true
    }

    /// Performs each action as often as its weight says, in a random order.
    func perform(_ actions: [Action]) async throws {
        for action in dice.shuffled(actions.flatMap { repeatElement($0, count: $0.weight) }) {
            pass(days: dice.number(in: 0...3))
            try await perform(action)
            if reopensLines, dice.oneIn(2) { try await reopenSomeLine() }
            try await checkDues()
            if dice.oneIn(8) { try await runJobsAndReadMail() }
        }
    }

    private func perform(_ action: Action) async throws {
        switch action {
        case .gift: charity.receiveGift(dice)
        case .orderPayment: charity.payOrder(dice)
        case .promisePayment: charity.payPromise(dice)
        case .deposit: charity.payIn(dice)
        case .bounce: charity.bounce(dice)
        case .refund: charity.refund(dice)
        case .otherMoney: charity.moveOtherMoney(dice)
        case .order: try await takeOrder()
        case .promise: try await takePromise()
        case .writeOff: try await writeOff()
        case .cancellation: try await cancelSomething()
        case .entry: try await workOnBacklog()
        case .secondEntry: try await enterAgain()
        case .statement: try await reconcileSomeLines()
        case .undo: try await undoStatement()
        case .apiImport: try await importSomeLines()
        case .apiUndo: try await undoImport()
        case .closing: try await closeMonth()
        case .donorDetails: try await completeDonors()
        case .renaming: try await renameDonor()
        case .merge: try await mergeByMistake()
        case .erasure: try await eraseDonor()
        case .claim: try await claimGiftAid()
        case .yearEnd: try await runYearEnd()
        }
    }

    func pass(days: Int) {
        charity.today = today.adding(days: days)
        world.server.backend.advance(by: .seconds(days * 86_400))
    }

    private func closeMonth() async throws {
        let lastDay = today.adding(days: -today.day)
        guard lastDay >= firstOpenDay else { return }
        try await send(.post, "/closed-months", ["month": String(lastDay.description.prefix(7))])
        firstOpenDay = lastDay.adding(days: 1)
        let path = "/books.csv?from=\(firstDay)&to=\(lastDay)"
        closedBooks[path] = try await get(path).text
    }

    func createEvent(_ name: String) async throws -> String {
        let body = ["name": name, "currency": isBritish ? "GBP" : "USD", "organizationId": world.organization]
        return try await send(.post, "/v1/events", body)["id"].plain
    }

    func id(of cause: ModelCharity.Cause) -> String { cause == .roof ? roof : dinner.id }

    // MARK: Requests. Each must succeed. A path without `/v1` is below the organization's.

    func get(_ path: String) async throws -> APIResponse { try await request(.get, path, nil) }

    func items(_ path: String) async throws -> [ReadJSON] { try await get(path).json["items"].array ?? [] }

    @discardableResult
    func send(_ method: HTTPRequest.Method, _ path: String, _ body: [String: Any] = [:]) async throws -> ReadJSON {
        let json = try JSONSerialization.data(withJSONObject: body, options: .sortedKeys)
        return try await request(method, path, String(decoding: json, as: UTF8.self)).json
    }

    func request(_ method: HTTPRequest.Method, _ path: String, _ body: String?) async throws -> APIResponse {
        var headers: HTTPFields = [.authorization: world.owner.authorization]
        if method == .post { headers[.idempotencyKey] = "step-\(log.count)" }
        let uri = path.hasPrefix("/v1") ? path : world.uri + path
        let response = try await world.client.send(method, uri, headers, body: body.map { Array($0.utf8) })
        if let body { log.append("\(today) \(method) \(path) \(body) -> \(response.json["id"].plain)") }
        guard response.status < 300 else { throw Failure("\(method) \(path): \(response.text)") }
        return response
    }
}
